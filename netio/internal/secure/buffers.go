package secure

import (
	"bytes"
	"crypto/tls"
	"reflect"
	"sync"
)

const (
	bufferBytes = 4 << 10 // size of a pooled buffer
	readMin     = 512     // minimum free space for one read
)

// buffers pools input and output buffers, so idle connections hold none.
var buffers = sync.Pool{New: func() any { return new([bufferBytes]byte) }}

func takeBuffer() []byte { return buffers.Get().(*[bufferBytes]byte)[:0] }

// giveBuffer returns a buffer to the pool, unless it has grown.
func giveBuffer(b []byte) {
	if cap(b) == bufferBytes {
		buffers.Put((*[bufferBytes]byte)(b[:bufferBytes]))
	}
}

// privateBuffers points to crypto/tls's unexported input buffers so that they can be freed.
// crypto/tls never shrinks them: they take 4 KiB after a typical handshake, more than the rest of
// an idle session, and 17 KiB after a large record.
type privateBuffers struct {
	records, handshake *bytes.Buffer
	decrypted          *bytes.Reader // reads from the memory of records
}

// buffersOf returns c's buffers, or the zero value if crypto/tls has changed its fields.
// TestIdleIsSmall then fails.
func buffersOf(c *tls.Conn) privateBuffers {
	p := privateBuffers{field[bytes.Buffer](c, "rawInput"), field[bytes.Buffer](c, "hand"),
		field[bytes.Reader](c, "input")}
	if p.records == nil || p.handshake == nil || p.decrypted == nil {
		return privateBuffers{}
	}
	return p
}

// field returns a pointer to c's field with the given name and type, or nil if it has none.
func field[T any](c *tls.Conn, name string) *T {
	f := reflect.ValueOf(c).Elem().FieldByName(name)
	if !f.IsValid() || f.Type() != reflect.TypeFor[T]() {
		return nil
	}
	return (*T)(f.Addr().UnsafePointer())
}

// lend gives crypto/tls a pooled buffer for incoming records, unless it has a buffer.
func (p *privateBuffers) lend() {
	if p.records != nil && p.records.Cap() == 0 {
		*p.records = *bytes.NewBuffer(takeBuffer())
	}
}

// release takes the buffers away from crypto/tls if they are all empty.
func (p *privateBuffers) release() {
	if p.records == nil || p.records.Len()+p.handshake.Len()+p.decrypted.Len() > 0 {
		return
	}
	p.records.Reset()
	giveBuffer(p.records.Bytes())
	*p.records, *p.handshake, *p.decrypted = bytes.Buffer{}, bytes.Buffer{}, bytes.Reader{}
}
