package sim

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"testing"
	"time"

	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/durable/checkpoint"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/chat/history"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/record/memory"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/host"
)

// A restoreKind saves the cluster's state, and returns a function that goes back to it.
type restoreKind struct {
	name string
	save func(*keptGame, *testing.T) (restore func())
}

var restoreKinds = []restoreKind{
	{"a file, onto one node", func(g *keptGame, t *testing.T) func() { return g.saveFile(t, 1) }},
	{"a checkpoint, spread over the nodes", func(g *keptGame, t *testing.T) func() { return g.saveCheckpoint(t, 3) }},
	{"a forced recovery", func(g *keptGame, _ *testing.T) func() { return g.recoverByForce }},
	{"a file, onto a cluster", func(g *keptGame, t *testing.T) func() { return g.saveFile(t, 3) }},
	{"a checkpoint, onto the first node", func(g *keptGame, t *testing.T) func() { return g.saveCheckpoint(t, 1) }},
}

// TestRestoreDuringRetention restores a state in which a pass is running, and has marked and locked guests.
func TestRestoreDuringRetention(t *testing.T) {
	withKeptGame(t, func(g *keptGame, t *testing.T) {
		locked := g.guests[len(g.guests)-1]
		g.confirm()
		time.Sleep(between(g.chance(), 0, 20*time.Second))
		g.lock(locked)
		g.goBack(t, g.seed, 2*time.Hour) // too little for a jump of the clock

		g.strikeFor(15 * time.Second)
		g.pass(20 * time.Hour)
		time.Sleep(time.Minute)
		g.checkGuests()
		g.checkMessages()
		if !locked.gone {
			g.play(locked)
		}
		g.confirm()
	})
}

// TestRetentionAfterRestore restores a state without rules, and then sets them.
func TestRetentionAfterRestore(t *testing.T) {
	withKeptGame(t, func(g *keptGame, t *testing.T) {
		g.goBack(t, g.seed+1, 2*day)
		g.confirm()
		g.strikeFor(15 * time.Second)
		g.checkRemoved()
	})
}

// withKeptGame runs a game with idle guests, old messages and a misdated one, whose database survives restores.
// Afterwards it lets the confirmed rules work, until the guests who stay away are idle again.
func withKeptGame(t *testing.T, f func(*keptGame, *testing.T)) {
	parallel(t)
	if testing.Short() {
		t.Skip("takes several seconds")
	}
	inBubble(t, func(t *testing.T, seed uint64) {
		g := new(keptGame)
		g.newCluster(t, seed, 3)
		g.begin()
		for _, step := range []func(){g.writePast, func() { f(g, t) }, g.liveOn, g.checkRemoved} {
			if g.failed() == nil {
				step()
			}
		}
		g.close()
		time.Sleep(time.Minute) // idle workers exit
		if err := g.failed(); err != nil {
			t.Error(err)
		}
	})
}

// newCluster prepares a cluster with empty disks and an empty database.
func (g *keptGame) newCluster(t *testing.T, seed uint64, nodes int) {
	g.world = newWorld(t, seed, size{nodes, 3})
	g.calm = true
	g.retains = true
	g.checkpoints = newCheckpoints(g.world)
	g.useDatabase(g.checkpoints.Store.(*memory.Store))
	go g.net.run()
}

// useDatabase puts checkpoints, records and archived chat into one store.
func (g *keptGame) useDatabase(store *memory.Store) {
	g.checkpoints.Store = store
	g.records.store = store
	g.archive.Archive = history.New(store).(*history.Archive)
}

// replaceCluster ends the present cluster, and prepares one with empty disks and the same database.
func (g *keptGame) replaceCluster(t *testing.T, nodes int) {
	was := g.world
	was.close()
	g.newCluster(t, was.seed, nodes)
	g.failIf(was.failed() != nil, "before the restore: %v", was.failed())
	g.useDatabase(was.records.store)
	g.clockShift.Store(was.clockShift.Load())
}

func (g *keptGame) begin() {
	g.heal()
	g.await(settleWithin, g.unsettled)
}

// pass lets time go by in an instant.
func (g *keptGame) pass(d time.Duration) {
	shift := g.clockShift.Add(d.Microseconds())
	for _, n := range g.nodes {
		n.wrongClock.Store(shift)
	}
	time.Sleep(5 * time.Second) // the nodes agree on the jump
}

func (g *keptGame) strikeFor(d time.Duration) {
	g.injectFaults(d)
	g.faults()
	g.heal()
	g.await(settleWithin, g.unsettled)
}

func (g *keptGame) writePast() {
	g.pass(between(g.chance(), time.Hour, day))
	for i := range 6 {
		x := &keptGuest{device: account.Identity{Provider: account.Device, ID: fmt.Sprint("guest-number-", i)}}
		g.guests = append(g.guests, x)
		g.play(x)
	}
	g.say("first")
	g.misdate()
	g.say("after the repair")
	g.pass(keptGuestDays * day)
	g.say("nearly old")
	g.pass(keptChatDays*day - 10*time.Hour)
	g.play(g.guests[0])
}

// misdate sends a message while all clocks are far ahead, and repairs the time.
func (g *keptGame) misdate() {
	const ahead = 400 * day
	g.wrongBy = ahead
	g.pass(ahead)
	g.say("misdated")
	for _, n := range g.nodes {
		n.close()
	}
	g.wrongBy = 0
	g.pass(-ahead)
	g.begin()
	g.must("repair the time", func(ctx context.Context, r *retainer) error { return slot.Rewind(ctx, r.calls) })
}

// lock takes an idle guest as far as a pass does before a deletion that fails.
func (g *keptGame) lock(x *keptGuest) {
	g.must("lock a guest", func(ctx context.Context, r *retainer) error {
		accounts := account.Client{Calls: r.calls}
		idle := account.Idle{Before: account.DayOf(g.now()) - keptGuestDays}
		if err := accounts.MarkGuest(ctx, x.user, idle); err != nil {
			return err
		}
		_, err := accounts.LockGuest(ctx, x.user, idle)
		return err
	})
}

// goBack saves the state, lets two idle guests return after some time, and restores the state.
func (g *keptGame) goBack(t *testing.T, choice uint64, undone time.Duration) {
	kind := restoreKinds[choice%uint64(len(restoreKinds))]
	g.log.Info("save", "kind", kind.name)
	restore := kind.save(g, t)
	g.checkGuests()
	g.pass(undone)
	g.play(g.guests[1])
	g.play(g.guests[2])
	g.checkMessages() // the database does not go back
	began := g.now()
	restore()
	g.restored = began
	g.confirmed = false
}

func (g *keptGame) restoreOptions() host.RestoreOptions {
	return host.RestoreOptions{FS: g.nodes[0].disk.mem, Dir: "data", Clock: clock.Real(), Logger: g.log,
		Secret: func(backup.Secret) error { return nil }}
}

func (g *keptGame) saveFile(t *testing.T, nodes int) (restore func()) {
	file := g.backUp()
	return func() {
		g.replaceCluster(t, nodes)
		r, err := backup.NewReader(bytes.NewReader(file), "backup")
		if err == nil {
			_, err = host.Restore(r, g.restoreOptions())
		}
		g.failIf(err != nil, "restore the file: %v", err)
		g.begin()
	}
}

// saveCheckpoint returns a restore in which the given number of nodes load the checkpoint.
func (g *keptGame) saveCheckpoint(t *testing.T, loaders int) (restore func()) {
	g.failIf(g.checkpoints.take() == nil, "no checkpoint is written")
	return func() {
		g.replaceCluster(t, 3)
		err := g.restoreCheckpoint(t.Context(), loaders)
		g.failIf(err != nil, "restore the checkpoint: %v", err)
		g.begin()
	}
}

func (g *keptGame) restoreCheckpoint(ctx context.Context, loaders int) error {
	r, err := checkpoint.Open(ctx, g.checkpoints)
	if err != nil {
		return err
	}
	if loaders > 1 {
		table := shard.NewRestoringTable(g.shards, loaders, r.Number)
		return host.RestoreSource(host.Spread(r.Source, shard.AwaitingMachines(table, 1), table), g.restoreOptions())
	}
	all, err := host.CheckpointSlots(ctx, r, g.checkpoints, func(grid.Slot) bool { return true }, nil,
		func(r io.Reader) io.Reader { return r })
	if err != nil {
		return err
	}
	table := shard.NewTable(g.shards)
	return host.RestoreSource(host.Spread(r.Source, all.Machines(table, 1), table), g.restoreOptions())
}

// recoverByForce loses all nodes except the first, recovers it, and lets new nodes join.
func (g *keptGame) recoverByForce() {
	survivor := g.nodes[0]
	at, life := survivor.running()
	for _, n := range g.nodes[1:] {
		n.close()
		n.mu.Lock()
		n.disk = newDisk()
		n.wiped = true
		n.mu.Unlock()
	}
	g.await(settleWithin, func() string {
		loss, err := at.Cluster.Loss(context.Background())
		if err == nil {
			err = at.Cluster.Recover(context.Background(), loss.Plan)
		}
		if err != nil {
			return "recover by force: " + err.Error()
		}
		return ""
	})
	g.await(settleWithin, func() string {
		if l := survivor.gateway(); l == nil || l.number == life {
			return "the survivor has not restarted"
		}
		return ""
	})
	// The pass has run until the loss, and the new process has not begun its work yet.
	g.checkGuests()
	g.checkMessages()
	g.begin()
}

// liveOn lets more days pass than a guest is kept, some of them with faults. Two guests keep playing.
func (g *keptGame) liveOn() {
	r := g.chance()
	for i := 0; i < keptGuestDays+2 && g.failed() == nil; i++ {
		// A longer gap since the last check would pause the rules.
		g.await(5*time.Minute, func() string {
			if g.now()-g.state().Checked > time.Hour.Microseconds() {
				return "no node applies the rules"
			}
			return ""
		})
		g.pass(22 * time.Hour)
		g.play(g.guests[0])
		if r.IntN(3) == 0 && !g.guests[1].gone {
			g.play(g.guests[1])
		}
		g.say(fmt.Sprint("day ", i))
		if r.IntN(4) == 0 {
			g.strikeFor(5 * time.Second)
		}
		g.checkGuests()
		g.checkMessages()
	}
}
