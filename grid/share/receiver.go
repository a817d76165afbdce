package share

// frameBytesMax limits a frame that arrives in pieces.
const frameBytesMax = 4 * PlayerBytesMax

// AskWhole returns the data with which a paced client asks for a whole frame.
func AskWhole() []byte { return []byte{askWhole} }

// Receiver is the client's side of paced frames. The zero value is empty.
type Receiver struct {
	Copy
	partial []byte // the pieces of an unfinished frame

	tick       int64 // of the latest frame or piece
	end        int   // how many bytes of that frame have arrived
	unreported int
}

// Receive is like Copy.Apply, but also accepts a piece of a frame.
func (r *Receiver) Receive(data []byte) (changed bool, _ error) {
	p := patcher{in: data}
	p.uint() // the epoch
	tick := int64(p.uint())
	p.uint() // the time
	age := p.uint()
	isPiece := age == 0 && p.uint() == 0 // the rate
	if !isPiece {
		changed, err := r.Apply(data)
		if err == nil {
			r.partial = nil
			r.note(tick, len(data), len(data))
		}
		return changed, err
	}
	offset, total := p.uint(), p.uint()
	end := offset + uint64(len(p.in))
	switch {
	case p.bad || end > total || total > frameBytesMax:
		return false, ErrMalformed
	case offset == 0:
		r.partial = nil
	case tick != r.tick || offset != uint64(len(r.partial)):
		return false, ErrGap
	}
	r.partial = append(r.partial, p.in...)
	r.note(tick, int(end), len(p.in))
	if end < total {
		return false, nil
	}
	frame := r.partial
	r.partial = nil
	return r.Apply(frame)
}

// IsPartial reports whether only some pieces of the latest frame have arrived.
func (r *Receiver) IsPartial() bool { return r.partial != nil }

func (r *Receiver) note(tick int64, end, bytes int) {
	r.tick = tick
	r.end = end
	r.unreported += bytes
}

// Report returns the data that the client must now send with OpBinary, or nil.
func (r *Receiver) Report() []byte {
	if r.unreported < reportBytes {
		return nil
	}
	return r.Progress()
}

// Progress returns a report, even if none is due. A client sends it while no frame arrives.
func (r *Receiver) Progress() []byte {
	r.unreported = 0
	return appendUints([]byte{askMore}, r.tick, int64(r.end))
}
