package raftnet

import (
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/shard/peer"
)

const (
	// requestsMax is the capacity of a group's queue of incoming requests.
	requestsMax = 64
	// callTimeout is how long to wait for a connected peer's Raft to reply. Network failures are
	// detected separately, by the connection.
	callTimeout = 5 * time.Second
)

var (
	errBusy = errors.New("the group's Raft request queue is full")
	// ErrTimeout is the result of a request that a connected node did not answer in time.
	ErrTimeout = errors.New("the other node's Raft did not answer in time")
)

// Transport is one group's raft.Transport.
type Transport struct {
	net    *Net
	self   uint32
	number uint32
	stop   chan struct{} // closed by Close

	consumer chan raft.RPC
	screen   func(command any) error                // filters incoming requests; see Screen
	onAnswer func(raft.ServerID, raft.AppendFuture) // observes pipeline replies; may be nil
	newest   func() uint64                          // returns the leader's commit index; may be nil
	observe  func(index uint64, before int64)       // receives the leader's commit index
	hurry    atomic.Bool                            // disables heartbeat batching
	state    atomic.Pointer[func() RaftState]       // set by UseState; nil until then
	led      atomic.Uint64                          // this node's latest term as leader
	// claim is the latest term whose leader exited or transferred leadership to this node, or 0.
	claim atomic.Uint64

	mu struct {
		sync.Mutex
		pending    []pending // requests awaiting Raft's reply, in order
		answering  bool      // the answerAll goroutine is running
		closed     bool
		askedTerm  uint64     // highest term of a received vote request
		votedTerm  uint64     // highest term in which this node voted for another
		leaderTerm uint64     // highest term of a request from a leader
		storing    uint64     // term of the leader whose entries Raft is storing, or 0
		snapshot   *incoming  // nil if none is being received
		candidacy  *candidacy // the scheduled campaign, or nil
	}
	running sync.WaitGroup // the goroutines that wait for Raft
}

var (
	_ raft.Transport   = (*Transport)(nil)
	_ raft.WithPreVote = (*Transport)(nil)
	_ raft.WithClose   = (*Transport)(nil)
)

// Screen registers a filter for incoming Raft requests. If f returns an error, the request fails
// without reaching Raft. The filter runs on connection goroutines and must not block. Call Screen
// before starting Raft.
func (t *Transport) Screen(f func(command any) error) { t.screen = f }

// OnAnswer registers a callback for pipelined AppendEntries requests. The callback runs on a
// connection's goroutine when a request gets a reply or fails, before Raft sees the result. It must
// not block. Call OnAnswer before starting Raft.
func (t *Transport) OnAnswer(f func(from raft.ServerID, answered raft.AppendFuture)) {
	t.onAnswer = f
}

// Hurry disables heartbeat batching if its argument is true, and re-enables it otherwise. Batching
// is disabled while a read waits for heartbeat replies.
func (t *Transport) Hurry(on bool) {
	t.hurry.Store(on)
	if on {
		t.net.heartbeats.flush()
	}
}

// Inject passes a request to the local Raft instance as if another node had sent it. Inject returns
// once the request is queued for Raft, or the transport is closed.
func (t *Transport) Inject(rpc raft.RPC) {
	select {
	case t.consumer <- rpc:
	case <-t.stop:
		rpc.Respond(nil, raft.ErrTransportShutdown)
	}
}

// Consumer starts accepting requests and returns their channel. Requests are rejected until this
// call, so that none arrives before the Screen filter is installed.
func (t *Transport) Consumer() <-chan raft.RPC {
	t.net.open(t)
	return t.consumer
}

// LocalAddr returns this node's name.
func (t *Transport) LocalAddr() raft.ServerAddress { return raft.ServerAddress(ServerID(t.self)) }

// EncodePeer returns a node's name unchanged, as bytes.
func (t *Transport) EncodePeer(_ raft.ServerID, a raft.ServerAddress) []byte { return []byte(a) }

// DecodePeer is EncodePeer's inverse.
func (t *Transport) DecodePeer(b []byte) raft.ServerAddress { return raft.ServerAddress(b) }

// SetHeartbeatHandler does nothing, so heartbeats are handled like any other request.
func (t *Transport) SetHeartbeatHandler(func(raft.RPC)) {}

// AppendEntries sends entries or a heartbeat, and waits for the answer.
func (t *Transport) AppendEntries(_ raft.ServerID, to raft.ServerAddress,
	args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	raise(&t.led, args.Term)
	send := t.now
	if len(args.Entries) == 0 && args.PrevLogEntry == 0 && !t.hurry.Load() { // batch heartbeats
		send = t.net.heartbeats.add
	}
	node, err := nodeOf(to)
	if err != nil {
		return err
	}
	return t.call(to, t.entries(node, args), resp, send)
}

// entries encodes an AppendEntries request for a node.
func (t *Transport) entries(node uint32, args *raft.AppendEntriesRequest) []byte {
	b := begin(t.number, kindAppend, entriesBytes(args))
	return appendEntries(t.appendFreshness(b, node), args)
}

// RequestVote asks a node for its vote. The LeadershipTransfer flag is cleared unless the previous
// term's leader handed over leadership or exited.
func (t *Transport) RequestVote(_ raft.ServerID, to raft.ServerAddress,
	args *raft.RequestVoteRequest, resp *raft.RequestVoteResponse) error {
	r := *args
	r.LeadershipTransfer = r.LeadershipTransfer && t.mayClaim(r.Term)
	return t.call(to, appendVote(begin(t.number, kindVote, 32), &r), resp, t.now)
}

// RequestPreVote asks whether a vote would be given.
func (t *Transport) RequestPreVote(_ raft.ServerID, to raft.ServerAddress,
	args *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse) error {
	return t.call(to, appendPreVote(begin(t.number, kindPreVote, 32), args), resp, t.now)
}

// TimeoutNow asks another node to campaign immediately. The request carries this leader's term, so
// that a late request is rejected.
func (t *Transport) TimeoutNow(_ raft.ServerID, to raft.ServerAddress,
	_ *raft.TimeoutNowRequest, resp *raft.TimeoutNowResponse) error {
	return t.call(to, appendTerm(begin(t.number, kindTimeoutNow, 16), t.led.Load()), resp, t.now)
}

// raise atomically increases a term to at least the given value.
func raise(term *atomic.Uint64, to uint64) {
	for {
		was := term.Load()
		if to <= was || term.CompareAndSwap(was, to) {
			return
		}
	}
}

// now sends a request immediately, without batching.
func (t *Transport) now(r request) { t.net.options.Peers.Call(r.node, peer.Raft, r.body, r.done) }

// call sends a request and waits until its answer is read into resp.
func (t *Transport) call(
	to raft.ServerAddress, body []byte, resp any, send func(request),
) error {
	node, err := nodeOf(to)
	if err != nil {
		return err
	}
	answered := make(chan reply, 2) // room for both the reply and the timeout
	send(request{node, body, func(answer []byte, err error) {
		answered <- reply{append([]byte(nil), answer...), err}
	}})
	late := t.net.options.Clock.AfterFunc(callTimeout, func() {
		answered <- reply{nil, ErrTimeout}
	})
	defer late.Stop()
	select {
	case r := <-answered:
		return t.net.read(r, node, resp)
	case <-t.stop:
		return raft.ErrTransportShutdown
	}
}

// reply is the result of a call.
type reply struct {
	answer []byte
	err    error
}

// read decodes a peer's reply into resp. Raft reuses resp once its request has completed, so read
// must not be called for a reply that arrives after a timeout.
func (n *Net) read(r reply, node uint32, resp any) error {
	if r.err != nil {
		return r.err
	}
	at, err := decodeAnswer(r.answer, resp, headerOf(node))
	if at != 0 {
		n.times.note(node, at)
	}
	return err
}

// Close ends the transport: callers that wait for an answer get an error. Called by Raft.
func (t *Transport) Close() error {
	t.net.forget(t)
	t.mu.Lock()
	was := t.mu.closed
	t.mu.closed = true
	t.withdraw()
	t.mu.Unlock()
	if !was {
		close(t.stop)
	}
	t.endSnapshot(raft.ErrTransportShutdown)
	t.running.Wait()
	return nil
}
