package router

import (
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/shard"
)

const (
	testShards = 4
	kindAdd    = grid.Kind(0x0501) // a sample write
	kindGet    = grid.Kind(0x0511) // a sample read
)

var (
	errNotHere = &fault.Error{Code: fault.Unavailable, Message: "no leader here"}
	errMaybe   = &fault.Error{Code: fault.Unavailable, Unknown: true, Message: "lost"}
)

// state is the simulated shard state that all test nodes share.
type state struct {
	mu      sync.Mutex
	table   *shard.Table
	leaders [testShards]uint32
	terms   [testShards]uint64
	done    map[grid.RequestID]int // how often each command was executed
	order   map[uint64][]uint64    // executed sequence numbers, by client and slot
	// flaky chooses what happens to the commands in a flush. With 0 they succeed. With 1 they are executed but reported
	// as having an unknown outcome. With 2 they are reported the same way but not executed.
	flaky   func() int
	routers map[uint32]*Router
	replica uint32          // a follower that serves stale reads, or 0 for none
	full    uint32          // a node that refuses all writes, or 0 for none
	reading func(grid.Slot) // if set, it is called during each read
}

func newState() *state {
	return &state{table: shard.NewTable(testShards), done: map[grid.RequestID]int{},
		order: map[uint64][]uint64{}, flaky: func() int { return 0 }, routers: map[uint32]*Router{}}
}

// replicas implements Options.Replicas by returning all nodes.
func (s *state) replicas(_ int, out []uint32) []uint32 {
	for n := range uint32(len(s.routers)) {
		out = append(out, n+1)
	}
	return out
}

// lead makes a node the leader of a shard. Node 0 leaves the shard without a leader.
func (s *state) lead(number int, node uint32) {
	s.mu.Lock()
	was, term := s.leaders[number], s.terms[number]
	s.leaders[number] = node
	s.terms[number]++
	old, now := s.routers[was], s.routers[node]
	s.mu.Unlock()
	if old != nil {
		old.Leads(number, term, false)
	}
	if now != nil {
		now.Leads(number, term+1, true)
	}
}

func (s *state) leads(node uint32, at grid.Slot) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.leaders[s.table.Shard(at)] == node
}

// fakeHost implements Host for one node over the shared state.
type fakeHost struct {
	*state
	node uint32
}

func (h *fakeHost) Open(d grid.Deliver) grid.ShardClient         { return &fakeClient{host: h, deliver: d} }
func (h *fakeHost) OpenInternal(d grid.Deliver) grid.ShardClient { return h.Open(d) }
func (h *fakeHost) Listen(func(*grid.Effects))                   {}
func (h *fakeHost) Origin() grid.Origin                          { return grid.OriginOf(h.node, 1) }
func (h *fakeHost) Table() *shard.Table                          { return h.table }
func (h *fakeHost) Leader(int) uint32                            { return 0 }

type fakeClient struct {
	host     *fakeHost
	deliver  grid.Deliver
	commands []slot.Command
	refs     []grid.Ref
	confirms []grid.Ref
}

func (c *fakeClient) Write(
	s grid.Slot, k grid.Kind, id grid.RequestID, body []byte, ref grid.Ref,
) error {
	if !c.host.leads(c.host.node, s) {
		return errNotHere
	}
	if c.host.node == c.host.full {
		return &fault.Error{Code: fault.ResourceExhausted, Retry: time.Second, Message: "full"}
	}
	c.commands = append(c.commands, slot.Command{Slot: s, Kind: k, ID: id, Body: append([]byte(nil), body...)})
	c.refs = append(c.refs, ref)
	return nil
}

func (c *fakeClient) Confirm(s grid.Slot, ref grid.Ref) error {
	if !c.host.leads(c.host.node, s) {
		return errNotHere
	}
	c.confirms = append(c.confirms, ref)
	return nil
}

func (c *fakeClient) Ask(grid.Slot, grid.Level, grid.Kind, []byte, grid.Ref) error { return errNotHere }

func (c *fakeClient) Read(
	s grid.Slot, level grid.Level, _ grid.Kind, body, out []byte,
) ([]byte, error) {
	if !c.host.leads(c.host.node, s) && !(level == grid.Stale && c.host.node == c.host.replica) {
		return out, errNotHere
	}
	if c.host.reading != nil {
		c.host.reading(s)
	}
	if level == grid.Stale {
		out = grid.BeginStale(out, 0)
	}
	return append(out, body...), nil
}

func (c *fakeClient) Flush() {
	commands, refs, confirms := c.commands, c.refs, c.confirms
	c.commands, c.refs, c.confirms = nil, nil, nil
	if len(refs)+len(confirms) == 0 {
		return
	}
	fate := c.host.flaky()
	time.AfterFunc(time.Millisecond, func() { c.execute(commands, refs, confirms, fate) })
}

func (c *fakeClient) execute(commands []slot.Command, refs, confirms []grid.Ref, fate int) {
	if len(confirms) > 0 {
		c.deliver(&grid.Outcomes{Refs: confirms, Confirmed: true})
	}
	for i := range commands { // deliver each outcome separately, as if from its own log entry
		cmd := &commands[i]
		o := &grid.Outcomes{Refs: refs[i : i+1]}
		if fate != 2 {
			c.host.note(cmd)
		}
		if fate != 0 {
			o.Err, o.Bytes = errMaybe, cmd.Append(nil)
		} else {
			o.Bytes = append([]byte{0}, cmd.Body...)
			o.Ends = []uint32{uint32(len(o.Bytes))}
		}
		c.deliver(o)
	}
}

// note records a command as executed, unless its request id was already executed.
func (s *state) note(cmd *slot.Command) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if cmd.ID.Seq != 0 && s.done[cmd.ID] > 0 {
		return
	}
	s.done[cmd.ID]++
	key := uint64(cmd.ID.Client[0])<<16 | uint64(cmd.Slot)
	s.order[key] = append(s.order[key], cmd.ID.Seq)
}
