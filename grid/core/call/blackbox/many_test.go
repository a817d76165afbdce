package call_test

import (
	"context"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/friend"
)

// echoShards answers each query with its body. Odd slots are remote. It supports one client.
type echoShards struct {
	grid.Shards
	grid.ShardClient
	deliver grid.Deliver
	staged  grid.Outcomes
	silent  bool // keep the replies until a later Flush
	trips   int
}

func (s *echoShards) Open(d grid.Deliver) grid.ShardClient { s.deliver = d; return s }

func (s *echoShards) Read(at grid.Slot, _ grid.Level, _ grid.Kind, body, out []byte) ([]byte, error) {
	if at%2 == 1 {
		return out, grid.ErrRemote
	}
	return append(out, body...), nil
}

func (s *echoShards) Ask(_ grid.Slot, _ grid.Level, _ grid.Kind, body []byte, ref grid.Ref) error {
	o := &s.staged
	o.Refs, o.Bytes = append(o.Refs, ref), append(append(o.Bytes, 0), body...)
	o.Ends = append(o.Ends, uint32(len(o.Bytes)))
	return nil
}

func (s *echoShards) Flush() {
	if !s.silent {
		s.trips++
		s.deliver(&s.staged)
		s.staged = grid.Outcomes{}
	}
}

// TestQueryMany checks that remote queries share round trips, and that late replies reach no later caller.
func TestQueryMany(t *testing.T) {
	s := &echoShards{silent: true}
	c := call.New(call.Options{Shards: s})
	answered := 0
	ask := func(ctx context.Context, n int, mark byte) error {
		answered = 0
		return call.QueryMany(ctx, c, call.Queries{Count: n,
			Body: func(i int, b []byte) (grid.Slot, []byte) { return grid.Slot(i), append(b, mark, byte(i)) },
			Result: func(i int, reply []byte, err error) error {
				if answered++; string(reply) != string([]byte{mark, byte(i)}) {
					t.Errorf("query %d: %v", i, reply)
				}
				return err
			}})
	}
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if err := ask(ended, 100, 1); fault.CodeOf(err) != fault.Unavailable {
		t.Errorf("without replies: %v", err)
	}
	s.silent = false
	for _, x := range []struct{ n, trips int }{{10, 1}, {300, 2}, {1, 0}} {
		s.trips = 0
		if err := ask(t.Context(), x.n, 2); err != nil || answered != x.n || s.trips != x.trips {
			t.Errorf("%+v: %d replies in %d round trips, %v", x, answered, s.trips, err)
		}
	}
}

// TestDirectReplies checks that an operation with unencoded replies validates requests and runs hooks.
func TestDirectReplies(t *testing.T) {
	c, seen := slottest.New().Client(), ""
	hook := &call.Hook{After: func(_ context.Context, _ *grid.Caller, _, reply []byte) { seen += string(reply) }}
	err := c.SetHooks(call.Hooks{Ops: map[grid.Kind]func(*grid.Caller, []byte) *call.Hook{
		friend.KindCount: func(*grid.Caller, []byte) *call.Hook { return hook }}})
	if err != nil {
		t.Fatal(err)
	}
	for _, caller := range []grid.Caller{studio, {User: grid.ID{2}}} {
		r, err := call.Do(t.Context(), c, caller, friend.Count, &friend.CountRequest{Users: []grid.ID{{3}}})
		if err != nil || len(r.Counts) != 1 {
			t.Errorf("%+v, %v", r, err)
		}
		_, err = call.Do(t.Context(), c, caller, friend.Count, &friend.CountRequest{Users: []grid.ID{{}}})
		if fault.CodeOf(err) != fault.InvalidArgument {
			t.Errorf("the zero user: %v", err)
		}
	}
	if seen != "\x91\x91\x00" {
		t.Errorf("the hook saw %q", seen)
	}
}
