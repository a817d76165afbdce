package migrate

import (
	"errors"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/shard"
)

// strayPeriod is the interval between searches for strays (see shard.Machine.Strays). A search
// visits all slots, so it must not follow each step. It is repeated because a stray can be
// removed only once its slot's owner serves the slot.
const strayPeriod = 10 * time.Second

var errMisrouted = errors.New("the slot's last move sent its data here instead of to the owner")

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
				m.dropStray(number, x, t.Shard(x.Slot), state.SlotBytes(x.Slot))
			}
		}
	}
}

// dropStray deletes a stray, provided that the slot's owner has received the slot and serves it.
// Requests have gone only to the owner then. Otherwise the stray may be the only copy: a forced
// recovery can set the table or the owner back, and older releases could misroute a move's parts.
func (m *Mover) dropStray(number int, x shard.Stray, owner int, bytes int64) {
	log := m.Logger.With("slot", x.Slot, "shard", number, "owner", owner, "bytes", bytes)
	err := m.confirmOwner(x)
	if err == nil {
		body := slot.Move{Epoch: x.Epoch}
		// A shard drops only a frozen slot, and freezes only one whose move has begun.
		err = m.proposeAll([]step{
			{shard: number, slot: x.Slot, kind: slot.KindMoveBegin, body: body},
			{shard: number, slot: x.Slot, kind: slot.KindMoveFreeze, body: body},
			{shard: number, slot: x.Slot, kind: slot.KindMoveDrop, body: body},
		})
	}
	if err == nil {
		log.Warn("deleted a stray copy of a slot that another shard serves; take a new backup, " +
			"because earlier backups and checkpoints may hold that outdated copy")
	} else if m.ctx.Err() == nil {
		log.Warn("a shard holds a slot that the table assigns to another; keeping the copy "+
			"until the owner is seen to have the slot's data", "error", err)
	}
}

// confirmOwner returns an error unless a stray's owner has the slot's data and serves it.
func (m *Mover) confirmOwner(x shard.Stray) error {
	if x.Switched {
		return errMisrouted
	}
	m.mu.Lock()
	s := m.sender()
	m.mu.Unlock()
	defer m.release(s)
	// A shard that knows nothing of the slot would execute the command below on an empty one. It
	// refuses a stale read, because it has not seen the slot's last move.
	if err := s.readStale(x.Slot); err != nil {
		return err
	}
	// This command only fires expired timers.
	if err := s.writeBody(x.Slot, slot.KindDue, slot.AppendDue(nil)); err != nil {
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
