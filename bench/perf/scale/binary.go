package scale

import (
	"context"
	"crypto/rand"
	"strconv"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/presence/follow"
	"github.com/thronggrid/throng/grid/storage"
)

// enterBinary follows the player's friends, shows the player as online and joins the room. A
// resumed session is still on its streams, but follows end with their connection.
func (s *session) enterBinary(ctx context.Context) (err error) {
	users := make([]grid.ID, s.Friends)
	for i, friend := range s.friends(s.number) {
		users[i] = s.identify(friend).id
	}
	if len(users) > 0 {
		err = s.binary.Do(ctx, &grid.Op{Kind: follow.KindClientFollow},
			&follow.Request{Users: users})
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
	return s.binary.Do(ctx, &storage.Write.Op, &storage.WriteRequest{Objects: []storage.Object{
		{Collection: "saves", Key: strconv.Itoa(n), Value: savedGame(n)}}})
}

func (s *session) scoreBinary(ctx context.Context, n int) error {
	return s.binary.Do(ctx, &leaderboard.Submit.Op,
		&leaderboard.SubmitRequest{Board: s.board(s.number), Score: int64(n)})
}

func (s *session) chatBinary(ctx context.Context, n int) error {
	return s.binary.Do(ctx, &chat.Send.Op,
		&chat.SendRequest{Key: s.roomKey(), Content: s.content(n)})
}

func (s *session) setStatusBinary(ctx context.Context, n int) error {
	return s.binary.Track(ctx, s.statusKey(), "in level "+strconv.Itoa(n))
}

func (s *session) queueBinary(ctx context.Context, _ int) error {
	t := matchmaker.Ticket{Min: 2, Max: 2, Query: "+properties.game:" + s.Name,
		Properties: `{"game":"` + s.Name + `"}`}
	rand.Read(t.ID[:]) // never fails
	return unlessMatched(s.binary.Do(ctx, &matchmaker.Add.Op, &t))
}
