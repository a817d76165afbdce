package client

import (
	"bytes"
	"context"
	"crypto/rand"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	gridcall "github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/commit"
	recordsinmemory "github.com/thronggrid/throng/grid/record/memory"
	"github.com/thronggrid/throng/netio"
	"github.com/thronggrid/throng/netio/credential"
)

const testKey = "a server key of these tests"

// patience is the timeout for anything that a test expects to happen.
const patience = 30 * time.Second

// node is a test server with the real network layer and slots, but no Raft log.
type node struct {
	server *netio.Server
	calls  *gridcall.Client
	shards *memory
	addr   string
}

func startNode(t testing.TB, addr string) *node {
	t.Helper()
	return serveMemory(t, newMemory(t), addr)
}

func serveMemory(t testing.TB, m *memory, addr string) *node {
	t.Helper()
	return serveMemoryOf(t, m, addr, 0)
}

// serveMemoryOf starts a server for the in-memory shards m. The server tells clients that its state was rolled back at
// time setBackAt.
func serveMemoryOf(t testing.TB, m *memory, addr string, setBackAt int64) *node {
	t.Helper()
	calls := callsOf(m)
	return serveOptions(t, m, netio.Options{
		Addr: addr, Loops: 2, Shards: m.withRecords(), Ops: calls.Ops(), Calls: calls, ServerKey: testKey,
		ConnectionsMax: 1000, ReconnectAfter: time.Millisecond, Tokens: m.tokens,
		RolledBackAt: setBackAt,
	})
}

func callsOf(m *memory) *gridcall.Client {
	return gridcall.New(gridcall.Options{Shards: m.withRecords(), Ops: slot.Ops, Services: m.services(),
		Random: func(b []byte) { rand.Read(b) }, Now: clock.Nanos()})
}

func serveOptions(t testing.TB, m *memory, o netio.Options) *node {
	t.Helper()
	s, err := netio.Start(o)
	if err != nil {
		t.Fatal(err)
	}
	n := &node{server: s, calls: o.Calls, shards: m, addr: s.Addr().String()}
	t.Cleanup(n.kill)
	return n
}

// kill ends the node at once.
func (n *node) kill() {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	n.server.Shutdown(ctx)
}

// memory is an in-memory implementation of grid.Shards that replies from its own goroutine. It outlives a node, which
// simulates durable state.
type memory struct {
	mu    sync.Mutex
	slots map[grid.Slot]*slot.Slot
	clock int64
	// restores counts restores from backup. Each restore starts a new incarnation of the node.
	restores uint64
	applied  int
	queue    chan func()
	tokens   *credential.Tokens
	pushes   atomic.Pointer[func(*grid.Effects)]
	records  record.Store
}

const openLevel = uint64(len(grid.FeatureLevels))

func (m *memory) services() grid.Services {
	return grid.Services{Records: m.records, Clock: clock.Real(), Gateways: gateways{m},
		FeatureLevel: func() uint64 { return openLevel }}
}

// gateways forwards pushes to the clients of the single test node.
type gateways struct{ memory *memory }

func (g gateways) Forward(e *grid.Effects)                        { (*g.memory.pushes.Load())(e) }
func (gateways) Relay(grid.Slot, []byte, grid.Kind, []byte, bool) {}
func (gateways) Flush()                                           {}

// withRecords wraps m so that it also serves operations on the record tables.
func (m *memory) withRecords() grid.Shards {
	services := m.services()
	return commit.Over(m, commit.Options{Ops: slot.Ops(&services), Records: m.records, Clock: clock.Real()})
}

func newMemory(t testing.TB) *memory {
	keys, err := credential.ParseKeys(credential.GenerateKeys())
	if err != nil {
		t.Fatal(err)
	}
	tokens, err := credential.New(credential.Options{Keys: keys})
	if err != nil {
		t.Fatal(err)
	}
	m, end := startMemory()
	m.tokens = tokens
	t.Cleanup(end)
	return m
}

func startMemory() (m *memory, end func()) {
	records, err := recordsinmemory.New(slot.Tables()...)
	if err != nil {
		panic(err)
	}
	m = &memory{slots: map[grid.Slot]*slot.Slot{}, queue: make(chan func(), 1<<16),
		records: records}
	done := make(chan struct{})
	go func() {
		defer close(done)
		for f := range m.queue {
			f()
		}
	}()
	return m, func() { close(m.queue); <-done }
}

func (m *memory) slot(s grid.Slot) *slot.Slot {
	if m.slots[s] == nil {
		m.slots[s] = slot.New()
	}
	return m.slots[s]
}

func (m *memory) Listen(pushes func(*grid.Effects)) { m.pushes.Store(&pushes) }

func (m *memory) Origin() grid.Origin { return grid.OriginOf(1, m.restores+1) }

func (m *memory) Open(deliver grid.Deliver) grid.ShardClient {
	return &shardClient{memory: m, deliver: deliver}
}

type shardClient struct {
	*memory
	deliver  grid.Deliver
	refs     []grid.Ref
	commands []slot.Command
	confirms []grid.Ref
}

func (c *shardClient) Write(s grid.Slot, k grid.Kind, id grid.RequestID, body []byte, ref grid.Ref) error {
	c.refs = append(c.refs, ref)
	c.commands = append(c.commands, slot.Command{Slot: s, Kind: k, ID: id, Body: bytes.Clone(body)})
	return nil
}

func (c *shardClient) Ask(grid.Slot, grid.Level, grid.Kind, []byte, grid.Ref) error {
	return grid.ErrRemote
}

func (c *shardClient) Confirm(_ grid.Slot, ref grid.Ref) error {
	c.confirms = append(c.confirms, ref)
	return nil
}

func (c *shardClient) Flush() {
	refs, commands, confirms := c.refs, c.commands, c.confirms
	c.refs, c.commands, c.confirms = nil, nil, nil
	c.queue <- func() {
		if len(refs) > 0 {
			c.deliver(c.apply(refs, commands))
		}
		if len(confirms) > 0 {
			c.deliver(&grid.Outcomes{Refs: confirms, Confirmed: true})
		}
	}
}

func (m *memory) apply(refs []grid.Ref, commands []slot.Command) *grid.Outcomes {
	m.mu.Lock()
	defer m.mu.Unlock()
	o := &grid.Outcomes{Refs: refs}
	m.clock++
	effects := &grid.Effects{}
	for i := range commands {
		o.Bytes = m.do(effects, &commands[i], o.Bytes)
		o.Ends = append(o.Ends, uint32(len(o.Bytes)))
	}
	m.applied += len(commands)
	for len(effects.Due) > 0 {
		m.deliver(effects, effects.Due[0])
		effects.Due = effects.Due[1:]
	}
	if pushes := m.pushes.Load(); pushes != nil {
		(*pushes)(effects)
	}
	return o
}

func (m *memory) do(effects *grid.Effects, c *slot.Command, out []byte) []byte {
	return m.slot(c.Slot).Apply(&grid.Turn{Effects: effects, FeatureLevel: openLevel}, m.clock, c, out)
}

// deliver immediately applies the messages that a slot has queued for other slots.
func (m *memory) deliver(effects *grid.Effects, from grid.Slot) {
	var commands []slot.Command
	m.slot(from).Deliveries(from, nil, func(to grid.Slot, last uint64, body []byte) {
		commands = append(commands,
			slot.Command{Slot: to, Kind: slot.KindDeliver, Body: bytes.Clone(body)},
			slot.Command{Slot: from, Kind: slot.KindAcknowledged, Body: slot.AppendAcknowledged(nil, to, last)})
	})
	for i := range commands {
		m.do(effects, &commands[i], nil)
	}
}

// staleBy is the staleness in µs reported for reads at level grid.Stale.
const staleBy = 41_500

func (c *shardClient) Read(s grid.Slot, level grid.Level, kind grid.Kind, body, out []byte) ([]byte, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if level == grid.Stale {
		out = grid.BeginStale(out, staleBy)
	}
	return c.slot(s).Query(kind, body, out)
}
