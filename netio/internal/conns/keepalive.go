package conns

import (
	"time"

	"github.com/thronggrid/throng/netio/websocket"
	"github.com/thronggrid/throng/netio/wire"
)

// A connection can outlive its client, for example behind a proxy or when the client's process is
// frozen. Idle clients are therefore pinged, and disconnected if nothing arrives.
//
// A timer would be the largest cost of an idle connection. Instead, the loop sweeps over all its
// connections lapsPerPing times in each PingAfter period. For each connection, it counts the sweeps
// (laps) since the last input. The count is in the connection's table row, so the sweep reads a
// Conn only if it is due for a ping. Each tick makes more rows due, and turns check them in steps.
//
// If the loop or the machine is paused, that time does not count as idle. The loop reads pending
// input first, and then continues the sweep where it stopped.
const lapsPerPing = 6

// idleLimits holds how many idle checks a silent client may pass before it is pinged (ping) and
// disconnected (end). Both include one extra check, because the first may come right after the
// client's last input.
type idleLimits struct{ ping, end uint8 }

// idleLimits returns k's idle limits. Nakama SDK clients cannot resume, and their games expect
// Nakama's timing: by default a ping after 15 s and a disconnect 10 s later.
func (k *Conn) idleLimits() idleLimits {
	if at := k.loop.table.row(k).pingAt; at&closely != 0 {
		return idleLimits{ping: at &^ closely, end: 2 * (at &^ closely)}
	}
	if k.Protocol() != nil {
		return idleLimits{ping: lapsPerPing/2 + 1, end: lapsPerPing}
	}
	return idleLimits{ping: lapsPerPing + 1, end: 2*lapsPerPing + 1}
}

// closely is a flag in row.pingAt. Such a row is checked by a second sweep, whose laps take a
// second. That sweep starts when the first client asks for it.
const closely = 0x80

// WatchClosely makes the loop ping k after this many seconds of silence, and close it after about
// as many more. Clients ask for it while they are in a match. Zero restores the usual times.
func (k *Conn) WatchClosely(seconds uint64) {
	r := k.loop.table.row(k)
	was := r.pingAt&closely != 0
	switch {
	case seconds > 0 && seconds < 30:
		if r.pingAt, k.loop.watchesClosely = closely|uint8(seconds+1), true; !was {
			k.ping() // shows the client that this server supports it
		}
	case was:
		r.pingAt = 0
		r.pingAt = k.idleLimits().ping
	}
}

// walk is the progress of the loop's periodic sweep for idle connections.
type walk struct {
	ticks int // ticks elapsed in this sweep
	row   int // next row of the connection table to check
	due   int // the rows before this one are due
}

// lapTicks returns the duration in ticks of one idle sweep over all connections.
func (o *Options) lapTicks() int {
	return max(1, int(o.PingAfter/lapsPerPing*ticksPerHello/o.HelloTimeout))
}

// watch enables ping timeouts for a client that answers pings. It also disables TCP keepalive,
// which would otherwise disconnect the client sooner. A client that does not answer pings may
// idle indefinitely, so it keeps TCP keepalive (package listen).
func (k *Conn) watch(answers bool) {
	l := k.loop
	if !answers {
		return
	}
	l.table.row(k).pingAt = k.idleLimits().ping
	if err := k.socket.SetKeepAlive(false, 0, 0, 0); err != nil {
		l.server.options.Logger.Warn(
			"failed to disable TCP keepalive; a briefly silent client may "+
				"be disconnected", "error", err)
	}
}

// advanceSweep makes more connections due for an idle check, in proportion to the ticks that have
// passed. The next lap starts only when this one is complete.
func (l *Loop) advanceSweep(passed uint32) {
	o, rows := &l.server.options, l.table.rows.Len()
	if l.walk.advance(passed, o.lapTicks(), rows); l.watchesClosely {
		l.closeWalk.advance(passed, max(1, int(time.Second*ticksPerHello/o.HelloTimeout)), rows)
	}
}

func (w *walk) advance(passed uint32, lap, rows int) {
	if w.ticks == lap {
		if w.row < w.due {
			return
		}
		*w = walk{}
	}
	most := 1 + lap/10
	w.ticks = min(lap, w.ticks+int(min(passed, uint32(most))))
	w.due = rows * w.ticks / lap
}

// sweepIdle checks some of the connections that are due, and reports whether more remain.
func (l *Loop) sweepIdle() (more bool) {
	more = l.sweepRows(&l.walk, 0)
	return l.sweepRows(&l.closeWalk, closely) || more
}

func (l *Loop) sweepRows(w *walk, flag uint8) (more bool) {
	for end, visits := min(w.due, w.row+rowsTurn), 0; w.row < end && visits < visitsTurn; {
		r := l.table.rows.At(uint32(w.row))
		if w.row++; r.pingAt == 0 || r.pingAt&closely != flag {
			continue
		}
		if r.silent++; r.silent >= r.pingAt&^closely {
			visits++
			l.checkIdle(r)
		}
	}
	return w.row < w.due
}

// checkIdle pings or closes an idle connection. It skips unauthenticated and closing connections,
// which have their own deadlines. A client with unread output cannot see a ping, so the kernel
// times it out instead where possible (see Options.KernelEndsUnread).
func (l *Loop) checkIdle(r *row) {
	k, kernelEnds := r.conn, l.server.options.KernelEndsUnread && r.pingAt&closely == 0
	l.now = k
	switch waits := k.idleLimits(); {
	case k.State != Open || kernelEnds && k.Unread() > 0:
		r.silent = 0
	case r.silent == waits.ping:
		k.ping()
	case r.silent >= waits.end && hasInput(k.socket.Fd()):
		r.silent = 0 // the client has answered, but the loop is behind
	case r.silent >= waits.end && r.pingAt&closely != 0:
		// Other players learn of the absence only when the connection closes, and a frozen client
		// would leave it open for LingerTicks more.
		l.Counts.Silent.Add(1)
		k.drop(wire.Goodbye{Reason: wire.Silent})
	case r.silent >= waits.end:
		l.Counts.Silent.Add(1)
		k.Goodbye(wire.Silent)
	}
}

// ping sends a ping frame or a WebSocket ping. A browser answers the latter even while the page is
// frozen.
func (k *Conn) ping() {
	if k.ws == nil || k.loop.table.row(k).pingAt&closely != 0 {
		k.AnswerEmpty(wire.KindPing, 0, 0)
		return
	}
	k.begin()
	k.out.control = websocket.AppendPing(k.out.control)
}

// heard records that input arrived on k. It reports whether k had been idle until now.
func (t *table) heard(k *Conn) bool {
	r := t.row(k)
	if r.silent == 0 {
		return false
	}
	r.silent = 0
	return true
}

// IsKeepalive reports whether the current ping is the client's first input after being idle. Such
// pings are exempt from rate limits, so keepalives work under any limit.
func (l *Loop) IsKeepalive() (is bool) {
	is, l.endsSilence = l.endsSilence, false
	return is
}
