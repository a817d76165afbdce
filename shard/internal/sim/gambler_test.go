package sim

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	calls "github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/lobby"
	"github.com/thronggrid/throng/grid/match"
	messages "github.com/thronggrid/throng/grid/named"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/grid/share"
)

const (
	// unansweredMax is how many calls a gambler has in flight.
	unansweredMax = 3
	// resendAfter is when an answer is overdue.
	resendAfter = time.Second
	// rejoinAfter is how long a table may be silent. The push that reports its end may have been lost.
	rejoinAfter = 3 * time.Second
)

// gambler is a player of the card game. It follows "Calls" in docs/protocol.md, as an SDK does.
type gambler struct {
	*player
	seats map[grid.ID]*seat // of all tables so far, because Play may return to one
	seat  *seat             // nil between two tables
}

// seat is a gambler's client for one table.
type seat struct {
	id        grid.ID
	key       string
	isDurable bool
	joinedOn  uint64 // the connection that has joined, or 0
	heardAt   time.Time
	frames    share.Receiver

	caller     string
	called     uint64   // the number of the latest call
	unanswered []uint64 // in order
	sentAt     time.Time
}

func (w *world) newGambler(n int) *gambler {
	g := &gambler{player: w.newPlayer(players + fighters + n), seats: map[grid.ID]*seat{}}
	g.intercept = g.receive
	return g
}

func (g *gambler) run() {
	for g.w.faulty() && g.w.failed() == nil {
		if g.disconnected() == "" {
			g.act()
		}
		time.Sleep(between(g.rand, 0, 800*time.Millisecond))
		g.listen()
	}
}

// act performs one random action.
func (g *gambler) act() {
	if g.seat == nil && !g.findTable() || !g.join() {
		return
	}
	s := g.seat
	if time.Since(s.sentAt) > resendAfter {
		g.resend()
	}
	switch n := g.rand.IntN(40); {
	case n < 2:
		g.cut() // the next connection resumes the session, or opens another
	case n < 4:
		g.request(session.KindUntrack, &session.UntrackRequest{Key: s.key})
		g.seat = nil
	case len(s.unanswered) < unansweredMax:
		s.called++
		s.unanswered = append(s.unanswered, s.called)
		g.call(s.called)
	}
}

// findTable calls Play on the gateway, and reports whether the gambler has a table now.
func (g *gambler) findTable() bool {
	r := authoritative.PlayRequest{Module: durableModule}
	if g.rand.IntN(5) == 0 {
		r.Module = plainModule
	} else if g.rand.IntN(8) == 0 {
		r.Code = tableCode
	}
	if !g.reaches(g.gate) {
		return false
	}
	ctx, cancel := context.WithTimeout(g.life.ctx, askWithin)
	defer cancel()
	found, err := calls.Do(ctx, g.life.calls, g.caller, authoritative.Play, &r)
	g.w.log.Debug("player", "user", g.number, "plays", r.Module, "match", found.ID, "error", err)
	if err != nil {
		isExpected := ctx.Err() != nil || transient(err) || fault.CodeOf(err) == fault.ResourceExhausted
		g.w.failIf(!isExpected && !errors.Is(err, lobby.ErrFull), "play: %v", err)
		return false
	}
	if g.seats[found.ID] == nil {
		g.seats[found.ID] = &seat{id: found.ID, key: string(match.Key(found.ID)), isDurable: r.Module == durableModule,
			caller: fmt.Sprint("player ", g.number, " at table ", len(g.seats))}
	}
	g.seat = g.seats[found.ID]
	g.seat.joinedOn = 0
	return true
}

// join joins the table if that is necessary, and reports whether the connection is at the table.
func (g *gambler) join() bool {
	s := g.seat
	if s.joinedOn == g.at.Conn && time.Since(s.heardAt) < rejoinAfter {
		return true
	}
	// Pushes may arrive before the reply.
	g.mu.Lock()
	g.on[s.key] = true
	g.mu.Unlock()
	g.node = g.gate.index
	_, err := g.serve(authoritative.KindJoin, &authoritative.JoinRequest{ID: s.id, Paced: true})
	switch code := fault.CodeOf(err); {
	case err == nil:
		s.joinedOn = g.at.Conn
		s.heardAt = time.Now()
		g.resend()
	case code == fault.FailedPrecondition: // the session is over
		g.cut()
	case code == fault.NotFound, code == fault.PermissionDenied: // the table has ended, or is full
		g.seat = nil
	default:
		g.w.failIf(!transient(err), "join a table: %v", err)
	}
	return err == nil
}

// resend sends all unanswered calls again, in order.
func (g *gambler) resend() {
	s := g.seat
	s.sentAt = time.Now()
	for _, number := range s.unanswered {
		if g.w.casino.hasRun(callID{s.caller, number}) {
			g.w.count("calls repeated after they had run", 1)
		}
		g.call(number)
	}
}

func (g *gambler) call(number uint64) {
	s := g.seat
	message, err := messages.Encode("hit", callID{s.caller, number})
	g.w.failIf(err != nil, "encode a call: %v", err)
	g.send(messages.OpCall, messages.Call{Caller: s.caller, Number: number, Oldest: s.unanswered[0]}.Encode(message))
}

// send sends match data as a gateway does. Some is lost, so that calls overtake each other.
func (g *gambler) send(op int64, data []byte) {
	if g.gate == nil || g.rand.IntN(16) == 0 || !g.reaches(g.gate) || g.gate.gateway() != g.life {
		return
	}
	e := match.DataEvent{Kind: grid.StreamMatch, ID: g.seat.id, Session: g.at.Session, Sender: g.user,
		OpCode: op, Data: data}
	g.life.matches.Send(grid.SlotOf([]byte(g.seat.key)), e.Append(nil))
}

// receive handles a push if it comes from a table, and reports whether it does.
func (g *gambler) receive(x pushed) bool {
	in := pack.NewCursor(x.body)
	switch x.kind {
	case match.KindData:
		e, err := match.DecodeDataEvent(&in)
		g.w.failIf(err != nil, "decode a table's data: %v", err)
		if s := g.seats[e.ID]; s != nil {
			g.receiveData(s, e)
		}
	case session.KindRefused:
		r, err := session.DecodeRefused(&in)
		g.w.failIf(err != nil, "decode a dismissal: %v", err)
		g.seeRefusal(r.Message, "a dismissal")
		if g.seat != nil && g.seat.key == string(r.Key) {
			g.seat = nil
		}
	default:
		return false
	}
	return true
}

func (g *gambler) receiveData(s *seat, e match.DataEvent) {
	s.heardAt = time.Now()
	switch e.OpCode {
	case authoritative.OpResumed:
		if s == g.seat {
			g.resend()
		}
	case messages.OpCode:
		g.receiveMessage(e.Data)
	case messages.OpCall:
		g.receiveAnswer(s, e.Data)
	case share.OpBinary:
		g.receiveFrame(s, e.Data)
	}
}

func (g *gambler) receiveMessage(data []byte) {
	message, err := messages.Parse(data)
	g.w.failIf(err != nil, "decode a table's message: %v", err)
	if message.Error != "" {
		g.seeRefusal(message.Error, "a rejection")
		return
	}
	g.w.casino.noteShown(g.viewIn(message), "a message")
}

// seeRefusal notes the text of an error if it comes from the game's join.
func (g *gambler) seeRefusal(text, in string) {
	var v view
	if json.Unmarshal([]byte(text), &v) == nil {
		g.w.count("players who could not pay the stake", 1)
		g.w.casino.noteShown(v, in)
	}
}

func (g *gambler) viewIn(m messages.Message) (v view) {
	err := m.Decode(&v)
	g.w.failIf(err != nil, "decode a move: %v", err)
	return v
}

// receiveAnswer also notes the answers to earlier copies of a call, which must all be the same.
func (g *gambler) receiveAnswer(s *seat, data []byte) {
	a, err := messages.ParseAnswer(data)
	g.w.failIf(err != nil || a.Caller != s.caller, "%s gets the answer %+v: %v", s.caller, a, err)
	call := callID{a.Caller, a.Number}
	g.w.log.Debug("answer", "match", s.id, "call", call, "value", string(a.JSON()), "error", a.Error)
	wasAwaited := slices.Contains(s.unanswered, a.Number)
	s.unanswered = slices.DeleteFunc(s.unanswered, func(n uint64) bool { return n == a.Number })
	switch {
	case !s.isDurable: // a crash may undo anything
	case a.Unknown: // the table forgets a call once the gambler has its answer
		g.w.failIf(wasAwaited, "the outcome of the call %v is unknown: %s", call, a.Error)
	case a.Error != "":
		g.w.casino.noteAnswer(callAnswer{call: call, err: a.Error})
	default:
		v := g.viewIn(a.Message)
		g.w.casino.noteShown(v, "an answer")
		g.w.casino.noteAnswer(callAnswer{call: call, view: v})
	}
}

func (g *gambler) receiveFrame(s *seat, data []byte) {
	changed, err := s.frames.Receive(data)
	report := s.frames.Report()
	if err != nil { // an earlier frame was lost
		report = share.AskWhole()
	}
	if report != nil && s == g.seat {
		g.send(share.OpBinary, report)
	}
	if changed {
		var parts struct{ View view }
		err := s.frames.Decode(&parts)
		g.w.failIf(err != nil, "decode a table's shared state: %v", err)
		g.w.casino.noteShown(parts.View, "a frame")
	}
}
