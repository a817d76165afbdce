package party

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/internal/query"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
)

// service serves the operations that need more than one command or query.
type service struct{ grid.Services }

// join adds a player to a party or creates a join request. It fails if the player blocks, or is
// blocked by, a member. It is idempotent.
func (s service) join(
	ctx context.Context, c *grid.Caller, r *Request,
) (reply JoinReply, err error) {
	p, err := s.get(ctx, c, r.Party)
	for err == nil && s.Clock != nil && s.isLeaving(ctx, c.User, &p) {
		if err = clock.Sleep(ctx, s.Clock, leavePoll); err == nil {
			p, err = s.get(ctx, c, r.Party)
		}
	}
	if err == nil {
		err = s.mayMeet(ctx, c.User, &p)
	}
	if err != nil {
		return reply, err
	}
	take := commandOf(c, r.Party)
	return call.Reply[JoinReply](
		s.Calls.Repeat(ctx, grid.SlotOf(take.key), KindTake, appendCommand(nil, take)))
}

// leavePoll is the polling interval while a reconnected player waits for the previous session to
// leave the party.
const leavePoll = 25 * time.Millisecond

// isLeaving reports whether the party is full, and an ended session of the given user still
// occupies a place in it.
func (s service) isLeaving(ctx context.Context, user grid.ID, p *Party) bool {
	return len(p.Members) >= p.Size && slices.ContainsFunc(p.Members, func(m Member) (ended bool) {
		if m.User == user {
			ended, _ = session.HasEnded(ctx, s.Calls, user, m.Session)
		}
		return ended
	})
}

// accept approves a join request. It checks for blocked players again, because members and blocks
// may have changed since the request. If it finds a block, it declines the request without
// revealing the reason to the leader.
func (s service) accept(
	ctx context.Context, c *grid.Caller, r *MemberRequest,
) (_ struct{}, _ error) {
	p, err := s.get(ctx, c, r.Party)
	asks := slices.IndexFunc(p.Requests, func(m Member) bool { return m.Session == r.Session })
	if asks >= 0 {
		err = s.mayMeet(ctx, p.Requests[asks].User, &p)
	}
	kind, refusal := KindLetIn, error(nil)
	if err == friend.ErrApart {
		kind, refusal = KindRemove, errNoRequest
	} else if err != nil {
		return struct{}{}, err
	}
	decision := memberCommand{commandOf(c, r.Party), r.Session}
	_, err = s.Calls.Command(ctx, grid.SlotOf(decision.key), kind,
		appendMemberCommand(nil, decision))
	return struct{}{}, cmp.Or(err, refusal)
}

// get returns a party with its join requests, bypassing the caller's permissions.
func (s service) get(ctx context.Context, c *grid.Caller, id grid.ID) (Party, error) {
	backend := grid.Caller{User: c.User, Server: true, Address: c.Address}
	return call.Do(ctx, s.Calls, backend, Get, &Request{id})
}

func (s service) mayMeet(ctx context.Context, who grid.ID, p *Party) error {
	there := make([]grid.ID, len(p.Members))
	for i, m := range p.Members {
		there[i] = m.User
	}
	return friend.MayJoinWith(ctx, &s.Services, who, []byte(Key(p.ID)), there)
}

func (s service) list(
	ctx context.Context, c *grid.Caller, q *directory.Search,
) (directory.Page, error) {
	if err := query.CheckOperators(c, q.Query); err != nil {
		return directory.Page{}, err
	}
	return directory.Find(ctx, s.Calls, grid.StreamParty, q)
}

// readRequest adapts a request's generated decoder to Operation.ServedBy.
func readRequest[T interface{ Codec() pack.Codec[T] }](in *pack.Cursor, n int) (_ *T, err error) {
	var r T
	r, err = r.Codec().Read(in, n)
	return &r, err
}

func prepare(c *grid.Caller, r Request) (command, error) {
	return commandOf(c, r.Party), c.CheckSession()
}

func prepareMember(c *grid.Caller, r MemberRequest) (memberCommand, error) {
	return memberCommand{commandOf(c, r.Party), r.Session}, c.CheckSession()
}

func prepareSettings(c *grid.Caller, r SettingsRequest) (settingsCommand, error) {
	return settingsCommand{commandOf(c, r.Party), r.Settings}, c.CheckSession()
}

// command identifies the party and the caller at the start of every party command and query.
// Decoded values alias the body.
//
//codec:generate command
type command struct {
	key     []byte `codec:"rawKey"` // the party's stream key
	by      member `codec:"inline"` // the caller
	server  bool   // the caller is a backend, which has the leader's permissions
	streams int    `codec:"uint=session.StreamsMax"` // maximum number of streams per session
}

func commandOf(c *grid.Caller, party grid.ID) command {
	return command{grid.AppendKey(make([]byte, 0, 1+len(party)), grid.StreamParty, party[:]),
		member{c.User, c.Address, c.Names}, c.Server, session.StreamsOf(c.Limits)}
}

// memberCommand accepts, removes or promotes a session.
//
//codec:generate command
type memberCommand struct {
	command `codec:"inline"`
	target  grid.SessionID
}

// settingsCommand creates or updates a party.
//
//codec:generate command
type settingsCommand struct {
	command `codec:"inline"`
	to      Settings `codec:"inline"`
}

// member is the stored form of a party member or join request. It is immutable.
//
//codec:generate append=appendStoredMember decode=decodeStoredMember order=Session,user
type member struct {
	user  grid.ID      `codec:"user"`
	at    grid.Address `codec:"inline"` // destination for pushes
	names grid.Names   `codec:"nil,view"`
}

func (m *member) validate() error { return m.names.Check() }

// public returns the member's public fields.
func (m *member) public() Member { return Member{m.at.Session, m.user, m.names} }
