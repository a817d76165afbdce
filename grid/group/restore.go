package group

import (
	"cmp"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/outbox"
	"github.com/thronggrid/throng/grid/tombstone"
)

// putMark stores a deleted user's membership or ban. The rank is dropped, because the group may
// have new leaders by the time that the user is restored.
func putMark(tx record.Tx, group, user grid.ID, s State) error {
	m := tombstone.Of(user, tombstone.Group, group)
	if s.In() {
		s, group = Member, grid.ID{}
	}
	return m.Put(tx, uint64(s), group)
}

// changeMark applies a change to a membership or ban that the user's deletion has ended.
func (x *change) changeMark(user grid.ID, becomes func(State) State) error {
	m := tombstone.Of(user, tombstone.Group, x.ID)
	if err := m.Load(x); err != nil || m.State == 0 {
		return err
	}
	return putMark(x, x.ID, user, becomes(State(m.State)))
}

// Restore brings back the membership or ban that a user's deletion has ended, and notifies nobody.
// The state unmarked applies if there is no mark. It returns the user's state before and after.
func Restore(tx record.Tx, now int64, group, user grid.ID, unmarked State) (_, _ State, _ error) {
	m := tombstone.Of(user, tombstone.Group, group)
	g, err := load(tx, group)
	s, unread := find(tx, group, user)
	if err = cmp.Or(err, unread, m.Load(tx)); err != nil || g == nil {
		return None, None, cmp.Or[error](err, ErrNoGroup)
	}
	to := cmp.Or(State(m.State), unmarked)
	if err = putMark(tx, group, user, None); err != nil || to == None || s.State != None {
		return s.State, s.State, err
	}
	x := &change{Tx: &outbox.Tx{Tx: tx, Now: now}, stored: *g}
	if to.In() {
		err = x.checkGroups(s)
	}
	return None, to, cmp.Or(err, x.move(s, to, 0, grid.Names{}), x.save())
}
