package upgrade_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard"
)

// fixedErrorsLevel is the first level whose errors have reasons. Before it, some of those errors had other texts.
const fixedErrorsLevel = 4

func hasReason(outcome []byte) bool {
	if outcome[0] == byte(fault.OK) || outcome[0] >= shard.StatusMoving {
		return false
	}
	e, err := fault.Decode(new(pack.NewCursor(outcome[1:])))
	return err == nil && e.Reason != ""
}

// compareReplays reports the first difference between this version's replay of a log and a release's.
func compareReplays(t *testing.T, level int, name string, got, want replayed) {
	t.Helper()
	gotLines, wantLines := describe(t, got), describe(t, want)
	for i := range min(len(got.Outcomes), len(want.Outcomes)) {
		if level < fixedErrorsLevel && got.Outcomes[i][0] == want.Outcomes[i][0] && hasReason(got.Outcomes[i]) {
			wantLines[i] = gotLines[i]
		}
	}
	for i := range min(len(gotLines), len(wantLines)) {
		if gotLines[i] != wantLines[i] {
			t.Errorf("%s replays differently at level %d:\n%.1000s\nthe release has\n%.1000s",
				name, level, gotLines[i], wantLines[i])
			return
		}
	}
}

// describe returns a line for each outcome, and for each value in the state. The last line is always "end".
func describe(t *testing.T, r replayed) (lines []string) {
	t.Helper()
	for i, outcome := range r.Outcomes {
		reply := pack.NewCursor(outcome[1:])
		lines = append(lines, fmt.Sprintf("command %d: status %d, %s", i+1, outcome[0], describeValue(&reply)))
	}
	if r.Snapshot != nil {
		lines = slices.Concat(lines, describeSnapshot(t, r.Snapshot))
	}
	return append(lines, fmt.Sprintf("topology %q, large state of %d bytes", r.Topology, r.LargeBytes), "end")
}

func loadSnapshot(t *testing.T, snapshot []byte) *shard.Machine {
	t.Helper()
	machine := shard.NewMachine()
	t.Cleanup(machine.Close)
	_, err := machine.Decode(bytes.NewReader(snapshot))
	program.Must(t, err)
	return machine
}

// describeSnapshot loads a shard's snapshot and encodes it again, so that only the state matters, and not its format.
// In between it raises the level, as a migration does, which drops the texts of old errors.
func describeSnapshot(t *testing.T, snapshot []byte) (lines []string) {
	t.Helper()
	machine := loadSnapshot(t, snapshot)
	lines = append(lines, fmt.Sprint("level ", machine.Level()))
	var raise shard.Entry
	program.Must(t, raise.Decode((&shard.Entry{Level: shard.Level()}).AppendHead(nil)))
	program.Must(t, machine.Apply(machine.Applied(), &raise, new(replayed), nil))
	var encoded bytes.Buffer
	_, err := machine.Clone().Encode(&encoded)
	program.Must(t, err)
	plain, err := zstd.NewReader(&encoded, zstd.WithDecoderConcurrency(1))
	program.Must(t, err)
	defer plain.Close()
	values := pack.NewDecoder(plain)
	for {
		in := values.Next()
		if errors.Is(in.Err(), io.ErrUnexpectedEOF) {
			return lines
		}
		program.Must(t, in.Err())
		lines = append(lines, "state: "+describeValue(in))
	}
}

// describeValue reads one msgpack value, and returns it as text.
func describeValue(in *pack.Cursor) string {
	switch in.Kind() {
	case pack.KindArray:
		elements := make([]string, in.Array())
		for i := range elements {
			elements[i] = describeValue(in)
		}
		return "[" + strings.Join(elements, " ") + "]"
	case pack.KindString:
		return fmt.Sprintf("%q", in.String())
	case pack.KindBytes:
		return fmt.Sprintf("%q", in.Bytes())
	}
	return fmt.Sprintf("%#x", in.Raw())
}
