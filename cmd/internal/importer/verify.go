package importer

import (
	"cmp"
	"context"
	"fmt"
)

// verify reads back every item of the source, and every item that the run deleted.
func (x *run) verify(ctx context.Context) error {
	equal := true
	for _, p := range x.plans {
		digest, err := x.readBack(ctx, p)
		if err != nil {
			return fmt.Errorf("verify %s: %w", p.Name, err)
		}
		p.report.Server, equal = &digest, equal && digest == p.report.Source
	}
	if !x.lostWrites && !x.VerifyOnly { // otherwise the next run repeats the writes
		x.state.Writing = false
		if err := x.saveState(ctx); err != nil {
			return err
		}
	}
	if !equal {
		return fmt.Errorf("verification failed: Throng differs from Nakama in %d of the items",
			Count(x.report.Mismatches))
	}
	x.report.Verified = true
	return nil
}

// verifyOnly reads back every item of the source, and every imported item that the source no longer
// has.
func (x *run) verifyOnly(ctx context.Context) error {
	for _, p := range x.plans {
		err := x.eachCandidate(ctx, p, func(c candidate) error {
			c.stored = c.wanted // nothing is to be written
			p.add(&c)
			return nil
		})
		if err := cmp.Or(err, p.manifest.Flush()); err != nil {
			return err
		}
	}
	return x.verify(ctx)
}

// readBack returns the digest of a set's items on the server, and reports the items that differ.
func (x *run) readBack(ctx context.Context, p *plan) (digest Digest, err error) {
	b := batcher[*entry]{atOnce: batchesAtOnce}
	b.send = func(batch []*entry) error { return x.readHashes(ctx, p, batch) }
	b.done = func(batch []*entry) {
		for _, e := range batch {
			if digest.add(e.stored); e.stored == e.wanted {
				continue
			}
			problem := "changed or deleted on Throng after it was imported, and left as it is"
			remedy := "--overwrite restores Nakama's data, which undoes players' progress on Throng"
			if x.VerifyOnly {
				problem = "different on Throng and in Nakama"
				remedy = "before the switch, run the import again"
			} else if e.written {
				x.lostWrites = true
				problem = "written by this run, but different when read back"
				remedy = "keep players and scripts off Throng, and run the import again"
			}
			x.addFinding(&x.report.Mismatches, p.table, p.describe(e.key), problem, remedy)
		}
		x.progress.add(len(batch))
	}
	err = b.finish(eachEntry(p.manifest, func(e *entry) error {
		e.written = e.stored != e.wanted
		return b.add(e, e.size)
	}))
	return digest, err
}
