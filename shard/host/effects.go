package host

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/invariant"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/shard"
)

// effectsOf returns the buffer for an entry's effects, or nil if they must be ignored because
// another node proposed the entry or it is being replayed.
func (f *fsm) effectsOf(e *shard.Entry) *grid.Effects {
	if f.g.machine == nil {
		return nil // meta group entries have no side effects
	}
	if e.Origin == uint64(f.g.host.origin) && e.Number > f.g.after {
		if f.effects.Events == nil {
			f.effects.Events = f.g.host.events.NewBatch()
		}
		return &f.effects
	}
	return nil
}

// emit passes a log entry's pushes to the listener, and notifies the dispatcher of slots with new
// outbox or archive work. The bytes argument is the entry's size.
func (f *fsm) emit(effects *grid.Effects, bytes int) {
	if effects == nil {
		return
	}
	effects.Events.Flush()
	h := f.g.host
	if len(effects.Pushes) > 0 {
		if listener := h.pushes.Load(); listener != nil {
			(*listener)(effects)
		}
	}
	hasIncoming := effects.Comes || len(effects.Arrived) > 0
	if hasIncoming && h.options.OnIncoming != nil {
		h.options.OnIncoming(effects.Arrived)
	}
	if d := f.g.dispatcher.Load(); d != nil { // a later one begins by scanning the slots
		d.expect(f.g.machine.FirstDue())
		if len(effects.Due) > 0 {
			d.in.pending(effects.Due, bytes)
		}
	}
	invariant.Poison(effects.Bytes)
	if cap(effects.Bytes) > keptBytesMax {
		*effects = grid.Effects{}
	}
	effects.Reset()
}

// UseEvents sets the event stream, which may be nil, for entries that this node proposes. Call it
// before starting any group.
func (h *Host) UseEvents(s *event.Stream) { h.events = s }
