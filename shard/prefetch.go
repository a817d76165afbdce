package shard

import "github.com/thronggrid/throng/grid/core/slot"

// Prefetching is worthwhile only if at least prefetchMin commands have the same kind and slot.
const prefetchMin = 4

// run is a reusable buffer for the commands that Apply executes without releasing the lock.
type run struct {
	commands   []slot.Command
	prefetched []bool   // which commands have been prefetched
	bodies     [][]byte // scratch space for one Prefetch call
}

// read decodes the next commands of an entry and reports whether more remain.
func (r *run) read(e *Entry) (more bool, err error) {
	r.release()
	var c slot.Command
	for left := bytesPerLock; left > 0; left -= commandBytes + len(c.Body) {
		if more, err = e.Next(&c); !more {
			break
		}
		r.commands = append(r.commands, c)
		if c.Kind == slot.KindDue {
			left -= dueBytes
		}
	}
	return more, err
}

// release clears the commands so that they do not keep the entry's memory alive.
func (r *run) release() {
	clear(r.commands)
	r.commands = r.commands[:0]
}

// prefetch lets slots preload the data for upcoming commands. See grid.PrefetchedState.
func (m *Machine) prefetch(r *run) {
	if len(r.commands) < prefetchMin {
		return
	}
	m.mu.RLock()
	defer m.mu.RUnlock()
	r.prefetched = append(r.prefetched[:0], make([]bool, len(r.commands))...)
	for i := range r.commands {
		c := &r.commands[i]
		if r.prefetched[i] || m.slots.get(c.Slot) == nil {
			continue
		}
		state := m.slots.get(c.Slot).Prefetched(c.Kind)
		if state == nil {
			continue
		}
		r.bodies = r.bodies[:0]
		for j := i; j < len(r.commands); j++ {
			if o := &r.commands[j]; o.Slot == c.Slot && o.Kind == c.Kind {
				r.bodies, r.prefetched[j] = append(r.bodies, o.Body), true
			}
		}
		if len(r.bodies) >= prefetchMin {
			state.Prefetch(c.Kind, r.bodies)
		}
		clear(r.bodies)
	}
}
