package call_test

import (
	"bytes"
	"context"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/pack"
)

// TestHooks checks that hooks can modify, reject and observe a player's request. Scripts and backends skip them.
func TestHooks(t *testing.T) {
	c, ctx, heard := slottest.New().Client(), t.Context(), 0
	hook := &call.Hook{
		Before: func(_ context.Context, _ *grid.Caller, r []byte) ([]byte, error) {
			if bytes.Contains(r, pack.AppendInt(nil, 13)) {
				return nil, fault.New(fault.OutOfRange, "unlucky")
			}
			return bytes.Replace(r, pack.AppendInt(nil, 1000), pack.AppendInt(nil, 500), 1), nil
		},
		After: func(context.Context, *grid.Caller, []byte, []byte) { heard++ },
	}
	set := func(kind grid.Kind) error {
		return c.SetHooks(call.Hooks{Ops: map[grid.Kind]func(*grid.Caller, []byte) *call.Hook{
			kind: func(*grid.Caller, []byte) *call.Hook { return hook }}})
	}
	if set(0x7777) == nil {
		t.Error("a hook was accepted for an unknown operation")
	}
	_, err := call.Do(ctx, c, studio, leaderboard.Create,
		&leaderboard.CreateRequest{Board: "a", Operator: leaderboard.Set})
	if err != nil || set(leaderboard.KindSubmit) != nil {
		t.Fatal(err)
	}
	submit := func(by grid.Caller, score int64) int64 {
		r, err := call.Do(ctx, c, by, leaderboard.Submit,
			&leaderboard.SubmitRequest{Board: "a", Owner: by.User, Score: score})
		if err != nil {
			return -int64(fault.CodeOf(err))
		}
		return r.Score
	}
	ann, script := grid.Caller{User: grid.ID{2}}, grid.Caller{User: grid.ID{3}, Script: true}
	got := [...]int64{submit(ann, 1000), submit(ann, 13), submit(script, 1000), submit(studio, 1000),
		submit(grid.Caller{User: grid.ID{4}, Heard: true}, 1000)}
	if want := [...]int64{500, -int64(fault.OutOfRange), 1000, 1000, 1000}; got != want || heard != 1 {
		t.Errorf("%v, want %v; after %d", got, want, heard)
	}
	if err := c.SetHooks(call.Hooks{}); err != nil || submit(ann, 1000) != 1000 {
		t.Errorf("the hook is still there: %v", err)
	}
}

// TestOnce checks that a retried write reuses the cached result of its before hook, until that result is evicted from
// the cache.
func TestOnce(t *testing.T) {
	c, before, after := slottest.New().Client(), 0, 0
	hook := &call.Hook{
		Before: func(_ context.Context, _ *grid.Caller, r []byte) ([]byte, error) {
			if before++; before == 1 {
				return nil, grid.ErrRefused
			}
			return append(r, byte(before)), nil
		},
		After: func(context.Context, *grid.Caller, []byte, []byte) { after++ },
	}
	send := func(seq, low uint64, size int) byte {
		h := c.Once(hook, leaderboard.KindSubmit, grid.RequestID{Seq: seq, Low: low}, make([]byte, size))
		r, err := h.Before(t.Context(), nil, make([]byte, size))
		if err != nil {
			return 0
		}
		h.After(t.Context(), nil, r, nil)
		return r[size]
	}
	got := [...]byte{send(2, 1, 0), send(2, 1, 0), send(2, 2, 0), send(3, 2, 0)}
	if got != [...]byte{0, 2, 2, 3} || after != 2 {
		t.Errorf("%v; after %d", got, after)
	}
	for seq := range uint64(3) {
		send(4+seq, 2, call.RepeatsBytesMax/2)
	}
	if send(2, 2, 0) == 2 {
		t.Error("nothing is forgotten")
	}
}

// TestOnceEnds checks that a write's cached hook result expires, even if the write keeps being retried. It also checks
// that this cache expires sooner than the request IDs that slots store to detect retries.
func TestOnceEnds(t *testing.T) {
	now, before, after := time.Hour, 0, 0
	c := call.New(call.Options{Now: func() int64 { return int64(now) }})
	hook := &call.Hook{
		Before: func(_ context.Context, _ *grid.Caller, r []byte) ([]byte, error) { before++; return r, nil },
		After:  func(context.Context, *grid.Caller, []byte, []byte) { after++ },
	}
	for i, want := range []int{1, 1, 2, 2, 3} {
		h := c.Once(hook, leaderboard.KindSubmit, grid.RequestID{Seq: 1}, nil)
		h.Before(t.Context(), nil, nil)
		if h.After(t.Context(), nil, nil, nil); before != want || after != want {
			t.Fatalf("attempt %d: %d calls before and %d after, want %d", i, before, after, want)
		}
		now += call.RepeatsTimeMax / 2
	}
	if call.RepeatsTimeMax > slot.RowLife*time.Microsecond/2 {
		t.Error("slots may forget a write that a node remembers")
	}
}
