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
// The table has no index by time, so it reads each channel up to its last old message, and then
// skips to the next channel. An old message takes all earlier ones along, whatever their dates.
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
	for rows := page.Rows; len(rows) > 0; {
		key := keyOf(rows[0]).key
		n := slices.IndexFunc(rows, func(row *record.Row) bool { return keyOf(row).key != key })
		if n < 0 && page.Next != nil {
			err := e.addUnfinished(ctx, store, rows)
			return e, err
		}
		if n < 0 {
			n = len(rows)
		}
		if err := e.addFinished(rows[:n]); err != nil {
			return Expired{}, err
		}
		rows = rows[n:]
	}
	return e, nil
}

// addFinished adds the old messages among rows, which end with their channel's newest message.
func (e *Expired) addFinished(rows []*record.Row) error {
	messages, err := decodeRows(rows)
	if err != nil {
		return err
	}
	for i := range countExpired(messages, e.before) {
		e.add(expiredRow{keyOf(rows[i]), messages[i].ImportedID, i == len(rows)-1}, messages[i])
	}
	return nil
}

// addUnfinished adds the old messages of a channel that may continue on the next page, and sets
// e.Next.
func (e *Expired) addUnfinished(ctx context.Context, store record.Store, rows []*record.Row) error {
	messages, err := decodeRows(rows)
	if err != nil {
		return err
	}
	// Only the next page shows whether the last row is the channel's newest, so it starts there. A
	// full page has several rows even if they are of the largest size, so the scan advances.
	last := len(rows) - 1
	at := keyOf(rows[last])
	e.Next = Position{at.key, at.seq}
	n := countExpired(messages, e.before)
	if n <= last {
		misdated, err := hasOlderSuccessor(ctx, store, at.key, dateOf(messages[last]), e.before)
		if err != nil {
			return fmt.Errorf("find old messages: %w", err)
		}
		if misdated {
			n = last
		} else {
			e.Next = Position{Key: at.key + "\x00"}
		}
	}
	for i := range min(n, last) {
		e.add(expiredRow{keyOf(rows[i]), messages[i].ImportedID, false}, messages[i])
	}
	return nil
}

func (e *Expired) add(row expiredRow, m *chat.Message) {
	if m.Placeholder() != nil {
		e.Messages++
	} else if row.newest {
		return
	}
	e.rows = append(e.rows, row)
}

// countExpired returns the number of messages up to the last one that is dated before a time.
func countExpired(messages []*chat.Message, before int64) int {
	for i, m := range slices.Backward(messages) {
		if m.Time < before {
			return i + 1
		}
	}
	return 0
}

func decodeRows(rows []*record.Row) ([]*chat.Message, error) {
	messages := make([]*chat.Message, len(rows))
	for i, row := range rows {
		m, err := decodeRow(row)
		if err != nil {
			return nil, err
		}
		messages[i] = m
	}
	return messages, nil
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
	for rows := range slices.Chunk(e.rows, eraseRows) {
		err := store.Update(ctx, func(tx record.Tx) error { return expire(tx, rows) })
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

func expire(tx record.Tx, rows []expiredRow) error {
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
		return tx.Put(Table, keyOf(row).row(row.Columns[0].Uint(), left))
	})
}
