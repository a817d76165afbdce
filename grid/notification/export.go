package notification

import (
	"math/big"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record"
)

// The tables that an export needs besides Table. See Broadcasts in the package comment.
var BroadcastsTable, MarksTable, CopiesTable = broadcastsTable, marksTable, copiesTable

// Exported decodes a row of Table.
func Exported(row *record.Row) (Kept, error) {
	p := personalOf(row)
	n, err := stored(p.id, row)
	return Kept{p.user, n}, err
}

// ExportedBroadcast decodes a row of BroadcastsTable. Its recipients are the accounts that were
// created no later than the notification.
func ExportedBroadcast(row *record.Row) (number uint64, _ Notification, _ error) {
	b := broadcastOf(row)
	n, err := stored(b.id, row)
	return b.number, n, err
}

// ExportMarks calls f with the number of each broadcast that a row of MarksTable lists as deleted
// for its user, or else as edited.
func ExportMarks(row *record.Row, f func(user grid.ID, number uint64, deleted bool)) {
	m := marksOf(row)
	deleted, edited := new(big.Int).SetBytes(m.deleted), new(big.Int).SetBytes(m.edited)
	for i := range max(deleted.BitLen(), edited.BitLen()) {
		if deleted.Bit(i)|edited.Bit(i) == 1 {
			f(m.user, m.evicted+uint64(i)+1, deleted.Bit(i) == 1)
		}
	}
}

// ExportedCopy decodes a row of CopiesTable, which is a user's version of an edited broadcast. The
// place is the broadcast's number modulo KeptMax.
func ExportedCopy(row *record.Row) (place uint64, _ Kept, _ error) {
	n, err := stored(grid.ID{}, row)
	return row.Key[1].Uint(), Kept{row.Key[0].UUID(), n}, err
}
