package session

import (
	"bytes"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
)

// stream is a minimal model of a stream in another slot. It has room for only a few members.
type stream struct {
	key     string
	members map[grid.SessionID]grid.Origin
	others  int // number of members that belong to other users
	queue   []outgoing
}

type outgoing struct {
	kind grid.Kind
	body []byte
}

const membersMax = 2

// deliver applies the first message in the stream's queue. If the stream rejects a join, deliver returns the
// DroppedRequest to send to the user's slot.
func (s *stream) deliver(t *rapid.T) (back []outgoing) {
	next := s.queue[0]
	s.queue = s.queue[1:]
	in := pack.NewCursor(next.body)
	if next.kind == presence.KindLeave {
		var r presence.LeaveRequest
		if err := r.Decode(&in, in.Array()); err != nil {
			t.Fatal(err)
		}
		delete(s.members, r.Session)
		return nil
	}
	var r presence.EnterRequest
	if err := r.Decode(&in, in.Array()); err != nil {
		t.Fatal(err)
	}
	_, known := s.members[r.Session]
	switch {
	case !known && !r.HasStatus:
	case !known && len(s.members)+s.others >= membersMax:
		d := presence.DroppedRequest{User: r.User, Session: r.Session, Key: r.Key,
			Code: fault.ResourceExhausted, Message: "full"}
		return []outgoing{{presence.KindDropped, bodyOf(&d)}}
	default:
		s.members[r.Session] = r.Origin
	}
	return nil
}

// far simulates one user's sessions, and the streams in other slots that those sessions join.
type far struct {
	*world
	user    grid.ID
	conn    uint64
	streams []*stream
	back    []outgoing // rejected joins that are in flight to the user's slot
}

// TestStreamsAgreeInTheEnd has sessions join and leave streams, change gateways and end, while messages between slots
// are delayed. Once all messages are delivered, streams and sessions must agree on membership and gateways.
func TestStreamsAgreeInTheEnd(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		f := &far{world: newWorld(), user: alice}
		for _, name := range []string{"a", "b", "c"} {
			f.streams = append(f.streams, &stream{key: room(name), members: map[grid.SessionID]grid.Origin{}})
		}
		f.post = func(kind grid.Kind, body []byte) {
			for _, s := range f.streams { // find the target stream; every message starts with its key
				if bytes.HasPrefix(body[1:], pack.AppendBytes(nil, []byte(s.key))) {
					s.queue = append(s.queue, outgoing{kind, bytes.Clone(body)})
				}
			}
		}
		for range rapid.IntRange(1, 150).Draw(t, "steps") {
			f.step(t)
		}
		f.settle(t)
		f.compare(t)
	})
}

func (f *far) step(t *rapid.T) {
	s := f.streams[rapid.IntRange(0, len(f.streams)-1).Draw(t, "stream")]
	all := f.list(f.user)
	what := rapid.IntRange(0, 19).Draw(t, "step")
	if len(all) < 2 || what == 0 && len(all) < 5 {
		f.conn++
		f.open(t, OpenRequest{User: f.user, Origin: gateway, Conn: f.conn})
		return
	}
	e, _ := f.find(&f.user, all[rapid.IntRange(0, len(all)-1).Draw(t, "session")].ID)
	c := caller(f.user, e.id, e.origin, e.conn)
	switch {
	case what < 7 && e.ends == 0:
		f.track(t, c, s.key, rapid.SampledFrom([]string{"", "x"}).Draw(t, "status"))
	case what < 9 && e.ends == 0:
		_, err := ask(f.world, c, KindUntrack, &UntrackRequest{s.key}, DecodeTrackReply)
		want(t, "untrack", err, fault.OK)
	case what == 9 && e.ends == 0:
		_, err := ask(f.world, c, KindEnd, &EndRequest{}, DecodeEndReply)
		want(t, "end", err, fault.OK)
	case what == 10:
		_, err := f.do(KindDetach, bodyOf(&DetachRequest{f.user, e.origin, e.conn, 3, false}))
		want(t, "detach", err, fault.OK)
	case what == 11:
		f.tick(t, f.stamp)
	case what == 12:
		f.conn++
		to := origin(rapid.IntRange(1, 2).Draw(t, "node"), 1)
		_, err := f.do(KindResume, bodyOf(&ResumeRequest{User: f.user, Session: e.id, Origin: to, Conn: f.conn,
			Secret: e.secret, Next: e.secret}))
		want(t, "resume", err, fault.OK)
	case what == 13:
		s.others = rapid.IntRange(0, membersMax-len(s.members)).Draw(t, "others")
	case what == 14:
		f.moveByServer(t, s.key, e)
	case what < 18 && len(s.queue) > 0:
		f.back = append(f.back, s.deliver(t)...)
	case len(f.back) > 0:
		f.drop(t)
	}
}

// moveByServer adds sessions to a stream or removes them, as a backend.
func (f *far) moveByServer(t *rapid.T, key string, e entry) {
	c := caller(person(9), 1, gateway, 1)
	c.Server = true
	id := rapid.SampledFrom([]grid.SessionID{0, e.id}).Draw(t, "whose")
	var err error
	if rapid.Bool().Draw(t, "joins") {
		_, err = ask(f.world, c, KindJoin, &JoinRequest{f.user, id, key, "", false}, DecodeJoinReply)
	} else {
		_, err = ask(f.world, c, KindLeave, &LeaveRequest{f.user, id, key}, DecodeJoinReply)
	}
	want(t, "move", err, fault.OK)
}

// drop delivers the oldest pending join rejection to the user's slot.
func (f *far) drop(t *rapid.T) {
	_, err := f.do(f.back[0].kind, f.back[0].body)
	want(t, "dropped", err, fault.OK)
	f.back = f.back[1:]
}

// settle delivers messages until none are in flight.
func (f *far) settle(t *rapid.T) {
	for quiet := false; !quiet; {
		quiet = len(f.back) == 0
		for len(f.back) > 0 {
			f.drop(t)
		}
		for _, s := range f.streams {
			for ; len(s.queue) > 0; quiet = false {
				f.back = append(f.back, s.deliver(t)...)
			}
		}
	}
}

func (f *far) compare(t *rapid.T) {
	for _, s := range f.streams {
		for _, x := range f.list(f.user) {
			e, _ := f.find(&f.user, x.ID)
			at, there := s.members[e.id]
			if on := slices.Contains(x.Keys, s.key); on != there || on && at != e.origin {
				t.Fatalf("session %d is on %q: %v, there: %v, at %d of %d", e.id, s.key, on, there, at, e.origin)
			}
			delete(s.members, e.id)
		}
		if len(s.members) > 0 {
			t.Fatalf("%v have ended, and are on %q", s.members, s.key)
		}
	}
}
