package session_test

import (
	"slices"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
)

// TestOnline checks who is reported as online, on any node. A backend sees every user who has a session, while players
// see only users who publish a status.
func TestOnline(t *testing.T) {
	shards := slottest.New()
	calls := shards.Client()
	var users, shown, have []grid.ID
	for i := range session.OnlineMax {
		user := grid.ID{1, byte(i)}
		users = append(users, user)
		if i%3 == 0 {
			continue
		}
		have = append(have, user)
		by := session.OpenRequest{User: user, Origin: shards.Origin(), Conn: uint64(i)}
		c := grid.Caller{User: user, Origin: by.Origin, Conn: by.Conn}
		in := pack.NewCursor(shards.Command(t, grid.SlotOf(user[:]), session.KindOpen, &by))
		opened, err := session.DecodeOpenReply(&in)
		if err != nil {
			t.Fatal(err)
		}
		if i%3 == 1 {
			continue
		}
		shown = append(shown, user)
		c.Session = opened.Session
		_, err = call.Do(t.Context(), calls, c, session.Track,
			&session.TrackRequest{Key: string(grid.StatusKey(nil, user))})
		if err != nil {
			t.Fatal(err)
		}
	}
	ask := func(server bool, users []grid.ID) ([]grid.ID, error) {
		r, err := call.Do(t.Context(), calls, grid.Caller{User: grid.ID{2}, Server: server},
			session.Online, &session.OnlineRequest{Users: users})
		return r.Users, err
	}
	if got, err := ask(false, users); err != nil || !slices.Equal(got, shown) {
		t.Errorf("a player sees %v, %v, want %v", got, err, shown)
	}
	if got, err := ask(true, users); err != nil || !slices.Equal(got, have) {
		t.Errorf("a server sees %v, %v, want %v", got, err, have)
	}
	if got, err := ask(false, nil); err != nil || len(got) > 0 {
		t.Errorf("of nobody: %v, %v", got, err)
	}
	for _, bad := range [][]grid.ID{append(users, grid.ID{3}), {{}}} {
		if _, err := ask(true, bad); fault.CodeOf(err) != fault.InvalidArgument {
			t.Errorf("%d users, the first %v: %v", len(bad), bad[0], err)
		}
	}
}
