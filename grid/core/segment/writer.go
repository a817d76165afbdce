package segment

import (
	"bytes"
	"encoding/binary"
	"fmt"
)

const (
	// FileBytesMin is the size below which a segment stays in memory.
	FileBytesMin = 1 << 10
	// bufferBytes is roughly how much a Writer writes at once.
	bufferBytes = 256 << 10
)

// Writer builds a segment. If the store fails, the segment stays in memory, so that a full disk
// cannot change the result of a command.
type Writer struct {
	store   Store // nil if the segment stays in memory
	sink    Sink
	flushed int64
	buffer  []byte
	err     error
}

// NewWriter starts a segment. The store may be nil. End it with Finish or Cancel.
func NewWriter(s Store) *Writer { return &Writer{store: s} }

// Append adds a block.
func (w *Writer) Append(data []byte) Extent {
	at := Extent{Offset: w.flushed + int64(len(w.buffer)), Size: int64(len(data)) + checksumBytes}
	w.buffer = append(w.buffer, data...)
	w.buffer = binary.LittleEndian.AppendUint32(w.buffer, checksum(data))
	if len(w.buffer) >= bufferBytes {
		w.flush()
	}
	return at
}

func (w *Writer) flush() {
	if w.store == nil {
		return
	}
	if err := w.writeBuffer(); err != nil {
		w.moveToMemory(err)
		return
	}
	w.flushed += int64(len(w.buffer))
	w.buffer = w.buffer[:0]
}

func (w *Writer) writeBuffer() error {
	if w.sink == nil {
		sink, err := w.store.Create()
		if err != nil {
			return err
		}
		w.sink = sink
	}
	_, err := w.sink.Write(w.buffer)
	return err
}

// moveToMemory reads back what the store has accepted, and stops using the store.
func (w *Writer) moveToMemory(cause error) {
	defer w.Cancel()
	written := make([]byte, w.flushed)
	if len(written) > 0 {
		if _, err := w.sink.ReadAt(written, 0); err != nil {
			panic(&ReadError{fmt.Errorf("read back an unfinished segment: %w", err)})
		}
	}
	w.buffer = append(written, w.buffer...)
	w.flushed = 0
	w.store = nil
	w.err = cause
}

// Err returns the failure of the store, if any.
func (w *Writer) Err() error { return w.err }

// Finish returns the segment.
func (w *Writer) Finish() File {
	if w.sink != nil || len(w.buffer) >= FileBytesMin {
		w.flush()
	}
	if w.sink != nil {
		f, err := w.sink.Finish()
		if err == nil {
			w.sink = nil
			return f
		}
		w.moveToMemory(err)
	}
	return inMemory{bytes.NewReader(bytes.Clone(w.buffer))}
}

// Cancel discards an unfinished segment. It does nothing after Finish.
func (w *Writer) Cancel() {
	if w.sink != nil {
		w.sink.Cancel()
		w.sink = nil
	}
}

type inMemory struct{ *bytes.Reader }

func (m inMemory) Info() Info { return Info{Size: m.Size()} }

func (inMemory) Fail(cause error) error { return fmt.Errorf("read a segment in memory: %w", cause) }
