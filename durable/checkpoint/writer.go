package checkpoint

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/metrics"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// Job asks a node to write its part of a checkpoint.
type Job struct {
	Run  grid.ID // identifies this attempt; the database rejects the writes of earlier attempts
	Rate int64   // throughput limit in bytes per second
}

// State is an immutable copy of a slot.
type State interface {
	Version() pack.Version
	Encode(*pack.Encoder)
}

// A Writer writes one node's parts of checkpoints. It is safe for concurrent use.
type Writer struct {
	store record.Store
	clock clock.Clock

	busy  chan struct{} // a lock that guards the slots field; held during Write
	slots map[grid.Slot]*written

	encoded, stored atomic.Int64
}

// written is the result of this node's last encoding of a slot.
type written struct {
	section
	root  root
	index []sum
	// repair is set if the slot was damaged. The attempt may have failed since, so an equal root
	// does not prove that the slot is whole.
	repair bool
	// unverified lists the chunks that another process wrote, and that have yet to be read.
	unverified []sum
}

// verifyBytes is roughly how much of a slot one checkpoint reads, to verify chunks that it reuses.
// More would find damage sooner, but slow down the first checkpoints after a restart.
const verifyBytes = 4 << 20

// NewWriter returns a writer that has not seen any slot yet.
func NewWriter(store record.Store, c clock.Clock) *Writer {
	return &Writer{store: store, clock: c, busy: make(chan struct{}, 1),
		slots: map[grid.Slot]*written{}}
}

// Metrics adds the writer's metrics to r.
func (w *Writer) Metrics(r *metrics.Registry) {
	if w == nil {
		w = new(Writer)
	}
	r.Counter("throng_checkpoint_encoded_bytes_total", "Bytes of state that this node encoded for "+
		"checkpoints.", w.encoded.Load())
	r.Counter("throng_checkpoint_written_bytes_total", "Bytes of changed state that this node "+
		"wrote to checkpoints.", w.stored.Load())
}

// Write stores the changed chunks of the given slots. Each slot must be passed to exactly one node
// per job, with a nil state if it is unused. Node numbers start at 1. Write removes finished slots
// from the map, so that their memory can be freed.
func (w *Writer) Write(
	ctx context.Context, j Job, node uint32, slots map[grid.Slot]State,
) (*Part, error) {
	select {
	case w.busy <- struct{}{}:
		defer func() { <-w.busy }()
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
	l, base, err := loadRoots(ctx, w.store)
	listLost := errors.Is(err, errDamaged) // base is then empty, so every slot is written again
	if err != nil && !listLost {
		return nil, err
	}
	if l.run != j.Run {
		return nil, errOtherWriter
	}
	maps.DeleteFunc(w.slots, func(at grid.Slot, _ *written) bool { return slots[at] == nil })
	u := &upload{ctx: ctx, store: w.store, pause: throttle(w.clock, j.Rate), run: j.Run,
		number: l.number + 1, node: node, now: w.clock.Micros()}
	defer func() {
		w.encoded.Add(u.part.Encoded)
		w.stored.Add(u.part.Stored)
	}()
	u.base = base
	u.baseMade = l.made
	for _, at := range slices.Sorted(maps.Keys(slots)) {
		now, err := w.writeSlot(u, at, slots[at])
		if err != nil {
			return nil, fmt.Errorf("slot %d: %w", at, err)
		}
		delete(slots, at)
		if now != nil {
			w.slots[at] = now
			u.part.roots[at] = now.root
			u.part.Bytes += now.bytes
			if listLost || now.repair {
				u.part.repaired++
			}
		}
	}
	u.flush()
	return &u.part, u.err
}

// writeSlot stores a slot's new chunks, and schedules its obsolete chunks for deletion. The result
// is nil for an unused slot.
func (w *Writer) writeSlot(u *upload, at grid.Slot, s State) (*written, error) {
	wasHeld, isHeld, err := u.hold(at, s)
	if err != nil {
		return nil, err
	}
	was := w.slots[at]
	old, err := u.chunksOf(at, was, u.base.roots[at])
	damaged := errors.Is(err, errDamaged)
	if err != nil && !damaged {
		return nil, err
	}
	isReusable := old == was && !damaged && !was.hasExpired(u.now)
	if isReusable && hasSameVersion(s, was) {
		return was, nil
	}
	e := &slotEncoder{upload: u, at: at, known: map[pack.Version]*section{},
		byOwner: map[*pack.Identity]*section{}, stored: map[sum]bool{}}
	for _, k := range slices.Concat(old.index, old.sums, wasHeld) {
		e.stored[k] = !damaged // a chunk that is false is written again, or dropped
	}
	if was != nil {
		e.remember(&was.section)
	}
	var now *written
	if s != nil {
		if now, err = e.encode(s); err != nil {
			return nil, err
		}
		now.repair = damaged
		for _, k := range slices.Concat(now.index, now.sums) {
			delete(e.stored, k)
		}
		if !damaged {
			unverified := slices.Concat(old.unverified, onlyHeld(wasHeld, old))
			now.unverified = slices.DeleteFunc(unverified, func(k sum) bool { return e.stored[k] })
		}
	}
	// Whatever then remains in e.stored belongs neither to the new version nor to a held one.
	for _, k := range isHeld {
		delete(e.stored, k)
	}
	for k := range e.stored {
		u.drop(k)
	}
	return now, u.err
}

// hasSameVersion reports whether a slot is known to be unchanged. A version without an owner proves
// nothing.
func hasSameVersion(s State, was *written) bool {
	return s.Version().Owner != nil && s.Version() == was.version
}

// chunksOf returns the hashes of a slot's chunks in the latest checkpoint, which is was itself if
// this writer wrote them. It verifies some of the chunks. With errDamaged, the result has the
// hashes only if the slot's index is whole.
func (u *upload) chunksOf(at grid.Slot, was *written, base root) (old *written, err error) {
	old = was
	wroteBase := was != nil && was.root == base
	if !wroteBase || was.repair {
		old = new(written)
		old.index, old.sums, err = base.expand(u.ctx, u.store, at)
		if err != nil {
			return old, err
		}
		old.unverified = old.sums
	}
	return old, u.verifySome(at, old)
}

// verifySome reads the next unverified chunks of a slot. A long history takes several checkpoints.
func (u *upload) verifySome(at grid.Slot, w *written) error {
	read := 0
	for len(w.unverified) > 0 && read < verifyBytes {
		some := w.unverified[:min(len(w.unverified), batchChunks)]
		err := slotChunks(u.ctx, u.store, at, some, func(chunk []byte) error {
			read += len(chunk)
			u.throttle(len(chunk))
			return u.err
		})
		if err != nil {
			return err
		}
		w.unverified = w.unverified[len(some):]
	}
	return nil
}

// encode splits a slot's state into chunks, and stores them together with their index.
func (e *slotEncoder) encode(s State) (*written, error) {
	now := &written{version: s.Version()}
	e.current = &now.section
	to := pack.NewSectionEncoder(e)
	to.UseExtender(e)
	s.Encode(to)
	e.endChunk()
	now.rest = nil
	now.root = buildIndex(now.sums, func(chunk []byte) sum {
		k := e.put(chunk)
		now.index = append(now.index, k)
		return k
	})
	return now, cmp.Or(to.Err(), e.err)
}
