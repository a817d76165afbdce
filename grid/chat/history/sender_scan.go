package history

import (
	"context"
	"fmt"
	"sync"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/record"
)

// Below feature level 3 the table has no index by sender, so finding a sender's messages scans the
// whole table.

// sentRows is the number of archived messages scanned per page when listing a user's messages.
const sentRows = 10 * record.RowsMax

// scan calls f for about limit archived messages, starting after the given cursor. It returns the
// next cursor, or nil at the end of the table.
func (a *Archive) scan(
	ctx context.Context, after []byte, limit int, f func(row *record.Row, message []byte) error,
) (next []byte, err error) {
	for looked := 0; looked < limit; {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		page, err := a.page(record.Range{Limit: record.RowsMax, After: after})
		if err != nil {
			return nil, fmt.Errorf("scan archived messages: %w", err)
		}
		if err := eachMessage(page.Rows, f); err != nil {
			return nil, err
		}
		if looked, after = looked+len(page.Rows), page.Next; after == nil {
			return nil, nil
		}
	}
	return after, nil
}

// deletions batches user deletions, each of which needs a scan of the whole message table.
// Deletions that arrive during one scan share the next scan.
type deletions struct {
	pass sync.Mutex // held while the table is being scanned for a batch of users
	mu   sync.Mutex
	next *deletion // the users waiting for the next scan, or nil
}

type deletion struct {
	users map[grid.ID]bool
	done  chan struct{}
	err   error // valid once done is closed
}

// join adds a user to the batch for the next table scan. It reports whether the user is the first
// in the batch, in which case the caller must run the scan.
func (d *deletions) join(user grid.ID) (next *deletion, first bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if first = d.next == nil; first {
		d.next = &deletion{users: make(map[grid.ID]bool), done: make(chan struct{})}
	}
	d.next.users[user] = true
	return d.next, first
}

// begin closes the pending batch of users, so that later deletions wait for the next table scan.
func (d *deletions) begin() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.next = nil
}

// deleteByScan erases a user's archived messages without using the index.
func (a *Archive) deleteByScan(ctx context.Context, user grid.ID) error {
	pass, first := a.deletions.join(user)
	if first {
		go func() { // the scan ignores ctx, because other callers may be waiting for it too
			a.deletions.pass.Lock()
			defer a.deletions.pass.Unlock()
			a.deletions.begin()
			pass.err = a.deleteFrom(pass.users)
			close(pass.done)
		}()
	}
	select {
	case <-pass.done:
		return pass.err
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (a *Archive) deleteFrom(users map[grid.ID]bool) error {
	gone := func(user grid.ID) bool { return users[user] }
	var keys [][]record.Value
	flush := func() error {
		if len(keys) == 0 {
			return nil
		}
		err := a.rewriteRows(context.Background(), keys, gone)
		keys = keys[:0]
		return err
	}
	look := func(row *record.Row, message []byte) error {
		if !gone(chat.SenderOf(message)) {
			return nil
		}
		if keys = append(keys, row.Key); len(keys) < senderRows {
			return nil
		}
		return flush()
	}
	if _, err := a.scan(context.Background(), nil, noLimit, look); err != nil {
		return err
	}
	return flush()
}

const noLimit = 1 << 62
