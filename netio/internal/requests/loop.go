package requests

import (
	"sync/atomic"

	"github.com/panjf2000/gnet/v2"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/rate"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/netio/internal/conns"
	"github.com/thronggrid/throng/netio/internal/deadline"
	"github.com/thronggrid/throng/netio/internal/sessions"
)

// Loop serves the requests of an event loop's connections. Everything but the counters belongs to
// the loop's goroutine.
type Loop struct {
	sessions.Loop
	server    *Server
	deadlines deadline.Shared
	relays    Relays  // may be nil
	matches   Matches // may be nil

	cursor    pack.Cursor    // reads the current request; a field to avoid allocation
	scratch   []byte         // the prepared body of the request being served
	part      []byte         // the first slot's result in a multi-slot read
	gathering grid.Gathering // reads the other slots of a multi-slot read
	remote    bool           // the multi-slot read needs another node or the swap file
	failure   []byte         // the encoded error shared by a failed batch of requests
	refusal   fault.Error    // reusable rate limit error
	linger    linger         // writes delayed for batching
	relayed   bool           // this event queued messages for relaying

	lateHooks map[uint64]lateHook // by the number of a closed connection

	Dropped atomic.Uint64 // results dropped because the connection had closed
	Floods  atomic.Uint64 // connections closed for far too many requests
}

// Init initialises the loop and the layers below it.
func (l *Loop) Init(r *Server, s *sessions.Server, shards grid.Shards, e gnet.EventLoop) {
	l.server = r
	l.gathering.Read = l.readSlot
	if r.options.Relays != nil {
		l.relays = r.options.Relays()
	}
	if r.options.Matches != nil {
		l.matches = r.options.Matches()
	}
	l.linger.init(l.Post)
	l.Loop.Init(s, r.options.FanOut, shards, e, l)
}

// Turn implements conns.Handler.
func (l *Loop) Turn(ticked bool) (more bool) {
	l.HandleQueue()
	l.ServeWaiting()
	more = l.MaintainSessions(ticked)
	l.Broadcast()
	if ticked && len(l.lateHooks) > 0 {
		l.expireLateHooks()
	}
	return l.HasMore() || more
}

// Flush implements conns.Handler. It submits the commands and relayed messages queued during the
// current event.
func (l *Loop) Flush() {
	awake := l.Staged || l.relayed // waiting would save no wakeup
	if len(l.linger.writes) > 0 && (awake || l.Shutdown || l.linger.isOver()) {
		l.stageLingering()
	}
	l.Loop.Flush()
	if l.relayed {
		l.relayed = false
		l.server.options.FanOut.Start()
		if l.relays != nil {
			l.relays.Flush()
		}
		if l.matches != nil {
			l.matches.Flush()
		}
	}
}

// Blocked implements conns.Handler.
func (l *Loop) Blocked(k *conns.Conn) bool { return connOf(k).isBlocked() }

// Settled implements conns.Handler.
func (l *Loop) Settled(c *conns.Conn) bool {
	k := connOf(c)
	return !k.Opens() && (k.rare == nil || len(k.rare.reads) == 0 && !k.isBlocked())
}

// Closed implements conns.Handler.
func (l *Loop) Closed(c *conns.Conn) {
	k := connOf(c)
	if k.inFlight() { // apply the writes already received
		l.stageLingering()
	}
	l.keepHook(k)
	if k.shared != nil {
		calls := l.server.options.Calls
		calls.Users.Release(rate.Key(k.User), k.shared, calls.Now())
	}
	l.EndClient(&k.Client)
	if k.rare != nil && k.rare.blocked != nil {
		k.rare.blocked()
	}
	k.Watch(nil)
	k.rare, k.shared = nil, nil
}
