package history

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/record"
)

// Revisions stores the number of each channel's latest edit or removal, which an evicted channel
// needs to continue its numbering. A channel without changes has no row.
var Revisions = &record.Table{
	Name: "chat_revisions", Bulk: true,
	Key:     []record.Column{{Name: "key", Type: record.TypeBytes}},
	Columns: []record.Column{{Name: "revision", Type: record.TypeUint}},
}

var _ grid.Loader = (*Archive)(nil)

// Load returns the command that restores an evicted channel. It implements grid.Loader.
func (a *Archive) Load(ctx context.Context, request []byte) (grid.Done, error) {
	return chat.Load(ctx, a, request)
}

// BeforeEvict stores the latest revision of each channel that is about to be evicted. The archive
// would otherwise not have it for edits that were archived below feature level 3. BeforeEvict
// implements grid.Loader.
func (a *Archive) BeforeEvict(ctx context.Context, rows []grid.ArchiveRow) error {
	if len(rows) == 0 { // only check that the store responds
		_, err := tables.Scan(ctx, a.store, Table, record.Range{Limit: 1})
		return err
	}
	return a.store.Update(ctx, func(tx record.Tx) error { return raiseRevisions(tx, rows) })
}

// raiseRevisions raises each channel's stored revision to the highest one among its rows.
func raiseRevisions(tx record.Tx, rows []grid.ArchiveRow) error {
	latest := map[string]uint64{}
	for _, r := range rows {
		if r.Revision > 0 {
			latest[r.Key] = max(latest[r.Key], r.Revision)
		}
	}
	for channels := range slices.Chunk(slices.Sorted(maps.Keys(latest)), record.RowsMax) {
		keys := make([][]record.Value, len(channels))
		for i, key := range channels {
			keys[i] = []record.Value{record.Bytes([]byte(key))}
		}
		stored, err := tx.GetMany(Revisions, keys...)
		if err != nil {
			return err
		}
		for i, key := range channels {
			if stored[i] != nil && stored[i].Columns[0].Uint() >= latest[key] {
				continue
			}
			row := &record.Row{Key: keys[i], Columns: []record.Value{record.Uint(latest[key])}}
			if err := tx.Put(Revisions, row); err != nil {
				return err
			}
		}
	}
	return nil
}

// Channel reads a channel's newest messages, and the numbers of its oldest message and latest edit.
// It implements chat.ChannelReader.
func (a *Archive) Channel(
	ctx context.Context, key string, messages int,
) (s chat.Stored, err error) {
	err = a.store.View(ctx, func(r record.Reader) (err error) {
		s, err = readChannel(r, []record.Value{record.Bytes([]byte(key))}, messages)
		return err
	})
	if err != nil {
		return s, fmt.Errorf("read channel %q: %w", key, err)
	}
	return s, nil
}

func readChannel(r record.Reader, key []record.Value, messages int) (s chat.Stored, err error) {
	page, err := r.Scan(Table, record.Range{Prefix: key, Backward: true, Limit: messages})
	if err != nil || len(page.Rows) == 0 {
		return s, err
	}
	for _, row := range page.Rows {
		message, err := messageIn(row.Doc)
		if err != nil {
			return s, err
		}
		s.Newest, s.Oldest = append(s.Newest, message), row.Key[1].Uint()
	}
	if page.Next != nil {
		if page, err = r.Scan(Table, record.Range{Prefix: key, Limit: 1}); err != nil {
			return s, err
		}
		for _, row := range page.Rows {
			s.Oldest = row.Key[1].Uint()
		}
	}
	row, err := r.Get(Revisions, key...)
	if row != nil {
		s.Changes = row.Columns[0].Uint()
	}
	return s, err
}
