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
	key, body := appendCommand(c, r.Party, 0, nil)
	out, err := s.Calls.Repeat(ctx, grid.SlotOf(key), KindTake, body)
	if err != nil {
		return reply, err
	}
	in := pack.NewCursor(out)
	return decodeJoinReply(&in)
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
	key, body := appendMemberCommand(c, r, nil)
	_, err = s.Calls.Command(ctx, grid.SlotOf(key), kind, body)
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
	ctx context.Context, _ *grid.Caller, q *directory.Search,
) (directory.Page, error) {
	return directory.Find(ctx, s.Calls, grid.StreamParty, q)
}

// prepare converts a Request to a command or query for the party's slot.
func prepare(c *grid.Caller, in *pack.Cursor, n int, out []byte) (key, body []byte, err error) {
	r, err := readRequest(in, n)
	if err == nil {
		err = c.CheckSession()
	}
	if err != nil {
		return nil, out, err
	}
	key, body = appendCommand(c, r.Party, 0, out)
	return key, body, nil
}

// prepareMember converts a MemberRequest to a command for the party's slot.
func prepareMember(
	c *grid.Caller, in *pack.Cursor, n int, out []byte,
) (key, body []byte, err error) {
	r, err := readMemberRequest(in, n)
	if err == nil {
		err = c.CheckSession()
	}
	if err != nil {
		return nil, out, err
	}
	key, body = appendMemberCommand(c, r, out)
	return key, body, nil
}

func appendMemberCommand(c *grid.Caller, r *MemberRequest, b []byte) (key, body []byte) {
	key, body = appendCommand(c, r.Party, 1, b)
	return key, grid.AppendSession(body, r.Session)
}

// prepareSettings converts a SettingsRequest to a command for the party's slot.
func prepareSettings(
	c *grid.Caller, in *pack.Cursor, n int, out []byte,
) (key, body []byte, err error) {
	r, err := readSettingsRequest(in, n)
	if err == nil {
		err = c.CheckSession()
	}
	if err != nil {
		return nil, out, err
	}
	key, body = appendCommand(c, r.Party, settingsFields, out)
	return key, r.Settings.append(body), nil
}

// command identifies the party and the caller at the start of every party command and query.
// Encoding: [key, the caller's session, user, gateway, connection number and names (or nil),
// server, streams]. Settings or a target session may follow.
type command struct {
	key     []byte // the party's stream key; aliases the input
	by      member // the caller; the names alias the input
	server  bool   // the caller is a backend, which has the leader's permissions
	streams int    // maximum number of streams per session
}

const commandFields = 8

// appendCommand appends the header that identifies a command's party and caller. The more argument
// is the number of fields that will follow the header.
func appendCommand(c *grid.Caller, party grid.ID, more int, b []byte) (key, body []byte) {
	b = pack.AppendBytes(pack.AppendArray(b, commandFields+more), []byte(Key(party)))
	key = b[len(b)-1-len(party):]
	by := member{c.User, c.Address, c.Names}
	b = pack.AppendBool(by.append(b), c.Server)
	return key, pack.AppendUint(b, uint64(session.StreamsOf(c.Limits)))
}

// decode reads a command's party and caller from an array of n fields. The more argument is the
// number of fields that must follow them.
func (r *command) decode(in *pack.Cursor, n, more int) (err error) {
	if err = grid.CheckFields(n, commandFields+more); err != nil {
		return err
	}
	if r.key, err = readKey(in); err != nil {
		return err
	}
	if r.by, err = readStoredMember(in); err != nil {
		return err
	}
	r.server = in.Bool()
	r.streams = int(min(in.Uint(), session.StreamsMax))
	return in.Err()
}

// member is the stored form of a party member or join request. It is immutable.
type member struct {
	user  grid.ID
	at    grid.Address // destination for pushes
	names grid.Names
}

// memberFields is the number of fields in an encoded member.
const memberFields = 5

func (m *member) append(b []byte) []byte {
	b = pack.AppendBytes(grid.AppendSession(b, m.at.Session), m.user[:])
	b = pack.AppendUint(pack.AppendUint(b, uint64(m.at.Origin)), m.at.Conn)
	if m.names.Fields() == 0 {
		return pack.AppendNil(b)
	}
	return m.names.Append(b)
}

// readStoredMember decodes a member from a command or snapshot. The username and display name alias
// the input.
func readStoredMember(in *pack.Cursor) (m member, err error) {
	if m.at.Session, err = grid.ReadSession(in); err != nil {
		return m, err
	}
	if m.user, err = grid.ReadUser(in); err != nil {
		return m, err
	}
	m.at.Origin, m.at.Conn = grid.Origin(in.Uint()), in.Uint()
	if !in.Nil() {
		m.names = grid.ReadNames(in)
	}
	return m, cmp.Or(in.Err(), m.names.Check())
}

// public returns the member's public fields.
func (m *member) public() Member { return Member{m.at.Session, m.user, m.names} }
