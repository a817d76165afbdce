package history

import (
	"context"
	"fmt"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/record"
)

// expireRows is the number of messages that FindExpired reads.
const expireRows = 256

// Position is a place in the table. The zero value is its start.
type Position struct {
	Key string
	Seq uint64
}

// Expired holds the old messages of one page of the table.
type Expired struct {
	Messages int64    // how many there are, without placeholders
	Next     Position // the start of the next page; zero after the last page

	before int64
	rows   []expiredRow // in the table's order
}

type expiredRow struct {
	messageKey
	importedID grid.ID
	newest     bool // the row stays as a placeholder, because the channel's numbers follow it
}

// FindExpired returns a page of the messages that were sent before a time, in Unix microseconds.
// The table has no index by time, so it reads each channel up to its first newer message, and then
// skips to the next channel.
func FindExpired(
	ctx context.Context, store record.Store, from Position, before int64,
) (Expired, error) {
	start := messageKey{from.Key, min(from.Seq, record.UintMax)}
	page, err := tables.Scan(ctx, store, Table,
		record.Range{From: start.values(), Limit: expireRows})
	if err != nil {
		return Expired{}, fmt.Errorf("find old messages: %w", err)
	}
	e := Expired{before: before}
	finished := "" // the latest channel in which a newer message was found
	for i, row := range page.Rows {
		at := keyOf(row)
		last := i == len(page.Rows)-1
		if last && page.Next != nil {
			// Only the next page shows whether this row is its channel's newest. A full page has
			// several rows even if they are of the largest size, so the scan advances.
			e.Next = Position{at.key, at.seq}
			if at.key == finished {
				e.Next = Position{Key: at.key + "\x00"}
			}
			break
		}
		if at.key == finished {
			continue
		}
		m, err := decodeRow(row)
		if err != nil {
			return Expired{}, err
		}
		if m.Time >= before {
			finished = at.key
			continue
		}
		newest := last || keyOf(page.Rows[i+1]).key != at.key
		if m.Placeholder() != nil {
			e.Messages++
		} else if newest {
			continue
		}
		e.rows = append(e.rows, expiredRow{at, m.ImportedID, newest})
	}
	return e, nil
}

func keyOf(row *record.Row) messageKey {
	return messageKey{string(row.Key[0].Bytes()), row.Key[1].Uint()}
}

// Remove deletes the messages from the table, and then from their channels' memory. It is
// idempotent.
func (e *Expired) Remove(ctx context.Context, store record.Store, calls grid.Calls) error {
	if len(e.rows) == 0 {
		return nil
	}
	migrated, err := (&Archive{store: store}).isMigrated(ctx)
	if err != nil {
		return fmt.Errorf("delete old messages: %w", err)
	}
	for rows := range slices.Chunk(e.rows, eraseRows) {
		err := store.Update(ctx, func(tx record.Tx) error { return expire(tx, rows, migrated) })
		if err != nil {
			return fmt.Errorf("delete old messages: %w", err)
		}
	}
	var ends []messageKey // each channel's last expired message
	for i, row := range e.rows {
		if i == len(e.rows)-1 || e.rows[i+1].key != row.key {
			ends = append(ends, row.messageKey)
		}
	}
	return call.Each(len(ends), func(i int) error {
		return chat.Expire(ctx, calls, ends[i].key, e.before, ends[i].seq)
	})
}

func expire(tx record.Tx, rows []expiredRow, migrated bool) error {
	var newest [][]record.Value
	for _, row := range rows {
		if row.importedID != (grid.ID{}) {
			if err := tx.Delete(IDs, idKey(row.key, row.importedID)...); err != nil {
				return err
			}
		}
		if row.newest {
			newest = append(newest, row.values())
		} else if err := tx.Delete(Table, row.values()...); err != nil {
			return err
		}
	}
	if len(newest) == 0 {
		return nil
	}
	// Read the rows again, so that an edit in the meantime keeps its revision.
	stored, err := tx.GetMany(Table, newest...)
	if err != nil {
		return err
	}
	return eachMessage(stored, func(row *record.Row, message []byte) error {
		m, err := chat.Unmarshal(message)
		if err != nil {
			return err
		}
		left := m.Placeholder()
		if left == nil {
			return nil
		}
		return tx.Put(Table, keyOf(row).row(row.Columns[0].Uint(), left, migrated))
	})
}
