package host

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/metrics"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/shard"
)

// expectMetrics checks the host's series. A key is a metric's name without the prefix, and then its label values.
func expectMetrics(t *testing.T, h *Host, want map[string]int) {
	t.Helper()
	r := metrics.Read(h.Metrics)
	for key, value := range want {
		words := strings.Fields(key)
		if got := r.Get("throng_"+words[0], words[1:]...).Value; got != float64(value) {
			t.Errorf("%s is %v, want %d", key, got, value)
		}
	}
}

// A command is counted and timed before its outcome is delivered.
func TestWhatIsAnsweredIsCounted(t *testing.T) {
	h := open(t, vfs.NewMem(), nil)
	before := metrics.Read(h.Metrics)
	c := newCaller(t, h)
	c.write("b", leaderboard.KindCreate, createBody("b"))
	for i := range 5 {
		c.write("b", leaderboard.KindSubmit, submitBody("b", byte(i+1), 1))
	}
	if r := c.write("none", leaderboard.KindSubmit, submitBody("none", 1, 1)); r.status != fault.NotFound {
		t.Fatalf("%+v", r)
	}
	r := metrics.Read(h.Metrics)
	grown := func(name string, labels ...string) float64 {
		return r.Get(name, labels...).Value - before.Get(name, labels...).Value
	}
	const commands = "throng_commands_total"
	if done, failed := grown(commands, "done"), grown(commands, "error"); done != 6 || failed != 1 {
		t.Errorf("%v done, %v failed", done, failed)
	}
	all := uint64(r.Get(commands, "done").Value + r.Get(commands, "error").Value)
	took := map[string]uint64{}
	for _, step := range []string{"queue", "commit", "apply", "total"} {
		s := r.Get("throng_command_seconds", step).Reading
		if took[step] = s.Sum; s.Count() != all {
			t.Errorf("%d of %d commands are counted in the step %q", s.Count(), all, step)
		}
	}
	if took["queue"]+took["commit"]+took["apply"] != took["total"] {
		t.Errorf("the steps do not add up: %v", took)
	}
	entries := r.Get("throng_entry_commands").Reading
	if entries.Sum != all || r.Get("throng_entry_size_bytes").Reading.Count() != entries.Count() {
		t.Errorf("%d commands in entries, of %d", entries.Sum, all)
	}
	commits, timed := r.Get("throng_log_commits_total").Value, r.Get("throng_log_sync_seconds").Reading.Count()
	if n := grown("throng_log_commits_total"); n == 0 || float64(timed) != commits {
		t.Errorf("%v commits, %d of %v of them timed", n, timed, commits)
	}
	for _, shard := range []string{"0", "1"} {
		if r.Get("throng_shard_served", shard).Value != 1 || r.Get("throng_shard_log_bytes", shard).Value == 0 {
			t.Errorf("shard %s is not served, or has no log", shard)
		}
	}
	if log := h.db.Stats(); len(log.Logs) != 2 || log.Engine.WALBytes == 0 {
		t.Errorf("%+v, %+v", log.Logs, log.Engine)
	}
}

// Deliveries that wait for a retry do not count as under way.
func TestDeliveryMetrics(t *testing.T) {
	all := dispatchers{{}, {}}
	all[0].gauges.active.Store(4)
	all[1].gauges.active.Store(3)
	all[1].gauges.backingOff.Store(2)
	r := metrics.Read(all.metrics)
	sent, resting := r.Get("throng_deliveries", "under_way").Value, r.Get("throng_deliveries", "resting").Value
	if sent != 5 || resting != 2 {
		t.Errorf("%v are under way and %v resting", sent, resting)
	}
}

func TestWhatIsNotAcceptedIsCounted(t *testing.T) {
	h := open(t, vfs.NewMem(), nil)
	c := newCaller(t, h)
	g := h.group(grid.SlotOf("b"))
	write := func() error {
		return c.client.Write(grid.SlotOf("b"), leaderboard.KindSubmit, grid.RequestID{},
			submitBody("b", 1, 1), grid.Ref{})
	}
	g.queue.bytes.Add(QueueBytesMax + 1)
	if err := write(); err != errQueueFull {
		t.Error(err)
	}
	expectMetrics(t, h, map[string]int{"commands_total full": 1})
	g.queue.bytes.Add(-QueueBytesMax - 1)
	if err := h.Close(); err != nil {
		t.Fatal(err)
	}
	if err := write(); err != errNotServing {
		t.Error(err)
	}
	expectMetrics(t, h, map[string]int{"commands_total refused": 1})
}

// The queue reports its command count, its size and the arrival time of its oldest batch.
func TestQueueIsSeen(t *testing.T) {
	c := newStill(1_000_000)
	h := &Host{clock: c}
	g := &Group{host: h}
	l := &client{host: h}
	var s stage
	s.add(make([]byte, EntryBytesMax), grid.Ref{})
	s.add(make([]byte, 100), grid.Ref{})
	if _, err := g.queue.add(l, &s); err != nil {
		t.Fatal(err)
	}
	c.at += 70
	if _, err := g.queue.add(l, &s); err != nil {
		t.Fatal(err)
	}
	commands, bytes, since := g.queue.waiting()
	if commands != 4 || bytes != 2*(EntryBytesMax+100) || since != 1_000_000 {
		t.Errorf("%d commands, %d bytes, since %d", commands, bytes, since)
	}
}

// still is a clock that is set by hand.
type still struct {
	clock.Clock
	at int64
}

func newStill(at int64) *still { return &still{clock.Real(), at} }

func (s *still) Micros() int64 { return s.at }

func TestHealth(t *testing.T) {
	synctest.Test(t, testHealth)
}

func testHealth(t *testing.T) {
	h := open(t, vfs.NewMem(), nil)
	c := newCaller(t, h)
	c.write("b", leaderboard.KindCreate, createBody("b"))
	synctest.Wait() // wait until the leaders' internal commands are applied
	s := h.Health()
	if !s.Ready() || len(s.Shards) != 2 {
		t.Fatalf("%+v", s)
	}
	for _, at := range s.Shards {
		if !at.Leads || !at.Led || at.Leader != "node-1" || at.Term == 0 || at.Lease != LeaseForever ||
			at.Applied == 0 || at.Lag != 0 || at.Last < at.Commit {
			t.Errorf("%+v", at)
		}
	}
	h.Groups()[1].swept.Store(false)
	if s := h.Health(); s.Ready() || s.Shards[0].Reason != "" || s.Shards[1].Reason == "" {
		t.Errorf("not swept: %+v", s)
	}
	h.Groups()[1].swept.Store(true)
	h.dead.Store(true)
	if s := h.Health(); s.Ready() || s.Reason == "" || !s.Failed {
		t.Errorf("dead: %+v", s)
	}
	h.dead.Store(false)
	if err := h.Close(); err != nil {
		t.Fatal(err)
	}
	if s := h.Health(); s.Ready() || s.Reason != "the node is stopping" || !s.Stopping {
		t.Errorf("closed: %+v", s)
	}
}

func TestAShardWithoutALeaderIsNotReady(t *testing.T) {
	h, err := Open(Options{FS: vfs.NewMem(), Dir: "data", Clock: clock.Real(),
		Logger: slog.New(slog.DiscardHandler), Fatal: func(err error) { panic(err) },
		HeartbeatTimeout: time.Minute, Node: 1})
	if err != nil {
		t.Fatal(err)
	}
	startAll(t, h, 1, 1, 2)
	s := h.Health()
	if s.Ready() || s.Shards[0].Reason != "the shard has no leader" ||
		s.Shards[0].Leads || s.Shards[0].Led {
		t.Errorf("%+v", s)
	}
	if err := h.Close(); err != nil {
		t.Error(err)
	}
}

// Sizes sums the state sizes over all slots of each shard.
func TestSizes(t *testing.T) {
	h := open(t, vfs.NewMem(), nil)
	c := newCaller(t, h)
	for i := range 20 {
		name := fmt.Sprint("b", i)
		c.write(name, leaderboard.KindCreate, createBody(name))
		c.write(name, leaderboard.KindSubmit, submitBody(name, 1, 1))
	}
	var all slot.Sizes
	for _, z := range h.Sizes() {
		if z.Of("boards").Count == 0 {
			t.Errorf("a shard with %+v", z)
		}
		all.Add(&z)
	}
	if all.Of("boards").Count != 20 || all.Of("records").Count != 20 ||
		all.Requests.Count < 10 || all.Outbox.Count != 0 {
		t.Errorf("%+v", all)
	}
}

// BenchmarkSizes measures Sizes on a shard that has all slots.
func BenchmarkSizes(b *testing.B) {
	m := shard.NewMachine()
	var e []byte
	for s := range grid.Slots {
		c := slot.Command{Slot: grid.Slot(s), Kind: leaderboard.KindCreate, Body: createBody("b")}
		e = c.Append(e)
	}
	head := shard.Entry{Level: shard.Level(), At: 1, Count: grid.Slots}
	var entry shard.Entry
	if err := entry.Decode(append(head.AppendHead(nil), e...)); err != nil {
		b.Fatal(err)
	}
	if err := m.Apply(1, &entry, &collector{}, nil); err != nil {
		b.Fatal(err)
	}
	b.ReportAllocs()
	for b.Loop() {
		if z := m.Sizes(); z.Of("boards").Count != grid.Slots {
			b.Fatal("some are missing")
		}
	}
}
