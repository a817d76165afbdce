package turn

import "time"

// The limits of this feature.
const (
	PlayersMax    = 32        // of a match
	GameBytesMax  = 128       // the name of its rules
	DataBytesMax  = 16 << 10  // a move, the parameters of a match, and what one player is shown
	StateBytesMax = 128 << 10 // the state of a match, and all that its players are shown
	// MatchesMax is how many matches a player may have, ended ones that are kept included. Those
	// that are created at the same moment do not see each other.
	MatchesMax     = 1000
	SlotMatchesMax = 1 << 16 // matches of one slot
	PageMax        = 50      // matches that are listed at a time

	// TimeDefault is how long a turn may take unless the rules say, and TimeMax what they may say.
	TimeDefault = 30 * 24 * time.Hour
	TimeMax     = 365 * 24 * time.Hour
	// Kept is how long a match is there after its end.
	Kept = 7 * 24 * time.Hour
)

const (
	// racesMax is how often a request is decided that others get ahead of. All players of a match
	// may move at once.
	racesMax = 2 * PlayersMax
	// tellMax is how long a turn waits for its notifications, before it leaves them to a job.
	tellMax = time.Second
	// retryFirst is the pause before a job is left for what is not done. It doubles up to retryMax.
	retryFirst = 5 * time.Second
	retryMax   = time.Hour
	// triesMax is after how many jobs, a month of them, a match is deleted whose deadline has
	// passed: its rules are gone, or fail.
	triesMax = 750
	// dueAtOnce is how many matches one tick sees to.
	dueAtOnce = 256
)
