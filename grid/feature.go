package grid

import (
	"context"
	"log/slog"
	"slices"

	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
)

// Feature declares a feature's operations, state, limits, events and tables. Package
// grid/internal/features lists all features.
type Feature struct {
	// Kinds is the start of the feature's range of message kinds. The feature owns every Kind with
	// the same high byte. See docs/protocol.md.
	Kinds Kind
	// Since is the feature level that introduced the feature. See Op.Since.
	Since uint64
	// Lacks is the prefix of the error message for unknown commands. See NoCommand.
	Lacks string
	// Ops returns the operations that clients can call. It is called once for all edges, so the
	// operations can share caches. Callers that only list operations pass zero Services.
	Ops func(Services) []Op
	// Scopes is the prefix of the operations' default scopes: "wallets" gives "wallets.read" and
	// "wallets.write". Without a scope, only callers with "operations.all" can call an operation.
	Scopes string
	// Pushes lists the messages that the feature sends to clients.
	Pushes []PushType
	// Internal lists the commands that only nodes send. They have no Prepare.
	Internal []Op
	// State constructs the feature's per-slot state; see StateOf. Leave it zero if the feature has
	// none and serves all operations with functions (Operation.ServedBy).
	State StateType
	// Things names the two counts that State.Sizes returns, such as "boards" and "records". The
	// names appear in metrics and status output.
	Things [2]string
	// Limits lists the limits that operators can configure.
	Limits []Limit
	// Subject describes the type of object that the feature's commands change, such as a board. It
	// is used to report the busiest objects, and is ignored if its Name is empty.
	Subject Subject
	// Events are the types of the events that the feature adds to the event stream.
	Events []*event.Type
	// Task, if set, returns the feature's background work, without starting any. It should keep the
	// pointer, because the node sets Calls and other fields later. Records is nil if the node has
	// no record tables, or if the caller only lists metrics.
	Task func(*Services, *slog.Logger) Task

	// Closed lists this feature's members-only stream kinds. A player can join such a stream only
	// if Admit returns nil. Admit must change nothing, because other requests also call it.
	Closed []StreamKind
	Admit  func(ctx context.Context, s Services, c *Caller, key []byte) error
	// Owns, if set, reports whether this feature controls access to the given stream. It lets two
	// features list the same stream kind in Closed. The feature with Owns controls the streams for
	// which it returns true, and the feature without Owns controls the rest.
	Owns func(key []byte) bool
	// HoldSeat, if set, runs the join of an admitted player while it holds a seat for the session.
	HoldSeat func(ctx context.Context, s Services, c *Caller, key []byte, join func() error) error
	// Entered, if set, is called after a player joins one of the feature's closed streams with
	// presence.enter. Its error is ignored, because the player has already joined.
	Entered func(ctx context.Context, s Services, c *Caller, key []byte) error
	// HasSeat, if set, reports whether the user is already a participant of the match or party with
	// the given stream key. Such a user may join even if players have blocked each other.
	HasSeat func(ctx context.Context, calls Calls, user ID, key []byte) (bool, error)

	// Tables are the record tables of the feature, in Services.Records.
	Tables []*record.Table
	// OpenArchive returns an Archive backed by one of Tables. It is set if the state implements
	// ArchivedState.
	OpenArchive func(record.Store) Archive
	// OnlyStored looks for data that exists only in the feature's record tables, with no copy in
	// any slot. It returns a description of that data, or "" if there is none. If OnlyStored is
	// nil, every row in Tables counts as such data.
	OnlyStored func(context.Context, Services) (string, error)
	// Recover, if set, brings restored slot states up to date with the newer data in Tables. The
	// callback returns nil for the slots that other nodes restore.
	Recover func(ctx context.Context, store record.Store, of func(Slot) State) error
	// DeleteUser deletes a deleted user's rows from Tables. It is idempotent.
	DeleteUser func(context.Context, record.Store, ID) error
	// BeforeDeleteUser, if set, runs before DeleteUser. It is for cleanup that needs access to
	// slots as well as tables.
	BeforeDeleteUser func(context.Context, *Services, ID) error
	// Expire deletes the rows of Tables that are no longer needed at the given time, in Unix
	// microseconds. One node calls it every few minutes. It is idempotent.
	Expire func(ctx context.Context, s record.Store, now int64) error
	// Steps is like StepState.Steps, for histories in Tables. Their ids must come from RecordStep.
	// One node calls it every few minutes.
	Steps func(context.Context, record.Store) ([]ID, error)
	// ShadowUser hides or reveals a user's existing data in slots when a shadow ban is set or
	// lifted. Data whose visibility is decided once, when it is written, does not need this. The
	// function is idempotent.
	ShadowUser func(ctx context.Context, calls Calls, user ID, shadowed bool) error
}

// Archived holds the Feature fields that configure a message archive.
type Archived struct {
	Table       *record.Table
	Others      []*record.Table // further tables that the archive uses
	OpenArchive func(record.Store) Archive
	OnlyStored  func(context.Context, Services) (string, error)
	Recover     func(context.Context, record.Store, func(Slot) State) error
}

// ArchivedIn returns a copy of f with the archive's table and functions added.
func (f Feature) ArchivedIn(a Archived) Feature {
	f.Tables = slices.Concat(f.Tables, []*record.Table{a.Table}, a.Others)
	f.OpenArchive, f.OnlyStored, f.Recover = a.OpenArchive, a.OnlyStored, a.Recover
	return f
}

// NoCommand returns the error for an unknown command kind. The first argument is the message prefix
// from Feature.Lacks, such as "boards have no command".
//
// The text must never change. Replicas store it as the request's result, so replicas that run
// different releases must produce the same text.
func NoCommand(lacks string, kind Kind) error {
	return fault.New(fault.Unimplemented, "%s %#04x", lacks, uint16(kind))
}
