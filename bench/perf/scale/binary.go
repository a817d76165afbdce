package scale

import (
	"context"
	"crypto/rand"
	"strconv"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/presence/follow"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/netio/wire"
)

// do sends a request on Throng's own protocol, and checks that the reply can be decoded.
func do[Q grid.Request, R any](ctx context.Context, s *session, op *grid.Operation[Q, R], q Q) error {
	in, err := s.binary.Do(ctx, &op.Op, q)
	if err == nil {
		_, err = op.Decode(&in)
	}
	return err
}

var followOp = grid.Operation[*follow.Request, struct{}]{
	Op: grid.Op{Kind: follow.KindClientFollow}, Decode: grid.DecodeNothing}

// enterBinary follows the player's friends, shows the player as online and joins the room. A
// resumed session is still on its streams, but follows end with their connection.
func (s *session) enterBinary(ctx context.Context) (err error) {
	if s.Friends > 0 {
		err = do(ctx, s, &followOp, &follow.Request{Users: s.friends(s.number)})
	}
	if err != nil || s.entered == s.binary.Session() {
		return err
	}
	if err = s.binary.Track(ctx, s.statusKey(), ""); err == nil {
		err = s.binary.Track(ctx, s.roomKey(), "")
	}
	if err == nil {
		s.entered = s.binary.Session()
	}
	return err
}

func (s *session) statusKey() string { return string(grid.StatusKey(nil, s.user(s.number))) }

func (s *session) roomKey() string {
	return string(grid.AppendKey(nil, grid.StreamRoom, s.room(s.number)))
}

func (s *session) saveBinary(ctx context.Context, n int) error {
	return do(ctx, s, &storage.Write, &storage.WriteRequest{Objects: []storage.Object{
		{Collection: "saves", Key: strconv.Itoa(n), Value: savedGame(n)}}})
}

func (s *session) scoreBinary(ctx context.Context, n int) error {
	return do(ctx, s, &leaderboard.Submit,
		&leaderboard.SubmitRequest{Board: s.board(s.number), Score: int64(n)})
}

func (s *session) chatBinary(ctx context.Context, n int) error {
	return do(ctx, s, &chat.Send, &chat.SendRequest{Key: s.roomKey(), Content: s.content(n)})
}

func (s *session) setStatusBinary(ctx context.Context, n int) error {
	return s.binary.Track(ctx, s.statusKey(), "in level "+strconv.Itoa(n))
}

func (s *session) queueBinary(ctx context.Context, _ int) error {
	t := matchmaker.Ticket{Min: 2, Max: 2, Query: "+properties.game:" + s.Name,
		Properties: `{"game":"` + s.Name + `"}`}
	rand.Read(t.ID[:]) // never fails
	return unlessMatched(do(ctx, s, &matchmaker.Add, &t))
}

// Received implements player.BinaryEvents. It counts pushes by their names in Nakama's protocol.
func (s *session) Received(push wire.Frame) {
	name := "other"
	switch in := pack.NewCursor(push.Body); push.Kind {
	case wire.KindMissed:
		s.record(func(t *stats) { t.Errors.add("the server dropped pushes", 1) })
	case chat.KindMessage:
		name = "channel_message"
	case matchmaker.KindMatched:
		name = "matchmaker_matched"
	case presence.KindChanged: // [[stream kind, name], …]
		if in.Array() > 0 && in.Array() > 0 && in.Uint() == uint64(grid.StreamStatus) {
			name = "status_presence_event"
		}
	}
	s.record(func(t *stats) { t.Pushes[name]++ })
}

// Retried implements player.BinaryEvents.
func (s *session) Retried() { s.record(func(t *stats) { t.Retried++ }) }
