package sim

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/durable/segmentfile"
	"github.com/thronggrid/throng/grid"
	gridcall "github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/shard/assembly"
	"github.com/thronggrid/throng/shard/meta"
)

const (
	oldBoard    = "history"
	oldEntrants = 40
	// sweepEvery is how often a calm node seals closed periods.
	sweepEvery = 30 * time.Second
)

// oldPeriods plays a large board that keeps its periods, and knows what they must hold.
type oldPeriods struct {
	*world
	ends    []int64
	deleted map[grid.ID]bool
	clients map[*assembly.Node]*gridcall.Client
}

func withOldPeriods(t *testing.T, of size, f func(*oldPeriods)) { withOldPeriodsOf(t, []size{of}, f) }

// withOldPeriodsOf lets the seed choose one of several sizes.
func withOldPeriodsOf(t *testing.T, of []size, f func(*oldPeriods)) { runOldPeriods(t, 2, of, f) }

// withOldPeriodsOnce is for a scenario in which the seed matters little.
func withOldPeriodsOnce(t *testing.T, of size, f func(*oldPeriods)) {
	runOldPeriods(t, 1, []size{of}, f)
}

func runOldPeriods(t *testing.T, usualSeeds int, of []size, f func(*oldPeriods)) {
	parallel(t)
	inBubbles(t, usualSeeds, func(t *testing.T, seed uint64) {
		runCluster(t, seed, of[seed%uint64(len(of))], func(w *world) { f(w.playOldPeriods()) })
	})
}

// playOldPeriods returns once the first periods are in files.
func (w *world) playOldPeriods() *oldPeriods {
	p := &oldPeriods{world: w, deleted: map[grid.ID]bool{}, clients: map[*assembly.Node]*gridcall.Client{}}
	create := &leaderboard.CreateRequest{Board: oldBoard, Schedule: "* * * * *", Keep: leaderboard.KeepForever}
	p.retry("create the board", func(ctx context.Context, calls grid.Calls) error {
		_, err := gridcall.Do(ctx, calls, grid.Caller{Server: true}, leaderboard.Create, create)
		return err
	})
	for range 4 {
		p.playPeriod()
	}
	time.Sleep(2 * sweepEvery)
	return p
}

// retry calls f through the running nodes until it succeeds.
func (p *oldPeriods) retry(what string, f func(context.Context, grid.Calls) error) {
	p.await(settleWithin, func() string {
		n := p.nodes[p.dice(int64(len(p.nodes)))]
		at, life := n.running()
		if at == nil || n.gateway() == nil {
			return "no node can " + what
		}
		ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
		defer cancel()
		if err := f(ctx, p.client(at)); err != nil {
			return fmt.Sprintf("cannot %s: %v", what, err)
		}
		// A crashed single node goes on committing to its old disk, but no client would get its reply.
		if !n.whileAlive(life, func() {}) {
			return "the node has crashed before it could " + what
		}
		return ""
	})
}

func (p *oldPeriods) client(at *assembly.Node) *gridcall.Client {
	if p.clients[at] == nil {
		p.clients[at], _ = callsOf(at, nil)
	}
	return p.clients[at]
}

func oldMetadata(player int) string { return fmt.Sprint(player, strings.Repeat("x", 8000)) }

// playPeriod fills the next period, and waits for its end.
func (p *oldPeriods) playPeriod() {
	const margin = 2 * time.Second // for the skew of the nodes' clocks
	time.Sleep(time.Until(time.Now().Add(-margin).Truncate(time.Minute).Add(time.Minute + margin)))
	end := time.Now().Truncate(time.Minute).Add(time.Minute)
	for player := range oldEntrants {
		if p.deleted[ownerID(player)] {
			continue
		}
		p.retry("submit a score", func(ctx context.Context, calls grid.Calls) error {
			_, err := gridcall.Do(ctx, calls, grid.Caller{Server: true}, leaderboard.Submit, &leaderboard.SubmitRequest{
				Board: oldBoard, Owner: ownerID(player), Score: int64(-player), Metadata: oldMetadata(player)})
			return err
		})
	}
	p.failIf(time.Until(end) < margin, "the period ended before its scores")
	time.Sleep(time.Until(end))
	p.ends = append(p.ends, end.Unix())
}

func (p *oldPeriods) deletePlayer(player int) {
	p.deleted[ownerID(player)] = true
	body := gridcall.AppendUserQuery(nil, gridcall.UserQuery{User: ownerID(player)})
	p.retry("delete a player from the history", func(ctx context.Context, calls grid.Calls) error {
		_, err := calls.Command(ctx, grid.SlotOf(oldBoard), slot.KindDeleteUser, body)
		return err
	})
}

// check reads every period, and compares the replicas.
func (p *oldPeriods) check() {
	for _, end := range p.ends {
		p.retry("read the history", func(ctx context.Context, calls grid.Calls) error {
			for player, rank := 0, 1; player < oldEntrants; player++ {
				if p.deleted[ownerID(player)] {
					continue
				}
				page, err := gridcall.Do(ctx, calls, grid.Caller{Server: true}, leaderboard.Page,
					&leaderboard.PageRequest{Board: oldBoard, Period: end, Rank: rank, Limit: 1})
				if err != nil {
					return err
				}
				p.failIf(len(page.Records) != 1 || page.Records[0].Owner != ownerID(player) ||
					page.Records[0].Metadata != oldMetadata(player), "the history of %d is wrong at rank %d", end, rank)
				rank++
			}
			return nil
		})
	}
	p.await(settleWithin, p.unsettled)
	p.agrees()
}

// shard returns the shard that has the history, or 0 if a violation has already stopped the nodes.
func (p *oldPeriods) shard() int {
	table := p.topology().Table
	if table == nil {
		return 0
	}
	return table.Shard(grid.SlotOf(oldBoard))
}

// files returns the paths of a node's segments of a shard.
func (p *oldPeriods) files(n *node, shard int) (fs vfs.FS, paths []string) {
	n.mu.Lock()
	fs = n.disk.mem
	n.mu.Unlock()
	dir := segmentfile.ReplicaDir(fs, "data", uint32(shard))
	names, _ := fs.List(dir)
	slices.Sort(names)
	for _, name := range names {
		paths = append(paths, fs.PathJoin(dir, name))
	}
	return fs, paths
}

// failOnDamage fails the run if a replica reports damage, which a repair would hide, during the next sweeps.
func (p *oldPeriods) failOnDamage() {
	for until := time.Now().Add(2 * sweepEvery); time.Now().Before(until); time.Sleep(100 * time.Millisecond) {
		for _, n := range p.nodes {
			if at, _ := n.running(); at != nil && len(at.Shards.Files().Damages()) > 0 {
				p.failIf(true, "node %d: %v", n.index, at.Shards.Files().Damages())
				return
			}
		}
	}
	p.failIf(p.counter("throng_repair_bytes_total") > 0, "a file of the history had to be repaired")
}

func TestClosedPeriodsSurvivePowerCuts(t *testing.T) {
	withOldPeriods(t, size{1, 1}, func(p *oldPeriods) {
		n := p.nodes[0]
		for round := range 8 {
			p.playPeriod()
			p.deletePlayer(round)
			_, life := n.running()
			// The next syncs belong to the new segment and its snapshot.
			n.whileAlive(life, func() { n.disk.cutAt(1+round, func() { n.crash(life) }) })
			time.Sleep(sweepEvery + time.Second)
			n.crash(life)
			p.await(settleWithin, p.unsettled)
			p.failOnDamage()
			p.check()
		}
		_, paths := p.files(n, 0)
		p.failIf(len(paths) < len(p.ends), "the history has %d files for %d periods", len(paths), len(p.ends))
	})
}

func TestClosedPeriodsAreCopied(t *testing.T) {
	withOldPeriods(t, size{3, 2}, func(p *oldPeriods) {
		p.deletePlayer(3)
		_, life := p.nodes[1].running()
		p.nodes[1].wipe(life)
		time.Sleep(deadAfter)
		p.failOnDamage()
		p.check()
		_, paths := p.files(p.nodes[1], p.shard())
		p.failIf(len(paths) < len(p.ends), "a new replica has %d files of the history", len(paths))

		at, _ := p.nodes[0].running()
		target := 1 - p.shard()
		p.reshard(at, p.topology(), meta.ReshardRequest{Slots: []grid.Slot{grid.SlotOf(oldBoard)}, To: target})
		time.Sleep(time.Duration(p.dice(1000)) * time.Millisecond)
		blackout(p.world, nil, 0, nil)
		p.deletePlayer(4)
		p.await(settleWithin, p.unsettled)
		p.failIf(p.shard() != target, "the history has not moved")
		p.failOnDamage()
		blackout(p.world, nil, 0, nil)
		p.failOnDamage()
		p.check()
	})
}

// damage changes a byte of a player's record in each of a node's segments, and returns a function that reports whether
// one of those files is still there.
func (p *oldPeriods) damage(n *node, player int) (remains func() bool) {
	offset := int64(player*len(oldMetadata(0)) + 4000)
	shard := p.shard()
	fs, paths := p.files(n, shard)
	p.failIf(len(paths) == 0, "node %d has no segments", n.index)
	for _, path := range paths {
		f, err := fs.OpenReadWrite(path, vfs.WriteCategoryUnspecified)
		p.failIf(err != nil, "open %s: %v", path, err)
		_, _ = f.WriteAt([]byte("y"), offset)
		_ = f.Sync()
		_ = f.Close()
	}
	return func() bool {
		fs, _ := p.files(n, shard)
		return slices.ContainsFunc(paths, func(path string) bool {
			f, err := fs.Open(path)
			if err != nil {
				return false
			}
			defer f.Close()
			b := make([]byte, 1)
			_, _ = f.ReadAt(b, offset)
			return b[0] == 'y'
		})
	}
}

func TestDamagedPeriodIsRepaired(t *testing.T) {
	withOldPeriods(t, size{3, 1}, func(p *oldPeriods) {
		follower := func() *node { return p.nodes[(p.serving(0).index+1)%len(p.nodes)] }
		awaitRepair := func(how string, remains func() bool) {
			p.await(2*sweepEvery+settleWithin, func() string {
				if remains() {
					return "damage found by " + how + " is not repaired"
				}
				return ""
			})
			time.Sleep(2 * sweepEvery)
			p.check()
		}

		remains := p.damage(p.serving(0), 0)
		p.check()
		awaitRepair("a read on the leader", remains)

		remains = p.damage(follower(), 10)
		p.deletePlayer(10)
		awaitRepair("a follower's command", remains)

		remains = p.damage(p.serving(0), 20)
		p.deletePlayer(20)
		awaitRepair("the leader's command", remains)

		remains = p.damage(follower(), 25)
		leaderRemains := p.damage(p.serving(0), 25)
		p.deletePlayer(25)
		awaitRepair("two nodes' commands", func() bool { return remains() || leaderRemains() })

		remains = p.damage(follower(), 35)
		sourceRemains := p.damage(p.nodes[(p.serving(0).index+2)%len(p.nodes)], 0)
		p.deletePlayer(35)
		awaitRepair("a follower's command and then the copy", func() bool { return remains() || sourceRemains() })

		remains = p.damage(follower(), 0)
		leaderRemains = p.damage(p.serving(0), 30)
		blackout(p.world, nil, 0, nil)
		awaitRepair("two nodes' scrubs", func() bool { return remains() || leaderRemains() })
	})
}
