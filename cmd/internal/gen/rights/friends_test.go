package main

import (
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/notification"
)

// befriend makes the test player Eve a friend of both players who send requests: the owner of the fixture's data and
// the outsider. It also sends the owner a notification.
func (s *liveFixture) befriend(t *testing.T) {
	t.Helper()
	ctx, backend := t.Context(), s.callers[backend].sdk
	for _, user := range []grid.ID{s.user, s.callers[other].sdk.User()} {
		program.Must(t, backend.AddFriends(ctx, friend.ChangeRequest{For: user, Users: []grid.ID{s.eve},
			Metadata: `{"is": "a friend of ` + s.name + `"}`}))
		program.Must(t, backend.AddFriends(ctx, friend.ChangeRequest{For: s.eve, Users: []grid.ID{user}}))
	}
	_, err := backend.Notify(ctx,
		notification.SendRequest{Users: []grid.ID{s.user}, Notification: s.news()})
	program.Must(t, err)
}
