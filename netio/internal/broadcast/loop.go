package broadcast

import (
	"sync/atomic"

	"github.com/panjf2000/gnet/v2"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/internal/conns"
)

// Handler receives command results (outcomes) and pushes from the shards, on the loop's goroutine.
type Handler interface {
	// Settle handles the i-th command result in o.
	Settle(o *grid.Outcomes, i int)
	// Pushed handles a push for the session of one connection.
	Pushed(k *conns.Conn, to grid.Address, kind grid.Kind, body []byte)
}

// Member is a connection together with its stream subscriptions.
type Member struct {
	conns.Conn
	User    grid.ID
	Session grid.SessionID
	first   uint32 // the index of its first subscription in the loop's rooms, or 0
	CanMove bool   // the client follows offers to move to another node
}

// member returns m. Structs that embed a Member inherit this method, which lets memberOf find the
// Member.
func (m *Member) member() *Member { return m }

// memberOf returns the Member that embeds k.
func memberOf(k *conns.Conn) *Member { return k.Owner().(interface{ member() *Member }).member() }

// Loop holds an event loop's stream subscriptions, and its pending command results and pushes. All
// fields except queue belong to the loop's goroutine.
type Loop struct {
	conns.Loop
	fan     *FanOut
	handler Handler
	rooms   rooms
	missing conns.Scan // notifies all subscribers of lost pushes

	backlog  []*grid.Outcomes // command results waiting to be handled
	first    int              // index of the first unfinished entry in backlog
	settled  int              // results already handled in backlog[first]
	received uint64           // number of result batches ever added to backlog
	released uint64           // number of result batches fully handled

	pushes        []queuedPush // single-connection pushes waiting to be handled
	pushBytes     []byte       // the bodies of those pushes
	pushesHandled int          // index of the next push to handle
	pushesDone    uint64       // total pushes handled
	pushesAfter   uint64       // how many result batches to handle before any push in l.queue

	missed map[uint64]bool // taken from queue.missed; nil once that is empty too

	parts    []part          // this loop's share of active batches, oldest first
	targets  [][]*conns.Conn // unused lists of recipients
	links    []link          // the nodes of all connections' write lists
	unlinked int32           // 1-based head of the free list in links; 0 if empty

	deliveries []*delivery // output of the follow.Tracker, oldest first
	handovers  handovers

	queue queue
	Late  atomic.Uint64 // pushes dropped because the connection had closed
}

// Init initialises the loop and registers it with f.
func (l *Loop) Init(f *FanOut, s *conns.Server, e gnet.EventLoop, c conns.Handler, h Handler) {
	l.fan, l.handler = f, h
	l.rooms.init()
	l.handovers.seen = make(map[*Member]map[uint64]bool)
	l.handovers.redirects = make(map[uint64]func(grid.Kind, []byte))
	l.Loop.Init(s, e, c)
	f.loops[l.Number()].Store(l)
}

// HandleQueue handles a limited number of the queued command results and pushes.
func (l *Loop) HandleQueue() {
	l.takeQueue()
	l.handleQueue(outcomesTurn, pushesTurn)
	l.missSome()
	l.deliverSome()
}

// Broadcast writes the active batches to a limited number of connections and flushes all output.
func (l *Loop) Broadcast() {
	l.assignParts()
	l.EndEvent() // flush connections with replies first, including their pushes
	l.writeBroadcasts()
	l.missing.Step(&l.Loop, missSubscribed)
	l.EndEvent()
}

// HasMore reports whether work remains for the loop's next iteration.
func (l *Loop) HasMore() bool {
	return len(l.backlog) > 0 || len(l.pushes) > 0 || l.pushesAfter != never || len(l.parts) > 0 ||
		len(l.deliveries) > 0 || l.missed != nil || !l.missing.Done()
}

// End unsubscribes a connection from all streams and users, and discards its pending pushes.
func (l *Loop) End(k *Member) {
	l.leaveAll(k)
	l.ForgetSeen(k)
	if l.fan.Follows != nil && k.Session != 0 && !l.Abandons() {
		l.fan.Follows.Disconnect(k.Number())
	}
	for k.Links != 0 {
		l.TakePush(&k.Conn)
	}
}
