package leaderboard

import (
	"cmp"
	"math"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// WriteRequest writes a score with Nakama's semantics and returns the record. It differs from a
// SubmitRequest as follows:
//
//   - Best keeps the better score and the better subscore independently.
//   - Decr starts at 0 and never goes below 0.
//   - Ties are broken by owner id, in the board's sort order. Tied records from a SubmitRequest
//     rank first.
//   - The record stores the owner's names, its creation time and the number of writes.
//
//codec:generate request
type WriteRequest struct {
	Board string `nakama:"leaderboard_id,tournament_id" audit:"target" sdk:"required"`
	// defaults to the caller; only a backend may name another
	Owner    grid.ID `codec:"nil"`
	Score    int64   `sdk:"required,int64" input:"required"` // any value except math.MinInt64
	Subscore int64   `sdk:"int64"`                           // any value except math.MinInt64
	// Metadata is game-defined text, such as JSON. If it is empty, the record keeps its metadata.
	Metadata string `codec:"nil" sdk:"json"`
	// If this is set, the write uses the given Operator instead of the board's.
	Override bool `codec:"override,with=Operator"`
	Operator Operator
	// Names are the owner's public names. If the username is empty, the record keeps its names.
	// Only a backend may choose them. Players get the names that they are logged in with.
	grid.Names `codec:"nil"`
}

// writeFields is the number of fields in an encoded WriteRequest.
const writeFields = 7

// appendOverride encodes the operator's number, or nil to use the board's operator.
//
//protocol:wire operator:number?=best,set,incr,decr
func appendOverride(b []byte, override bool, o Operator) []byte {
	if !override {
		return pack.AppendNil(b)
	}
	return pack.AppendUint(b, uint64(o))
}

// appendBody appends the command body: the request's fields, then the sender information.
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
	return name, cmp.Or(r.Operator.check(), r.Names.Check(),
		checkText("record's metadata", r.Metadata, RecordMetadataBytesMax))
}

func (e *routes) prepareWrite(
	c *grid.Caller, in *pack.Cursor, n int, out []byte,
) (key, body []byte, err error) {
	var r WriteRequest
	if key, err = refuseStripeKey(r.decode(in, n)); err == nil {
		err = checkRecordMetadata(c, r.Metadata)
	}
	if err != nil {
		return nil, out, err
	}
	return e.routeWrite(c, &r, key, out)
}

// routeWrite appends the command body for a WriteRequest. It first checks that a player writes only
// to their own record, under their own username and display name.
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
	by := sender{server: c.Server, shadowed: c.Shadowed,
		nameless: (r.Username == "" || c.Server) && mayBeAccount(&r.Owner)}
	return e.route(r, &r.Owner, by, key, out)
}
