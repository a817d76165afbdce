package leaderboard

import (
	"fmt"
	"math"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard/ranking"
	"github.com/thronggrid/throng/grid/pack"
)

// CreateReply is the reply to a CreateRequest.
//
//codec:generate reply decode=DecodeCreateReply
type CreateReply struct {
	Created bool // false if the board already existed with the same settings
}

// DeleteReply is the reply to a DeleteRequest.
//
//codec:generate reply decode=DecodeDeleteReply
type DeleteReply struct {
	Deleted bool // false if the board did not exist
	Records int  `codec:"size"` // records deleted; only the first stripe is counted
}

// SubmitReply is the reply to a SubmitRequest. Encoding: [score, subscore, changed].
//
//codec:generate decode=DecodeSubmitReply
type SubmitReply struct {
	Score, Subscore int64 `sdk:"int64"` // the record's values after the submit
	Changed         bool
}

// RemoveReply is the reply to a RemoveRequest.
//
//codec:generate reply decode=DecodeRemoveReply
type RemoveReply struct {
	Removed bool // false if the owner had no record
}

// InfoReply has a board's settings and size. Decoding preserves Sort and Operator values that this
// version does not know.
//
//codec:generate append=.append decode=DecodeInfoReply
type InfoReply struct {
	Sort          Sort
	Operator      Operator
	Records       int `codec:"size"` // the number of records in the current period
	Authoritative bool
	Schedule      string        // empty if the board never resets
	Keep          time.Duration `codec:"keep"` // how long past periods are retained
	Metadata      string
	Stripes       int   `codec:"size"` // 1 if the board is not striped
	End           int64 // the current period's end in Unix seconds, or 0 for never
	// Periods lists the retained past periods, oldest first. It has only the latest PeriodsMax.
	Periods    []Period `codec:"cap=PeriodsMax"`
	Unranked   bool     `codec:"omitempty"`
	Tournament *Rules   `codec:"optionalRules,omitempty"` // nil for an ordinary board
	// Created is when Nakama created the board, in Unix seconds, or 0 unless it was imported.
	Created int64 `codec:"omitempty"`
	// Entrants is the size of the tournament round that was imported last, or nil. It can exceed
	// the round's number of records, because Nakama keeps counting deleted players.
	Entrants *Period `codec:"omitempty"`
}

// AppendInfoReply appends the encoding of r to b.
func AppendInfoReply(b []byte, r *InfoReply) []byte { return r.append(b) }

// appendKeep encodes a number of seconds.
//
//protocol:wire number
func appendKeep(b []byte, d time.Duration) []byte { return pack.AppendInt(b, int64(d/time.Second)) }

func readKeep(in *pack.Cursor) time.Duration {
	return time.Duration(min(in.Uint(), uint64(keepForever))) * time.Second
}

// readOptionalRules reads tournament rules. If the next value is not an array, it skips the value
// and returns nil.
func readOptionalRules(in *pack.Cursor) *Rules {
	if !in.IsArray() {
		in.Skip()
		return nil
	}
	return readRules(in)
}

// Period describes a past period of a board.
type Period struct {
	End     int64 // the end in Unix seconds, which identifies the period in requests
	Records int   `codec:"size"`
}

// PageReply is the reply to a PageRequest, an AroundRequest or an OwnersRequest. Encoding: [total,
// [record, …], next or nil, previous or nil].
//
//codec:generate decode=DecodePageReply required=2
type PageReply struct {
	Total   int      `codec:"size"` // the number of records in the period
	Records []Record `codec:"record,cap=PageRecordsMax"`
	// Next and Previous are the cursors for the adjacent pages. Each is nil if there are no more
	// records in its direction.
	Next, Previous []byte `codec:"nil"`
}

// Record is one owner's entry on a board.
//
//protocol:wire Owner:id Score:number Subscore:number Stamp:number Rank:number
//protocol:wire | Metadata:string? Names:names Created:number Writes:number ExtraAttempts:number
type Record struct {
	Owner           grid.ID
	Score, Subscore int64 `sdk:"int64"`
	// Stamp is when the score was reached, in Unix microseconds by the slot's clock.
	Stamp      int64 `name:"score_time" protocol:"stamp"`
	Rank       int   // starts at 1
	Metadata   string
	grid.Names // the owner's names, from the last write that included them
	// Created is when the record was created, in Unix seconds. A SubmitRequest does not set it.
	Created int64
	Writes  int // how often it was written; 0 after only a join or a SubmitRequest
	// ExtraAttempts is the number of attempts granted to the owner beyond the tournament's
	// limit.
	ExtraAttempts int

	marked bool `codec:"-"` // only stripes send it; see appendForGateway
}

// WriteReply is the reply to a WriteRequest. Encoding: [record, end, unranked].
//
//codec:generate decode=DecodeWriteReply
type WriteReply struct {
	// Record is the record after the write. Its rank is 0 on a striped or unranked board.
	Record   Record `codec:"record"`
	End      int64  // the period's end in Unix seconds, or 0 if it never ends
	Unranked bool   `codec:"omitempty"`
}

// pageFields returns the number of encoded fields in a PageReply, given which cursors it has.
func pageFields(next, previous bool) int {
	switch {
	case previous:
		return 4
	case next:
		return 3
	}
	return 2
}

func decodeRecord(in *pack.Cursor) (r Record, err error) {
	more := in.Fields(5)
	owner := in.Bytes()
	if len(owner) != len(r.Owner) && in.Err() == nil {
		return r, fmt.Errorf("an owner of %d bytes: want %d", len(owner), len(r.Owner))
	}
	copy(r.Owner[:], owner)
	r.Score, r.Subscore, r.Stamp = in.Int(), in.Int(), in.Int()
	r.Rank = size(in)
	if more > 0 {
		if more--; !in.Nil() {
			r.Metadata = string(in.String())
		}
	}
	if more >= detailFields {
		more -= detailFields
		r.Names, r.Created, r.Writes = grid.ReadNames(in).Clone(), in.Int(), size(in)
		if more > 0 {
			r.ExtraAttempts, more = int(int32(in.Int())), more-1
		}
		if more > 0 && in.Kind() == pack.KindBool {
			r.marked = in.Bool()
			more--
		}
	}
	return r, in.End(more)
}

const (
	detailFields = 3 // names, creation time and write count
	// markedFields counts all optional fields: metadata, the detail, extra attempts and the mark.
	markedFields = 1 + detailFields + 2
)

// appendRecord encodes a Record, omitting empty trailing fields.
func appendRecord(
	b []byte, owner *grid.ID, score, sub, stamp int64, rank int, note string, d *ranking.Detail,
) []byte {
	b = appendScore(b, 5+detailFieldsOf(note, d), owner, score, sub, stamp)
	return appendDetail(pack.AppendUint(b, uint64(rank)), note, d)
}

// appendScore appends a record's array header, owner, score, subscore and timestamp.
func appendScore(b []byte, fields int, owner *grid.ID, score, sub, stamp int64) []byte {
	b = pack.AppendBytes(pack.AppendArray(b, fields), owner[:])
	b = pack.AppendInt(b, score)
	b = pack.AppendInt(b, sub)
	return pack.AppendInt(b, stamp)
}

// detailFieldsOf returns the number of fields that appendDetail writes.
func detailFieldsOf(note string, d *ranking.Detail) int {
	switch {
	case d != nil && d.Extra != 0:
		return 1 + detailFields + 1
	case d != nil:
		return 1 + detailFields
	case note != "":
		return 1
	}
	return 0
}

// appendDetail appends a record's optional trailing fields: metadata, username and display name,
// creation time, write count and extra attempts.
func appendDetail(b []byte, note string, d *ranking.Detail) []byte {
	if note != "" || d != nil {
		b = appendText(b, note)
	}
	if d != nil {
		b = pack.AppendUint(pack.AppendUint(d.Names.Append(b), uint64(d.Created)), uint64(d.Writes))
		if d.Extra != 0 {
			b = pack.AppendInt(b, int64(d.Extra))
		}
	}
	return b
}

// appendMarked appends all optional fields of a record, even empty ones, and then true.
func appendMarked(b []byte, note string, d *ranking.Detail) []byte {
	if d == nil {
		d = &ranking.Detail{}
	}
	b = appendDetail(b, note, d)
	if d.Extra == 0 { // appendDetail has left it out
		b = pack.AppendInt(b, 0)
	}
	return pack.AppendBool(b, true)
}

// appendText appends a string, or a msgpack nil if the string is empty.
func appendText(b []byte, text string) []byte {
	if text == "" {
		return pack.AppendNil(b)
	}
	return pack.AppendString(b, text)
}

// size reads a record count or a rank, and caps it at math.MaxInt32.
func size(in *pack.Cursor) int { return int(min(in.Uint(), math.MaxInt32)) }
