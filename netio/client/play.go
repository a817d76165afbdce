package client

import (
	"context"
	"encoding/json"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/named"
)

// playTriesMax is how often Play asks for a seat, because a match can end, fill up or refuse the
// player before the join.
const playTriesMax = 5

// PlayOptions configures Client.Play.
type PlayOptions struct {
	// Players who give the same code get the same match, which nobody else can join. Case and
	// spaces do not count.
	Code string
	// Existing makes Play fail with the reason "match.unknown_code" unless a match has the code.
	Existing bool
	// NewCode creates a match with an unused code, which Match.Code then returns.
	NewCode bool
	// Options goes to the handler as the join's metadata, and as the parameters of a new match.
	Options map[string]string
}

// Play joins an open match of one of the game's handlers, or creates one. A player who has a seat
// gets that match again.
func (c *Client) Play(ctx context.Context, name string, o PlayOptions) (*Match, error) {
	return c.play(ctx, name, o, grid.ID{})
}

// Play is like Client.Play, but gets seats for all members in one match. They receive Seated.
func (p *Party) Play(ctx context.Context, name string, o PlayOptions) (*Match, error) {
	return p.client.play(ctx, name, o, p.id)
}

// SeatPlayers finds or creates a match, reserves seats in it, and returns its id. It does not join
// the match. A backend names the players in the request.
func (c *Client) SeatPlayers(ctx context.Context, r authoritative.PlayRequest) (grid.ID, error) {
	reply, err := c.ReserveSeats(ctx, r)
	return reply.ID, err
}

// ReserveSeats is like SeatPlayers, but also returns the match's code.
func (c *Client) ReserveSeats(
	ctx context.Context, r authoritative.PlayRequest,
) (authoritative.PlayReply, error) {
	return do(ctx, c, &authoritative.Play, &r)
}

// Code returns the code with which others join, in upper case, if Play or Watch has used one.
func (m *Match) Code() string { return m.code }

func (c *Client) play(
	ctx context.Context, name string, o PlayOptions, party grid.ID,
) (*Match, error) {
	r := authoritative.PlayRequest{Module: name, Code: o.Code, Party: party,
		Existing: o.Existing, NewCode: o.NewCode}
	if o.Options != nil {
		params, _ := json.Marshal(o.Options) // strings cannot fail
		r.Params = string(params)
	}
	for tries := 1; ; tries++ {
		seat, err := c.ReserveSeats(ctx, r)
		if err != nil {
			return nil, err
		}
		c.stopWatching(seat.ID)
		m, err := c.joinMatch(ctx,
			authoritative.JoinRequest{ID: seat.ID, Metadata: o.Options, Movable: true})
		if fault.CodeOf(err) == fault.AlreadyExists {
			m, err = c.awaitJoined(ctx, seat.ID)
		}
		if err == nil {
			m.code = seat.Code
			return m, nil
		}
		if !hasLostSeat(err) || tries == playTriesMax {
			return m, err
		}
	}
}

func hasLostSeat(err error) bool {
	e := fault.Of(err)
	return e.Code == fault.NotFound || e.Reason == "match.no_seat" || e.Reason == "match.finished"
}

// awaitJoined returns a match that another call has joined, or is joining.
func (c *Client) awaitJoined(ctx context.Context, id grid.ID) (*Match, error) {
	c.mu.Lock()
	s := c.mu.streams[string(match.Key(id))]
	c.mu.Unlock()
	if s == nil {
		return nil, fault.New(fault.NotFound, "the player has just left the match")
	}
	select {
	case <-s.entered:
		return &Match{Stream: s, id: id}, s.failure()
	case <-ctx.Done():
		return nil, fault.New(contextCode(ctx.Err()), "the match was not joined in time")
	}
}

// SendMessage sends a named message to the handler of an authoritative match, as Send does. A
// struct's fields are named by their msgpack tags, or else by their json tags.
func (m *Match) SendMessage(ctx context.Context, name string, value any) error {
	data, err := named.Encode(name, value)
	if err != nil {
		return fault.New(fault.InvalidArgument, "%v", err)
	}
	return m.Send(ctx, named.OpCode, data)
}

// Named returns the handler's named message, if the event is a DataReceived that holds one. A
// message with an Error is the handler's rejection of one that this player has sent.
func (e Event) Named() (_ named.Message, ok bool) {
	if e.Kind != DataReceived || e.Data.OpCode != named.OpCode || e.Data.Session != 0 {
		return named.Message{}, false
	}
	m, err := named.Parse(e.Data.Data)
	return m, err == nil
}
