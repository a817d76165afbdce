package upgrade_test

import (
	"cmp"
	"encoding/gob"
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard"
)

// rulesStart is second 0 of every scenario, in Unix microseconds. It is the start of an hour.
const rulesStart = 1_800_000_000_000_000

// The lines of rules.txt, which explains them.
var (
	definitionLine = regexp.MustCompile(`^(\w+) = (.*)$`)
	scenarioLine   = regexp.MustCompile(`^(shard|outcomes|meta) (\d+)-(\d+): (.+)$`)
	commandLine    = regexp.MustCompile(`^(?:(\d+)\* )?(\d+)(?:\+(\d+))? (\S+) (.+)$`)
)

func rulesFile(level int) string { return fmt.Sprintf("testdata/released/rules-%d.zst", level) }

// checkRules checks that this version replays the scenarios of rules.txt exactly as a release did.
func checkRules(t *testing.T, level int) {
	var results map[string]replayed
	program.Must(t, gob.NewDecoder(decompress(t, rulesFile(level))).Decode(&results))
	for name, log := range readRules(t, level) {
		want, found := results[name]
		if !found {
			t.Fatalf("the release has not replayed %q: see testdata/released/README.txt", name)
		}
		got, err := log.replay()
		program.Must(t, err)
		compareReplays(t, level, name, got, want)
	}
}

// readRules returns the logs of a feature level's scenarios, by name.
func readRules(t *testing.T, level int) map[string]*ruleLog {
	s := ruleScript{T: t, level: level, kinds: map[string]grid.Kind{},
		variables: map[string]string{"level": fmt.Sprint(level), "i": "${i}"}}
	for _, op := range slot.Commands() {
		s.kinds[op.Name] = op.Kind
	}
	logs := map[string]*ruleLog{}
	var log *ruleLog // nil in a scenario for other levels
	for _, line := range readLines(t, "testdata/released/rules.txt") {
		if m := definitionLine.FindStringSubmatch(line); m != nil {
			s.variables[m[1]] = os.Expand(m[2], s.lookUp)
		} else if m := scenarioLine.FindStringSubmatch(line); m != nil {
			log = nil
			if s.number(m[2]) <= level && level <= s.number(m[3]) {
				log = &ruleLog{Kind: m[1]}
				logs[m[4]] = log
			}
		} else if log != nil {
			log.Entries = append(log.Entries, s.entries(os.Expand(line, s.lookUp))...)
		}
	}
	return logs
}

// readLines returns a file's lines, except for empty ones and comments.
func readLines(t *testing.T, file string) []string {
	text, err := os.ReadFile(file)
	program.Must(t, err)
	return slices.DeleteFunc(strings.Split(string(text), "\n"), func(line string) bool {
		return line == "" || line[0] == '#'
	})
}

// ruleScript translates the lines of rules.txt.
type ruleScript struct {
	*testing.T
	level     int
	kinds     map[string]grid.Kind // by operation name
	variables map[string]string
}

// rulesSlot is the slot of the player ada, which applies all commands.
func rulesSlot() grid.Slot {
	ada := grid.UserID("device", "ada")
	return grid.SlotOf(ada[:])
}

func (s ruleScript) number(text string) int {
	n, err := strconv.ParseInt(text, 0, 0)
	if err != nil {
		s.Fatal(err)
	}
	return int(n)
}

func (s ruleScript) stamp(second string) int64 {
	return rulesStart + int64(s.number(second))*time.Second.Microseconds()
}

func (s ruleScript) lookUp(name string) string {
	switch words := strings.Fields(name); words[0] {
	case "id":
		id := grid.UserID(words[1], words[2])
		return url.QueryEscape(string(id[:]))
	case "session":
		encoded := pack.NewCursor(grid.AppendSession(nil, grid.SessionIDOf(s.stamp(words[1]), rulesSlot())))
		return url.QueryEscape(string(encoded.Bytes()))
	case "time":
		return fmt.Sprint(s.stamp(words[1]))
	case "repeat":
		return strings.Repeat(words[2], s.number(words[1]))
	}
	if s.variables[name] == "" {
		s.Fatalf("rules.txt does not define $%s", name)
	}
	return s.variables[name]
}

// entries returns the log entries for a command's line.
func (s ruleScript) entries(line string) (entries [][]byte) {
	m := commandLine.FindStringSubmatch(line)
	if m == nil {
		s.Fatalf("rules.txt has the unexpected line %.200s", line)
	}
	count, step := s.number(cmp.Or(m[1], "1")), s.number(cmp.Or(m[3], "0"))
	kind, isNamed := s.kinds[m[4]]
	if !isNamed {
		kind = grid.Kind(s.number(m[4]))
	}
	command := slot.Command{Slot: rulesSlot(), Kind: kind}
	head := shard.Entry{Level: uint64(s.level), At: s.stamp(m[2]), Count: 1}
	for i := range count {
		var values []any
		text := strings.ReplaceAll(m[5], "${i}", fmt.Sprintf("%06d", i))
		in := json.NewDecoder(strings.NewReader("[" + text + "]"))
		in.UseNumber()
		if err := in.Decode(&values); err != nil {
			s.Fatalf("%.200s: %v", line, err)
		}
		command.Body = s.appendValue(nil, values[0])
		if len(values) > 1 {
			command.ID = grid.RequestID{Seq: 1, Low: 1}
			copy(command.ID.Client[:], values[1].(string))
		}
		if len(values) > 2 {
			command.ID.Life = grid.Life(s.number(values[2].(json.Number).String()))
		}
		entries = append(entries, command.Append(head.AppendHead(nil)))
		head.At += int64(step) * time.Second.Microseconds()
	}
	return entries
}

// appendValue appends a JSON value as msgpack.
func (s ruleScript) appendValue(b []byte, value any) []byte {
	switch v := value.(type) {
	case bool:
		return pack.AppendBool(b, v)
	case json.Number:
		return pack.AppendInt(b, int64(s.number(v.String())))
	case string:
		escaped, isBytes := strings.CutPrefix(v, "#")
		if !isBytes {
			return pack.AppendString(b, v)
		}
		text, err := url.QueryUnescape(escaped)
		if err != nil {
			s.Fatal(err)
		}
		return pack.AppendBytes(b, []byte(text))
	case []any:
		b = pack.AppendArray(b, len(v))
		for _, element := range v {
			b = s.appendValue(b, element)
		}
		return b
	case map[string]any:
		if inner, found := v["packed"]; found {
			return pack.AppendBytes(b, s.appendValue(nil, inner))
		}
		var chunk strings.Builder
		e := pack.NewEncoder(&chunk)
		for _, element := range v["chunk"].([]any) {
			e.End(s.appendValue(e.Begin(), element))
		}
		program.Must(s, e.Flush())
		return pack.AppendBytes(b, []byte(chunk.String()))
	}
	return pack.AppendNil(b)
}
