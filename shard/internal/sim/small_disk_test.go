package sim

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid"
	gridcall "github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/shard/assembly"
	"github.com/thronggrid/throng/shard/cluster"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/meta"
)

const (
	// smallFreeMin is the minimum of a small disk. Background work must leave smallKept.
	smallFreeMin = 32 << 20
	smallKept    = smallFreeMin + smallFreeMin/5
	plenty       = 256 << 20

	largeBoard       = "large"
	largeEntrants    = 200
	largeRecordBytes = 30_000
)

// smallDisks is a cluster with a history of 6 MB, in which only background work writes much. Any write that takes a
// disk below its minimum is a violation.
type smallDisks struct {
	*oldPeriods
	from, to int // the history's shard, and the other one
}

func withSmallDisks(t *testing.T, nodes int, f func(*smallDisks)) {
	withLargeBoard(t, nodes, "* * * * *", f)
}

// withLargeBoard is like withSmallDisks. Without a schedule, the 6 MB are in the board's current period.
func withLargeBoard(t *testing.T, nodes int, schedule string, f func(*smallDisks)) {
	parallel(t)
	limitAll := func(w *world) {
		for _, n := range w.nodes {
			w.leaveFree(n, plenty)
		}
	}
	withCluster(t, size{nodes, 2}, func(w *world) {
		s := &smallDisks{oldPeriods: &oldPeriods{world: w, clients: map[*assembly.Node]*gridcall.Client{}}}
		s.from = w.topology().Table.Shard(grid.SlotOf(largeBoard))
		s.to = 1 - s.from
		s.retry("create the board", func(ctx context.Context, calls grid.Calls) error {
			r := &leaderboard.CreateRequest{Board: largeBoard, Schedule: schedule}
			if schedule != "" {
				r.Keep = leaderboard.KeepForever
			}
			_, err := gridcall.Do(ctx, calls, grid.Caller{Server: true}, leaderboard.Create, r)
			return err
		})
		s.fillPeriod()
		time.Sleep(time.Minute + 2*sweepEvery)
		if w.failed() == nil {
			f(s)
		}
	}, limitAll)
}

func (s *smallDisks) submit(player, bytes int) {
	s.retry("submit a score", func(ctx context.Context, calls grid.Calls) error {
		_, err := gridcall.Do(ctx, calls, grid.Caller{Server: true}, leaderboard.Submit, &leaderboard.SubmitRequest{
			Board: largeBoard, Owner: ownerID(player), Score: 1, Metadata: strings.Repeat("x", bytes)})
		return err
	})
}

func (s *smallDisks) fillPeriod() {
	time.Sleep(time.Until(time.Now().Truncate(time.Minute).Add(62 * time.Second)))
	for player := range largeEntrants {
		s.submit(player, largeRecordBytes)
	}
}

// follower returns a node that does not lead a shard.
func (s *smallDisks) follower(shard int) *node {
	return s.nodes[(s.serving(shard).index+1)%len(s.nodes)]
}

// bytesIn returns the size of the files in a folder of a node's data directory.
func (s *smallDisks) bytesIn(n *node, folder string) int64 {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.disk.bytesBelow("data/" + folder)
}

// awaitDeleted waits until a folder is empty on all nodes.
func (s *smallDisks) awaitDeleted(folder string) {
	for range 3 {
		collectGarbage()
		time.Sleep(sweepEvery)
	}
	for _, n := range s.nodes {
		left := s.bytesIn(n, folder)
		s.failIf(left > 0, "node %d keeps %d bytes in %s", n.index, left, folder)
	}
}

func (s *smallDisks) awaitFailingMove() {
	s.await(30*time.Second, func() string {
		for _, n := range s.nodes {
			if at, _ := n.running(); at != nil && slices.ContainsFunc(at.FailingMoves(), assembly.MoveFailure.NoRoom) {
				return ""
			}
		}
		return "no move is reported to lack disk space"
	})
}

// Nodes that have the files need no room for them.
func TestHistoryMovesWithinSmallDisks(t *testing.T) {
	withSmallDisks(t, 3, func(s *smallDisks) {
		at, _ := s.nodes[0].running()
		for _, n := range s.nodes {
			s.leaveFree(n, smallKept+1<<20)
		}
		wish := meta.ReshardRequest{Slots: []grid.Slot{grid.SlotOf(largeBoard)}, To: s.to}
		plan, _ := s.topology().Reshard(wish)
		leader, _ := s.serving(s.from).running()
		err := at.CheckReshard(context.Background(), s.topology(), plan, leader.Shards.Machine(s.from).SlotBytes)
		s.failIf(err != nil, "a plan that fits is answered with: %v", err)
		s.startReshard(wish)
		s.await(settleWithin, s.unsettled)
		s.awaitDeleted(fmt.Sprint("segments/", s.from))
		s.agrees()
	})
}

// A current period passes through the log, and the target keeps its parts in the swap files.
func TestMoveLeavesRoomOnSmallDisks(t *testing.T) {
	withLargeBoard(t, 3, "", func(s *smallDisks) {
		s.moveOntoTightDisk(s.follower(s.to), "swap")
		s.agrees()
	})
}

func TestMovedFilesLeaveRoomOnSmallDisks(t *testing.T) {
	withSmallDisks(t, 5, func(s *smallDisks) {
		hasFiles := func(n *node) bool { return slices.Contains(s.holders(s.from), n) }
		tight := slices.DeleteFunc(s.holders(s.to), hasFiles)[0]
		folder := fmt.Sprint("segments/", s.to)
		s.moveOntoTightDisk(tight, folder)
		s.failIf(s.bytesIn(tight, folder) < 6e6, "the history has not moved")
		s.agrees()
	})
}

// moveOntoTightDisk moves the board to a node that twice lacks the room. Its data arrives in the given folder.
func (s *smallDisks) moveOntoTightDisk(tight *node, folder string) {
	at, _ := s.nodes[0].running()
	wish := meta.ReshardRequest{Slots: []grid.Slot{grid.SlotOf(largeBoard)}, To: s.to}
	s.leaveFree(tight, smallKept+1<<20)
	plan, _ := s.topology().Reshard(wish)
	err := at.CheckReshard(context.Background(), s.topology(), plan, func(grid.Slot) int64 { return 6e6 })
	s.failIf(!disk.IsFull(err), "a plan that cannot fit is answered with: %v", err)

	// The plan may have been accepted before something else took the space.
	s.order(at, &meta.SetPace{Rate: new(uint64(512 << 10))})
	time.Sleep(time.Second)
	s.reshard(at, s.topology(), wish)
	s.awaitFailingMove()

	s.leaveFree(tight, plenty)
	s.await(30*time.Second, func() string {
		if s.bytesIn(tight, folder) < 2<<20 {
			return "the move does not start when there is room"
		}
		return ""
	})
	s.leaveFree(tight, smallKept+1<<20)
	s.awaitDeleted("swap")
	s.failIf(s.bytesIn(tight, folder) > 0, "a move that does not fit keeps its files")
	s.awaitFailingMove()
	s.submit(0, 10)

	s.leaveFree(tight, plenty)
	s.await(settleWithin, s.unsettled)
	s.awaitDeleted("swap")
	s.awaitDeleted(fmt.Sprint("segments/", s.from))
}

func TestPeriodWaitsForRoomOnItsSource(t *testing.T) {
	withSmallDisks(t, 3, func(s *smallDisks) {
		s.fillPeriod()
		source := s.serving(s.from)
		s.leaveFree(source, smallKept+1<<20)
		time.Sleep(time.Minute)
		logged := s.loggedBytes()
		s.startReshard(meta.ReshardRequest{Slots: []grid.Slot{grid.SlotOf(largeBoard)}, To: s.to})
		s.awaitFailingMove()

		s.leaveFree(source, plenty)
		s.await(settleWithin, s.unsettled)
		logged = s.loggedBytes() - logged
		s.failIf(logged > largeRecordBytes, "the move has logged %d bytes", logged)
		s.failIf(s.bytesIn(source, fmt.Sprint("segments/", s.to)) < 2*6e6, "the history has not moved")
		s.agrees()
	})
}

func TestCopiesLeaveRoomOnSmallDisks(t *testing.T) {
	withSmallDisks(t, 3, func(s *smallDisks) {
		const little = smallFreeMin + 2<<20
		folder := fmt.Sprint("segments/", s.from)
		n := s.follower(s.from)
		_, life := n.running()
		n.wipe(life)
		s.leaveFree(n, smallKept+1<<20)
		s.await(settleWithin, func() string {
			at, _ := n.running()
			isAboutSpace := func(p cluster.Problem) bool { return p.Check == cluster.CheckSpace }
			if at == nil || !slices.ContainsFunc(at.Cluster.Problems(), isAboutSpace) {
				return "the status does not say why a new replica is empty"
			}
			return ""
		})
		s.failIf(s.bytesIn(n, folder) > 0, "a copy that cannot fit has begun")
		s.leaveFree(n, plenty)
		s.await(settleWithin, s.unsettled)

		s.fillPeriod()
		time.Sleep(time.Until(time.Now().Truncate(time.Minute).Add(59 * time.Second)))
		sealed := s.bytesIn(n, folder)
		s.leaveFree(n, little)
		time.Sleep(2 * sweepEvery)
		s.failIf(s.bytesIn(n, folder) != sealed, "a period that cannot fit has left a file")

		at, _ := n.running()
		var file bytes.Buffer
		_, err := at.Cluster.Backup(context.Background(), &file, "v1", nil)
		r, errRead := backup.NewReader(&file, "backup")
		if err = errors.Join(err, errRead); err == nil {
			_, err = host.VerifyBackup(r, at.Shards.Scratch("backup"))
		}
		s.failIf(!disk.IsFull(err) || s.bytesIn(n, "swap") > 0, "verifying a backup without room: %v", err)

		s.leaveFree(n, plenty)
		time.Sleep(2 * sweepEvery)
		s.failIf(s.bytesIn(n, folder) < 2*6e6, "the period is not sealed when there is room")
		s.agrees()
	})
}

func TestDrainAvoidsASmallDisk(t *testing.T) {
	withSmallDisks(t, 5, func(s *smallDisks) {
		at, _ := s.nodes[0].running()
		drained := s.topology().Shards[s.from].Replicas[0]
		moves, _ := s.topology().PlanDrain(drained)
		target := moves[slices.IndexFunc(moves, func(m meta.ReplicaMove) bool { return m.Shard == s.from })].To
		for _, n := range s.nodes {
			if its, _ := n.running(); its.Cluster.Number() == target {
				s.leaveFree(n, smallKept+1<<20)
			}
		}
		err := at.CheckReplicaMoves(context.Background(), moves, func(int) int64 { return 6e6 })
		s.failIf(!disk.IsFull(err), "a drain that cannot fit is answered with: %v", err)

		s.order(at, &meta.Drain{Number: drained})
		s.await(settleWithin, func() string {
			voters := s.topology().Shards[s.from].Voters
			s.failIf(len(voters) < 3 || slices.Contains(voters, target), "the voters are %v", voters)
			if slices.Contains(voters, drained) {
				return "the replica has not gone to the node that has room"
			}
			return ""
		})
	})
}
