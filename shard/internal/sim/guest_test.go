package sim

import (
	"bytes"
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	calls "github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	messages "github.com/thronggrid/throng/grid/named"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/grid/share"
)

const (
	// opAnswer marks a player's input to the quiz, and the game's reply.
	opAnswer = 1
	// opHeckle marks a spectator's input.
	opHeckle = 2
)

// guest is a client of one defined match at a time: a spectator of any, or a player of the quiz.
type guest struct {
	*player
	match     grid.ID
	watches   bool
	enteredOn uint64 // the connection that has joined or watches, or 0
	heardAt   time.Time
	sent      int // the number of the latest input

	// These are guarded by mu.
	answered   int    // the latest input that the quiz has answered
	answeredOn uint64 // the connection that got this answer

	frames share.Receiver
	// What the guest has received.
	publicFrames    int
	privateFrames   int
	privateMessages int
}

func (w *world) newGuest(n int) *guest {
	g := &guest{player: w.newPlayer(players + fighters + len(gamblersCoins) + n)}
	g.intercept = g.receive
	return g
}

func (g *guest) key() string { return string(match.Key(g.match)) }

// reserve calls Play for the quiz.
func (g *guest) reserve() error {
	ctx, cancel := context.WithTimeout(g.life.ctx, askWithin)
	defer cancel()
	found, err := calls.Do(ctx, g.life.calls, g.caller, authoritative.Play,
		&authoritative.PlayRequest{Module: quizModule, Code: quizCode})
	if err == nil {
		g.match = found.ID
	}
	return err
}

// find looks up the match that has a code.
func (g *guest) find(module, code string) error {
	g.node = g.gate.index
	reply, err := g.serve(authoritative.KindFind, &authoritative.FindRequest{Module: module, Code: code})
	if err != nil {
		return err
	}
	found, err := authoritative.Find.Decode(new(pack.NewCursor(reply)))
	g.w.failIf(err != nil, "decode the match of a code: %v", err)
	g.match = found.ID
	return err
}

// enter joins the match or watches it. Only a spectator needs the code.
func (g *guest) enter(code string) (err error) {
	// Pushes may arrive before the reply.
	g.mu.Lock()
	g.on[g.key()] = true
	g.mu.Unlock()
	g.frames = share.Receiver{}
	g.node = g.gate.index
	if g.watches {
		_, err = g.serve(authoritative.KindWatch, &authoritative.WatchRequest{ID: g.match, Code: code, Paced: true})
	} else {
		_, err = g.serve(authoritative.KindJoin, &authoritative.JoinRequest{ID: g.match, Paced: true})
	}
	if err == nil {
		g.enteredOn = g.at.Conn
		g.heardAt = time.Now()
	}
	return err
}

func (g *guest) leave() {
	g.request(session.KindUntrack, &session.UntrackRequest{Key: g.key()})
	g.enteredOn = 0
}

// absence returns the guest to the quiz if it has lost its connection. It describes a failure.
func (g *guest) absence() string {
	if problem := g.disconnected(); problem != "" || g.enteredOn == g.at.Conn {
		return problem
	}
	var err error
	switch {
	case g.match != grid.ID{}:
	case g.watches:
		err = g.find(quizModule, quizCode)
	default:
		err = g.reserve()
	}
	if err == nil {
		err = g.enter(quizCode)
	}
	if err != nil {
		return fmt.Sprintf("%v cannot enter the quiz: %v", g.user, err)
	}
	return ""
}

// send sends match data as a gateway does. It returns false if the gateway no longer serves the connection.
func (g *guest) send(op int64, data []byte) bool {
	if g.gate == nil || !g.reaches(g.gate) || g.gate.gateway() != g.life {
		return false
	}
	e := match.DataEvent{Kind: grid.StreamMatch, ID: g.match, Session: g.at.Session, Sender: g.user,
		OpCode: op, Data: data}
	g.life.matches.Send(grid.SlotOf(match.Key(g.match)), e.Append(nil))
	return true
}

// speak sends the next input.
func (g *guest) speak() {
	if g.watches {
		g.send(opHeckle, nil)
	} else if g.send(opAnswer, []byte(strconv.Itoa(g.sent+1))) {
		g.sent++
	}
}

// receive handles a push if it comes from a match, and reports whether it does.
func (g *guest) receive(x pushed) bool {
	if x.kind != match.KindData {
		return x.kind == session.KindRefused
	}
	e, err := match.DecodeDataEvent(new(pack.NewCursor(x.body)))
	g.w.failIf(err != nil, "decode a match's data: %v", err)
	// The check is on the bytes, so that it covers a frame that cannot be applied. Only players make calls.
	isPrivate := bytes.Contains(e.Data, []byte(privateMark)) || e.OpCode == messages.OpCall
	g.w.failIf(isPrivate && g.watches, "a spectator gets private data with op code %d: %q", e.OpCode, e.Data)
	if e.ID != g.match {
		return true
	}
	g.heardAt = time.Now()
	switch {
	case e.OpCode == share.OpBinary && isPrivate:
		g.privateFrames++
	case isPrivate:
		g.privateMessages++
	}
	if e.OpCode == share.OpBinary {
		g.receiveFrame(e.Data)
	}
	return true
}

// checkAnswer checks that a connection's gateway gets each of the quiz's messages, in order.
func (g *guest) checkAnswer(x pushed) {
	if x.kind != match.KindData {
		return
	}
	e, _ := match.DecodeDataEvent(new(pack.NewCursor(x.body))) // receive reports an error
	if e.OpCode != opAnswer {
		return
	}
	var number int
	_, _ = fmt.Sscan(string(e.Data), &number) // an invalid one is 0, which fails below
	mayHaveGap := g.answeredOn != g.at.Conn || g.w.quiz.allowsLoss()
	g.w.failIf(number != g.answered+1 && !mayHaveGap, "%v gets answer %d after answer %d", g.user, number, g.answered)
	g.answered = number
	g.answeredOn = g.at.Conn
}

func (g *guest) receiveFrame(data []byte) {
	changed, err := g.frames.Receive(data)
	report := g.frames.Report()
	if err != nil { // an earlier frame was lost
		report = share.AskWhole()
	}
	if report != nil {
		g.send(share.OpBinary, report)
	}
	if changed {
		g.publicFrames++
	}
}

// watchTables watches one table of the card game after another, until the faults end.
func (g *guest) watchTables() {
	for g.w.faulty() && g.w.failed() == nil {
		isConnected := g.disconnected() == ""
		switch {
		case !isConnected:
		case g.enteredOn != g.at.Conn || time.Since(g.heardAt) > rejoinAfter:
			g.watchTable()
		case g.rand.IntN(4) == 0:
			g.leave()
		default:
			g.speak()
		}
		time.Sleep(between(g.rand, 0, 1600*time.Millisecond))
		g.listen()
	}
	g.w.count("frames shown to a spectator", g.publicFrames)
}

// watchTable watches the table with the code, or else one of the newest.
func (g *guest) watchTable() {
	err := g.find(durableModule, tableCode)
	if fault.CodeOf(err) == fault.NotFound {
		id, exists := g.w.casino.recentTable(g.rand)
		if !exists {
			return
		}
		g.match = id
		err = nil
	}
	if err == nil {
		err = g.enter(tableCode)
	}
	switch code := fault.CodeOf(err); {
	case err == nil:
		g.w.count("tables watched", 1)
	case code == fault.FailedPrecondition: // the session is over
		g.cut()
	case code == fault.NotFound: // the table has ended
	case code == fault.PermissionDenied: // earlier sessions of this user are still watching
	default:
		g.w.failIf(!transient(err), "watch a table: %v", err)
	}
}
