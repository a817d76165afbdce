package sim

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/metrics"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/meta"
)

const (
	movedBytes = "throng_move_period_bytes_total"
	// slowRate moves one period in about ten seconds.
	slowRate = 32 << 10
)

// command has the meta group execute an operator's command.
func (p *oldPeriods) command(build func(*meta.Topology) (meta.Command, error)) {
	p.await(settleWithin, func() string {
		at, t := p.anybody(p.chance())
		if at == nil {
			return "no node takes a command"
		}
		c, err := build(t)
		if err == nil {
			err = at.Cluster.Order(context.Background(), c)
		}
		if err != nil {
			return fmt.Sprintf("the command has failed: %v", err)
		}
		return ""
	})
}

func (p *oldPeriods) setPace(pace *meta.SetPace) {
	p.command(func(*meta.Topology) (meta.Command, error) { return pace, nil })
}

func (p *oldPeriods) startReshard(wish meta.ReshardRequest) {
	id := uint64(p.name())
	p.command(func(t *meta.Topology) (meta.Command, error) {
		c, err := t.Reshard(wish)
		if err == nil {
			c.Order = id
		}
		return c, err
	})
}

func (p *oldPeriods) startMove(to int) {
	p.startReshard(meta.ReshardRequest{Slots: []grid.Slot{grid.SlotOf(oldBoard)}, To: to})
}

// awaitMove returns as soon as the table has switched.
func (p *oldPeriods) awaitMove(to int) {
	for until := time.Now().Add(3 * settleWithin); p.shard() != to && p.failed() == nil; time.Sleep(time.Millisecond) {
		p.failIf(time.Now().After(until), "the history has not moved")
	}
}

// holders returns the running nodes that have a replica of a shard.
func (p *oldPeriods) holders(number int) []*node {
	return slices.DeleteFunc(slices.Clone(p.nodes), func(n *node) bool {
		at, _ := n.running()
		return at == nil || at.Shards.Group(number) == nil
	})
}

// newcomers returns the nodes that have a replica of the target, but not of the history.
func (p *oldPeriods) newcomers(to int) []*node {
	all := slices.DeleteFunc(p.holders(to), func(n *node) bool { return slices.Contains(p.replicas(), n) })
	if len(all) == 0 {
		p.failIf(true, "both shards are on the same nodes")
		return p.holders(to)
	}
	return all
}

// finishedFiles returns the paths of a node's complete files of a shard.
func (p *oldPeriods) finishedFiles(n *node, number int) []string {
	_, paths := p.files(n, number)
	return slices.DeleteFunc(paths, func(path string) bool { return !strings.HasSuffix(path, ".seg") })
}

func (p *oldPeriods) awaitFiles(n *node, number, count int) {
	p.await(repairedWithin, func() string {
		if have := len(p.finishedFiles(n, number)); have < count {
			return fmt.Sprintf("node %d has %d of %d files of the history", n.index, have, count)
		}
		return ""
	})
}

func (p *oldPeriods) historyBytes() (bytes int64) {
	for _, end := range p.ends {
		_, size := p.fileOf(p.serving(p.shard()), end)
		bytes += size
	}
	return bytes
}

func fetchedBy(n *node) int64 {
	at, _ := n.running()
	if at == nil {
		return 0
	}
	return int64(metrics.Read(at.Shards.Metrics).Get(movedBytes).Value)
}

// loggedBytes returns the size of the entries that the running nodes have proposed.
func (p *oldPeriods) loggedBytes() (sum int64) {
	for _, n := range p.nodes {
		if at, _ := n.running(); at != nil {
			sum += int64(metrics.Read(at.Shards.Metrics).Get("throng_entry_size_bytes").Reading.Sum)
		}
	}
	return sum
}

// sweepAway gives the nodes time to delete every file that they do not need.
func sweepAway() {
	for range 3 {
		time.Sleep(sweepEvery)
		collectGarbage()
	}
	time.Sleep(sweepEvery)
}

// emptySource deletes the files of the slot that has left a shard, as its replicas may once they have a snapshot.
func (p *oldPeriods) emptySource(number int) {
	p.await(settleWithin, p.unsettled)
	time.Sleep(time.Second) // for the followers to drop the slot
	for _, n := range p.holders(number) {
		if at, _ := n.running(); at != nil {
			_ = at.Shards.Group(number).Raft().Snapshot().Error()
		}
	}
	for _, n := range p.nodes {
		fs, _ := p.files(n, number)
		dir := fmt.Sprint("data/segments/", number)
		if _, err := fs.Stat(dir); err == nil {
			err = errors.Join(fs.RemoveAll(dir), disk.SyncDir(fs, "data/segments"))
			p.failIf(err != nil, "empty %s: %v", dir, err)
		}
	}
}

func TestAddedShardSharesTheFiles(t *testing.T) {
	withOldPeriodsOf(t, []size{{3, 1}, {1, 1}}, func(p *oldPeriods) {
		p.deletePlayer(0)
		p.playPeriod() // which no replica has sealed yet
		time.Sleep(time.Second)
		logged := p.loggedBytes()
		id := uint64(p.name())
		p.command(func(t *meta.Topology) (meta.Command, error) {
			c, err := t.Reshard(meta.ReshardRequest{Add: 1})
			if err == nil {
				c.Order = id
				c.Moves = []shard.Destination{{Slot: grid.SlotOf(oldBoard), To: 1}} // the plan may choose others
			}
			return c, err
		})
		p.awaitMove(1)
		p.await(settleWithin, p.unsettled)
		logged = p.loggedBytes() - logged
		p.log.Info("moved", "logged", logged)
		p.failIf(logged > p.historyBytes()/20, "the move has logged %d bytes", logged)
		sent := p.counter(movedBytes) + p.counter("throng_snapshot_period_bytes_total")
		p.failIf(sent > 0, "%d bytes of the history were sent", sent)
		for _, n := range p.nodes {
			paths := p.finishedFiles(n, 1)
			p.failIf(len(paths) != len(p.ends), "node %d has %d files of the history", n.index, len(paths))
			for _, path := range paths {
				p.failIf(!n.disk.isLink(path), "node %d has copied %s", n.index, path)
			}
		}
		sweepAway()
		p.failIf(len(p.finishedFiles(p.nodes[0], 0)) > 0, "the source keeps its files")
		p.failOnDamage()
		p.check()
	})
}

func TestMovedFilesAreSentOnce(t *testing.T) {
	withOldPeriodsOnce(t, size{5, 2}, func(p *oldPeriods) {
		from, to := p.shard(), 1-p.shard()
		newcomers, history, logged := p.newcomers(to), p.historyBytes(), p.loggedBytes()
		first := newcomers[0]
		p.setPace(&meta.SetPace{Rate: new(uint64(slowRate))})
		began := time.Now()
		p.startMove(to)

		p.awaitFiles(first, to, 2)
		took, least := time.Since(began), time.Duration(history/2/slowRate-1)*time.Second
		p.failIf(took < least, "half of the history has arrived after %v, and the rate needs %v", took, least)
		at, _ := p.serving(from).running()
		left := at.MoveProgress().Bytes
		p.failIf(left < history/4 || left > history*3/4, "the progress has %d of %d bytes left", left, history)
		p.setPace(&meta.SetPace{Paused: new(true)})
		time.Sleep(2 * time.Second)
		beforeRestart := fetchedBy(first)
		sweepAway()
		p.failIf(fetchedBy(first) != beforeRestart, "files are sent during the pause")
		p.restartPaused(first)
		sweepAway()
		p.setPace(&meta.SetPace{Paused: new(false)})

		p.awaitFiles(first, to, 3)
		at, _ = p.serving(from).running()
		heir, _ := p.followers()[0].running()
		err := at.Cluster.Transfer(context.Background(), from, heir.Cluster.Number())
		p.failIf(err != nil, "change the leader: %v", err)
		p.deletePlayer(0)
		p.awaitMove(to)

		for _, n := range newcomers {
			sent, most := fetchedBy(n), history*11/10
			if n == first {
				sent += beforeRestart
			} else {
				// The pause and the new leader come when the first node has just completed a file. This one may be a
				// few bytes behind, and then fetches that file again.
				most += 2 * history / int64(len(p.ends))
			}
			p.log.Info("moved", "node", n.index, "history", history, "sent", sent)
			p.failIf(sent < history || sent > most, "node %d got %d bytes of a history of %d", n.index, sent, history)
		}
		logged = p.loggedBytes() - logged
		p.failIf(logged > history/10, "the move has logged %d bytes", logged)
		p.failOnDamage()
		p.check()
	})
}

// restartPaused is like restart, while moves are pending.
func (p *oldPeriods) restartPaused(n *node) {
	_, life := n.running()
	n.crash(life)
	time.Sleep(5 * time.Second)
}

func TestCancelFreesTheMovedFiles(t *testing.T) {
	withOldPeriodsOnce(t, size{5, 2}, func(p *oldPeriods) {
		to := 1 - p.shard()
		p.setPace(&meta.SetPace{Rate: new(uint64(slowRate))})
		p.startMove(to)
		p.awaitFiles(p.newcomers(to)[0], to, 2)
		p.command(func(*meta.Topology) (meta.Command, error) { return &meta.Cancel{}, nil })
		sweepAway()
		for _, n := range p.holders(to) {
			_, paths := p.files(n, to)
			p.failIf(len(paths) > 0, "node %d keeps %v after the cancellation", n.index, paths)
		}
		p.failOnDamage()
		p.check()
	})
}

// A paused move must not keep a deleted player's records for longer than the source does.
func TestPausedMoveFreesReplacedFiles(t *testing.T) {
	withOldPeriodsOnce(t, size{5, 2}, func(p *oldPeriods) {
		to := 1 - p.shard()
		n := p.newcomers(to)[0]
		p.setPace(&meta.SetPace{Rate: new(uint64(slowRate))})
		p.startMove(to)
		p.awaitFiles(n, to, 2)
		p.setPace(&meta.SetPace{Paused: new(true)})
		p.deletePlayer(0)
		for _, replica := range p.replicas() {
			p.rewrite(replica)
		}
		time.Sleep(10 * time.Minute) // the source lists its files that often
		sweepAway()
		paths := p.finishedFiles(n, to)
		p.failIf(len(paths) > 0, "node %d keeps %v, which the source has replaced", n.index, paths)
	})
}

func TestMovedFilesSurvivePowerCuts(t *testing.T) {
	withOldPeriodsOf(t, []size{{3, 2}, {5, 2}}, (*oldPeriods).moveThroughPowerCuts)
}

// A single node cannot fetch a lost file again. Only some power cuts lose one, so the test needs several seeds.
func TestMovedFilesSurvivePowerCutsAlone(t *testing.T) {
	runOldPeriods(t, 4, []size{{1, 2}}, (*oldPeriods).moveThroughPowerCuts)
}

// moveThroughPowerCuts cuts the power during a move, and again when only the target's log names the files. The nodes
// then have no leader for so long that they sweep before they replay that log.
func (p *oldPeriods) moveThroughPowerCuts() {
	for round := 0; round < 4 && p.failed() == nil; round++ {
		from, to := p.shard(), 1-p.shard()
		p.startMove(to)
		if round%2 == 1 {
			n := p.holders(to)[p.dice(int64(len(p.holders(to))))]
			_, life := n.running()
			cut := func() { blackout(p.world, nil, 0, nil) }
			n.whileAlive(life, func() { n.disk.cutAt(1+int(p.dice(25)), cut) })
			p.deletePlayer(round)
		}
		p.awaitMove(to)
		// A later cut could interrupt the source's snapshots, and it would still need the files that the test deletes.
		p.await(settleWithin, p.unsettled)
		for _, n := range p.nodes {
			n.disk.cutAt(0, nil)
		}
		p.emptySource(from)
		p.snapshotMeta()
		for _, n := range p.nodes {
			p.isolate(n, bothWays, sweepEvery+10*time.Second)
		}
		blackout(p.world, nil, 0, nil)
		time.Sleep(sweepEvery + 10*time.Second)
		p.await(settleWithin, p.unsettled)
		p.failOnDamage()
		p.check()
		sweepAway()
	}
}

// snapshotMeta lets the nodes restart with the current table, even without a leader.
func (p *oldPeriods) snapshotMeta() {
	for _, n := range p.holders(host.MetaGroup) {
		if at, _ := n.running(); at != nil {
			_ = at.Shards.Group(host.MetaGroup).Raft().Snapshot().Error()
		}
	}
}

// The target replaces the files, and loses power before a snapshot has the new ones. Its log needs the old ones.
func TestLogKeepsTheMovedFiles(t *testing.T) {
	withOldPeriodsOnce(t, size{1, 2}, func(p *oldPeriods) {
		n, from := p.nodes[0], p.shard()
		p.startMove(1 - from)
		p.awaitMove(1 - from)
		p.emptySource(from)
		p.deletePlayer(0)
		p.rewrite(n)
		// The first sweep frees the offered files, and the second could delete them. Neither may take a snapshot.
		_, life := n.running()
		n.whileAlive(life, n.disk.setHang)
		sweepAway()
		n.whileAlive(life, func() { n.disk.syncDirs("/") })
		p.restart(n)
		p.failOnDamage()
		p.check()
	})
}

// A replica gets the files that it was never offered, although a deletion reads them.
func TestAbsentReplicaGetsTheMovedFiles(t *testing.T) {
	withOldPeriodsOf(t, []size{{3, 2}, {5, 2}}, func(p *oldPeriods) {
		for round := 0; round < 3 && p.failed() == nil; round++ {
			to := 1 - p.shard()
			absent := p.holders(to)[p.dice(3)]
			if round == 2 {
				_, life := absent.running()
				absent.wipe(life)
			}
			p.isolate(absent, bothWays, deadAfter-time.Second)
			p.startMove(to)
			p.awaitMove(to)
			if round == 1 {
				p.deletePlayer(0)
			}
			time.Sleep(deadAfter)
			p.await(settleWithin, p.unsettled)
			for _, n := range p.replicas() {
				p.awaitFiles(n, to, len(p.ends))
			}
			p.awaitRepairs()
			if round == 0 {
				p.failOnDamage()
			}
			p.check()
			sweepAway()
		}
	})
}

// The leader's files differ from a follower's, and one is damaged without anyone knowing.
func TestDamagedPeriodMovesFromAnotherReplica(t *testing.T) {
	withOldPeriodsOf(t, []size{{3, 2}, {5, 2}}, func(p *oldPeriods) {
		for round := 0; round < 2 && p.failed() == nil; round++ {
			to := 1 - p.shard()
			p.snapshotAll()
			p.deletePlayer(round)
			leader := p.serving(p.shard())
			p.rewrite([]*node{p.followers()[0], leader}[round])
			p.snapshotAll()
			p.spoil(leader, p.ends[round])
			p.startMove(to)
			p.awaitMove(to)
			sweepAway()
			p.awaitRepairs()
			p.check()
		}
	})
}
