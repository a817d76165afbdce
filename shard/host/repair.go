package host

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard/internal/chans"
)

// A repair only adds files, so it cannot destroy a copy or cost a vote. For each gap it tries, in
// this order:
//
//  1. The replica's own file, which an operator may have put back.
//  2. The file with the same name on another replica.
//  3. The same period on another replica, which has written its file at another time.
//
// A halted replica has no state that a period could be added to, so its third step is a snapshot.

// ErrNeedsRestart means that a repair is finished by Host.Restart.
var ErrNeedsRestart = errors.New("the replica must be restarted")

var errNoPeers = errors.New("the shard has no other replica")

// A copy from the leader is usually a few entries ahead, and a repair waits catchUpWait for them. A
// backup waits as long for a repair.
const (
	catchUpWait  = 5 * time.Second
	catchUpEvery = 20 * time.Millisecond
)

// Repair tries to end a replica's damage, while the replica keeps working. Besides the shard's
// members, it asks the given nodes, which may still have a replica that was removed.
func (h *Host) Repair(number int, nodes []uint32) error {
	g := h.Group(number)
	if g == nil {
		return nil
	}
	defer g.lockRepairs()()
	if chans.Closed(g.stop) {
		return nil
	}
	g.damage.nodes = nodes
	if g.held.awaits.Load() || g.halted.Load() {
		g.fetchAwaited()
	}
	err := g.repair()
	g.endRepair(err)
	return err
}

// Incomplete returns the shards that need Repair: their replica is damaged, or may be missing the
// files of a slot that has moved to it.
func (h *Host) Incomplete() (numbers []int) {
	for _, g := range h.Groups() {
		if g.isDamaged() || g.held.awaits.Load() {
			numbers = append(numbers, g.number)
		}
	}
	return numbers
}

func (g *Group) lockRepairs() (unlock func()) {
	g.damage.repairing <- struct{}{}
	return func() { <-g.damage.repairing }
}

// awaitRepair waits for the repair of a stopping replica, which must not write to its files later.
func (g *Group) awaitRepair() {
	if g.machine != nil {
		unlock := g.lockRepairs()
		unlock()
	}
}

func (g *Group) repair() error {
	if g.halted.Load() {
		return g.repairHalted()
	}
	var failure error
	for _, gap := range g.updateDamage() {
		err := g.repairGap(gap)
		if !errors.Is(err, leaderboard.ErrNoGap) {
			failure = cmp.Or(failure, err)
		}
	}
	_ = g.checkRepairsSaved(g.segments.newest()) // only for the snapshot that it requests
	if failure != nil && g.hasUnsavedDamage() {
		return ErrNeedsRestart
	}
	return failure
}

var errSnapshotting = fault.New(fault.Unavailable, "it is taking a snapshot")

// checkRepairsSaved fails if a snapshot has damage that the state has overcome. A restart would
// then undo the repair, so it also requests a new snapshot.
func (g *Group) checkRepairsSaved(k keptSnapshot) error {
	damaged := g.segments.damagedOf(k.files)
	if len(k.gaps) == 0 && len(damaged) == 0 {
		return nil
	}
	unrepaired := map[segment.Name]bool{}
	for _, gap := range g.updateDamage() {
		unrepaired[gap.File.Name] = true
	}
	isSaved := true
	for _, gap := range k.gaps {
		isSaved = isSaved && unrepaired[gap.File.Name]
	}
	for _, d := range damaged {
		isSaved = isSaved && unrepaired[d.Name]
	}
	if isSaved {
		return nil
	}
	g.fsm.askSnapshot()
	return errSnapshotting
}

// endIntactGaps ends the gaps of a loaded snapshot whose files are back. That must precede the
// log's entries, or one that cannot be deferred would halt the replica after every restart.
func (g *Group) endIntactGaps(gaps []leaderboard.Gap) {
	noPause := func() error { return nil }
	for _, gap := range gaps {
		if g.segments.Verify(g.segments.Open(gap.File), noPause) == nil {
			_ = g.machine.RepairFromOwnFile(gap.PeriodID, noPause) // Host.Repair tries again
		}
	}
}

func (g *Group) repairGap(gap leaderboard.Gap) error {
	if g.repairFile(gap.File) == nil {
		return g.machine.RepairFromOwnFile(gap.PeriodID, g.pacer())
	}
	r, err := g.machine.BeginRepair(gap.PeriodID)
	if err != nil {
		return err
	}
	return g.tryPeers(func(node uint32) error { return g.fetchPeriod(node, r) })
}

func (g *Group) pacer() func() error { return newTimeSlices(g.host.clock, g.stop).pause }

// tryPeers calls try for the shard's other replicas until it succeeds.
func (g *Group) tryPeers(try func(node uint32) error) error {
	members := g.otherMembers()
	var failures []string
	for _, node := range members {
		err := try(node)
		if err == nil || errors.Is(err, leaderboard.ErrNoGap) {
			return err
		}
		failures = append(failures, fmt.Sprintf("node %d: %s", node, plainText(err)))
	}
	for _, node := range g.damage.nodes {
		// Most of these have no replica, so their errors would only distract.
		if !slices.Contains(members, node) && try(node) == nil {
			return nil
		}
	}
	if len(failures) == 0 {
		return errNoPeers
	}
	slices.Sort(failures)
	return errors.New(strings.Join(failures, "; "))
}

// otherMembers returns the nodes with the shard's other replicas. The leader comes last, because it
// has the most work.
func (g *Group) otherMembers() (nodes []uint32) {
	r := g.raft.Load()
	_, leader := r.LeaderWithID()
	for _, s := range r.GetConfiguration().Configuration().Servers {
		if s.ID != g.lease.self && s.ID != leader {
			nodes = append(nodes, nodeOf(s.ID))
		}
	}
	if leader != "" && leader != g.lease.self {
		nodes = append(nodes, nodeOf(leader))
	}
	return nodes
}

// plainText returns an error's text without the code of a fault.
func plainText(err error) string {
	if f, isFault := errors.AsType[*fault.Error](err); isFault {
		return f.Message
	}
	return err.Error()
}

// repairFile makes a file intact, if it is not, with a copy from another replica.
func (g *Group) repairFile(info segment.Info) error {
	if g.segments.Verify(g.segments.Open(info), g.pacer()) == nil {
		return nil
	}
	return g.fetchFile(info.Name, &g.host.count.repairBytes)
}

// fetchFile gets a file that is damaged or awaited from any other node.
func (g *Group) fetchFile(name segment.Name, count *atomic.Uint64) error {
	return g.tryPeers(func(node uint32) error {
		want := Want{Group: g.number, Kind: wantFile, Names: name[:]}
		return g.receiveFile(name, g.fetch(node, want, count))
	})
}

// receiveFile stores the answer to wantFile.
func (g *Group) receiveFile(name segment.Name, from io.Reader) error {
	if _, err := g.receive(from, io.Discard); err != nil {
		return err
	}
	if g.segments.NeedsContent(name) {
		return cmp.Or(g.segments.Damage(name).Err, errors.New("it has sent another file"))
	}
	return nil
}

// fetch reads another replica's answer, until this replica stops. It adds the bytes to count.
func (g *Group) fetch(node uint32, want Want, count *atomic.Uint64) io.Reader {
	return repairReader{g: g, from: g.host.options.Fetch(node, want), count: count}
}

type repairReader struct {
	g     *Group
	from  io.Reader
	count *atomic.Uint64
}

func (r repairReader) Read(b []byte) (int, error) {
	if chans.Closed(r.g.stop) {
		return 0, errStopping
	}
	n, err := r.from.Read(b)
	r.count.Add(uint64(n))
	return n, err
}

// receive stores the segments of another node's answer, and writes what follows them to rest. The
// store has verified the files that it returns.
func (g *Group) receive(from io.Reader, rest io.Writer) ([]segment.File, error) {
	receiver := g.segments.NewReceiver(rest)
	_, err := io.Copy(receiver, from)
	return receiver.Files, cmp.Or(err, receiver.Close())
}

func (g *Group) fetchPeriod(node uint32, r *leaderboard.Repair) error {
	var encoded bytes.Buffer
	want := Want{Group: g.number, Kind: wantPeriod, Periods: []periodID{periodID(r.ID)}}
	files, err := g.receive(g.fetch(node, want, &g.host.count.repairBytes), &encoded)
	if err != nil {
		return err
	}
	defer runtime.KeepAlive(files) // until the period refers to them
	return g.repairFrom(r, &encoded, false)
}

// repairFrom ends a gap with an encoded leaderboard.Copy.
func (g *Group) repairFrom(r *leaderboard.Repair, encoded io.Reader, acceptOlder bool) error {
	d := pack.NewDecoder(encoded)
	d.Segments = g.segments
	if err := r.UseCopy(d, acceptOlder, g.pacer()); err != nil {
		return err
	}
	for waited := time.Duration(0); ; waited += catchUpEvery {
		err := g.machine.CommitRepair(r)
		if !errors.Is(err, leaderboard.ErrNewerCopy) || waited >= catchUpWait {
			return err
		}
		if !clock.Wait(g.host.clock, catchUpEvery, g.stop) {
			return errStopping
		}
	}
}

// PutBack ends a replica's gap with an encoded leaderboard.Copy, such as one from a backup. It
// returns once a snapshot has the period. The other replicas then repair themselves from this one.
func (h *Host) PutBack(
	number int, id leaderboard.PeriodID, encoded io.Reader, acceptOlder bool,
) error {
	g := h.Group(number)
	if g == nil {
		return leaderboard.ErrNoGap
	}
	defer g.lockRepairs()()
	if chans.Closed(g.stop) {
		return errStopping
	}
	g.updateDamage()
	r, err := g.machine.BeginRepair(id)
	if err != nil {
		return err
	}
	if err := g.repairFrom(r, encoded, acceptOlder); err != nil {
		return err
	}
	if len(g.updateDamage()) == 0 {
		g.endRepair(nil)
	}
	if err := g.raft.Load().Snapshot().Error(); err != nil {
		return fmt.Errorf("the period is back, but a restart would lose it again: %w", err)
	}
	return nil
}

// repairHalted gives a halted replica what it needs to start again: its files, or else a snapshot
// from after the entry that halted it.
func (g *Group) repairHalted() error {
	var failure error
	needed := g.segments.damagedOf(slices.Concat(g.segments.newest().files, g.held.loggedFiles()))
	for _, d := range needed {
		failure = cmp.Or(failure, g.repairFile(d.Info))
	}
	if failure == nil {
		return ErrNeedsRestart
	}
	if err := g.tryPeers(g.fetchSnapshot); err != nil {
		return err
	}
	return ErrNeedsRestart
}

// fetchSnapshot stores another replica's snapshot as the newest. The log stays as it is.
func (g *Group) fetchSnapshot(node uint32) error {
	want := Want{Group: g.number, Kind: wantSnapshot, Names: joinNames(g.intactNames()),
		Index: g.haltedAt.Load()}
	from := g.fetch(node, want, &g.host.count.repairBytes)
	meta, err := readSnapshotMeta(from)
	if err != nil {
		return err
	}
	// The log must reach the snapshot, or later entries could not be appended to it.
	if meta.Index > g.raft.Load().AppliedIndex() {
		return leaderboard.ErrNewerCopy
	}
	store := snapshotStore{g.snapshots, g}
	sink, err := store.Create(raft.SnapshotVersionMax, meta.Index, meta.Term, meta.Configuration,
		meta.ConfigurationIndex, nil)
	if err != nil {
		return err
	}
	if _, err := io.Copy(sink, from); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}
