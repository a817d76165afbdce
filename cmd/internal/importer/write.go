package importer

import (
	"context"
	"fmt"
	"slices"

	"github.com/thronggrid/throng/cmd/internal/importer/spool"
	"github.com/thronggrid/throng/grid/core/bulk"
)

// write applies all plans. Deletions come first and in reverse order, so that they free unique
// names, and so that a board's records are deleted before the board.
func (x *run) write(ctx context.Context) error {
	var changes int64
	for _, p := range x.plans {
		changes += p.changes
	}
	x.progress.begin("write", changes)
	if err := x.saveManifest(ctx); err != nil {
		return fmt.Errorf("store the manifest: %w", err)
	}
	for _, p := range slices.Backward(x.plans) {
		err := x.writeList(ctx, p, p.deletes, &p.report.Deleted)
		if x.report.Deleted += p.report.Deleted; err != nil {
			return fmt.Errorf("delete %s: %w", p.Name, err)
		}
	}
	for _, p := range x.plans {
		err := x.writeList(ctx, p, p.puts, &p.report.Written)
		if x.report.Written += p.report.Written; err != nil {
			return fmt.Errorf("write %s: %w", p.Name, err)
		}
	}
	for _, p := range x.plans {
		if p.Finish == nil {
			continue
		}
		if _, err := x.send(ctx, bulk.Request{Action: bulk.FinishSet, Set: p.Name}); err != nil {
			return fmt.Errorf("finish %s: %w", p.Name, err)
		}
	}
	return x.markMove(ctx, true)
}

// writeList sends a list of changes to the server, and adds the acknowledged items to count.
func (x *run) writeList(ctx context.Context, p *plan, changes *spool.List, count *int64) error {
	b := batcher[bulk.Item]{atOnce: batchesAtOnce}
	if p.Ordered {
		b.atOnce = 1
	}
	b.send = func(items []bulk.Item) error {
		_, err := x.send(ctx, bulk.Request{Action: bulk.WriteItems, Set: p.Name, Items: items})
		return err
	}
	b.done = func(items []bulk.Item) {
		*count += int64(len(items))
		x.progress.add(len(items))
	}
	return b.finish(eachEntry(changes, func(e *entry) error {
		return b.add(bulk.Item{Key: e.key, Value: e.value, New: e.stored == 0}, e.size)
	}))
}
