package follow

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/striped"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
)

// view maps a user's visible sessions to their statuses.
type view map[grid.SessionID]string

// world runs a Tracker against real presence state. The test decides when pushes and replies arrive.
type world struct {
	*Tracker
	*partition       // the first
	grid.ShardClient // nil, so that a write panics
	t                testing.TB

	streams           *presence.Streams
	stamp, micros     int64
	remote, congested bool
	formerSlot        bool // changes come from the slots that had the statuses below grid.StatusLevel
	timers            []timer
	unsent            []func()           // replies to the queries that wait for Flush
	nodes             map[grid.Slot]bool // the nodes that these queries go to
	messages          int                // messages sent to other nodes
	pushes, replies   []func()           // messages on their way to the tracker
	lists, events     int                // numbers of KindStampedList queries and of events

	views map[uint64]map[grid.ID]view // the statuses that each connection has been shown
}

type timer struct {
	at int64
	f  func()
}

func newWorld(t testing.TB) *world { return newPartitionedWorld(t, 1) }

func newPartitionedWorld(t testing.TB, partitions int) *world {
	w := &world{t: t, streams: presence.New(), views: map[uint64]map[grid.ID]view{}, nodes: map[grid.Slot]bool{}}
	open := func(deliver grid.Deliver) grid.ShardClient { return client{w, deliver} }
	w.Tracker = New(open, w, partitions*striped.Cores, w)
	w.partition = w.partitions[0]
	return w
}

// client is a partition's shard client.
type client struct {
	*world
	deliver grid.Deliver
}

func userN(n int) grid.ID { return grid.ID{1, byte(n), byte(n >> 8), byte(n >> 16)} }

func (w *world) Micros() int64   { return w.micros }
func (w *world) Congested() bool { return w.congested }

func (w *world) Flush() {
	w.replies, w.unsent, w.messages = append(w.replies, w.unsent...), nil, w.messages+len(w.nodes)
	clear(w.nodes)
}

func (w *world) AfterFunc(d time.Duration, f func()) clock.Timer {
	w.timers = append(w.timers, timer{w.micros + d.Microseconds(), f})
	return nil
}

func (w *world) answer(kind grid.Kind, body, out []byte) ([]byte, error) {
	if kind == presence.KindStampedList {
		w.lists, kind = w.lists+1, presence.KindList
	}
	return w.streams.Query(kind, body, pack.AppendInt(pack.AppendArray(out, 2), w.stamp))
}

func (w *world) Read(_ grid.Slot, _ grid.Level, kind grid.Kind, body, out []byte) ([]byte, error) {
	if w.remote {
		return out, grid.ErrRemote
	}
	return w.answer(kind, body, out)
}

// Ask computes the reply now, and Flush queues it for later delivery. If w.congested is set at delivery, an error
// is delivered instead.
func (w client) Ask(s grid.Slot, _ grid.Level, kind grid.Kind, body []byte, ref grid.Ref) error {
	reply, err := w.answer(kind, body, []byte{0})
	w.nodes[s%11] = true
	w.unsent = append(w.unsent, func() {
		if w.congested {
			err = fault.New(fault.Unavailable, "no leader")
		}
		w.deliver(&grid.Outcomes{Refs: []grid.Ref{ref}, Err: err, Bytes: reply, Ends: []uint32{uint32(len(reply))}})
	})
	return nil
}

// Send applies an event to each connection's view of the statuses. It fails the test if the event contradicts the view.
func (w *world) Send(conns []uint64, key []byte, _ grid.Audience, kind grid.Kind, body []byte) {
	if w.events++; kind != presence.KindChanged {
		return
	}
	e, err := presence.DecodeChangedEvent(new(pack.NewCursor(body)))
	if err != nil {
		w.t.Fatal(err)
	}
	for _, conn := range conns {
		v := w.views[conn][grid.ID(key[1:])]
		if v == nil {
			continue
		}
		for _, m := range slices.Concat(e.Left, e.Updated) {
			if v[m.Session] != m.Was || m.Username != "a username" || m.Status != "" && m.Status <= m.Was {
				w.t.Fatalf("connection %d has %v and receives %+v", conn, v, e)
			}
			delete(v, m.Session)
		}
		for _, m := range slices.Concat(e.Joined, e.Updated) {
			if v[m.Session] != "" {
				w.t.Fatalf("connection %d has %v and receives %+v", conn, v, e)
			}
			v[m.Session] = m.Status
		}
	}
}

// set changes a session's status, which must sort after the previous one. An empty status hides the session.
func (w *world) set(user grid.ID, session grid.SessionID, status string) {
	w.stamp++
	e := new(grid.Effects)
	r := presence.EnterRequest{Key: grid.StatusKey(nil, user), Session: session, User: user, Origin: 1,
		Status: []byte(status), HasStatus: true, Hidden: status == "", Username: "a username"}
	turn := &grid.Turn{Slot: grid.SlotOfStream(r.Key, !w.formerSlot), Stamp: w.stamp, FeatureLevel: 3, Effects: e}
	body := r.Append(pack.AppendArray(nil, r.Fields()))
	if _, err := w.streams.Apply(turn, presence.KindEnter, body, nil); err != nil {
		w.t.Fatal(err)
	}
	for _, p := range e.Pushes {
		if p.Kind == presence.KindStatusChange {
			w.pushes = append(w.pushes, func() { w.HandlePush(r.Key, nil, p.Kind, e.Of(p.Body)) })
		}
	}
}

func (w *world) readView(in *pack.Cursor) view {
	list, err := presence.DecodeListReply(in)
	if err != nil {
		w.t.Fatal(err)
	}
	v := view{}
	for _, m := range list.Members {
		v[m.Session] = m.Status
	}
	return v
}

// follow makes a connection follow users. When the reply arrives, it records the statuses of the users who are still
// followed.
func (w *world) follow(conn uint64, users ...grid.ID) {
	if w.views[conn] == nil {
		w.views[conn] = map[grid.ID]view{}
	}
	views := w.views[conn]
	for _, user := range users {
		views[user] = maps.Clone(views[user])
	}
	w.Follow(conn, users, func(reply []byte, err error) {
		in := pack.NewCursor(reply)
		for n := range in.Array() {
			v := w.readView(&in)
			if _, follows := views[users[n]]; follows {
				views[users[n]] = v
			}
		}
	})
	w.run()
}

// run lets the tracker work until it waits.
func (w *world) run() {
	for slices.ContainsFunc(w.partitions, runTurn) {
	}
}

// runTurn runs one iteration of a partition, and reports whether it had work.
func runTurn(p *partition) bool {
	if len(p.wake) == 0 {
		return false
	}
	<-p.wake
	p.turn()
	return true
}

// release calls and removes the queued functions.
func (w *world) release(queue *[]func()) {
	all := *queue
	*queue = nil
	for _, f := range all {
		f()
	}
	w.run()
}

func (w *world) tick() { w.pass(refreshPause) }

// pass advances the clock, and fires the timers that are due.
func (w *world) pass(d time.Duration) {
	w.micros += d.Microseconds()
	w.timers = slices.DeleteFunc(w.timers, func(t timer) bool {
		if t.at <= w.micros {
			t.f()
		}
		return t.at <= w.micros
	})
	w.run()
}

// converge delivers everything, and checks that each view shows the true statuses.
func (w *world) converge() {
	w.t.Helper()
	w.congested = false
	for w.run(); len(w.pushes)+len(w.replies)+len(w.timers) > 0; w.tick() {
		w.release(&w.pushes)
		w.release(&w.replies)
	}
	for conn, views := range w.views {
		for user, got := range views {
			body := pack.AppendBytes(pack.AppendArray(nil, 3), grid.StatusKey(nil, user))
			reply, _ := w.streams.Query(presence.KindList, pack.AppendInt(pack.AppendNil(body), 100), nil)
			if want := w.readView(new(pack.NewCursor(reply))); got != nil && !maps.Equal(got, want) {
				w.t.Fatalf("connection %d shows %v, want %v", conn, got, want)
			}
		}
	}
}
