package nk

import (
	"strconv"

	"github.com/thronggrid/throng/grid/nakama/alias"
)

// Page sizes of the list functions.
const (
	defaultLimit = 100
	friendsMax   = 1000
	membersMax   = 10_000
)

// limit reads an optional page size from argument n. It must be between 1 and the given maximum.
func (c Call) limit(n, high int) int {
	return c.intBetween(n, defaultLimit, 1, high, "expects limit to be 1-"+strconv.Itoa(high))
}

// stateFilter reads an optional friend or membership state from argument n, up to the given
// maximum. It returns -1, meaning any state, if the argument is missing.
func (c Call) stateFilter(n, high int) int {
	return c.intBetween(n, -1, -1, high, "expects state to be 0-"+strconv.Itoa(high))
}

// randomCount returns the number of random items requested in the first argument.
func (c Call) randomCount() int { return c.intBetween(1, 0, 0, 1000, "count must be 0-1000") }

// cursor decodes the optional pagination cursor in the script's argument n.
func (c Call) cursor(n int) []byte {
	cursor, ok := alias.Cursor(c.OptString(n, ""))
	c.expect(ok, n, "expects cursor to be valid when provided")
	return cursor
}

// returnPage returns a page and the next page's cursor, which is nil after the last page.
// JavaScript gets an object with the page under the given name.
func (c Call) returnPage(name string, page []any, next []byte) {
	c.returnFields(Field{name, page}, Field{"cursor", nullIfZero(alias.OfCursor(next))})
}

// returnPageOmitEmpty is like returnPage, but in JavaScript the last page's cursor is undefined
// instead of null.
func (c Call) returnPageOmitEmpty(name string, page []any, next []byte) {
	c.returnFields(Field{name, page}, Field{"cursor", nilIfZero(alias.OfCursor(next))})
}
