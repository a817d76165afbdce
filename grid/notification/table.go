package notification

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/record"
)

// byNumber indexes a user's notifications by sequence number. byOrigin does the same, but
// separately for notifications from the backend and from players.
const (
	byNumber = "by_number"
	byOrigin = "by_origin"
)

// byID names the index that finds a notification's recipients from its id.
const byID = "by_id"

// origin distinguishes notifications sent by the backend from those caused by players. Each origin
// has its own storage quota.
type origin uint8

const (
	fromBackend origin = 0
	fromPlayers origin = 1
)

// keptMax returns how many of a user's notifications from this origin are stored.
func (o origin) keptMax() int {
	if o == fromBackend {
		return BackendKeptMax
	}
	return KeptMax
}

func (n *Notification) origin() origin {
	if n.Code < 0 {
		return fromPlayers
	}
	return fromBackend
}

// Table stores personal notifications: the persistent ones that have a row per recipient.
var Table = personal{}.table(record.Table{
	Name: "notifications",
	Indexes: []record.Index{
		{Name: byNumber, Columns: []string{"user_id", "number"}},
		{Name: byOrigin, Columns: []string{"user_id", "origin", "number"}},
		{Name: byID, Columns: []string{"id"}}},
})

// personal is a notification in one user's list.
//
//codec:generate row
type personal struct {
	user   grid.ID `key:"user_id"`
	id     grid.ID `key:"id"`
	number uint64  `column:"number"`
	from   origin  `column:"origin"`
	Notification
}

// Counts stores each user's latest notification sequence number, and how many notifications the
// user has from the backend and from players.
var Counts = count{}.table(record.Table{Name: "notification_counts"})

//codec:generate row
type count struct {
	user grid.ID                 `key:"user_id"`
	last uint64                  `column:"last"`
	kept [fromPlayers + 1]uint64 `column:"kept_studio kept_players"`
}

func loadCounts(r record.Reader, users []grid.ID) ([]count, error) {
	all := make([]count, len(users))
	rows, err := r.GetMany(Counts, tables.Keys(users)...)
	for i, row := range rows {
		all[i] = countOf(row)
		all[i].user = users[i]
	}
	return all, err
}

// row returns the row of Table that stores the notification for a user under a sequence number.
func (n *Notification) row(user grid.ID, number uint64) *record.Row {
	return (&personal{user, n.ID, number, n.origin(), *n}).row()
}

// stored decodes the notification in a row of any table.
func stored(id grid.ID, row *record.Row) (Notification, error) {
	n, err := parseNotification(row)
	if n.ID, n.Persistent = id, true; row == nil {
		err = fault.New(fault.Internal, "the content of notification %v is missing", id)
	}
	return n, err
}

// DeleteUser deletes the notifications to and from a user, in batches. It is safe to retry.
func DeleteUser(ctx context.Context, store record.Store, user grid.ID) error {
	owned := record.Range{Prefix: []record.Value{record.UUID(user)}, Limit: rowsAtOnce}
	err := tables.Drain(ctx, store, copiesTable, owned, func(tx record.Tx, page record.Page) error {
		if err := tx.Delete(marksTable, record.UUID(user)); err != nil {
			return err
		}
		return tables.Delete(tx, copiesTable, page.Rows)
	})
	if err == nil {
		err = deleteSent(ctx, store, user)
	}
	if err != nil {
		return err
	}
	return tables.Drain(ctx, store, Table, owned, func(tx record.Tx, page record.Page) error {
		if err := tables.Delete(tx, Table, page.Rows); err != nil || page.Next != nil {
			return err
		}
		return tx.Delete(Counts, record.UUID(user))
	})
}
