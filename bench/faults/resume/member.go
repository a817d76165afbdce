package resume

import (
	"context"
	"fmt"
	"net"
	"sync"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/internal/transcript"
	"github.com/thronggrid/throng/netio/client"
)

type member struct {
	socket socket
	room   *transcript.Room
	number int
	client *client.Client
	joined *transcript.Member
	before int    // the client's connect count at the last disconnect, or 0
	left   string // the node that the client last lost, until noteReconnect clears it
	moved  int    // reconnects to a different node
}

func (m *member) join(ctx context.Context, crowd *player.Crowd) (err error) {
	m.client, err = crowd.DialWith(ctx, m.number, fmt.Sprintf("resume-%06d", m.number),
		client.Options{Dial: m.socket.dial})
	if err != nil {
		return fmt.Errorf("session %d: %w", m.number, err)
	}
	m.joined, err = m.room.Join(ctx, m.client, fmt.Sprint("session ", m.number))
	return err
}

func (m *member) behind() bool { return m.joined.Behind() }

// cut resets the member's connection and reports whether the connection was open.
func (m *member) cut() bool {
	m.noteReconnect()
	made, from := m.client.Stats().Connects, m.socket.at()
	if !m.socket.cut() {
		return false
	}
	m.before, m.left = made, from
	return true
}

// lose is called before the node at addr is killed. If the member is connected to that node, lose
// records the disconnect and returns true.
func (m *member) lose(addr string) bool {
	m.noteReconnect()
	if m.disconnected() || m.socket.at() != addr {
		return false
	}
	m.before, m.left = m.client.Stats().Connects, addr
	return true
}

// noteReconnect counts a completed reconnect if it went to a different node.
func (m *member) noteReconnect() {
	if m.left == "" || m.disconnected() {
		return
	}
	if m.socket.at() != m.left {
		m.moved++
	}
	m.left = ""
}

func (m *member) disconnected() bool { return m.client.Stats().Connects <= m.before }

func (m *member) send(ctx context.Context, n int64) error {
	content := fmt.Sprintf("message %d of session %d", n, m.number)
	reply, err := m.joined.Send(ctx, content)
	if err != nil {
		return fmt.Errorf("session %d could not send: %w", m.number, err)
	}
	m.room.Acked(m.client.User(), reply.Seq, content)
	return nil
}

type socket struct {
	mu   sync.Mutex
	conn net.Conn // nil after the connection is cut
	addr string   // the address last dialed
}

func (s *socket) dial(ctx context.Context, addr string) (net.Conn, error) {
	var d net.Dialer
	conn, err := d.DialContext(ctx, "tcp", addr)
	if err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.conn, s.addr = conn, addr
	return conn, nil
}

func (s *socket) at() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.addr
}

// cut resets the connection, discarding unsent data. It reports whether a connection was open.
func (s *socket) cut() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	tcp, ok := s.conn.(*net.TCPConn)
	if ok {
		tcp.SetLinger(0)
		ok = tcp.Close() == nil
		s.conn = nil
	}
	return ok
}
