package load

import (
	"bytes"
	"errors"
	"fmt"
	"net"

	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/netio/wire"
)

func signal() string { return ("signal " + padding)[:ContentBytes] }

// ThrongSignals returns a Dialect that logs in as a backend and sends signals to a room. A signal
// is a message that is delivered but not stored.
func ThrongSignals(serverKey, room string) func(depth int) Dialect {
	return func(depth int) Dialect {
		return &throngSignals{
			key: serverKey, request: chat.SignalRequest{Key: roomKey(room), Content: signal()},
			depth: depth,
		}
	}
}

type throngSignals struct {
	key     string
	request chat.SignalRequest
	depth   int
}

func (t *throngSignals) Open(conn net.Conn) error {
	_, err := Handshake(conn, wire.ProviderServer, t.key)
	return err
}

func (t *throngSignals) Append(b []byte, n, _ uint64, _ Op) []byte {
	start := len(b)
	b = pack.AppendArray(wire.Begin(b, chat.KindSignal, 0, uint32(n+1)), t.request.Fields())
	return wire.End(t.request.Append(b), start)
}

func (t *throngSignals) Next(b []byte) (Reply, error) {
	f, r, err := NextFrame(b, t.depth)
	if r.Size > 0 && f.Kind != chat.KindSignal {
		err = fmt.Errorf("a publisher received a frame of kind %#x", uint16(f.Kind))
	}
	return r, err
}

// ThrongListener returns a listener that logs in as user i, joins the room and counts its signals.
func ThrongListener(i int, room string) Listener { return &throngListener{user: i, room: room} }

type throngListener struct {
	user int
	room string
}

func (t *throngListener) Join(conn net.Conn) error {
	_, err := Handshake(conn, wire.ProviderCustom, fmt.Sprintf("listener-%d", t.user))
	if err != nil {
		return err
	}
	return Enter(conn, roomKey(t.room), "")
}

func (t *throngListener) Count(b []byte) (messages, used int, err error) {
	for {
		f, size, err := wire.Next(b[used:], ReplyBytesMax)
		if err != nil || size > len(b)-used {
			return messages, used, err
		}
		switch f.Kind {
		case chat.KindSignaled:
			messages++
		case wire.KindMissed:
			return 0, 0, errors.New("pushes were dropped")
		case wire.KindGoodbye:
			return 0, 0, frameError(f)
		}
		used += size
	}
}

// RedisSignals returns the dialect that publishes to a Redis channel.
func RedisSignals(room string) func(depth int) Dialect {
	return func(depth int) Dialect {
		return &redisSignals{request: appendCommand(nil, "PUBLISH", room, signal()), depth: depth}
	}
}

type redisSignals struct {
	request []byte
	depth   int
	done    int // requests answered; replies arrive in order
}

func (r *redisSignals) Open(net.Conn) error { return nil }

func (r *redisSignals) Append(b []byte, _, _ uint64, _ Op) []byte { return append(b, r.request...) }

func (r *redisSignals) Next(b []byte) (Reply, error) {
	size, err := respSize(b)
	if size == 0 || err != nil {
		return Reply{}, err
	}
	n, err := respInt(b[:size])
	if err == nil && n < 1 {
		err = errors.New("redis published to no subscribers")
	}
	slot := r.done % r.depth
	r.done++
	return Reply{Size: size, Slot: slot}, err
}

// RedisListener returns a listener that subscribes to a Redis channel.
func RedisListener(room string) Listener {
	push := appendBulk(appendBulk(appendBulk([]byte(">3\r\n"), "message"), room), signal())
	return &redisListener{room: room, push: push}
}

type redisListener struct {
	room string
	push []byte // the exact bytes that every push must have
}

func (r *redisListener) Join(conn net.Conn) error { return subscribe(conn, r.room) }

func (r *redisListener) Count(b []byte) (messages, used int, err error) {
	for len(b)-used >= len(r.push) {
		if !bytes.Equal(b[used:used+len(r.push)], r.push) {
			return 0, 0, fmt.Errorf("redis pushed %q", b[used:min(len(b), used+40)])
		}
		messages++
		used += len(r.push)
	}
	return messages, used, nil
}
