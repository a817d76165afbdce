package host

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
)

// apart returns a user and a room that belong to different shards.
func apart(h *Host) (user grid.ID, room int) {
	for ; ; room++ {
		user = userOf(room)
		if h.group(grid.SlotOf(user[:])) != h.group(grid.SlotOf(roomKey(room))) {
			return user, room
		}
	}
}

// TestMessagesWaitForALeader checks that outbox messages for a shard without a leader are held, and are delivered once
// it has a leader.
func TestMessagesWaitForALeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := open(t, vfs.NewMem(), twoDispatchers)
		user, room := apart(h)
		c := newCaller(t, h)
		s := c.open(h, user, 1, false)
		synctest.Wait()

		there := h.group(grid.SlotOf(roomKey(room)))
		leadership := there.serving.Swap(nil)
		h.assignDispatcher(there, false)
		s.track(room, "")
		time.Sleep(10 * pauseMax)
		synctest.Wait()
		if n := len(present(t, h, room)); n != 0 {
			t.Fatalf("%d sessions in a room of a shard that nobody leads", n)
		}
		if d := h.group(s.slot()).dispatcher.Load(); len(d.active) != 0 || !d.waiting.Has(s.slot()) {
			t.Errorf("%d deliveries, and the slot does not wait", len(d.active))
		}

		there.serving.Store(leadership)
		h.assignDispatcher(there, true)
		synctest.Wait()
		if n := len(present(t, h, room)); n != 1 {
			t.Errorf("%d sessions in the room once its shard is led again, want 1", n)
		}
	})
}

// TestATermThatIsOverIsForgotten checks that a node delivers a shard's outbox messages only while it leads that shard.
func TestATermThatIsOverIsForgotten(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := open(t, vfs.NewMem(), nil)
		user, room := apart(h)
		s := newCaller(t, h).open(h, user, 1, false)
		synctest.Wait()
		here := h.group(s.slot())
		h.assignDispatcher(here, false)
		s.track(room, "")
		time.Sleep(time.Second)
		synctest.Wait()
		if n := len(present(t, h, room)); n != 0 {
			t.Errorf("a node that does not lead has delivered %d messages", n)
		}
		h.assignDispatcher(here, true)
		synctest.Wait()
		agree(t, h, room+1, room+1)
		if n := len(present(t, h, room)); n != 1 {
			t.Errorf("%d sessions in the room, want 1", n)
		}
	})
}

// lossyClient drops half of the dispatcher's commands before they reach the log.
type lossyClient struct {
	grid.ShardClient
	in   *inbox
	rand *rand.Rand
	lost []grid.Ref // commands dropped since the last Flush
}

func (l *lossyClient) Write(
	s grid.Slot, kind grid.Kind, id grid.RequestID, body []byte, ref grid.Ref,
) error {
	if l.rand.IntN(2) == 0 {
		return l.ShardClient.Write(s, kind, id, body, ref)
	}
	l.lost = append(l.lost, ref)
	return nil
}

func (l *lossyClient) Flush() {
	l.ShardClient.Flush()
	if len(l.lost) > 0 {
		l.in.answer(&grid.Outcomes{Refs: l.lost, Err: errUnknown})
		l.lost = nil
	}
}

// TestMessagesSurviveFailures gives the dispatcher unknown outcomes, for both executed and lost commands. It must retry
// all of them with backoff.
func TestMessagesSurviveFailures(t *testing.T) {
	for _, executed := range []bool{true, false} {
		t.Run(fmt.Sprint("executed=", executed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { testFailures(t, executed) })
		})
	}
}

func testFailures(t *testing.T, executed bool) {
	h := open(t, vfs.NewMem(), nil)
	synctest.Wait()
	e := h.dispatchers[0]
	var outcomes, changes atomic.Int32
	if executed {
		e.client.(*client).deliver = func(o *grid.Outcomes) {
			if outcomes.Add(1)%2 == 1 {
				*o = grid.Outcomes{Refs: o.Refs, Err: errUnknown}
			}
			e.in.answer(o)
		}
	} else {
		e.client = &lossyClient{ShardClient: e.client, in: &e.in, rand: rand.New(rand.NewPCG(5, 6))}
	}
	h.Listen(func(e *grid.Effects) {
		for _, push := range e.Pushes {
			if push.Kind == presence.KindChange {
				changes.Add(1)
			}
		}
	})
	const users, rooms = 20, 5
	c := newCaller(t, h)
	for u := range users {
		s := c.open(h, userOf(u), uint64(u+1), false)
		for room := range rooms {
			s.track(room, "here")
		}
	}
	time.Sleep(time.Minute)
	synctest.Wait()
	agree(t, h, users, rooms)
	if n := changes.Load(); n != users*rooms {
		t.Errorf("%d changes of presences, want %d", n, users*rooms)
	}
	if len(e.active) != 0 || e.bytes != 0 || len(e.backingOff) != 0 {
		t.Errorf("something is left: %v, %d bytes", e.active, e.bytes)
	}
	expectMetrics(t, h, map[string]int{"deliveries under_way": 0, "deliveries resting": 0, "deliveries_size_bytes": 0})
	if h.count.failedDeliveries.Load() == 0 {
		t.Error("no failed delivery was counted")
	}
}

// TestLateOutcomesOfATermCountForNothing delays the results of outbox deliveries until a new term has redelivered the
// messages. The late results must be ignored.
func TestLateOutcomesOfATermCountForNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := open(t, vfs.NewMem(), nil)
		user, room := apart(h)
		s := newCaller(t, h).open(h, user, 1, false)
		synctest.Wait()
		e, l := h.dispatchers[0], h.dispatchers[0].client.(*client)
		held := make(chan *grid.Outcomes, 100)
		hold := func(o *grid.Outcomes) { held <- o }
		l.deliver = hold
		s.track(room, "")
		synctest.Wait()
		if len(held) != 1 {
			t.Fatalf("%d outcomes are held, want one for the delivery", len(held))
		}
		here := h.group(s.slot())
		h.assignDispatcher(here, false)
		h.assignDispatcher(here, true)
		synctest.Wait()
		if len(held) != 2 {
			t.Fatalf("%d outcomes are held, want them for two deliveries", len(held))
		}
		e.in.answer(<-held)
		synctest.Wait()
		if len(held) != 1 || here.machine.Pending(nil) == nil {
			t.Error("an outcome of a term that is over was acted on")
		}
		l.deliver = e.in.answer
		e.in.answer(<-held)
		synctest.Wait()
		agree(t, h, room+1, room+1)
		if len(e.active) != 0 || e.bytes != 0 || e.sources[s.slot()].inFlight != 0 {
			t.Errorf("something is left: %v, %d bytes", e.active, e.bytes)
		}
	})
}

// TestTheDispatcherWaitsWhileAQueueIsFull checks that rejected commands are retried.
func TestTheDispatcherWaitsWhileAQueueIsFull(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := open(t, vfs.NewMem(), nil)
		user, room := apart(h)
		s := newCaller(t, h).open(h, user, 1, false)
		queue := &h.group(grid.SlotOf(roomKey(room))).queue
		queue.bytes.Add(2 * QueueBytesMax)
		s.track(room, "")
		time.Sleep(time.Minute)
		synctest.Wait()
		if got := h.dispatchers[0].sources[s.slot()].pause; got != pauseMax {
			t.Errorf("after a minute of failures the pause is %v, want %v", got, pauseMax)
		}
		queue.bytes.Add(-2 * QueueBytesMax)
		time.Sleep(pauseMax)
		synctest.Wait()
		if n := len(present(t, h, room)); n != 1 {
			t.Errorf("%d sessions in the room, want 1", n)
		}
		time.Sleep(ackDelayMax)
		synctest.Wait()
		if got := h.dispatchers[0].sources[s.slot()].pause; got != 0 {
			t.Errorf("the pause is %v after a success", got)
		}
	})
}

// TestFailuresAtOnceAreOneFailure checks that simultaneous delivery failures increase the backoff only once.
func TestFailuresAtOnceAreOneFailure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := openShards(t, vfs.NewMem(), 1, nil)
		s := newCaller(t, h).open(h, userOf(1), 1, false)
		synctest.Wait()
		h.assignDispatcher(h.Groups()[0], false)
		const rooms = 20
		for room := range rooms {
			s.track(room, "")
		}
		queue := &h.Groups()[0].queue
		queue.bytes.Add(2 * QueueBytesMax)
		h.assignDispatcher(h.Groups()[0], true)
		synctest.Wait()
		d := h.dispatchers[0]
		if got := d.sources[s.slot()].pause; got != pauseMin || len(d.backingOff) < rooms/2 {
			t.Errorf("after %d failures at once the pause is %v, want %v", len(d.backingOff), got, pauseMin)
		}
		queue.bytes.Add(-2 * QueueBytesMax)
		h.dispatchers[0].in.kick() // orders the reads above before the dispatcher's next writes
		time.Sleep(pauseMin)
		synctest.Wait()
		agree(t, h, 2, rooms)
	})
}

// watchedClient records the peak number and size of outbox deliveries in flight.
type watchedClient struct {
	grid.ShardClient
	e             *dispatcher
	active, bytes int // peak values
}

func (l *watchedClient) Write(
	s grid.Slot, kind grid.Kind, id grid.RequestID, body []byte, ref grid.Ref,
) error {
	l.active, l.bytes = max(l.active, len(l.e.active)), max(l.bytes, l.e.bytes)
	return l.ShardClient.Write(s, kind, id, body, ref)
}

// TestCrowdsOfMessagesAreBounded checks that a large outbox backlog respects the in-flight limits.
func TestCrowdsOfMessagesAreBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := openShards(t, vfs.NewMem(), 1, nil)
		synctest.Wait()
		watched := &watchedClient{ShardClient: h.dispatchers[0].client, e: h.dispatchers[0]}
		h.dispatchers[0].client = watched
		h.assignDispatcher(h.Groups()[0], false)
		const users, rooms = 60, session.StreamsMax
		c := newCaller(t, h)
		status := strings.Repeat("s", 512) // the longest status allowed at feature level 1
		for u := range users {
			s := c.open(h, userOf(u), uint64(u+1), false)
			for room := range rooms {
				s.track(room, status)
			}
		}
		if z := h.Sizes()[0]; z.Outbox.Count < users*rooms || z.OldestOutbox == 0 {
			t.Errorf("all messages wait, and the slots say %+v", z)
		}
		h.assignDispatcher(h.Groups()[0], true)
		synctest.Wait()
		agree(t, h, users, rooms)
		if watched.active > deliveriesMax || watched.bytes > deliveryBytesMax+(8<<10) {
			t.Errorf("%d deliveries of %d bytes were under way", watched.active, watched.bytes)
		}
		if watched.bytes < deliveryBytesMax/2 {
			t.Errorf("only %d bytes were ever under way: there is nothing to be seen", watched.bytes)
		}
	})
}

// TestAStartSweepsTheSessionsOfTheOneBefore checks that old sessions are detached before the node is ready, can resume
// during the grace period, and expire after it.
func TestAStartSweepsTheSessionsOfTheOneBefore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const users, rooms, grace = 10, 3, 5 * time.Second
		fs := vfs.NewCrashableMem()
		h := open(t, fs, nil)
		c := newCaller(t, h)
		for u := range users {
			c.open(h, userOf(u), uint64(u+1), false).track(u%rooms, "")
		}
		synctest.Wait()
		h = open(t, fs.CrashClone(vfs.CrashCloneCfg{}), func(o *Options) { o.SessionGrace = grace })
		for u := range users {
			for _, s := range sessionsOf(t, h, userOf(u)) {
				if s.Attached {
					t.Errorf("session %d of the incarnation before seems to be connected", s.ID)
				}
			}
		}
		agree(t, h, users, rooms) // detached sessions are still members of their rooms
		c = newCaller(t, h)
		for u := 0; u < users; u += 2 {
			s := &testSession{caller: c, user: userOf(u), origin: h.Origin(), conn: uint64(u + 1)}
			r := session.ResumeRequest{User: s.user, Session: sessionsOf(t, h, s.user)[0].ID,
				Origin: s.origin, Conn: s.conn, Secret: session.Secret{1}, Next: session.Secret{2}}
			c.must(s.slot(), session.KindResume, body(r.Fields(), r.Append))
		}
		time.Sleep(grace + dueEvery)
		synctest.Wait()
		agree(t, h, users, rooms)
		for u := range users {
			if got, want := len(sessionsOf(t, h, userOf(u))), 1-u%2; got != want {
				t.Errorf("user %d has %d sessions behind the grace, want %d", u, got, want)
			}
		}
	})
}

// TestASweepIsRepeatedUntilItIsCommitted checks that the cleanup of a dead node's sessions is retried, and that this
// node is not ready until it succeeds.
func TestASweepIsRepeatedUntilItIsCommitted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := open(t, vfs.NewMem(), nil)
		synctest.Wait()
		g := h.Groups()[0]
		g.swept.Store(false)
		g.queue.bytes.Add(2 * QueueBytesMax)
		h.SetFences(grid.Fences{h.Origin(), grid.OriginOf(2, 7)})
		time.Sleep(10 * pauseMax)
		synctest.Wait()
		if h.leads() {
			t.Error("a node is ready whose sweep was refused by a full queue")
		}
		g.queue.bytes.Add(-2 * QueueBytesMax)
		time.Sleep(pauseMax)
		synctest.Wait()
		if !h.leads() {
			t.Error("the sweep was given up")
		}
		if f := g.machine.Fences(); !f.Dead(grid.OriginOf(2, 6)) || f.Dead(grid.OriginOf(2, 7)) {
			t.Errorf("the fences are %v", f)
		}
	})
}

// TestWhatIsDueSoonWakesTheDispatcher checks that a newly set slot timer fires on time. The session joins no streams,
// because their outbox messages would wake the dispatcher and hide a failure.
func TestWhatIsDueSoonWakesTheDispatcher(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := open(t, vfs.NewMem(), nil)
		c := newCaller(t, h)
		c.open(h, userOf(1), 1, true)
		synctest.Wait()
		r := session.DetachRequest{User: userOf(1), Origin: h.Origin(), Conn: 1, Grace: dueEvery.Microseconds()}
		c.must(grid.SlotOf(r.User[:]), session.KindDetach, body(r.Fields(), r.Append))
		time.Sleep(2 * dueEvery)
		if synctest.Wait(); len(sessionsOf(t, h, userOf(1))) > 0 {
			t.Error("the session has outlived its grace")
		}
	})
}

// TestWhatIsDueIsDoneToTheEnd detaches more sessions than one timer command can expire. All must end soon after their
// grace period, and none before.
func TestWhatIsDueIsDoneToTheEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := open(t, vfs.NewMem(), nil)
		c := newCaller(t, h)
		const sessions, grace = 5 * session.TickMax, 10 * time.Second
		for i := range sessions {
			c.open(h, userOf(1), uint64(i+1), true).track(i%3, "")
		}
		for i := range sessions {
			r := session.DetachRequest{User: userOf(1), Origin: h.Origin(), Conn: uint64(i + 1),
				Grace: grace.Microseconds()}
			at := grid.SlotOf(r.User[:])
			c.must(at, session.KindDetach, body(r.Fields(), r.Append))
		}
		time.Sleep(grace - 2*dueEvery)
		synctest.Wait()
		if n := len(present(t, h, 0)) + len(present(t, h, 1)) + len(present(t, h, 2)); n != sessions {
			t.Errorf("%d sessions are present within their grace, want %d", n, sessions)
		}
		time.Sleep(4 * dueEvery)
		synctest.Wait()
		if left := sessionsOf(t, h, userOf(1)); len(left) > 0 {
			t.Errorf("%d sessions and more outlived their grace", len(left))
		}
		agree(t, h, 2, 3)
	})
}

// TestAcknowledgementsShareEntries checks that an acknowledgement takes no log entry of its own while other commands
// follow, and that it never delays the next message between the same slots.
func TestAcknowledgementsShareEntries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := open(t, vfs.NewMem(), nil)
		user, room := apart(h)
		s := newCaller(t, h).open(h, user, 1, false)
		synctest.Wait()
		entries := func() uint64 { return new(h.count.entryCommands.Read()).Count() }
		began, before := time.Now(), entries()
		for i := range 10 {
			s.track(room, fmt.Sprint(i))
			synctest.Wait()
		}
		if n := entries() - before; n != 20 {
			t.Errorf("%d entries for ten updates, want one in the user's shard and one in the room's for each", n)
		}
		for i := range 100 { // most of these find a delivery in flight
			s.track(room, fmt.Sprint("status ", i))
		}
		synctest.Wait()
		if got := present(t, h, room)[0].Status; got != "status 99" || time.Since(began) >= ackDelayMax {
			t.Errorf("the status is %q after %v", got, time.Since(began))
		}
		agree(t, h, room+1, room+1)
	})
}
