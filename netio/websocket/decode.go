package websocket

import (
	"encoding/binary"
	"unicode/utf8"

	"github.com/gobwas/ws"
)

// Size limits for messages and control frames from clients, in bytes.
const (
	MessageBytesMax = 16 << 20 // total payload of a message's fragments
	ControlBytesMax = ws.MaxControlFramePayloadSize
)

// Kind is the kind of an Event.
type Kind uint8

// The kinds of events.
const (
	More  Kind = iota // more input is needed
	Data              // part of a message's payload
	Ping              // a ping frame, which must be answered with a pong
	Pong              // a pong frame, possibly unsolicited
	Close             // the client closes the connection
)

// Event is a piece of a message, or a control frame, decoded by Decoder.Next. Data holds the
// payload of a message or ping, and points into the input. Code is the client's close code, or 0.
type Event struct {
	Kind Kind
	Code Code
	Last bool // Data is the last part of the message
	Data []byte
}

// Decoder decodes the WebSocket frames that a client sends. The zero value is ready to use.
type Decoder struct {
	Text bool // expect text messages instead of binary ones
	Ends bool // report the end of every message, even if its last frame is empty

	mask    [4]byte
	left    uint32 // payload bytes remaining in the current frame
	message uint32 // payload bytes of the message's frames so far
	turn    uint8  // index of the mask byte for the next payload byte
	started bool   // a message has begun but is not complete
	final   bool   // the current frame ends the message
	over    bool   // a close frame or an error has ended decoding
}

// Next decodes the next event from b, unmasking in place. It may consume bytes without producing an
// event. An error is a *CloseError and ends decoding.
func (d *Decoder) Next(b []byte) (e Event, used int, err error) {
	for !d.over {
		if d.left > 0 {
			n := min(int(d.left), len(b)-used)
			if n == 0 {
				return Event{}, used, nil
			}
			piece := b[used : used+n : used+n]
			d.payload(piece)
			return Event{Kind: Data, Data: piece, Last: !d.started}, used + n, nil
		}
		h, size, err := readHead(b[used:])
		if err == nil && size > 0 {
			err = d.check(&h)
		}
		if err != nil {
			d.over = true
			return Event{}, len(b), err
		}
		if size == 0 {
			return Event{}, used, nil
		}
		if !h.OpCode.IsControl() {
			d.begin(&h)
			used += size
			if d.Ends && !d.started {
				return Event{Kind: Data, Last: true}, used, nil // an empty final frame
			}
			continue
		}
		end := used + size + int(h.Length)
		if end > len(b) {
			return Event{}, used, nil
		}
		payload := b[used+size : end : end]
		used = end
		ws.Cipher(payload, h.Mask, 0)
		switch h.OpCode {
		case ws.OpPing:
			return Event{Kind: Ping, Data: payload}, used, nil
		case ws.OpPong:
			return Event{Kind: Pong}, used, nil
		case ws.OpClose:
			d.over = true
			code, err := closeCode(payload)
			if err != nil {
				return Event{}, len(b), err
			}
			return Event{Kind: Close, Code: code}, len(b), nil
		}
	}
	return Event{}, len(b), nil
}

// Closes reports whether the undecoded input b begins with a close frame.
func (d *Decoder) Closes(b []byte) bool {
	return d.left == 0 && len(b) > 0 && ws.OpCode(b[0]&0x0f) == ws.OpClose
}

// readHead parses a frame header and returns its size, or 0 if it is incomplete.
func readHead(b []byte) (h ws.Header, size int, err error) {
	if len(b) < 2 {
		return h, 0, nil
	}
	const top, lengthBits, short, long = 0x80, 0x7f, 126, 127
	size = 2
	switch b[1] & lengthBits {
	case short:
		size += 2
	case long:
		size += 8
	}
	h.Masked = b[1]&top != 0
	if h.Masked {
		size += len(h.Mask)
	}
	if len(b) < size {
		return h, 0, nil
	}
	h.Fin = b[0]&top != 0
	h.Rsv = b[0] >> 4 & 7
	h.OpCode = ws.OpCode(b[0] & 0x0f)
	switch n := b[1] & lengthBits; n {
	case short:
		h.Length = int64(binary.BigEndian.Uint16(b[2:]))
	case long:
		length := binary.BigEndian.Uint64(b[2:])
		if length>>63 != 0 {
			return h, 0, errLength
		}
		h.Length = int64(length)
	default:
		h.Length = int64(n)
	}
	if h.Masked {
		copy(h.Mask[:], b[size-len(h.Mask):])
	}
	return h, size, nil
}

// check validates a frame header.
func (d *Decoder) check(h *ws.Header) error {
	state := ws.StateServerSide
	if d.started {
		state = state.Set(ws.StateFragmented)
	}
	if err := ws.CheckHeader(*h, state); err != nil {
		return &CloseError{Code: ProtocolError, Text: err.Error()}
	}
	switch {
	case h.OpCode == ws.OpText && !d.Text:
		return errText
	case h.OpCode == ws.OpBinary && d.Text:
		return errBinary
	}
	if !h.OpCode.IsControl() && h.Length > MessageBytesMax-int64(d.message) {
		return errTooBig
	}
	return nil
}

// begin prepares the decoder to read the payload of the data frame with header h.
func (d *Decoder) begin(h *ws.Header) {
	d.started, d.final = true, h.Fin
	d.mask, d.turn = h.Mask, 0
	d.left = uint32(h.Length)
	d.message += d.left
	d.end()
}

// payload unmasks the next piece of the current frame's payload in place, and marks it as consumed.
func (d *Decoder) payload(piece []byte) {
	ws.Cipher(piece, d.mask, int(d.turn))
	d.turn = uint8((int(d.turn) + len(piece)) % len(d.mask))
	d.left -= uint32(len(piece))
	d.end()
}

// end resets the per-message state once the final frame has been fully read.
func (d *Decoder) end() {
	if d.left == 0 && d.final {
		d.started, d.final, d.message = false, false, 0
	}
}

// closeCode returns the code in a close frame's payload, or 0 if the payload is empty.
func closeCode(payload []byte) (Code, error) {
	if len(payload) == 0 {
		return 0, nil
	}
	if len(payload) < 2 {
		return 0, errCloseCode
	}
	code := binary.BigEndian.Uint16(payload)
	if !utf8.Valid(payload[2:]) {
		return 0, errCloseText
	}
	if ws.CheckCloseFrameData(ws.StatusCode(code), "") != nil {
		return 0, errCloseCode
	}
	return Code(code), nil
}
