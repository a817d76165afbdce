package history

import (
	"bytes"
	"context"
	"fmt"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/record"
)

// bySender is the index of the messages by their sender.
const bySender = "by_sender"

// Special values of the sender column.
var (
	// unindexed is the sender of rows that were written before the column existed.
	unindexed = grid.ID{}
	// erased is the sender of a deleted user's messages.
	erased = grid.ID(bytes.Repeat([]byte{0xff}, len(grid.ID{})))
)

const (
	// senderRows is the number of messages in one page of Sent, and in one transaction that indexes
	// messages.
	senderRows = 100
	// eraseRows is the number of messages in one transaction that erases them.
	// The embedded store reads up to 256 rows for each, while other writes wait.
	eraseRows = 20
)

// indexCursor is the prefix of pagination cursors that use the sender index. A cursor without it
// was issued before the index existed, and continues a scan of the whole table.
const indexCursor = "\xffs"

// senderColumn returns the value to store in a message's sender column.
func senderColumn(message []byte) record.Value {
	if sender := chat.SenderOf(message); sender != (grid.ID{}) {
		return record.UUID(sender)
	}
	return record.UUID(erased)
}

// sentBy returns the index range that holds a user's messages.
func sentBy(user grid.ID, limit int) record.Range {
	return record.Range{Index: bySender, Prefix: []record.Value{record.UUID(user)}, Limit: limit}
}

// IndexSenders fills in the sender column of the messages that were archived without it. The work
// is done in small transactions, so an interrupted call loses nothing.
func (a *Archive) IndexSenders(ctx context.Context) error {
	select {
	case a.indexing <- struct{}{}:
		defer func() { <-a.indexing }()
	case <-ctx.Done():
		return ctx.Err()
	}
	return a.rewrite(ctx, sentBy(unindexed, senderRows), func(grid.ID) bool { return false })
}

// Sent returns a page of a user's messages. It implements grid.Archive.
func (a *Archive) Sent(
	ctx context.Context, user grid.ID, after []byte,
) (rows []grid.ArchiveRow, next []byte, err error) {
	after, indexed := bytes.CutPrefix(after, []byte(indexCursor))
	if len(after) == 0 {
		after = nil
		indexed = true
		if err := a.IndexSenders(ctx); err != nil {
			return nil, nil, err
		}
	}
	add := func(row *record.Row, message []byte) error {
		if chat.SenderOf(message) == user {
			rows = append(rows, grid.ArchiveRow{Key: string(row.Key[0].Bytes()),
				Seq: row.Key[1].Uint(), Revision: row.Columns[0].Uint(), Message: message})
		}
		return nil
	}
	if !indexed {
		next, err = a.scan(ctx, after, add)
		return rows, next, err
	}
	r := sentBy(user, senderRows)
	r.After = after
	page, err := tables.Scan(ctx, a.store, Table, r)
	if err != nil {
		return nil, nil, fmt.Errorf("read the messages of %v: %w", user, err)
	}
	if page.Next != nil {
		next = append([]byte(indexCursor), page.Next...)
	}
	err = eachMessage(page.Rows, add)
	return rows, next, err
}

// DeleteUser erases the content and sender of a user's archived messages. It implements
// grid.Archive.
func (a *Archive) DeleteUser(ctx context.Context, user grid.ID) error {
	if err := a.IndexSenders(ctx); err != nil {
		return err
	}
	return a.rewrite(ctx, sentBy(user, eraseRows),
		func(sender grid.ID) bool { return sender == user })
}

// rewrite updates the rows in a range of the index, page by page. It erases the messages of
// deleted users and corrects the sender column.
func (a *Archive) rewrite(ctx context.Context, r record.Range, gone func(grid.ID) bool) error {
	for {
		page, err := tables.Scan(ctx, a.store, Table, r)
		if err != nil || len(page.Rows) == 0 {
			return err
		}
		keys := make([][]record.Value, len(page.Rows))
		for i, row := range page.Rows {
			keys[i] = row.Key
		}
		if err := a.rewriteRows(ctx, keys, gone); err != nil || page.Next == nil {
			return err
		}
		r.After = page.Next
	}
}

// rewriteRows rereads the given messages in one transaction, replaces the ones from deleted users
// with placeholders, and updates their sender column.
func (a *Archive) rewriteRows(
	ctx context.Context, keys [][]record.Value, gone func(grid.ID) bool,
) error {
	return a.store.Update(ctx, func(tx record.Tx) error {
		rows, err := tx.GetMany(Table, keys...)
		if err != nil {
			return err
		}
		return eachMessage(rows, func(row *record.Row, message []byte) error {
			left, err := chat.DeleteSender(message, gone)
			if err != nil {
				return err
			}
			if left != nil {
				message, row.Doc = left, appendDocument(nil, left)
			}
			row.Columns = []record.Value{row.Columns[0], senderColumn(message)}
			return tx.Put(Table, row)
		})
	})
}

// eachMessage calls f with each row and its encoded message. It skips nil rows.
func eachMessage(rows []*record.Row, f func(row *record.Row, message []byte) error) error {
	for _, row := range rows {
		if row == nil {
			continue
		}
		message, err := messageIn(row.Doc)
		if err == nil {
			err = f(row, message)
		}
		if err != nil {
			return fmt.Errorf("message %v of %q: %w", row.Key[1], row.Key[0].Bytes(), err)
		}
	}
	return nil
}
