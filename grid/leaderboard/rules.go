package leaderboard

import (
	"cmp"
	"math"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard/cron"
	"github.com/thronggrid/throng/grid/pack"
)

// The limits of tournaments.
const (
	TitleBytesMax       = 1024          // the longest title of a tournament
	DescriptionBytesMax = 4096          // the longest description of a tournament
	CategoryMax         = 127           // the highest category
	AttemptsMax         = math.MaxInt32 // attempts per owner in one round
)

// Rules configures a tournament. Times are in Unix seconds.
//
//codec:generate append=.append decode=decodeRules
type Rules struct {
	Start int64 // when the tournament starts; defaults to its creation time
	End   int64 // when the tournament ends, or 0 for never
	// Duration is how many seconds a round accepts scores, counted from Start or, with a schedule,
	// from each scheduled time.
	Duration     int64
	MaxSize      int  // the maximum number of owners per round, or 0 for unlimited
	MaxAttempts  int  // the maximum number of scores per owner and round, or 0 for unlimited
	JoinRequired bool // owners must join each round before writing a score
	Category     int  // a game-defined number for filtering lists, from 0 to CategoryMax
	Title        string
	Description  string
	Created      int64 // when the tournament was created; ignored in requests
}

// readRules decodes Rules, copying the strings. Errors are reported by the cursor's Err method.
func readRules(in *pack.Cursor) *Rules {
	r, _ := decodeRules(in)
	return &r
}

// check validates a tournament's rules. A striped tournament cannot limit its number of players,
// because no stripe knows how many players the others have.
func (r *Rules) check(isStriped bool) error {
	wrong := func(format string, args ...any) error {
		return fault.New(fault.InvalidArgument, format, args...)
	}
	switch {
	case min(r.Start, r.End, r.Created) < 0 || max(r.Start, r.End, r.Created) > endMax:
		return wrong("a tournament from %d to %d: use seconds since 1970, or 0", r.Start, r.End)
	case r.Duration < 1 || r.Duration > endMax:
		return wrong("a tournament's duration of %d seconds: use 1 to %d", r.Duration, endMax)
	case r.MaxSize < 0 || r.MaxSize > math.MaxInt32:
		return wrong("a tournament for %d owners: use 1 to %d, or 0", r.MaxSize, math.MaxInt32)
	case r.MaxSize > 0 && isStriped:
		return wrong("no stripe knows how many owners the others have: " +
			"make the tournament without stripes, or without a size")
	case r.MaxAttempts < 0 || r.MaxAttempts > AttemptsMax:
		return wrong("%d attempts: use 1 to %d, or 0", r.MaxAttempts, AttemptsMax)
	case r.Category < 0 || r.Category > CategoryMax:
		return wrong("there is no category %d: use 0 to %d", r.Category, CategoryMax)
	}
	return cmp.Or(checkText("tournament's title", r.Title, TitleBytesMax),
		checkText("tournament's description", r.Description, DescriptionBytesMax))
}

// madeAt returns a copy of the rules with the given creation time. A zero Start defaults to the
// creation time.
func (r Rules) madeAt(created int64) *Rules {
	r.Start, r.Created = cmp.Or(r.Start, created), created
	return &r
}

// Ended reports whether the whole tournament is over at the given time.
func (r *Rules) Ended(at int64) bool { return r.End != 0 && at >= r.End }

// Round is one period of a tournament. Times are in Unix seconds.
type Round struct {
	Opens, Closes int64 // scores are accepted from Opens until just before Closes
	// Reset is when the next round begins or the tournament ends, or 0 for never. Pass it as the
	// period of a read request to read this round.
	Reset int64
}

// Open reports whether the round accepts scores at the given time.
func (r Round) Open(at int64) bool { return r.Opens <= at && at < r.Closes }

// Round returns the round at the given time. Before the tournament starts it returns the first
// round, and after the tournament ends it returns the last. The schedule argument is the board's
// reset schedule, which may be empty.
func (r *Rules) Round(schedule string, at int64) Round {
	if r.Ended(at) {
		at = r.End - 1
	}
	round := Round{Opens: r.Start, Closes: r.Start + r.Duration}
	if schedule != "" {
		began, _ := cron.Prev(schedule, max(at, r.Start)+1)
		if began+r.Duration <= r.Start { // skip a round that closed before the tournament started
			began, _ = cron.Next(schedule, r.Start)
		}
		round = Round{Opens: max(began, r.Start), Closes: began + r.Duration}
		if next, found := cron.Next(schedule, round.Opens); found && next <= endMax {
			round.Reset = next
		}
	}
	if r.End != 0 && (round.Reset == 0 || round.Reset > r.End) {
		round.Reset = r.End
	}
	if round.Reset != 0 {
		round.Closes = min(round.Closes, round.Reset)
	}
	return round
}
