package sessions

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/internal/broadcast"
)

// A session moves from an old node to the new one that leads its match's slot:
//
//  1. The old node starts to note which numbered messages the session's streams get, and sends the
//     new node a ticket (move_out.go).
//  2. The new node taps those streams, so that all nodes number their messages and send it a copy.
//     It keeps the copies, and answers with its URL (move_in.go).
//  3. The old node pushes the URL. The client stops sending, and says hello on the new node.
//  4. The user's slot binds the session to the new connection, and notifies the old node.
//  5. After a barrier to all nodes, the old node writes its last frames and says goodbye. It sends
//     the new node the numbers that it has noted.
//  6. The new node welcomes the client, and continues with the messages that have other numbers.
//
// Between steps 4 and 6, the session belongs to a connection that is not open yet. Whatever visits
// the open connections, such as a recheck or maintenance, misses it, so step 6 must catch up.

// Limits of moves.
const (
	// MovesPerSecondMax is how many moves from a node may start in a second, and how many to it.
	// A move costs about as much as a join, so this takes about a quarter of a core.
	MovesPerSecondMax = 200
	// ArrivalsMax is how many sessions a node may expect at once. It is reached only if clients
	// take seconds to accept, and bounds the messages that are kept for them.
	ArrivalsMax = 512
	// MovingPlayersMax is the size of the largest match whose players move to its node. In a larger
	// one, the writes to players cost far more than a message to each node, and are better spread.
	MovingPlayersMax = 128

	// overlap is the pause before a node relies on a tap, and again before the offer. A goroutine
	// can be between choosing a message's destinations and sending it, where no barrier finds it.
	// A move is exact unless that takes longer than this.
	overlap = 200 * time.Millisecond
	// offerTime is how long a client has to accept an offer.
	offerTime = 5 * time.Second
	// moveTime is how long the nodes keep anything for a move. It covers the tap, both pauses,
	// the offer and the barrier. A move that takes longer ends with wire.KindMissed.
	moveTime = 10 * time.Second
	// stepTime limits each wait for other nodes.
	stepTime = 2 * time.Second
)

// Cluster connects a gateway to the others, so that sessions can move. Its methods must be safe for
// concurrent use, and only those with a context may block. Package shard/forward describes them.
type Cluster interface {
	OtherLeader(key []byte) uint32
	IsSpread(key []byte) bool
	Tap(ctx context.Context, keys [][]byte, lasts time.Duration) error
	Barrier(ctx context.Context) error
	AskGateway(ctx context.Context, node uint32, question []byte) ([]byte, error)
	ServeGateways(func(question []byte, answer func([]byte)))
	Forward(*grid.Effects)
}

// MoveOptions configures moves. All fields are required.
type MoveOptions struct {
	Cluster Cluster
	URL     string      // where clients reach this node
	Accepts func() bool // reports whether the node is fit to get more players
}

// MoveStats counts a node's moves.
type MoveStats struct {
	Offered uint64 // offers to this node's clients
	Refused uint64 // moves that the other node did not want, so that nothing was offered
	Arrived uint64 // sessions that have moved to this node
}

// moves is the state of moves that all loops share.
type moves struct {
	MoveOptions
	running context.Context
	fan     *broadcast.FanOut
	tasks   sync.WaitGroup

	busyUntil                 atomic.Int64 // a loop was recently overloaded; see call.Client.Now
	offered, refused, arrived atomic.Uint64

	mu       sync.Mutex
	arrivals map[grid.SessionID]*arrival
	out, in  movePace
	stopped  bool
}

// ticket tells the new node about a session that may move there. It is encoded as JSON.
type ticket struct {
	From  grid.Address
	User  []byte
	Match []byte
	Keys  [][]byte // all of the session's streams
	// Connections is how many the old node has.
	Connections int64
	// The rest comes from the credential, which the client does not show again.
	Login   []byte
	Expires int64
	Vars    map[string]string
}

func (t *ticket) fingerprint() uint64 {
	var keys []string
	for _, key := range t.Keys {
		keys = append(keys, string(key))
	}
	return session.Fingerprint(t.From, keys)
}

// EnableMoves lets sessions move from and to this node, until running ends. Call it before the
// first connection.
func (s *Server) EnableMoves(running context.Context, f *broadcast.FanOut, o MoveOptions) {
	s.moves = &moves{MoveOptions: o, running: running, fan: f,
		arrivals: make(map[grid.SessionID]*arrival)}
	o.Cluster.ServeGateways(s.answerTicket)
}

// MoveStats returns the node's counts of moves.
func (s *Server) MoveStats() MoveStats {
	m := s.moves
	if m == nil {
		return MoveStats{}
	}
	return MoveStats{m.offered.Load(), m.refused.Load(), m.arrived.Load()}
}

// spawn runs a task on its own goroutine, and reports false if the server has stopped.
func (m *moves) spawn(task func()) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.stopped {
		return false
	}
	m.tasks.Go(task)
	return true
}

// wait waits for the tasks, after running has ended.
func (m *moves) wait() {
	m.mu.Lock()
	m.stopped = true
	m.mu.Unlock()
	m.tasks.Wait()
}

// sleep waits for d, or until the server stops.
func (m *moves) sleep(d time.Duration) {
	select {
	case <-time.After(d):
	case <-m.running.Done():
	}
}

// push sends a push to a connection on another node.
func (m *moves) push(to grid.Address, kind grid.Kind, body []byte) {
	var e grid.Effects
	e.Push(to, kind, append(e.Begin(), body...))
	m.Cluster.Forward(&e)
}

// movePace limits moves to MovesPerSecondMax.
type movePace struct {
	paidAt time.Duration // when the moves so far would end, if they were spread evenly
}

// moveBurst is how far moves may be ahead of an even pace. It is more than a loop's tick.
const moveBurst = 200 * time.Millisecond

// allow reports whether another move may start now, and counts it if so.
func (p *movePace) allow(now time.Duration) bool {
	if p.paidAt >= now+moveBurst {
		return false
	}
	p.paidAt = max(p.paidAt, now) + time.Second/MovesPerSecondMax
	return true
}

// moveSteps holds functions that other goroutines want a loop to run.
type moveSteps struct {
	any     atomic.Bool
	waiting []func() // guarded by the Inbox mutex
}

// post runs a step of a move on the loop. It is safe for concurrent use.
func (l *Loop) post(step func()) {
	l.Inbox.Lock()
	l.moveSteps.waiting = append(l.moveSteps.waiting, step)
	l.moveSteps.any.Store(true)
	l.Inbox.Unlock()
	l.Post()
}

// postAfter is like post, but waits first.
func (l *Loop) postAfter(d time.Duration, step func()) {
	time.AfterFunc(d, func() { l.post(step) })
}

// maintainMoves runs the posted steps, and looks for players who should move.
func (l *Loop) maintainMoves(ticked bool) {
	if l.moveSteps.any.Load() {
		l.Inbox.Lock()
		steps := l.moveSteps.waiting
		l.moveSteps.waiting = nil
		l.moveSteps.any.Store(false)
		l.Inbox.Unlock()
		for _, step := range steps {
			step()
		}
	}
	if !ticked || l.server.moves == nil {
		return
	}
	// A loop that merely lags still takes players, because each move saves the cluster work.
	if l.IsOverloaded() {
		l.server.moves.busyUntil.Store(l.Nanos() + int64(time.Second))
	}
	l.visitPlayers()
}
