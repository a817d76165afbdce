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
	DescriptionBytesMax = 4096          // the longest description of one
	CategoryMax         = 127           // the highest category
	AttemptsMax         = math.MaxInt32 // scores that an owner may be allowed in one round
)

// Rules make a board a tournament: [start, end, duration, size, attempts, join, category, title,
// description, created]. Times are seconds since 1970.
type Rules struct {
	Start int64 // before it no score is taken; 0: when the tournament is made
	End   int64 // from then on none is; 0: never
	// Duration is for how many seconds scores are taken, from Start on or, with a schedule, from
	// each of its times on.
	Duration     int64
	MaxSize      int  // how many owners may have a record in a round; 0: any number
	MaxAttempts  int  // how many scores each of them may write in a round; 0: any number
	JoinRequired bool // owners have to join each round before they write to it
	Category     int  // 0 to CategoryMax: the game's own, for lists
	Title        string
	Description  string
	Created      int64 // when the tournament was made; in a request it does not count
}

const rulesFields = 10

func (r *Rules) append(b []byte) []byte {
	b = pack.AppendInt(pack.AppendInt(pack.AppendArray(b, rulesFields), r.Start), r.End)
	b = pack.AppendInt(pack.AppendInt(b, r.Duration), int64(r.MaxSize))
	b = pack.AppendBool(pack.AppendInt(b, int64(r.MaxAttempts)), r.JoinRequired)
	b = pack.AppendString(pack.AppendInt(b, int64(r.Category)), r.Title)
	return pack.AppendInt(pack.AppendString(b, r.Description), r.Created)
}

// readRules reads what append appended, and keeps nothing of it. An error stays with the cursor.
func readRules(in *pack.Cursor) *Rules {
	more := in.Fields(rulesFields)
	r := &Rules{Start: in.Int(), End: in.Int(), Duration: in.Int(), MaxSize: int(in.Int()),
		MaxAttempts: int(in.Int()), JoinRequired: in.Bool(), Category: int(in.Int()),
		Title: string(in.String()), Description: string(in.String()), Created: in.Int()}
	_ = in.End(more)
	return r
}

// check returns an error for who made the rules of a board, which may be spread over slots.
func (r *Rules) check(spread bool) error {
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
	case r.MaxSize > 0 && spread:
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

// madeAt returns the rules as a tournament has them that was made at a time.
func (r Rules) madeAt(created int64) *Rules {
	r.Start, r.Created = cmp.Or(r.Start, created), created
	return &r
}

// Ended says whether the tournament is over for good at a time.
func (r *Rules) Ended(at int64) bool { return r.End != 0 && at >= r.End }

// Round is one period of a tournament. Times are seconds since 1970.
type Round struct {
	Opens, Closes int64 // scores are taken from the first on, and before the second
	// Reset is when the next round begins, or the tournament ends: the name of the period in
	// requests for records. 0: never.
	Reset int64
}

// Open says whether scores are taken at a time.
func (r Round) Open(at int64) bool { return r.Opens <= at && at < r.Closes }

// Round returns the round at a time, of a tournament with a schedule, "" for none: the first one
// before the start, and the last one behind the end.
func (r *Rules) Round(schedule string, at int64) Round {
	if r.Ended(at) {
		at = r.End - 1
	}
	round := Round{Opens: r.Start, Closes: r.Start + r.Duration}
	if schedule != "" {
		began, _ := cron.Prev(schedule, max(at, r.Start)+1)
		if began+r.Duration <= r.Start { // it had closed before there was a tournament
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
