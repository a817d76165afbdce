package cluster

import (
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard/internal/fitness"
	"github.com/thronggrid/throng/shard/peer"
)

const (
	// relayedAgeMax is how long the report of a node that is not connected counts.
	relayedAgeMax = 4 * time.Second
	// A link that falls silent twice within flapWindow counts as broken for flapPenalty, even if it
	// connects again. For example, it may pass only small packets.
	flapWindow, flapPenalty = 30 * time.Second, 10 * time.Second
)

// gossip holds the nodes' fitness reports. It is safe for concurrent use.
type gossip struct {
	mu    sync.Mutex
	own   fitness.Report
	nodes map[uint32]*observed
}

// observed is this node's knowledge of another. Times are in µs.
type observed struct {
	report *fitness.Report // immutable; nil if there is none
	at     int64           // when the report was made
	polled bool            // a poll is in flight

	// offset is how far the node's system clock is ahead of this node's time, give or take margin.
	offset, margin time.Duration
	measured       bool

	fellSilent, flapsUntil int64
}

// of returns a node's entry. The caller holds mu.
func (g *gossip) of(node uint32) *observed {
	if g.nodes[node] == nil {
		g.nodes[node] = new(observed)
	}
	return g.nodes[node]
}

// poll asks a node for its reports, unless it has yet to answer the last poll.
func (n *Node) poll(node uint32) {
	g, sent := &n.gossip, n.clock.Micros()
	g.mu.Lock()
	o := g.of(node)
	busy := o.polled
	o.polled = true
	g.mu.Unlock()
	if busy {
		return
	}
	request := n.testimonyFor(node).append(appendSubject(nil, aboutFitness, 1))
	n.call(node, request, func(body []byte, err error) {
		m, err := readFitness(body, err)
		if err == nil {
			n.witnesses.Witness(node, m.Reached)
		}
		now := n.clock.Micros()
		g.mu.Lock()
		defer g.mu.Unlock()
		o.polled, o.measured = false, err == nil
		switch {
		case err == nil:
			o.offset, o.margin = micros(m.System-(sent+now)/2), micros(now-sent)/2
			for _, r := range m.Reports {
				if about := g.nodes[r.Node]; about != nil && sent-r.Age > about.at {
					about.report, about.at = &r, sent-r.Age
				}
			}
		case errors.Is(err, peer.ErrLost) && micros(now-sent) > peer.SilenceMax/2:
			if now-o.fellSilent < flapWindow.Microseconds() {
				o.flapsUntil = now + flapPenalty.Microseconds()
			}
			o.fellSilent = now
		}
	})
}

// readFitness decodes the outcome of a call with aboutFitness.
func readFitness(answer []byte, err error) (m fitness.Message, _ error) {
	if err != nil {
		return m, err
	}
	body, _, _, err := answerOf(answer)
	if err != nil {
		return m, err
	}
	err = parse("fitness reports", body, m.Decode)
	return m, err
}

func micros(n int64) time.Duration { return time.Duration(n) * time.Microsecond }

// takePoll answers another node's poll.
func (n *Node) takePoll(from uint32, in *pack.Cursor, fields int, answer func([]byte)) {
	var t testimony // release 0.7.0 sends none
	if fields > 0 {
		if err := t.decode(in); err != nil {
			answer(refused(fault.New(fault.InvalidArgument, "decode a testimony: %v", err)))
			return
		}
	}
	n.hear(from, &t)
	g, now := &n.gossip, n.clock.Micros()
	m := fitness.Message{System: clock.System(n.clock), Reached: n.witnesses.Reached()}
	g.mu.Lock()
	m.Reports = append(m.Reports, g.own)
	for _, o := range g.nodes {
		if o.report != nil && len(o.report.Missing) > 0 && micros(now-o.at) < relayedAgeMax {
			m.Reports = append(m.Reports, *o.report)
			m.Reports[len(m.Reports)-1].Age = now - o.at
		}
	}
	g.mu.Unlock()
	answer(done(m.Append(nil)))
}

// observe returns the current knowledge of the other nodes, and the nodes without a working
// connection.
func (n *Node) observe() (others map[uint32]observed, missing []uint32) {
	g, now, connected := &n.gossip, n.clock.Micros(), n.connections.connected()
	others = make(map[uint32]observed)
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, p := range *n.others.Load() {
		o, up := g.of(p.Number), slices.Contains(connected, p.Number)
		if !up || now < o.flapsUntil {
			missing = append(missing, p.Number)
		}
		o.measured = o.measured && up
		if !o.measured && micros(now-o.at) >= relayedAgeMax {
			o.report = nil
		}
		others[p.Number] = *o
	}
	maps.DeleteFunc(g.nodes, func(node uint32, _ *observed) bool {
		_, known := others[node]
		return !known
	})
	return others, missing
}

// publish sets this node's report.
func (g *gossip) publish(own *fitness.Report) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.own = *own
}

// shift corrects the measured offsets after this node's time has jumped.
func (g *gossip) shift(jump time.Duration) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, o := range g.nodes {
		o.offset -= jump
	}
}
