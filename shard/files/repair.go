package files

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
	"github.com/thronggrid/throng/grid/core/closed"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/grid/fault"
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

// ErrNeedsRestart means that only a restart of the replica can finish its repair.
var ErrNeedsRestart = errors.New("the replica must be restarted")

var errNoPeers = errors.New("the shard has no other replica")

// A copy from the leader is usually a few entries ahead, and a repair waits CatchUpWait for them. A
// backup waits as long for a repair.
const (
	CatchUpWait  = 5 * time.Second
	catchUpEvery = 20 * time.Millisecond
)

// Repair tries to end a replica's damage, while the replica keeps working. Besides the shard's
// members, it asks the given nodes, which may still have a replica that was removed.
func (n *Node) Repair(number int, nodes []uint32) error {
	r := n.options.Replica(number)
	if r == nil {
		return nil
	}
	defer r.lockRepairs()()
	if chans.Closed(r.stop) {
		return nil
	}
	r.damage.nodes = nodes
	if r.held.awaits.Load() || r.group.Halted() {
		r.fetchAwaited()
	}
	err := r.repair()
	r.endRepair(err)
	return err
}

// Incomplete returns the shards that need Repair: their replica is damaged, or may be missing the
// files of a slot that has moved to it.
func (n *Node) Incomplete() (numbers []int) {
	for _, r := range n.options.Replicas() {
		if r.isDamaged() || r.held.awaits.Load() {
			numbers = append(numbers, r.number)
		}
	}
	return numbers
}

func (r *Replica) lockRepairs() (unlock func()) {
	r.damage.repairing <- struct{}{}
	return func() { <-r.damage.repairing }
}

// AwaitRepair waits for the repair of a stopping replica, which must not write to its files later.
func (r *Replica) AwaitRepair() {
	unlock := r.lockRepairs()
	unlock()
}

func (r *Replica) repair() error {
	if r.group.Halted() {
		return r.repairHalted()
	}
	var failure error
	for _, gap := range r.updateDamage() {
		err := r.repairGap(gap)
		if !errors.Is(err, closed.ErrNoGap) {
			failure = cmp.Or(failure, err)
		}
	}
	_ = r.checkRepairsSaved(r.segments.newest()) // only for the snapshot that it requests
	if failure != nil && r.hasUnsavedDamage() {
		return ErrNeedsRestart
	}
	return failure
}

var errSnapshotting = fault.New(fault.Unavailable, "it is taking a snapshot")

// checkRepairsSaved fails if a snapshot has damage that the state has overcome. A restart would
// then undo the repair, so it also requests a new snapshot.
func (r *Replica) checkRepairsSaved(k keptSnapshot) error {
	damaged := r.segments.damagedOf(k.files)
	if len(k.gaps) == 0 && len(damaged) == 0 {
		return nil
	}
	unrepaired := map[segment.Name]bool{}
	for _, gap := range r.updateDamage() {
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
	r.group.AskSnapshot()
	return errSnapshotting
}

// endIntactGaps ends the gaps of a loaded snapshot whose files are back. That must precede the
// log's entries, or one that cannot be deferred would halt the replica after every restart.
func (r *Replica) endIntactGaps(gaps []closed.Gap) {
	noPause := func() error { return nil }
	for _, gap := range gaps {
		if r.segments.Verify(r.segments.Open(gap.File), noPause) == nil {
			_ = r.machine.RepairFromOwnFile(gap.ID, noPause) // Node.Repair tries again
		}
	}
}

func (r *Replica) repairGap(gap closed.Gap) error {
	if r.repairFile(gap.File) == nil {
		return r.machine.RepairFromOwnFile(gap.ID, r.group.Pacer())
	}
	repair, err := r.machine.BeginRepair(gap.ID)
	if err != nil {
		return err
	}
	return r.tryPeers(func(node uint32) error { return r.fetchPeriod(node, repair) })
}

// tryPeers calls try for the shard's other replicas until it succeeds.
func (r *Replica) tryPeers(try func(node uint32) error) error {
	members := r.group.OtherMembers()
	var failures []string
	for _, node := range members {
		err := try(node)
		if err == nil || errors.Is(err, closed.ErrNoGap) {
			return err
		}
		failures = append(failures, fmt.Sprintf("node %d: %s", node, plainText(err)))
	}
	for _, node := range r.damage.nodes {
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

// plainText returns an error's text without the code of a fault.
func plainText(err error) string {
	if f, isFault := errors.AsType[*fault.Error](err); isFault {
		return f.Message
	}
	return err.Error()
}

// repairFile makes a file intact, if it is not, with a copy from another replica.
func (r *Replica) repairFile(info segment.Info) error {
	if r.segments.Verify(r.segments.Open(info), r.group.Pacer()) == nil {
		return nil
	}
	return r.fetchFile(info.Name, &r.node.repairBytes)
}

// fetchFile gets a file that is damaged or awaited from any other node.
func (r *Replica) fetchFile(name segment.Name, count *atomic.Uint64) error {
	return r.tryPeers(func(node uint32) error {
		want := Want{Group: r.number, Kind: wantFile, Names: name[:]}
		return r.receiveFile(name, r.fetch(node, want, count))
	})
}

// receiveFile stores the answer to wantFile.
func (r *Replica) receiveFile(name segment.Name, from io.Reader) error {
	if _, err := r.receive(from, io.Discard); err != nil {
		return err
	}
	if r.segments.NeedsContent(name) {
		return cmp.Or(r.segments.Damage(name).Err, errors.New("it has sent another file"))
	}
	return nil
}

// fetch reads another replica's answer, until this replica stops. It adds the bytes to count.
func (r *Replica) fetch(node uint32, want Want, count *atomic.Uint64) io.Reader {
	return repairReader{stop: r.stop, from: r.node.options.Fetch(node, want), count: count}
}

type repairReader struct {
	stop  <-chan struct{}
	from  io.Reader
	count *atomic.Uint64
}

func (r repairReader) Read(b []byte) (int, error) {
	if chans.Closed(r.stop) {
		return 0, errStopping
	}
	n, err := r.from.Read(b)
	r.count.Add(uint64(n))
	return n, err
}

// receive stores the segments of another node's answer, and writes what follows them to rest. The
// store has verified the files that it returns.
func (r *Replica) receive(from io.Reader, rest io.Writer) ([]segment.File, error) {
	receiver := r.segments.NewReceiver(rest)
	_, err := io.Copy(receiver, from)
	return receiver.Files, cmp.Or(err, receiver.Close())
}

func (r *Replica) fetchPeriod(node uint32, repair closed.Repair) error {
	var encoded bytes.Buffer
	want := Want{Group: r.number, Kind: wantPeriod, Periods: []periodID{periodID(repair.ID())}}
	files, err := r.receive(r.fetch(node, want, &r.node.repairBytes), &encoded)
	if err != nil {
		return err
	}
	defer runtime.KeepAlive(files) // until the period refers to them
	return r.repairFrom(repair, &encoded, false)
}

// repairFrom ends a gap with an encoded closed.Copy.
func (r *Replica) repairFrom(repair closed.Repair, encoded io.Reader, acceptOlder bool) error {
	d := pack.NewDecoder(encoded)
	d.Segments = r.segments
	if err := repair.UseCopy(d, acceptOlder, r.group.Pacer()); err != nil {
		return err
	}
	for waited := time.Duration(0); ; waited += catchUpEvery {
		err := r.machine.CommitRepair(repair)
		if !errors.Is(err, closed.ErrNewerCopy) || waited >= CatchUpWait {
			return err
		}
		if !clock.Wait(r.node.options.Clock, catchUpEvery, r.stop) {
			return errStopping
		}
	}
}

// repairHalted gives a halted replica what it needs to start again: its files, or else a snapshot
// from after the entry that halted it.
func (r *Replica) repairHalted() error {
	var failure error
	needed := r.segments.damagedOf(slices.Concat(r.segments.newest().files, r.held.loggedFiles()))
	for _, d := range needed {
		failure = cmp.Or(failure, r.repairFile(d.Info))
	}
	if failure == nil {
		return ErrNeedsRestart
	}
	if err := r.tryPeers(r.fetchSnapshot); err != nil {
		return err
	}
	return ErrNeedsRestart
}

// fetchSnapshot stores another replica's snapshot as the newest. The log stays as it is.
func (r *Replica) fetchSnapshot(node uint32) error {
	want := Want{Group: r.number, Kind: wantSnapshot, Names: joinNames(r.intactNames()),
		Index: r.damage.haltedAt.Load()}
	from := r.fetch(node, want, &r.node.repairBytes)
	meta, err := readSnapshotMeta(from)
	if err != nil {
		return err
	}
	// The log must reach the snapshot, or later entries could not be appended to it.
	if meta.Index > r.group.AppliedIndex() {
		return closed.ErrNewerCopy
	}
	store := r.SnapshotStore()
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
