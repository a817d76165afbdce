package sim

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/presence/follow"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/shard/assembly"
)

// followedUsers returns the users whose statuses every node follows. There are enough of them that a lost status change
// is rarely masked by a later change for the same user.
func followedUsers() (all follow.Users) {
	for n := range 32 {
		all = append(all, grid.ID{0xf0, byte(n)})
	}
	return all
}

// follower is a process's follow.Tracker, with one connection that follows all of followedUsers.
type follower struct {
	w       *world
	tracker atomic.Pointer[follow.Tracker]

	mu    sync.Mutex
	shown map[grid.SessionID]string // received statuses; nil until the follow request is answered
}

// start runs the tracker until the process ends.
func (f *follower) start(w *world, l *life, at *assembly.Node) {
	const loops = 16 // enough for two partitions
	t := follow.New(at.Router.Open, f, loops, l.clock)
	f.w = w
	f.tracker.Store(t)
	t.Mirror(128 << 20)
	go t.Run(l.ctx)
	f.follow()
}

func (f *follower) follow() {
	f.tracker.Load().Follow(1, followedUsers(), func(reply []byte, err error) {
		if err != nil {
			time.AfterFunc(time.Second, f.follow)
			return
		}
		f.mu.Lock()
		defer f.mu.Unlock()
		f.shown = map[grid.SessionID]string{}
		in := pack.NewCursor(reply)
		for range in.Array() {
			f.w.readStatuses(&in, f.shown)
		}
	})
}

// readStatuses adds the members of a presence.ListReply to a map.
func (w *world) readStatuses(in *pack.Cursor, statuses map[grid.SessionID]string) {
	list, err := presence.DecodeListReply(in)
	w.failIf(err != nil, "decode statuses: %v", err)
	for _, m := range list.Members {
		statuses[m.Session] = m.Status
	}
}

func (f *follower) handlePushes(all []push) {
	for _, p := range all {
		if t := f.tracker.Load(); t != nil && len(p.stream) > 0 {
			t.HandlePush(p.stream, p.audience, p.kind, p.body)
		}
	}
}

// pushesLost records that pushes from the chosen slots may have been lost, and makes the status tracker reread those
// slots.
func (l *life) pushesLost(chosen *grid.SlotSet) {
	l.doubts.Add(1)
	for range chosen.All() {
		l.visited.Add(1)
	}
	if t := l.follower.tracker.Load(); t != nil {
		t.Recheck(chosen)
	}
}

// Congested implements follow.Gateway.
func (f *follower) Congested() bool { return false }

// Send implements follow.Gateway. It checks that each event is consistent with the statuses received so far.
func (f *follower) Send(_ []uint64, _ []byte, _ grid.Audience, _ grid.Kind, body []byte) {
	e, err := presence.DecodeChangedEvent(new(pack.NewCursor(body)))
	f.w.failIf(err != nil, "decode a status event: %v", err)
	f.w.count("status events", 1)
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.shown == nil {
		return
	}
	for _, m := range slices.Concat(e.Joined, e.Updated, e.Left) {
		f.w.failIf(f.shown[m.Session] != m.Was, "a follower shows %q and receives %+v", f.shown[m.Session], e)
		if f.shown[m.Session] = m.Status; m.Status == "" {
			delete(f.shown, m.Session)
		}
	}
}

// changeStatuses opens sessions for the followed users, and sets or hides their statuses, while faults are injected. A
// session ends when its gateway dies.
func (w *world) changeStatuses() {
	c, users := w.newClient(240, newNumbers(240)), followedUsers()
	for n := 0; w.faulty() && w.failed() == nil; n++ {
		time.Sleep(between(c.rand, 0, 400*time.Millisecond))
		c.node = c.rand.IntN(len(w.nodes))
		at, _ := w.nodes[c.node].running()
		if at == nil {
			continue
		}
		user := users[c.rand.IntN(len(users))]
		open := session.OpenRequest{User: user, Origin: at.Shards.Origin(), Conn: w.conn()}
		c.attempt(session.KindOpen, grid.SlotOf(user[:]), grid.RequestID{}, fields(&open))
		_, _, body := c.prepare(session.KindJoin, &session.JoinRequest{User: user,
			Key: string(grid.StatusKey(nil, user)), Status: fmt.Sprint(n), Hidden: n%4 == 0})
		c.attempt(session.KindJoin, grid.SlotOf(user[:]), grid.RequestID{}, body)
	}
}

// settleFollowers waits until every node's follower shows the true statuses. It then checks that a tracker keeps
// nothing after its last connection has closed.
func (w *world) settleFollowers() {
	c := w.newClient(241, newNumbers(241))
	w.await(settleWithin, func() string {
		want := map[grid.SessionID]string{}
		for _, user := range followedUsers() {
			r := presence.ListRequest{Key: grid.StatusKey(nil, user)}
			reply, ok := c.read(grid.Linearizable, presence.KindList, &r)
			if !ok {
				return "a status cannot be read"
			}
			w.readStatuses(new(pack.NewCursor(reply)), want)
		}
		return w.checkFollowers(func(f *follower) string {
			f.mu.Lock()
			defer f.mu.Unlock()
			if f.shown == nil || !maps.Equal(f.shown, want) {
				return fmt.Sprintf("a follower shows stale statuses: %v, want %v", f.shown, want)
			}
			return ""
		})
	})
	w.await(settleWithin, func() string {
		return w.checkFollowers(func(f *follower) string {
			t := f.tracker.Load()
			if t.Disconnect(1); t.Stats().Users > 0 {
				return "a node caches users that nobody follows"
			}
			return ""
		})
	})
}

// checkFollowers returns the first problem that check finds with a serving node's follower, or "".
func (w *world) checkFollowers(check func(*follower) string) (problem string) {
	for _, n := range w.nodes {
		if l := n.gateway(); l != nil && problem == "" {
			problem = check(&l.follower)
		}
	}
	return problem
}
