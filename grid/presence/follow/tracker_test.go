package follow

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
)

// TestFollowersConverge mixes follows and status changes with reordered, lost and failed messages. Each follower must
// receive consistent events that end at the true status, and nothing may remain after all have left.
func TestFollowersConverge(t *testing.T) {
	const conns = 4
	for seed := range uint64(120) {
		w, r := newWorld(t), rand.New(rand.NewPCG(seed, 0))
		take := func(queue *[]func()) (f func()) {
			if len(*queue) == 0 {
				return func() {}
			}
			i := r.IntN(len(*queue))
			f = (*queue)[i]
			*queue = slices.Delete(*queue, i, i+1)
			return f
		}
		for step := range 400 {
			n := r.IntN(1 + int(seed%30))
			conn, user := r.Uint64N(conns), userN(n)
			switch r.IntN(20) {
			case 0, 1, 2:
				w.follow(conn, user, userN(n+1))
			case 3:
				w.Unfollow(conn, Users{user}, func() { delete(w.views[conn], user) })
			case 4:
				w.Disconnect(conn)
				delete(w.views, conn)
			case 5, 6, 7, 8:
				w.set(user, grid.SessionID(1+r.IntN(2)), fmt.Sprint(1000 + step)[:4*min(1, r.IntN(3))])
			case 9, 10, 11:
				take(&w.pushes)()
			case 12:
				if seed%2 == 0 {
					take(&w.pushes)
					w.Recheck(func(grid.Slot) bool { return true })
				}
			case 13:
				w.remote, w.congested, w.pending = r.IntN(3) > 0, r.IntN(6) == 0, r.IntN(6) == 0
			case 14:
				w.tick()
			default:
				take(&w.replies)()
			}
			if w.run(); step%100 == 99 {
				w.converge()
			}
		}
		for conn := range uint64(conns) {
			follows := w.Stats().Follows
			w.Disconnect(conn)
			if w.run(); follows-w.Stats().Follows != len(w.views[conn]) {
				t.Fatalf("seed %d: %d follows ended, want %v", seed, follows-w.Stats().Follows, w.views[conn])
			}
		}
		if s := w.Stats(); s.Users+s.Followers+len(w.reads)+len(w.checking)+len(w.stale)+w.queries != 0 {
			t.Fatalf("seed %d: state remains after all followers have left: %+v", seed, s)
		}
	}
}

// TestChangeOvertakesFirstRead checks that a change is not lost if it arrives before the reply to an older read.
func TestChangeOvertakesFirstRead(t *testing.T) {
	w, ann := newWorld(t), userN(0)
	w.remote = true
	w.follow(1, ann)
	w.release(&w.replies)
	w.set(ann, 1, "here")
	w.release(&w.pushes)
	if w.release(&w.replies); w.views[1][ann][1] != "here" || w.lists != 1 {
		t.Errorf("the follower sees %v after %d reads", w.views[1], w.lists)
	}
}

// TestReplyAwaitsPendingChange checks that a follow waits for an acknowledged change, but not forever.
func TestReplyAwaitsPendingChange(t *testing.T) {
	w, ann := newWorld(t), userN(0)
	w.pending = true
	w.follow(1, ann)
	w.set(ann, 1, "here")
	w.pending = false
	if w.tick(); w.views[1][ann][1] != "here" {
		t.Errorf("the reply has %v", w.views[1])
	}
	w.pending = true
	w.follow(2, ann)
	if w.converge(); w.views[2][ann] == nil {
		t.Error("the follow is never answered")
	}
}

// TestBurstsAreCombined checks that all followers share one read, and that a burst of changes causes fewer events for a
// user with many followers.
func TestBurstsAreCombined(t *testing.T) {
	for followers, want := range map[uint64]int{2: 34, 20_000: 2} {
		w, star := newWorld(t), userN(0)
		for conn := range followers {
			w.follow(conn, star)
		}
		for n := range 100 {
			w.set(star, 1, fmt.Sprint(100+n))
		}
		if w.converge(); w.events != want || w.lists != 2 {
			t.Errorf("%d followers: %d events and %d reads, want %d and 2", followers, w.events, w.lists, want)
		}
	}
}

// TestLostPushesAreMadeUp checks that a loss notice and a full inbox each cause a read of only the affected slot.
func TestLostPushesAreMadeUp(t *testing.T) {
	w, ann := newWorld(t), userN(0)
	w.follow(1, ann, userN(1))
	w.set(ann, 1, "a")
	w.pushes = nil
	var slots slotSet
	slots.add(grid.SlotOf(grid.StatusKey(nil, ann)))
	w.HandlePush(grid.StatusKey(nil, grid.ID{}), nil, presence.KindStatusesLost, slots[:])
	w.converge()
	w.HandlePush(grid.StatusKey(nil, userN(2)), nil, presence.KindStatusChange, make([]byte, InboxBytesMax))
	w.set(ann, 1, "b")
	w.release(&w.pushes)
	if w.converge(); w.lists != 4 || w.Stats().Skipped != 1 {
		t.Errorf("%d reads and %+v, want 4 reads and 1 skipped push", w.lists, w.Stats())
	}
}

// TestDataFloodIsShed checks that a flood of data on a status stream is cut short, and does not delay status changes.
func TestDataFloodIsShed(t *testing.T) {
	w, star := newWorld(t), userN(0)
	for conn := range uint64(2000) {
		w.follow(conn, star)
	}
	for range 150 {
		w.HandlePush(grid.StatusKey(nil, star), nil, chat.KindSignaled, nil)
	}
	w.set(star, 1, "here")
	if w.release(&w.pushes); w.Stats().Skipped != 49 || w.views[0][star][1] != "here" {
		t.Errorf("%+v, and a follower sees %v", w.Stats(), w.views[0])
	}
}

func TestFollowLimit(t *testing.T) {
	w := newWorld(t)
	var users Users
	for n := range session.FollowedMax + 1 {
		users = append(users, userN(n))
	}
	var errs []error
	for _, some := range []Users{users, users[:5]} {
		w.Follow(1, some, func(_ []byte, err error) { errs = append(errs, err) })
	}
	if w.run(); !slices.Equal(errs, []error{errFollows, nil}) || w.Stats().Follows != session.FollowedMax {
		t.Errorf("errors %v, %+v", errs, w.Stats())
	}
}

// TestMemoryPerFollow measures the heap with 20 follows per connection, all of them of online users.
func TestMemoryPerFollow(t *testing.T) {
	heap := func() int {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return int(m.HeapAlloc)
	}
	const follows = 60_000
	for followersPerUser, limit := range map[int]int{20: 24, 2: 64, 1: 108} {
		w, count := newWorld(t), follows/followersPerUser
		for n := range count {
			w.set(userN(n), 1, "in level 1")
			w.pushes = nil
		}
		before := heap()
		for conn := range follows / 20 {
			var users Users
			for n := range 20 {
				users = append(users, userN((20*conn+n)%count))
			}
			w.Follow(uint64(conn), users, func([]byte, error) {})
			w.run()
		}
		size := (heap() - before) / w.Stats().Follows
		if t.Logf("%d followers per user: %d bytes per follow", followersPerUser, size); size > limit {
			t.Errorf("want at most %d bytes", limit)
		}
	}
}

// FuzzMessages passes arbitrary bytes as a request, a push and the reply to a read.
func FuzzMessages(f *testing.F) {
	ann := userN(0)
	members := []presence.Member{{Session: 1, User: ann, Status: "here"}}
	f.Add(Users{ann}.Append([]byte{0x91}))
	f.Add(appendList([]byte{0x92, 1}, members))
	f.Add(append([]byte{0x93, 1, 0xc3}, appendMembers(nil, members, true)[1:]...))
	f.Fuzz(func(t *testing.T, body []byte) {
		w := newWorld(t)
		_, _ = DecodeRequest(new(pack.NewCursor(body)))
		_, _ = DecodeUsers(new(pack.NewCursor(body)))
		w.Follow(1, Users{ann}, func([]byte, error) {})
		w.run()
		w.HandlePush(grid.StatusKey(nil, ann), nil, presence.KindStatusChange, body)
		w.HandlePush(grid.StatusKey(nil, ann), nil, presence.KindStatusesLost, body)
		w.run()
		_ = w.store(w.users.find(ann), body)
	})
}

// TestRate checks that Stats.Rate counts the status changes of the last full second, even for users without followers.
func TestRate(t *testing.T) {
	w := newWorld(t)
	w.follow(1, userN(0))
	for n := range 5 {
		w.set(userN(n), 1, "here")
	}
	w.release(&w.pushes)
	for second, want := range []int{0, 5, 0} {
		if w.micros = int64(second) * 1e6; w.Stats().Rate != want {
			t.Errorf("second %d: rate %d, want %d", second, w.Stats().Rate, want)
		}
	}
}

// BenchmarkUnfollowedChange measures the cost of a status change on a node where the user has no followers.
func BenchmarkUnfollowedChange(b *testing.B) {
	const followed = 100_000
	w := newWorld(b)
	for n := range followed {
		w.Follow(uint64(n/20), Users{userN(n)}, func([]byte, error) {})
	}
	w.run()
	key, body := []byte(nil), make([]byte, 64)
	b.ReportAllocs()
	for n := 0; b.Loop(); n++ {
		key = grid.StatusKey(key[:0], userN(followed+n%followed))
		if w.HandlePush(key, nil, presence.KindStatusChange, body); n%100 == 0 {
			w.run()
		}
	}
}

// TestRereadsArePaced checks that an election causes few reads at a time, and that new follows do not wait for them.
func TestRereadsArePaced(t *testing.T) {
	w := newWorld(t)
	for n := range 10 * rereadsMax {
		w.follow(uint64(n), userN(n))
		w.set(userN(n), 1, "a")
	}
	w.pushes, w.remote = nil, true
	w.Recheck(func(grid.Slot) bool { return true })
	w.run()
	w.tick()
	w.tick()
	if w.follow(0, userN(1)); len(w.replies) != rereadsMax+1 {
		t.Errorf("%d queries are in flight, want %d", len(w.replies), rereadsMax+1)
	}
	w.converge()
}
