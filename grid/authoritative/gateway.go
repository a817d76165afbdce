package authoritative

import (
	"context"
	"errors"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative/roster"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/rate"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
)

// gateway serves requests on the caller's node by forwarding them to the match's host.
type gateway struct {
	grid.Services
	creations     *rate.Buckets // limits the matches that each user creates through Play
	creationLimit *rate.Limit
}

func newGateway(s grid.Services) gateway {
	return gateway{Services: s, creations: new(rate.Buckets),
		creationLimit: new(rate.Every(createInterval, createBurstMax, ""))}
}

// pause sleeps for d, and reports whether the caller may retry.
func (g gateway) pause(ctx context.Context, d time.Duration) bool {
	return g.Clock != nil && clock.Sleep(ctx, g.Clock, d) == nil && ctx.Err() == nil
}

var (
	errNoHosts  = fault.New(fault.FailedPrecondition, "authoritative matches are not enabled")
	errRejected = fault.New(fault.PermissionDenied, "Match join rejected")
)

func (g gateway) create(
	ctx context.Context, c *grid.Caller, r *CreateRequest,
) (CreateReply, error) {
	if g.Matches == nil {
		return CreateReply{}, errNoHosts
	}
	if err := c.Limits.CheckData(len(r.Params)); err != nil {
		return CreateReply{}, err
	}
	if request := grid.StepRequest(ctx); request.Seq != 0 {
		return g.createOnce(ctx, r, request)
	}
	for {
		id := g.Matches.Place(ctx, r.Module)
		earlier, err := g.Matches.Ask(ctx, id, r.Append(newMessage(askCreate, id, r.Fields())))
		copy(id[:], earlier) // empty, except for createdEarlier
		needsNewID := errors.Is(err, errStartLost)
		if !needsNewID || ctx.Err() != nil {
			return CreateReply{id}, err
		}
	}
}

// join serves a JoinRequest. It replies as soon as the user's slot has added the session to the
// match's stream, which is one commit before the handler sees the join. The client therefore
// receives the reply before any message from the handler, as Nakama clients expect. Only Throng's
// SDKs may get the reply later; see joins.attempt.
func (g gateway) join(ctx context.Context, c *grid.Caller, r *JoinRequest) (JoinReply, error) {
	var reply JoinReply
	if g.Matches == nil {
		return reply, errNotFound
	}
	who := Applicant{Player: playerOf(c), Metadata: r.Metadata, paced: r.Paced, movable: r.Movable}
	if c.Peer != nil {
		who.Peer = *c.Peer
	}
	var accepted, mustAwait bool
	err := g.enter(ctx, c, r.ID, roster.Player, func(party grid.ID) error {
		who.party = party
		answer, err := g.Matches.Ask(ctx, r.ID, who.attempt(r.ID))
		if in := pack.NewCursor(answer); err == nil {
			accepted = true
			reply, err = decodeJoinReply(&in)
			mustAwait = in.Offset() < len(answer) && in.Bool()
		}
		return err
	})
	// The handler accepted the session, but the session failed to join. Notify the match, or other
	// join attempts would wait for this session until the seatHeldMax timeout.
	if accepted && err != nil {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), readTimeout)
		defer cancel()
		_, _ = g.Matches.Ask(ctx, r.ID,
			grid.AppendSession(newMessage(askWithdraw, r.ID, 1), c.Session))
	}
	if err == nil && mustAwait {
		err = g.awaitJoin(ctx, c, r.ID)
	}
	return reply, err
}

// enter puts the caller's session on a match's stream, if no block prevents that and admit
// succeeds. admit gets the session's party.
func (g gateway) enter(
	ctx context.Context, c *grid.Caller, id grid.ID, role roster.Role,
	admit func(party grid.ID) error,
) error {
	key := match.Key(id)
	r := session.TrackRequest{Key: string(key), Hidden: role == roster.Spectator}
	return session.EnterWithParty(ctx, g.Services, c, &r, func(party grid.ID) error {
		err := friend.MayJoin(ctx, &g.Services, c, key)
		if fault.CodeOf(err) == fault.PermissionDenied {
			return errRejected // do not reveal that a player has blocked the caller
		} else if err != nil {
			return err
		}
		return admit(party)
	})
}

// awaitJoin returns an error if the handler could not add a session, or has not tried in time,
// because it waits for the database. Other failures do not count, because the session is on the
// stream by now, and a push reports its removal.
func (g gateway) awaitJoin(ctx context.Context, c *grid.Caller, id grid.ID) error {
	_, err := g.Matches.Ask(ctx, id, grid.AppendSession(newMessage(askJoined, id, 1), c.Session))
	if fault.CodeOf(err) == fault.NotFound { // the failure may have ended the match
		err = g.awaitEnding(ctx, c, id)
	}
	if errors.Is(err, errJoinFailed) {
		return err
	}
	if err != nil && ctx.Err() != nil {
		return errNoAnswer
	}
	return nil
}

// awaitEnding waits until a session has been removed from a match, and returns the reason.
func (g gateway) awaitEnding(ctx context.Context, c *grid.Caller, id grid.ID) error {
	ctx, cancel := context.WithTimeout(ctx, seatHeldMax)
	defer cancel()
	r := &session.EndingRequest{Key: string(match.Key(id)), Session: c.Session}
	for {
		why, err := call.Do(ctx, g.Calls, *c, session.GetEnding, r)
		if err == nil {
			return &fault.Error{Code: why.Code, Reason: why.Reason, Message: why.Message}
		}
		if !g.pause(ctx, retryDelay) {
			return err
		}
	}
}

func playerOf(c *grid.Caller) Player {
	return Player{Session: c.Session, User: c.User, Username: c.Username}
}
