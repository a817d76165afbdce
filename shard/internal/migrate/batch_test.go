package migrate

import (
	"context"
	"encoding/binary"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/meter"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/meta"
)

const (
	board       = "scores"
	recordBytes = 200_000
	records     = 60
	boardBytes  = records * recordBytes
)

// twoShards is a node whose shards apply commands at once. Only the parts of a move take time.
type twoShards struct {
	t            *testing.T
	linkRate     int           // bytes per second
	commitIn     time.Duration // how long the source takes for a step
	mayFreezeFor time.Duration
	table        atomic.Pointer[shard.Table]
	machines     [2]*shard.Machine
	changed      int               // bytes of scores
	ended        chan meta.Command // receives the first attempt's Switch or Restart
	latency      meter.Histogram
	limits       shard.Allowances
	refused      int // scores
	survey       func(context.Context) (map[uint32]Writes, bool)
	refuse       func(grid.Slot) error // if set, decides which commands the target rejects
	free         func(sent int) int64  // if set, returns the target's free disk space
	files        Files

	mu    sync.Mutex
	froze time.Time
	index uint64
	sent  int // bytes of parts
}

// newTwoShards returns a node with a board whose slot is about to move.
func newTwoShards(t *testing.T, linkRate int) *twoShards {
	n := &twoShards{t: t, linkRate: linkRate, mayFreezeFor: time.Second,
		ended: make(chan meta.Command, 1), survey: players(0, true), files: noFiles{},
		machines: [2]*shard.Machine{shard.NewMachine(), shard.NewMachine()}}
	n.table.Store(shard.NewTable(2))
	n.write(leaderboard.KindCreate, &leaderboard.CreateRequest{Board: board, Operator: leaderboard.Incr})
	for owner := range records {
		n.score(owner)
	}
	n.changed = 0
	at := grid.SlotOf(board)
	n.table.Store(n.Table().Reshard(1, 0, []shard.Destination{{Slot: at, To: 1 - n.Table().Shard(at)}}))
	return n
}

// start starts a mover, which stops with the test.
func (n *twoShards) start(propose func(context.Context, meta.Command) error) *Mover {
	switchAll := func(ctx context.Context, moves []shard.Move) (bool, error) {
		err := propose(ctx, &meta.Switch{Moves: moves})
		return !slices.ContainsFunc(moves, func(x shard.Move) bool { return n.Table().Since(x.Slot) != x.Epoch }), err
	}
	m := Start(Options{Host: n, Clock: clock.Real(), Logger: slog.New(slog.DiscardHandler), Propose: propose,
		Switch: switchAll,
		Open:   func(deliver grid.Deliver) grid.ShardClient { return link{node: n, deliver: deliver} },
		Ready:  func(grid.Slot, int, int) bool { return true }, Survey: n.survey, CheckRoom: n.checkRoom,
		Files: n.files})
	n.t.Cleanup(n.machines[0].Close)
	n.t.Cleanup(n.machines[1].Close)
	n.t.Cleanup(m.Close)
	return m
}

// noFiles implements Files for shards that have no segments.
type noFiles struct{}

func (noFiles) Seal(int, grid.Slot) error      { return nil }
func (noFiles) SealCopy(int, *slot.Slot) error { return nil }

func (noFiles) Offer(context.Context, shard.FileOffer) (map[uint32]shard.FileStatus, []uint32) {
	return nil, nil
}

// move plays until the first attempt has ended, and reports whether the slot has moved.
func (n *twoShards) move(scoreEvery time.Duration) bool {
	n.start(n.propose)
	for owner := 0; ; owner++ {
		select {
		case c := <-n.ended:
			_, moved := c.(*meta.Switch)
			return moved
		case <-time.After(scoreEvery):
			n.score(owner % records)
		}
	}
}

func (n *twoShards) score(owner int) {
	r := &leaderboard.SubmitRequest{Board: board, Score: 1, Metadata: strings.Repeat("x", recordBytes)}
	binary.BigEndian.PutUint64(r.Owner[:], uint64(owner+1))
	n.write(leaderboard.KindSubmit, r)
	n.changed += recordBytes
}

func (n *twoShards) write(kind grid.Kind, r grid.Request) {
	c := &slot.Command{Slot: grid.SlotOf(board), Kind: kind, Body: r.Append(pack.AppendArray(nil, r.Fields()))}
	if n.limits.Admit(c.Slot, c.Body) != nil {
		n.refused++
		return
	}
	if got := n.apply(n.Table().Shard(c.Slot), c); got[0] != shard.StatusMoving && got.err() != nil {
		n.t.Fatal(got.err())
	}
}

// outcome implements shard.Results.
type outcome []byte

func (o *outcome) Buffer() []byte { return nil }
func (o *outcome) Done(b []byte)  { *o = b }

func (o *outcome) err() error {
	if (*o)[0] == byte(fault.OK) {
		return nil
	}
	return fault.Read(new(pack.NewCursor((*o)[1:])))
}

func (n *twoShards) apply(number int, c *slot.Command) (got outcome) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.index++
	switch c.Kind {
	case slot.KindMovePart:
		n.sent += len(c.Body)
	case slot.KindMoveFreeze:
		n.froze = time.Now()
	case slot.KindMoveInstall:
		if frozen := time.Since(n.froze); frozen > n.mayFreezeFor {
			n.t.Errorf("the slot was frozen for %v", frozen)
		}
	}
	e := shard.Entry{Level: shard.Level(), At: time.Now().UnixMicro(), Count: 1}
	if err := e.Decode(c.Append(e.AppendHead(nil))); err != nil {
		n.t.Error(err)
	}
	if err := n.machines[number].Apply(n.index, &e, &got, new(grid.Effects)); err != nil {
		n.t.Error(err)
	}
	return got
}

func (n *twoShards) Table() *shard.Table               { return n.table.Load() }
func (n *twoShards) Machine(number int) *shard.Machine { return n.machines[number] }
func (n *twoShards) SessionGrace() time.Duration       { return time.Minute }
func (n *twoShards) Allowances() *shard.Allowances     { return &n.limits }
func (n *twoShards) Latency() meter.Reading            { return n.latency.Read() }

func (n *twoShards) ProposeTo(number int, c *slot.Command, done func([]byte, error)) {
	time.Sleep(n.commitIn)
	got := n.apply(number, c)
	done(nil, got.err())
}

// propose stands in for the meta group, and never answers.
func (n *twoShards) propose(ctx context.Context, c meta.Command) error {
	n.ended <- c
	<-ctx.Done()
	return ctx.Err()
}

// execute stands in for a meta group that works.
func (n *twoShards) execute(_ context.Context, c meta.Command) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	var next *shard.Table
	switch c := c.(type) {
	case *meta.Restart:
		next = n.Table().Restart(c.Moves)
	case *meta.Switch:
		next = n.Table().Switch(c.Moves)
	}
	if next != nil {
		n.table.Store(next)
	}
	return nil
}

// link sends a move's commands to the target shard.
type link struct {
	grid.ShardClient
	node    *twoShards
	deliver grid.Deliver
}

func (l link) Flush() {}

// Read answers a stale read as a host does.
func (l link) Read(at grid.Slot, _ grid.Level, kind grid.Kind, body, out []byte) ([]byte, error) {
	table := l.node.Table()
	owner := l.node.machines[table.Shard(at)]
	if !owner.SawMigration(at, table.Since(at)) {
		return out, fault.New(fault.Unavailable, "the replica has not caught up")
	}
	return owner.Query(at, kind, body, out)
}

func (l link) Write(at grid.Slot, kind grid.Kind, _ grid.RequestID, body []byte, ref grid.Ref) error {
	if refuse := l.node.refuse; refuse != nil && refuse(at) != nil {
		return refuse(at)
	}
	time.Sleep(time.Duration(len(body)) * time.Second / time.Duration(l.node.linkRate))
	got := l.node.apply(l.node.Table().For(at, kind), &slot.Command{Slot: at, Kind: kind, Body: body})
	l.deliver(&grid.Outcomes{Refs: []grid.Ref{ref}, Bytes: got, Ends: []uint32{uint32(len(got))}})
	return nil
}

// The board changes by 4 MB a second. On the slower link, catching up takes more changes than the buffer holds.
func TestBusySlotMovesAtTheFirstAttempt(t *testing.T) {
	for _, linkRate := range []int{100e6, 4.5e6} {
		synctest.Test(t, func(t *testing.T) {
			n := newTwoShards(t, linkRate)
			n.survey = players(100, true) // keeps the rate at its lowest
			if moved := n.move(50 * time.Millisecond); !moved || n.sent > 2*boardBytes+n.changed || n.refused > 0 {
				t.Errorf("at %d bytes per second, moved: %v, after sending %d bytes with %d of changes",
					linkRate, moved, n.sent, n.changed)
			}
		})
	}
}

// The link is fast, but each round takes so long that the backlog neither shrinks nor overflows.
func TestSteadyBacklogEndsTheAttempt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newTwoShards(t, 100e6)
		n.commitIn = 700 * time.Millisecond
		if n.move(50*time.Millisecond) || !n.froze.IsZero() {
			t.Error("the slot was frozen with a large backlog")
		}
	})
}

func TestOverflowEndsTheCopyAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newTwoShards(t, 200e3)
		if moved := n.move(50 * time.Millisecond); moved || n.sent > boardBytes/2 {
			t.Errorf("moved: %v, after sending %d bytes", moved, n.sent)
		}
	})
}

func TestSlotThatOutrunsItsLinkIsNotFrozen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newTwoShards(t, 2.5e6)
		if n.move(50*time.Millisecond) || !n.froze.IsZero() {
			t.Error("the slot was frozen with a growing backlog")
		}
	})
}

// The board changes by 4 MB a second, and fails its first attempt in each of the three ways above.
func TestSlotThatOutrunsItsLinkMovesWithFewerWrites(t *testing.T) {
	for linkRate, commitIn := range map[int]time.Duration{200e3: 0, 2.5e6: 0, 100e6: 700 * time.Millisecond} {
		synctest.Test(t, func(t *testing.T) {
			n := newTwoShards(t, linkRate)
			n.commitIn = commitIn
			n.mayFreezeFor = 1100*time.Millisecond + frozenBytesMax*time.Second/time.Duration(linkRate)
			n.start(n.execute)
			began := time.Now()
			for owner := 0; len(n.Table().Migrations()) > 0; owner++ {
				if time.Since(began) > 10*time.Minute {
					t.Fatalf("at %d bytes per second, the slot does not move", linkRate)
				}
				time.Sleep(50 * time.Millisecond)
				n.score(owner % records)
			}
			refused := n.refused
			n.score(0)
			if refused == 0 && commitIn == 0 || n.refused > refused {
				t.Errorf("%d scores were refused during the move, and %d afterwards", refused, n.refused-refused)
			}
		})
	}
}
