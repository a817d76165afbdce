package call_test

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/rate"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/core/telemetry"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
)

var studio = grid.Caller{User: grid.ID{1}, Server: true}

// TestBoards checks that callers get complete replies, however a board is spread over slots and nodes.
func TestBoards(t *testing.T) {
	for _, stripes := range []int{1, 8} {
		for board := range 4 {
			t.Run(fmt.Sprintf("%d stripes, board %d", stripes, board), func(t *testing.T) {
				c := slottest.New().Client()
				ctx, name := t.Context(), fmt.Sprint("board ", board)
				_, err := call.Do(ctx, c, studio, leaderboard.Create,
					&leaderboard.CreateRequest{Board: name, Stripes: stripes})
				if err != nil {
					t.Fatal(err)
				}
				for i := range 20 {
					player := grid.Caller{User: grid.ID{2, byte(i)}}
					_, err := call.Do(ctx, c, player, leaderboard.Submit,
						&leaderboard.SubmitRequest{Board: name, Score: int64(i)})
					if err != nil {
						t.Fatal(err)
					}
				}
				page, err := call.Do(ctx, c, studio, leaderboard.Page,
					&leaderboard.PageRequest{Board: name, Limit: 3})
				if err != nil || page.Total != 20 || len(page.Records) != 3 || page.Records[0].Score != 19 {
					t.Errorf("%+v, %v", page, err)
				}
			})
		}
	}
}

// TestErrors checks that errors from Prepare, the slot and the client all reach the caller.
func TestErrors(t *testing.T) {
	c := slottest.New().Client()
	submit := &leaderboard.SubmitRequest{Board: "none", Owner: grid.ID{2}, Score: 1}
	for _, x := range []struct {
		kind   grid.Kind
		caller grid.Caller
		q      grid.Request
		want   fault.Code
	}{
		{leaderboard.KindCreate, grid.Caller{User: grid.ID{2}}, &leaderboard.CreateRequest{Board: "a"},
			fault.PermissionDenied},
		{leaderboard.KindSubmit, studio, submit, fault.NotFound},
		{0x7777, studio, submit, fault.Unimplemented},
	} {
		if _, err := c.Call(t.Context(), x.caller, x.kind, x.q); fault.CodeOf(err) != x.want {
			t.Errorf("%#04x: %v, want %v", uint16(x.kind), err, x.want)
		} else if x.want == fault.Unimplemented && !strings.Contains(err.Error(), "Feature.Ops") {
			t.Errorf("the error suggests no remedy: %v", err)
		}
	}
}

// TestLateOutcomes checks that a timed-out write reports an unknown outcome. When the write's reply arrives late, it
// must not be returned to the next request.
func TestLateOutcomes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := slottest.New()
		c := s.Client()
		create := func(board string) (leaderboard.CreateReply, error) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			return call.Do(ctx, c, studio, leaderboard.Create,
				&leaderboard.CreateRequest{Board: board})
		}
		s.Hold()
		_, err := create("slow")
		if e := fault.Of(err); e.Code != fault.Unavailable || !e.Unknown {
			t.Errorf("a write that is not answered: %v", err)
		}
		s.Release()
		if r, err := create("slow"); err != nil || r.Created {
			t.Errorf("%+v, %v: want that it was there already", r, err)
		}
	})
}

// pairing wraps Shards so that the first request's result is held back and delivered together with the second request's
// result.
type pairing struct{ grid.Shards }

func (p pairing) Open(deliver grid.Deliver) grid.ShardClient {
	var mu sync.Mutex
	var first *grid.Outcomes
	return p.Shards.Open(func(o *grid.Outcomes) {
		mu.Lock()
		defer mu.Unlock()
		if first == nil {
			first = o
			return
		}
		size := uint32(len(first.Bytes))
		deliver(&grid.Outcomes{Refs: append(first.Refs, o.Refs...),
			Ends: append(first.Ends, size+o.Ends[0]), Bytes: append(first.Bytes, o.Bytes...)})
	})
}

// TestOutcomesTogether delivers the results of an abandoned write and the current write together. The caller must get
// the current write's result.
func TestOutcomesTogether(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := call.New(call.Options{Shards: pairing{slottest.New()}, Ops: slot.Ops,
			Random: func([]byte) {}, Now: func() int64 { return 1 }})
		create := func() (leaderboard.CreateReply, error) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			return call.Do(ctx, c, studio, leaderboard.Create,
				&leaderboard.CreateRequest{Board: "a"})
		}
		if _, err := create(); !fault.Of(err).Unknown {
			t.Errorf("a write that is not answered: %v", err)
		}
		if r, err := create(); err != nil || r.Created {
			t.Errorf("%+v, %v: want that it was there already", r, err)
		}
	})
}

// TestWorkersAreBounded checks that when all workers are busy, a caller waits until its context ends.
func TestWorkersAreBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := slottest.New()
		c := s.Client()
		create := func(board string) error {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			_, err := call.Do(ctx, c, studio, leaderboard.Create, &leaderboard.CreateRequest{Board: board})
			return err
		}
		s.Hold()
		var all sync.WaitGroup
		ask := func(board string) {
			all.Go(func() {
				if err := create(board); err != nil {
					t.Errorf("%s: %v", board, err)
				}
			})
		}
		for i := range call.WorkersMax {
			ask(fmt.Sprint("board ", i))
		}
		synctest.Wait()
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		_, err := call.Do(ctx, c, studio, leaderboard.Create, &leaderboard.CreateRequest{Board: "late"})
		if e := fault.Of(err); e.Code != fault.Unavailable || e.Unknown || e.Retry == 0 {
			t.Errorf("one too many: %v", err)
		}
		ask("waits")
		synctest.Wait()
		s.Release()
		all.Wait()
		if r, err := call.Do(t.Context(), c, studio, leaderboard.Create,
			&leaderboard.CreateRequest{Board: "late"}); err != nil || !r.Created {
			t.Errorf("%+v, %v: want that what found no worker was not done", r, err)
		}
	})
}

// TestTelemetry checks that calls are counted, timed and logged when slow, like requests on event loops.
func TestTelemetry(t *testing.T) {
	var log bytes.Buffer
	c := call.New(call.Options{Shards: slottest.New(), Ops: slot.Ops, Random: func([]byte) {},
		Now: clock.Nanos(), Logger: slog.New(slog.NewTextHandler(&log, nil)),
		ShardOf: func(grid.Slot) int { return 7 }})
	player := grid.Caller{User: grid.ID{2}}
	c.Telemetry.SetSlow(1)
	for _, name := range []string{"a", "b", "c", "d"} { // these board names hash to both local and remote slots
		create := &leaderboard.CreateRequest{Board: name}
		if _, err := call.Do(t.Context(), c, studio, leaderboard.Create, create); err != nil {
			t.Fatal(err)
		}
		_, err := call.Do(t.Context(), c, player, leaderboard.Create, create)
		if fault.CodeOf(err) != fault.PermissionDenied {
			t.Error(err)
		}
		page := &leaderboard.PageRequest{Board: name, Limit: 3}
		if _, err := call.Do(t.Context(), c, player, leaderboard.Page, page); err != nil {
			t.Error(err)
		}
	}
	c.SetRates(call.Rates{User: rate.Every(time.Hour, 1, "a_rate")})
	if c.Admit(player.User) != nil || c.Admit(player.User) == nil {
		t.Error("a burst of one is another")
	}
	got := c.Telemetry.Totals()
	if got.Writes != 8 || got.Reads != 4 || got.Failures != 5 || got.Throttled != 1 || got.Slow != 12 {
		t.Errorf("%d writes, %d reads, %d failures, %d throttled, %d slow",
			got.Writes, got.Reads, got.Failures, got.Throttled, got.Slow)
	}
	for _, want := range []telemetry.ReplyCount{
		{Name: "board.create", Code: fault.OK, Count: 4}, {Name: "board.page", Code: fault.OK, Count: 4},
		{Name: "board.create", Code: fault.PermissionDenied, Count: 4},
		{Name: "other", Code: fault.ResourceExhausted, Count: 1},
	} {
		if !slices.Contains(got.Replies, want) {
			t.Errorf("%+v, without %+v", got.Replies, want)
		}
	}
	c.Telemetry.Wait()
	for _, want := range []string{"request=board.create class=write", "request=board.page class=read",
		"request=board.page class=remote", "shard=7", "user=" + player.User.String()} {
		if !strings.Contains(log.String(), want) {
			t.Errorf("logged is %s, without %s", &log, want)
		}
	}
}
