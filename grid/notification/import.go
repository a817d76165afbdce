package notification

import (
	"bytes"
	"cmp"
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/nakama/oldcursor"
	"github.com/thronggrid/throng/grid/record"
)

// ImportedList builds the rows of one user's notifications for an import.
type ImportedList struct {
	User  grid.ID
	count count
}

// Add returns a notification's row of Table. Notifications must be added in order of creation time
// and then id. The sequence number is based on the creation time, so that it stays the same in a
// later import even if the player has deleted older notifications.
func (l *ImportedList) Add(n *Notification) *record.Row {
	l.count.last = max(l.count.last+1, uint64(max(n.Created, 0)))
	l.count.kept[n.origin()]++
	return n.row(l.User, l.count.last)
}

// CountRow returns the user's row of Counts, and reports whether a count exceeds its limit.
func (l *ImportedList) CountRow() (row *record.Row, overLimit bool) {
	l.count.user = l.User
	return l.count.row(),
		l.count.kept[fromBackend] > BackendKeptMax || l.count.kept[fromPlayers] > KeptMax
}

// lastSeen converts a cursor that Nakama issued to the sequence number after which the list
// continues. The cursor holds the creation time and id of a notification that may no longer exist.
func (s reader) lastSeen(
	ctx context.Context, user grid.ID, old oldcursor.Cursor,
) (number uint64, _ error) {
	created, id := max(old.Int("CreateTime")/1000, 0), old.ID("NotificationID")
	// The creation time is close to the wanted number. From there, search backward for a
	// notification that the client has seen, and then forward for one that it has not.
	search := func(r record.Range) error {
		r.Index, r.Prefix, r.Limit = byNumber, []record.Value{record.UUID(user)}, PageMax
		for {
			page, err := tables.Scan(ctx, s.records, Table, r)
			for _, row := range page.Rows {
				n, err := stored(personalOf(row).id, row)
				seen := cmp.Or(cmp.Compare(n.Created, created), bytes.Compare(n.ID[:], id[:])) <= 0
				if seen {
					number = personalOf(row).number
				}
				if err != nil || seen == r.Backward {
					return err
				}
			}
			if r.After = page.Next; err != nil || r.After == nil {
				return err
			}
		}
	}
	err := search(record.Range{Backward: true, To: []record.Value{record.Uint(uint64(created))}})
	if err == nil {
		err = search(record.Range{From: []record.Value{record.Uint(number + 1)}})
	}
	return number, err
}
