package leaderboard

import (
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// The message kinds of leaderboard and tournament requests.
const (
	KindCreate      grid.Kind = 0x0101
	KindDelete      grid.Kind = 0x0102
	KindSubmit      grid.Kind = 0x0103
	KindRemove      grid.Kind = 0x0104
	KindWrite       grid.Kind = 0x0105
	KindJoin        grid.Kind = 0x0106
	KindAttempt     grid.Kind = 0x0107
	KindAddAttempts grid.Kind = 0x0108
	KindWithdraw    grid.Kind = 0x0109
	KindKeep        grid.Kind = 0x010A
	KindEdit        grid.Kind = 0x010B
	KindRanks       grid.Kind = 0x010C
	KindRelease     grid.Kind = 0x010D
	KindInfo        grid.Kind = 0x0110
	KindPage        grid.Kind = 0x0111
	KindAround      grid.Kind = 0x0112
	KindOwners      grid.Kind = 0x0113
	KindList        grid.Kind = 0x0114
	KindOwned       grid.Kind = 0x0115

	KindSubmitRecord  grid.Kind = 0x010E
	KindSubmitAttempt grid.Kind = 0x010F
)

// Internal message kinds, which clients cannot send.
const (
	kindStripe    grid.Kind = 0x0181 // outbox message: create a stripe
	kindUnstripe  grid.Kind = 0x0182 // outbox message: drop a stripe
	kindUnstriped grid.Kind = 0x0183 // outbox message: confirm that a stripe was dropped
	kindPlace     grid.Kind = 0x0184 // command: hide or show a user's records for a shadow ban
	kindCorrect   grid.Kind = 0x0187 // command: apply a Correction
	kindTally     grid.Kind = 0x0190 // query: count the records that rank before given positions
	kindListed    grid.Kind = 0x0191 // query: list a slot's boards
	kindOwned     grid.Kind = 0x0192 // query: list an owner's records in a slot
	// kindMisplaced queries whether a slot has any records that must be hidden or shown after a
	// user's shadow ban is set or lifted.
	kindMisplaced grid.Kind = 0x0193

	kindAbandon grid.Kind = 0x0189 // command: delete a past period
	// kindDeleteOwner is DeleteUser as a deferred change. Its body is the user's id.
	kindDeleteOwner grid.Kind = 0x018A

	kindReceipt       grid.Kind = 0x018B // outbox message: a callback no longer needs its period
	kindHold          grid.Kind = 0x018C // outbox message: keep a stripe's period for a callback
	kindReleaseStripe grid.Kind = 0x018D // outbox message: undo kindHold

	kindConfirmClose grid.Kind = 0x018E // command: check that a stripe has closed a period
	kindStripeKeys   grid.Kind = 0x0197 // query: list a board's stripes

	kindRename   grid.Kind = 0x0188 // replaces owners' names in their records
	kindMisnamed grid.Kind = 0x0196 // queries whether a kindRename is needed

	kindImportBoards  grid.Kind = 0x0185 // command: write items of ImportedBoards
	kindImportRecords grid.Kind = 0x0186 // command: write items of ImportedRecords
	kindExportBoards  grid.Kind = 0x0194 // query: read items of ImportedBoards
	kindExportRecords grid.Kind = 0x0195 // query: read items of ImportedRecords
)

// Each request has an Append method that encodes its fields, and a Fields method that counts them.
// The caller writes the array header, because it may add other fields. The body of a command or
// query has the same fields, with the owner always filled in.

// CreateRequest creates a board. It requires the server key.
//
//protocol:wire Board:string Sort:number Operator:number | Authoritative:bool Schedule:string
//protocol:wire Keep:number Metadata:string Stripes:number options:leaderboard.options
type CreateRequest struct {
	Board         string `audit:"target"`
	Sort          Sort
	Operator      Operator
	Authoritative bool // only backends may submit and remove records
	// Schedule is a cron expression in UTC, or a shorthand such as @daily, for resetting the board.
	// If it is empty, the board never resets.
	Schedule string
	// Keep is how long a past period remains readable, in whole seconds. At most PeriodsMax periods
	// are then retained, besides those whose callback has not succeeded. By default, all periods
	// are retained.
	Keep     time.Duration
	Metadata string // game-defined text, such as JSON
	// Stripes is the number of slots over which the records are partitioned. Use it for a board
	// that is too large or busy for one slot. Ranks are then approximate during concurrent writes.
	// The default is 1.
	Stripes int
	// Unranked omits the rank from replies to a WriteRequest, like a Nakama leaderboard with ranks
	// disabled.
	Unranked bool
	// Tournament, if set, makes the board a tournament with one round per period. The last round is
	// retained until the board is deleted.
	Tournament *Rules
}

// Fields returns the number of fields that Append writes. Unused optional fields at the end are
// omitted.
func (r *CreateRequest) Fields() int {
	switch set := r.settings(); {
	case set.hasOptions():
		return createFields + 1
	case r.Stripes != 0:
		return createFields
	case r.Metadata != "":
		return 7
	case r.Keep != 0:
		return 6
	case r.Schedule != "":
		return 5
	case r.Authoritative:
		return 4
	}
	return 3
}

// Append appends the fields of the request.
func (r *CreateRequest) Append(b []byte) []byte { return r.append(b, r.Fields()) }

// createFields is the number of CreateRequest fields before the trailing array of options.
const createFields = 8

// append appends the first n fields of the request.
func (r *CreateRequest) append(b []byte, n int) []byte {
	b = pack.AppendString(b, r.Board)
	b = pack.AppendUint(b, uint64(r.Sort))
	b = pack.AppendUint(b, uint64(r.Operator))
	if n > 3 {
		b = pack.AppendBool(b, r.Authoritative)
	}
	if n > 4 {
		b = pack.AppendString(b, r.Schedule)
	}
	if n > 5 {
		b = pack.AppendInt(b, int64(r.Keep/time.Second))
	}
	if n > 6 {
		b = pack.AppendString(b, r.Metadata)
	}
	if n > 7 {
		b = pack.AppendInt(b, int64(r.Stripes))
	}
	if n > createFields {
		b = appendOptions(b, options{r.Unranked, r.Tournament})
	}
	return b
}

// DeleteRequest deletes a board with its records. It requires the server key.
//
//codec:generate request command read=.read
type DeleteRequest struct {
	Board string `codec:"boardName" audit:"target"`
}

// SubmitRequest submits a score. Of two equal scores, the earlier ranks first.
//
//codec:generate request
type SubmitRequest struct {
	Board string `nakama:"leaderboard_id" audit:"target" sdk:"required"`
	// defaults to the caller; only a backend may name another
	Owner    grid.ID `codec:"nil"`
	Score    int64   `sdk:"required,int64" input:"required"` // any value except math.MinInt64
	Subscore int64   `sdk:"int64"`                           // any value except math.MinInt64
	// Metadata is game-defined text, such as JSON. If it is empty, the record keeps its metadata.
	Metadata string `codec:"omitempty" sdk:"json"`
}

// submitFields is the number of fields in a SubmitRequest with metadata.
const submitFields = 5

// appendBody appends the command body: the request's fields, then the sender information. Empty
// metadata is normally omitted, but is written as nil if sender information follows.
func (r *SubmitRequest) appendBody(b []byte, by sender) []byte {
	extra := by.fields()
	if extra == 0 {
		return r.Append(pack.AppendArray(b, r.Fields()))
	}
	b = r.Append(pack.AppendArray(b, submitFields+extra))
	if r.Metadata == "" {
		b = pack.AppendNil(b)
	}
	return by.append(b)
}

func (r *SubmitRequest) board() string     { return r.Board }
func (r *SubmitRequest) rename(key string) { r.Board = key }

// RemoveRequest removes an owner's record from a board.
//
//codec:generate request
type RemoveRequest struct {
	Board string  `nakama:"leaderboard_id,tournament_id" audit:"target" sdk:"required"`
	Owner grid.ID `codec:"nil"` // defaults to the caller; only a backend may name another
}

// appendBody appends the command body: the request's fields, then the sender information.
func (r *RemoveRequest) appendBody(b []byte, by sender) []byte {
	return by.append(r.Append(pack.AppendArray(b, r.Fields()+by.fields())))
}

func (r *RemoveRequest) board() string     { return r.Board }
func (r *RemoveRequest) rename(key string) { r.Board = key }
