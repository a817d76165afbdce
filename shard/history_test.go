package shard

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"io"
	"log/slog"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/durable/checkpoint"
	"github.com/thronggrid/throng/durable/segmentfile"
	"github.com/thronggrid/throng/durable/swapfile"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/memory"
)

const (
	dailyBoard = "daily"
	dayMicros  = 24 * 3600e6
)

// oldGame is a shard with one daily board, and its checkpoints.
type oldGame struct {
	*Machine
	t      *testing.T
	slot   grid.Slot
	now    int64
	store  record.Store
	writer *checkpoint.Writer
}

func newOldGame(t *testing.T, segments segment.Store) *oldGame {
	store, err := memory.New(checkpoint.Tables()...)
	if err != nil {
		t.Fatal(err)
	}
	g := &oldGame{Machine: NewMachine(), t: t, slot: grid.SlotOf(dailyBoard), now: 20_000 * dayMicros, store: store,
		writer: checkpoint.NewWriter(store, clock.Real())}
	g.UseSegments(segments)
	r := leaderboard.CreateRequest{Board: dailyBoard, Schedule: "@daily", Keep: leaderboard.KeepForever,
		Operator: leaderboard.Set}
	g.do(leaderboard.KindCreate, body(r.Fields(), r.Append))
	return g
}

func (g *oldGame) must(err error) {
	g.t.Helper()
	if err != nil {
		g.t.Fatal(err)
	}
}

func (g *oldGame) do(kind grid.Kind, body []byte) {
	g.now++
	out := apply(g.t, g.Machine, entryOf(g.now, []slot.Command{{Slot: g.slot, Kind: kind, Body: body}}))
	if out[0][0] != 0 {
		g.t.Fatalf("command %#x: %q", kind, out[0])
	}
}

func entrant(n int) (id grid.ID) {
	binary.BigEndian.PutUint64(id[:], uint64(n+1)*0x9e3779b97f4a7c15)
	return id
}

func (g *oldGame) submit(player int, score int64, metadata string) {
	r := leaderboard.SubmitRequest{Board: dailyBoard, Owner: entrant(player), Score: score, Metadata: metadata}
	g.do(leaderboard.KindSubmit, body(r.Fields(), r.Append))
}

func (g *oldGame) deleteUser(player int) {
	g.do(slot.KindDeleteUser, call.AppendUserQuery(nil, call.UserQuery{User: entrant(player)}))
}

// playDays fills and seals periods, and leaves one score in the current one.
func (g *oldGame) playDays(days, players, metadataBytes int) {
	metadata := strings.Repeat("x", metadataBytes)
	for range days {
		for n := range players {
			g.submit(n, int64(n), metadata)
		}
		g.now += dayMicros
		g.submit(0, 1, "")
		for more := true; more; {
			var err error
			more, err = g.Seal(g.slot, 0, func(string, int64, int64) bool { return true }, func() error { return nil })
			g.must(err)
		}
	}
}

// checkpoint writes a checkpoint, and returns its statistics.
func (g *oldGame) checkpoint() (stats checkpoint.Stats) {
	slots := map[grid.Slot]checkpoint.State{g.slot: g.Clone().slots.get(g.slot)}
	write := func(j checkpoint.Job) (*checkpoint.Part, error) {
		part, err := g.writer.Write(context.Background(), j, 1, slots)
		if err == nil {
			stats = part.Stats
		}
		return part, err
	}
	saver := checkpoint.Saver{Store: g.store, Random: func(b []byte) { binary.BigEndian.PutUint64(b, rand.Uint64()) }}
	_, err := saver.SaveCut(context.Background(), &checkpoint.Cut{Level: Level(), Write: write}, 1<<50)
	g.must(err)
	return stats
}

// compareCheckpoint checks that the latest checkpoint restores the slot.
func (g *oldGame) compareCheckpoint() {
	g.t.Helper()
	r, err := checkpoint.Open(context.Background(), g.store)
	g.must(err)
	var b bytes.Buffer
	var all DetachedSlots
	g.must(r.CopySlot(context.Background(), &b, g.slot))
	g.must(all.AddSlot(&b, g.slot, r.Level))
	if all.Take(g.slot).Digest() != g.slots.get(g.slot).Digest() {
		g.t.Fatal("the checkpoint differs from the state")
	}
}

func (g *oldGame) snapshot(to io.Writer) int64 {
	size, err := g.Clone().EncodeOwn(to, func(segment.File) {})
	g.must(err)
	return size
}

func TestOneScoreCostsOnlyReferences(t *testing.T) {
	// Each function returns the bytes that were encoded after one score.
	steps := map[string]func(*oldGame) int64{
		"a snapshot":   func(g *oldGame) int64 { return g.snapshot(io.Discard) },
		"a checkpoint": func(g *oldGame) int64 { return g.checkpoint().Encoded },
		"a new leader's checkpoint": func(g *oldGame) int64 {
			g.writer = checkpoint.NewWriter(g.store, clock.Real())
			return g.checkpoint().Encoded
		},
	}
	young, old := newOldGame(t, new(gridtest.Segments)), newOldGame(t, new(gridtest.Segments))
	young.playDays(10, 30, 4000)
	old.playDays(700, 30, 4000)
	young.checkpoint()
	old.checkpoint()
	for name, step := range steps {
		young.submit(1, young.now, "")
		old.submit(1, old.now, "")
		few, many := step(young), step(old)
		t.Logf("%s encodes %d bytes with 10 periods, and %d with 700", name, few, many)
		// Each reset also leaves a job in the slot, since no node runs them.
		if few > 2000 || many-few > 690*128 {
			t.Errorf("%s encodes more than references", name)
		}
	}
	old.deleteUser(7)
	old.checkpoint()
	old.compareCheckpoint()
}

func TestCheckpointWritesTheChangedScores(t *testing.T) {
	const players, rounds, changes = 100_000, 50, 100
	g := newOldGame(t, nil)
	random := rand.New(rand.NewPCG(1, 2))
	for n := range players {
		g.submit(n, random.Int64N(1e9), "")
	}
	g.checkpoint()
	var stored, encoded int64
	for range rounds {
		for range changes {
			g.submit(random.IntN(players), random.Int64N(1e9), "")
		}
		stats := g.checkpoint()
		stored += stats.Stored
		encoded += stats.Encoded
	}
	t.Logf("each changed score stores %d bytes, and encodes %d", stored/rounds/changes, encoded/rounds/changes)
	if max(stored, encoded) > 500*rounds*changes {
		t.Error("a checkpoint writes much more than has changed")
	}
	g.compareCheckpoint()
}

// Changes of every kind and amount, lost writers and new periods must all leave a checkpoint that restores the state.
func TestCheckpointsByChangesMatchTheState(t *testing.T) {
	const players = 3000
	g := newOldGame(t, new(gridtest.Segments))
	random := rand.New(rand.NewPCG(3, 4))
	for round := range 80 {
		changes := []int{1, 1, 20, 20, 200, 2500}[random.IntN(6)]
		deletions := []int{0, 5, 5, 70}[random.IntN(4)] // in percent
		for range changes {
			player := random.IntN(players)
			if random.IntN(100) < deletions {
				g.deleteUser(player)
				continue
			}
			metadata := strings.Repeat("m", random.IntN(3)*random.IntN(400))
			g.submit(player, random.Int64N(3), metadata) // the same score changes only the metadata
		}
		switch random.IntN(15) {
		case 0:
			g.writer = checkpoint.NewWriter(g.store, clock.Real())
		case 1:
			g.now += dayMicros
		case 2:
			g.playDays(1, 0, 0)
		case 3:
			g.snapshot(io.Discard)
			continue
		}
		t.Log("round", round)
		g.checkpoint()
		g.compareCheckpoint()
	}
}

// movableClock is a real clock that a test can move ahead.
func movableClock() (clock.Clock, func(time.Duration)) {
	skew := new(atomic.Int64)
	return clock.Skewed(nil, skew), func(d time.Duration) { skew.Add(d.Microseconds()) }
}

func (g *oldGame) checkpointHas(text string) (found bool) {
	for _, table := range checkpoint.Tables() {
		g.must(g.store.View(context.Background(), func(r record.Reader) error {
			page, err := r.Scan(table, record.Range{Limit: record.RowsMax})
			for _, row := range page.Rows {
				found = found || bytes.Contains(row.Doc, []byte(text))
			}
			return err
		}))
	}
	return found
}

func TestDeletedScoreLeavesTheCheckpoint(t *testing.T) {
	const week = 7 * 24 * time.Hour
	for name, wait := range map[string]func(*oldGame, func(time.Duration)){
		"nothing else changes": func(g *oldGame, pass func(time.Duration)) {
			g.checkpoint()
			if !g.checkpointHas("MainStreet") {
				t.Error("the deletion was not stored as a change")
			}
			pass(week)
		},
		"others play": func(g *oldGame, pass func(time.Duration)) {
			for day := range 7 {
				g.checkpoint()
				g.submit(1, int64(day), "")
				pass(week / 7)
			}
		},
		"no checkpoint in between": func(_ *oldGame, pass func(time.Duration)) { pass(week) },
		"a new process, as after an upgrade": func(g *oldGame, _ func(time.Duration)) {
			g.checkpoint()
			g.writer = checkpoint.NewWriter(g.store, clock.Real())
		},
	} {
		g := newOldGame(t, nil)
		c, pass := movableClock()
		g.writer = checkpoint.NewWriter(g.store, c)
		for n := range 3000 {
			g.submit(n, int64(n), strings.Repeat("x", 100))
		}
		g.submit(7, 7, "MainStreet")
		g.checkpoint()
		g.deleteUser(7)
		wait(g, pass)
		g.checkpoint()
		if g.checkpointHas("MainStreet") {
			t.Errorf("%s: the checkpoint still has the deleted score", name)
		}
		g.compareCheckpoint()
		pass(week)
		g.checkpoint()
		pass(week)
		if encoded := g.checkpoint().Encoded; encoded > 0 {
			t.Errorf("%s: an unchanged board is encoded again: %d bytes", name, encoded)
		}
	}
}

func TestDamagedSegmentFailsCleanly(t *testing.T) {
	segments := new(gridtest.Segments)
	g := newOldGame(t, segments)
	g.playDays(12, 30, 4000)
	for _, data := range segments.Files {
		data[100] ^= 1
	}
	page := func(period int64) error {
		r := leaderboard.PageRequest{Board: dailyBoard, Period: period}
		_, err := g.Query(g.slot, leaderboard.KindPage, body(r.Fields(), r.Append), nil)
		return err
	}
	if err := page(20_001 * 24 * 3600); err != ErrUnreadable || page(0) != nil {
		t.Errorf("the damaged period gives %v, and the current one %v", err, page(0))
	}
	if _, err := g.Clone().Encode(io.Discard); !errors.Is(err, segment.ErrChecksum) {
		t.Errorf("a backup gives %v", err)
	}
	var e Entry
	deletion := call.AppendUserQuery(nil, call.UserQuery{User: entrant(29)})
	g.must(e.Decode(entryOf(g.now+1, []slot.Command{{Slot: g.slot, Kind: slot.KindDeleteUser, Body: deletion}})))
	if err := g.Apply(1<<60, &e, new(outcomes), nil); err != nil || page(0) != nil || len(g.Gaps()) == 0 {
		t.Errorf("a deletion gives %v and %d gaps, and a later read %v", err, len(g.Gaps()), page(0))
	}
	g.SetRepairFailed(true)
	if err := page(g.Gaps()[0].ID.End); fault.CodeOf(err) != fault.DataLoss {
		t.Errorf("after a failed repair, the damaged period gives %v", err)
	}
	if CheckWhole(g.slots.get(g.slot)) == nil {
		t.Error("a slot with a gap may migrate")
	}
}

// Below GapLevel, a snapshot must be what the previous release would have written.
func TestGapsCanBeRemovedFromASnapshot(t *testing.T) {
	g := newOldGame(t, new(gridtest.Segments))
	g.playDays(12, 30, 4000)
	want := g.Digest()
	g.Suspend(func(segment.Name) bool { return true })
	clone := g.Clone()
	g.must(clone.RemoveGaps())
	if len(g.Gaps()) != 12 || len(clone.Gaps()) != 0 || clone.Digest() != want {
		t.Errorf("the replica has %d gaps, and its snapshot %d, or it differs", len(g.Gaps()), len(clone.Gaps()))
	}

	var e Entry
	deletion := call.AppendUserQuery(nil, call.UserQuery{User: entrant(29)})
	g.must(e.Decode(entryOf(g.now+1, []slot.Command{{Slot: g.slot, Kind: slot.KindDeleteUser, Body: deletion}})))
	g.must(g.Apply(1<<60, &e, new(outcomes), nil))
	if g.Clone().RemoveGaps() == nil {
		t.Error("a snapshot forgets a deferred deletion")
	}
}

// Until the upgrade is finalised, the previous release must be able to read the snapshots.
func TestSnapshotsHaveNoReferencesAtOlderLevels(t *testing.T) {
	g := newOldGame(t, new(gridtest.Segments))
	g.playDays(12, 30, 4000)
	g.level = SegmentLevel - 1
	var b bytes.Buffer
	g.snapshot(&b)
	if c, err := ReadDigest(&b, nil, nil); err != nil || c.Digest != g.Digest() || len(g.Segments()) != 12 {
		t.Errorf("with %d segments, the snapshot gives %v", len(g.Segments()), err)
	}
}

// heapWatch measures the live heap after every few megabytes that pass through it.
type heapWatch struct {
	io.Reader
	start, peak float64
	unseen      int
}

func watchHeap(r io.Reader) *heapWatch { return &heapWatch{Reader: r, start: gridtest.Heap()} }

func (w *heapWatch) Read(b []byte) (int, error) {
	n, err := w.Reader.Read(b)
	w.passed(n)
	return n, err
}

func (w *heapWatch) passed(n int) {
	w.unseen -= n
	if w.unseen <= 0 {
		w.unseen = 8 << 20
		w.peak = max(w.peak, gridtest.Heap()-w.start)
	}
}

func TestHistoryIsStreamed(t *testing.T) {
	const periods, periodBytes, heapMax = 4, 24 << 20, 16 << 20
	newSegments := func() *segmentfile.Store {
		segments := segmentfile.New(segmentfile.Options{FS: vfs.Default, Dir: t.TempDir(), Clock: clock.Real()})
		t.Cleanup(segments.Close)
		return segments
	}
	newMachine := func() *Machine {
		m, dir := NewMachine(), t.TempDir()
		m.UseSegments(newSegments())
		// The garbage collector may free a file after the test has removed its directory, which is logged.
		quiet := slog.New(slog.DiscardHandler)
		disk, err := swapfile.Open(vfs.Default, dir, func(err error) { t.Error(err) }, quiet)
		if err != nil {
			t.Fatal(err)
		}
		m.UseSwap(disk)
		m.UsePartsSwap(disk.Separate("parts-"))
		return m
	}
	g := newOldGame(t, newMachine().segments)
	g.playDays(periods, periodBytes/8000, 8000)
	want := g.slots.get(g.slot).Digest()
	check := func(name string, w *heapWatch, m *Machine) {
		w.passed(w.unseen)
		t.Logf("%s of %d MiB needs %.1f MiB", name, periods*periodBytes>>20, w.peak/(1<<20))
		if w.peak > heapMax || m.slots.get(g.slot).Digest() != want {
			t.Errorf("%s holds too much in memory, or changes the slot", name)
		}
	}

	var own bytes.Buffer
	g.snapshot(&own)
	restarted, w := NewMachine(), watchHeap(&own)
	restarted.UseSegments(g.segments)
	_, _, err := restarted.DecodeOwn(w)
	g.must(err)
	check("a restart", w, restarted)

	var sent, received bytes.Buffer
	g.snapshot(&sent)
	included := func(segment.Name) segmentfile.Content { return segmentfile.Included }
	sender := segmentfile.NewSender(g.Segments(), included)
	defer sender.Close()
	replica, replicaSegments := NewMachine(), newSegments()
	replica.UseSegments(replicaSegments)
	receiver := replicaSegments.NewReceiver(&received)
	w = watchHeap(io.MultiReader(sender, &sent))
	_, err = io.Copy(receiver, w)
	g.must(errors.Join(err, receiver.Close()))
	_, _, err = replica.DecodeOwn(&received)
	g.must(err)
	check("a new replica", w, replica)

	// The stream is compressed, so the source measures.
	restored, w := newMachine(), watchHeap(nil)
	from, to := io.Pipe()
	go func() {
		_, err := g.Clone().EncodeDigest(watchingWriter{to, w}, func() error { return nil }, nil)
		to.CloseWithError(err)
	}()
	_, err = restored.Decode(from)
	g.must(err)
	check("a backup and its restore", w, restored)

	target := &oldGame{Machine: newMachine(), t: t, slot: g.slot}
	w = watchHeap(nil)
	parts := Parts{Send: func(n uint64, data []byte) error {
		target.do(slot.KindMovePart, (&slot.Move{Epoch: 2, Number: n, Data: data}).Append(nil))
		w.passed(len(data))
		return nil
	}}
	e := pack.NewEncoder(&parts) // below level 7, the parts in a log contain the periods
	e.End(grid.Fences{}.Append(e.Begin()))
	g.slots.get(g.slot).Encode(e)
	g.must(parts.flush(e))
	target.do(slot.KindMoveInstall, (&slot.Move{Epoch: 2, Number: parts.Number, Sum: parts.Sum}).Append(nil))
	target.do(slot.KindMoveActivate, (&slot.Move{Epoch: 2}).Append(nil))
	check("the replay of a migration", w, target.Machine)
}

// watchingWriter counts each write of a compressed stream as a megabyte of its content.
type watchingWriter struct {
	io.Writer
	watch *heapWatch
}

func (w watchingWriter) Write(b []byte) (int, error) {
	w.watch.passed(1 << 20)
	return w.Writer.Write(b)
}
