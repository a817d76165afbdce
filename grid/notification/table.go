package notification

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

var userColumn = record.Column{Name: "user_id", Type: record.TypeUUID}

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

func (n *Notification) origin() origin {
	if n.Code < 0 {
		return fromPlayers
	}
	return fromBackend
}

// Table stores personal notifications: the persistent ones that have a row per recipient.
var Table = &record.Table{
	Name: "notifications",
	Key:  []record.Column{userColumn, {Name: "id", Type: record.TypeUUID}},
	Columns: []record.Column{
		{Name: "number", Type: record.TypeUint}, {Name: "origin", Type: record.TypeUint}},
	Indexes: []record.Index{
		{Name: byNumber, Columns: []string{"user_id", "number"}},
		{Name: byOrigin, Columns: []string{"user_id", "origin", "number"}},
		{Name: byID, Columns: []string{"id"}}},
}

// Counts stores each user's latest notification sequence number, and how many notifications the
// user has from the backend and from players.
var Counts = &record.Table{
	Name: "notification_counts",
	Key:  []record.Column{userColumn},
	Columns: []record.Column{
		{Name: "last", Type: record.TypeUint}, {Name: "kept_studio", Type: record.TypeUint},
		{Name: "kept_players", Type: record.TypeUint}},
}

// count holds one user's notification counters, as stored in the Counts table.
type count struct {
	user grid.ID
	last uint64
	kept [fromPlayers + 1]uint64
}

func loadCounts(r record.Reader, users []grid.ID) ([]count, error) {
	all := make([]count, len(users))
	rows, err := r.GetMany(Counts, tables.Keys(users)...)
	for i, row := range rows {
		all[i].user = users[i]
		if row != nil {
			all[i].last = row.Columns[0].Uint()
			all[i].kept = [...]uint64{row.Columns[1].Uint(), row.Columns[2].Uint()}
		}
	}
	return all, err
}

func (c *count) put(tx record.Tx) error { return tx.Put(Counts, c.row()) }

func (c *count) row() *record.Row {
	return &record.Row{
		Key: []record.Value{record.UUID(c.user)}, Columns: []record.Value{record.Uint(c.last),
			record.Uint(c.kept[fromBackend]), record.Uint(c.kept[fromPlayers])}}
}

// row returns the row of Table that stores the notification for a user under a sequence number.
func (n *Notification) row(user grid.ID, number uint64) *record.Row {
	return &record.Row{Key: []record.Value{record.UUID(user), record.UUID(n.ID)}, Doc: n.document(),
		Columns: []record.Value{record.Uint(number), record.Uint(uint64(n.origin()))}}
}

// document encodes the notification's unindexed fields for its row in Table.
func (n *Notification) document() []byte {
	b := pack.AppendMap(nil, 5)
	b = pack.AppendString(pack.AppendString(b, "subject"), n.Subject)
	b = pack.AppendString(pack.AppendString(b, "content"), n.Content)
	b = pack.AppendInt(pack.AppendString(b, "code"), int64(n.Code))
	b = grid.AppendWhom(pack.AppendString(b, "sender"), n.Sender)
	return pack.AppendInt(pack.AppendString(b, "created"), n.Created)
}

// stored decodes the notification in a row.
func stored(id grid.ID, row *record.Row) (Notification, error) {
	n := Notification{ID: id, Persistent: true}
	if row == nil {
		return n, fault.New(fault.Internal, "the content of notification %v is missing", id)
	}
	if err := n.read(row.Doc); err != nil {
		return n, fault.New(fault.Internal, "decode notification %v: %v", id, err)
	}
	return n, nil
}

// read decodes a stored notification's unindexed fields into n. It skips unknown fields, which a
// later version may add.
func (n *Notification) read(doc []byte) (err error) {
	in := pack.NewCursor(doc)
	for range in.Map() {
		switch string(in.String()) {
		case "subject":
			n.Subject = string(in.String())
		case "content":
			n.Content = string(in.String())
		case "code":
			n.Code = int(in.Int())
		case "sender":
			if n.Sender, err = grid.ReadWhom(&in); err != nil {
				return err
			}
		case "created":
			n.Created = in.Int()
		default:
			in.Skip()
		}
	}
	return in.Done()
}

// DeleteUser deletes all of a user's notifications, in batches. It is safe to retry.
func DeleteUser(ctx context.Context, store record.Store, user grid.ID) error {
	owned := record.Range{Prefix: []record.Value{record.UUID(user)}, Limit: rowsAtOnce}
	err := tables.Drain(ctx, store, copiesTable, owned, func(tx record.Tx, page record.Page) error {
		if err := tx.Delete(marksTable, record.UUID(user)); err != nil {
			return err
		}
		return tables.Delete(tx, copiesTable, page.Rows)
	})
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
