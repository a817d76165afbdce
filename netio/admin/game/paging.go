package game

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/walk"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin/route"
)

// fetchEach calls fetch for several items at once, and returns the results in order. It leaves out
// items that are NOT_FOUND, because they were deleted after they were listed.
func fetchEach[T, R any](items []T, fetch func(T) (R, error)) (found []R, err error) {
	results := make([]*R, len(items))
	err = call.Each(len(items), func(i int) error {
		r, err := fetch(items[i])
		if fault.CodeOf(err) == fault.NotFound {
			return nil
		}
		results[i] = &r
		return err
	})
	for _, r := range results {
		if r != nil {
			found = append(found, *r)
		}
	}
	return found, err
}

// walkPage returns a page of a player's items from an operation whose own pages have no fixed
// length. The cursor is a position within one of those pages, followed by that page's cursor.
func walkPage[T any](
	q *PlayerPageRequest, read func(*walk.Request) (items []T, next []byte, err error),
) (page []T, cursor string, _ error) {
	position, inner, _ := strings.Cut(cmp.Or(q.Cursor, "0"), ".")
	skip, badPosition := strconv.Atoi(position)
	at, err := decodeCursor(inner)
	if badPosition != nil || err != nil || skip < 0 {
		return nil, "", grid.ErrCursor
	}
	items, next, err := read(&walk.Request{User: grid.ID(q.User), Cursor: at})
	if page = items[min(skip, len(items)):]; len(page) > q.Limit {
		page, cursor = page[:q.Limit], strconv.Itoa(skip+q.Limit)+"."+inner
	} else if next != nil {
		cursor = "0." + encodeCursor(next)
	}
	return page, cursor, err
}

// keyPage returns a page of the stream keys that have a prefix, and the next page's cursor.
func keyPage(
	q route.Page, prefix string, read func(walk.KeyRange) ([]string, error),
) (keys []string, cursor string, _ error) {
	after, err := decodeCursor(q.Cursor)
	if err != nil || len(after) > 1+grid.StreamNameBytesMax {
		return nil, "", grid.ErrCursor
	}
	keys, err = read(walk.KeyRange{Prefix: prefix, After: string(after), Limit: q.Limit + 1})
	if len(keys) > q.Limit {
		keys, cursor = keys[:q.Limit], encodeCursor([]byte(keys[q.Limit-1]))
	}
	return keys, cursor, err
}

// numberCursor parses a pagination cursor that is a decimal number. An empty cursor is 0.
func numberCursor(text string) (uint64, error) {
	n, err := strconv.ParseUint(cmp.Or(text, "0"), 10, 64)
	if err != nil {
		return 0, grid.ErrCursor
	}
	return n, nil
}
