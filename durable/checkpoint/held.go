package checkpoint

import (
	"errors"
	"fmt"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// Incomplete is a State that is missing data, such as a period whose file is damaged.
type Incomplete struct {
	State
	Gaps []string // a unique name for each missing part
}

// held is the last version of a slot that was stored before a gap appeared. It may be the only copy
// of the missing data, so its chunks stay for as long as the gap does.
type held struct {
	slot grid.Slot
	gap  string
	made int64 // the time of its checkpoint, in Unix µs
	root root
}

func (p *Part) heldOf(at grid.Slot) (all []held) {
	for _, h := range p.held {
		if h.slot == at {
			all = append(all, h)
		}
	}
	return all
}

// heldAfter returns what the checkpoint after p must hold for a slot's state. The time is p's.
func (p *Part) heldAfter(at grid.Slot, s State, made int64) (all []held) {
	incomplete, _ := s.(Incomplete)
	before := p.heldOf(at)
	for _, gap := range incomplete.Gaps {
		i := slices.IndexFunc(before, func(h held) bool { return h.gap == gap })
		if i >= 0 {
			all = append(all, before[i])
		} else if p.roots[at].height > 0 {
			all = append(all, held{slot: at, gap: gap, made: made, root: p.roots[at]})
		}
	}
	return all
}

// hold adds a slot's held versions to the new checkpoint. It returns the hashes of their chunks in
// the latest checkpoint, and in the new one.
func (u *upload) hold(at grid.Slot, s State) (before, after []sum, err error) {
	before, err = u.heldChunks(u.base.heldOf(at))
	if err != nil {
		return nil, nil, err
	}
	next := u.base.heldAfter(at, s, u.baseMade)
	u.part.held = append(u.part.held, next...)
	after, err = u.heldChunks(next)
	return before, after, err
}

// onlyHeld returns the held chunks that a slot's latest version does not use. Nothing has verified
// them lately.
func onlyHeld(chunks []sum, latest *written) []sum {
	if len(chunks) == 0 {
		return nil
	}
	used := map[sum]bool{}
	for _, k := range slices.Concat(latest.index, latest.sums) {
		used[k] = true
	}
	return slices.DeleteFunc(slices.Clone(chunks), func(k sum) bool { return used[k] })
}

// heldChunks returns the hashes of the chunks of held versions, except for a damaged one.
func (u *upload) heldChunks(all []held) (chunks []sum, _ error) {
	for _, h := range all {
		if slices.Contains(chunks, h.root.sum) {
			continue // several gaps appeared together
		}
		index, leaves, err := h.root.expand(u.ctx, u.store, h.slot)
		if err != nil && !errors.Is(err, errDamaged) {
			return nil, err
		}
		chunks = slices.Concat(chunks, index, leaves)
	}
	return chunks, nil
}

const heldFields = 5

// appendHeld appends [slot, gap, time, tree height, root hash, …].
func (p *Part) appendHeld(b []byte) []byte {
	b = pack.AppendArray(b, heldFields*len(p.held))
	for _, h := range p.held {
		b = pack.AppendUint(b, uint64(h.slot))
		b = pack.AppendString(b, h.gap)
		b = pack.AppendInt(b, h.made)
		b = pack.AppendUint(b, uint64(h.root.height))
		b = pack.AppendBytes(b, h.root.sum[:])
	}
	return b
}

func (p *Part) mergeHeld(in *pack.Cursor) error {
	for range in.Array() / heldFields {
		at := in.Uint()
		gap := string(in.String())
		made := in.Int()
		height := in.Uint()
		hash := in.Bytes()
		if at >= grid.Slots || !isValidRoot(height, hash) {
			return fmt.Errorf("decode a checkpoint's slot list: invalid held slot %d", at)
		}
		p.held = append(p.held,
			held{slot: grid.Slot(at), gap: gap, made: made, root: root{sum(hash), uint8(height)}})
	}
	return nil
}

// Before returns a reader of the last version of a slot from before a gap appeared. That is r
// itself if the checkpoint holds no earlier one.
func (r *Reader) Before(at grid.Slot, gap string) *Reader {
	for _, h := range r.all.heldOf(at) {
		if h.gap != gap {
			continue
		}
		source := *r.Source
		source.Made = h.made
		one := new(Part)
		one.roots[at] = h.root
		return &Reader{Number: r.Number, Source: &source, Level: r.Level, store: r.store, all: one}
	}
	return r
}
