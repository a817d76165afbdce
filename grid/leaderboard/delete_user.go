package leaderboard

import (
	"slices"

	"github.com/thronggrid/throng/grid"
)

// HasUser reports whether the user has a record on any board. It implements grid.PersonalState.
func (b *Boards) HasUser(user grid.ID) bool {
	return b.needsCommand(func() bool { return len(b.boardsOf(&user, 1)) > 0 })
}

// boardsOf returns up to limit boards on which the owner has a record in any readable period.
func (b *Boards) boardsOf(owner *grid.ID, limit int) (all []*board) {
	b.byName.Ascend("", ownerTag(owner), func(item boardItem) bool {
		if x := item.Value(); x.has(owner) {
			all = append(all, x)
		}
		return len(all) < limit
	})
	return all
}

func (x *board) has(owner *grid.ID) bool {
	return x.now.has(owner) ||
		slices.ContainsFunc(x.past, func(p period) bool { return p.has(owner) })
}

// DeleteUser removes the user's records from all boards, including past periods. It implements
// grid.PersonalState.
func (b *Boards) DeleteUser(t *grid.Turn, user grid.ID) {
	for _, x := range b.boardsToChange(&user, newChange(t, kindDeleteOwner, user[:])) {
		was := x.due()
		x = b.writable(x)
		b.removeFrom(&x.now, &user)
		past := make([]period, 0, len(x.past))
		for _, p := range x.past {
			if p.has(&user) {
				x.edit(&p, &user, func(p *period) { b.removeFrom(p, &user) })
			}
			if p.len() > 0 { // empty periods are not retained
				past = append(past, p)
			}
		}
		x.past = past
		b.setTimer(x, was)
		b.dropEmptyShadow(x)
	}
}

// removeFrom removes the owner's record, if any, from a period. The period must not be shared with
// a snapshot clone.
func (b *Boards) removeFrom(p *period, owner *grid.ID) {
	if o, found := p.set.Find(owner); found {
		b.extraBytes -= p.remove(o)
		b.records--
	}
}
