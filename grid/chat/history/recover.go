package history

import (
	"context"
	"fmt"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/record"
)

// Recover reconciles restored channels with the archive. Messages that only the archive has are
// loaded into the channels, and messages that only the channels have are scheduled for archiving
// again. Evicted channels stay in the archive. It implements grid.Feature.Recover.
func Recover(ctx context.Context, store record.Store, of func(grid.Slot) grid.State) error {
	for at := range grid.Slot(grid.Slots) {
		if c, here := of(at).(*chat.Channels); here {
			c.Unarchive()
		}
	}
	for after := ""; ; {
		first, err := next(ctx, store, after)
		if err != nil || first.key == "" {
			return err
		}
		if of(grid.SlotOf([]byte(first.key))) == nil { // another node restores this channel
			after = first.key
			continue
		}
		after = first.key
		c := of(grid.SlotOf([]byte(after))).(*chat.Channels)
		if c.RecoverEvicted(after) {
			continue
		}
		page, err := (&Archive{store: store}).page(record.Range{
			Prefix: []record.Value{record.Bytes([]byte(after))}, Backward: true,
			Limit: chat.TailMessages})
		if err != nil {
			return err
		}
		newest := make([][]byte, len(page.Rows))
		for i, row := range page.Rows {
			if newest[i], err = messageIn(row.Doc); err != nil {
				return fmt.Errorf("message %v of %q: %w", row.Key[1], after, err)
			}
		}
		slices.Reverse(newest)
		if err := c.Recover(after, first.seq, newest); err != nil {
			return fmt.Errorf("recover channel %q: %w", after, err)
		}
	}
}

// OnlyStored looks for a room that has messages only in the archive. It returns a description of
// those messages, or "" if there is no such room. It implements grid.Feature.OnlyStored.
func OnlyStored(ctx context.Context, s grid.Services) (what string, err error) {
	for after := ""; ; {
		at, err := next(ctx, s.Records, after)
		if err != nil || at.key == "" {
			return "", err
		}
		has, err := call.Do(ctx, s.Calls, grid.Caller{Server: true}, chat.Info,
			&chat.InfoRequest{Key: at.key})
		if err != nil {
			return "", err
		}
		if has.First == 0 || has.First > at.seq {
			return fmt.Sprintf("messages of room %q", chat.Feature.Subject.Text(at.key)), nil
		}
		after = at.key
	}
}

// next finds the first archived channel whose key sorts after the given key, and identifies that
// channel's oldest message. Pass "" to start. The returned key is "" if there are no more channels.
func next(ctx context.Context, store record.Store, after string) (first messageKey, err error) {
	from := []byte(after)
	if after != "" {
		from = append(from, 0) // appending a zero byte gives the next possible key
	}
	err = store.View(ctx, func(r record.Reader) error {
		page, err := r.Scan(Table, record.Range{From: []record.Value{record.Bytes(from)}, Limit: 1})
		if err == nil && len(page.Rows) > 0 {
			key := page.Rows[0].Key
			first = messageKey{string(key[0].Bytes()), key[1].Uint()}
		}
		return err
	})
	return first, err
}
