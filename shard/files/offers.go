package files

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/internal/chans"
)

// Before a slot moves, its source offers the slot's files to each replica of the target. The
// replica takes each file from the first place that has it: its own folder, the folder of another
// shard on this node, or another node. held.go keeps the files until the log refers to them.

// offerIdleMax is how long a replica waits for the source to allow more bytes. A source that has
// died sends no last message, so only its silence ends the transfer.
const offerIdleMax = 30 * time.Second

var errOfferEnded = errors.New("the source no longer offers the files")

// TakeOffer starts or continues to get the files of slots that will move to this node's replica. It
// does not block.
func (n *Node) TakeOffer(o *shard.FileOffer) shard.FileStatus {
	r := n.options.Replica(o.To)
	if r == nil || !n.isReadyFor(o) {
		return shard.FileStatus{}
	}
	if o.OnlyKeep {
		r.keepOnly(o.Slots)
		return shard.FileStatus{Known: true}
	}
	t := r.held.transfer(o.ID)
	if t == nil && len(o.Slots) == 0 {
		return shard.FileStatus{}
	}
	if t == nil {
		t = r.beginTransfer(o)
	}
	status := t.grant(o.Grant)
	if status.Err != nil {
		r.held.forget(t) // the next attempt starts again, even in the same epoch
	}
	if status.Complete && t.hasDamage() {
		r.held.forget(t)
		return shard.FileStatus{} // the source lists the files again
	}
	isUndecoded := func(x shard.SlotFiles) bool { return !r.machine.HasDecoded(x.Move) }
	status.Decoded = status.Complete && !slices.ContainsFunc(t.offer.Slots, isUndecoded)
	return status
}

// isReadyFor reports whether this node knows of the offer's moves. Otherwise a sweep would free
// their files, or a late offer would end the transfer of a newer attempt.
func (n *Node) isReadyFor(o *shard.FileOffer) bool {
	table := n.options.Table()
	if table == nil {
		return false
	}
	for _, x := range o.Slots {
		at, isPending := table.Migration(x.Slot)
		if !isPending || at.Epoch != x.Epoch {
			return false
		}
	}
	return true
}

// transfer gets the files of one offer, on a goroutine of its own.
type transfer struct {
	replica *Replica
	offer   shard.FileOffer
	wake    chan struct{} // signals a change of the fields below
	pause   func() error

	mu      sync.Mutex
	status  shard.FileStatus
	ended   bool
	partial int64 // bytes of the file that is being fetched
}

// wantedFile is a file that a transfer has yet to get.
type wantedFile struct {
	segment.File
	slot grid.Slot
}

func (r *Replica) beginTransfer(o *shard.FileOffer) *transfer {
	t := &transfer{replica: r, offer: *o, wake: make(chan struct{}, 1), pause: r.group.Pacer()}
	t.status = shard.FileStatus{Known: true, ErrSlot: o.Slots[0].Slot}
	var wanted []wantedFile
	for _, x := range o.Slots {
		for _, f := range r.hold(x, t) {
			wanted = append(wanted, wantedFile{f, x.Slot})
			t.status.Left += f.Info().Size
		}
	}
	isStarted := r.group.Go(func() { t.finish(t.run(wanted)) })
	if !isStarted {
		t.finish(errStopping)
	}
	return t
}

// grant adds to the bytes that the transfer may fetch, and returns its status.
func (t *transfer) grant(bytes int64) shard.FileStatus {
	defer chans.Wake(t.wake)
	t.mu.Lock()
	defer t.mu.Unlock()
	if bytes > 0 { // a slow replica must not save up for a burst
		t.status.Credit = min(t.status.Credit+bytes, 2*bytes)
	}
	status := t.status
	status.Left = max(0, status.Left-t.partial)
	return status
}

// hasDamage reports whether a file has been found damaged since it arrived.
func (t *transfer) hasDamage() bool {
	for _, x := range t.offer.Slots {
		for _, f := range x.Files {
			if t.replica.segments.NeedsContent(f.Name) {
				return true
			}
		}
	}
	return false
}

// end stops the transfer soon. The files that have arrived stay.
func (t *transfer) end() {
	t.update(func(*shard.FileStatus) { t.ended = true })
	chans.Wake(t.wake)
}

func (t *transfer) update(change func(*shard.FileStatus)) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.status.Work++
	change(&t.status)
}

func (t *transfer) finish(err error) {
	t.update(func(s *shard.FileStatus) {
		s.Fetching = false
		s.Complete = err == nil
		s.Err = err
	})
}

// step counts some work, and limits the transfer's CPU time. It fails once the transfer has ended.
func (t *transfer) step() (err error) {
	t.update(func(*shard.FileStatus) {
		if t.ended {
			err = errOfferEnded
		}
	})
	if err != nil {
		return err
	}
	return t.pause()
}

func (t *transfer) run(wanted []wantedFile) error {
	t.sealSource()
	var missing []wantedFile
	for _, f := range wanted {
		if t.replica.findOnNode(f.File, t.step) {
			t.noteArrived(f)
			continue
		}
		if err := t.step(); err != nil {
			return err
		}
		missing = append(missing, f)
	}
	if err := t.fetchAll(missing); err != nil {
		return err
	}
	// Sync before the status is complete: the source may then move the slot and delete its files.
	return t.replica.segments.SyncDirs()
}

// sealSource lets this node's replica of the source shard write the periods that it still has in
// memory. They usually become the files that are offered, so nothing has to be sent.
func (t *transfer) sealSource() {
	source := t.replica.node.options.Replica(t.offer.From)
	if source == nil {
		return
	}
	for _, x := range t.offer.Slots {
		_ = source.sealNew(x.Slot, t.step) // the files are fetched instead
	}
}

func (t *transfer) noteArrived(f wantedFile) {
	t.update(func(s *shard.FileStatus) {
		s.Left -= f.Info().Size
		t.partial = 0
	})
}

func (t *transfer) fetchAll(missing []wantedFile) error {
	var bytes int64
	for _, f := range missing {
		bytes += f.Info().Size
	}
	if err := t.replica.node.options.Room().Check(bytes); err != nil {
		return err
	}
	t.update(func(s *shard.FileStatus) { s.Fetching = len(missing) > 0 })
	for _, f := range missing {
		err := t.fetch(f.Info().Name)
		if disk.IsFull(err) {
			t.replica.held.release(t) // background work must not keep a disk at its limit
			return err
		}
		if err != nil {
			t.update(func(s *shard.FileStatus) { s.ErrSlot = f.slot })
			return err
		}
		t.noteArrived(f)
	}
	return nil
}

// fetch gets a file from the first source that has it intact.
func (t *transfer) fetch(name segment.Name) error {
	var failures []error
	for _, node := range t.offer.Sources {
		if !t.replica.segments.NeedsContent(name) {
			return nil // two periods can have the same file, and a repair may have fetched it
		}
		want := Want{Group: t.offer.From, Kind: wantFile, Names: name[:]}
		from := t.replica.fetch(node, want, &t.replica.node.movedFileBytes)
		err := t.replica.receiveFile(name, grantedReader{t, from})
		if err == nil || disk.IsFull(err) || errors.Is(err, errOfferEnded) {
			return err
		}
		failures = append(failures, fmt.Errorf("node %d: %s", node, plainText(err)))
	}
	return fmt.Errorf("fetch the file %v.seg: %w", name, errors.Join(failures...))
}

// grantedReader reads no more than the source has allowed.
type grantedReader struct {
	t    *transfer
	from io.Reader
}

func (r grantedReader) Read(b []byte) (int, error) {
	credit, err := r.t.awaitCredit()
	if err != nil {
		return 0, err
	}
	n, err := r.from.Read(b[:min(int64(len(b)), credit)])
	r.t.update(func(s *shard.FileStatus) {
		s.Credit -= int64(n)
		r.t.partial += int64(n)
	})
	return n, err
}

func (t *transfer) awaitCredit() (int64, error) {
	for {
		t.mu.Lock()
		credit := t.status.Credit
		ended := t.ended
		t.mu.Unlock()
		if ended || chans.Closed(t.replica.stop) {
			return 0, errOfferEnded
		}
		if credit > 0 {
			return credit, nil
		}
		idle := t.replica.node.options.Clock.AfterFunc(offerIdleMax, t.end)
		select {
		case <-t.wake:
		case <-t.replica.stop:
		}
		idle.Stop()
	}
}

// findOnNode reports whether a file could be verified and synced without another node. The caller
// then syncs the directories.
func (r *Replica) findOnNode(f segment.File, pause func() error) bool {
	if r.segments.Adopt(f, pause) == nil {
		return true
	}
	for _, other := range r.node.options.Replicas() {
		// A file system without hard links fails here, and the caller fetches the file instead.
		if other != r && r.segments.Link(f, other.segments.Store, pause) == nil {
			return true
		}
	}
	return false
}
