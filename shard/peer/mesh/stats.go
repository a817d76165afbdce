package mesh

import (
	"slices"
	"strconv"
	"sync/atomic"

	"github.com/thronggrid/throng/grid/core/metrics"
	"github.com/thronggrid/throng/shard/peer"
)

// counts holds a link's traffic counters over all its connections.
type counts struct {
	bytesIn, bytesOut       atomic.Uint64
	messagesIn, messagesOut atomic.Uint64
}

func (c *counts) in()  { c.messagesIn.Add(1) }
func (c *counts) out() { c.messagesOut.Add(1) }

func (c *counts) messages() uint64 { return c.messagesIn.Load() + c.messagesOut.Load() }

// Stats holds a mesh's connection statistics.
type Stats struct {
	Peers []PeerStats // sorted by node number
	// Handshakes counts incoming handshakes, and Failed counts the unsuccessful ones.
	Handshakes, Failed uint64
}

// PeerStats holds the connection statistics for one node.
type PeerStats struct {
	Node        uint32
	Incarnation uint64 // the most recently connected incarnation, or 0 if none
	Address     string
	State       peer.State // 0 if the node was never reached
	LevelMax    uint64     // the highest feature level that the node knows, while it is connected
	Failure     string     // error of the last connection attempt, if any
	// These fields count all traffic with the peer, including snapshots. Bytes include headers and
	// pings, and messages include replies.
	BytesIn, BytesOut       uint64
	MessagesIn, MessagesOut uint64
	QueueBytes              int // bytes waiting to be sent
	// RoundTripMicros is the latest round-trip time. ClockOffsetMicros is how far the peer's clock
	// was ahead of ours, accurate to half the round-trip time.
	RoundTripMicros, ClockOffsetMicros int64
}

// Stats returns the current statistics. It is safe for concurrent use.
func (m *Mesh) Stats() Stats {
	nodes := *m.nodes.Load()
	out := Stats{Handshakes: m.inbound.begun.Load(), Failed: m.inbound.failed.Load()}
	for _, n := range nodes {
		out.Peers = append(out.Peers, n.stats())
	}
	slices.SortFunc(out.Peers, func(a, b PeerStats) int { return int(a.Node) - int(b.Node) })
	return out
}

func (n *node) stats() PeerStats {
	out := PeerStats{Node: n.number, RoundTripMicros: n.roundTrip.Load(),
		ClockOffsetMicros: n.offset.Load()}
	n.mu.Lock()
	out.Incarnation, out.Address, out.State = n.mu.incarnation, n.mu.address, n.mu.state
	if n.mu.why != nil && n.mu.state != peer.Up {
		out.Failure = n.mu.why.Error()
	}
	n.mu.Unlock()
	if c := n.links[forMain].senders.Load(); c != nil {
		out.LevelMax = c.handshake.them.levelMax
	}
	for _, l := range n.links {
		out.BytesIn += l.counts.bytesIn.Load()
		out.BytesOut += l.counts.bytesOut.Load()
		out.MessagesIn += l.counts.messagesIn.Load()
		out.MessagesOut += l.counts.messagesOut.Load()
		if c := l.senders.Load(); c != nil {
			c.mu.Lock()
			out.QueueBytes += c.mu.waiting
			c.mu.Unlock()
		}
	}
	return out
}

// Metrics adds the mesh's metrics to r.
func (m *Mesh) Metrics(r *metrics.Registry) {
	var s Stats
	if m != nil {
		s = m.Stats()
	}
	r.Counter("throng_peer_handshakes_total", "Incoming peer handshakes.", s.Handshakes)
	r.Counter("throng_peer_handshakes_failed_total",
		"Incoming peer handshakes that were rejected or did not complete.", s.Failed)
	for r, p := range metrics.Each(r, s.Peers) {
		r = r.With("node", strconv.Itoa(int(p.Node)))
		r.Gauge("throng_peer_up", "1 while messages reach the node, else 0.", p.State == peer.Up)
		r.Gauge("throng_peer_round_trip_seconds", "Latest round-trip time to the node.",
			metrics.Seconds(p.RoundTripMicros))
		r.Gauge("throng_peer_clock_ahead_seconds", "How far the peer's clock is ahead of this "+
			"node's, within half a round trip.", metrics.Seconds(p.ClockOffsetMicros))
		r.Gauge("throng_peer_queue_bytes", "Bytes that wait to be sent to the node.", p.QueueBytes)
		r.Counter("throng_peer_messages_received_total", "Messages from the node.", p.MessagesIn)
		r.Counter("throng_peer_messages_sent_total", "Messages to the node.", p.MessagesOut)
		r.Counter("throng_peer_received_bytes_total", "Bytes from the node.", p.BytesIn)
		r.Counter("throng_peer_sent_bytes_total", "Bytes to the node.", p.BytesOut)
	}
}
