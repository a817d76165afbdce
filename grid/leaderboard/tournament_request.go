package leaderboard

import (
	"cmp"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// The write operations on tournaments. Ordinary boards reject them.
var (
	Join = grid.Operation[*JoinRequest, JoinReply]{
		Kind: KindJoin, Name: "tournament.join", Write: true, Since: 2,
		Decode: decodeJoinReply}
	// Attempt writes a score to a tournament with Nakama's semantics. Each accepted write uses one
	// attempt, even if the score does not improve.
	Attempt = grid.Operation[*WriteRequest, WriteReply]{
		Kind: KindAttempt, Name: "tournament.write", Write: true, Since: 2,
		Decode: DecodeWriteReply}
	AddAttempts = grid.Operation[*AttemptsRequest, AttemptsReply]{
		Kind: KindAddAttempts, Name: "tournament.add_attempts", Write: true, Since: 2,
		ServerOnly: true,
		Decode:     decodeAttemptsReply}
	// Withdraw removes a record from a tournament. If attempts are limited, players cannot remove
	// their record once they have used an attempt.
	Withdraw = grid.Operation[*RemoveRequest, RemoveReply]{
		Kind: KindWithdraw, Name: "tournament.remove", Write: true, Since: 2,
		Frees:  true,
		Decode: DecodeRemoveReply}
)

// JoinRequest joins a tournament's current round, or its first round if it has not started. It
// creates a record without a score, which ranks last. It has no effect unless the tournament
// requires joining.
//
//codec:generate request
type JoinRequest struct {
	Board string `nakama:"tournament_id" audit:"target" sdk:"required"`
	// defaults to the caller; only a backend may name another
	Owner      grid.ID       `codec:"nil"`
	grid.Names `codec:"nil"` // the owner's names; see WriteRequest
}

// JoinReply is the reply to a JoinRequest.
//
//codec:generate reply
type JoinReply struct {
	Joined bool // false if the owner already had a record, or joining is not required
}

// AttemptsRequest grants an owner extra attempts in a tournament's current round. The owner must
// have a record. It requires the server key.
//
//codec:generate request
type AttemptsRequest struct {
	Board string  `audit:"target"`
	Owner grid.ID `codec:"nil"`
	Count int64   // attempts to add; a negative count removes attempts
}

// AttemptsReply is the reply to an AttemptsRequest.
//
//codec:generate reply
type AttemptsReply struct {
	Added bool // false if the owner has no record, or attempts are unlimited
}

// JoinRequest and AttemptsRequest are encoded as WriteRequest commands, to reuse the handling of
// stripes, owner names and shadow bans.

func (e *routes) prepareJoin(
	c *grid.Caller, in *pack.Cursor, n int, out []byte,
) (key, body []byte, err error) {
	if key, err = refuseStripeKey(boardName(in, n, 3)); err != nil {
		return nil, out, err
	}
	r := WriteRequest{Board: pack.View(key)}
	if r.Owner, err = ownerOrCaller(in); err != nil {
		return nil, out, err
	}
	if !in.Nil() {
		r.Names = grid.ReadNames(in)
	}
	if err = cmp.Or(in.Err(), r.Names.Check()); err != nil {
		return nil, out, err
	}
	return e.routeWrite(c, &r, key, out)
}

func (e *routes) prepareAttempts(
	c *grid.Caller, in *pack.Cursor, n int, out []byte,
) (key, body []byte, err error) {
	if key, err = refuseStripeKey(boardName(in, n, 3)); err != nil {
		return nil, out, err
	}
	r := WriteRequest{Board: pack.View(key)}
	if in.Nil() {
		return nil, out, fault.New(fault.InvalidArgument, "name the owner who gets the attempts")
	}
	if err = readOwner(in, &r.Owner); err != nil {
		return nil, out, err
	}
	if r.Score = max(in.Int(), -AttemptsMax); in.Err() != nil {
		return nil, out, in.Err()
	}
	return e.route(&r, &r.Owner, sender{server: c.Server}, key, out)
}
