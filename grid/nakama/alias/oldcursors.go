package alias

import (
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/nakama/oldcursor"
	"github.com/thronggrid/throng/grid/tournament/catalog"
)

// This file translates the cursors that a Nakama server issued before its database was imported.

// oldPlace decodes r.Cursor as a chat cursor from Nakama, which holds a message's time and id. That
// message may have been removed, so its position is found by binary search.
func (r *HistoryRequest) oldPlace() (p place, err error) {
	c, ok := oldcursor.Parse(r.Cursor, "channelMessageListCursor")
	if !ok || c.Bool("Forward") != r.Forward || OfStream(r.Key) != (Stream{
		uint8(c.Int("StreamMode")), c.ID("StreamSubject"), c.ID("StreamSubcontext"),
		c.Text("StreamLabel")}) {
		return p, ErrCursor
	}
	p = place{forward: r.Forward, back: !c.Bool("IsNext")}
	at := chat.Message{Time: c.Int("CreateTime") / 1000, ImportedID: c.ID("Id")}
	if seconds := c.Int("CreateTime"); seconds < 1<<32 { // too small to be in nanoseconds
		at.Time = seconds * 1_000_000
	}
	// Messages below low are before the cursor, and messages from high upward are after it.
	low, high := uint64(1), uint64(1<<63)
	for middle := low; low < high; middle = low + (high-low)/2 {
		h, err := r.Ask(&chat.HistoryRequest{Key: r.Key, From: middle, Limit: 1})
		if err != nil {
			return p, err
		}
		order := 1
		if len(h.Messages) > 0 {
			order = chat.Compare(&h.Messages[0], &at)
		}
		if order < 0 || order == 0 && p.up() {
			low, high = middle+1, min(high, h.Last+1)
		} else {
			high = middle
		}
	}
	if p.seq = low; p.up() {
		p.seq--
	}
	return p, nil
}

// oldBoardCursor converts Nakama's cursor for the records of a leaderboard or tournament. It
// returns nil if the text is not such a cursor, or belongs to another board or period.
func oldBoardCursor(board string, info *leaderboard.InfoReply, expiry int64, text string) []byte {
	c, ok := oldcursor.Parse(text, "leaderboardRecordListCursor")
	if !ok || c.Text("LeaderboardId") != board || max(c.Int("ExpiryTime"), 0) != expiry {
		return nil
	}
	return info.CursorAt(expiry, !c.Bool("IsNext"), &leaderboard.Record{
		Owner: c.ID("OwnerId"), Score: c.Int("Score"), Subscore: c.Int("Subscore")})
}

// TournamentCursor decodes a cursor for the list of tournaments, and reports whether the text is
// valid. A cursor from Nakama has only a tournament's name, which tournament.List accepts.
func TournamentCursor(text string) (cursor []byte, is bool) {
	if c, ok := oldcursor.Parse(text, "TournamentListCursor"); ok {
		return (&catalog.Entry{Name: c.Text("Id")}).Append(nil), true
	}
	return Cursor(text)
}
