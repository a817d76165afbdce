package history

import (
	"context"
	"fmt"
	"iter"
	"slices"
	"sync"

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
	var live []messageKey
	for first, err := range oldestMessages(ctx, store) {
		if err != nil {
			return err
		}
		c, here := of(grid.SlotOf(first.key)).(*chat.Channels) // or another node restores it
		if here && !c.RecoverEvicted(first.key) {
			live = append(live, first)
		}
	}
	archive := &Archive{store: store}
	var mu sync.Mutex // guards the slots
	return call.Each(len(live), func(i int) error {
		key := live[i].key
		newest, err := archive.newest(key, chat.TailMessages)
		if err == nil {
			mu.Lock()
			defer mu.Unlock()
			err = of(grid.SlotOf(key)).(*chat.Channels).Recover(key, live[i].seq, newest)
		}
		if err != nil {
			return fmt.Errorf("recover channel %q: %w", key, err)
		}
		return ctx.Err()
	})
}

// RecoverRunning is like Recover for slots that are running, and that only the archive is ahead of.
// No player may write meanwhile.
func RecoverRunning(ctx context.Context, store record.Store, calls grid.Calls) error {
	var all []messageKey
	for first, err := range oldestMessages(ctx, store) {
		if err != nil {
			return err
		}
		all = append(all, first)
	}
	archive := &Archive{store: store}
	return call.Each(len(all), func(i int) error {
		// The last message gives the next number, and the archive serves the earlier ones.
		newest, err := archive.newest(all[i].key, 1)
		if err == nil {
			err = chat.RecoverRunning(ctx, calls, all[i].key, all[i].seq, newest)
		}
		if err != nil {
			return fmt.Errorf("recover channel %q: %w", all[i].key, err)
		}
		return nil
	})
}

// newest returns a channel's last messages, in ascending order.
func (a *Archive) newest(key string, count int) (messages [][]byte, _ error) {
	tail, err := a.page(record.Range{Prefix: []record.Value{record.Bytes([]byte(key))},
		Backward: true, Limit: count})
	if err != nil {
		return nil, err
	}
	for _, row := range slices.Backward(tail.Rows) {
		message, err := messageIn(row.Doc)
		if err != nil {
			return nil, fmt.Errorf("message %v: %w", row.Key[1], err)
		}
		messages = append(messages, message)
	}
	return messages, nil
}

// OnlyStored looks for a room that has messages only in the archive. It returns a description of
// those messages, or "" if there is no such room. It implements grid.Feature.OnlyStored.
func OnlyStored(ctx context.Context, s grid.Services) (what string, err error) {
	for at, err := range oldestMessages(ctx, s.Records) {
		if err != nil {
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
	}
	return "", nil
}

// Limits on the messages that one query of oldestMessages reads. The larger one may time out if the
// table is not cached, or if its index holds whole rows as on CockroachDB.
const listedRowsMax, listedRowsMin = 250_000, 2500

// oldestMessages yields the oldest message of each archived channel, in the order of their keys. It
// ends after an error.
func oldestMessages(ctx context.Context, store record.Store) iter.Seq2[messageKey, error] {
	return func(yield func(messageKey, error) bool) {
		var after []byte
		rows := listedRowsMax
		for {
			var keys [][]record.Value
			err := store.View(ctx, func(r record.Reader) (err error) {
				keys, err = record.FirstKeys(r, Table, after, rows)
				return err
			})
			if err != nil && rows > listedRowsMin {
				rows /= 10
				continue
			}
			if err != nil {
				yield(messageKey{}, err)
				return
			}
			if len(keys) == 0 {
				return
			}
			for _, key := range keys {
				after = key[0].Bytes()
				if !yield(messageKey{string(after), key[1].Uint()}, nil) {
					return
				}
			}
		}
	}
}
