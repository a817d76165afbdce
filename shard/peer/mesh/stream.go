package mesh

import (
	"bufio"
	"cmp"
	"context"
	"crypto/tls"
	"net"
	"sync"
)

const (
	recordBytes = 16 << 10 // the most data that fits in one TLS record
	tlsByte     = 0x16     // the first byte of a TLS connection
)

// A stream reads and writes a connection's data. Left to itself, crypto/tls makes a record for each
// Write and a system call for each record, so a stream has a buffer on each side of it.
type stream struct {
	net.Conn // the TLS layer, or the socket until there is one
	socket   *socket
	record   *bufio.Writer // joins small pieces into one record; nil until writeAll is called
}

func newStream(raw net.Conn) *stream {
	s := &socket{Conn: raw, in: bufio.NewReaderSize(raw, readBytes)}
	return &stream{Conn: s, socket: s}
}

// writeAll sends the buffers with one write to the socket. It is not safe for concurrent use.
func (s *stream) writeAll(bufs net.Buffers) error {
	if s.record == nil {
		s.record = bufio.NewWriterSize(s.Conn, recordBytes)
	}
	s.socket.hold()
	for _, b := range bufs {
		s.record.Write(b) // Flush returns the error
	}
	err := s.record.Flush()
	return cmp.Or(s.socket.release(), err)
}

// A socket buffers the encrypted bytes of a connection.
type socket struct {
	net.Conn
	in *bufio.Reader

	// The reading goroutine also writes, when TLS sends an alert.
	mu struct {
		sync.Mutex
		holding bool
		held    []byte
	}
}

func (s *socket) Read(b []byte) (int, error) { return s.in.Read(b) }

func (s *socket) Write(b []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.mu.holding {
		return s.Conn.Write(b)
	}
	s.mu.held = append(s.mu.held, b...)
	return len(b), nil
}

// hold makes Write collect its bytes until release is called.
func (s *socket) hold() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.mu.holding = true
}

// release sends the bytes that were written since hold.
func (s *socket) release() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	held := s.mu.held
	s.mu.held = held[:0]
	s.mu.holding = false
	if len(held) == 0 {
		return nil
	}
	_, err := s.Conn.Write(held)
	return err
}

// dialTLS runs the dialler's side of the TLS handshake. Cancelling ctx aborts it.
func (g *handshake) dialTLS(ctx context.Context) error {
	config := g.credentials.tls
	if g.credentials.verifies {
		config = config.Clone()
		config.ServerName, _, _ = net.SplitHostPort(g.dialed)
	}
	session := tls.Client(g.stream.socket, config)
	g.stream.Conn = session
	return explainTLS(session.HandshakeContext(ctx))
}

// acceptTLS runs the accepting side of the TLS handshake. Cancelling ctx aborts it.
func (g *handshake) acceptTLS(ctx context.Context) error {
	first, err := g.stream.socket.in.Peek(len(magic))
	if err != nil {
		return err
	}
	if first[0] != tlsByte {
		return g.acceptPlainText(first)
	}
	session := tls.Server(g.stream.socket, g.credentials.tls)
	g.stream.Conn = session
	return explainTLS(session.HandshakeContext(ctx))
}
