package history

import (
	"context"
	"fmt"

	"github.com/thronggrid/throng/grid/record"
)

// Below feature level 3 the table had no index by sender, so a listing scanned the whole table. An
// interrupted job may have stored the cursor of such a listing.

// sentRows is the number of archived messages scanned per page when listing a user's messages.
const sentRows = 10 * record.RowsMax

// scan calls f for about sentRows archived messages, starting after the given cursor. It returns
// the next cursor, or nil at the end of the table.
func (a *Archive) scan(
	ctx context.Context, after []byte, f func(row *record.Row, message []byte) error,
) (next []byte, err error) {
	for looked := 0; looked < sentRows; {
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
