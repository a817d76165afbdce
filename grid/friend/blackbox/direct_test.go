package friend_test

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/grid/session"
)

// connect gives each player a session.
func (p *players) connect(t *testing.T, shards *slottest.Shards) {
	for i := range p.all {
		c := &p.all[i]
		c.Address = grid.Address{Origin: grid.OriginOf(1, 1), Conn: uint64(i + 1)}
		in := pack.NewCursor(shards.Command(t, grid.SlotOf(c.User[:]), session.KindOpen,
			&session.OpenRequest{User: c.User, Origin: c.Origin, Conn: c.Conn}))
		r, err := session.DecodeOpenReply(&in)
		if err != nil {
			t.Fatal(err)
		}
		c.Session = r.Session
	}
}

// TestMayJoin checks that a player cannot join a match after blocking, or being blocked by, one of its players. Other
// players can still join.
func TestMayJoin(t *testing.T) {
	shards := slottest.New()
	p := newPlayersOn(t, shards, "ann", "bob", "cat")
	p.connect(t, shards)
	ann, bob, cat := p.all[0], p.all[1], p.all[2]
	key := string(grid.AppendKey(nil, grid.StreamMatch, make([]byte, 16)))
	enter := func(c grid.Caller) error {
		_, err := call.Do(t.Context(), p.calls, c, session.Enter, &session.TrackRequest{Key: key})
		return err
	}
	_, err := call.Do(t.Context(), p.calls, ann, friend.Block, &friend.ChangeRequest{Users: []grid.ID{bob.User}})
	if err != nil {
		t.Fatal(err)
	}
	if err := enter(ann); err != nil {
		t.Fatal(err)
	}
	if err := enter(bob); err != friend.ErrApart {
		t.Errorf("a blocked player joins: %v", err)
	}
	if err := enter(cat); err != nil {
		t.Errorf("another does not join: %v", err)
	}
}

// TestMayJoinALargeMatch checks blocks in both directions, with the first and the last of over a thousand players.
func TestMayJoinALargeMatch(t *testing.T) {
	names := make([]string, 1204)
	for i := range names {
		names[i] = fmt.Sprint("player", i)
	}
	shards := slottest.New()
	p := newPlayersOn(t, shards, names...)
	p.connect(t, shards)
	key := string(grid.AppendKey(nil, grid.StreamMatch, make([]byte, 16)))
	enter := func(c grid.Caller) error {
		_, err := call.Do(t.Context(), p.calls, c, session.Enter, &session.TrackRequest{Key: key})
		return err
	}
	outside, inside := p.all[:4], p.all[4:]
	for _, c := range inside {
		if err := enter(c); err != nil {
			t.Fatal(err)
		}
	}
	// A stream lists its members in the order of their sessions.
	slices.SortFunc(inside, func(a, b grid.Caller) int { return cmp.Compare(a.Session, b.Session) })
	first, last := inside[0], inside[len(inside)-1]
	for _, pair := range [][2]grid.Caller{
		{outside[0], first}, {outside[1], last}, {last, outside[2]}, {outside[3], outside[0]},
	} {
		r := &friend.ChangeRequest{Users: []grid.ID{pair[1].User}}
		if _, err := call.Do(t.Context(), p.calls, pair[0], friend.Block, r); err != nil {
			t.Fatal(err)
		}
	}
	for i, want := range []error{friend.ErrApart, friend.ErrApart, friend.ErrApart, nil} {
		if err := enter(outside[i]); err != want {
			t.Errorf("player %d joins: %v, want %v", i, err, want)
		}
	}
}

// TestMayJoinAParty has bob block cat, and then both ask to join a party. Once the leader has accepted one of them, the
// other must be rejected.
func TestMayJoinAParty(t *testing.T) {
	shards := slottest.New()
	p := newPlayersOn(t, shards, "ann", "bob", "cat")
	p.connect(t, shards)
	ann, bob, cat, team := p.all[0], p.all[1], p.all[2], &party.Request{Party: grid.ID{7}}
	_, blocks := call.Do(t.Context(), p.calls, bob, friend.Block, &friend.ChangeRequest{Users: []grid.ID{cat.User}})
	_, creates := call.Do(t.Context(), p.calls, ann, party.Create,
		&party.SettingsRequest{Party: team.Party, Size: 3})
	_, one := call.Do(t.Context(), p.calls, bob, party.Join, team)
	_, other := call.Do(t.Context(), p.calls, cat, party.Join, team)
	accept := func(c grid.Caller) error {
		_, err := call.Do(t.Context(), p.calls, ann, party.Accept,
			&party.MemberRequest{Party: team.Party, Session: c.Session})
		return err
	}
	if err := errors.Join(blocks, creates, one, other, accept(bob)); err != nil {
		t.Fatal(err)
	}
	refusal := accept(cat)
	if now, err := call.Do(t.Context(), p.calls, ann, party.Get, team); refusal == nil || err != nil ||
		len(now.Members) != 2 || len(now.Requests) != 0 {
		t.Errorf("accepting a blocked player: %v; the party is %+v, %v", refusal, now, err)
	}
	if _, err := call.Do(t.Context(), p.calls, cat, party.Join, team); err != friend.ErrApart {
		t.Errorf("a blocked player retries: %v", err)
	}
}

// TestInvitedToChat checks that joining a direct message stream sends the other player one chat request. No request is
// sent if that player is already on the stream, or if the sender is shadow-banned.
func TestInvitedToChat(t *testing.T) {
	shards := slottest.New()
	p := newPlayersOn(t, shards, "ann", "bob", "cat")
	p.connect(t, shards)
	p.all[2].Shadowed = true
	for _, two := range [][2]int{{0, 1}, {0, 1}, {1, 0}, {2, 0}} {
		c := p.all[two[0]]
		_, err := call.Do(t.Context(), p.calls, c, session.Enter,
			&session.TrackRequest{Key: grid.DirectKey(c.User, p.all[two[1]].User)})
		if err != nil {
			t.Fatal(err)
		}
	}
	for i, want := range []int{0, 1} {
		r, err := call.Do(t.Context(), p.calls, p.all[i], notification.List, &notification.ListRequest{Limit: 10})
		if err != nil || len(r.Notifications) != want {
			t.Fatalf("player %d has %+v, %v", i, r, err)
		}
		if want > 0 && r.Notifications[0].Subject != "ann wants to chat" {
			t.Errorf("%+v", r.Notifications[0])
		}
	}
}
