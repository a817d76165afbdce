package websocket

import (
	"encoding/binary"
	"math"
)

// HeadBytesMax is the maximum size of a server frame header.
const HeadBytesMax = 10

// AppendHead appends the header of an unfragmented binary message of n bytes.
func AppendHead(b []byte, n int) []byte { return appendHead(b, headBinary, n) }

// AppendTextHead appends the header of a text message of n bytes.
func AppendTextHead(b []byte, n int) []byte { return appendHead(b, headText, n) }

func appendHead(b []byte, first byte, n int) []byte {
	switch {
	case n < 126:
		return append(b, first, byte(n))
	case n <= math.MaxUint16:
		return binary.BigEndian.AppendUint16(append(b, first, 126), uint16(n))
	}
	return binary.BigEndian.AppendUint64(append(b, first, 127), uint64(n))
}
