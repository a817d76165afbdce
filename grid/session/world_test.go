package session

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math"
	"slices"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
)

const second = 1_000_000

// person returns the id of test user i.
func person(i int) (id grid.ID) {
	binary.BigEndian.PutUint64(id[:], uint64(i+1)*0x9e3779b97f4a7c15)
	binary.BigEndian.PutUint64(id[8:], uint64(i))
	return id
}

// secret returns a distinct resume secret for each i.
func secret(i int) Secret { return SecretOf([]byte{byte(i >> 8), byte(i)}) }

func room(name string) string { return string(grid.AppendKey(nil, grid.StreamRoom, name)) }

// origin returns the gateway id for one incarnation (run) of a node.
func origin(node, incarnation int) grid.Origin {
	return grid.OriginOf(uint32(node), uint64(incarnation))
}

// message is implemented by all commands and queries.
type message interface {
	Append(b []byte) []byte
	Fields() int
}

func bodyOf(r message) []byte { return r.Append(pack.AppendArray(nil, r.Fields())) }

// world wraps a Sessions and records the outbox messages and pushes of each command.
type world struct {
	*Sessions
	stamp  int64
	level  uint64 // the feature level, if it is above 2
	fences grid.Fences
	sent   []string     // outbox messages sent by the last command
	last   []byte       // body of the last outbox message
	pushes grid.Effects // pushes sent by the last command
	// post is an optional callback that also receives each outbox message.
	post  func(kind grid.Kind, body []byte)
	users called // the users' names, or nil to run without accounts
	// shadowed is the set of shadow-banned users.
	shadowed map[grid.ID]bool
	since    map[grid.ID]int64
}

// called maps users to their names. Users without an entry have no account.
type called map[grid.ID]grid.Names

func (c called) Enter(id grid.ID, _ bool) (grid.ID, grid.Names, error) { return id, c[id], nil }

func (c called) Names(user grid.ID) grid.Names { return c[user] }

func (called) MutedUntil(grid.ID) int64 { return 0 }
func (called) Seen(*grid.Turn, grid.ID) {}

// accounts is a fake account store that implements grid.Users.
type accounts struct {
	called
	since    map[grid.ID]int64 // when each user's logins were last revoked
	shadowed map[grid.ID]bool
}

func (a accounts) Accepts(user grid.ID, g grid.Grant) bool {
	switch {
	case g.Identity != grid.ID{}:
		return g.Identity == user
	case g.Opened != 0:
		return g.Opened >= a.since[user]
	}
	return int64(g.Version) == a.since[user]
}
func (a accounts) Shadowed(user grid.ID) bool           { return a.shadowed[user] }
func (a accounts) EndLogins(user grid.ID, before int64) { a.since[user] = before }

func newWorld() *world {
	return &world{Sessions: New(), stamp: 1_700_000_000 * second, since: map[grid.ID]int64{},
		shadowed: map[grid.ID]bool{}}
}

const here grid.Slot = 7

func sentTo(to grid.Slot, kind grid.Kind, body []byte) string {
	return fmt.Sprintf("%d %#04x %x", to, uint16(kind), body)
}

func enters(
	key string, id grid.SessionID, user grid.ID, o grid.Origin, conn uint64, status string, names grid.Names,
) string {
	r := presence.EnterRequest{Key: []byte(key), Session: id, User: user, Origin: o, Conn: conn,
		Status: []byte(status), HasStatus: status != rebound, Hidden: status == hidden, Names: names}
	return sentTo(grid.SlotOf(key), presence.KindEnter, bodyOf(&r))
}

// Special status values for building an expected EnterRequest. The first means that the request has no status, and the
// second that the presence is hidden.
const rebound, hidden = "\x00", "\x01"

func leaves(key string, id grid.SessionID) string {
	r := presence.LeaveRequest{Key: []byte(key), Session: id}
	return sentTo(grid.SlotOf(key), presence.KindLeave, bodyOf(&r))
}

func (w *world) Send(to grid.Slot, kind grid.Kind, body []byte) {
	w.sent, w.last = append(w.sent, sentTo(to, kind, body)), bytes.Clone(body)
	if w.post != nil {
		w.post(kind, body)
	}
}

// turn returns the grid.Turn for the next command. It advances the logical time and clears the recorded outbox messages
// and pushes.
func (w *world) turn() *grid.Turn {
	w.stamp++
	w.sent = nil
	w.pushes.Reset()
	t := &grid.Turn{Slot: here, Stamp: w.stamp, Fences: w.fences, Outbox: w, Effects: &w.pushes,
		FeatureLevel: max(2, w.level)}
	if w.users != nil {
		t.Users = accounts{w.users, w.since, w.shadowed}
	}
	return t
}

// pushed returns the pushes sent by the last command, in order.
func (w *world) pushed() (out []string) {
	for _, h := range w.pushes.Pushes {
		out = append(out, pushOf(h.To, h.Kind, w.pushes.Of(h.Body)))
	}
	return out
}

func pushOf(to grid.Address, kind grid.Kind, body []byte) string {
	return fmt.Sprintf("%d/%d/%d %#04x %x", to.Session, to.Origin, to.Conn, uint16(kind), body)
}

func endedPush(id grid.SessionID, o grid.Origin, conn uint64, why Reason) string {
	return pushOf(grid.Address{Session: id, Origin: o, Conn: conn}, KindEnded, []byte{0x91, byte(why)})
}

// do applies a command. It panics if a failed command produced a reply, outbox message or push.
func (w *world) do(kind grid.Kind, body []byte) ([]byte, error) {
	out, err := w.Apply(w.turn(), kind, body, []byte("before"))
	clear(body) // Apply must not retain the body
	if !bytes.HasPrefix(out, []byte("before")) {
		panic("what stood in front of the reply is gone")
	}
	if err != nil && (len(out) != 6 || len(w.sent) > 0 || len(w.pushes.Pushes) > 0) {
		panic(fmt.Sprintf("%v, and %q, %q, %q", err, out, w.sent, w.pushed()))
	}
	return out[6:], err
}

// ask prepares a request of a caller, executes it, and decodes the reply.
func ask[R any](w *world, c *grid.Caller, kind grid.Kind, r message,
	decode func(*pack.Cursor) (R, error)) (reply R, err error) {
	_, body, err := prepare(c, kind, r)
	if err != nil {
		return reply, err
	}
	var out []byte
	if kind == KindList {
		out, err = w.Query(kind, body, nil)
	} else {
		out, err = w.do(kind, body)
	}
	if err != nil {
		return reply, err
	}
	return gridtest.Whole(out, decode), nil
}

// prepare converts a client's request to a routing key and a command body, as a gateway does.
func prepare(c *grid.Caller, kind grid.Kind, r message) (key, body []byte, err error) {
	for _, op := range Ops() {
		if op.Kind == kind {
			in := pack.NewCursor(r.Append(nil))
			return op.Accept(c, &in, r.Fields(), nil)
		}
	}
	panic("no such kind")
}

// caller returns the Caller for a session's connection.
func caller(user grid.ID, id grid.SessionID, o grid.Origin, conn uint64) *grid.Caller {
	return &grid.Caller{User: user, Session: id, Origin: o, Conn: conn}
}

// open opens a session or fails the test.
func (w *world) open(t rapid.TB, r OpenRequest) grid.SessionID {
	t.Helper()
	if r.Secret == (Secret{}) {
		r.Secret = secret(1000) // a session needs a secret to be resumable
	}
	out, err := w.do(KindOpen, bodyOf(&r))
	if err != nil {
		t.Fatal(err)
	}
	return gridtest.Whole(out, DecodeOpenReply).Session
}

// track puts a session on a stream or fails the test.
func (w *world) track(t rapid.TB, c *grid.Caller, key, status string) {
	t.Helper()
	if _, err := ask(w, c, KindTrack, &TrackRequest{key, status, false}, DecodeTrackReply); err != nil {
		t.Fatal(err)
	}
}

// list returns all sessions of a user, page by page.
func (w *world) list(user grid.ID) (all []Session) {
	c := grid.Caller{Server: true}
	for r := (ListRequest{User: user}); ; r.After = all[len(all)-1].ID {
		page, err := ask(w, &c, KindList, &r, DecodeListReply)
		if err != nil {
			panic(err)
		}
		if all = append(all, page.Sessions...); len(page.Sessions) < ListMax {
			return all
		}
	}
}

// tick calls Tick until no work is due at the given logical time. It returns the number of calls, and the outbox
// messages and pushes that they produced.
func (w *world) tick(t rapid.TB, at int64) (turns int, sent, pushed []string) {
	t.Helper()
	for w.stamp = max(w.stamp, at); w.Due() <= w.stamp; turns++ {
		before := w.Sessions.spent.byUser.Len() + w.rows.Len()
		w.Tick(w.turn())
		if did := before - w.rows.Len() - w.Sessions.spent.byUser.Len(); did < 1 || did+len(w.sent) > TickMax {
			t.Fatalf("one tick let %d sessions and tokens go, and sent %d messages", did, len(w.sent))
		}
		sent, pushed = append(sent, w.sent...), append(pushed, w.pushed()...)
	}
	return turns, sent, pushed
}

// checkIndexes verifies that the expiry indexes match the stored sessions and used refresh tokens.
func checkIndexes(t rapid.TB, s *Sessions) {
	t.Helper()
	detached, due := 0, int64(math.MaxInt64)
	attached := map[grid.Origin]int{}
	s.ascend(new(grid.ID), 0, func(e entry) bool {
		if e.ends == 0 {
			attached[e.origin]++
		} else {
			detached++
			due = min(due, e.ends)
			if _, ok := s.waiting.of.Get(e.deadline()); !ok {
				t.Fatalf("session %d does not wait for its end", e.id)
			}
		}
		return true
	})
	if len(s.gateways) != len(attached) ||
		slices.ContainsFunc(s.gateways, func(g gatewayCount) bool { return g.attached != attached[g.origin] }) {
		t.Fatalf("the counts per gateway are %v, want %v", s.gateways, attached)
	}
	users, last := 0, token{}
	s.spent.byUser.Scan(func(x token) bool {
		if x.user != last.user {
			users++
			due = min(due, x.until)
			if _, ok := s.spent.firsts.of.Get(first{x.until, x.user}); !ok {
				t.Fatalf("the first token of user %v does not wait for its end", x.user)
			}
		}
		last = x
		return true
	})
	if s.waiting.Len() != detached || s.spent.firsts.Len() != users || s.Due() != due {
		t.Fatalf("%d wait of %d detached, %d first tokens of %d users, due at %d, not %d",
			s.waiting.Len(), detached, s.spent.firsts.Len(), users, s.Due(), due)
	}
}

func want(t rapid.TB, what string, err error, code fault.Code) {
	t.Helper()
	if fault.CodeOf(err) != code {
		t.Fatalf("%s: %v, want %v", what, err, code)
	}
}
