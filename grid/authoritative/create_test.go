package authoritative_test

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
)

// lostStart is a grid.Calls that never learns the outcome of the first command that starts a match.
type lostStart struct {
	grid.Calls
	applies   bool   // only the reply is lost
	meanwhile func() // runs while the host waits for the reply
	starts    atomic.Int32
}

// Repeat resends an idempotent command after an unknown outcome, as the router does.
func (c *lostStart) Repeat(ctx context.Context, slot grid.Slot, kind grid.Kind, body []byte) ([]byte, error) {
	reply, err := c.send(ctx, slot, kind, body)
	if err != nil && fault.Of(err).Unknown && isIdempotent(kind) {
		return c.send(ctx, slot, kind, body)
	}
	return reply, err
}

func isIdempotent(kind grid.Kind) bool {
	return slices.ContainsFunc(authoritative.Feature.Internal, func(op grid.Op) bool {
		return op.Kind == kind && op.Idempotent
	})
}

func (c *lostStart) send(ctx context.Context, slot grid.Slot, kind grid.Kind, body []byte) ([]byte, error) {
	if kind != authoritative.KindStart || c.starts.Add(1) > 1 {
		return c.Calls.Repeat(ctx, slot, kind, body)
	}
	if c.applies {
		if _, err := c.Calls.Repeat(ctx, slot, kind, body); err != nil {
			return nil, err
		}
	}
	if c.meanwhile != nil {
		c.meanwhile()
	}
	return nil, &fault.Error{Code: fault.Unavailable, Unknown: true, Message: "the reply is lost"}
}

func TestCreateAfterAnUnknownOutcome(t *testing.T) {
	for name, c := range map[string]struct {
		applies bool
		starts  int32
	}{
		"the reply is lost":   {applies: true, starts: 1},
		"the command is lost": {applies: false, starts: 2},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, func(w *world) {
				calls := &lostStart{Calls: w.calls, applies: c.applies}
				w.hosts[1].Connect(calls)
				id := w.create("saved")
				w.joined("ann", id)
				slottest.Equal(w.T, calls.starts.Load(), c.starts)
			})
		})
	}
}

func TestPlayAfterALostStart(t *testing.T) {
	inWorld(t, func(w *world) {
		calls := &lostStart{Calls: w.calls}
		w.hosts[1].Connect(calls)
		_, err := call.Do(w.Context(), w.calls, w.player("ann"), authoritative.Play,
			&authoritative.PlayRequest{Module: "table2"})
		slottest.Must(w.T, err)
		slottest.Equal(w.T, calls.starts.Load(), 2)
	})
}

// Another node takes a new match over and ends it, while its first host still waits to hear that it has started.
func TestLostReplyDoesNotReviveAMatch(t *testing.T) {
	inWorld(t, func(w *world) {
		ended := make(chan struct{})
		w.hosts[1].Connect(&lostStart{Calls: w.calls, applies: true, meanwhile: func() { <-ended }})
		id := w.hosts[2].Place(w.Context(), "saved")
		go func() { _, _ = w.hosts[2].Ask(w.Context(), id, authoritative.CreateMessage(id, "saved")) }()
		synctest.Wait()

		w.dead.Store(1)
		w.lead(2)
		time.Sleep(time.Second)
		slottest.Must(w.T, w.hosts[2].Stop(w.Context(), id))

		w.dead.Store(0)
		close(ended)
		time.Sleep(time.Second)
		_, err := call.Do(w.Context(), w.calls, backend, authoritative.Get, &authoritative.GetRequest{ID: id})
		slottest.Equal(w.T, fault.CodeOf(err), fault.NotFound)
	})
}

func TestLateCreateDoesNotRestartAMatch(t *testing.T) {
	for name, leader := range map[string]uint32{"on the same node": 1, "on the next leader": 2} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, func(w *world) {
				id := w.create("saved")
				slottest.Must(w.T, w.hosts[2].Stop(w.Context(), id))
				w.lead(leader)
				time.Sleep(time.Minute)

				_, err := w.hosts[2].Ask(w.Context(), id, authoritative.CreateMessage(id, "saved"))
				slottest.Equal(w.T, fault.CodeOf(err), fault.Aborted)
				_, err = call.Do(w.Context(), w.calls, backend, authoritative.Get, &authoritative.GetRequest{ID: id})
				slottest.Equal(w.T, fault.CodeOf(err), fault.NotFound)
			})
		})
	}
}
