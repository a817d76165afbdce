package sessions

import (
	"bytes"
	"context"
	"encoding/json"
	"math/bits"
	"slices"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/internal/broadcast"
	"github.com/thronggrid/throng/netio/internal/conns"
)

// arrival is a session that may move to this node. Only greeted changes.
type arrival struct {
	ticket
	catch *broadcast.Catch
	until time.Duration // when the offer expires
	// greeted is set by the first hello that accepts the offer.
	greeted atomic.Bool
}

// incoming is the state of a connection between a hello that moves and its welcome.
type incoming struct {
	*arrival
	resumed    bool     // the user's slot has answered
	streams    []string // from that answer
	handedOver *handedOver
	early      []earlyPush // pushes for this connection alone
	earlyBytes int
}

type earlyPush struct {
	to   grid.Address
	kind grid.Kind
	body []byte
}

var errNoOffer = fault.New(fault.Aborted,
	"this node does not expect the session, or no longer: stay on the old connection")

// answerTicket answers another node's ticket with this node's URL, or with nothing to refuse it.
func (s *Server) answerTicket(question []byte, answer func([]byte)) {
	var t ticket
	err := json.Unmarshal(question, &t)
	if err != nil || !t.isValid() || s.isMuchFuller(t.Connections) || !s.mayExpect() {
		answer(nil)
		return
	}
	if !s.moves.spawn(func() { answer(s.expect(t)) }) {
		answer(nil)
	}
}

func (t *ticket) isValid() bool {
	isBad := func(key []byte) bool { return grid.CheckKey(key) != nil }
	hasIDs := len(t.User) == len(grid.ID{}) && len(t.Login) == len(grid.ID{})
	return hasIDs && !isBad(t.Match) && !slices.ContainsFunc(t.Keys, isBad)
}

// isMuchFuller reports whether this node has over one and a half times the connections of another.
// Players would otherwise all gather on a few nodes, if only those lead shards. One whole match is
// always allowed, so that a nearly empty cluster moves its players too.
func (s *Server) isMuchFuller(other int64) bool {
	return s.conns.Counts.Open.Load() > other+other/2+MovingPlayersMax
}

// mayExpect reports whether the node has room for another move, and counts it if so.
func (s *Server) mayExpect() bool {
	m := s.moves
	now := s.options.Calls.Now()
	if now < m.busyUntil.Load() || !m.Accepts() {
		return false
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	return len(m.arrivals) < ArrivalsMax && m.in.allow(time.Duration(now))
}

// expect starts to collect a session's messages. It returns this node's URL, or nil to refuse.
func (s *Server) expect(t ticket) (url []byte) {
	m := s.moves
	ctx, cancel := context.WithTimeout(m.running, stepTime)
	defer cancel()
	size, err := call.Do(ctx, s.options.Calls, grid.Caller{Server: true}, presence.Count,
		&presence.CountRequest{Key: t.Match})
	if err != nil || size.Count > MovingPlayersMax {
		return nil
	}
	// The catch must end no later than any node's tap, or it would seem complete when it is not.
	tapEnds := time.Now().Add(moveTime)
	if err := m.Cluster.Tap(ctx, t.Keys, moveTime); err != nil {
		s.options.Logger.Debug("a session cannot move to this node", "error", err)
		return nil
	}
	m.sleep(overlap)
	a := &arrival{ticket: t, until: time.Duration(s.options.Calls.Now()) + overlap + offerTime}
	a.catch = m.fan.Catch(t.Keys, &grid.Listener{Session: t.From.Session, User: grid.ID(t.User)})
	m.mu.Lock()
	replaced := m.arrivals[t.From.Session]
	m.arrivals[t.From.Session] = a
	m.mu.Unlock()
	if replaced != nil {
		replaced.catch.Abandon()
	}
	time.AfterFunc(time.Until(tapEnds), func() { m.endArrival(a) })
	return []byte(m.URL)
}

func (m *moves) endArrival(a *arrival) {
	a.catch.Abandon()
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.arrivals[a.From.Session] == a {
		delete(m.arrivals, a.From.Session)
	}
}

// arrivalOf returns the valid offer that a hello accepts, or nil.
func (l *Loop) arrivalOf(o *opening) *arrival {
	m := l.server.moves
	if m == nil || o.resume == nil {
		return nil
	}
	m.mu.Lock()
	a := m.arrivals[o.resume.Session]
	m.mu.Unlock()
	if a == nil || time.Duration(l.Nanos()) > a.until || a.catch.HasGaps() {
		return nil
	}
	return a
}

// arrive serves a hello that moves. The user's slot checks its resume token, and until then the
// client learns nothing about the session.
func (l *Loop) arrive(k *Client) {
	o := k.opening
	a := l.arrivalOf(o)
	if a == nil {
		l.server.noteStrayMove()
		l.refuseHello(k, errNoOffer)
		return
	}
	o.move = &incoming{arrival: a}
	o.secret = o.resume.Secret // a game may have stored the token, and gets no event to do it again
	k.expires = a.Expires
	if len(a.Vars) > 0 {
		l.vars[k] = a.Vars
	}
	if login := grid.ID(a.Login); login != (grid.ID{}) {
		l.logins[k] = login
	}
	// The client is holding back its inputs, so it must not wait behind logins. The offers are
	// paced already. Further hellos do wait, because nobody has checked their secret yet.
	if a.greeted.Swap(true) {
		l.admit(k, grid.ID(a.User))
	} else {
		l.openAs(k, grid.ID(a.User))
	}
}

// noteStrayMove logs the 16th, 32nd, 64th… hello that moves without an offer. Slow clients cause a
// few, and any client can send more.
func (s *Server) noteStrayMove() {
	const firstLogged = 16
	times := s.strayMoves.Add(1)
	if times >= firstLogged && bits.OnesCount64(times) == 1 {
		s.options.Logger.Warn("players try to move here without an offer: "+
			"check that no other node's public_url leads to this node", "times", times)
	}
}

// awaitHandOver continues a move after the user's slot has bound the session to k.
func (l *Loop) awaitHandOver(k *Client, streams []string) {
	o := k.opening
	o.move.resumed = true
	o.move.streams = streams
	l.watch(k) // the old node no longer reports the end of the socket
	if o.move.handedOver != nil {
		l.finishMove(k)
		return
	}
	// The old node's barrier may take one step, and the pushes to and from that node another.
	l.postAfter(2*stepTime, func() {
		if k.opening == o {
			o.move.handedOver = new(handedOver) // the old node has failed
			l.finishMove(k)
		}
	})
}

// pushedEarly handles a push for a moving connection that has no welcome yet.
func (l *Loop) pushedEarly(k *Client, to grid.Address, kind grid.Kind, body []byte) {
	in := k.opening.move
	if kind == session.KindHandedOver {
		in.handedOver = new(handedOver)
		if json.Unmarshal(body, in.handedOver) != nil {
			in.handedOver.Complete = false
		}
		if in.resumed {
			l.finishMove(k)
		}
		return
	}
	in.earlyBytes += len(body)
	if in.earlyBytes > broadcast.CaughtBytesMax || len(in.early) == broadcast.CaughtMax {
		k.MissEarly()
		return
	}
	in.early = append(in.early, earlyPush{to, kind, bytes.Clone(body)})
}

// finishMove welcomes a moved session, and writes the pushes that its old node has not written.
//
// The loop's sweeps, for maintenance and for Recheck, skip a connection without a welcome. One may
// have passed since the user's slot answered, so finishMove repeats their checks.
func (l *Loop) finishMove(k *Client) {
	m := l.server.moves
	o := k.opening
	in := o.move
	defer m.endArrival(in.arrival)
	if k.State != conns.Greeting {
		k.opening = nil
		return
	}
	if err := l.Refusal(k); err != nil {
		l.refuseHello(k, err)
		return
	}
	k.opening = nil
	if !in.handedOver.Complete {
		k.MissEarly() // this also drops the caught messages, which the client may have had
	}
	m.arrived.Add(1)
	l.welcome(k, o, in.streams)
	l.TakeOver(&k.Member, in.catch, in.handedOver.Seen)
	l.postAfter(moveTime, func() { l.ForgetSeen(&k.Member) })
	if notice := l.gate.rules.Notice(); !bytes.Equal(notice, in.handedOver.Notice) {
		l.announce(k, notice)
	}
	l.pushEarly(k, in.early)
	if k.State != conns.Open {
		return
	}
	if k.CanMove {
		l.players[k] = &player{nextAt: time.Duration(l.Nanos()) + settleTime}
	}
	l.FollowSession(k)
}

// pushEarly handles the pushes that have waited for k's welcome.
func (l *Loop) pushEarly(k *Client, early []earlyPush) {
	for _, p := range early {
		if k.State == conns.Open {
			l.Pushed(&k.Conn, p.to, p.kind, p.body)
		}
	}
	// Nothing has caught the messages of a stream that the session has joined meanwhile.
	if slices.ContainsFunc(early, earlyPush.joinsStream) {
		k.Miss()
	}
}

func (p earlyPush) joinsStream() bool {
	if p.kind != session.KindMoved {
		return false
	}
	m, err := session.DecodeMoved(new(pack.NewCursor(p.body)))
	return err == nil && m.On
}
