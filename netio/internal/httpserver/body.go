package httpserver

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"strconv"
)

const (
	chunkLineBytesMax = 4 << 10 // longest chunk header or trailer line
	// Each chunk may have chunkOverheadBytes of framing, plus twice its size as in net/http. A body
	// may have chunkExcessBytesMax more in total for extensions and trailers.
	chunkOverheadBytes  = 128
	chunkExcessBytesMax = 16 << 10
)

var errChunked = errors.New("malformed chunked encoding")

// chunkLine identifies a line of the chunked transfer encoding.
type chunkLine uint8

const (
	notChunked  chunkLine = iota
	sizeLine              // the size of the next chunk
	dataEndLine           // the line break after a chunk's data
	trailerLine           // a trailer, or the empty line that ends the body
)

// body collects a request body as it arrives. The handler then reads it.
type body struct {
	data    bytes.Buffer
	limit   int       // maximum size of the data
	missing int       // bytes still to come of the body, or of its current chunk
	next    chunkLine // the kind of line expected after the current chunk's data
	excess  int       // framing bytes that count towards chunkExcessBytesMax
	err     error     // nil while incomplete, io.EOF once complete, or the reason for giving up

	// trailers is set if lines followed the last chunk. They are not parsed, so the connection must
	// close in case a proxy took them for another request.
	trailers bool
}

// expect prepares to receive n more body bytes. It sets b.err if they would exceed the size limit.
func (b *body) expect(n int64) {
	if n > int64(b.limit-b.data.Len()) {
		b.err = &http.MaxBytesError{Limit: int64(b.limit)}
		return
	}
	b.missing = int(n)
}

// receive consumes the input that belongs to the body.
func (b *body) receive(in *bytes.Buffer) {
	for b.err == nil {
		n, _ := b.data.Write(in.Next(b.missing))
		if b.missing -= n; b.missing > 0 {
			return
		}
		if b.next == notChunked {
			b.err = io.EOF
			return
		}
		switch end := bytes.IndexByte(in.Bytes()[:min(in.Len(), chunkLineBytesMax)], '\n'); {
		case end >= 0:
			b.parseLine(in.Next(end + 1))
		case in.Len() >= chunkLineBytesMax:
			b.err = errChunked
		default:
			return
		}
	}
}

// parseLine handles a line of the chunked encoding. It ignores extensions and trailers.
func (b *body) parseLine(line []byte) {
	b.excess += len(line)
	line, crlf := bytes.CutSuffix(line, []byte("\r\n"))
	switch {
	case !crlf, bytes.IndexByte(line, '\r') >= 0, b.excess > chunkExcessBytesMax,
		b.next == dataEndLine && len(line) > 0:
		b.err = errChunked
	case b.next == dataEndLine:
		b.next, b.excess = sizeLine, max(0, b.excess-chunkOverheadBytes)
	case b.next == sizeLine:
		const digitsMax = 16
		digits, _, _ := bytes.Cut(bytes.TrimRight(line, " \t"), []byte(";"))
		switch n, err := strconv.ParseUint(string(digits), 16, 63); {
		case err != nil || len(digits) > digitsMax:
			b.err = errChunked
		case n == 0:
			b.next = trailerLine
		default:
			b.next = dataEndLine
			b.expect(int64(n))
			b.excess -= 2 * b.missing
		}
	case len(line) == 0:
		b.err = io.EOF
	default:
		b.trailers = true
	}
}

func (b *body) Read(to []byte) (int, error) {
	if b.data.Len() == 0 {
		return 0, b.err
	}
	return b.data.Read(to)
}

func (b *body) Close() error { return nil }
