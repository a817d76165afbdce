package player

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"time"
)

// Device holds the connections that a game on Nakama's SDKs keeps open: one for HTTP, and a
// realtime socket. It is not safe for concurrent use.
type Device struct {
	Dial Dialer

	session session
	web     *webConn
	socket  *socketConn
}

// SocketEvents receives what happens on a Device's socket. Its methods must not block.
type SocketEvents interface {
	// Pushed handles a JSON message from the server. The slice is valid only during the call.
	// A BinaryDevice passes only the name that the message has in Nakama's protocol.
	Pushed(message []byte)
	// Disconnected is called if the socket ends for any reason other than Device.Close.
	Disconnected()
}

// Login logs in with a custom ID, unless the device has a token that is not about to expire.
func (d *Device) Login(ctx context.Context, apiKey, id string, create bool) error {
	if time.Until(d.session.expires) >= leftMin {
		return nil
	}
	body, err := d.CallAs(ctx, "Basic "+base64.StdEncoding.EncodeToString([]byte(apiKey+":")),
		fmt.Sprintf("POST /v2/account/authenticate/custom?create=%t", create), `{"id":"`+id+`"}`)
	var reply struct{ Token string }
	if err == nil {
		err = json.Unmarshal(body, &reply)
	}
	if err == nil {
		d.session, err = readToken(reply.Token)
	}
	return err
}

// UserID returns the ID of the player who is logged in.
func (d *Device) UserID() string { return d.session.user.String() }

// Logout forgets the session token, so that another player can use the HTTP connection.
func (d *Device) Logout() { d.session = session{} }

// Call sends an HTTP request as the player and returns the response body. The route is a method
// and a path, such as "PUT /v2/storage". Any status other than 200 is an error.
func (d *Device) Call(ctx context.Context, route, body string) ([]byte, error) {
	return d.CallAs(ctx, "Bearer "+d.session.token, route, body)
}

// CallAs is like Call, but takes the value of the Authorization header.
func (d *Device) CallAs(ctx context.Context, authorization, route, body string) ([]byte, error) {
	if !d.HasHTTP() {
		web := new(webConn)
		if err := web.dial(ctx, d.Dial, web); err != nil {
			return nil, err
		}
		d.web = web
	}
	response, err := d.web.ask(ctx, fmt.Appendf(nil, "%s HTTP/1.1\r\nHost: throng\r\n"+
		"Accept: application/json\r\nContent-Type: application/json\r\n"+
		"Authorization: %s\r\nContent-Length: %d\r\n\r\n%s", route, authorization, len(body), body))
	if err != nil {
		return nil, err
	}
	return responseBody(response, "200")
}

// HasHTTP reports whether the HTTP connection is open.
func (d *Device) HasHTTP() bool { return d.web != nil && d.web.isOpen() }

// HasSocket reports whether the socket is open.
func (d *Device) HasSocket() bool { return d.socket != nil && d.socket.isOpen() }

// Connect opens the socket and shows the player as online.
func (d *Device) Connect(ctx context.Context, events SocketEvents) error {
	socket := &socketConn{events: events}
	if err := socket.dial(ctx, d.Dial, socket); err != nil {
		return err
	}
	d.socket = socket
	response, err := socket.ask(ctx, fmt.Appendf(nil, request, true, d.session.token))
	if err == nil {
		_, err = responseBody(response, "101")
	}
	return err
}

// Send sends a socket message with the given name and JSON fields, and returns the reply.
func (d *Device) Send(ctx context.Context, name, fields string) ([]byte, error) {
	reply, err := d.socket.ask(ctx, AppendMessage(nil, replyPrefix+`,"`+name+`":`+fields+`}`))
	if failure := ErrorIn(reply); failure != nil {
		return nil, failure
	}
	return reply, err
}

// Post sends a frame from AppendMessage that has no reply, such as match data.
func (d *Device) Post(frame []byte) error {
	_, err := d.socket.conn.Write(frame)
	return err
}

// CloseHTTP closes the HTTP connection. The next call opens a new one.
func (d *Device) CloseHTTP() {
	if d.web != nil && d.web.markLost() {
		d.web.conn.Close()
	}
}

// Close closes both connections. The device keeps its token and can connect again.
func (d *Device) Close() {
	d.CloseHTTP()
	if d.socket != nil && d.socket.markLost() {
		d.socket.conn.Write(closing)
		d.socket.conn.Close()
	}
}

const replyPrefix = `{"cid":"1"`

// parseResponse delivers the HTTP response at the start of b, if it is complete.
func (x *exchange) parseResponse(b []byte) (used int, err error) {
	used = responseSize(b)
	if used > 0 {
		x.deliver(b[:used])
	}
	return used, nil
}

type webConn struct{ exchange }

func (c *webConn) Receive(b []byte) { c.receive(b, c.parseResponse) }
func (c *webConn) Closed()          { c.markLost() }

type socketConn struct {
	exchange
	events   SocketEvents
	upgraded bool // the response to the upgrade request has arrived
}

func (c *socketConn) Receive(b []byte) { c.receive(b, c.parse) }

func (c *socketConn) parse(b []byte) (used int, err error) {
	if !c.upgraded {
		if used, err = c.parseResponse(b); used == 0 {
			return 0, err
		}
		c.upgraded = true
	}
	n, err := Scan(c.conn, b[used:], func(message []byte) error {
		if bytes.HasPrefix(message, []byte(replyPrefix)) {
			c.deliver(message)
		} else {
			c.events.Pushed(message)
		}
		return nil
	})
	return used + n, err
}

func (c *socketConn) Closed() {
	if c.markLost() {
		c.events.Disconnected()
	}
}
