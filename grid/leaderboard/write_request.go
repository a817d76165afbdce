package leaderboard

import (
	"math"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// WriteRequest writes a score as Nakama counts it, and is answered with the record: [board, owner
// or nil, score, subscore, metadata or nil, operator or nil, names or nil]. It differs from a
// SubmitRequest in this:
//
//   - Of the best, score and subscore count each for itself: either is the better of both.
//   - Decr begins at 0, and does not go below.
//   - Where scores and subscores are equal, owners decide: the higher id first where high scores
//     are, else the lower one. They rank behind those that were submitted.
//   - The record says who its owner is, since when it is there, and how many writes made it.
type WriteRequest struct {
	Board           string
	Owner           grid.ID // zero: the caller; only a server may name another
	Score, Subscore int64   // any but math.MinInt64
	Metadata        string  // the game's own, JSON say; empty: what the record has is kept
	Override        bool    // Operator is used in place of the board's
	Operator        Operator
	// Names are the owner's, for others to see; without a username what the record has is kept.
	// Only a server may say them: players are called what they are logged in as.
	grid.Names
}

// writeFields is the length of the request's array.
const writeFields = 7

// Fields is the number of fields that Append appends.
func (r *WriteRequest) Fields() int { return writeFields }

// Append appends the fields of the request.
func (r *WriteRequest) Append(b []byte) []byte {
	b = appendOwner(pack.AppendString(b, r.Board), r.Owner)
	b = pack.AppendInt(b, r.Score)
	b = pack.AppendInt(b, r.Subscore)
	b = appendText(b, r.Metadata)
	if r.Override {
		b = pack.AppendUint(b, uint64(r.Operator))
	} else {
		b = pack.AppendNil(b)
	}
	return appendNames(b, r.Names)
}

// appendNames appends names, nil for none.
func appendNames(b []byte, names grid.Names) []byte {
	if names.Fields() == 0 {
		return pack.AppendNil(b)
	}
	return names.Append(b)
}

// appendBody appends the command that the request is, from a sender.
func (r *WriteRequest) appendBody(b []byte, by sender) []byte {
	return by.append(r.Append(pack.AppendArray(b, writeFields+by.fields())))
}

func (r *WriteRequest) board() string     { return r.Board }
func (r *WriteRequest) rename(key string) { r.Board = key }

func (r *WriteRequest) decode(in *pack.Cursor, n int) (name []byte, err error) {
	name, err = boardName(in, n, writeFields)
	if err != nil {
		return nil, err
	}
	*r = WriteRequest{Board: pack.View(name)}
	if r.Owner, err = ownerOrCaller(in); err != nil {
		return nil, err
	}
	r.Score, r.Subscore, r.Metadata = in.Int(), in.Int(), text(in)
	if r.Override = !in.Nil(); r.Override {
		r.Operator = Operator(number(in))
	}
	if !in.Nil() {
		r.Names = grid.ReadNames(in)
	}
	switch {
	case in.Err() != nil:
		return nil, in.Err()
	case r.Score == math.MinInt64 || r.Subscore == math.MinInt64:
		return nil, errRange
	}
	if err := r.Operator.check(); err != nil {
		return nil, err
	}
	if err := r.Names.Check(); err != nil {
		return nil, err
	}
	return name, checkText("record's metadata", r.Metadata, RecordMetadataBytesMax)
}

func (e *routes) prepareWrite(
	c *grid.Caller, in *pack.Cursor, n int, out []byte,
) (key, body []byte, err error) {
	var r WriteRequest
	if key, err = refuseStripeKey(r.decode(in, n)); err == nil {
		err = c.Limits.Check(grid.RecordMetadataBytesBound, len(r.Metadata))
	}
	if err != nil {
		return nil, out, err
	}
	return e.routeWrite(c, &r, key, out)
}

// routeWrite appends the command for a write, if the caller may name its owner and these names.
func (e *routes) routeWrite(
	c *grid.Caller, r *WriteRequest, key, out []byte,
) (_, body []byte, err error) {
	if err := onlyOwn(c, &r.Owner); err != nil {
		return nil, out, err
	}
	if !c.Server {
		if r.Username != "" && r.Username != c.Username ||
			r.DisplayName != "" && r.DisplayName != c.DisplayName {
			return nil, out, fault.New(fault.PermissionDenied,
				"players may not choose the names on their record: leave them out")
		}
		r.Names = c.Names
	}
	by := sender{server: c.Server, nameless: (r.Username == "" || c.Server) && r.Owner.IsDerived(),
		shadowed: c.Shadowed}
	return e.route(r, &r.Owner, by, key, out)
}
