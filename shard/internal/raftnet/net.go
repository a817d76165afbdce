package raftnet

import (
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard/peer"
)

// Options configures New.
type Options struct {
	Peers peer.Peers
	Clock clock.Clock
	// Random returns a number in [0, n). It must be safe for concurrent use.
	Random func(n int64) int64
}

// Net multiplexes the Raft traffic of all groups over a node's peer connections. It is safe for
// concurrent use.
type Net struct {
	options    Options
	heartbeats heartbeats
	times      times

	mu     sync.RWMutex
	groups map[uint32]*Transport // open transports

	snapshots atomic.Int32 // snapshots being received
}

// New returns a Net and registers its handlers. Call it before the peers are started.
func New(o Options) *Net {
	n := &Net{options: o, groups: make(map[uint32]*Transport),
		heartbeats: heartbeats{peers: o.Peers, clock: o.Clock}}
	o.Peers.Serve(peer.Raft, n.take)
	o.Peers.Serve(peer.Snapshot, n.takePiece)
	o.Peers.Watch(n.nodeChanged)
	return n
}

// Transport returns the Raft transport for a group. The self argument is this node's number. The
// transport accepts requests after its Consumer method is called, and until it is closed. A group
// may have only one open transport.
func (n *Net) Transport(self, group uint32) *Transport {
	return &Transport{net: n, self: self, number: group, stop: make(chan struct{}),
		consumer: make(chan raft.RPC, requestsMax)}
}

// open starts routing a group's incoming requests to t.
func (n *Net) open(t *Transport) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.groups[t.number] = t
}

// group returns the transport of a group, nil if that is not open here.
func (n *Net) group(number uint32) *Transport {
	n.mu.RLock()
	defer n.mu.RUnlock()
	return n.groups[number]
}

// forget unregisters t, unless a newer transport has replaced it.
func (n *Net) forget(t *Transport) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.groups[t.number] == t {
		delete(n.groups, t.number)
	}
}

var errNotHere = errors.New("this node has no replica of the group")

// take decodes a Raft request from another node and passes it to the group's transport. It runs on
// a connection's goroutine.
func (n *Net) take(from grid.Origin, body []byte, answer func([]byte)) {
	if answer == nil {
		return
	}
	in := &reader{b: body}
	number, k := in.uint(), kind(in.byte())
	t := n.group(uint32(min(number, 1<<32-1)))
	if in.bad || t == nil {
		answer(appendFailure(nil, errNotHere))
		return
	}
	var d freshness
	if k == kindAppend {
		d = readFreshness(in)
	}
	command, term, err := decodeRequest(k, in, headerOf(from.Node()))
	switch {
	case err != nil:
	case k == kindTimeoutNow:
		err = t.handOver(term, command, answer)
	default:
		t.learn(d)
		t.admit(command)
		err = t.submit(command, nil, answer)
	}
	if err != nil {
		answer(appendFailure(nil, err))
	}
}

// nodeChanged handles a peer that has disconnected: it aborts the snapshots that the peer was
// sending. If the peer's process has exited, it also schedules elections in the groups that the
// peer led.
func (n *Net) nodeChanged(e peer.Event) {
	if e.State == peer.Up {
		return
	}
	n.times.forget(e.Node.Node())
	n.mu.RLock()
	all := slices.Collect(maps.Values(n.groups))
	n.mu.RUnlock()
	for _, t := range all {
		t.cutSnapshot(e.Node.Node())
		if e.State == peer.Gone {
			t.leaderGone(ServerID(e.Node.Node()))
		}
	}
}

// serverPrefix is the prefix of Raft server IDs.
const serverPrefix = "node-"

// ServerID returns the name of a node in Raft's configurations.
func ServerID(node uint32) raft.ServerID {
	return raft.ServerID(serverPrefix + strconv.FormatUint(uint64(node), 10))
}

// nodeOf parses the node number from a Raft server address.
func nodeOf(name raft.ServerAddress) (uint32, error) {
	digits, ok := strings.CutPrefix(string(name), serverPrefix)
	n, err := strconv.ParseUint(digits, 10, 32)
	if !ok || err != nil {
		return 0, fmt.Errorf("invalid node name %q", name)
	}
	return uint32(n), nil
}

// headerOf returns the RPC header for messages from a node.
func headerOf(node uint32) raft.RPCHeader {
	name := []byte(ServerID(node))
	return raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: name, Addr: name}
}

// begin encodes the header of a Raft request into a new buffer, with capacity for room more bytes.
func begin(group uint32, k kind, room int) []byte {
	b := make([]byte, 0, binary.MaxVarintLen32+1+room)
	return append(binary.AppendUvarint(b, uint64(group)), byte(k))
}
