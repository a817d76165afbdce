package shard

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/pack"
)

// partBytes is the approximate size of the chunks in which a migrating slot is sent. Chunks are
// small because the target shard applies each as a command, which delays client commands.
const partBytes = 16 << 10

// Parts splits a migrating slot into parts: first its initial copy, then the later changes.
type Parts struct {
	// Send sends the next chunk of the migrating slot and takes ownership of data. It may block.
	Send func(number uint64, data []byte) error
	// EmbedsSegments puts the content of the slot's segments into the copy, instead of their names.
	// A restore needs that, because no replica has the files.
	EmbedsSegments bool

	Number uint64 // number of parts sent
	Sum    uint64 // checksum of the parts sent
	data   []byte
}

// Copy sends the slot's initial copy, together with the source shard's record of dead node
// incarnations. The target's replicas must have the segments that it refers to.
func (p *Parts) Copy(s *slot.Slot, fences grid.Fences) error {
	e := pack.NewEncoder(p)
	if !p.EmbedsSegments {
		e.Refer = func(segment.File) {}
	}
	e.End(fences.Append(e.Begin()))
	s.Encode(e)
	return p.flush(e)
}

// Changes sends the commands that the slot executed after it was copied, as returned by
// Machine.Changes.
func (p *Parts) Changes(all [][]byte) error {
	e := pack.NewEncoder(p)
	for _, c := range all {
		e.End(append(e.Begin(), c...))
	}
	return p.flush(e)
}

func (p *Parts) flush(e *pack.Encoder) error {
	if err := e.Flush(); err != nil || len(p.data) == 0 {
		return err
	}
	return p.next()
}

// Write buffers one chunk from a pack.Encoder, and sends a part once enough data is buffered.
func (p *Parts) Write(chunk []byte) (int, error) {
	p.data = append(p.data, chunk...)
	if len(p.data) < partBytes {
		return len(chunk), nil
	}
	return len(chunk), p.next()
}

func (p *Parts) next() error {
	data := p.data
	p.data = nil
	p.Sum = nextSum(p.Sum, data)
	p.Number++
	return p.Send(p.Number-1, data)
}
