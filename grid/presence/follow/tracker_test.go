package follow

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"
	"time"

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
	var used [grid.Slots]bool
	for n := range 31 {
		used[grid.SlotOf(new(userN(n))[:])] = true
	}
	for seed := range uint64(120) {
		w, r := newPartitionedWorld(t, 1+int(seed/40)), rand.New(rand.NewPCG(seed, 0))
		if seed%3 == 0 {
			w.mirrorAll()
		}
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
					w.Recheck(grid.SlotsWhere(func(s grid.Slot) bool { return used[s] }))
				}
			case 13:
				w.remote, w.congested = r.IntN(3) > 0, r.IntN(6) == 0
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
		for _, p := range w.partitions {
			if s := w.Stats(); s.Users+s.Followers+len(p.waiting)+len(p.due)+p.queries != 0 {
				t.Fatalf("seed %d: state remains after all followers have left: %+v", seed, s)
			}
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
	var slots [512]byte // as released nodes encode it
	slot := grid.SlotOf(ann[:])
	slots[slot/8] = 1 << (slot % 8)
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
	for followersPerUser, limit := range map[int]int{20: 24, 2: 89, 1: 160} {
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
	for n := range 30 * rereadsMax {
		w.follow(uint64(n), userN(n))
	}
	w.set(userN(30*rereadsMax-1), 1, "a")
	w.pushes, w.remote = nil, true
	w.Recheck(grid.EverySlot())
	w.run()
	for range 25 {
		if w.tick(); len(w.replies) != rereadsMax {
			t.Fatalf("%d queries are in flight, want %d", len(w.replies), rereadsMax)
		}
		if w.release(&w.replies); len(w.replies) != 0 {
			t.Fatalf("%d more queries were sent without a pause", len(w.replies))
		}
	}
	w.tick()
	w.tick()                          // no replies arrive
	w.follow(0, userN(30*rereadsMax)) // not cached
	if len(w.replies) != rereadsMax+1 || w.flushPaidAt > w.micros+queryCost.Microseconds() {
		t.Errorf("%d queries are in flight, want %d; the debt ends at %d", len(w.replies), rereadsMax+1, w.flushPaidAt)
	}
	w.converge()
}

// TestMessagesPerJoin counts the messages to 11 other nodes while players join, each following 20 uncached users.
func TestMessagesPerJoin(t *testing.T) {
	for perSecond, want := range map[int]float64{1: 11, 20: 6.5, 100: 1.3, 500: 0.3} {
		w, joins := newWorld(t), 10*perSecond
		w.remote = true
		answered, slowest := 0, int64(0)
		for ms := 0; answered < joins; ms++ {
			if n := ms * perSecond / 1000; ms%(1000/perSecond) == 0 && n < joins {
				users, began := make(Users, 20), w.micros
				for i := range users {
					users[i] = userN(20*n + i)
				}
				w.Follow(uint64(n), users, func([]byte, error) {
					answered, slowest = answered+1, max(slowest, w.micros-began)
				})
			}
			w.release(&w.replies)
			w.pass(time.Millisecond)
		}
		got, limit := float64(w.messages)/float64(joins), flushCostMax+5*time.Millisecond
		if perSecond == 1 {
			limit = time.Millisecond // one round trip
		}
		t.Logf("%d joins a second: %.1f messages per join, slowest %d µs", perSecond, got, slowest)
		if got > want || slowest > limit.Microseconds() {
			t.Errorf("want at most %v messages and %v", want, limit)
		}
	}
}

// TestClosedConnectionCausesNoQueries closes a connection at each stage of its follow request.
func TestClosedConnectionCausesNoQueries(t *testing.T) {
	w, ann := newWorld(t), userN(0)
	w.remote = true
	w.Follow(1, Users{ann}, func([]byte, error) {})
	w.Disconnect(1)
	if w.run(); w.messages != 0 {
		t.Errorf("a request that had not started sent %d messages", w.messages)
	}
	w.follow(2, ann)
	w.Disconnect(2)
	sent := w.messages
	if w.converge(); sent == 0 || w.messages != sent || w.Stats().Users != 0 {
		t.Errorf("%d messages, %d before the close; %+v", w.messages, sent, w.Stats())
	}
}

// TestMassDisconnectIsPaced checks that a follow is answered while many follows have yet to end, and that the memory is
// released in the end.
func TestMassDisconnectIsPaced(t *testing.T) {
	c, remaining := newCrowd(t, 2000), 0
	for conn := range uint64(2000) {
		c.Disconnect(conn)
	}
	c.Follow(2000, Users{userN(0)}, func([]byte, error) { remaining = c.follows })
	if c.run(); remaining < 40_000-unfollowsTurn-20 || c.follows != 1 {
		t.Errorf("the follow was answered with %d follows left, and %d remain", remaining, c.follows)
	}
	c.Disconnect(2000)
	if c.run(); len(c.edges.pages)+len(c.sessions.pages) != 0 {
		t.Error("the lists keep their pages")
	}
}

// TestListsMatchModel compares lists with slices, and checks that it reuses freed blocks.
func TestListsMatchModel(t *testing.T) {
	var a lists[int]
	var spans [50]span
	var want [len(spans)][]int
	r := rand.New(rand.NewPCG(1, 2))
	for step := range 5000 {
		i, n := r.IntN(len(spans)), r.IntN(1<<r.IntN(9))
		if step%500 == 0 {
			n = 5*pageElements + step
		}
		a.resize(&spans[i], n)
		for want[i] = want[i][:min(n, len(want[i]))]; len(want[i]) < n; want[i] = append(want[i], step) {
			a.list(spans[i])[len(want[i])] = step
		}
		j := r.IntN(len(spans))
		if !slices.Equal(a.list(spans[i]), want[i]) || !slices.Equal(a.list(spans[j]), want[j]) {
			t.Fatalf("step %d: list %d or %d has changed", step, i, j)
		}
	}
	if len(a.pages) > 6 {
		t.Errorf("%d pages, want at most 6", len(a.pages))
	}
}

// TestFollowRereadsStaleUser checks that a new follower does not keep an outdated status until the user's turn comes.
func TestFollowRereadsStaleUser(t *testing.T) {
	w, last := newWorld(t), userN(4*rereadsMax-1)
	for n := range 4 * rereadsMax {
		w.follow(uint64(n), userN(n))
	}
	w.set(last, 1, "a")
	w.pushes, w.remote = nil, true
	w.Recheck(grid.EverySlot())
	w.run()
	w.follow(0, last)
	w.release(&w.replies)
	if u := w.users.at(w.users.find(last)); u.stale || u.reading {
		t.Errorf("the user is still stale: %+v", u)
	}
	w.converge()
}
