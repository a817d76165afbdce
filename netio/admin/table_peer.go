package admin

import "strconv"

// Peers holds metrics for connections to other nodes. It is empty on a single node.
type Peers struct {
	Handshakes, Failed uint64 // incoming handshakes, and how many failed
	Nodes              []Peer
}

// Peer holds metrics for one other node, summed over all connections to that node.
type Peer struct {
	Number int
	Up     bool // whether messages currently reach the peer

	BytesIn, BytesOut       uint64
	MessagesIn, MessagesOut uint64
	QueueBytes              int
	RoundMicros             int64 // the latest round-trip time
	AheadMicros             int64 // the peer's clock minus this node's clock
}

func peerTable(s *Sample) []Metric {
	perPeer := perItem("node", s.Peers.Nodes,
		func(p *Peer) string { return strconv.Itoa(p.Number) })
	return []Metric{
		perPeer("throng_peer_up", Gauge, "1 while messages reach the node, else 0.",
			func(p *Peer) float64 { return number(p.Up) }),
		perPeer("throng_peer_round_trip_seconds", Gauge, "Latest round-trip time to the node.",
			func(p *Peer) float64 { return float64(p.RoundMicros) / 1e6 }),
		perPeer("throng_peer_clock_ahead_seconds", Gauge,
			"How far the peer's clock is ahead of this node's, within half a round trip.",
			func(p *Peer) float64 { return float64(p.AheadMicros) / 1e6 }),
		perPeer("throng_peer_queue_bytes", Gauge, "Bytes that wait to be sent to the node.",
			func(p *Peer) float64 { return float64(p.QueueBytes) }),
		perPeer("throng_peer_messages_received_total", Counter, "Messages from the node.",
			func(p *Peer) float64 { return float64(p.MessagesIn) }),
		perPeer("throng_peer_messages_sent_total", Counter, "Messages to the node.",
			func(p *Peer) float64 { return float64(p.MessagesOut) }),
		perPeer("throng_peer_received_bytes_total", Counter, "Bytes from the node.",
			func(p *Peer) float64 { return float64(p.BytesIn) }),
		perPeer("throng_peer_sent_bytes_total", Counter, "Bytes to the node.",
			func(p *Peer) float64 { return float64(p.BytesOut) }),
		counter("throng_peer_handshakes_total", "Incoming peer handshakes.", s.Peers.Handshakes),
		counter("throng_peer_handshakes_failed_total",
			"Incoming peer handshakes that were rejected or did not complete.", s.Peers.Failed),
	}
}
