package authoritative_test

import (
	"errors"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/fault"
)

// neverSettles is a handler whose Ended always fails.
type neverSettles struct{ *counter }

func (neverSettles) Rules() authoritative.Rules { return authoritative.Rules{Ends: true} }
func (neverSettles) Ended(int64, string) error  { return errors.New("no prize") }

// unsettledMatch returns an unsettled match on node 1.
func (w *world) unsettledMatch() grid.ID {
	for _, h := range w.hosts[1:] {
		h.Open = func(module string, _ grid.ID, d authoritative.Dispatcher) (authoritative.Handler, error) {
			return neverSettles{&counter{world: w, Dispatcher: d, module: module}}, nil
		}
	}
	id := w.create("saved")
	if err := w.hosts[2].Stop(w.Context(), id); err != nil {
		w.Fatal(err)
	}
	time.Sleep(time.Minute)
	if got := w.hosts[1].Stats().Unsettled; got != 1 {
		w.Fatalf("%d matches are unsettled, want 1", got)
	}
	return id
}

// A host is notified only when it gains a slot, not when it loses one.
func TestUnsettledMatchLeavesItsPreviousHost(t *testing.T) {
	inWorld(t, func(w *world) {
		w.unsettledMatch()
		w.lead(2)
		time.Sleep(time.Minute)
		previous, next := w.hosts[1].Stats().Unsettled, w.hosts[2].Stats().Unsettled
		if previous != 0 || next != 1 {
			w.Errorf("the previous host has %d unsettled matches, and the next one %d", previous, next)
		}
	})
}

func TestRequestWaitsForAnUnsettledMatchThatMoves(t *testing.T) {
	inWorld(t, func(w *world) {
		id := w.unsettledMatch()
		w.dead.Store(1)
		failover := time.AfterFunc(time.Second, func() { w.lead(2) })
		defer failover.Stop()
		if err := authoritative.Discard(w.Context(), w.hosts[2], id); err != nil {
			time.Sleep(time.Minute)
			w.Errorf("Discard has failed with %q, and %d matches are unsettled", err, w.hosts[2].Stats().Unsettled)
		}
	})
}

func TestNodeAtItsLimitKeepsUnsettledMatchesAndRefusesNewOnes(t *testing.T) {
	inWorld(t, func(w *world) {
		id := w.unsettledMatch()
		w.hosts[1].AddUnsettled(authoritative.UnsettledPerNodeMax - 1)
		create := func() error {
			id := w.hosts[1].Place(w.Context(), "saved")
			_, err := w.hosts[1].Ask(w.Context(), id, authoritative.CreateMessage(id, "saved"))
			return err
		}
		if err := create(); fault.CodeOf(err) != fault.ResourceExhausted {
			w.Errorf("at the limit, a new match gets %v", err)
		}
		if err := authoritative.Discard(w.Context(), w.hosts[1], id); err != nil {
			w.Fatal(err)
		}
		time.Sleep(time.Second)
		if err := create(); err != nil {
			w.Errorf("below the limit, a new match gets %v", err)
		}
	})
}
