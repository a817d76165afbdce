// Package touch records which server function has written or deleted which object or score, so
// that the victims of a bad deploy can be found. Such a write is a touch.
//
// A Recorder collects a node's touches in memory, and stores them in the background. The table has
// one row for each owner, target and source, however often the write is repeated.
//
// # Invariants
//
//	I1  Noting a touch never blocks on I/O and never fails a write.
//	I2  If a touch may be missing, Gaps returns a period that includes its time.
//	I3  A row is kept for at least KeptFor after its last touch, or until its player is deleted.
package touch

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/record"
)

const (
	// KeptFor is how long a touch is kept.
	KeptFor = 7 * 24 * time.Hour
	// UnknownPeriod is the Target.Period of a score write whose reply names no period.
	UnknownPeriod = -1

	batchRows = 100 // rows per transaction
)

// Feature declares the tables.
var Feature = grid.Feature{
	Kinds:  0x3f00,
	Since:  6,
	Ops:    func(grid.Services) []grid.Op { return nil },
	Tables: []*record.Table{touches, spans},
	// A node can do without these tables, so they must not stop it from joining a cluster.
	OnlyStored: func(context.Context, grid.Services) (string, error) { return "", nil },
	DeleteUser: func(ctx context.Context, s record.Store, user grid.ID) error {
		return tables.Drain(ctx, s, touches, rowsOf(user), func(tx record.Tx, p record.Page) error {
			return tables.Delete(tx, touches, p.Rows)
		})
	},
	Expire: func(ctx context.Context, s record.Store, now int64) error {
		return cmp.Or(tables.Expire(ctx, s, touches, now), tables.Expire(ctx, s, spans, now))
	},
}

var touches = Touch{}.table(record.Table{Name: "touches",
	Indexes: []record.Index{tables.ByExpiry}})

// Target names an owner's object, or the owner's score if Board is set. Without an owner, that
// stands for the deletion of the board.
type Target struct {
	Collection string `doc:"collection,omitempty"`
	Key        string `doc:"key,omitempty"`
	Board      string `doc:"board,omitempty"`
	Period     int64  `doc:"period,omitempty"` // its end in Unix seconds, or 0 if it never ends
}

// Touch sums up one source's writes to one target. Times are in Unix microseconds.
//
//codec:generate row
type Touch struct {
	Owner    grid.ID `key:"user_id"`
	checksum []byte  `key:"checksum"` // of the target and the source, which may not fit in a key
	expires  int64   `column:"expires"`
	Target
	Function string `doc:"function"`
	Version  uint64 `doc:"version,omitempty"`
	First    int64  `doc:"first"`
	Last     int64  `doc:"last"`
	Granted  int64  `doc:"granted,omitempty"`  // the last write that granted a purchase
	Restored int64  `doc:"restored,omitempty"` // when the target was last restored
	Backup   int64  `doc:"backup,omitempty"`   // when that restore's backup was taken

	// The following fields only describe a restore.

	// Decided is the time of the decision by staff that the last restore has respected.
	Decided int64 `doc:"decided,omitempty"`
	// StoreSince is set if the last restore has named a write for a purchase or a refund. It is the
	// time from which that restore looked for such writes.
	StoreSince int64 `doc:"store_since"`
	// Intact is set if the restores have taken nothing away from the target.
	Intact bool `doc:"intact"`
}

// Matches reports whether w may select one of the writes. Only the times of the first and the last
// write are known, so any period between them matches.
func (t *Touch) Matches(w *grid.Writes) bool {
	source := grid.Source{Function: t.Function, Version: t.Version}
	return t.Last >= w.From && w.Has(source, t.FirstIn(w))
}

// FirstIn returns the earliest possible time of a write that w selects.
func (t *Touch) FirstIn(w *grid.Writes) int64 { return max(t.First, w.From) }

// LastIn returns the latest possible time of a write that w selects.
func (t *Touch) LastIn(w *grid.Writes) int64 {
	if w.To == 0 {
		return t.Last
	}
	return min(t.Last, w.To)
}

// Repaired reports whether a restore has undone all the writes that w selects.
func (t *Touch) Repaired(w *grid.Writes) bool {
	return t.Restored >= t.LastIn(w) && t.Backup < t.FirstIn(w)
}

func (t *Touch) setChecksum() {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q %q %d %q %d",
		t.Collection, t.Key, t.Board, t.Period, t.Function, t.Version))
	t.checksum = sum[:16]
}

// expiry is rounded up to a day, so that most updates of a row leave the index alone.
func expiry(last int64) int64 {
	day := (24 * time.Hour).Microseconds()
	return (last/day+1)*day + KeptFor.Microseconds()
}

func rowsOf(owner grid.ID) record.Range {
	return record.Range{Prefix: []record.Value{record.UUID(owner)}, Limit: record.RowsMax}
}

// Scan returns a page of all touches, ordered by owner, and the next page's cursor or nil.
func Scan(ctx context.Context, s record.Store, cursor []byte) ([]Touch, []byte, error) {
	return scan(ctx, s, record.Range{After: cursor, Limit: record.RowsMax})
}

func scan(ctx context.Context, s record.Store, r record.Range) ([]Touch, []byte, error) {
	page, err := tables.Scan(ctx, s, touches, r)
	all := make([]Touch, len(page.Rows))
	for i := 0; i < len(all) && err == nil; i++ {
		all[i], err = parseTouch(page.Rows[i])
	}
	return all, page.Next, err
}

// Of returns all touches of one owner.
func Of(ctx context.Context, s record.Store, owner grid.ID) (all []Touch, _ error) {
	for r := rowsOf(owner); ; {
		page, next, err := scan(ctx, s, r)
		all = append(all, page...)
		if err != nil || next == nil {
			return all, err
		}
		r.After = next
	}
}

// load returns the stored state of each touch, which is zero if it has no row.
func load(r record.Reader, batch []Touch) ([]Touch, error) {
	keys := make([][]record.Value, len(batch))
	for i := range batch {
		keys[i] = batch[i].key()
	}
	rows, err := r.GetMany(touches, keys...)
	stored := make([]Touch, len(rows))
	for i := 0; i < len(rows) && err == nil; i++ {
		stored[i], err = parseTouch(rows[i])
	}
	return stored, err
}
