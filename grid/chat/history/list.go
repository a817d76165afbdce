package history

import (
	"context"
	"errors"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/core/walk"
	"github.com/thronggrid/throng/grid/record"
)

// Channels returns a page of the keys of channels that have messages. It reads one archived row per
// channel, so a new channel appears once its first message is archived. In a cluster without an
// archive, it lists the channels in memory.
func Channels(
	ctx context.Context, store record.Store, calls grid.Calls, r walk.KeyRange,
) (keys []string, err error) {
	err = store.View(ctx, func(in record.Reader) error {
		keys = nil
		for after := r.After; len(keys) < r.Limit; keys = append(keys, after) {
			from := record.Bytes([]byte(max(r.Prefix, after+"\x00")))
			page, err := in.Scan(Table, record.Range{From: []record.Value{from}, Limit: 1})
			if err != nil || len(page.Rows) == 0 {
				return err
			}
			if after = string(page.Rows[0].Key[0].Bytes()); !strings.HasPrefix(after, r.Prefix) {
				break
			}
		}
		return nil
	})
	if errors.Is(err, record.ErrNone) {
		return walk.Keys(ctx, calls, chat.KindKeys, r)
	}
	return keys, err
}
