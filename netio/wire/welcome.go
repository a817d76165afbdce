package wire

import (
	"encoding/binary"
	"fmt"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// StreamsMax limits the number of streams that the handshake reply lists for a resumed session.
const StreamsMax = 128

// Welcome is the server's reply to a client's Hello. It completes the handshake.
type Welcome struct {
	Version       uint16
	User          grid.ID
	RequestsMax   uint32 // limit on outstanding writes and, separately, linearizable reads
	FrameBytesMax uint32 // size limit for client frames, including the header
	Agent         string
	Session       grid.SessionID
	Resume        ResumeToken // resumes this session; replaces the previous token
	Resumed       bool        // false if a new session was opened
	Streams       []string    // keys of the streams that a resumed session is on
	Tokens        *Tokens     // replaces the refresh token used to log in, if any
	Trace         uint64      // the connection's trace id, or 0
	// SetBackAt is when the server was last rolled back, in Unix microseconds, or 0 if it knows of
	// no rollback. Acknowledged writes missing from the restored state are lost.
	SetBackAt int64
}

// Append appends the encoded welcome.
func (w *Welcome) Append(b []byte) []byte {
	fields := 11
	if w.SetBackAt != 0 {
		fields++
	}
	b = pack.AppendArray(b, fields)
	b = pack.AppendUint(b, uint64(w.Version))
	b = pack.AppendBytes(b, w.User[:])
	b = pack.AppendUint(b, uint64(w.RequestsMax))
	b = pack.AppendUint(b, uint64(w.FrameBytesMax))
	b = pack.AppendString(b, w.Agent)
	b = appendEight(b, uint64(w.Session))
	b = w.Resume.Append(b)
	b = pack.AppendBool(b, w.Resumed)
	b = pack.AppendArray(b, len(w.Streams))
	for _, key := range w.Streams {
		b = grid.AppendStream(b, key)
	}
	if w.Tokens == nil {
		b = pack.AppendNil(b)
	} else {
		b = w.Tokens.Append(b)
	}
	b = appendEight(b, w.Trace)
	if w.SetBackAt != 0 {
		b = pack.AppendInt(b, w.SetBackAt)
	}
	return b
}

// Decode decodes a welcome.
func (w *Welcome) Decode(c *pack.Cursor) error {
	n, err := fields(c, 11, "welcome")
	if err != nil {
		return err
	}
	w.Version = uint16(small(c, 16))
	user := c.Bytes()
	if len(user) != len(w.User) && c.Err() == nil {
		return bad("a user id of %d bytes: want %d", len(user), len(w.User))
	}
	copy(w.User[:], user)
	w.RequestsMax = uint32(small(c, 32))
	w.FrameBytesMax = uint32(small(c, 32))
	w.Agent = string(c.String())
	session, err := decodeEight(c, "session id")
	if err != nil {
		return err
	}
	w.Session = grid.SessionID(session)
	if err := w.Resume.Decode(c); err != nil {
		return err
	}
	w.Resumed = c.Bool()
	if err := w.decodeStreams(c); err != nil {
		return err
	}
	w.Tokens, w.Trace, w.SetBackAt = nil, 0, 0
	if !c.Nil() {
		w.Tokens = new(Tokens)
		if err := w.Tokens.Decode(c); err != nil {
			return err
		}
	}
	if w.Trace, err = decodeEight(c, "trace"); err != nil {
		return err
	}
	if n == 11 { // there was no rollback
		return rest(c, 0, "welcome")
	}
	w.SetBackAt = c.Int()
	return rest(c, n-12, "welcome")
}

func (w *Welcome) decodeStreams(c *pack.Cursor) error {
	w.Streams = nil
	n := c.Array()
	if n > StreamsMax {
		return bad("the welcome lists %d streams: want at most %d", n, StreamsMax)
	}
	for range n {
		key, err := grid.ReadStream(c, nil)
		if err != nil {
			return err
		}
		w.Streams = append(w.Streams, string(key))
	}
	return nil
}

// appendEight encodes v as an 8-byte binary field instead of a number, because some languages have
// no 64-bit integers.
func appendEight(b []byte, v uint64) []byte {
	var raw [8]byte
	binary.BigEndian.PutUint64(raw[:], v)
	return pack.AppendBytes(b, raw[:])
}

func decodeEight(c *pack.Cursor, what string) (uint64, error) {
	raw := c.Bytes()
	if c.Err() != nil {
		return 0, nil // the caller reports the cursor's error
	}
	if len(raw) != 8 {
		return 0, bad("a %s of %d bytes: want 8", what, len(raw))
	}
	return binary.BigEndian.Uint64(raw), nil
}

// TraceText returns the trace id of a connection as text.
func TraceText(trace uint64) string { return fmt.Sprintf("%016x", trace) }

// RequestTrace returns a request's trace id: the connection's trace id followed by the frame id.
func RequestTrace(trace uint64, id uint32) string { return fmt.Sprintf("%016x-%d", trace, id) }
