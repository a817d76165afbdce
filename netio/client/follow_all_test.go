package client

import (
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	gridcall "github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
)

func manyUsers(n int) (all []grid.ID) {
	for i := range n {
		all = append(all, owner(i))
	}
	return all
}

// awaitFollows waits until the node holds the given number of follows in memory.
func (n *node) awaitFollows(t *testing.T, want int) {
	t.Helper()
	for ctx := within(t); n.server.Stats().Follows.Follows != want; {
		if sleep(ctx, time.Millisecond, nil) != nil {
			t.Fatalf("%+v, want %d follows", n.server.Stats().Follows, want)
		}
	}
}

// TestFollowAllAfterReconnect checks that status changes still arrive after a reconnect, even if a new hook rules out
// presence.follow.
func TestFollowAllAfterReconnect(t *testing.T) {
	n, ctx := startNode(t, "127.0.0.1:0"), within(t)
	ann, line := onLine(t, n, "player-ann")
	bob := connect(t, n.addr, Custom("player-bob"))
	own := must[*Stream](t)(bob.TrackStatus(ctx, "idle"))
	all := must[[]*Stream](t)(ann.FollowAll(ctx, append(manyUsers(110), bob.User())))
	changes := func(status string) {
		t.Helper()
		for range 2 { // the first call waits for the reconnect, and the second for the follow
			must[presence.ListReply](t)(all[110].Presences(ctx, 0, 0))
		}
		must[*Stream](t)(ann.Track(ctx, status, "")) // is applied after any presence.track of a fallback
		if err := own.SetStatus(ctx, status); err != nil {
			t.Fatal(err)
		}
		for {
			e := next(t, all[110], PresenceChanged).Presence
			if m := append(e.Joined, e.Updated...); len(m) == 1 && m[0].Status == status {
				return
			}
		}
	}
	changes("first")
	if err := all[0].Leave(ctx); err != nil {
		t.Fatal(err)
	}
	line.cut(false)
	changes("resumed")
	n.awaitFollows(t, 110)
	hook := func(*grid.Caller, []byte) *gridcall.Hook { return new(gridcall.Hook) }
	hooks := map[grid.Kind]func(*grid.Caller, []byte) *gridcall.Hook{session.KindTrack: hook}
	if err := n.calls.SetHooks(gridcall.Hooks{Ops: hooks}); err != nil {
		t.Fatal(err)
	}
	line.cut(false)
	changes("hooked")
	must[[]*Stream](t)(ann.FollowAll(ctx, manyUsers(1)))
	n.awaitFollows(t, 111) // the stored ones
}

// losePushes runs f while the node gets no pushes, and then makes the node recover as after a failover.
func (n *node) losePushes(f func()) {
	listener := n.shards.pushes.Swap(nil)
	f()
	n.shards.pushes.Store(listener)
	n.server.Recheck(grid.EverySlot())
}

func TestStoredFollowRecoversLostEvents(t *testing.T) {
	n, ctx := startNode(t, "127.0.0.1:0"), within(t)
	ann, bob := connect(t, n.addr, Custom("player-ann")), connect(t, n.addr, Custom("player-bob"))
	own := must[*Stream](t)(bob.TrackStatus(ctx, "idle"))
	followed := must[*Stream](t)(ann.Follow(ctx, bob.User()))
	n.awaitFollows(t, 1)
	n.losePushes(func() {
		if err := own.Leave(ctx); err != nil {
			t.Fatal(err)
		}
	})
	for len(next(t, followed, PresenceChanged).Presence.Left) == 0 {
	}
	if err := followed.Leave(ctx); err != nil {
		t.Fatal(err)
	}
	n.awaitFollows(t, 0)
}

func TestBackendsUnfollowOutlastsLostPushes(t *testing.T) {
	n, ctx := startNode(t, "127.0.0.1:0"), within(t)
	ann := connect(t, n.addr, Custom("player-ann"))
	all := must[[]*Stream](t)(ann.FollowAll(ctx, manyUsers(2)))
	unfollow := func(i int) {
		must[session.JoinReply](t)(gridcall.Do(ctx, n.calls, grid.Caller{Server: true}, session.Leave,
			&session.LeaveRequest{User: ann.User(), Key: all[i].key}))
	}
	unfollow(0)
	n.awaitFollows(t, 1)
	if err := all[0].Leave(ctx); err != nil {
		t.Fatal(err)
	}
	must[[]*Stream](t)(ann.FollowAll(ctx, manyUsers(1))) // the recheck must not end this one
	n.losePushes(func() { unfollow(1) })
	n.awaitFollows(t, 1)
	if err := all[1].Leave(ctx); err != nil { // comes after the recheck's work
		t.Fatal(err)
	}
	must[[]*Stream](t)(ann.FollowAll(ctx, manyUsers(4)[2:]))
	n.awaitFollows(t, 3)
}

func TestFailedFollowAllAddsNoFollows(t *testing.T) {
	n, ctx := startNode(t, "127.0.0.1:0"), within(t)
	ann := connect(t, n.addr, Custom("player-ann"))
	must[[]*Stream](t)(ann.FollowAll(ctx, []grid.ID{{1}}))
	for last, want := range map[grid.ID]fault.Code{
		{}: fault.InvalidArgument, ann.User(): fault.InvalidArgument,
		{1}: fault.AlreadyExists, owner(0): fault.AlreadyExists, {2}: fault.ResourceExhausted,
	} {
		if _, err := ann.FollowAll(ctx, append(manyUsers(session.FollowedMax-1), last)); fault.CodeOf(err) != want {
			t.Errorf("with user %v: %v, want %v", last, err, want)
		}
		n.awaitFollows(t, 1)
	}
	must[[]*Stream](t)(ann.FollowAll(ctx, manyUsers(session.FollowedMax-1)))
	n.awaitFollows(t, session.FollowedMax)
}
