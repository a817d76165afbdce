package leaderboard

import (
	"cmp"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// InfoRequest asks for a board's settings and size.
//
//codec:generate request
type InfoRequest struct {
	Board string `audit:"target" sdk:"required"`
}

// PageRequest reads a page of records, starting at a rank or a cursor. On the wire, the rank and
// the limit are required.
//
//protocol:wire Board:string Rank:number Limit:number | Period:number Cursor:bytes?
type PageRequest struct {
	Board  string `nakama:"leaderboard_id" audit:"target" sdk:"required"`
	Rank   int    // the rank of the first record; the default is 1
	Limit  int    // up to PageRecordsMax; the default is 10
	Period int64  `nakama:"expiry"` // the period's end in Unix seconds, or 0 for the current period
	// Cursor continues from an earlier page of the same board: pass that reply's Next or Previous
	// value. If Cursor is set, Rank and Period are ignored.
	Cursor []byte `nakama:"-"`
}

// Fields returns the number of fields that Append writes. Unused optional fields at the end are
// omitted.
func (r *PageRequest) Fields() int {
	switch {
	case len(r.Cursor) > 0:
		return 5
	case r.Period != 0:
		return 4
	}
	return 3
}

// Append appends the fields of the request.
func (r *PageRequest) Append(b []byte) []byte {
	b = pack.AppendString(b, r.Board)
	rank, period := cmp.Or(r.Rank, 1), r.Period
	if len(r.Cursor) > 0 { // the cursor replaces both
		rank, period = 1, 0
	}
	b = pack.AppendInt(b, int64(rank))
	b = appendLimit(b, r.Limit)
	n := r.Fields()
	if n > 3 {
		b = pack.AppendInt(b, period)
	}
	if n > 4 {
		b = pack.AppendBytes(b, r.Cursor)
	}
	return b
}

// limitDefault is the default page size.
const limitDefault = 10

func appendLimit(b []byte, limit int) []byte {
	return pack.AppendInt(b, int64(cmp.Or(limit, limitDefault)))
}

// AroundRequest reads a page centred on an owner's record. On the wire, the limit is required, and
// only a gateway may set the flag own_view.
//
//protocol:wire Board:string Owner:id? Limit:number | Period:number
//protocol:wire own_view:bool ExtraBehind:bool
type AroundRequest struct {
	Board string  `nakama:"leaderboard_id" audit:"target" sdk:"required"`
	Owner grid.ID // defaults to the caller
	Limit int     // up to PageRecordsMax, including the owner's record; the default is 10
	// the period's end in Unix seconds, or 0 for the current period
	Period int64 `nakama:"expiry"`
	// ExtraBehind decides where the extra record goes if Limit is even. With a Limit of 10, the
	// page has five records before the owner's and four after it by default, or four before and
	// five after if ExtraBehind is set.
	ExtraBehind bool `name:"extra_after" protocol:"extra_behind"`
}

// before returns how many records to show before the owner's record, assuming that the owner is not
// near the top or bottom of the board.
func (r *AroundRequest) before() int {
	if r.ExtraBehind {
		return (r.Limit - 1) / 2
	}
	return r.Limit / 2
}

// Fields returns the number of fields that Append writes. Unused optional fields at the end are
// omitted.
func (r *AroundRequest) Fields() int {
	if r.ExtraBehind {
		return aroundFields + 2
	}
	if r.Period != 0 {
		return 4
	}
	return 3
}

// Append appends the fields of the request.
func (r *AroundRequest) Append(b []byte) []byte {
	b = grid.AppendWhom(pack.AppendString(b, r.Board), r.Owner)
	if r.ExtraBehind {
		b = pack.AppendInt(appendLimit(b, r.Limit), r.Period)
		// The first flag asks for the owner's view of the board, and only a gateway may set it. The
		// second flag is ExtraBehind.
		return pack.AppendBool(pack.AppendBool(b, false), true)
	}
	return appendPeriod(appendLimit(b, r.Limit), r.Period)
}

// OwnersRequest reads the records of the given owners.
//
//codec:generate request
type OwnersRequest struct {
	Board  string    `nakama:"leaderboard_id" audit:"target" sdk:"required"`
	Owners []grid.ID `sdk:"required"` // 1 to OwnersMax user ids
	// the period's end in Unix seconds; 0 means current
	Period int64 `codec:"omitempty" nakama:"expiry"`
}

// appendPeriod appends the optional period field, unless it is 0.
func appendPeriod(b []byte, period int64) []byte {
	if period == 0 {
		return b
	}
	return pack.AppendInt(b, period)
}
