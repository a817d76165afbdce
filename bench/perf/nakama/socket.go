package nakama

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"slices"

	"github.com/gobwas/ws"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/thronggrid/throng/bench/load"
)

// Field numbers in the Envelope message of Nakama's realtime protocol.
const (
	envelopeCID        = 1
	channelReply       = 2
	channelJoin        = 3
	channelMessage     = 5
	channelMessageAck  = 6
	channelMessageSend = 7
	errorReply         = 11
	matchReply         = 12
	matchCreate        = 13
	matchData          = 14
	matchDataSend      = 15
	matchJoin          = 16
	rpcCall            = 24
)

// message is an encoded protobuf message.
type message []byte

func (m message) text(n protowire.Number, value string) message {
	return protowire.AppendString(protowire.AppendTag(m, n, protowire.BytesType), value)
}

func (m message) number(n protowire.Number, value uint64) message {
	return protowire.AppendVarint(protowire.AppendTag(m, n, protowire.VarintType), value)
}

// get returns a string or message field, or nil if it is missing or m is malformed.
func (m message) get(want protowire.Number) message {
	for {
		n, kind, size := protowire.ConsumeField(m)
		if size < 0 {
			return nil
		}
		if n == want && kind == protowire.BytesType {
			_, _, tag := protowire.ConsumeTag(m)
			value, _ := protowire.ConsumeBytes(m[tag:])
			return value
		}
		m = m[size:]
	}
}

// socket is a realtime socket in protobuf format. One goroutine may send while another receives.
type socket struct {
	conn net.Conn
	in   *bufio.Reader
	body []byte
}

// open opens a player's socket, which closes when the turn ends.
func (t *turn) open(a *account) (*socket, error) {
	conn, in, _, err := ws.Dialer{Timeout: replyTimeout}.Dial(t.ctx,
		"ws://"+t.addrs[a.index%len(t.addrs)]+"/ws?format=protobuf&token="+a.token)
	if err != nil {
		return nil, fmt.Errorf("open a socket: %w", err)
	}
	s := &socket{conn: conn, in: in}
	if in == nil {
		s.in = bufio.NewReader(conn)
	}
	context.AfterFunc(t.ctx, func() {
		// Without a close frame, the server would keep the session for a reconnect.
		_ = s.write(ws.NewCloseFrame(ws.NewCloseFrameBody(ws.StatusNormalClosure, "")))
		conn.Close()
	})
	return s, nil
}

func (s *socket) write(f ws.Frame) error {
	b, err := ws.CompileFrame(ws.MaskFrameInPlace(f))
	if err == nil {
		_, err = s.conn.Write(b)
	}
	return err
}

func (s *socket) send(kind protowire.Number, m message) error {
	envelope := make(message, 0, len(m)+8)
	if kind != matchDataSend { // which has no reply
		envelope = envelope.text(envelopeCID, "1")
	}
	return s.write(ws.NewBinaryFrame(envelope.text(kind, string(m))))
}

// receive returns the next envelope, which is valid until the next call.
func (s *socket) receive() (message, error) {
	for {
		h, err := ws.ReadHeader(s.in)
		if err != nil {
			return nil, fmt.Errorf("read from the socket: %w", err)
		}
		if !h.Fin || h.Length > load.ReplyBytesMax {
			return nil, fmt.Errorf("unexpected WebSocket frame %+v", h)
		}
		s.body = slices.Grow(s.body[:0], int(h.Length))[:h.Length]
		_, err = io.ReadFull(s.in, s.body)
		switch m := message(s.body); {
		case err != nil:
		case h.OpCode == ws.OpPing:
			err = s.write(ws.NewPongFrame(m))
		case h.OpCode == ws.OpClose:
			err = fmt.Errorf("the server closed the socket: %q", m)
		case m.get(errorReply) != nil:
			err = fmt.Errorf("the server sent an error: %q", m.get(errorReply).get(2))
		default:
			return m, nil
		}
		if err != nil {
			return nil, err
		}
	}
}

// request sends a message and returns the envelope of its reply, skipping any pushes.
func (s *socket) request(kind protowire.Number, m message) (reply message, err error) {
	err = s.send(kind, m)
	for err == nil && reply.get(envelopeCID) == nil {
		reply, err = s.receive()
	}
	return reply, err
}
