package authoritative_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/script/job"
)

// waiter is a durable dealer whose first input waits for the server until an operator interrupts it. Its Ended reports
// its seed, and then takes a minute without writing.
type waiter struct{ dealer }

func (waiter) Rules() authoritative.Rules {
	return authoritative.Rules{Sleeps: true, Ends: true, Durable: true}
}

func (x waiter) Loop(_ int64, inputs []authoritative.Input) error {
	if len(inputs) == 0 || x.wasInterrupted.Swap(true) {
		return nil
	}
	ctx := x.Surroundings()
	job.WithStableRandom(ctx, x.calls).Random(make([]byte, 1)) // any call to the server
	<-ctx.Done()
	return ctx.Err()
}

func (x waiter) Ended(int64, string) error {
	fmt.Fprintf(&x.told, "ended with %x", x.Surroundings().Seed())
	time.Sleep(time.Minute)
	return nil
}

func TestEndedKeepsItsSeedAfterAnInterruptedStep(t *testing.T) {
	inWorld(t, func(w *world) {
		id, ann := w.seatedDealer("waiter")
		w.send(ann, id, "wait")
		time.Sleep(time.Second)
		slottest.Must(w.T, w.hosts[2].Stop(w.Context(), id))
		first := w.told.take()
		if !strings.HasPrefix(first, "ended with ") {
			t.Fatalf("the handler has reported %q", first)
		}

		w.dead.Store(1)
		w.lead(2)
		time.Sleep(2 * time.Minute)
		w.wantText(w.told.take(), first)
	})
}
