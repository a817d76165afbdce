package sim

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/bulk"
	gridcall "github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/closed"
	"github.com/thronggrid/throng/grid/core/metrics"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/assembly"
)

// repairedWithin allows for the sweep that finds a missing file, and for the longest pause between two repairs.
const repairedWithin = 2*sweepEvery + settleWithin

func oldPeriod(end int64) closed.ID { return closed.ID{Key: oldBoard, End: end} }

// replicas returns the running nodes that have a replica of the history.
func (p *oldPeriods) replicas() (all []*node) {
	for _, n := range p.nodes {
		if at, _ := n.running(); at != nil && at.Shards.Group(p.shard()) != nil {
			all = append(all, n)
		}
	}
	return all
}

func (p *oldPeriods) followers() []*node {
	leader := p.serving(p.shard())
	return slices.DeleteFunc(p.replicas(), func(n *node) bool { return n == leader })
}

// fileOf returns the path and size of the file that a node's replica uses for a period, or "".
func (p *oldPeriods) fileOf(n *node, end int64) (path string, size int64) {
	at, _ := n.running()
	if at == nil || at.Shards.Group(p.shard()) == nil {
		return "", 0
	}
	c := at.Shards.Group(p.shard()).State().CopyPeriod(oldPeriod(end))
	if c == nil || c.File() == nil {
		return "", 0
	}
	info := c.File().Info()
	return fmt.Sprintf("data/segments/%d/%v.seg", p.shard(), info.Name), info.Size
}

// spoil overwrites a node's file of a period, so that any read of it fails.
func (p *oldPeriods) spoil(n *node, end int64) {
	path, size := p.fileOf(n, end)
	fs, _ := p.files(n, p.shard())
	f, err := fs.OpenReadWrite(path, vfs.WriteCategoryUnspecified)
	if path == "" || err != nil {
		p.failIf(true, "node %d has no file of the period %d: %v", n.index, end, err)
		return
	}
	p.log.Info("damage", "node", n.index, "period", end, "file", path)
	_, _ = f.WriteAt(make([]byte, size), 0)
	_ = f.Sync()
	_ = f.Close()
}

// snapshotAll waits for every period's files, and makes snapshots refer to them. The log then no longer has them.
func (p *oldPeriods) snapshotAll() {
	p.await(repairedWithin, func() string {
		for _, n := range p.replicas() {
			for _, end := range p.ends {
				if path, _ := p.fileOf(n, end); path == "" {
					return fmt.Sprintf("node %d has not written the period %d of the history", n.index, end)
				}
			}
		}
		return ""
	})
	for _, n := range p.replicas() {
		p.snapshot(n)
	}
}

func (p *oldPeriods) snapshot(n *node) {
	if at, _ := n.running(); at != nil && at.Shards.Group(p.shard()) != nil {
		_ = at.Shards.Group(p.shard()).Raft().Snapshot().Error() // the scenarios check what follows
	}
}

// diverge deletes a player, and has one follower write its files again. Their names then differ from the others'.
func (p *oldPeriods) diverge(player int) (odd *node) {
	p.snapshotAll()
	p.deletePlayer(player)
	odd = p.followers()[0]
	p.rewrite(odd)
	p.snapshotAll()
	return odd
}

// rewrite makes a node write its edited periods again, as it would within a week.
func (p *oldPeriods) rewrite(n *node) {
	time.Sleep(time.Second) // for a follower to apply the edits
	p.whileServing(n, func(at *assembly.Node) {
		later := time.Now().Add(8 * 24 * time.Hour).Unix()
		admitAll := func(string, int64, int64) bool { return true }
		state := at.Shards.Group(p.shard()).State()
		_, err := state.Seal(grid.SlotOf(oldBoard), later, admitAll, func() error { return nil })
		p.failIf(err != nil, "write the history again: %v", err)
	})
}

func (p *oldPeriods) restart(n *node) {
	_, life := n.running()
	n.crash(life)
	time.Sleep(2 * time.Second)
	p.await(settleWithin, p.unsettled)
}

// score writes to the current period through a node, and fails the run unless that takes only an election.
func (p *oldPeriods) score(through *node) {
	p.await(5*time.Second, func() string {
		at, _ := through.running()
		if at == nil {
			return "the present has stopped: the node does not serve"
		}
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		_, err := gridcall.Do(ctx, p.client(at), grid.Caller{Server: true}, leaderboard.Submit,
			&leaderboard.SubmitRequest{Board: oldBoard, Owner: ownerID(oldEntrants), Score: -1000})
		if err != nil {
			return fmt.Sprintf("the present has stopped: %v", err)
		}
		return ""
	})
}

// playOn writes enough scores for the log to be truncated.
func (p *oldPeriods) playOn(through *node) {
	for range 200 {
		p.score(through)
	}
}

func (p *oldPeriods) awaitRepairs() {
	p.await(repairedWithin, func() string {
		for _, n := range p.nodes {
			if at, _ := n.running(); at != nil && len(at.Shards.Files().Damages()) > 0 {
				return fmt.Sprintf("the history is not repaired on node %d: %+v", n.index, at.Shards.Files().Damages())
			}
		}
		return ""
	})
}

// watchLogs fails the run if one of the nodes, which must not crash meanwhile, loses its log.
func (p *oldPeriods) watchLogs(nodes []*node) (stop func()) {
	ctx, stop := context.WithCancel(context.Background())
	number := p.shard()
	p.background.Go(func() {
		highest := map[*node]uint64{}
		for ; ctx.Err() == nil; time.Sleep(10 * time.Millisecond) {
			for _, n := range nodes {
				at, _ := n.running()
				if at == nil {
					continue
				}
				s, runs := at.Shards.Status(number)
				p.failIf(!runs || s.Last < highest[n], "maintenance has cost the majority: node %d has no log", n.index)
				highest[n] = max(highest[n], s.Commit)
			}
		}
	})
	return stop
}

func (p *oldPeriods) counter(name string) (sum int64) {
	for _, n := range p.nodes {
		if at, _ := n.running(); at != nil {
			sum += int64(metrics.Read(at.Shards.Metrics).Get(name).Value)
		}
	}
	return sum
}

// Each period is damaged on random replicas, but keeps one intact copy. That may be on a node that is cut off for
// so long that it needs a snapshot, or is replaced.
func TestDamageOnSeveralReplicas(t *testing.T) {
	withOldPeriodsOf(t, []size{{3, 1}, {4, 1}}, func(p *oldPeriods) {
		p.diverge(0)
		for round := 1; round <= 2 && p.failed() == nil; round++ {
			r := p.chance()
			replicas, leader, away := p.replicas(), p.serving(0), p.followers()[r.IntN(2)]
			staying := slices.DeleteFunc(slices.Clone(replicas), func(n *node) bool { return n == away })
			absence := []time.Duration{0, 4 * time.Second, 3 * deadAfter}[r.IntN(3)]
			stop := func() {}
			if absence > 0 {
				p.isolate(away, bothWays, absence)
				stop = p.watchLogs(staying)
			}
			back := time.Now().Add(absence)
			for _, end := range p.ends {
				keeper := replicas[r.IntN(len(replicas))]
				for _, n := range replicas {
					if n != keeper && r.IntN(3) > 0 {
						p.spoil(n, end)
					}
				}
			}
			p.deletePlayer(round)
			p.playOn(leader)
			for _, n := range staying {
				p.snapshot(n)
			}
			for time.Now().Before(back) {
				p.score(leader)
				time.Sleep(time.Second)
			}
			stop()
			if r.IntN(2) == 0 {
				blackout(p.world, nil, 0, nil)
			}
			time.Sleep(5 * time.Second)
			p.awaitRepairs()
			p.check()
			p.snapshotAll()
		}
	})
}

// The only intact copy of a period is on a node that is cut off. With a spare node, its replica is replaced and then
// removed. Without one, it needs a snapshot in which the period is a gap.
func TestLastCopyOutlivesItsReplica(t *testing.T) {
	withOldPeriodsOf(t, []size{{3, 1}, {4, 1}}, func(p *oldPeriods) {
		end, keeper := p.ends[0], p.diverge(0)
		others := slices.DeleteFunc(p.replicas(), func(n *node) bool { return n == keeper })
		// The keeper may still have the others' file, which it has replaced.
		fs, _ := p.files(keeper, 0)
		replaced, _ := p.fileOf(others[0], end)
		_ = errors.Join(fs.Remove(replaced), disk.SyncDir(fs, fs.PathDir(replaced)))
		time.Sleep(2 * time.Second)
		p.score(others[0])
		time.Sleep(time.Second)
		p.isolate(keeper, bothWays, time.Minute)
		back := time.Now().Add(time.Minute)
		for _, n := range others {
			p.spoil(n, end)
		}
		p.deletePlayer(1)
		p.playOn(others[0])
		for _, n := range others {
			p.snapshot(n)
		}
		// After a restart, the keeper learns of its removal at once, before a repair is likely to ask it.
		time.Sleep(time.Until(back) - 50*time.Millisecond)
		_, life := keeper.running()
		keeper.crash(life)
		p.awaitRepairs()
		p.check()
	})
}

func TestRepairFetchesOneFile(t *testing.T) {
	withOldPeriods(t, size{3, 1}, func(p *oldPeriods) {
		odd := p.diverge(0)
		own, _ := p.fileOf(odd, p.ends[0])
		other, _ := p.fileOf(p.serving(0), p.ends[0])
		p.failIf(other == own, "all replicas have the same file")
		// No replica has the first one's file, and one has the second's.
		for i, n := range []*node{odd, p.serving(0)} {
			_, size := p.fileOf(n, p.ends[i])
			before := p.counter("throng_repair_bytes_total")
			p.spoil(n, p.ends[i])
			p.deletePlayer(1 + i)
			time.Sleep(time.Second)
			p.awaitRepairs()
			sent := p.counter("throng_repair_bytes_total") - before
			p.log.Info("repaired", "file", size, "sent", sent)
			p.failIf(sent < size*9/10 || sent > size*11/10, "repairing a file of %d bytes has sent %d", size, sent)
		}
		p.failIf(p.counter("throng_snapshot_period_bytes_total") > 1<<10, "a snapshot with the history was sent")
		p.check()
	})
}

// A replica that defers a correction does not know its reply, so no replica may store that.
func TestCorrectionOfADamagedPeriod(t *testing.T) {
	withOldPeriods(t, size{3, 1}, func(p *oldPeriods) {
		p.snapshotAll()
		for i, n := range []*node{p.followers()[0], p.serving(0)} {
			p.spoil(n, p.ends[i])
			p.whileServing(n, func(at *assembly.Node) {
				c := leaderboard.Correction{Board: oldBoard, Owner: ownerID(0), End: p.ends[i], Score: 9}
				_, _, err := leaderboard.CorrectClosed(context.Background(), p.client(at), c)
				p.failIf(err != nil, "correct the history: %v", err)
			})
			time.Sleep(time.Second)
			p.awaitRepairs()
			p.check()
		}
	})
}

func TestLaggingFollowerGetsOnlyMissingFiles(t *testing.T) {
	withOldPeriods(t, size{3, 1}, func(p *oldPeriods) {
		leader := p.serving(0)
		p.isolate(p.followers()[0], bothWays, 4*time.Minute)
		back := time.Now().Add(4 * time.Minute)
		p.playPeriod()
		p.playOn(leader)
		time.Sleep(2 * sweepEvery)
		for _, n := range p.replicas() {
			p.snapshot(n)
		}
		_, size := p.fileOf(leader, p.ends[len(p.ends)-1])
		time.Sleep(time.Until(back))
		p.check()
		sent := p.counter("throng_snapshot_period_bytes_total")
		p.failIf(sent < size || sent > size*11/10, "a follower that misses %d bytes of history got %d", size, sent)
	})
}

// backedUp takes a backup, and returns its gaps and its encoded copy of a period, if it has one.
func (p *oldPeriods) backedUp(end int64) (gaps []closed.Gap, encoded []byte) {
	at, _ := p.nodes[0].running()
	var file, out bytes.Buffer
	if at == nil {
		p.failIf(true, "the node does not serve")
		return nil, nil
	}
	_, err := at.Cluster.Backup(context.Background(), &file, "v1", nil)
	var r *backup.Reader
	if err == nil {
		r, err = backup.NewReader(&file, "backup")
	}
	each := func(_ int, s *slot.Slot) {
		gaps = s.Closed().Gaps(gaps)
		if c := s.Closed().Copy(oldPeriod(end), s.Stamp(), time.Now().Unix()); c != nil {
			e := pack.NewEncoder(&out)
			c.Encode(e)
			_ = e.Flush() // the buffer cannot fail
		}
	}
	if err == nil {
		_, err = backup.Verify(r, func(data io.Reader) (uint64, error) {
			c, err := shard.ReadDigest(data, nil, each)
			return c.Digest, err
		})
	}
	p.failIf(err != nil, "the present has stopped: back up the history: %v", err)
	return gaps, out.Bytes()
}

// Two periods are damaged on every replica. One is put back from a backup, and the other is abandoned.
func TestPeriodsWithoutACopy(t *testing.T) {
	withOldPeriodsOf(t, []size{{3, 1}, {1, 1}}, func(p *oldPeriods) {
		p.snapshotAll()
		restored, abandoned := p.ends[1], p.ends[0]
		_, encoded := p.backedUp(restored)
		p.deletePlayer(1)
		for _, n := range p.replicas() {
			p.spoil(n, restored)
			p.spoil(n, abandoned)
		}
		gaps, _ := p.backedUp(0)
		p.failIf(len(gaps) != 2 || gaps[0].ID.End != abandoned, "the backup names the gaps %v", gaps)

		p.deletePlayer(2)
		blackout(p.world, nil, 0, nil) // the log has a deletion that needs the files
		time.Sleep(2 * time.Second)
		p.await(settleWithin, p.unsettled)
		p.playOn(p.nodes[0])
		for _, n := range p.replicas() {
			p.snapshot(n)
		}
		if len(p.nodes) > 1 { // the new replica is as complete as the others
			_, life := p.nodes[1].running()
			p.nodes[1].wipe(life)
			time.Sleep(deadAfter)
			p.await(settleWithin, p.unsettled)
		}
		p.restart(p.nodes[0])
		p.deletePlayer(3)
		p.retry("get the error of a damaged period", func(ctx context.Context, calls grid.Calls) error {
			_, err := gridcall.Do(ctx, calls, grid.Caller{Server: true}, leaderboard.Page,
				&leaderboard.PageRequest{Board: oldBoard, Period: abandoned})
			if fault.CodeOf(err) != fault.DataLoss {
				return fmt.Errorf("the read gives %v", err)
			}
			return nil
		})

		p.whileServing(p.nodes[0], func(at *assembly.Node) {
			err := at.Shards.Files().PutBack(0, oldPeriod(restored), bytes.NewReader(encoded), false)
			p.failIf(err != nil, "put the history back: %v", err)
		})
		p.restart(p.nodes[0])
		p.retry("abandon a period", func(ctx context.Context, calls grid.Calls) error {
			return leaderboard.Abandon(ctx, calls, leaderboard.PeriodID(oldPeriod(abandoned)))
		})
		p.ends = p.ends[1:]
		p.awaitRepairs()
		p.check()
	})
}

func (p *oldPeriods) whileServing(n *node, f func(*assembly.Node)) {
	at, _ := n.running()
	p.failIf(at == nil, "node %d does not serve", n.index)
	if at != nil {
		f(at)
	}
}

// A file that no snapshot refers to yet is rebuilt from the log, even without another replica.
func TestUnsavedDamageIsRebuilt(t *testing.T) {
	withOldPeriods(t, size{1, 1}, func(p *oldPeriods) {
		n := p.nodes[0]
		p.snapshotAll()
		p.deletePlayer(0)
		p.rewrite(n)
		p.spoil(n, p.ends[0])
		p.deletePlayer(1)
		p.snapshot(n)
		p.awaitRepairs()
		p.check()
	})
}

// An import that converts every record cannot be deferred. The replica halts, and restarts with its file or, if no
// other replica has that, with a snapshot.
func TestHaltedReplicaIsRepaired(t *testing.T) {
	withOldPeriods(t, size{3, 1}, func(p *oldPeriods) {
		p.diverge(0)
		p.spoil(p.followers()[p.seed%2], p.ends[0])
		key, value, _ := (&leaderboard.ImportedBoard{Name: oldBoard, Schedule: "* * * * *", Created: 1}).Item()
		p.retry("import the board", func(ctx context.Context, calls grid.Calls) error {
			services := &grid.Services{Calls: calls}
			return leaderboard.ImportedBoards.Write(ctx, services, []bulk.Item{{Key: key, Value: value}})
		})
		p.await(settleWithin, func() string {
			if p.counter("throng_repair_bytes_total") == 0 {
				return "nothing has been fetched"
			}
			return ""
		})
		p.awaitRepairs()
		p.check()
	})
}
