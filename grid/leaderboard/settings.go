package leaderboard

import (
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard/cron"
	"github.com/thronggrid/throng/grid/leaderboard/ranking"
	"github.com/thronggrid/throng/grid/pack"
)

// The limits on boards, records and requests.
const (
	BoardNameBytesMax      = 512                // the longest name of a board
	BoardsPerSlotMax       = 10_000             // boards in one slot
	StripesMax             = 64                 // stripes of one board
	StripedPerSlotMax      = 64                 // striped boards whose root is in one slot
	StripesPerSlotMax      = 1 << 16            // non-root stripes in one slot
	BoardRecordsMax        = ranking.RecordsMax // records of one board in one period
	BoardMetadataBytesMax  = 256 << 10          // a board's metadata
	RecordMetadataBytesMax = 256 << 10          // a record's metadata
	ScheduleBytesMax       = cron.BytesMax      // the longest reset schedule
	PeriodsMax             = 100                // past periods of a board, unless it keeps all
	KeepMax                = 3650 * 24 * time.Hour
	PageRecordsMax         = 1000 // records in one reply
	OwnersMax              = 1000 // owners named in one OwnersRequest
	CursorBytesMax         = 64   // the longest cursor

	ImportedMetadataBytesMax = RecordMetadataBytesMax // the metadata of an imported board or record

	ImportedPeriodsMax = 100_000 // periods of an imported board, or one that keeps all
)

// recordMetadataDefault is the default of record_metadata_bytes_max. It is below the maximum
// because players write this metadata, and it stays in memory.
const recordMetadataDefault = 64 << 10

// settings is a board's configuration, which is fixed at creation, except for keep and the options.
// The tags select the fields that a stripeCommand holds.
type settings struct {
	sort          Sort
	operator      Operator
	authoritative bool
	schedule      string
	keep          int64  // how long past periods are retained, in seconds
	metadata      string `codec:"-"`
	stripes       int    `codec:"-"` // 0 if the board is not striped
	options       `codec:"omitempty"`
	// created is when Nakama created the board, in Unix seconds, or 0 unless it was imported.
	created int64 `codec:"-"`
}

// options holds the settings that require feature level 2.
//
//codec:generate append=appendOptions
//protocol:wire unranked:bool | tournament:leaderboard.Rules?
type options struct {
	unranked bool
	rules    *Rules `codec:"omitempty"` // nil unless the board is a tournament
}

func (s *settings) isImported() bool { return s.created != 0 }

// twoPeriods returns the length of two periods or one week, whichever is longer, up to KeepMax. It
// returns 0 for an invalid schedule. Below keepLevel, an imported board kept its periods that long.
// The time now is in Unix seconds.
func twoPeriods(schedule string, now int64) time.Duration {
	if cron.Check(schedule) != nil {
		return 0
	}
	first, _ := cron.Next(schedule, now)
	next, _ := cron.Next(schedule, first)
	return min(max(roundsKept, 2*time.Duration(next-first)*time.Second), KeepMax)
}

// hasOptions reports whether the board is unranked or a tournament. Only then does its encoding
// include the options.
func (s *settings) hasOptions() bool { return s.unranked || s.rules != nil }

// readOptions reads a board's optional unranked flag and tournament rules, and reports whether they
// were present.
func (s *settings) readOptions(in *pack.Cursor) (found bool) {
	if !in.IsArray() {
		return false
	}
	more := in.Fields(1)
	s.unranked = in.Bool()
	if more > 0 && in.IsArray() {
		s.rules, more = readRules(in), more-1
	}
	return in.End(more) == nil
}

// hasPeriods reports whether the board can ever be reset.
func (s *settings) hasPeriods() bool { return s.schedule != "" || s.rules != nil }

// check validates the settings.
func (s *settings) check() error {
	switch {
	case s.sort >= Sort(len(sorts)):
		return fault.New(fault.InvalidArgument,
			"there is no sort %d: use 0 (%v) or 1 (%v)", s.sort, Descending, Ascending)
	case s.operator.check() != nil:
		return s.operator.check()
	case s.keep < 0 || s.keep > int64(KeepMax/time.Second) && s.keep != keepForever:
		return errKeep(s.keep)
	case s.keep > 0 && s.schedule == "":
		return fault.New(fault.InvalidArgument,
			"a board that is never reset has no periods to keep: give a schedule too")
	case s.stripes < 0 || s.stripes > StripesMax:
		return fault.New(fault.InvalidArgument,
			"a board of %d stripes: use 1 to %d", s.stripes, StripesMax)
	case s.schedule != "":
		if err := cron.Check(s.schedule); err != nil {
			return err
		}
	}
	if s.rules != nil {
		if err := s.rules.check(s.stripes > 1); err != nil {
			return err
		}
	}
	return checkText("board's metadata", s.metadata, BoardMetadataBytesMax)
}

// Sort is a board's sort order.
type Sort uint8

// The sort orders. Their values are part of the wire and snapshot formats.
const (
	Descending Sort = 0 // the highest score has rank 1 (the default)
	Ascending  Sort = 1 // the lowest score has rank 1, as for race times
)

var sorts = [...]string{"descending", "ascending"}

func (s Sort) String() string { return word(sorts[:], int(s)) }

// Words returns the names of the sort orders, indexed by value.
func (Sort) Words() []string { return sorts[:] }

// ParseSort parses the name of a sort order: "descending" or "ascending".
func ParseSort(text string) (Sort, error) {
	i, err := numberOf(sorts[:], "sort", text)
	return Sort(i), err
}

// Operator determines how a submitted score is combined with the existing record.
type Operator uint8

// The operators. Their values are part of the wire and snapshot formats. For a new record, Best and
// Set store the submitted score, and Incr and Decr start from 0.
const (
	Best Operator = 0 // keeps the better score (the default)
	Set  Operator = 1 // replaces score and subscore
	Incr Operator = 2 // adds score and subscore
	Decr Operator = 3 // subtracts score and subscore
)

var operators = [...]string{"best", "set", "incr", "decr"}

// Words returns the names of the operators, indexed by value.
func (Operator) Words() []string { return operators[:] }

func (o Operator) check() error {
	if o < Operator(len(operators)) {
		return nil
	}
	return fault.New(fault.InvalidArgument,
		"there is no operator %d: use 0 to %d, for %q", o, len(operators)-1, operators)
}

func (o Operator) String() string { return word(operators[:], int(o)) }

// ParseOperator parses the name of an operator: "best", "set", "incr" or "decr".
func ParseOperator(text string) (Operator, error) {
	i, err := numberOf(operators[:], "operator", text)
	return Operator(i), err
}

func word(words []string, i int) string {
	if i < len(words) {
		return words[i]
	}
	return "unknown"
}

func numberOf(words []string, what, text string) (int, error) {
	if i := slices.Index(words, text); i >= 0 {
		return i, nil
	}
	return 0, fault.New(fault.InvalidArgument,
		"there is no %s %q: use one of %q", what, text, words)
}
