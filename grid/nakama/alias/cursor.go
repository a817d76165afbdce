package alias

import (
	"encoding/base64"
	"encoding/binary"

	"github.com/cespare/xxhash/v2"

	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/nakama/oldcursor"
)

// OfCursor encodes a cursor as text. A nil cursor becomes the empty string.
func OfCursor(cursor []byte) string { return base64.RawURLEncoding.EncodeToString(cursor) }

// Cursor decodes a cursor and reports whether the text is valid. Empty text decodes to nil.
func Cursor(text string) (cursor []byte, is bool) {
	if text == "" {
		return nil, true
	}
	b, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil { // some of the cursors that Nakama issued use other variants of base64
		b = oldcursor.Bytes(text)
	}
	return b, b != nil
}

// Leaderboard cursors are prefixed with a hash of the board's name and the period's end, so that
// a cursor of another board or period is refused.

// appendPlaceHash appends the hash that identifies a board and period.
func appendPlaceHash(b []byte, board string, expiry int64) []byte {
	name := binary.BigEndian.AppendUint64([]byte(board), uint64(expiry))
	return binary.BigEndian.AppendUint64(b, xxhash.Sum64(name))
}

// OfBoardCursor encodes a cursor for the leaderboard period that ends at expiry.
func OfBoardCursor(board string, expiry int64, cursor []byte) string {
	if cursor == nil {
		return ""
	}
	return OfCursor(append(appendPlaceHash(nil, board, expiry), cursor...))
}

// BoardCursor decodes a leaderboard cursor, and reports whether it belongs to this board and
// period. It also accepts cursors that Nakama issued.
func BoardCursor(
	board string, info *leaderboard.InfoReply, expiry int64, text string,
) (cursor []byte, is bool) {
	if text == "" {
		return nil, true
	}
	b, is := Cursor(text)
	hash := appendPlaceHash(nil, board, expiry)
	if !is || len(b) <= len(hash) || string(b[:len(hash)]) != string(hash) {
		cursor = oldBoardCursor(board, info, expiry, text)
		return cursor, cursor != nil
	}
	return b[len(hash):], true
}
