package websocket

import (
	"encoding/binary"
	"unicode/utf8"
)

// Code is a WebSocket close code, which gives the reason for closing a connection.
type Code uint16

// The close codes that the server sends.
const (
	Normal          Code = 1000
	GoingAway       Code = 1001 // the client should reconnect
	ProtocolError   Code = 1002
	Unsupported     Code = 1003 // text instead of binary, or the reverse
	PolicyViolation Code = 1008 // the client violated the application protocol
	TooBig          Code = 1009
)

// CloseError is a client's protocol violation, with the close code to send.
type CloseError struct {
	Code Code
	Text string
}

func (e *CloseError) Error() string { return e.Text }

var (
	errText      = &CloseError{Unsupported, "a text message: send binary ones"}
	errBinary    = &CloseError{Unsupported, "a binary message: send text"}
	errTooBig    = &CloseError{TooBig, "a message of more than 1 MiB: send several"}
	errLength    = &CloseError{ProtocolError, "the highest bit of a length is set"}
	errCloseCode = &CloseError{ProtocolError, "invalid close code"}
	errCloseText = &CloseError{ProtocolError, "a close reason that is not UTF-8"}
)

// The first header byte for each type of frame that the server sends: the FIN bit plus the opcode.
const (
	headText   = 0x81
	headBinary = 0x82
	headClose  = 0x88
	headPing   = 0x89
	headPong   = 0x8a
)

// AppendClose appends a close frame, truncating the text to fit. If the code is 0, the frame has no
// payload.
func AppendClose(b []byte, c Code, text string) []byte {
	if c == 0 {
		return append(b, headClose, 0)
	}
	const textMax = ControlBytesMax - 2
	if len(text) > textMax {
		n := textMax
		for n > 0 && !utf8.RuneStart(text[n]) {
			n--
		}
		text = text[:n]
	}
	b = append(b, headClose, byte(2+len(text)))
	b = binary.BigEndian.AppendUint16(b, uint16(c))
	return append(b, text...)
}

// AppendPing appends a ping frame, which every client answers with a pong.
func AppendPing(b []byte) []byte { return append(b, headPing, 0) }

// AppendPong appends a pong frame that echoes a ping's payload.
func AppendPong(b, payload []byte) []byte {
	return append(append(b, headPong, byte(len(payload))), payload...)
}
