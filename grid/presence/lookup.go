package presence

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// kindLookup queries one session's presence on a stream. The body is [stream key, session], and the
// reply is a Standing. Clients cannot send it, because it reveals hidden presences.
const kindLookup grid.Kind = 0x0390

// Standing describes one session's presence on a stream, as returned by Lookup.
//
//codec:generate append=appendStanding decode=decodeStanding
type Standing struct {
	Present, Hidden bool
	Status          string // empty if the presence is hidden
}

// Lookup returns a session's presence on a stream. The result may lag, because the stream's slot
// learns of joins and leaves shortly after the user's slot has acknowledged them. Nodes of earlier
// releases answer with fault.Unimplemented.
func Lookup(
	ctx context.Context, calls grid.Calls, key []byte, session grid.SessionID,
) (Standing, error) {
	body := grid.AppendSession(pack.AppendBytes(pack.AppendArray(nil, 2), key), session)
	reply, err := calls.Query(ctx, grid.SlotOf(key), kindLookup, body)
	if err != nil {
		return Standing{}, err
	}
	in := pack.NewCursor(reply)
	return decodeStanding(&in)
}

func (s *Streams) lookup(in *pack.Cursor, n int, out []byte) ([]byte, error) {
	key, err := readQueryKey(in, n, 2)
	if err != nil {
		return out, err
	}
	session, err := grid.ReadSession(in)
	if err != nil {
		return out, err
	}
	var reply Standing
	if m := s.find(key, s.get(key), session); m.session != 0 {
		_, status := m.text.cut()
		reply = Standing{Present: true, Hidden: m.text == unseen, Status: status}
	}
	return appendStanding(out, reply), nil
}
