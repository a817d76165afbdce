package friend

import (
	"cmp"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record"
)

// ImportedList builds the rows of one user's friend list for an import.
type ImportedList struct {
	User   grid.ID
	counts counters
	last   int64 // the sort time of the previous row
}

// Add returns the row of Table for an entry that was created at the given time, in Unix
// microseconds. Entries must be added oldest first.
func (l *ImportedList) Add(e Entry, created int64) *record.Row {
	l.last = max(l.last+1, created) // keeps the order of entries within one microsecond
	l.counts.move(unrelated, e.State)
	s := side{user: l.User, other: e.User, state: e.State, updated: l.last, metadata: e.Metadata}
	if e.Updated/1e6 != s.updated/1e6 { // Nakama's API shows whole seconds
		s.changed = e.Updated
	}
	return s.row()
}

// BlockedRow returns the other player's row of Table for a block that is not mutual.
func (l *ImportedList) BlockedRow(e Entry) *record.Row {
	return (&side{user: e.User, other: l.User, state: blockedByOther, updated: e.Updated}).row()
}

// CountRow returns the user's row of Counts, and reports whether a count exceeds RelationsMax.
func (l *ImportedList) CountRow() (row *record.Row, overLimit bool) {
	return (&counters{l.User, l.counts.in}).row(), slices.Max(l.counts.in[:]) > RelationsMax
}

// Exported decodes a row of Table, and returns the time by which Nakama's lists are ordered. The
// entry is nil for the row that only mirrors another player's block.
func Exported(row *record.Row) (user grid.ID, e *Entry, created int64, _ error) {
	s, err := parseSide(row)
	if err == nil && s.state != blockedByOther {
		e = &Entry{s.other, s.state, cmp.Or(s.changed, s.updated), s.metadata}
	}
	return s.user, e, s.updated, err
}
