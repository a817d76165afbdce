package turn

import "time"

// The limits of turn-based matches.
const (
	PlayersMax    = 32        // players per match
	GameBytesMax  = 128       // length of a game's name
	DataBytesMax  = 16 << 10  // size of a move, a match's parameters or a player's view
	StateBytesMax = 128 << 10 // total size of a match's state and views
	// MatchesMax is the maximum number of matches per player, including retained ended matches.
	// Concurrent creations can exceed it.
	MatchesMax     = 1000
	SlotMatchesMax = 1 << 16 // matches of one slot
	PageMax        = 50      // matches per page

	// TimeDefault is the default time limit of a turn, and TimeMax the longest that rules may set.
	TimeDefault = 30 * 24 * time.Hour
	TimeMax     = 365 * 24 * time.Hour
	// Kept is how long an ended match is retained.
	Kept = 7 * 24 * time.Hour
)

const (
	// racesMax is how often a request is attempted if other requests keep changing the match. It is
	// high enough for all players to move at once.
	racesMax = 2 * PlayersMax
	// notifyTimeout is the timeout for sending a turn's notifications. After that, a job sends
	// them.
	notifyTimeout = time.Second
	// retryFirst is the initial delay before scheduling a job for a match's pending work, such as
	// unsent notifications. The delay doubles up to retryMax.
	retryFirst = 5 * time.Second
	retryMax   = time.Hour
	// triesMax is how many jobs may fail below keepLevel before an overdue match is deleted.
	triesMax = 750
	// dueAtOnce is the maximum number of matches that one Tick handles.
	dueAtOnce = 256
)
