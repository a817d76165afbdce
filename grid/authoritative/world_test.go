package authoritative_test

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/session"
)

var backend = grid.Caller{Server: true}

// world runs two hosts on one in-memory grid, in simulated time. Clients connect to node 2.
type world struct {
	*testing.T
	shards *slottest.Shards
	calls  *call.Client
	hosts  [3]*authoritative.Host // indexed by node number
	leader atomic.Uint32          // leader of all slots; if 0, node 1 leads even slots and node 2 odd ones
	dead   atomic.Uint32
	logs   journal
	told   journal // log of the calls to match handlers
	pushed journal

	pushDelay      atomic.Int64 // how long a push takes to another node, in ns
	isTapped       atomic.Bool  // node 3 gets the pushes too, and they take tapDelay to it
	isRemoved      atomic.Bool  // a deploy has removed all handlers
	lacksLease     atomic.Bool
	passed         atomic.Int64 // the time that dealers have been told of, in ns
	wasInterrupted atomic.Bool  // the input "falter" has failed once
}

// journal collects lines. It is safe for concurrent use.
type journal struct {
	sync.Mutex
	lines []string
}

func (j *journal) Write(b []byte) (int, error) {
	j.Lock()
	defer j.Unlock()
	j.lines = append(j.lines, string(b))
	return len(b), nil
}

// take waits until all goroutines are idle, and then removes and returns the collected lines.
func (j *journal) take() string {
	synctest.Wait()
	j.Lock()
	defer j.Unlock()
	defer func() { j.lines = nil }()
	return strings.Join(j.lines, "; ")
}

func inWorld(t *testing.T, test func(*world)) {
	synctest.Test(t, func(t *testing.T) {
		w := &world{T: t, shards: slottest.New()}
		w.leader.Store(1)
		for n := range uint32(2) {
			w.hosts[n+1] = authoritative.NewHost(authoritative.Options{Cluster: node{w, n + 1}, Gateways: w,
				Open: w.open, Rules: w.rules, Clock: clock.Real(),
				Log: slog.New(slog.NewTextHandler(&w.logs, nil))})
		}
		w.calls = w.shards.Client(func(s *grid.Services) { s.Matches = w.hosts[2] })
		for _, h := range w.hosts[1:] {
			h.Connect(w.calls)
			h.Follow()
			defer h.Close(t.Context())
		}
		test(w)
	})
}

// lead makes a node the leader of all slots. The node then rescans the slots, and its matches reread their player
// lists.
func (w *world) lead(node uint32) {
	w.leader.Store(node)
	w.hosts[node].Look(grid.EverySlot())
	synctest.Wait()
}

// node implements authoritative.Cluster for one of the two test hosts.
type node struct {
	*world
	number uint32
}

func (n node) Self() grid.Origin { return grid.OriginOf(n.number, 1) }

func (n node) Leader(s grid.Slot) uint32 {
	if leader := n.leader.Load(); leader != 0 {
		return leader
	}
	return 1 + uint32(s%2)
}

func (n node) Leads(s grid.Slot) (bool, bool) {
	leads := n.Leader(s) == n.number
	return leads, leads && !n.lacksLease.Load()
}

func (node) Gateways(_ grid.Slot, _ []byte, out []uint32) []uint32 { return append(out, 2) }

const (
	tappingNode = 3
	tapDelay    = 250 * time.Millisecond
)

func (n node) AfterPushes(to uint32, done func()) {
	delay := time.Duration(n.pushDelay.Load())
	if to == tappingNode {
		delay = tapDelay
	}
	time.AfterFunc(delay, done)
}

func (n node) Tell(to uint32, message []byte) {
	if int(to) < len(n.hosts) {
		n.hosts[to].Take(n.number, message, nil)
	}
}

func (n node) Call(to uint32, message []byte, done func([]byte, error)) {
	if to == n.dead.Load() {
		done(nil, fault.New(fault.Unavailable, "the node is dead"))
		return
	}
	n.hosts[to].Take(n.number, message, func(answer []byte) { done(answer, nil) })
}

// Forward implements grid.Gateways.
func (w *world) Forward(e *grid.Effects) {
	for i, p := range e.Pushes {
		if w.isTapped.Load() {
			from := len(e.Nodes)
			e.Nodes = append(e.Nodes, e.NodesOf(&p)...)
			e.Nodes = append(e.Nodes, tappingNode)
			e.Pushes[i].Nodes = grid.Span{From: uint32(from), To: uint32(len(e.Nodes))}
		}
		in := pack.NewCursor(e.Of(p.Body))
		if p.Kind == match.KindDropped {
			d, _ := match.DecodeDroppedEvent(&in)
			fmt.Fprintf(&w.pushed, "%x lost %d", e.Of(p.Audience), d.Count)
			continue
		}
		d, err := match.DecodeDataEvent(&in)
		fmt.Fprint(&w.pushed, d.OpCode, " ", string(d.Data), " ", err)
	}
}

func (*world) Relay(grid.Slot, []byte, grid.Kind, []byte, bool) {}
func (*world) Flush()                                           {}

func (w *world) create(module string) grid.ID {
	w.Helper()
	r, err := call.Do(w.Context(), w.calls, backend, authoritative.Create, &authoritative.CreateRequest{Module: module})
	if err != nil {
		w.Fatal(err)
	}
	return r.ID
}

func (w *world) signal(id grid.ID, data string) (string, error) {
	r, err := call.Do(w.Context(), w.calls, backend, authoritative.Signal,
		&authoritative.SignalRequest{ID: id, Data: data})
	return r.Data, err
}

// player opens a session for the named user, and returns a caller with that session.
func (w *world) player(name string) grid.Caller {
	c := grid.Caller{User: grid.UserID("test", name), Username: name,
		Origin: grid.OriginOf(2, 1), Conn: 1}
	in := pack.NewCursor(w.shards.Command(w, grid.SlotOf(c.User[:]), session.KindOpen,
		&session.OpenRequest{User: c.User, Origin: c.Origin, Conn: c.Conn}))
	opened, err := session.DecodeOpenReply(&in)
	if err != nil {
		w.Fatal(err)
	}
	c.Session = opened.Session
	return c
}

func (w *world) join(c grid.Caller, id grid.ID, word string) (authoritative.JoinReply, error) {
	return call.Do(w.Context(), w.calls, c, authoritative.Join,
		&authoritative.JoinRequest{ID: id, Metadata: map[string]string{"word": word}})
}

// admit makes the handler accept a player, without adding the player to the stream.
func (w *world) admit(c grid.Caller, id grid.ID) error {
	calls := w.shards.Client(func(s *grid.Services) { s.Matches = asksOnly{w.hosts[2]} })
	_, err := call.Do(w.Context(), calls, c, authoritative.Join,
		&authoritative.JoinRequest{ID: id, Metadata: map[string]string{"word": "please"}})
	if fault.CodeOf(err) == fault.Aborted {
		return nil
	}
	return err
}

// asksOnly is a grid.Matches that delivers requests but discards their answers.
type asksOnly struct{ grid.Matches }

func (m asksOnly) Ask(ctx context.Context, id grid.ID, message []byte) ([]byte, error) {
	_, err := m.Matches.Ask(ctx, id, message)
	return nil, cmp.Or(err, error(fault.New(fault.Aborted, "the answer is lost")))
}

// joined returns a new player who has joined the match. It waits until the handler has seen the join.
func (w *world) joined(name string, id grid.ID) grid.Caller {
	w.Helper()
	c := w.player(name)
	if _, err := w.join(c, id, "please"); err != nil {
		w.Fatal(err)
	}
	w.lead(w.leader.Load())
	w.told.take()
	return c
}

func (w *world) send(c grid.Caller, id grid.ID, data string) {
	w.hosts[2].Send(grid.SlotOf(match.Key(id)), inputOf(c, id, data))
}

// counter is a match handler with 10 ticks per second. It counts the players' messages, and executes each as a test
// command such as "kick".
type counter struct {
	*world
	authoritative.Dispatcher
	module  string
	count   int
	seated  int
	ballast int // bytes that Save adds
}

func (w *world) open(module string, _ grid.ID, d authoritative.Dispatcher) (authoritative.Handler, error) {
	if module == "none" {
		return nil, fault.New(fault.NotFound, "there is no module")
	}
	c := &counter{world: w, Dispatcher: d, module: module}
	if module == "waiter" {
		return waiter{newDealer(c)}, nil
	}
	if strings.HasPrefix(module, "dealer") {
		return newDealer(c), nil
	}
	if strings.HasPrefix(module, "table") {
		return &table{counter: c}, nil
	}
	return c, nil
}

func (c *counter) Init([]byte) (s authoritative.Settings, _ error) {
	if s.Rate, s.Label = 10, `{"map":"cave"}`; strings.Contains(c.module, "saved") {
		s.Checkpoint = time.Second
	}
	return s, nil
}

func (c *counter) Save() ([]byte, error) {
	if c.count < 0 {
		return nil, errors.New("there is a closure")
	}
	return fmt.Appendf(nil, "%s%d", strings.Repeat("0", c.ballast), c.count), nil
}

func (c *counter) Restore(_ int64, _ authoritative.Settings, state []byte) (err error) {
	c.count, err = strconv.Atoi(string(state))
	c.ballast = len(state) - len(strconv.Itoa(c.count))
	return err
}

func (c *counter) JoinAttempt(_ int64, who *authoritative.Applicant) (bool, string, error) {
	fmt.Fprint(&c.told, who.Username, " asks")
	if c.module == "duel" {
		return c.seated < 2, "full", nil
	}
	return who.Metadata["word"] == "please", "say please", nil
}

func (c *counter) Join(_ int64, who []authoritative.Player) error {
	c.seated += len(who)
	if fmt.Fprint(&c.told, len(who), " came"); c.module == "greets" {
		time.Sleep(time.Second)
	}
	return nil
}

func (c *counter) Leave(_ int64, who []authoritative.Leaver) error {
	c.seated -= len(who)
	fmt.Fprint(&c.told, len(who), " left, disconnected: ", who[0].Disconnected)
	if who[0].Replaced {
		fmt.Fprint(&c.told, "replaced")
	}
	return nil
}

func (c *counter) Loop(_ int64, inputs []authoritative.Input) error {
	if c.module == "slow" {
		time.Sleep(time.Second)
	}
	for _, in := range inputs {
		switch c.count++; {
		case bytes.HasPrefix(in.Data, []byte("say ")):
			c.Broadcast(match.DataEvent{OpCode: 7, Data: in.Data[4:]}, nil)
		case string(in.Data) == "wait":
			time.Sleep(time.Second)
		case string(in.Data) == "closure":
			c.count = -1
		case string(in.Data) == "repair":
			c.count = 1
		case bytes.HasPrefix(in.Data, []byte("grow ")):
			c.ballast, _ = strconv.Atoi(string(in.Data[5:]))
		case string(in.Data) == "label":
			c.SetLabel(`{"map":"hill"}`)
		case string(in.Data) == "kick":
			c.Kick(in.Session)
		case string(in.Data) == "falter" && !c.wasInterrupted.Swap(true):
			c.Kick(in.Session)
			c.Broadcast(match.DataEvent{OpCode: 7, Data: []byte("too early")}, nil)
			return job.ErrInterrupted
		case string(in.Data) == "end":
			return authoritative.ErrOver
		case string(in.Data) == "end slowly":
			time.Sleep(time.Second)
			return authoritative.ErrOver
		case string(in.Data) == "fail":
			return errors.New("the handler is wrong")
		}
	}
	return nil
}

func (c *counter) Signal(tick int64, _ string) (string, error) {
	if c.ballast > 0 {
		return fmt.Sprintf("count %d, ballast %d", c.count, c.ballast), nil
	}
	return fmt.Sprintf("tick %d, count %d", tick, c.count), nil
}

func (c *counter) HandlesAway() bool { return c.module == "aware" }

func (c *counter) Away(int64, []authoritative.Player, bool) error { return nil }

func (c *counter) Terminate(int64) error {
	fmt.Fprint(&c.told, "terminate")
	return nil
}
