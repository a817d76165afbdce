package netio

import (
	"bytes"
	"context"
	"encoding/json"
	"sync/atomic"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/maintenance"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/internal/requests"
	"github.com/thronggrid/throng/netio/internal/sessions"
	"github.com/thronggrid/throng/netio/wire"
)

// arriving is a server to which a session moves. The test plays the old node, so it decides what happens between the
// steps of the move. The session's old connection is on the same server.
type arriving struct {
	*serving
	old     *peer
	ticket  func(question []byte, answer func([]byte))
	movedTo chan grid.Address
}

func (*arriving) OtherLeader([]byte) uint32                                  { return 0 }
func (*arriving) IsSpread([]byte) bool                                       { return false }
func (*arriving) Tap(context.Context, [][]byte, time.Duration) error         { return nil }
func (*arriving) Barrier(context.Context) error                              { return nil }
func (*arriving) AskGateway(context.Context, uint32, []byte) ([]byte, error) { return nil, nil }
func (a *arriving) ServeGateways(h func([]byte, func([]byte)))               { a.ticket = h }

// Forward drops the hand-over, so that the test can send it later.
func (a *arriving) Forward(e *grid.Effects) {
	if p := e.Pushes[0]; p.Kind == session.KindHandedOver {
		a.movedTo <- p.To
	}
}

func serveArrival(t *testing.T, change func(*Options)) *arriving {
	a := &arriving{movedTo: make(chan grid.Address, 1)}
	a.serving = serve(t, func(o *Options) {
		o.Loops = 1
		o.Ops = append(o.Ops, presence.Ops()...)
		o.Moves = &Moves{Cluster: a, URL: "ws://new", Accepts: func() bool { return true }}
		if change != nil {
			change(o)
		}
	})
	a.old = a.login()
	return a
}

// expect sends the old node's ticket.
func (a *arriving) expect() {
	if !a.acceptsTicket(1) {
		a.t.Fatal("the ticket was refused")
	}
}

// acceptsTicket sends the ticket of a node that has a given number of connections.
func (a *arriving) acceptsTicket(connections int) bool {
	w := &a.old.welcome
	conn := a.onLoop(a.old, func(k *requests.Conn) int { return int(k.Number()) })
	question, _ := json.Marshal(map[string]any{
		"From": grid.Address{Session: w.Session, Origin: a.shards.Origin(), Conn: uint64(conn)},
		"User": w.User[:], "Match": []byte(roomKey("match")), "Login": make([]byte, len(grid.ID{})),
		"Connections": connections,
	})
	url := make(chan []byte, 1)
	a.ticket(question, func(answer []byte) { url <- answer })
	return len(<-url) > 0
}

// hello sends the hello that moves on a new connection.
func (a *arriving) hello() *peer {
	h := wire.Hello{VersionMin: 1, VersionMax: 1, Nonce: aHello().Nonce, Resume: &a.old.welcome.Resume, Moves: true}
	p := a.dial()
	p.send(wire.KindHello, 0, h.Append(nil))
	return p
}

// begin runs a move until the new connection waits for the hand-over, and returns a function that sends it.
func (a *arriving) begin() (p *peer, handOver func()) {
	a.expect()
	p = a.hello()
	to := <-a.movedTo
	a.shards.wait()
	a.turn()
	return p, func() {
		var e grid.Effects
		e.Push(to, session.KindHandedOver, append(e.Begin(), `{"Complete":true}`...))
		a.fan.HandlePushes(&e)
	}
}

// closeGame schedules maintenance, and waits until the loop has told its players.
func (a *arriving) closeGame(gate *maintenance.Gate, bystander *peer, in time.Duration) {
	starts := gate.Clock.Micros() + in.Microseconds() // this clock can lag behind time.Now
	gate.Set(maintenance.Settings{Revision: 1, Closure: maintenance.Closure{Starts: starts}})
	bystander.push(notification.KindNotified)
	a.turn()
}

func TestMaintenanceRefusesAMovingPlayer(t *testing.T) {
	gate := &maintenance.Gate{Clock: clock.Real()}
	a := serveArrival(t, func(o *Options) { o.Gate = gate })
	bystander := a.loginAs(playerHello(2))
	p, handOver := a.begin()
	a.closeGame(gate, bystander, 0)
	handOver()
	p.failure(p.id, fault.FailedPrecondition)
	p.goodbye(wire.Maintenance)
}

func TestMaintenanceIsAnnouncedToAMovingPlayer(t *testing.T) {
	gate := &maintenance.Gate{Clock: clock.Real()}
	a := serveArrival(t, func(o *Options) { o.Gate = gate })
	bystander := a.loginAs(playerHello(2))
	p, handOver := a.begin()
	a.closeGame(gate, bystander, time.Hour)
	handOver()
	p.welcomed()
	if got := p.push(notification.KindNotified); !bytes.Equal(got, gate.Rules().Notice()) {
		t.Errorf("got %q", got)
	}
}

// Without the check, the session would have two live connections, or outlive a ban.
func TestRecheckCoversAMovingSession(t *testing.T) {
	a := serveArrival(t, nil)
	p, handOver := a.begin()
	a.shards.takeOver(t, a.old)
	a.Recheck(grid.EverySlot())
	a.turn()
	handOver()
	p.welcomed()
	p.goodbye(wire.SessionReplaced)
}

func TestStreamJoinedDuringAMoveLosesNothingSilently(t *testing.T) {
	a := serveArrival(t, nil)
	studio, lobby := a.loginServer(), roomKey("lobby")
	p, handOver := a.begin()
	join := &session.JoinRequest{User: a.old.welcome.User, Key: lobby}
	studio.done(studio.send(session.KindJoin, 0, unnumbered(join)))
	a.shards.wait()
	studio.done(studio.say(lobby, "before the welcome"))
	handOver()
	p.welcomed()
	p.push(presence.KindEntered)
	p.push(wire.KindMissed)
}

// The client has stopped sending its inputs, so a wait behind logins would freeze its game.
func TestMoveDoesNotQueueBehindLogins(t *testing.T) {
	a := serveArrival(t, nil)
	a.expect()
	a.shards.freeze()
	const logins = 100 // the window lets 16 start at once, and then four each second
	frames := func() uint64 { return a.metric("throng_frames_received_total") }
	before := frames()
	for i := range logins {
		a.dial().send(wire.KindHello, 0, playerHello(100+i).Append(nil))
	}
	a.until("the logins wait", func() bool { return frames() == before+logins })
	// Anyone who knows the session's id can send such a hello, so only one may skip the queue.
	a.hello()
	a.hello()
	a.until("the hellos have arrived", func() bool { return frames() == before+logins+2 })
	a.turn()
	if resumes := a.shards.received(session.KindResume); resumes != 1 {
		t.Errorf("%d hellos have skipped the queue, want 1", resumes)
	}
	a.shards.release()
}

func TestSocketEndIsReportedIfAMoveIsCutOff(t *testing.T) {
	var open atomic.Int64
	a := serveArrival(t, func(o *Options) {
		o.Sockets = func(_ *grid.Caller, opens bool) {
			if opens {
				open.Add(1)
			} else {
				open.Add(-1)
			}
		}
	})
	p, _ := a.begin()
	p.Close()
	a.sessionsAre(1, 1)
	a.turn()
	if n := open.Load(); n != 0 {
		t.Errorf("%d more starts than ends", n)
	}
}

func TestMoveIsSilent(t *testing.T) {
	a := serveArrival(t, nil)
	p, handOver := a.begin()
	handOver()
	p.welcomed()
	p.done(p.send(wire.KindPing, 0, pack.AppendArray(nil, 0)))
	if len(p.pushed) > 0 || p.welcome.Resume != a.old.welcome.Resume {
		t.Errorf("%+v, then %+v", p.welcome, p.pushed)
	}
}

func TestPlayersDoNotMoveToAMuchFullerNode(t *testing.T) {
	a := serveArrival(t, nil)
	for i := range sessions.MovingPlayersMax + 30 {
		a.loginAs(playerHello(2 + i))
	}
	if a.acceptsTicket(20) {
		t.Error("a node with 159 connections takes a player from one with 20")
	}
	if !a.acceptsTicket(21) {
		t.Error("a node with 159 connections refuses a player from one with 21")
	}
}
