package matchmaker

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/party"
)

// PartyRequest adds one ticket for all members of a party. It is encoded as the fields of the
// ticket, followed by Party and, if true, NeverAlone.
//
//codec:generate request
type PartyRequest struct {
	Ticket `codec:"inline"`
	Party  grid.ID
	// NeverAlone prevents a party that has Max members from being matched on its own. Its ticket
	// keeps waiting instead, as in Nakama.
	NeverAlone bool `codec:"omitempty"`
}

// neverAlone marks the ticket of a full party that must not be matched on its own
// (PartyRequest.NeverAlone). It replaces the ticket's properties, which are not needed because no
// other ticket fits into the match. Using a marker instead of a new field keeps the stored format
// unchanged.
const neverAlone = `{"throng.never_alone":1}`

// TicketRequest identifies one of the caller's tickets.
//
//codec:generate request read=.read
type TicketRequest struct {
	Ticket grid.ID `codec:"id"`
}

// Request is the empty request of Get and GetStats.
//
//codec:generate request
type Request struct{}

func readID(in *pack.Cursor) (grid.ID, error) {
	b := in.Bytes()
	if err := in.Err(); err != nil {
		return grid.ID{}, err
	}
	if len(b) != len(grid.ID{}) {
		return grid.ID{}, invalid("an id of %d bytes: use %d", len(b), len(grid.ID{}))
	}
	return grid.ID(b), nil
}

// readTicket decodes and validates the ticket at the start of a request. The request has n fields
// and must have at least want. The ticket's strings alias the request until Ticket.copyStrings is
// called.
func readTicket(in *pack.Cursor, n, want int) (t Ticket, err error) {
	if err = grid.CheckFields(n, want); err == nil {
		err = t.read(in, n)
	}
	if err != nil {
		return t, err
	}
	return t, t.checkTexts()
}

// adder serves the request that adds a party's ticket.
type adder struct{ *grid.Services }

func prepareAdd(c *grid.Caller, in *pack.Cursor, n int, out []byte) (key, body []byte, err error) {
	t, err := readTicket(in, n, ticketFields)
	if err == nil {
		err = cmp.Or(c.Limits.CheckMetadata(len(t.Properties)), c.CheckSession(),
			t.checkOperators(c))
	}
	if err != nil {
		return nil, out, err
	}
	e := entry{Ticket: t, members: []Member{
		{Session: c.Session, User: c.User, Names: c.Names}}}
	return []byte(homeKey), e.appendCommand(out, c), nil
}

// appendCommand appends the command that adds a ticket, with the node's settings applied.
func (e *entry) appendCommand(b []byte, by *grid.Caller) []byte {
	c := addCommand{origin: by.Origin, conn: by.Conn, entry: e}
	if most := by.Limits.Of(grid.TicketsBound); most != TicketsPerPlayerMax {
		c.most = most
	}
	if wait := time.Duration(by.Limits.Of(grid.PatienceBound)); wait != PatienceDefault {
		e.Patience = cmp.Or(e.Patience, wait)
	}
	return appendAddCommand(b, c)
}

func readPartyRequest(in *pack.Cursor, n int) (r *PartyRequest, err error) {
	r = new(PartyRequest)
	if r.Ticket, err = readTicket(in, n, r.Fields()); err == nil {
		r.copyStrings()
		r.Party, err = readID(in)
	}
	if err == nil && n > r.Fields() {
		r.NeverAlone, err = in.Bool(), in.Err()
	}
	return r, err
}

// putsMax is the maximum number of attempts to add a party's ticket.
const putsMax = 4

// addParty adds a ticket for a party's current members. If the members change in the meantime, the
// party's slot cancels the ticket. A retry with the same ticket id has no effect while the ticket
// is waiting or its match is unconfirmed. Any later retry adds a new ticket.
func (s adder) addParty(
	ctx context.Context, c *grid.Caller, r *PartyRequest,
) (_ struct{}, _ error) {
	if err := r.checkOperators(c); err != nil {
		return struct{}{}, err
	}
	return struct{}{}, s.retryWhileMatched(ctx, func() error { return s.put(ctx, c, r) })
}

// retryWhileMatched briefly retries f while a player has an unconfirmed match. Confirmations are
// delayed for batching, so a party leader's next ticket can arrive before the other members'
// confirmations.
func (s adder) retryWhileMatched(ctx context.Context, f func() error) error {
	for tries := 1; ; tries++ {
		err := f()
		if !errors.Is(err, errMatched) || tries == putsMax ||
			s.Clock == nil || clock.Sleep(ctx, s.Clock, grid.LingerTime) != nil {
			return err
		}
	}
}

func (s adder) put(ctx context.Context, c *grid.Caller, r *PartyRequest) error {
	if err := cmp.Or(c.Limits.CheckMetadata(len(r.Properties)), c.CheckSession()); err != nil {
		return err
	}
	backend := grid.Caller{User: c.User, Server: true, Address: c.Address}
	p, err := call.Do(ctx, s.Calls, backend, party.Get, &party.Request{Party: r.Party})
	if err != nil {
		return err
	}
	if p.Leader != c.Session {
		return fault.New(fault.PermissionDenied, "only the party's leader may do that")
	}
	e := entry{Ticket: r.Ticket, party: r.Party, members: []Member{
		{Session: c.Session, User: c.User, Names: c.Names}}}
	for _, m := range p.Members {
		if m.Session != c.Session && !slices.Contains(p.LeftOut, m.Session) {
			e.members = append(e.members, m)
		}
	}
	if r.NeverAlone && len(e.members) == e.Max {
		e.Properties = neverAlone
	} else if e.Properties == neverAlone {
		e.Properties += " " // the game's own property: the same JSON, but not the marker
	}
	_, err = s.Calls.Command(ctx, Home(), kindPut, e.appendCommand(nil, c))
	return err
}

// prepareTicket converts a request to remove or confirm a ticket into a command for the pool.
func prepareTicket(
	c *grid.Caller, in *pack.Cursor, n int, out []byte,
) (key, body []byte, err error) {
	var r TicketRequest
	if err := r.read(in, n); err != nil {
		return nil, out, err
	}
	return prepareOwn(c, r.Ticket, out)
}

func prepareGet(c *grid.Caller, _ *pack.Cursor, _ int, out []byte) (key, body []byte, err error) {
	return prepareOwn(c, grid.ID{}, out)
}

func prepareOwn(c *grid.Caller, ticket grid.ID, out []byte) (key, body []byte, err error) {
	if err := c.CheckSession(); err != nil {
		return nil, out, err
	}
	return []byte(homeKey), appendOwnTicket(out, ownTicket{c.User, c.Session, ticket}), nil
}

// ownTicket identifies a caller and one of the caller's tickets. It is the body that Remove,
// Confirm and Get send to the pool. Get leaves the ticket id zero.
//
//codec:generate command
type ownTicket struct {
	user    grid.ID `codec:"user"`
	session grid.SessionID
	id      grid.ID `codec:"id"`
}

func prepareStats(_ *grid.Caller, _ *pack.Cursor, _ int, out []byte) (key, body []byte, err error) {
	return []byte(homeKey), pack.AppendArray(out, 0), nil
}
