package client

import (
	"testing"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/wire"
)

// A paused server may process a hello after the client has timed out and reconnected. That takes the session away from
// the newer connection. The client must recover by resuming with the timed-out hello's token. If the session is taken
// again, the client stops.
func TestSessionTakenByALateHello(t *testing.T) {
	const given = 2 // the connection whose hello is not answered in time
	answered := false
	s := &script{
		hello: func(c *scripted, f wire.Frame) {
			h := helloIn(f)
			if c.number > 1 && (h.Resume == nil || h.Resume.Secret != [16]byte{1}) {
				t.Errorf("connection %d shows %v", c.number, h.Resume)
			}
			if c.number == given {
				c.Close() // like a timeout, this leaves the hello's outcome unknown
				return
			}
			c.welcome(f, wire.Welcome{Session: 1, Resumed: c.number > 1,
				Resume: wire.ResumeToken{Session: 1, Secret: [16]byte{byte(c.number)}}})
		},
		serve: func(c *scripted, f wire.Frame) {
			switch {
			case f.Kind != leaderboard.KindSubmit: // ignore the ping that confirms a resume
			case c.number == 1:
				c.Close()
			case c.number == given+1, answered:
				c.goodbye(wire.SessionReplaced)
				c.Close()
			default:
				answered = true
				c.submitted(f)
			}
		},
	}
	c := connectWith(t, startScript(t, s),
		Options{Credential: Custom("player-x"), HelloIn: patience, PingEvery: time.Hour})
	if err := submit(within(t), c); err != nil {
		t.Errorf("replaced by its own: %v", err)
	}
	if err := submit(within(t), c); fault.CodeOf(err) != fault.FailedPrecondition {
		t.Errorf("replaced by somebody else: %v", err)
	}
}

// After a late hello, a call's error can arrive before the goodbye. The call must survive the reconnect.
func TestCallIsRefusedBeforeTheGoodbye(t *testing.T) {
	for _, reconnects := range []bool{true, false} {
		s := &script{serve: func(c *scripted, f wire.Frame) {
			switch {
			case f.Kind != session.KindUntrack:
			case c.number > 1:
				c.reply(f, []byte{0x90})
			default:
				c.fail(f, fault.Error{Code: fault.FailedPrecondition, Reason: "session.not_bound"})
				if reconnects {
					c.Close()
				}
			}
		}}
		c := connectWith(t, startScript(t, s),
			Options{Credential: Custom("player-x"), HelloIn: patience, PingEvery: time.Hour})
		_, err := finish(within(t), c,
			c.request(&session.Untrack.Op, &session.UntrackRequest{Key: "\x01room"}),
			func(*pack.Cursor) (bool, error) { return true, nil })
		if reconnects && err != nil || !reconnects && fault.CodeOf(err) != fault.FailedPrecondition {
			t.Errorf("with a reconnect (%t): %v", reconnects, err)
		}
	}
}
