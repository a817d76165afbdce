package player

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"

	"github.com/thronggrid/throng/bench/load"
)

// The handshake uses the sample WebSocket key from RFC 6455. The response is therefore always the
// same, and can be read as a fixed number of bytes.
const (
	request = "GET /ws?lang=en&status=%t&token=%s HTTP/1.1\r\nHost: throng\r\n" +
		"Upgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\n" +
		"Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n"
	accepted = "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n" +
		"Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\n\r\n"
)

// Open upgrades a new connection to a realtime socket, and shows the token's player as online.
func Open(conn net.Conn, token string) error { return upgrade(conn, token, true) }

// Shown waits for a new realtime socket's first push, the status event that announces its player as
// online.
func Shown(conn net.Conn) error { return await(conn, `"status_presence_event"`) }

// Ping sends a WebSocket ping and waits for the pong.
func Ping(conn net.Conn) error {
	if _, err := conn.Write(ping); err != nil {
		return fmt.Errorf("ping: %w", err)
	}
	for {
		b, err := readFrame(conn)
		if err == nil && b[0] == pongFrame {
			return nil
		}
		if err == nil {
			_, _, err = next(b)
		}
		if err != nil {
			return fmt.Errorf("wait for a pong: %w", err)
		}
	}
}

// ask sends a message and waits for a reply that contains the answer string.
func ask(conn net.Conn, message, answer string) error {
	if _, err := conn.Write(AppendMessage(nil, message)); err != nil {
		return fmt.Errorf("send %.40s: %w", message, err)
	}
	return await(conn, answer)
}

// await reads messages until one contains the given text. It fails if the server sends an error.
func await(conn net.Conn, text string) error {
	for {
		m, err := Read(conn)
		switch {
		case err != nil:
			return fmt.Errorf("wait for %s: %w", text, err)
		case bytes.Contains(m, []byte(text)):
			return nil
		case bytes.Contains(m, []byte(`"error":{`)):
			return fmt.Errorf("want %s, got %s", text, m)
		}
	}
}

// Close ends a socket, and returns once the server has ended its session.
func Close(conn net.Conn) error {
	if _, err := conn.Write(closing); err != nil {
		return fmt.Errorf("close a socket: %w", err)
	}
	for {
		if _, err := Read(conn); errors.Is(err, errClosed) {
			return nil
		} else if err != nil {
			return fmt.Errorf("close a socket: %w", err)
		}
	}
}

// OpenHidden is like Open, but does not show the player as online.
func OpenHidden(conn net.Conn, token string) error { return upgrade(conn, token, false) }

func upgrade(conn net.Conn, token string, online bool) error {
	if _, err := fmt.Fprintf(conn, request, online, token); err != nil {
		return fmt.Errorf("request a realtime socket: %w", err)
	}
	answer := make([]byte, len(accepted))
	n, err := io.ReadFull(conn, answer)
	if string(answer) != accepted {
		return errors.Join(fmt.Errorf("no realtime socket was opened: %q", answer[:n]), err)
	}
	return nil
}

// Socket logs a player in at one node, opens a realtime socket there and calls setUp on it. The
// caller closes the connection.
func (c *Crowd) Socket(
	ctx context.Context, node int, id string, setUp func(net.Conn) error,
) (net.Conn, error) {
	token, err := c.Login(ctx, node, id)
	if err != nil {
		return nil, err
	}
	return load.Dial(ctx, c.addr(node), c.tls, func(conn net.Conn) error {
		if err := Open(conn, token); err != nil {
			return err
		}
		return setUp(conn)
	})
}

// Nakama's types of chat channel.
const (
	RoomChannel  = 1
	GroupChannel = 3
)

// JoinChannel joins a room by its name, or a group's channel by the group's ID.
func JoinChannel(conn net.Conn, kind int, target string) error {
	return ask(conn, fmt.Sprintf(`{"cid":"1","channel_join":{"target":%q,"type":%d,`+
		`"persistence":true,"hidden":false}}`, target, kind), `"channel":{`)
}
