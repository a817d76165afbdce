package notification

import (
	"context"
	"math"
	"math/big"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
)

// marksTable records which broadcasts were deleted or edited for each user, as two bit sets indexed
// by position in the roster. Positions shift when old broadcasts are evicted, so each row also
// stores the roster's eviction count at the time of writing.
var marksTable = marks{}.table(record.Table{Name: "notification_marks"})

//codec:generate row
type marks struct {
	user    grid.ID `key:"user_id"`
	evicted uint64  `column:"evicted"`
	deleted []byte  `column:"deleted"`
	edited  []byte  `column:"edited"`
}

// copiesTable stores a user's own copy of each broadcast that was edited for that user. The key
// column "place" is the broadcast's sequence number modulo KeptMax, so new copies overwrite
// obsolete ones. A copy is valid only while marksTable marks the broadcast as edited for the user.
var copiesTable = &record.Table{
	Name: "notification_copies",
	Key:  []record.Column{marksTable.Key[0], {Name: "place", Type: record.TypeUint}},
}

// inbox is one user's view of the stored broadcasts, within one transaction.
type inbox struct {
	roster
	user            grid.ID
	deleted, edited big.Int // one bit per position in the roster
}

func loadInbox(from record.Reader, user grid.ID) (*inbox, error) {
	r, err := loadRoster(from)
	if err != nil {
		return nil, err
	}
	return r.inboxOf(from, user)
}

func (r *roster) inboxOf(from record.Reader, user grid.ID) (*inbox, error) {
	x := &inbox{roster: *r, user: user}
	if len(r.entries) == 0 {
		return x, nil
	}
	row, err := from.Get(marksTable, record.UUID(user))
	m := marksOf(row)
	x.deleted.Rsh(x.deleted.SetBytes(m.deleted), uint(r.evicted-m.evicted))
	x.edited.Rsh(x.edited.SetBytes(m.edited), uint(r.evicted-m.evicted))
	return x, err
}

func (x *inbox) putMarks(tx record.Tx) error {
	m := marks{x.user, x.evicted, x.deleted.Bytes(), x.edited.Bytes()}
	return tx.Put(marksTable, m.row())
}

// accountCreated returns when a user's account was created, in Unix microseconds. If there is no
// account, it returns math.MaxInt64, so that the user gets no broadcasts. Do not call it inside a
// transaction.
func accountCreated(ctx context.Context, calls grid.Calls, user grid.ID) (int64, error) {
	x, err := (&account.Client{Calls: calls}).Get(ctx, user)
	switch fault.CodeOf(err) {
	case fault.OK:
		return x.CreatedMicros(), nil
	case fault.NotFound:
		return math.MaxInt64, nil
	}
	return 0, err
}

// has reports whether the broadcast at position i is in the user's inbox. The account's creation
// time (created) must not be after the broadcast, and the user must not have deleted it.
func (x *inbox) has(i int, created int64) bool {
	return created <= x.entries[i].sent && x.deleted.Bit(i) == 0
}

func (x *inbox) copyKey(i int) []record.Value {
	return []record.Value{record.UUID(x.user), record.Uint(x.number(i) % KeptMax)}
}

// read returns the user's versions of the broadcasts at the given positions, keyed by position.
func (x *inbox) read(from record.Reader, positions ...int) (map[int]Notification, error) {
	all := make(map[int]Notification, len(positions))
	for _, table := range []*record.Table{broadcastsTable, copiesTable} {
		var keys [][]record.Value
		var at []int
		for _, i := range positions {
			if edited := x.edited.Bit(i) == 1; edited && table == copiesTable {
				keys, at = append(keys, x.copyKey(i)), append(at, i)
			} else if !edited && table == broadcastsTable {
				keys, at = append(keys, []record.Value{record.UUID(x.entries[i].id)}), append(at, i)
			}
		}
		if len(keys) == 0 {
			continue
		}
		rows, err := from.GetMany(table, keys...)
		for j := 0; err == nil && j < len(rows); j++ {
			all[at[j]], err = stored(x.entries[at[j]].id, rows[j])
		}
		if err != nil {
			return nil, err
		}
	}
	return all, nil
}

// deleteBroadcasts deletes broadcasts for one user. It ignores unknown ids.
func deleteBroadcasts(tx record.Tx, user grid.ID, ids []grid.ID) error {
	x, err := loadInbox(tx, user)
	if err != nil {
		return err
	}
	changed := false
	for _, id := range ids {
		i := x.active(id)
		if i < 0 || x.deleted.Bit(i) == 1 {
			continue
		}
		if x.edited.Bit(i) == 1 {
			if err := tx.Delete(copiesTable, x.copyKey(i)...); err != nil {
				return err
			}
		}
		x.deleted.SetBit(&x.deleted, i, 1)
		event.Of(tx).Add(notificationDeleted, event.ID(user), event.ID(id))
		changed = true
	}
	if !changed {
		return nil
	}
	return x.putMarks(tx)
}

// editBroadcast changes a broadcast for one user, by storing a copy. It ignores an unknown id. It
// need not check that the user received the broadcast, because reads check that.
func editBroadcast(tx record.Tx, c *Change) error {
	x, err := loadInbox(tx, c.User)
	if err != nil {
		return err
	}
	i := x.active(c.ID)
	switch {
	case i < 0 || x.deleted.Bit(i) == 1:
		return nil
	case c.User == grid.ID{}:
		return errAmbiguous(c.ID)
	}
	found, err := x.read(tx, i)
	if err != nil {
		return err
	}
	n := found[i]
	c.apply(&n)
	row := &record.Row{Key: x.copyKey(i), Doc: n.appendDocument(nil)}
	if err := tx.Put(copiesTable, row); err != nil {
		return err
	}
	x.edited.SetBit(&x.edited, i, 1)
	return x.putMarks(tx)
}
