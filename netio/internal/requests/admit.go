package requests

import (
	"time"

	"github.com/thronggrid/throng/grid/core/rate"
	"github.com/thronggrid/throng/grid/core/telemetry"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/netio/internal/conns"
	"github.com/thronggrid/throng/netio/wire"
)

// admit reports whether a request may be served now. If not, it sends an error reply.
func (l *Loop) admit(k *Conn, q *telemetry.Request, cost rate.Cost) bool {
	if k.rare != nil && k.rare.paid {
		k.rare.paid = false
		k.releaseRare()
		return true
	}
	if !l.withinRates(k, q, cost) {
		return false
	}
	op := l.server.op(q.Kind)
	return op == nil || l.hasCapacity(k, q, op.EffectivePriority())
}

// withinRates reports whether a request is within the per-connection and per-user rate limits. If
// not, it sends an error reply. It also disconnects a client that is far over the limit.
func (l *Loop) withinRates(k *Conn, q *telemetry.Request, cost rate.Cost) bool {
	m := l.server.rates.Load()
	if k.Is(conns.IsServer) || !m.Session.Bounds() && !m.User.Bounds() {
		return true
	}
	if q.Kind == wire.KindPing && l.IsKeepalive() {
		return true
	}
	now := l.Nanos()
	over := l.spend(k, m, now, cost)
	r, bucket := &m.Session, k.bucket
	if over == 0 && m.User.Bounds() {
		if k.shared == nil {
			k.shared = l.server.options.Calls.Users.Hold(rate.Key(k.User), now)
		}
		r = &m.User
		bucket, over = k.shared.Charge(r, now, cost)
	}
	if over == 0 {
		return true
	}
	l.Budget-- // an immediate error reply counts against the read budget
	l.Recorder.Throttled.Add(1)
	if q.Kind == match.KindSend { // many games do not listen for these errors
		l.server.options.Calls.LogRefusal(r.Setting(), "a player's match data was refused")
	}
	l.refusal = r.Refusal(over)
	l.Fail(&k.Client, q, &l.refusal)
	if r.Floods(bucket, now) && k.State < conns.Leaving {
		l.flooded(k, r, time.Duration(bucket-now))
	}
	return false
}

// spend charges one request to the connection's rate limit. The result is zero if the request is
// within the limit.
func (l *Loop) spend(k *Conn, m *Rates, now int64, cost rate.Cost) (over int64) {
	k.bucket, over = m.Session.Charge(k.bucket, now, cost)
	return over
}

// flooded disconnects a client that far exceeded its rate limit. The client is told to reconnect
// once its token bucket has refilled.
func (l *Loop) flooded(k *Conn, r *rate.Limit, after time.Duration) {
	l.Floods.Add(1)
	k.GoodbyeWith(wire.Goodbye{Reason: wire.Flooding, Text: r.Flooding(),
		After: max(after, l.server.options.ReconnectAfter)})
}

// AdmitPing implements conns.Handler. It rate-limits a WebSocket ping. Such pings cannot get an
// error reply and may precede hello.
func (l *Loop) AdmitPing(c *conns.Conn) bool {
	k, m := connOf(c), l.server.rates.Load()
	if k.Is(conns.IsServer) || !m.Session.Bounds() || l.IsKeepalive() {
		return true
	}
	now := l.Nanos()
	over := l.spend(k, m, now, rate.Whole)
	if over > 0 && m.Session.Floods(k.bucket, now) {
		l.flooded(k, &m.Session, time.Duration(k.bucket-now))
	}
	return over == 0
}
