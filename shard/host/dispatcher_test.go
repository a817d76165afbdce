package host

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/striped"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
)

// testSession is a session, as its gateway sees it.
type testSession struct {
	*caller
	user   grid.ID
	id     grid.SessionID
	origin grid.Origin
	conn   uint64
}

func userOf(n int) (id grid.ID) {
	binary.BigEndian.PutUint64(id[8:], uint64(n+1))
	return id
}

func roomKey(n int) string {
	return string(grid.AppendKey(nil, grid.StreamRoom, fmt.Sprint("room-", n)))
}

// do writes a command without a request ID and waits for its outcome.
func (c *caller) do(s grid.Slot, kind grid.Kind, body []byte) reply {
	c.t.Helper()
	if err := c.client.Write(s, kind, grid.RequestID{}, body, grid.Ref{}); err != nil {
		c.t.Fatal(err)
	}
	c.client.Flush()
	return <-c.in
}

// must writes a command and returns its reply, failing the test on any error.
func (c *caller) must(s grid.Slot, kind grid.Kind, body []byte) *pack.Cursor {
	c.t.Helper()
	r := c.do(s, kind, body)
	if r.err != nil || r.status != fault.OK {
		c.t.Fatalf("command %#x: %v, %v", kind, r.err, r.status)
	}
	in := pack.NewCursor(r.body)
	return &in
}

// open opens a session on this node with the given connection number.
func (c *caller) open(h *Host, user grid.ID, conn uint64, server bool) *testSession {
	c.t.Helper()
	s := &testSession{caller: c, user: user, origin: h.Origin(), conn: conn}
	r := session.OpenRequest{User: user, Origin: s.origin, Conn: conn, Secret: session.Secret{1}, Server: server}
	reply, err := session.DecodeOpenReply(c.must(s.slot(), session.KindOpen, body(r.Fields(), r.Append)))
	if err != nil {
		c.t.Fatal(err)
	}
	s.id = reply.Session
	return s
}

func (s *testSession) slot() grid.Slot { return grid.SlotOf(s.user[:]) }

// prepared converts a client request from this session into a command body.
func (s *testSession) prepared(kind grid.Kind, n int, add func([]byte) []byte) []byte {
	s.t.Helper()
	who := grid.Caller{User: s.user, Session: s.id, Origin: s.origin, Conn: s.conn}
	in := pack.NewCursor(add(nil))
	for _, op := range session.Ops() {
		if op.Kind == kind {
			_, b, err := op.Prepare(&who, &in, n, nil)
			if err != nil {
				s.t.Fatal(err)
			}
			return b
		}
	}
	panic("no such operation")
}

func (s *testSession) trackBody(room int, status string) []byte {
	r := session.TrackRequest{Key: roomKey(room), Status: status}
	return s.prepared(session.KindTrack, r.Fields(), r.Append)
}

func (s *testSession) untrackBody(room int) []byte {
	r := session.UntrackRequest{Key: roomKey(room)}
	return s.prepared(session.KindUntrack, r.Fields(), r.Append)
}

func (s *testSession) track(room int, status string) {
	s.t.Helper()
	s.must(s.slot(), session.KindTrack, s.trackBody(room, status))
}

// sessionsOf returns a user's sessions, as the user's slot has them.
func sessionsOf(t testing.TB, h *Host, user grid.ID) []session.Session {
	t.Helper()
	r := session.ListRequest{User: user}
	at := grid.SlotOf(user[:])
	b, err := h.group(at).machine.Query(at, session.KindList, body(r.Fields(), r.Append), nil)
	if err != nil {
		t.Fatal(err)
	}
	in := pack.NewCursor(b)
	reply, err := session.DecodeListReply(&in)
	if err != nil {
		t.Fatal(err)
	}
	return reply.Sessions
}

// present returns a room's members according to the room's slot.
func present(t testing.TB, h *Host, room int) (members []presence.Member) {
	t.Helper()
	key := roomKey(room)
	at := grid.SlotOf(key)
	for after := grid.SessionID(0); ; {
		r := presence.ListRequest{Key: []byte(key), After: after, Limit: presence.PageMembersMax}
		in := pack.NewCursor(r.Append(nil))
		_, b, err := presence.Ops()[0].Prepare(nil, &in, r.Fields(), nil)
		if err != nil {
			t.Fatal(err)
		}
		if b, err = h.group(at).machine.Query(at, presence.KindList, b, nil); err != nil {
			t.Fatal(err)
		}
		in = pack.NewCursor(b)
		page, err := presence.DecodeListReply(&in)
		if err != nil {
			t.Fatal(err)
		}
		members = append(members, page.Members...)
		if after = page.Next; after == 0 {
			return members
		}
	}
}

// agree checks that streams and sessions agree on all presences, and that all outboxes are empty.
func agree(t testing.TB, h *Host, users, rooms int) {
	t.Helper()
	awaitAcks()
	for _, g := range h.Groups() {
		if pending := g.machine.Pending(nil); len(pending) > 0 {
			t.Errorf("shard %d: slots %v still have pending work", g.number, pending)
		}
	}
	want := make(map[string][]grid.SessionID)
	for u := range users {
		for _, s := range sessionsOf(t, h, userOf(u)) {
			for _, key := range s.Keys {
				want[key] = append(want[key], s.ID)
			}
		}
	}
	for r := range rooms {
		var got []grid.SessionID
		for _, m := range present(t, h, r) {
			got = append(got, m.Session)
		}
		slices.Sort(want[roomKey(r)])
		if !slices.Equal(got, want[roomKey(r)]) {
			t.Errorf("room %d has the sessions %v, and %v say that they are there", r, got, want[roomKey(r)])
		}
	}
}

// TestMessagesAreDeliveredToWhereverTheyBelong joins rooms on two shards and checks that each join produces exactly one
// push.
func TestMessagesAreDeliveredToWhereverTheyBelong(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := open(t, vfs.NewMem(), twoDispatchers)
		entered := make(chan grid.SessionID, 1<<12)
		h.Listen(func(e *grid.Effects) {
			for _, push := range e.Pushes {
				if push.Kind == presence.KindEntered {
					entered <- push.To.Session
				}
			}
		})
		const users, rooms, each = 60, 40, 7
		c := newCaller(t, h)
		var players []*testSession
		for u := range users {
			s := c.open(h, userOf(u), uint64(u+1), false)
			players = append(players, s)
			for i := range each {
				s.track((u*3+i)%rooms, "here")
			}
		}
		synctest.Wait()
		agree(t, h, users, rooms)
		count := make(map[grid.SessionID]int)
		for len(entered) > 0 {
			count[<-entered]++
		}
		for _, s := range players {
			if count[s.id] != each {
				t.Errorf("session %d got %d pushes that it entered a room, want %d", s.id, count[s.id], each)
			}
		}
		for i, d := range h.dispatchers {
			if len(d.active) != 0 || d.bytes != 0 || d.serial == 0 {
				t.Errorf("dispatcher %d made %d deliveries, and has %d with %d bytes left",
					i, d.serial, len(d.active), d.bytes)
			}
		}
	})
}

func twoDispatchers(o *Options) { o.Cores = 2 * striped.Cores }

// TestMessagesSurviveCrashes cuts a busy node's power at a random sync. After the restart, sessions and rooms must
// agree on membership.
func TestMessagesSurviveCrashes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const users, rooms = 20, 12
		r := rand.New(rand.NewPCG(1, 2))
		disk := vfs.NewCrashableMem()
		for life := range 30 {
			spy := &syncSpy{FS: disk, mem: disk, left: 1 + r.IntN(150)}
			h := open(t, spy, func(o *Options) {
				twoDispatchers(o)
				o.LogBytesMax = 4 << 10 // small enough to trigger snapshots
				o.SessionGrace = time.Hour
			})
			synctest.Wait()
			agree(t, h, users, rooms)
			wander(t, r, h, users, rooms)
			if life%4 == 0 {
				synctest.Wait()
				agree(t, h, users, rooms)
			}
			if err := h.Close(); err != nil {
				t.Fatal(err)
			}
			if spy.clones == nil {
				spy.clones = append(spy.clones, disk.CrashClone(vfs.CrashCloneCfg{}))
			}
			disk = spy.clones[0]
		}
	})
}

// wander opens new sessions or resumes detached ones, and makes them join and leave rooms. It returns with the last
// commands still in flight.
func wander(t *testing.T, r *rand.Rand, h *Host, users, rooms int) {
	for u := range users {
		c := newCaller(t, h)
		s := &testSession{caller: c, user: userOf(u), origin: h.Origin(), conn: uint64(u + 1)}
		if all := sessionsOf(t, h, s.user); len(all) > 0 {
			s.id = all[0].ID
			q := session.ResumeRequest{User: s.user, Session: s.id, Origin: s.origin, Conn: s.conn,
				Secret: session.Secret{1}, Next: session.Secret{1}}
			c.must(s.slot(), session.KindResume, body(q.Fields(), q.Append))
		} else {
			s = c.open(h, s.user, s.conn, false)
		}
		for range r.IntN(6) {
			kind, b := session.KindTrack, s.trackBody(r.IntN(rooms), fmt.Sprint(r.IntN(9)))
			if r.IntN(2) == 0 {
				kind, b = session.KindUntrack, s.untrackBody(r.IntN(rooms))
			}
			if err := c.client.Write(s.slot(), kind, grid.RequestID{}, b, grid.Ref{}); err != nil {
				t.Fatal(err)
			}
			c.client.Flush()
			if r.IntN(3) > 0 {
				<-c.in
			}
		}
	}
}

// awaitAcks waits until deferred acknowledgements have been applied.
func awaitAcks() {
	time.Sleep(ackDelayMax)
	synctest.Wait()
}
