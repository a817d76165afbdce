package call_test

import (
	"bytes"
	"context"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/call"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/slot/slottest"
)

// TestHooks: a hook changes what a player asks for, refuses it, and hears what was served; scripts and the
// studio's servers have none. A write that a loop is sent twice is done once.
func TestHooks(t *testing.T) {
	c, ctx := slottest.New().Client(), t.Context()
	if err := c.SetHooks(map[grid.Kind]call.Hook{match.KindSend: {}}); err == nil {
		t.Error("a message that is relayed can have a hook")
	}
	half := func(f []byte) []byte {
		return bytes.Replace(f, pack.AppendInt(nil, 1000), pack.AppendInt(nil, 500), 1)
	}
	heard := 0
	err := c.SetHooks(map[grid.Kind]call.Hook{leaderboard.KindSubmit: {
		Before: func(_ context.Context, _ *grid.Caller, f []byte, n int) ([]byte, int, error) {
			if bytes.Contains(f, pack.AppendInt(nil, 13)) {
				return nil, 0, fault.New(fault.OutOfRange, "unlucky")
			}
			return half(f), n, nil
		},
		After: func(context.Context, *grid.Caller, []byte, int, []byte) { heard++ },
	}})
	if err != nil {
		t.Fatal(err)
	}
	if c.Hooked(chat.KindSend) || !c.Hooked(leaderboard.KindSubmit) {
		t.Error("loops would leave other operations to workers than those with a hook")
	}
	_, err = call.Do(ctx, c, studio, leaderboard.Create,
		&leaderboard.CreateRequest{Board: "a", Operator: leaderboard.Incr})
	if err != nil {
		t.Fatal(err)
	}
	submit := func(by grid.Caller, score int64) int64 {
		t.Helper()
		r, err := call.Do(ctx, c, by, leaderboard.Submit,
			&leaderboard.SubmitRequest{Board: "a", Owner: by.User, Score: score})
		if err != nil {
			return -int64(fault.CodeOf(err))
		}
		return r.Score
	}
	ann, script := grid.Caller{User: grid.ID{2}}, grid.Caller{User: grid.ID{3}, Script: true}
	got := [...]int64{submit(ann, 1000), submit(ann, 13), submit(script, 1000), submit(studio, 1000)}
	if want := [...]int64{500, -int64(fault.OutOfRange), 1000, 1000}; got != want || heard != 1 {
		t.Errorf("%v, want %v; after %d", got, want, heard)
	}
	ann.Client = grid.ID{9}
	r := leaderboard.SubmitRequest{Board: "a", Owner: ann.User, Score: 1000}
	frame := r.Append(pack.AppendUint(pack.AppendUint(pack.AppendArray(nil, 2+r.Fields()), 1), 1))
	for range 2 {
		if _, err := c.Serve(ctx, ann, leaderboard.KindSubmit, frame); err != nil {
			t.Fatal(err)
		}
	}
	if now := submit(ann, 0); now != 1000 {
		t.Errorf("the score is %d: it was 500, and the same request came twice", now)
	}
}
