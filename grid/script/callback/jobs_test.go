package callback_test

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/script/callback"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/script/nk"
)

// countedJobs is a Go module that counts the calls of its functions.
type countedJobs struct {
	callback.Runtime
	calls int
}

func (r *countedJobs) Enter(_ context.Context, _ nk.Key, f func(nk.VM, callback.Run) error) error {
	return f(nil, func(nk.Key, int, ...any) ([]nk.Value, error) {
		r.calls++
		return nil, nil
	})
}

// laggingSlots lets a test interfere with the commands for all slots except one.
type laggingSlots struct {
	*call.Client
	except grid.Slot
	before func() error
}

func (c *laggingSlots) Repeat(ctx context.Context, to grid.Slot, kind grid.Kind, body []byte) ([]byte, error) {
	if to != c.except {
		if err := c.before(); err != nil {
			return nil, err
		}
	}
	return c.Client.Repeat(ctx, to, kind, body)
}

func TestResetCallbackWaitsForAllStripes(t *testing.T) {
	reset := time.Date(2030, 1, 7, 0, 0, 0, 0, time.UTC)
	early := reset.Add(-time.Second)
	shards := slottest.New()
	calls := &laggingSlots{Client: shards.Client(), except: grid.SlotOf("b")}
	shards.Tick(early.UnixMicro())
	_, err := call.Do(t.Context(), calls.Client, grid.Caller{Server: true}, leaderboard.Create,
		&leaderboard.CreateRequest{Board: "b", Schedule: "@daily", Stripes: 4})
	slottest.Must(t, err)

	module, host := new(countedJobs), new(nk.Host)
	host.Calls = calls
	host.Clock = shards.Clock()
	host.Log = slog.New(slog.DiscardHandler)
	set := callback.Set{Runtime: module, Host: host, JobTime: time.Hour,
		Registered: map[nk.Key]bool{{Mode: job.BoardReset}: true}}
	run := func(stripesTime time.Time, stripesErr error) error {
		shards.SetTime(reset.UnixMicro())
		calls.before = func() error {
			shards.SetTime(stripesTime.UnixMicro())
			return stripesErr
		}
		return set.RunJob(t.Context(), job.Job{Handler: job.BoardReset, Subject: "b", At: reset.Unix()})
	}
	for _, stripesErr := range []error{nil, fault.New(fault.Unavailable, "no leader")} {
		if err := run(early, stripesErr); !errors.Is(err, job.ErrInterrupted) || module.calls != 0 {
			t.Fatalf("with an open stripe (%v), the callback ran %d times: %v", stripesErr, module.calls, err)
		}
	}
	slottest.Must(t, run(reset, nil))
	slottest.Equal(t, module.calls, 1)
}
