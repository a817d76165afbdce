package friend

import (
	"cmp"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/outbox"
	"github.com/thronggrid/throng/grid/tombstone"
)

// putMark stores the friendship or the blocks between a deleted user and another player. Any other
// states delete the mark.
func putMark(tx record.Tx, user, other grid.ID, mine, theirs State) error {
	m, state := tombstone.Of(user, tombstone.Friend, other), 1<<16|uint64(mine)<<8|uint64(theirs)
	if mine == Friend {
		other = grid.ID{}
	} else if mine != Blocked && theirs != Blocked {
		state = 0
	}
	return m.Put(tx, state, other)
}

func loadMark(r record.Reader, user, other grid.ID) (mine, theirs State, err error) {
	m := tombstone.Of(user, tombstone.Friend, other)
	if err = m.Load(r); m.State == 0 {
		return unrelated, unrelated, err
	}
	return State(m.State >> 8), State(m.State), err
}

// changeMarks applies a user's change to a relationship that a deletion has ended. If absent is
// set, the other player has no account, and even a stranger's block is remembered.
func changeMarks(tx record.Tx, user, other grid.ID, absent bool, do change) error {
	mine, theirs, err := loadMark(tx, user, other)
	if mine != unrelated {
		mine, theirs, _ = do(mine, theirs)
		err = putMark(tx, user, other, mine, theirs)
	}
	theirs, mine, unread := loadMark(tx, other, user)
	if err != nil || unread != nil || mine == unrelated && !absent {
		return cmp.Or(err, unread)
	}
	mine, theirs, _ = do(mine, theirs)
	return putMark(tx, other, user, theirs, mine)
}

// Restoration brings back a friendship or the blocks that a user's deletion has ended.
type Restoration struct {
	User, Other grid.ID
	Metadata    string // for the user's side of a friendship
	Block       bool   // if there is no mark, the user blocks the other player
	Deleted     bool   // the other player has no account, and takes over the mark
}

// Apply notifies nobody. It returns the user's state afterwards, and describes its change, if any.
func (r Restoration) Apply(tx record.Tx, now int64) (is State, change string, _ error) {
	mine, theirs, err := load(tx, r.User, r.Other)
	was, wasTheirs := mine.state, theirs.state
	to, toTheirs, unread := loadMark(tx, r.User, r.Other)
	if to == unrelated && r.Block {
		to, toTheirs, _ = block(was, wasTheirs)
	}
	if err = cmp.Or(err, unread); err != nil || to == unrelated {
		return was, "", err
	}
	err = putMark(tx, r.User, r.Other, unrelated, unrelated)
	if err != nil || was == Friend || was == to && wasTheirs == toTheirs {
		return was, "", err
	} else if r.Deleted {
		return was, "", putMark(tx, r.Other, r.User, toTheirs, to)
	}
	mine.state, theirs.state, mine.metadata = to, toTheirs, r.Metadata
	change = [...]string{Friend: "friend", Blocked: "blocked",
		blockedByOther: "blocks the player"}[to]
	if to == Blocked && toTheirs == Blocked {
		change = "blocked, and blocks the player"
	}
	at := &outbox.Tx{Tx: tx, Now: now}
	return to, change, cmp.Or(replace(at, &mine, was, "the player has"),
		replace(at, &theirs, wasTheirs, "the other player has"))
}
