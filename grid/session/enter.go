package session

import (
	"context"
	"math"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
)

// Entering a closed stream (one that requires permission) takes two steps: the permission check,
// then the join command. A session.leave that revokes access could happen between the two. To
// detect this, the user's slot counts how often each session was removed from such streams, and
// rejects the join if the count has changed since the check began.

// entersMax is the maximum number of attempts to enter a stream. An attempt is retried if the
// session is removed from a stream during the permission check.
const entersMax = 5

var errRemoved = &fault.Error{Code: fault.Aborted, Retry: 1,
	Message: "the session was taken off a stream meanwhile: ask again"}

// enterHandler implements presence.enter, which can also join streams that require permission.
type enterHandler struct {
	grid.Services
	admit func(party grid.ID) error // replaces Services.Admit, unless it is nil
}

// EnterIf puts the caller's session on a restricted stream, provided that the admit callback
// returns nil. The callback replaces the usual permission check and may be called more than once.
func EnterIf(
	ctx context.Context, s grid.Services, c *grid.Caller, key []byte, admit func() error,
) error {
	return EnterWithParty(ctx, s, c, &TrackRequest{Key: string(key)},
		func(grid.ID) error { return admit() })
}

// EnterWithParty is like EnterIf, and gives admit the party that the session has joined last, or
// zero.
func EnterWithParty(
	ctx context.Context, s grid.Services, c *grid.Caller, r *TrackRequest,
	admit func(party grid.ID) error,
) error {
	_, err := enterHandler{s, admit}.enter(ctx, c, r)
	return err
}

// enter checks that the caller may join a stream, and then puts the caller's session on it.
func (d enterHandler) enter(
	ctx context.Context, c *grid.Caller, r *TrackRequest,
) (reply TrackReply, err error) {
	if err := c.CheckSession(); err != nil {
		return reply, err
	}
	if err := checkTrack(c, []byte(r.Key), []byte(r.Status), r.Hidden); err != nil {
		return reply, err
	}
	slot := grid.SlotOf(c.User[:])
	for range entersMax {
		before, err := call.Reply[removalsReply](d.Calls.Query(ctx, slot, KindRemovals,
			appendRemovalsQuery(nil, removalsQuery{c.User, c.Session})))
		if err != nil {
			return reply, err
		}
		if d.admit != nil {
			var party grid.ID
			copy(party[:], before.party)
			err = d.admit(party)
		} else {
			err = d.Admit(ctx, c, []byte(r.Key))
		}
		if err != nil {
			return reply, err
		}
		err = d.join(ctx, c, r, before.count)
		if err == nil && d.Entered != nil {
			d.Entered(ctx, c, []byte(r.Key))
		}
		if fault.CodeOf(err) != fault.Aborted {
			return TrackReply{r.Key}, err
		}
	}
	return reply, errRemoved
}

// join puts an admitted session on the stream, unless its count of removals has changed.
func (d enterHandler) join(
	ctx context.Context, c *grid.Caller, r *TrackRequest, removals uint64,
) error {
	key := []byte(r.Key)
	body := joinBody{leaveBody{c.User, c.Session, key}, []byte(r.Status), r.Hidden,
		StreamsOf(c.Limits), true, removals}
	send := func() error {
		_, err := d.Calls.Repeat(ctx, grid.SlotOf(c.User[:]), KindJoin, appendJoinBody(nil, body))
		return err
	}
	if d.HoldSeat == nil {
		return send()
	}
	return d.HoldSeat(ctx, c, key, send)
}

//codec:generate command
type removalsQuery struct {
	user    grid.ID `codec:"user"`
	session grid.SessionID
}

//codec:generate reply
type removalsReply struct {
	count uint64
	party string `codec:"omitempty"` // the bytes of its id
}

func (s *Sessions) queryRemovals(q removalsQuery) (removalsReply, error) {
	e, ok := s.find(&q.user, q.session)
	if !ok {
		return removalsReply{}, errNotBound
	}
	reply := removalsReply{count: uint64(e.removals)}
	for key := range e.streams.all {
		if grid.StreamKind(key[0]) == grid.StreamParty {
			reply.party = string(key[1:])
		}
	}
	return reply, nil
}

// countRemoval records an attempt to remove the session from a stream that requires permission.
func (s *Sessions) countRemoval(e entry) entry {
	e.removals = min(e.removals, math.MaxUint32-1) + 1
	s.put(e)
	return e
}

func readEnter(in *pack.Cursor, n int) (*TrackRequest, error) {
	if err := grid.CheckFields(n, 1); err != nil {
		return nil, err
	}
	r := new(TrackRequest)
	var err error
	if r.Key, err = grid.ReadStreamKey(in); err != nil || n == 1 {
		return r, err
	}
	status, hidden, err := presence.ReadStatus(in)
	r.Status, r.Hidden = string(status), hidden
	return r, err
}
