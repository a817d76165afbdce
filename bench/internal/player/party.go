package player

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"net"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

// PartySocket is a realtime socket for taking part in one party at a time. It is not safe for
// concurrent use. If a request's context ends before the reply, the socket is closed.
type PartySocket struct {
	link    *link
	session grid.SessionID
	party   string // the current or last party ID
}

// OpenPartySocket logs a player in and opens a socket. Until ctx ends, the callback receives the op
// code of each party data message, and the session of each new leader.
func OpenPartySocket(
	ctx context.Context, crowd *Crowd, node int, id string,
	receive func(code int64, leader grid.SessionID),
) (*PartySocket, error) {
	coming, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	c := &PartySocket{}
	conn, err := crowd.Socket(coming, node, id, func(conn net.Conn) error {
		text, err := Read(conn) // the first push is the player's own status
		if err == nil {
			c.session, err = shown(text)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	c.link = newLink("", session{}, conn)
	go c.link.receive(ctx, func(e *envelope) {
		switch {
		case e.Data != nil:
			receive(e.Data.OpCode, 0)
		case e.Leader != nil:
			if leader, err := sessionOf(e.Leader.Presence); err == nil {
				receive(0, leader)
			}
		}
	})
	return c, nil
}

func shown(text []byte) (grid.SessionID, error) {
	var e envelope
	if err := json.Unmarshal(text, &e); err != nil || e.Shown == nil || len(e.Shown.Joins) == 0 {
		return 0, fmt.Errorf("want a status presence event, got %s: %w", text, err)
	}
	return sessionOf(e.Shown.Joins[0])
}

// sessionOf returns a presence's session ID, which is the second half of its session UUID.
func sessionOf(p presence) (grid.SessionID, error) {
	id, err := grid.ParseID(p.Session)
	return grid.SessionID(binary.BigEndian.Uint64(id[8:])), err
}

// Session returns the session of the socket.
func (c *PartySocket) Session() grid.SessionID { return c.session }

// Create creates an open party of the given size and returns its ID.
func (c *PartySocket) Create(ctx context.Context, size int) (party grid.ID, err error) {
	e, err := c.ask(ctx, "party_create", map[string]any{"open": true, "max_size": size})
	if err != nil {
		return party, err
	}
	if e.Party == nil || len(e.Party.ID) < idLength {
		return party, fault.New(fault.Internal, "unexpected reply to party_create: %+v", e)
	}
	c.party = e.Party.ID
	return grid.ParseID(c.party[:idLength])
}

const (
	idLength = len("00000000-0000-0000-0000-000000000000")
	anyNode  = ".node" // Nakama's party IDs end in a node name
)

// Join joins an open party.
func (c *PartySocket) Join(ctx context.Context, party grid.ID) error {
	c.party = party.String() + anyNode
	return c.do(ctx, "party_join", map[string]any{})
}

// Leave leaves the party. If the request fails, Leave closes the socket, which also removes the
// player from the party.
func (c *PartySocket) Leave(ctx context.Context) error {
	if err := c.do(ctx, "party_leave", map[string]any{}); err != nil {
		c.Close()
	}
	return nil
}

// Remove removes a member. Only the leader may do so.
func (c *PartySocket) Remove(ctx context.Context, session grid.SessionID) error {
	return c.do(ctx, "party_remove", map[string]any{"presence": presenceOf(session)})
}

// Promote makes a member the leader. Only the leader may do so.
func (c *PartySocket) Promote(ctx context.Context, session grid.SessionID) error {
	return c.do(ctx, "party_promote", map[string]any{"presence": presenceOf(session)})
}

func presenceOf(session grid.SessionID) map[string]any {
	var id grid.ID
	binary.BigEndian.PutUint64(id[8:], uint64(session))
	return map[string]any{"session_id": id.String()}
}

// Send sends an op code to the other members. Delivery is not confirmed.
func (c *PartySocket) Send(ctx context.Context, code int64) error {
	return c.do(ctx, "party_data_send", map[string]any{"op_code": fmt.Sprint(code)})
}

// Close closes the socket.
func (c *PartySocket) Close() { c.link.drop() }

// Lost reports whether the socket is closed.
func (c *PartySocket) Lost() bool { return c.link.isLost() }

func (c *PartySocket) do(ctx context.Context, name string, fields map[string]any) error {
	fields["party_id"] = c.party
	_, err := c.ask(ctx, name, fields)
	return err
}

func (c *PartySocket) ask(
	ctx context.Context, name string, fields map[string]any,
) (*envelope, error) {
	e, err := c.link.ask(ctx, name, fields)
	if err != nil || e.Error == nil {
		return e, err
	}
	code := fault.FailedPrecondition
	if strings.HasSuffix(e.Error.Message, "party not found") {
		code = fault.NotFound
	}
	return nil, fault.New(code, "%s: %s", name, e.Error.Message)
}
