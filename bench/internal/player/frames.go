package player

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"

	"github.com/thronggrid/throng/bench/load"
)

// First bytes of unfragmented WebSocket frames.
const (
	textFrame  = 0x81
	closeFrame = 0x88
	pingFrame  = 0x89
	pongFrame  = 0x8a

	// masked is the header bit that announces a 4-byte mask, which client frames must have. Masks
	// exist to protect HTTP proxies, and benchmarks use none, so an all-zero mask is safe.
	masked    = 0x80
	maskBytes = 4
)

var (
	closing = []byte{closeFrame, masked | 2, 0, 0, 0, 0, 1000 >> 8, 1000 & 0xff}
	ping    = []byte{pingFrame, masked, 0, 0, 0, 0}
	pong    = []byte{pongFrame, masked, 0, 0, 0, 0}
)

var errClosed = errors.New("the server has closed the socket")

// AppendMessage appends a client's text frame of less than 64 KiB.
func AppendMessage[T string | []byte](b []byte, text T) []byte {
	if n := len(text); n < 126 {
		b = append(b, textFrame, masked|byte(n))
	} else {
		b = binary.BigEndian.AppendUint16(append(b, textFrame, masked|126), uint16(n))
	}
	return append(append(b, make([]byte, maskBytes)...), text...)
}

// headBytes returns a frame's header size, given its first two bytes.
func headBytes(b []byte) int {
	switch b[1] {
	case 126:
		return 4
	case 127:
		return 10
	}
	return 2
}

// head returns the payload bounds of the first frame in b. end is 0 if the header is incomplete.
func head(b []byte) (from, end int, err error) {
	if len(b) < 2 || len(b) < headBytes(b) {
		return 0, 0, nil
	}
	from, n := headBytes(b), uint64(b[1])
	switch n {
	case 126:
		n = uint64(binary.BigEndian.Uint16(b[2:]))
	case 127:
		n = binary.BigEndian.Uint64(b[2:])
	}
	if n > load.ReplyBytesMax {
		return 0, 0, fmt.Errorf("the server sent a message of %d bytes", n)
	}
	return from, from + int(n), nil
}

// next returns the text of the first frame in b, and the frame's size. The size is 0 if the frame
// is incomplete. The text is nil unless it is a text frame. A close frame is an error.
func next(b []byte) (text []byte, size int, err error) {
	from, end, err := head(b)
	if err != nil || end == 0 || end > len(b) {
		return nil, 0, err
	}
	switch b[0] {
	case textFrame:
		return b[from:end], end, nil
	case closeFrame:
		return nil, 0, fmt.Errorf("%w: %q", errClosed, b[min(from+2, end):end])
	}
	return nil, end, nil
}

// Read returns the next WebSocket text message. It answers any pings that arrive first.
func Read(conn net.Conn) (text []byte, err error) {
	for text == nil {
		b, err := readFrame(conn)
		if err == nil && b[0] == pingFrame {
			_, err = conn.Write(pong)
		}
		if err != nil {
			return nil, err
		}
		if text, _, err = next(b); err != nil {
			return nil, err
		}
	}
	return text, nil
}

func readFrame(conn net.Conn) ([]byte, error) {
	b := make([]byte, 2)
	if _, err := io.ReadFull(conn, b); err != nil {
		return nil, err
	}
	b = append(b, make([]byte, headBytes(b)-len(b))...)
	if _, err := io.ReadFull(conn, b[2:]); err != nil {
		return nil, err
	}
	from, end, err := head(b)
	if err != nil {
		return nil, err
	}
	b = append(b, make([]byte, end-from)...)
	_, err = io.ReadFull(conn, b[from:])
	return b, err
}

// Scan passes each complete message at the start of b to the callback, answers pings on conn, and
// returns the number of bytes consumed.
func Scan(conn io.Writer, b []byte, take func(text []byte) error) (used int, err error) {
	for {
		text, size, err := next(b[used:])
		if text != nil {
			err = take(text)
		} else if size > 0 && b[used] == pingFrame {
			_, err = conn.Write(pong)
		}
		if err != nil || size == 0 {
			return used, err
		}
		used += size
	}
}
