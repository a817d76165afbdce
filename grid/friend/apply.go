package friend

import (
	"cmp"
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/outbox"
	"github.com/thronggrid/throng/grid/session"
)

// requester is the user who changes a relationship, with the metadata to store in that user's
// friend list.
type requester struct {
	user     grid.ID
	name     string
	metadata string
	provider string           // see ChangeRequest.Provider
	absent   map[grid.ID]bool // the targets without an account, for which only marks change
}

// apply changes the relationship between two users and sends the resulting notifications.
func apply(tx *outbox.Tx, by requester, other grid.ID, do change) error {
	mine, theirs, err := load(tx, by.user, other)
	absent := by.absent[other]
	if err = cmp.Or(err, changeMarks(tx, by.user, other, absent, do)); err != nil || absent {
		return err
	}
	wasMine, wasTheirs := mine.state, theirs.state
	var notify notifier
	mine.state, theirs.state, notify = do(mine.state, theirs.state)
	if by.metadata != "" && mine.state <= Sent {
		mine.metadata = by.metadata
	}
	if mine.state == wasMine && theirs.state == wasTheirs {
		if by.metadata == "" || mine.state > Sent {
			return nil
		}
		return mine.put(tx)
	}
	if by.provider != "" {
		mine.noteProvider(by.provider)
		theirs.noteProvider(by.provider)
	}
	var news *notification.Notification
	if notify != nil {
		news = notify(by.user, by.name)
	}
	if err := replace(tx, &mine, wasMine, "you have"); err != nil {
		return err
	}
	if err := replace(tx, &theirs, wasTheirs, "the other player has"); err != nil {
		return err
	}
	if wasMine == Sent { // the friend request is withdrawn, so delete its notification
		invitation := notification.FriendRequest(by.user, by.name)
		if err := notification.Forget(tx, other, invitation.ID); err != nil {
			return err
		}
		if news != nil && mine.state != Friend {
			news.Persistent = false
		}
	}
	if mine.state == Blocked {
		return leaveDirectStream(tx, by.user, other)
	}
	if news == nil {
		return nil
	}
	return notification.Add(tx, news, other)
}

// replace stores one user's row of a relationship if its state differs from the previous state,
// was. It also updates the user's relationship counts and enforces RelationsMax.
func replace(tx *outbox.Tx, s *side, was State, whose string) error {
	if s.state == was {
		return nil
	}
	if s.updated, s.changed = tx.Now, 0; s.state >= Blocked {
		s.metadata = ""
	}
	n, err := recount(tx, s.user, was, s.state)
	if err != nil {
		return err
	}
	if s.state == Received && n.in[Received] > RelationsMax {
		err = dropOldest(tx, s.user)
	} else {
		err = n.check(s.state, whose)
	}
	if err != nil {
		return err
	}
	s.addEvent(tx.Events(), was)
	return s.put(tx)
}

// dropOldest deletes the oldest friend request that a user has received.
func dropOldest(tx record.Tx, user grid.ID) error {
	page, err := tx.Scan(Table, requestsTo(user, 1))
	if err != nil || len(page.Rows) == 0 {
		return err
	}
	return end(tx, user, sideOf(page.Rows[0]).other)
}

// end deletes both rows of the relationship between two users.
func end(tx record.Tx, user, other grid.ID) error {
	mine, theirs, err := load(tx, user, other)
	if err != nil {
		return err
	}
	for _, s := range []*side{&mine, &theirs} {
		if _, err := recount(tx, s.user, s.state, unrelated); err != nil {
			return err
		}
		was := s.state
		s.state = unrelated
		s.addEvent(event.Of(tx), was)
		if err := s.put(tx); err != nil {
			return err
		}
	}
	return nil
}

// leaveDirectStream removes both users from their direct message stream.
func leaveDirectStream(tx *outbox.Tx, user, other grid.ID) error {
	key := grid.DirectKey(user, other)
	for _, who := range []grid.ID{user, other} {
		err := tx.Send(who[:], session.KindLeave, session.LeaveCommand(who, 0, key))
		if err != nil {
			return err
		}
	}
	return nil
}

// DeleteUser deletes all of a user's relationships, including the other players' rows for them. It
// works in batches and is safe to retry.
func DeleteUser(ctx context.Context, store record.Store, user grid.ID) error {
	owned := record.Range{Prefix: []record.Value{record.UUID(user)}, Limit: rowsAtOnce}
	return tables.Drain(ctx, store, Table, owned, func(tx record.Tx, page record.Page) error {
		var p record.Plan
		for _, row := range page.Rows {
			planPair(&p, user, sideOf(row).other)
		}
		if err := tables.Prefetch(tx, &p); err != nil {
			return err
		}
		for _, row := range page.Rows {
			mine, theirs, err := load(tx, user, sideOf(row).other)
			if err == nil && mine.state != Sent && mine.state != Received {
				err = putMark(tx, user, mine.other, mine.state, theirs.state)
			}
			if err = cmp.Or(err, end(tx, user, mine.other)); err != nil {
				return err
			}
		}
		if page.Next != nil {
			return nil
		}
		return tx.Delete(Counts, record.UUID(user))
	})
}
