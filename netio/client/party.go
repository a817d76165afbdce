package client

import (
	"context"
	"crypto/rand"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/wire"
)

// Party is a party that the session has joined. Next returns party events, such as membership
// changes and join requests. Once the session is no longer a member, Next returns an error. After a
// reconnect, the player is still a member only if the session was resumed.
type Party struct {
	*Stream
	id grid.ID
}

var errPartyLost = session.Expired.Err()

// ID returns the id by which others join the party.
func (p *Party) ID() grid.ID { return p.id }

// CreateParty creates a party led by this session and waits until the session has joined it.
func (c *Client) CreateParty(ctx context.Context, s party.Settings) (*Party, error) {
	var id grid.ID
	_, _ = rand.Read(id[:]) // never fails
	return c.enterParty(ctx, id,
		c.request(&party.Create.Op, &party.SettingsRequest{Party: id, Settings: s}))
}

// JoinParty joins a party and waits until the session is a member. For a closed party, it waits
// until the leader accepts the request or ctx ends.
func (c *Client) JoinParty(ctx context.Context, id grid.ID) (*Party, error) {
	return c.enterParty(ctx, id, c.request(&party.Join.Op, &party.Request{Party: id}))
}

// enterParty sends a create or join request, and waits until the session is a member.
func (c *Client) enterParty(ctx context.Context, id grid.ID, k *call) (*Party, error) {
	p := &Party{id: id, Stream: &Stream{key: party.Key(id), party: true}}
	err := c.beginJoin(ctx, p.Stream)
	if err == nil {
		err = p.sendJoin(ctx, k)
	}
	if err != nil {
		return nil, err
	}
	wait := enterEvery
	if p.restored {
		wait = enterEvery / 10 // a session that is still a member gets no push
	}
	for ; err == nil; wait = enterEvery {
		select {
		case <-p.entered:
			return p, p.failure()
		case <-time.After(wait):
			// poll, in case the join push was lost
			switch _, lost := p.Get(ctx); fault.CodeOf(lost) {
			case fault.OK:
				p.arrived()
			case fault.NotFound:
				c.removeStream(p.Stream, lost)
			}
		case <-ctx.Done():
			err = fault.New(contextCode(ctx.Err()),
				"the party was not joined before the call's context ended")
		}
	}
	c.abandonStream(p.Stream, err)
	return nil, err
}

// arrived records that the session has joined the party.
func (s *Stream) arrived() {
	s.client.mu.Lock()
	defer s.client.mu.Unlock()
	s.markJoined()
}

// Leave leaves the party. If the session is the leader, the longest-standing member takes over.
func (p *Party) Leave(ctx context.Context) error { return p.Stream.Leave(ctx) }

// Get returns the party's current state.
func (p *Party) Get(ctx context.Context) (party.Party, error) {
	return do(ctx, p.client, &party.Get, &party.Request{Party: p.id})
}

// Send sends data to the given sessions, or to all other members if none are given. See Match.Send.
func (p *Party) Send(ctx context.Context, code int64, data []byte, to ...grid.SessionID) error {
	return (&Match{Stream: p.Stream, id: p.id}).Send(ctx, code, data, to...)
}

// SendTo is like Send, but an empty or nil list reaches nobody.
func (p *Party) SendTo(ctx context.Context, to []grid.SessionID, code int64, data []byte) error {
	return (&Match{Stream: p.Stream, id: p.id}).SendTo(ctx, to, code, data)
}

// Accept approves a join request. Only the leader may call it.
func (p *Party) Accept(ctx context.Context, session grid.SessionID) error {
	return exec(ctx, p.client, &party.Accept, &party.MemberRequest{Party: p.id, Session: session})
}

// Remove removes a member or declines a join request. Only the leader may call it.
func (p *Party) Remove(ctx context.Context, session grid.SessionID) error {
	return exec(ctx, p.client, &party.Remove, &party.MemberRequest{Party: p.id, Session: session})
}

// Promote makes another member the leader. Only the leader may call it.
func (p *Party) Promote(ctx context.Context, session grid.SessionID) error {
	return exec(ctx, p.client, &party.Promote, &party.MemberRequest{Party: p.id, Session: session})
}

// Update changes the party's settings, except its size. Only the leader may call it.
func (p *Party) Update(ctx context.Context, s party.Settings) error {
	return exec(ctx, p.client, &party.Update, &party.SettingsRequest{Party: p.id, Settings: s})
}

// End disbands the party. Only the leader may call it.
func (p *Party) End(ctx context.Context) error {
	return exec(ctx, p.client, &party.Close, &party.Request{Party: p.id})
}

// onParty handles a push about a party. The caller holds mu.
func (s *Stream) onParty(f wire.Frame) {
	in := pack.NewCursor(f.Body)
	switch f.Kind {
	case party.KindJoined:
		p, err := party.Decode(&in)
		if err != nil || !s.on {
			return // while joining, drop the update; Party.Get returns the current state
		}
		s.enqueue(Event{Kind: PartyUpdated, Settings: p.Settings})
		for _, m := range p.Members {
			if m.Session == p.Leader {
				s.enqueue(Event{Kind: LeaderChanged, Member: m})
			}
		}
	case party.KindUpdated:
		if e, err := party.DecodeUpdatedEvent(&in); err == nil {
			s.enqueue(Event{Kind: PartyUpdated, Settings: e.Settings})
		}
	case party.KindLed, party.KindAsked:
		if e, err := party.DecodeMemberEvent(&in); err == nil {
			kind := LeaderChanged
			if f.Kind == party.KindAsked {
				kind = JoinAsked
			}
			s.enqueue(Event{Kind: kind, Member: e.Member})
		}
	case matchmaker.KindQueued:
		if q, err := matchmaker.DecodeQueued(&in); err == nil {
			s.enqueue(Event{Kind: TicketAdded, Ticket: q.Ticket})
		}
	case authoritative.KindSeated:
		if e, err := authoritative.DecodeSeatedEvent(&in); err == nil {
			s.enqueue(Event{Kind: Seated, Seats: e})
		}
	case party.KindEnded:
		if e, err := party.DecodeEndedEvent(&in); err == nil {
			s.client.removeStreamLocked(s, whyEnded(e.Why))
		}
	}
}

func whyEnded(why party.Why) error {
	e := *session.PartyEnded.Err()
	switch why {
	case party.Declined:
		return session.PartyDeclined.Err()
	case party.Removed:
		e = *session.PartyRemoved.Err()
	}
	e.Code = fault.Cancelled
	return &e
}

// Parties returns a page of visible parties, sorted by id. An entry's size is its member limit.
func (c *Client) Parties(ctx context.Context, s directory.Search) (directory.Page, error) {
	return do(ctx, c, &party.List, &s)
}
