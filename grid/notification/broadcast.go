package notification

import (
	"context"
	"encoding/binary"
	"errors"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/session"
)

// broadcastsTable has one row per persistent broadcast.
var broadcastsTable = broadcast{}.table(record.Table{Name: "notification_broadcasts",
	Indexes: []record.Index{{Name: byNumber, Columns: []string{"number"}}}})

//codec:generate row
type broadcast struct {
	id     grid.ID `key:"id"`
	number uint64  `column:"number"`
	pushed int     `column:"pushed,uint"` // the number of slots whose online users were notified
	Notification
}

// errPersonal means that a broadcast's id is already in use by a notification that is stored
// separately for each recipient.
var errPersonal = errors.New("the id belongs to a personal notification")

// broadcast stores a notification once for all accounts, and pushes it to those that are online.
// The cursor holds the notification's id and the next slot to push to.
func (s sender) broadcast(ctx context.Context, n *Notification, cursor []byte) (SendReply, error) {
	next := 0
	switch len(cursor) {
	case 0:
		if err := s.services.Records.Update(ctx, n.storeOnce); errors.Is(err, errPersonal) {
			return s.storeForAll(ctx, n, nil) // skips the users who have the notification
		} else if err != nil {
			return SendReply{}, err
		}
	case len(grid.ID{}): // a cursor from storeForAll
		return s.storeForAll(ctx, n, cursor)
	case len(n.ID) + 2:
		next = int(binary.BigEndian.Uint16(cursor[copy(n.ID[:], cursor):]))
	default:
		return SendReply{}, grid.ErrCursor
	}
	key := []record.Value{record.UUID(n.ID)}
	rows, err := tables.GetMany(ctx, s.services.Records, broadcastsTable, key)
	if err != nil || rows[0] == nil { // a missing broadcast was withdrawn
		return SendReply{}, err
	}
	sent, err := stored(n.ID, rows[0])
	if err != nil {
		return SendReply{}, err
	}
	return s.announce(ctx, &sent, next, func() bool { return s.outOfTime(n) })
}

// storeOnce stores a broadcast, unless one with the same id is already recorded. It evicts the
// oldest broadcast if there would be more than KeptMax.
func (n *Notification) storeOnce(tx record.Tx) error {
	r, err := loadRoster(tx)
	if err != nil || r.position(n.ID) >= 0 {
		return err
	}
	key := []record.Value{record.UUID(n.ID)}
	// Senders of personal notifications read this row too, so none can slip past the scan.
	if _, err := tx.Get(broadcastsTable, key...); err != nil {
		return err
	}
	personal, err := tx.Scan(Table, record.Range{Index: byID, Prefix: key, Limit: 1, Loose: true})
	if err != nil {
		return err
	}
	if len(personal.Rows) > 0 {
		return errPersonal
	}
	if len(r.entries) == KeptMax {
		if err := tx.Delete(broadcastsTable, record.UUID(r.entries[0].id)); err != nil {
			return err
		}
		r.entries, r.evicted = r.entries[1:], r.evicted+1
	}
	number := r.number(len(r.entries))
	r.entries = append(r.entries, rosterEntry{n.ID, n.Created})
	if err := tx.Put(rosterTable, r.row()); err != nil {
		return err
	}
	n.addEvents(event.Of(tx), grid.ID{})
	return tx.Put(broadcastsTable, (&broadcast{n.ID, number, 0, *n}).row())
}

// announce pushes a stored broadcast to online users, slot by slot, starting at slot next. The
// reply counts the accounts in the visited slots. If time runs out, it also has a cursor.
func (s sender) announce(
	ctx context.Context, n *Notification, next int, outOfTime func() bool,
) (reply SendReply, _ error) {
	var online []session.User
	for next < grid.Slots && reply.Next == nil {
		found := make([]audience, min(slotsAtOnce, grid.Slots-next))
		err := call.Each(len(found), func(i int) error {
			return found[i].find(ctx, s.services.Calls, grid.Slot(next+i), n.Created)
		})
		if err != nil {
			return reply, err
		}
		for _, a := range found {
			reply.Users, online = reply.Users+a.accounts, append(online, a.online...)
		}
		if next += len(found); next < grid.Slots && outOfTime() {
			reply.Next = binary.BigEndian.AppendUint16(n.ID[:], uint16(next))
		}
		if next == grid.Slots || reply.Next != nil || len(online) >= pushedAtOnce {
			if err := s.pushOnce(ctx, n, online, next); err != nil {
				return reply, err
			}
			online = nil
		}
	}
	return reply, nil
}

// audience holds a broadcast's recipients in one slot.
type audience struct {
	accounts int
	online   []session.User
}

// find counts a slot's accounts, and lists the online users whose account existed at the time when
// the broadcast was sent.
func (a *audience) find(ctx context.Context, calls grid.Calls, slot grid.Slot, sent int64) error {
	accounts := account.Client{Calls: calls}
	census, err := accounts.Census(ctx, slot, nil, sent)
	if a.accounts = census.Accounts; err != nil || a.accounts == 0 {
		return err
	}
	return session.EachUsers(ctx, calls, slot, func(users []session.User) error {
		ids := make([]grid.ID, len(users))
		for i := range users {
			ids[i] = users[i].ID
		}
		census, err := accounts.Census(ctx, slot, ids, sent)
		for _, u := range users {
			if slices.Contains(census.Existed, u.ID) {
				a.online = append(a.online, u)
			}
		}
		return err
	})
}

// pushOnce pushes a broadcast to the given users, skipping those that an earlier attempt covered.
// Before pushing, it records all slots below end as done, so that a retry skips them.
func (s sender) pushOnce(
	ctx context.Context, n *Notification, users []session.User, end int,
) error {
	var pushed int
	err := s.services.Records.Update(ctx, func(tx record.Tx) error {
		row, err := tx.Get(broadcastsTable, record.UUID(n.ID))
		if pushed = end; row != nil {
			pushed = broadcastOf(row).pushed
		}
		if pushed >= end {
			return err
		}
		row.Columns[1] = record.Uint(uint64(end)) // keeps the document, with any unknown entries
		return tx.Put(broadcastsTable, row)
	})
	if err != nil {
		return err
	}
	done := func(u session.User) bool { return int(grid.SlotOf(u.ID[:])) < pushed }
	for some := range slices.Chunk(slices.DeleteFunc(users, done), sentAtOnce) {
		s.push(n, some, grid.ID{})
	}
	return nil
}

// Broadcasts returns a page of the stored broadcasts, newest first, and the cursor of the next page
// or nil.
func Broadcasts(
	ctx context.Context, store record.Store, limit int, cursor []byte,
) (all []Notification, next []byte, err error) {
	page, err := tables.Scan(ctx, store, broadcastsTable,
		record.Range{Index: byNumber, Backward: true, Limit: limit, After: cursor})
	for _, row := range page.Rows {
		n, err := stored(broadcastOf(row).id, row)
		if err != nil {
			return nil, nil, err
		}
		all = append(all, n)
	}
	return all, page.Next, err
}
