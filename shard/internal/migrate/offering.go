package migrate

import (
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/shard"
)

const (
	// offerEvery is the time between two offers of the same files. A longer time saves calls, but
	// the batch learns later that the files have arrived.
	offerEvery = 25 * time.Millisecond
	// The list of files can be large, so a replica that does not accept it gets it less and less
	// often, and at least every listEveryMax. That must be well below laggardWait.
	listEveryMax = time.Second
	// One grant allows the bytes of grantTime at the current rate, within these bounds. While a
	// silent node delays the answers, it covers that delay instead.
	grantTime     = 100 * time.Millisecond
	grantBytesMin = 4 << 10
	grantBytesMax = 8 << 20
	// A replica that makes no progress for laggardWait is left behind if most voters are done. It
	// gets the files later, by itself. Without those voters, the attempt ends after stuckWait. Both
	// trade the time that a hung replica costs against giving up on one that is only slow.
	laggardWait = 3 * time.Second
	stuckWait   = 15 * time.Second
)

var errFilesStuck = fault.New(fault.Unavailable,
	"too few replicas of the target shard are receiving the files of closed periods")

// offering is one transfer of files to one target shard.
type offering struct {
	*batch
	to     int
	slots  []shard.SlotFiles
	isDone func(shard.FileStatus) bool

	seen        map[uint32]seenWork // by node
	active      int64               // when any replica last made progress, in µs
	wasFetching bool                // a replica was fetching at the last answer

	listed    int64         // when the list of files was last repeated, in µs
	listEvery time.Duration // how long until it may be repeated again
}

// seenWork is a replica's last progress.
type seenWork struct {
	work int64
	at   int64 // in µs
}

func (o *offering) run() error {
	offer := shard.FileOffer{ID: offerID(o.slots), From: o.from, To: o.to, Slots: o.slots}
	o.active = o.Clock.Micros()
	for {
		asked := o.Clock.Micros()
		answers, voters := o.Files.Offer(o.ctx, offer)
		delay := time.Duration(o.Clock.Micros()-asked) * time.Microsecond
		if err := firstFailure(answers); err != nil {
			return err
		}
		o.noteProgress(answers)
		mustWait := o.noteWork(answers)
		if !mustWait && o.hasMajority(answers, voters) {
			o.countShare(1)
			return nil
		}
		if o.Clock.Micros()-o.active > stuckWait.Microseconds() {
			return errFilesStuck
		}
		o.sleep(offerEvery)
		offer.Slots = o.slotsFor(answers)
		offer.Grant = o.nextGrant(answers, max(grantTime, delay))
		if err := o.awaitTurn(offer.Grant); err != nil {
			return err
		}
	}
}

// offerID hashes the attempts and their files.
func offerID(slots []shard.SlotFiles) uint64 {
	var b []byte
	for _, x := range slots {
		b = binary.BigEndian.AppendUint16(b, uint16(x.Slot))
		b = binary.BigEndian.AppendUint64(b, x.Epoch)
		for _, f := range x.Files {
			b = append(b, f.Name[:]...)
		}
	}
	return xxhash.Sum64(b)
}

// firstFailure returns the error of any replica that has given up. The move must not go on without
// it, because that replica could not get the files later either.
func firstFailure(answers map[uint32]shard.FileStatus) error {
	for _, node := range slices.Sorted(maps.Keys(answers)) {
		s := answers[node]
		if isNoRoom(s.Err) {
			return fmt.Errorf("node %d has %w", node, s.Err)
		}
		if s.Err != nil {
			return blame(s.ErrSlot, fmt.Errorf("node %d: %w", node, s.Err))
		}
	}
	return nil
}

// noteWork reports whether a replica that is not done is worth waiting for.
func (o *offering) noteWork(answers map[uint32]shard.FileStatus) (mustWait bool) {
	now := o.Clock.Micros()
	for node, s := range answers {
		last, known := o.seen[node]
		waitsForGrant := s.Fetching && s.Credit <= 0
		if !known || s.Work != last.work || waitsForGrant {
			last = seenWork{s.Work, now}
			o.seen[node] = last
			o.active = now
		}
		if !s.Complete && now-last.at < laggardWait.Microseconds() {
			mustWait = true
		}
	}
	return mustWait
}

func (o *offering) hasMajority(answers map[uint32]shard.FileStatus, voters []uint32) bool {
	done := 0
	for _, node := range voters {
		if o.isDone(answers[node]) {
			done++
		}
	}
	return done > len(voters)/2
}

// slotsFor returns the list of files if a replica still needs it, and it is due.
func (o *offering) slotsFor(answers map[uint32]shard.FileStatus) []shard.SlotFiles {
	isNeeded := false
	for _, s := range answers {
		isNeeded = isNeeded || !s.Known
	}
	now := o.Clock.Micros()
	if !isNeeded || now-o.listed < o.listEvery.Microseconds() {
		return nil
	}
	o.listed = now
	o.listEvery = min(max(2*o.listEvery, offerEvery), listEveryMax)
	return o.slots
}

// nextGrant returns how many more bytes each replica may fetch in the given time. As with parts,
// the rate counts a byte once, however many replicas receive it.
func (o *offering) nextGrant(answers map[uint32]shard.FileStatus, in time.Duration) int64 {
	bytes := int64(o.rate(o.Host.Table()) * in.Seconds())
	bytes = min(max(bytes, grantBytesMin), grantBytesMax)
	if o.hurries {
		bytes = grantBytesMax
	}
	for _, s := range answers {
		if s.Fetching && s.Credit < bytes {
			return bytes
		}
	}
	return 0
}

// awaitTurn waits until the rate allows a grant. It fails if the attempt has ended.
func (o *offering) awaitTurn(grant int64) error {
	if o.Host.Machine(o.from) == nil {
		return errOtherLeader
	}
	if grant > 0 {
		return o.throttle(o.slots[0].Move, int(grant))
	}
	at, isPending := o.Host.Table().Migration(o.slots[0].Slot)
	if !isPending || at.Epoch != o.slots[0].Epoch {
		return errCancelled
	}
	return o.ctx.Err()
}

// noteProgress counts the slots' periods as copied, as far as the slowest replica has their files.
func (o *offering) noteProgress(answers map[uint32]shard.FileStatus) {
	var all, left int64
	for _, x := range o.slots {
		for _, f := range x.Files {
			all += f.Size
		}
	}
	isFetching := false
	for _, s := range answers {
		left = max(left, s.Left)
		isFetching = isFetching || s.Fetching
	}
	more := o.countShare(1 - float64(left)/float64(all))
	// Files that a node already had say nothing about the speed of the rest.
	if isFetching && o.wasFetching {
		o.mu.Lock()
		o.speed.bytes += float64(max(0, more))
		o.mu.Unlock()
	}
	o.wasFetching = isFetching
}

// countShare sets how much of the slots' periods counts as copied, and returns the increase.
func (o *offering) countShare(share float64) (more int64) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, x := range o.slots {
		f := o.files[x.Slot]
		change := int64(share*float64(f.bytes)) - f.counted
		f.counted += change
		o.files[x.Slot] = f
		o.copied[x.Slot] += change
		more += change
	}
	return more
}
