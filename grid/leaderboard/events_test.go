package leaderboard

import (
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/pack"
)

// TestEachResetEmitsOneEvent checks that a board reset emits exactly one event, whether a timer or a write triggers the
// reset. The hidden board for shadow-banned players must not emit a second event.
func TestEachResetEmitsOneEvent(t *testing.T) {
	var got []string
	s := event.NewStream(event.Options{Types: events, Patterns: []string{"board.reset"}, Clock: clock.Real(),
		Random: func([]byte) {}, Take: func(lines []byte) {
			for line := range strings.Lines(string(lines)) {
				_, data, _ := strings.Cut(line, `"data":`)
				got = append(got, data)
			}
		}})
	b, turn := New(), &grid.Turn{Stamp: 1, FeatureLevel: 2, Outbox: nowhere{},
		Effects: &grid.Effects{Events: s.NewBatch()}}
	do := func(c grid.Caller, kind grid.Kind, q grid.Request) {
		t.Helper()
		c.Limits = &grid.Limits{}
		for _, op := range Ops() {
			if in := pack.NewCursor(q.Append(nil)); op.Kind == kind {
				_, body, err := op.Accept(&c, &in, q.Fields(), nil)
				if turn.Stamp++; err == nil {
					_, err = b.Apply(turn, kind, body, nil)
				}
				if err != nil {
					t.Fatal(err)
				}
			}
		}
	}
	const hour = 3600 * second
	ada := grid.Caller{User: grid.ID{1}, Shadowed: true, Username: "ada"}
	do(grid.Caller{Server: true}, KindCreate, &CreateRequest{Board: "b", Schedule: "@hourly", Keep: KeepMax})
	for i, first := range []func(){
		func() {},
		func() { do(ada, KindSubmit, &SubmitRequest{Board: "b", Score: 1}) },
		func() { do(ada, KindRemove, &RemoveRequest{Board: "b"}) },
	} {
		do(ada, KindSubmit, &SubmitRequest{Board: "b", Score: 1})
		turn.Stamp = int64(i+1) * hour
		first()
		b.Tick(turn)
	}
	turn.Effects.Events.Flush()
	want := `{"board":"b","ended":"1970-01-01T0X:00:00.000000Z"}}` + "\n"
	for i := range max(len(got), 3) {
		if len(got) != 3 || got[i] != strings.Replace(want, "X", string(rune('1'+i)), 1) {
			t.Fatal(got)
		}
	}
}
