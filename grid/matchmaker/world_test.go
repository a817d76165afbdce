package matchmaker

import (
	"context"
	"encoding/binary"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/party"
)

// world is a fake grid for matchmaker tests. A single ticket pool serves the requests for every slot, and the test
// drives the matcher. The session ids n, 1000+n, 2000+n and so on all belong to player n.
type world struct {
	gridtest.TB
	grid.Calls // nil; embedded only to satisfy the interface
	clock.Clock

	mu      sync.Mutex // needed because hooks run on their own goroutines
	pool    *pool
	matcher *Matcher
	hooks   Hooks
	level   uint64
	now     int64
	drawn   uint64
	ended   map[grid.SessionID]bool
	conns   map[grid.SessionID]uint64 // connections of resumed sessions
	nodes   map[grid.SessionID]uint32 // may be nil
	parties map[string][]grid.SessionID
	outbox  []grid.Done
	told    []told
}

// told is a match notification and the address that it was pushed to.
type told struct {
	to grid.Address
	Matched
}

func newWorld(t gridtest.TB) *world {
	w := &world{TB: t, Clock: clock.Real(), pool: newPool(), now: 1e15, ended: map[grid.SessionID]bool{},
		conns: map[grid.SessionID]uint64{}, parties: map[string][]grid.SessionID{}}
	w.failOver()
	return w
}

// failOver simulates a new leader by restoring the pool from a snapshot and creating a new matcher.
func (w *world) failOver() {
	w.mu.Lock()
	defer w.mu.Unlock()
	held := w.pool.held
	if w.pool = gridtest.Recode(w, decodePool, w.pool); w.pool.held != held {
		w.Fatal("matches hold ", held, " bytes, but after a snapshot ", w.pool.held)
	}
	w.matcher = newMatcher(Options{Calls: w, Clock: w, Log: slog.New(slog.DiscardHandler),
		Hooks: func() Hooks { return w.hooks }})
	w.matcher.sizes = sizes{recentMax: 2, ownListsMin: 2}
}

func (w *world) Micros() int64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.now
}

func (w *world) Random(b []byte) {
	w.drawn++
	binary.BigEndian.PutUint64(b[8:], w.drawn)
	b[0] = byte(w.drawn)
}

func (w *world) Send(_ grid.Slot, kind grid.Kind, body []byte) {
	w.outbox = append(w.outbox, grid.Done{Kind: kind, Body: slices.Clone(body)})
}

func (w *world) OfSession(_ grid.ID, s grid.SessionID) (grid.Address, bool) {
	return grid.Address{Session: s, Origin: grid.OriginOf(w.nodes[s], 1), Conn: w.conns[s]}, !w.ended[s]
}

func (w *world) OfParty(key []byte) (all []grid.Address) {
	for _, s := range w.parties[string(key)] {
		all = append(all, grid.Address{Session: s})
	}
	return all
}

func (w *world) Query(_ context.Context, _ grid.Slot, kind grid.Kind, body []byte) ([]byte, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.pool.Query(kind, body, nil)
}

func (w *world) Repeat(_ context.Context, _ grid.Slot, kind grid.Kind, body []byte) (reply []byte, err error) {
	w.turn(func(t *grid.Turn) { reply, err = w.pool.Apply(t, kind, body, nil) })
	return reply, err
}

// turn runs a function as if it were a command in the pool's slot, and records the match pushes that result.
// allAttached is the grid.Sessions of a world in which no player is away.
type allAttached struct{ grid.Sessions }

func (allAttached) Attached(grid.ID) bool { return true }

func (w *world) turn(do func(*grid.Turn)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.now++
	t := &grid.Turn{Stamp: w.now, Outbox: w, Addresses: w, Sessions: allAttached{}, Effects: new(grid.Effects),
		FeatureLevel: w.level}
	do(t)
	for _, p := range t.Effects.Pushes {
		if in := pack.NewCursor(t.Effects.Of(p.Body)); p.Kind == KindMatched {
			m, err := DecodeMatched(&in)
			w.must(err)
			w.told = append(w.told, told{p.To, m})
		}
	}
}

func (w *world) must(err error) {
	if w.Helper(); err != nil {
		w.Fatal(err)
	}
}

// deliver delivers the messages between slots.
func (w *world) deliver() {
	for ; len(w.outbox) > 0; w.outbox = w.outbox[1:] {
		_, err := w.Repeat(context.Background(), 0, w.outbox[0].Kind, w.outbox[0].Body)
		w.must(err)
	}
}

// pass advances the clock, runs all due work, and returns the pushed matches.
func (w *world) pass(d time.Duration) (all []told) {
	w.now += d.Microseconds()
	w.deliver()
	for w.pool.Due() <= w.now {
		w.turn(w.pool.Tick)
	}
	for again := 2; again > 0; {
		more, err := w.matcher.round(context.Background())
		w.matcher.done.Wait()
		if w.must(err); !more {
			again--
		}
	}
	w.deliver()
	all, w.told = w.told, nil
	return all
}

func memberOf(session grid.SessionID) Member {
	return Member{Session: session, User: grid.ID{byte(session % 1000), 1, byte(session % 1000 >> 8)}}
}

func callerOf(session grid.SessionID) *grid.Caller {
	return &grid.Caller{User: memberOf(session).User, Session: session, Origin: 1}
}

func partyOf(leader grid.SessionID) grid.ID { return grid.ID{byte(leader), 2} }

// add adds a ticket for one session, or a party ticket for several.
func (w *world) add(t Ticket, sessions ...grid.SessionID) (grid.ID, error) {
	w.Random(t.ID[:])
	if len(sessions) == 1 {
		return t.ID, w.write(prepareAdd, KindAdd, sessions[0], &t)
	}
	e := entry{Ticket: t, party: partyOf(sessions[0])}
	for _, s := range sessions {
		e.members = append(e.members, memberOf(s))
	}
	w.parties[party.Key(e.party)] = sessions
	_, err := w.Repeat(context.Background(), 0, kindPut, e.appendCommand(nil, callerOf(sessions[0])))
	return t.ID, err
}

func (w *world) write(prepare grid.Prepare, kind grid.Kind, by grid.SessionID, r grid.Request) error {
	in := pack.NewCursor(r.Append(nil))
	_, body, err := prepare(callerOf(by), &in, r.Fields(), nil)
	if err == nil {
		_, err = w.Repeat(context.Background(), 0, kind, body)
	}
	return err
}

func (w *world) status(by grid.SessionID) Status {
	_, body, _ := prepareGet(callerOf(by), nil, 0, nil)
	reply, err := w.pool.Query(KindGet, body, nil)
	w.must(err)
	in := pack.NewCursor(reply)
	s, err := decodeStatus(&in)
	w.must(err)
	return s
}

// end ends a session.
func (w *world) end(s grid.SessionID) {
	w.ended[s] = true
	w.turn(func(t *grid.Turn) { w.pool.Ended(t, memberOf(s).User, s) })
}

// groups confirms the pushed matches, and returns the sessions in each match.
func (w *world) groups(all []told) (groups [][]grid.SessionID) {
	for _, m := range all {
		w.must(w.write(prepareTicket, KindConfirm, m.to.Session, &TicketRequest{m.Ticket}))
		var g []grid.SessionID
		for _, e := range m.Entrants {
			for _, member := range e.Members {
				g = append(g, member.Session)
			}
		}
		if slices.Sort(g); g[0] == m.to.Session {
			groups = append(groups, g)
		}
	}
	slices.SortFunc(groups, slices.Compare)
	return groups
}
