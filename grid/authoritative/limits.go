package authoritative

import "time"

// The limits of matches.
const (
	RateMax            = 60       // ticks per second
	LabelBytesMax      = 2048     // size of a label, as in Nakama
	ModuleBytesMax     = 255      // length of a handler's module name
	StateBytesMax      = 12 << 20 // size of a saved match state
	MetadataBytesMax   = 64 << 10 // size of a player's join metadata
	PlayersMax         = 1000     // players per match
	MatchesPerSlotMax  = 4096
	MatchesPerNodeMax  = 50_000    // matches per node, above which it creates no more
	InputsPerPlayerMax = 128       // default number of a session's queued messages
	PlayerBytesMax     = 640 << 10 // bytes per session queued for the next tick
	InputBytesMax      = 20 << 20  // bytes per match queued for the next tick
	LargeInputBytesMax = 32 << 20  // bytes per match of queued messages above match.DataBytesMax
	RequestsMax        = 1024      // queued joins and signals per match

	SpectatorsMax        = 1000 // spectators per match
	SpectatorsPerUserMax = 4    // sessions of one user that watch a match

	EmptyTimeMax    = 24 * time.Hour // how long a match that a player has created stays open empty
	EmptyPerUserMax = 8              // such matches of one player on a node, once empty for 30 s
	EmptyPerNodeMax = 10_000         // such matches on a node

	MatchByMax           = 8  // options that select a match
	MatchByValueBytesMax = 64 // length of such an option's value
)

// Any server accepts parameters and signals of ParamsBytesMax, and lets a handler send
// BroadcastBytesMax. The setting match_data_bytes_max usually allows more.
const ParamsBytesMax, BroadcastBytesMax = 256 << 10, 64 << 10

const (
	// seatHeldMax is how long other join attempts wait for an accepted session to arrive.
	seatHeldMax = 2 * time.Second
	// pausedMax is how long a former leader keeps a paused match, waiting for a handover request.
	pausedMax = 30 * time.Second
	// handOverMax is how long the previous host may take to hand over a match. That host may have
	// to finish a handler call first.
	handOverMax = 10 * time.Second
	// handOverBytesMax limits a moving match with its queues, below the size of a message between
	// nodes.
	handOverBytesMax = 15 << 20
	// unreachableMax is how long a match's new host keeps trying to reach the previous host, if
	// there is no checkpoint. If the match ends during a takeover, the previous host also waits
	// this long for the new host's request.
	unreachableMax = 2 * time.Second
	// readTimeout is the timeout for a read, and commandTimeout for one attempt at a command.
	readTimeout    = 300 * time.Millisecond
	commandTimeout = 5 * time.Second
	// stopMax is how long a node that is shutting down waits for its matches to move or stop.
	stopMax = 3 * time.Second
	// retryDelay is the delay before a retry.
	retryDelay = 25 * time.Millisecond
	// leaveRetries is how often a refusal is retried that a player's recent leave may lift. The
	// pauses add up to 375 ms, which is also how long a player waits to learn of a full match.
	leaveRetries = 4
)

// slotLimit returns how many matches a slot may hold at a feature level.
func slotLimit(level uint64) int {
	if level < 3 {
		return 256
	}
	return MatchesPerSlotMax
}
