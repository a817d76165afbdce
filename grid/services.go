package grid

import (
	"cmp"
	"context"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
)

// Services holds the dependencies that a node provides to the operations of features.
type Services struct {
	Archive Archive      // stores messages evicted from memory; may be nil
	Records record.Store // record tables; slot.Ops replaces nil with record.None
	// DeleteUser deletes a user's data from all features, except the account. slot.Ops sets it.
	DeleteUser func(context.Context, ID) error
	// ShadowUser hides or reveals a user's data in all features when a shadow ban is set or lifted.
	// slot.Ops sets this field.
	ShadowUser func(ctx context.Context, user ID, shadowed bool) error
	// Admit returns an error if the caller may not join a members-only stream. It asks the feature
	// that owns the stream. slot.Ops sets this field.
	Admit func(ctx context.Context, c *Caller, key []byte) error
	// HoldSeat calls join, through Feature.HoldSeat if the stream's feature has seats. slot.Ops
	// sets this field.
	HoldSeat func(ctx context.Context, c *Caller, key []byte, join func() error) error
	// Entered notifies the owning feature that a player has joined a members-only stream. slot.Ops
	// sets this field.
	Entered func(ctx context.Context, c *Caller, key []byte)
	// HasSeat reports whether the user is already a participant of the match or party with the
	// given stream key. slot.Ops sets this field.
	HasSeat func(ctx context.Context, user ID, key []byte) (bool, error)
	// Guesses limits how many wrong codes of matches a player can try. slot.Ops sets this field.
	Guesses Guesses
	// Events receives the events that are emitted outside a command or transaction. It may be nil.
	Events *event.Stream
	// Published, if set, receives each custom event. The time is in Unix microseconds, or 0. The
	// function must not block or retain the caller.
	Published func(ctx context.Context, c *Caller, name string, properties map[string]string,
		at int64)
	// Clock is used by operations that wait. If it is nil, they skip the wait.
	Clock clock.Clock
	// Gateways delivers messages for package push. If it is nil, they are dropped.
	Gateways Gateways
	// Functions calls the game's custom functions. It may be nil.
	Functions Functions
	// Ops returns the operations of all features. slot.Ops sets this field.
	Ops func() []Op
	// Mailer sends e-mail. It is nil if the node cannot.
	Mailer Mailer
	// Tasks holds the background work of all features.
	Tasks Tasks
	// Gifts is set by the task of package gift. It may be nil.
	Gifts Gifts
	// Seen is called when a guest logs in or uses a token, and does not block. It is set by the
	// task of package retention, and may be nil.
	Seen func(guest ID)
	// Leads reports whether this node leads a slot. Only tasks may call it.
	Leads func(Slot) bool
	// Audit records an action of the server itself in the audit log. Only tasks may call it.
	Audit func(action, details string)
	// Indexes serves storage.find from the node's indexes. It is nil if there are none.
	Indexes Serve
	// Matches gives access to authoritative matches. It is nil if none can run.
	Matches Matches
	// Calls invokes other operations. It is nil when operations are only being listed.
	Calls Calls
	// FeatureLevel returns the feature level in force. Read it through AtLevel.
	FeatureLevel func() uint64
	// Limits returns the configured limits, for a Commit function, which has no Caller. Read it
	// through LimitOr.
	Limits func() *Limits
}

// LimitOr returns the configured value of a bound, or unset if it has none.
func (s *Services) LimitOr(b Bound, unset int) int {
	if s.Limits == nil {
		return unset
	}
	return cmp.Or(s.Limits().Of(b), unset)
}

// AtLevel reports whether a feature level is active, which means that every node supports it. Only
// the open level needs this check, because a node serves at no level below the last release's. If
// s.FeatureLevel is nil, as in tests, AtLevel always returns true. Apply must use Turn.FeatureLevel
// instead, which can lag behind for a moment after an upgrade is finalised.
func (s *Services) AtLevel(level uint64) bool {
	return s.FeatureLevel == nil || s.FeatureLevel() >= level
}

// RequireLevel returns an error that names an action unless the given feature level is active.
func (s *Services) RequireLevel(level uint64, action string) error {
	if s.AtLevel(level) {
		return nil
	}
	return fault.New(fault.Unimplemented,
		"%s is unavailable until you run: throng admin finalise", action)
}

// Guesses counts the codes that players try. See lobby.Guess.
type Guesses interface {
	// Take counts a guess at the given Unix time in microseconds, or refuses it.
	Take(user ID, now int64) error
	// Refund undoes a successful Take.
	Refund(user ID)
}

// Functions calls the custom functions that a game adds to the server. See package function.
type Functions interface {
	// Call calls the named function. query holds extra parameters as a URL query string.
	Call(ctx context.Context, c *Caller, name, payload, query string) (string, error)
}

// Gifts delivers the gifts that players have not received yet. See package gift.
type Gifts interface {
	// Refresh reloads the active gifts.
	Refresh(ctx context.Context)
}

// Matches gives access to authoritative matches running on any node. See package authoritative.
type Matches interface {
	// Offer describes the matches of a handler. It is zero if there is no such handler.
	Offer(module string) Offer
	// PlayersNode returns the node of the players for which ctx makes a request, or 0.
	PlayersNode(ctx context.Context) uint32
	// Place returns an id for a new match, chosen so that it runs on a lightly loaded node.
	Place(ctx context.Context, module string) ID
	// Ask sends a message to the node that runs the match and returns its reply.
	Ask(ctx context.Context, match ID, message []byte) ([]byte, error)
	// Stop ends a match for an operator, and returns once the end is stored.
	Stop(ctx context.Context, match ID) error
}

// Offer is what match.play must know about a handler.
type Offer struct {
	Seats     int
	ToPlayers bool     // players may ask for a match, and not only the server
	By        []string // the params that select a match
}

// Gateways sends pushes to clients connected to any node. Package shard/forward implements it. Its
// methods do not retain their arguments.
type Gateways interface {
	// Forward sends each push to its destination connection or nodes.
	Forward(*Effects)
	// Relay queues a push for a stream's members on other nodes, and Flush sends it. Set the
	// outside flag if the sender is not on the stream.
	Relay(slot Slot, key []byte, kind Kind, body []byte, outside bool)
	Flush()
}

// Calls makes blocking requests to slots on any node, for use by request handlers. It is safe for
// concurrent use. Package call implements it and provides the typed wrapper call.Do.
type Calls interface {
	// Call calls an operation, with the rights of its caller, and returns the reply, one msgpack
	// array.
	Call(ctx context.Context, c Caller, kind Kind, q Request) ([]byte, error)
	// Query and Command send an internal read or write to a slot. Clients cannot send these kinds.
	Query(ctx context.Context, slot Slot, kind Kind, body []byte) ([]byte, error)
	Command(ctx context.Context, slot Slot, kind Kind, body []byte) ([]byte, error)
	// Repeat sends an idempotent internal write to a slot. Unlike Command, it uses no request id.
	Repeat(ctx context.Context, slot Slot, kind Kind, body []byte) ([]byte, error)
	Random(b []byte) // fills b with random bytes
	// Compute runs a CPU- or memory-intensive function, limiting how many run at once on the node.
	// If the queue is full or ctx is done first, Compute skips the function and returns false.
	Compute(ctx context.Context, run func()) (ran bool)
	// AtLevel is like Services.AtLevel.
	AtLevel(level uint64) bool
	// Seen calls Services.Seen, if it is set.
	Seen(guest ID)
}
