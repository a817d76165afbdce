package notification

import (
	"cmp"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/outbox"
)

// Plan declares what Add and Forget read for a user's notifications with the given ids.
func Plan(p *record.Plan, user grid.ID, ids ...grid.ID) { personalReads(p.Get, user, ids) }

func personalReads(want func(*record.Table, ...record.Value), user grid.ID, ids []grid.ID) {
	want(Counts, record.UUID(user))
	for _, id := range ids {
		want(Table, record.UUID(user), record.UUID(id))
	}
}

// Add pushes n to all sessions of the users once the transaction commits. A persistent notification
// is also stored. A notification caused by a player replaces an earlier one with the same sender,
// code and group. Add does not modify n.
func Add(tx *outbox.Tx, n *Notification, users ...grid.ID) (err error) {
	sent := *n
	sent.Created = cmp.Or(n.Created, tx.Now)
	if n.ID == (grid.ID{}) {
		sent.ID = tx.NewID()
	}
	if n.Persistent {
		if users, err = sent.store(tx, users); err != nil {
			return err
		}
	}
	sent.notify(tx, users...)
	return nil
}

// notify queues the events and pushes that are sent if this attempt of the transaction commits.
func (n *Notification) notify(tx *outbox.Tx, users ...grid.ID) {
	n.addEvents(tx.Events(), users...)
	for _, user := range users {
		tx.Push(user, KindNotified, n.Event())
	}
}

// asAppend is the equivalent of n.store for an unused id and a user who is below the quota.
func (n *Notification) asAppend(user grid.ID) *record.Append {
	first, from := count{user: user, last: 1}, n.origin()
	first.kept[from] = 1
	kept := [...]string{fromBackend: "kept_studio", fromPlayers: "kept_players"}
	return &record.Append{Table: Table, Row: n.row(user, 0), Number: "number",
		Counters: Counts, Counter: first.row(),
		Last: "last", Count: kept[from], CountMax: from.keptMax(),
		Absent: []record.PlannedRow{
			{Table: broadcastsTable, Key: []record.Value{record.UUID(n.ID)}, Shared: true}}}
}

// store stores a notification for each user, and returns the users to notify. A backend
// notification is skipped for users who already have it. If a user then has too many
// notifications from the same origin (backend or players), the oldest is evicted.
func (n *Notification) store(tx record.Tx, users []grid.ID) (fresh []grid.ID, err error) {
	keys, from := make([][]record.Value, len(users)), n.origin()
	for i, user := range users {
		keys[i] = []record.Value{record.UUID(user), record.UUID(n.ID)}
	}
	there, err := tx.GetMany(Table, keys...)
	if err != nil {
		return nil, err
	}
	counts, err := loadCounts(tx, users)
	if err != nil {
		return nil, err
	}
	for i, user := range users {
		if there[i] != nil && from == fromBackend || slices.Contains(fresh, user) {
			continue
		}
		fresh = append(fresh, user)
		c := &counts[i]
		if c.last++; there[i] == nil {
			c.kept[from]++
		}
		if int(c.kept[from]) > from.keptMax() {
			c.kept[from]--
			oldest, err := tx.Scan(Table, record.Range{Index: byOrigin, Limit: 1,
				Prefix: []record.Value{record.UUID(user), record.Uint(uint64(from))}})
			if err == nil {
				err = tables.Delete(tx, Table, oldest.Rows)
			}
			if err != nil {
				return nil, err
			}
		}
		if err := tx.Put(Counts, c.row()); err != nil {
			return nil, err
		}
		if err := tx.Put(Table, n.row(user, c.last)); err != nil {
			return nil, err
		}
	}
	return fresh, nil
}

// Forget deletes up to DeletedMax of a user's personal notifications. Unknown ids are ignored.
func Forget(tx record.Tx, user grid.ID, ids ...grid.ID) error {
	_, err := deletePersonal(tx, user, ids)
	return err
}

// deletePersonal deletes a user's personal notifications, and returns how many of them existed.
func deletePersonal(tx record.Tx, user grid.ID, ids []grid.ID) (int, error) {
	rows, err := tx.GetMany(Table, tables.Keys(ids, record.UUID(user))...)
	if err != nil {
		return 0, err
	}
	counts, err := loadCounts(tx, []grid.ID{user})
	if err != nil {
		return 0, err
	}
	c := &counts[0]
	deleted := map[grid.ID]bool{} // the request may list an id twice
	for _, row := range rows {
		p := personalOf(row)
		if row == nil || deleted[p.id] {
			continue
		}
		deleted[p.id] = true
		event.Of(tx).Add(notificationDeleted, event.ID(user), event.ID(p.id))
		c.kept[p.from] -= min(c.kept[p.from], 1)
		if err := tx.Delete(Table, row.Key...); err != nil {
			return 0, err
		}
	}
	if len(deleted) == 0 {
		return 0, nil
	}
	return len(deleted), tx.Put(Counts, c.row())
}
