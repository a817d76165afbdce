package leaderboard

import (
	"math"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/tournament/catalog"
)

// Each round of a tournament is one period of its board. When the tournament ends, the board is
// reset a final time. The new period then stays empty and never ends, and the last round is
// retained forever.

// roundsKept is how long a scheduled tournament retains past rounds if its command has no Keep,
// which only older releases send.
const roundsKept = 7 * 24 * time.Hour

// opening is the time window in which a tournament's current round accepts scores. It is cached
// because evaluating the schedule on every write is too slow.
type opening struct {
	opens, closes int64 // in Unix seconds
	pending       bool  // the end-of-round job has not been queued yet
}

const windowFields = 3

func (w *opening) append(b []byte) []byte {
	b = pack.AppendInt(pack.AppendInt(pack.AppendArray(b, windowFields), w.opens), w.closes)
	return pack.AppendBool(b, w.pending)
}

// read decodes a round's opening and closing times. Errors are reported by the cursor's Err method.
func (w *opening) read(in *pack.Cursor) {
	more := in.Fields(windowFields)
	*w = opening{in.Int(), in.Int(), in.Bool()}
	_ = in.End(more)
}

// check validates a round's closing time after decoding.
func (w *opening) check() error {
	if w.pending && (w.closes < 1 || w.closes > 2*endMax) {
		return fault.New(fault.InvalidArgument, "a round that closes at %d", w.closes)
	}
	return nil
}

// due returns the logical time at which to queue the end-of-round job, or math.MaxInt64.
func (w *opening) due() int64 {
	if !w.pending {
		return math.MaxInt64
	}
	return w.closes * second
}

// asTournament fills in the defaults for a tournament created at the given time.
func (s settings) asTournament(created int64) settings {
	s.rules = s.rules.madeAt(created)
	if s.schedule != "" && s.keep == 0 {
		s.keep = int64(roundsKept / time.Second)
	}
	return s
}

// hasSettings reports whether the board already has the requested settings.
func (x *board) hasSettings(s settings) bool {
	if x.rules != nil && s.rules != nil {
		if s = s.asTournament(x.rules.Created); *s.rules == *x.rules {
			s.rules = x.rules
		}
	}
	s.created = x.created
	return s == x.settings
}

// windowAt returns the opening and closing times of the tournament round that is current at the
// given logical time. It returns zero for an ordinary board.
//
// If the round has not closed yet, the result marks its end-of-round job as pending. The job must
// run only once, so it is never pending on additional stripes or on the hidden board of
// shadow-banned players.
func (x *board) windowAt(stamp int64) opening {
	if x.rules == nil {
		return opening{}
	}
	r := x.rules.Round(x.schedule, stamp/second)
	whole := x.part.of == 0 && !isShadow(x.name)
	return opening{r.Opens, r.Closes, whole && max(r.Opens, stamp/second) < r.Closes}
}

// closeRound queues the job for the end of a tournament round, unless it was already queued.
func (b *Boards) closeRound(t *grid.Turn, x *board) *board {
	if !x.window.pending {
		return x
	}
	if t.FeatureLevel >= entrantsLastLevel {
		x = b.rankEntrantsLast(x)
	}
	x = b.writableHead(b.queueCallback(t, x, job.TournamentEnd, x.window.closes))
	was := x.due()
	x.window.pending = false
	b.setTimer(x, was)
	return x
}

// updateCatalog adds a tournament to the catalog used for listing tournaments, or removes it. It
// ignores ordinary boards.
func (x *board) updateCatalog(t *grid.Turn, listed bool) {
	if r := x.rules; r != nil {
		catalog.Tell(t, catalog.Entry{Name: x.name, Start: r.Start, End: r.End,
			Category: r.Category}, listed)
	}
}
