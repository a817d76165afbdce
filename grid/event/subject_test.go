package event_test

import (
	"encoding/json"
	"fmt"
	"math"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/event"
)

// forbidden is the rule for strings in the type system of CloudEvents 1.0.
func forbidden(r rune) bool {
	return r <= 0x1f || r >= 0x7f && r <= 0x9f || r >= 0xfdd0 && r <= 0xfdef || r&0xfffe == 0xfffe
}

// parseStrictly fails the test unless line is one valid CloudEvent. It returns the attributes and the data.
func parseStrictly(t *testing.T, line string) (attributes map[string]string, data map[string]any) {
	t.Helper()
	var raw map[string]json.RawMessage
	if err := json.Unmarshal([]byte(line), &raw); err != nil || !utf8.ValidString(line) ||
		strings.Index(line, "\n") != len(line)-1 || json.Unmarshal(raw["data"], &data) != nil {
		t.Fatalf("not one line of JSON in UTF-8: %q: %v", line, err)
	}
	delete(raw, "data")
	attributes = map[string]string{}
	for name, quoted := range raw {
		var value string
		// Go would decode an unpaired surrogate as U+FFFD, so look for escaped surrogates before decoding.
		escapes := strings.ToLower(strings.ReplaceAll(string(quoted), `\\`, ""))
		if json.Unmarshal(quoted, &value) != nil || strings.TrimSpace(value) == "" ||
			strings.ContainsFunc(value, forbidden) || strings.Contains(escapes, `\ud`) {
			t.Fatalf("invalid attribute %s: %q", name, quoted)
		}
		attributes[name] = value
	}
	_, timeErr := time.Parse(time.RFC3339, attributes["time"])
	source, err := url.Parse(attributes["source"])
	if err != nil || timeErr != nil || source.String() == "" || attributes["specversion"] != "1.0" ||
		attributes["id"] == "" || attributes["type"] == "" {
		t.Fatalf("invalid attributes: %q", attributes)
	}
	return attributes, data
}

// encode returns an event that has the same value in every field.
func encode(of *event.Type, v event.Value) (line string) {
	b := event.NewStream(event.Options{Types: []*event.Type{of}, Take: func(b []byte) { line = string(b) },
		Clock: clock.Real(), Random: func([]byte) {}}).NewBatch()
	b.Add(of, slices.Repeat([]event.Value{v}, len(of.Fields))...)
	b.Flush()
	return line
}

// checkText checks a new event, and the same event as earlier releases buffered it, with the text as its subject.
func checkText(t *testing.T, of *event.Type, text string) {
	t.Helper()
	line, valid := encode(of, event.Text(text)), string([]rune(text))
	attributes, data := parseStrictly(t, line)
	if data[of.Fields[0]] != valid {
		t.Fatalf("the data lost the text %q: %s", text, line)
	}
	if !strings.ContainsFunc(valid, forbidden) && strings.TrimSpace(valid) != "" && attributes["subject"] != valid {
		t.Fatalf("the valid subject %q became %q", valid, attributes["subject"])
	}
	quoted, _ := json.Marshal(text)
	old := line[:strings.Index(line, `Z"`)+2] + `,"subject":` + string(quoted) +
		line[strings.Index(line, `,"data":{`):]
	if got := string(event.RepairSubjects(nil, []byte(old+line+old))); got != line+line+line {
		t.Fatalf("repaired %q to %q, want three times %q", old, got, line)
	}
}

func TestEveryCharacterGivesAValidEvent(t *testing.T) {
	for first := rune(0); first <= utf8.MaxRune; first += 0x100 {
		if first > 0x1ffff && first&0xff00 != 0xff00 { // the higher planes differ only at their ends
			continue
		}
		var text []rune
		for r := range rune(0x100) {
			text = append(text, first+r)
		}
		checkText(t, said, string(text))
		// Try the allowed characters alone too, which must not be replaced.
		if allowed := slices.DeleteFunc(text, forbidden); len(allowed) < 0x100 {
			checkText(t, said, string(allowed))
		}
	}
}

func FuzzEveryType(f *testing.F) {
	for _, text := range []string{"", " ", "\u00a0\u2028", "a\nb", "\x7f\u0085",
		"\ufdd0\uffff\U0010fffe",
		"\xff\xc0\x80",
		"\xed\xa0\x80", `\ud800`, `","data":{`, `x,`, `,"subject":"`, `\`, "é😀"} {
		f.Add(text)
	}
	types := slot.Events()
	f.Fuzz(func(t *testing.T, text string) {
		for _, of := range types {
			checkText(t, of, text)
		}
	})
}

func FuzzRepairSubjects(f *testing.F) {
	f.Add(`{"subject":"\ud800\n","data":{}}` + "\n" + `,"subject":1,"data":{`)
	f.Fuzz(func(t *testing.T, lines string) {
		once := event.RepairSubjects(nil, []byte(lines))
		if strings.Count(string(once), "\n") != strings.Count(lines, "\n") {
			t.Errorf("repaired %q to %q", lines, once)
		}
	})
}

func TestTimesStayInRange(t *testing.T) {
	for micros, want := range map[int64]string{math.MaxInt64: "9999-12-31T23:59:59.999999Z",
		math.MinInt64: "1970-01-01T00:00:00.000000Z"} {
		if _, data := parseStrictly(t, encode(said, event.Time(micros))); data["text"] != want {
			t.Errorf("%d became %v", micros, data["text"])
		}
	}
}

func TestInvalidNamesStayDistinct(t *testing.T) {
	_, data := parseStrictly(t, encode(said, event.Map(map[string]int64{"\xfe": 1, "\xff": 2, "\ufffd": 3})))
	if got := fmt.Sprint(data["text"]); got != "map[\ufffd:3 \ufffd0:1 \ufffd1:2]" {
		t.Error(got)
	}
}

func BenchmarkRepairSubjects(b *testing.B) {
	lines, out := []byte(encode(scored, event.Text("weekly-laps"))), []byte(nil)
	for b.Loop() {
		out = event.RepairSubjects(out[:0], lines)
	}
}
