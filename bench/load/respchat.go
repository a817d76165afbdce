package load

import (
	"bytes"
	"fmt"
	"net"
)

// RedisChat is the Redis equivalent of ThrongChat. A send pipelines XADD to store the message and
// PUBLISH to deliver it. Connections use RESP3, so they can send while subscribed.
func RedisChat(rooms []string) func(depth int) Dialect {
	next := speakers()
	return func(depth int) Dialect {
		s := next()
		return &redisChat{speaker: s, room: rooms[s.user%len(rooms)],
			publish: redisSignals{depth: depth}}
	}
}

// chatTail trims Redis streams to the number of messages that Throng keeps in memory.
const chatTail = "256"

type redisChat struct {
	speaker
	room    string
	publish redisSignals // parses the replies to PUBLISH
}

func (r *redisChat) Open(conn net.Conn) error { return subscribe(conn, r.room) }

// subscribe switches a connection to RESP3 and subscribes it to a channel.
func subscribe(conn net.Conn, room string) error {
	b := appendCommand(appendCommand(nil, "HELLO", "3"), "SUBSCRIBE", room)
	if _, err := conn.Write(b); err != nil {
		return fmt.Errorf("subscribe: %w", err)
	}
	var in []byte
	buf := make([]byte, 4<<10)
	for replies := 0; replies < 2; {
		size, err := respSize(in)
		if err != nil {
			return err
		}
		if size > 0 {
			in = in[size:]
			replies++
			continue
		}
		n, err := conn.Read(buf)
		if err != nil {
			return fmt.Errorf("wait to be subscribed: %w", err)
		}
		in = append(in, buf[:n]...)
	}
	return nil
}

func (r *redisChat) Append(b []byte, n, _ uint64, op Op) []byte {
	text := r.text(n, op.Due)
	b = appendCommand(b, "XADD", r.room, "MAXLEN", "~", chatTail, "*", "m", text)
	return appendCommand(b, "PUBLISH", r.room, text)
}

func (r *redisChat) Next(b []byte) (Reply, error) {
	size, err := respSize(b)
	if size == 0 || err != nil {
		return Reply{}, err
	}
	switch b[0] {
	case '>':
		if !bytes.HasPrefix(b, []byte(">3\r\n$7\r\nmessage\r\n")) {
			return Reply{}, fmt.Errorf("redis pushed %q", b[:min(40, size)])
		}
		return Reply{Size: size, Push: true}, nil
	case '$': // XADD's reply, the message ID
		return Reply{Size: size, Skip: true}, nil
	case ':': // PUBLISH's reply
		return r.publish.Next(b)
	}
	return Reply{}, fmt.Errorf("redis answered %q", b[:min(40, size)])
}
