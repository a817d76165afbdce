package sim

import (
	"context"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	calls "github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/record/commit"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/shard/assembly"
)

// hostMatches starts a process's host for authoritative matches.
func (n *node) hostMatches(l *life, at *assembly.Node) {
	w := n.w
	alive := func(f func()) { n.whileAlive(l.number, f) }
	open := func(module string, id grid.ID, d authoritative.Dispatcher) (authoritative.Handler, error) {
		if module == quizModule {
			return &quizmaster{w: w, node: n, host: d}, nil
		}
		if module == cupModule {
			return &cupMatch{w: w, life: l, host: d, id: id}, nil
		}
		if _, isTable := tableRules(module); isTable {
			host := d
			return n.openTable(&dealer{w: w, life: l, alive: alive, host: host, id: id}, module), nil
		}
		return &referee{Dispatcher: d, w: w, bout: w.arena.bout(id), alive: alive}, nil
	}
	l.matches = at.HostMatches(authoritative.Options{Clock: l.clock, Log: w.log.With("node", n.index),
		Open: open, Rules: offeredRules, SessionGrace: grace})
	l.calls = hostCalls{w: w, life: l, alive: alive, Calls: n.newCalls(l, at)}
	l.matches.Connect(l.calls)
	l.matches.Follow()
}

// offeredRules implements authoritative.Options.Rules.
func offeredRules(module string) (_ authoritative.Rules, found bool) {
	if module == quizModule {
		return quizRules, true
	}
	return tableRules(module)
}

// newCalls returns a process's client for operations. Like the server's, it has a queue for writes to the database.
func (n *node) newCalls(l *life, at *assembly.Node) *calls.Client {
	s := grid.Services{Records: &processRecords{records: n.w.records, of: l}, Clock: l.clock, Matches: l.matches}
	queue := commit.Over(at.Router, commit.Options{Ops: slot.Ops(new(s)), Records: s.Records, Clock: l.clock})
	s.Records = queue.Records()
	return calls.New(calls.Options{Shards: queue, Ops: slot.Ops, Services: s, Random: n.w.draw, Now: clock.Nanos()})
}

// hostCalls wraps a match host's calls to record acknowledged checkpoints.
type hostCalls struct {
	job.Calls
	w     *world
	life  *life
	alive func(func()) // runs its argument unless the node has lost power
}

// Query implements grid.Calls.
func (c hostCalls) Query(ctx context.Context, s grid.Slot, kind grid.Kind, body []byte) ([]byte, error) {
	c.life.visited.Add(1)
	return c.Calls.Query(ctx, s, kind, body)
}

// Repeat implements grid.Calls.
func (c hostCalls) Repeat(ctx context.Context, s grid.Slot, kind grid.Kind, body []byte) ([]byte, error) {
	reply, err := c.Calls.Repeat(ctx, s, kind, body)
	if err == nil {
		c.alive(func() { c.w.arena.committed(body) })
	}
	return reply, err
}

// askWithin is how long a gateway waits for a reply from an authoritative match.
const askWithin = 3 * time.Second

// edgeMatches implements grid.Matches using the match host on the client's current node.
type edgeMatches struct{ *client }

// host returns the client's node and its process, which is nil if the node is not serving.
func (c edgeMatches) host() (*node, *life) {
	defer c.takeTurn()()
	n := c.w.nodes[c.node]
	if l := n.gateway(); l != nil && c.reaches(n) {
		return n, l
	}
	return n, nil
}

// Offer implements grid.Matches.
func (c edgeMatches) Offer(module string) grid.Offer {
	if _, l := c.host(); l != nil {
		return l.matches.Offer(module)
	}
	return grid.Offer{}
}

// PlayersNode implements grid.Matches.
func (edgeMatches) PlayersNode(context.Context) uint32 { return 0 }

// Stop implements grid.Matches.
func (c edgeMatches) Stop(ctx context.Context, id grid.ID) error {
	if _, l := c.host(); l != nil {
		return l.matches.Stop(ctx, id)
	}
	return errDown
}

// Place implements grid.Matches.
func (c edgeMatches) Place(ctx context.Context, module string) (id grid.ID) {
	if _, l := c.host(); l != nil {
		id = l.matches.Place(ctx, module)
	}
	return id
}

// Ask implements grid.Matches.
func (c edgeMatches) Ask(ctx context.Context, id grid.ID, message []byte) ([]byte, error) {
	n, l := c.host()
	if l == nil || id == (grid.ID{}) {
		return nil, errDown
	}
	ctx, cancel := context.WithTimeout(ctx, askWithin)
	defer cancel()
	answer, err := l.matches.Ask(ctx, id, message)
	// After a power loss, the process runs on for a moment with a disk that is then discarded.
	if !n.whileAlive(l.number, func() {}) {
		c.w.log.Debug("an answer is lost with its node", "node", n.index, "match", id, "error", err)
		return nil, errDown
	}
	if err != nil && ctx.Err() != nil {
		err = errDown
	}
	return answer, err
}
