package sessions

import (
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/internal/conns"
)

// Each event loop limits how many sessions it opens concurrently, and queues the other connections.
// New sessions are expensive: each player follows friends and joins rooms, which notifies many
// other players. Admitting all of a failed node's players at once could delay Raft heartbeats until
// healthy leaders step down. The limit reacts to slow shards, which may be on other nodes. A
// conns.Pacer reacts sooner if this node's own CPU is saturated.
const (
	// The limit starts at windowStart. Each session that opens within openTarget raises it by one,
	// and each slower session lowers it by one, down to windowMin.
	windowStart = 16
	windowMin   = 4
	openTarget  = 200 * time.Millisecond
	// The limit is never below the loop's connection count divided by connectionsPerOpen. A large
	// node can then keep up with its normal login rate, even while garbage collection slows it
	// down.
	connectionsPerOpen = 2048
	// A session that is still opening after openOverdue no longer counts toward the limit.
	// Otherwise one leaderless shard would block logins on all other shards.
	openOverdue = time.Second
)

// openWindow is an adaptive limit on the sessions that a loop opens concurrently.
type openWindow struct {
	limit   int
	floor   int                      // this many sessions may open at once, even if limit is lower
	started map[uint64]time.Duration // when each session began to open, by connection number
	pace    conns.Pacer
}

func newOpenWindow() openWindow {
	return openWindow{limit: windowStart, started: map[uint64]time.Duration{}}
}

func (w *openWindow) hasRoom() bool { return len(w.started) < max(w.limit, w.floor) }

// finish stops counting a connection's session, and adapts the limit to how long it took to open.
func (w *openWindow) finish(conn uint64, now time.Duration) {
	switch began, counted := w.started[conn]; {
	case !counted:
	case now-began > openTarget:
		w.limit = max(w.limit-1, windowMin)
	default:
		w.limit++
	}
	delete(w.started, conn)
}

// tick stops counting sessions that have been opening for longer than openOverdue. It also lowers
// the limit if most of it is unused.
func (w *openWindow) tick(now time.Duration, connections int) {
	w.floor = connections / connectionsPerOpen
	if w.limit > max(windowStart, 4*len(w.started)) {
		w.limit = max(windowStart, w.limit/2)
	}
	for conn, began := range w.started {
		if now-began > openOverdue {
			w.finish(conn, now)
		}
	}
}

// queuedOpen is an authenticated connection that waits for its session to be opened.
type queuedOpen struct {
	conn  uint64
	user  grid.ID
	since time.Duration
}

var errOpensQueued = fault.New(fault.ResourceExhausted,
	"too many players are connecting at once: connect again later")

// admit opens a session for an authenticated connection, or queues the connection. It queues even
// behind a long wait, because a refused client would only come back sooner. Backends never wait.
func (l *Loop) admit(k *Client, user grid.ID) {
	switch now := time.Duration(l.Nanos()); {
	case k.Is(conns.IsServer):
		l.openAs(k, user)
	case len(l.queued) == 0 && l.mayOpen():
		l.openCounted(k, user, now)
	default:
		l.queued = append(l.queued, queuedOpen{k.Number(), user, now})
	}
}

// admitQueued opens sessions for the oldest queued connections. It refuses those whose handshake
// would probably time out, so that no session is opened only to be closed again.
func (l *Loop) admitQueued(ticked bool) {
	if ticked {
		l.window.tick(time.Duration(l.Nanos()), l.Connections())
		l.window.pace.Tick(&l.Loop.Loop)
	}
	for ; len(l.queued) > 0; l.queued = l.queued[1:] {
		q, now := l.queued[0], time.Duration(l.Nanos())
		k := sessionOf(l.Find(q.conn))
		if k == nil {
			continue
		}
		k.Blame()
		if k.State != conns.Greeting {
			k.opening = nil
		} else if now-q.since > l.server.options.HelloTimeout*3/4 {
			l.refuseHello(k, errOpensQueued)
		} else if l.mayOpen() {
			l.openCounted(k, q.user, now)
		} else {
			break
		}
	}
}

// mayOpen reports whether another session may start opening. The caller must then open one.
func (l *Loop) mayOpen() bool { return l.window.hasRoom() && l.window.pace.Allow() }

// openCounted opens a session, which counts toward the loop's limit until the slot answers.
func (l *Loop) openCounted(k *Client, user grid.ID, now time.Duration) {
	if l.openAs(k, user); k.Opens() {
		l.window.started[k.Number()] = now
	}
}
