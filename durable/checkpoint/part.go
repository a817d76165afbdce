package checkpoint

import (
	"cmp"
	"context"
	"fmt"
	"math"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// Stats counts the work of writing a checkpoint, or one node's part of it.
type Stats struct {
	Bytes   int64 // size of the state
	Encoded int64 // bytes that were encoded, because they may have changed
	Stored  int64 // bytes of new chunks
}

// Part lists the slots that one node has written to a checkpoint. Merging the parts of all nodes
// gives the whole checkpoint.
type Part struct {
	Stats
	roots    [grid.Slots]root
	held     []held
	uploads  []uint64 // each node's last batch in checkpoint_loose
	repaired int      // slots that were damaged in the previous checkpoint
}

// Encode serializes p for the coordinator: the fields of appendSlots, repaired, [uploads], and the
// held versions if there are any.
func (p *Part) Encode() []byte {
	fields := 6
	if len(p.held) > 0 {
		fields++
	}
	b := pack.AppendInt(p.appendSlots(pack.AppendArray(nil, fields)), int64(p.repaired))
	b = pack.AppendArray(b, len(p.uploads))
	for _, batch := range p.uploads {
		b = pack.AppendUint(b, batch)
	}
	if len(p.held) > 0 {
		b = p.appendHeld(b)
	}
	return b
}

// encodeStored returns the slot list that the database stores, in a form that Merge reads.
func (p *Part) encodeStored() []byte {
	if len(p.held) == 0 {
		return p.appendSlots(pack.AppendArray(nil, 4))
	}
	stored := Part{Stats: p.Stats, roots: p.roots, held: p.held}
	return stored.Encode()
}

const rootFields = 3 // slot, tree height and root hash

// appendSlots appends the four fields that the database stores: Bytes, Encoded, Stored, and
// [slot, tree height, root hash, …].
func (p *Part) appendSlots(b []byte) []byte {
	var list []byte
	count := 0
	for at, r := range &p.roots {
		if r.height > 0 {
			list = pack.AppendUint(pack.AppendUint(list, uint64(at)), uint64(r.height))
			list = pack.AppendBytes(list, r.sum[:])
			count++
		}
	}
	b = pack.AppendInt(b, p.Bytes)
	b = pack.AppendInt(pack.AppendInt(b, p.Encoded), p.Stored)
	return append(pack.AppendArray(b, rootFields*count), list...)
}

// Merge adds an encoded part to p. It fails if both contain the same slot.
func (p *Part) Merge(b []byte) error {
	in := pack.NewCursor(b)
	more := in.Fields(4)
	p.Bytes += in.Int()
	p.Encoded += in.Int()
	p.Stored += in.Int()
	for range in.Array() / rootFields {
		at := in.Uint()
		height := in.Uint()
		hash := in.Bytes()
		isValid := at < grid.Slots && isValidRoot(height, hash)
		if !isValid || p.roots[at].height > 0 {
			return fmt.Errorf("decode a checkpoint's slot list: invalid or repeated slot %d", at)
		}
		p.roots[at] = root{sum(hash), uint8(height)}
	}
	hasUploads := more >= 2
	if hasUploads {
		more -= 2
		p.repaired += int(in.Int())
		for range in.Array() {
			p.uploads = append(p.uploads, in.Uint())
		}
	}
	if more >= 1 && hasUploads {
		more--
		if err := p.mergeHeld(&in); err != nil {
			return err
		}
	}
	return cmp.Or(in.End(more), in.Done())
}

// isValidRoot reports whether decoded fields fit into a root. Height 0 stands for an unused slot.
func isValidRoot(height uint64, hash []byte) bool {
	return height > 0 && height <= math.MaxUint8 && len(hash) == len(sum{})
}

// rootsKey returns the key of the row in checkpoint_pages that lists the checkpoint's slots.
func (l *last) rootsKey() []record.Value {
	return []record.Value{record.Uint(l.number), record.Uint(0), record.Uint(0)}
}

// loadRoots reads the latest checkpoint's metadata and its list of slots. The list is empty unless
// the checkpoint has the slot format.
func loadRoots(ctx context.Context, store record.Store) (l *last, all *Part, err error) {
	err = store.View(ctx, func(r record.Reader) (err error) {
		all = new(Part)
		if l, err = load(r); err != nil || !l.bySlot() {
			return err
		}
		row, err := r.Get(pagesTable, l.rootsKey()...)
		if err != nil || row == nil {
			return cmp.Or(err, damagedf("the slot list of checkpoint %d is missing", l.number))
		}
		b, err := unwrap(row.Doc)
		if err != nil || sumOf(b) != l.roots {
			return damagedf("the slot list of checkpoint %d: checksum mismatch", l.number)
		}
		return all.Merge(b)
	})
	return l, all, err
}
