package sessions

import (
	"bytes"
	"cmp"
	"errors"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/maintenance"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/netio/internal/conns"
	"github.com/thronggrid/throng/netio/wire"
)

// gateSweep takes a change of the maintenance rules to a loop's connections.
type gateSweep struct {
	conns.Scan
	rules  *maintenance.Rules
	notice []byte // what this sweep pushes to players, if anything
	again  bool   // a refused connection was still waiting for a reply
}

// Refusal returns an error if maintenance or its version keeps k from being served.
func (l *Loop) Refusal(k *Client) error {
	if rules := l.server.options.Gate.Rules(); rules != nil && !k.Is(conns.IsServer) {
		return rules.Check(k.User, l.versionOf(k))
	}
	return nil
}

func (l *Loop) versionOf(k *Client) string {
	return cmp.Or(l.versions[k], l.vars[k][maintenance.VersionVariable])
}

// gateGoodbye returns the goodbye for an error, if that is from the gate.
func (l *Loop) gateGoodbye(err error) (g wire.Goodbye, is bool) {
	if g.Text = fault.Of(err).Message; errors.Is(err, maintenance.ErrClosed) {
		g.Reason, g.After = wire.Maintenance, l.server.options.Gate.NextTry()
	} else if errors.Is(err, maintenance.ErrOutdated) {
		g.Reason = wire.Outdated
	}
	return g, g.Reason != 0
}

// followGate warns or disconnects the next few players, and reports whether more remain.
func (l *Loop) followGate(ticked bool) (more bool) {
	s := &l.gate
	if rules := l.server.options.Gate.Rules(); ticked && s.Done() && (rules != s.rules || s.again) {
		if s.notice = rules.Notice(); bytes.Equal(s.notice, s.rules.Notice()) {
			s.notice = nil
		} else if s.notice == nil {
			s.notice = s.rules.Withdrawal()
		}
		s.rules, s.again = rules, false
		s.Start(&l.Loop.Loop)
	}
	if !s.Done() {
		s.Step(&l.Loop.Loop, l.applyGate)
	}
	return !s.Done()
}

func (l *Loop) applyGate(c *conns.Conn) {
	if c.State != conns.Open || c.Is(conns.IsServer) {
		return
	}
	k := sessionOf(c)
	l.announce(k, l.gate.notice)
	switch err := l.Refusal(k); {
	case err == nil || k.State != conns.Open:
	case !k.Settled():
		l.gate.again = true
	default:
		g, _ := l.gateGoodbye(err)
		k.GoodbyeWith(g)
	}
}

func (l *Loop) announce(k *Client, notice []byte) {
	if notice != nil && k.State == conns.Open && !k.Is(conns.IsServer) {
		k.Push(notification.KindNotified, notice)
	}
}
