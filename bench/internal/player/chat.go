package player

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net"
	"strconv"

	"github.com/thronggrid/throng/bench/load"
)

// Room is a chat workload for one room on Nakama's protocol.
type Room struct {
	Name    string
	Tokens  []string // the members' session tokens, senders first
	Senders int
}

func (r *Room) join(conn net.Conn, member int) error { return join(conn, r.Tokens[member], r.Name) }

func join(conn net.Conn, token, room string) error {
	if err := Open(conn, token); err != nil {
		return err
	}
	return JoinChannel(conn, RoomChannel, room)
}

func (r *Room) ledger() ledger { return ledger{make([]uint64, r.Senders)} }

// Talk returns a load.Dialect factory. Each call of the factory creates the room's next sender. An
// operation sends one message, and completes when the message is acknowledged.
func (r *Room) Talk() func(depth int) load.Dialect {
	member := -1
	return func(depth int) load.Dialect {
		member++
		return &sender{room: r, member: member, depth: depth, heard: r.ledger()}
	}
}

type sender struct {
	room   *Room
	member int
	depth  int
	heard  ledger
	text   []byte
}

func (s *sender) Open(conn net.Conn) error { return s.room.join(conn, s.member) }

// Append appends the sender's n-th message, with n as the request ID (cid).
func (s *sender) Append(b []byte, n, _ uint64, _ load.Op) []byte {
	s.text = fmt.Appendf(s.text[:0], `{"cid":"%d","channel_message_send":{"channel_id":"2...%s",`+
		`"content":"`, n, s.room.Name)
	s.text = append(appendContent(s.text, s.member, n), `"}}`...)
	return AppendMessage(b, string(s.text))
}

func (s *sender) Next(b []byte) (load.Reply, error) {
	text, size, err := next(b)
	if err != nil || size == 0 {
		return load.Reply{}, err
	}
	if text == nil {
		return load.Reply{Size: size, Skip: true}, nil
	}
	var e struct {
		CID     string
		Ack     *struct{}                 `json:"channel_message_ack"`
		Message *struct{ Content string } `json:"channel_message"`
	}
	if err := json.Unmarshal(text, &e); err != nil {
		return load.Reply{}, fmt.Errorf("the server sent %.300q: %w", text, err)
	}
	switch {
	case e.CID != "":
		n, err := strconv.ParseUint(e.CID, 10, 64)
		if err != nil || e.Ack == nil {
			return load.Reply{}, fmt.Errorf("unexpected reply to a message: %s", text)
		}
		return load.Reply{Size: size, Slot: int(n % uint64(s.depth))}, nil
	case e.Message != nil:
		is, err := s.heard.receive([]byte(e.Message.Content))
		if err == nil && (!is || len(e.Message.Content) != load.ContentBytes) {
			err = errors.New("a message arrived with altered content")
		}
		return load.Reply{Size: size, Push: true}, err
	}
	return load.Reply{Size: size, Skip: true}, nil
}

// Listener returns the i-th of the room's members that only receive messages.
func (r *Room) Listener(i int) load.Listener {
	return &listener{room: r, member: r.Senders + i, heard: r.ledger()}
}

type listener struct {
	room   *Room
	member int
	conn   net.Conn
	heard  ledger
}

func (l *listener) Join(conn net.Conn) error {
	l.conn = conn
	return l.room.join(conn, l.member)
}

func (l *listener) Count(b []byte) (messages, used int, err error) {
	used, err = Scan(l.conn, b, func(text []byte) error {
		is, err := l.heard.receive(text)
		if is {
			messages++
		}
		return err
	})
	return messages, used, err
}

// These words precede the sender and message numbers in a chat message. They need no JSON escaping,
// so a listener can find them without decoding the JSON.
const (
	senderWord  = "sender "
	messageWord = " message "
)

// appendContent appends a sender's n-th message: a JSON object, escaped for use in a JSON string.
func appendContent(b []byte, sender int, n uint64) []byte {
	const open, end = `{\"text\":\"`, `\"}`
	escapes := bytes.Count([]byte(open+end), []byte(`\`))
	start := len(b)
	b = fmt.Appendf(append(b, open...), senderWord+"%d"+messageWord+"%d ", sender, n)
	for len(b)-start < load.ContentBytes+escapes-len(end) {
		b = append(b, '.')
	}
	return append(b, end...)
}

// ledger holds the next message number that a member expects from each sender.
type ledger struct{ next []uint64 }

// receive reports whether text contains a chat message. It returns an error if that message is not
// the next one expected from its sender.
func (l *ledger) receive(text []byte) (is bool, err error) {
	_, after, ok := bytes.Cut(text, []byte(senderWord))
	if !ok {
		return false, nil
	}
	sender, rest := number(after)
	if !bytes.HasPrefix(rest, []byte(messageWord)) || sender >= uint64(len(l.next)) {
		return false, fmt.Errorf("message from an unknown sender: %.300q", text)
	}
	n, _ := number(rest[len(messageWord):])
	if want := l.next[sender]; n != want {
		return false, fmt.Errorf("received message %d of sender %d, want %d", n, sender, want)
	}
	l.next[sender]++
	return true, nil
}

// number parses the leading digits of b. It returns math.MaxUint64 if there are none.
func number(b []byte) (n uint64, rest []byte) {
	i := 0
	for ; i < len(b) && b[i] >= '0' && b[i] <= '9'; i++ {
		n = 10*n + uint64(b[i]-'0')
	}
	if i == 0 {
		return math.MaxUint64, b
	}
	return n, b[i:]
}
