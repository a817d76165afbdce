package presence

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
)

// kindLookup queries one session's presence on a stream. The body is a lookupQuery, and the
// reply is a Standing. Clients cannot send it, because it reveals hidden presences.
const kindLookup grid.Kind = 0x0390

//codec:generate command
type lookupQuery struct {
	key     []byte `codec:"rawKey"`
	session grid.SessionID
}

// Standing describes one session's presence on a stream, as returned by Lookup.
//
//codec:generate reply
type Standing struct {
	Present, Hidden bool
	Status          string // empty if the presence is hidden
}

// Lookup returns a session's presence on a stream. The result may lag, because the stream's slot
// learns of joins and leaves shortly after the user's slot has acknowledged them.
func Lookup(
	ctx context.Context, calls grid.Calls, key []byte, session grid.SessionID,
) (Standing, error) {
	body := appendLookupQuery(nil, lookupQuery{key, session})
	return call.Reply[Standing](calls.Query(ctx, grid.SlotOfStream(key, true), kindLookup, body))
}

func (s *Streams) lookup(q lookupQuery) (reply Standing, _ error) {
	if m := s.find(q.key, s.get(q.key), q.session); m.session != 0 {
		_, status := m.text.cut()
		reply = Standing{Present: true, Hidden: m.text == unseen, Status: status}
	}
	return reply, nil
}
