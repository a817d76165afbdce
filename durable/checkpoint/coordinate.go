package checkpoint

import (
	"context"
	"slices"

	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/grid/record"
)

// Cut is a snapshot of all slots at one moment. Each slot's data stays on the node that leads the
// slot.
type Cut struct {
	Made  int64 // when the state was captured, in Unix µs
	Node  backup.Node
	Level uint64 // the cluster's feature level
	// Write makes every node store the slots that it leads, and returns the nodes' merged results.
	Write func(Job) (*Part, error)
}

// SaveCut coordinates a checkpoint. Each node writes the slots that it leads, at up to
// rate bytes per second. A final transaction then makes the checkpoint valid.
func (s *Saver) SaveCut(ctx context.Context, c *Cut, rate int64) (Saved, error) {
	defer func() { s.has = nil }()
	if err := s.begin(ctx); err != nil {
		return Saved{}, err
	}
	next := last{number: s.last.number + 1, made: c.Made, node: c.Node, level: c.Level}
	all, err := c.Write(Job{Run: s.run, Rate: rate})
	if err != nil {
		return Saved{}, err
	}
	u := &upload{ctx: ctx, store: s.Store, run: s.run, number: next.number}
	for k := range s.has { // drop the previous checkpoint's chunks if it was stored per shard
		u.drop(k)
	}
	u.flush()
	if u.err != nil {
		return Saved{}, u.err
	}
	list := all.encodeStored()
	next.bytes = all.Bytes
	next.roots = sumOf(list)
	uploads := slices.Concat(all.uploads, u.part.uploads)
	if err := s.commit(ctx, next, func(tx record.Tx) error {
		if err := checkUploads(tx, next.number, uploads); err != nil {
			return err
		}
		return tx.Put(pagesTable, &record.Row{Key: next.rootsKey(), Doc: wrap(list)})
	}); err != nil {
		return Saved{}, err
	}
	// Only after the commit, because the previous checkpoint needs its chunks until then (I1).
	_ = s.sweep(ctx) // the next checkpoint starts with the same cleanup, and reports its error
	return Saved{Number: next.number, Repaired: all.repaired, Stats: all.Stats}, nil
}
