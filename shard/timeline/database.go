package timeline

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record"
)

// stored is a node's latest point.
//
//codec:generate row
type stored struct {
	cluster grid.ID `key:"cluster_id"`
	node    uint64  `key:"node"`
	run     uint64  `column:"run"`
	nonce   int64   `column:"nonce"`
	count   uint64  `column:"progress"`
}

// Table makes the database a witness.
var Table = stored{}.table(record.Table{Name: "node_timelines",
	Owners: [][]string{{"cluster_id", "node"}}})

// Row names a node's row in Table.
type Row struct {
	Cluster grid.ID
	Node    uint32
}

func (r Row) with(p Point) *stored {
	return &stored{r.Cluster, uint64(r.Node), p.Run, int64(p.Nonce), p.Count}
}

// Read returns the node's point, which is zero if the database has none.
func (r Row) Read(ctx context.Context, store record.Store) (p Point, err error) {
	err = store.View(ctx, func(from record.Reader) error {
		p, err = r.read(from)
		return err
	})
	return p, err
}

func (r Row) read(from record.Reader) (Point, error) {
	row, err := from.Get(Table, r.with(Point{}).key()...)
	s := storedOf(row)
	return Point{s.run, uint64(s.nonce), s.count}, err
}

// Compare checks the stored point, and reports whether the directory has it.
func (r Row) Compare(ctx context.Context, store record.Store, t *Timeline) (bool, error) {
	witnessed, err := r.Read(ctx, store)
	if err != nil || !t.checkRecorded(witnessed) {
		return false, err
	}
	t.change(func(s *state) { s.IsConfirmed = true })
	return true, nil
}

// checkRecorded lets a new node take over the row of one that a rollback has undone.
func (t *Timeline) checkRecorded(p Point) bool { return t.isNew || t.Check(p) }

// Replace checks the stored point, and replaces it with the one that the directory has reached. It
// returns that point, which is zero if the directory is behind.
func (r Row) Replace(ctx context.Context, store record.Store, t *Timeline) (p Point, err error) {
	err = store.Update(ctx, func(tx record.Tx) error {
		witnessed, err := r.read(tx)
		if err != nil {
			return err
		}
		t.checkRecorded(witnessed)
		p = t.Reached()
		if p == (Point{}) {
			return nil
		}
		return tx.Put(Table, r.with(p).row())
	})
	return p, err
}
