package migrate

import (
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/shard"
)

// strayPeriod is the interval between searches for strays (see shard.Machine.Strays). A search
// visits all slots, so it must not follow each step. It is repeated because older nodes can leave
// new strays until the last one is upgraded.
const strayPeriod = 10 * time.Second

// watchStrays deletes the strays of the shards that this node leads, until the mover stops. A stray
// blocks its slot's move to that shard, and a checkpoint could store it in place of the real slot.
func (m *Mover) watchStrays() {
	for clock.Wait(m.Clock, strayPeriod, m.ctx.Done()) {
		t := m.Host.Table()
		if t == nil {
			continue
		}
		for number := range t.Shards() {
			state := m.Host.Machine(number)
			if state == nil {
				continue
			}
			for _, x := range state.Strays(t, number) {
				m.dropStray(number, x, t.Shard(x.Slot))
			}
		}
	}
}

// dropStray deletes a stray, provided that the slot's owner serves it. Requests have gone only to
// the owner then. After a forced recovery, however, the table may be older than the shards, and the
// stray may be the only copy.
func (m *Mover) dropStray(number int, x shard.Move, owner int) {
	log := m.Logger.With("slot", x.Slot, "shard", number, "owner", owner)
	err := m.confirmServed(x.Slot)
	if err == nil {
		body := slot.Move{Epoch: x.Epoch}
		err = m.proposeAll([]step{
			{number, x.Slot, slot.KindMoveBegin, body},
			{number, x.Slot, slot.KindMoveFreeze, body},
			{number, x.Slot, slot.KindMoveDrop, body},
		})
	}
	if err == nil {
		log.Warn("deleted a stray copy of a slot that another shard serves; take a new backup, " +
			"because earlier backups and checkpoints may hold that outdated copy")
	} else if m.ctx.Err() == nil {
		log.Warn("a shard holds a slot that the table assigns to another; keeping the copy "+
			"until the owner is seen to serve the slot", "error", err)
	}
}

// confirmServed has a slot's owner execute a command that only fires expired timers.
func (m *Mover) confirmServed(at grid.Slot) error {
	m.mu.Lock()
	s := m.sender()
	m.mu.Unlock()
	defer m.release(s)
	if err := s.writeBody(at, slot.KindDue, slot.AppendDue(nil)); err != nil {
		return err
	}
	return s.wait(0)
}

// release makes an idle sender available again.
func (m *Mover) release(s *sender) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.free = append(m.free, s)
}
