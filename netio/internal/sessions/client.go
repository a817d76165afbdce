package sessions

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/internal/broadcast"
	"github.com/thronggrid/throng/netio/internal/conns"
)

// Client is a connection together with its session state.
type Client struct {
	broadcast.Member
	ID         grid.ID  // the namespace of the client's request ids
	grid.Names          // the user's current username and display name
	expires    int64    // when its HTTP login token expires, in Unix seconds; 0 without one
	opening    *opening // handshake state; nil once the session is open
}

// The connection flags that this package adds.
const (
	bound       = conns.MarksAbove << iota // a session may be bound to this connection
	unconfirmed                            // the client has not acknowledged its new tokens
)

// client returns k. Structs that embed a Client inherit this method, which lets sessionOf find the
// Client.
func (k *Client) client() *Client { return k }

// sessionOf returns the Client that embeds k, or nil if k is nil.
func sessionOf(k *conns.Conn) *Client {
	if k == nil {
		return nil
	}
	return k.Owner().(interface{ client() *Client }).client()
}

// Caller returns k's user and session as a grid.Caller, which is valid until the next call.
func (l *Loop) Caller(k *Client) *grid.Caller {
	o, s := &l.server.options, l.sanctionOf(k)
	l.sender = grid.Caller{
		User: k.User, Client: k.ID, Server: k.Is(conns.IsServer), Limits: o.Calls.StateLimits(),
		Names: k.Names, Shadowed: s.shadowed, MutedUntil: s.mutedUntil, Heard: true,
		Session: k.Session, Origin: o.Origin, Conn: k.Number(), Nakama: k.Translator() != nil,
	}
	return &l.sender
}

// grant returns the authority of a player's connection.
func (l *Loop) grant(k *Client) grid.Grant {
	if k.Is(conns.IsServer) {
		return grid.Grant{}
	}
	return grid.Grant{Login: l.logins[k], Opened: k.Session.Opened()}
}

// binding returns the request fields that identify k's session and connection to the user's slot.
func (l *Loop) binding(k *Client) session.ConfirmRequest {
	return session.ConfirmRequest{
		User: k.User, Session: k.Session, Origin: l.server.options.Origin, Conn: k.Number()}
}

// sanction holds what moderators have imposed on a connection's user.
type sanction struct {
	shadowed   bool
	mutedUntil int64
}

func (l *Loop) sanction(k *Client, s sanction) {
	if s != (sanction{}) {
		l.sanctions[k] = s
	} else if len(l.sanctions) > 0 {
		delete(l.sanctions, k)
	}
}

func (l *Loop) sanctionOf(k *Client) sanction {
	if len(l.sanctions) == 0 {
		return sanction{}
	}
	return l.sanctions[k]
}

// Shadowed reports whether the connection's user is shadow-banned.
func (l *Loop) Shadowed(k *Client) bool { return l.sanctionOf(k).shadowed }
