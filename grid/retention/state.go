package retention

import (
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// The limits of the rules.
const (
	GuestDaysMin = 7      // the fewest days for which idle guests are kept
	DaysMax      = 36_500 // the most days in a rule
)

const (
	level = 6
	// restoreLevel is the feature level from which the slot records restores.
	restoreLevel = 7

	kindSet      grid.Kind = 0x3E81
	kindAdvance  grid.Kind = 0x3E82
	kindRestored grid.Kind = 0x3E83
	kindGet      grid.Kind = 0x3E91

	lacks = "retention has no command"

	day = 24 * time.Hour
	// jumpMax is the longest gap between two stored steps that counts as elapsed time.
	jumpMax = day
)

// Feature declares the stored rules, and the task that reports active guests.
var Feature = grid.Feature{
	Kinds: 0x3E00, Since: level, Lacks: lacks,
	Ops: func(grid.Services) []grid.Op { return nil },
	Internal: []grid.Op{ // a full node needs these to make room
		{Kind: kindSet, Name: "retention.set", Write: true, Frees: true},
		{Kind: kindAdvance, Name: "retention.advance", Write: true, Frees: true},
		{Kind: kindRestored, Name: "retention.restored", Write: true, Frees: true,
			Since: restoreLevel},
	},
	State:  grid.StateOf(func() *State { return new(State) }, decodeState),
	Things: [2]string{"retention_rules"},
	Task:   newTask,
}

var errOutdated = fault.New(fault.Aborted, "the rules have changed, or another node applies them")

// Rules holds how many days things are kept. With 0, they are kept forever.
type Rules struct {
	ChatDays  int64 // from the time at which a message was sent
	GuestDays int64 // from the end of the UTC day on which a guest last played
}

// Check returns an error if a number of days is out of range.
func (r Rules) Check() error {
	switch {
	case r.ChatDays < 0 || r.ChatDays > DaysMax:
		return fault.New(fault.InvalidArgument,
			"cannot keep chat for %d days: use 1 to %d, or 0 to keep all", r.ChatDays, DaysMax)
	case r.GuestDays != 0 && (r.GuestDays < GuestDaysMin || r.GuestDays > DaysMax):
		return fault.New(fault.InvalidArgument,
			"cannot keep guests for %d days: use %d to %d, or 0 to keep all",
			r.GuestDays, GuestDaysMin, DaysMax)
	}
	return nil
}

// Counts holds the numbers of removed messages and guests.
type Counts struct{ Messages, Guests int64 }

// Pass describes the running or the latest pass. Times are in Unix microseconds.
type Pass struct {
	Started  int64 // 0 before the first pass
	Finished int64 // 0 while the pass is running
	Cursor   Cursor
	Removed  Counts
	// unfinished is set if a locked guest could not be deleted, which needs another pass.
	unfinished bool
}

func (p *Pass) running() bool { return p.Started != 0 && p.Finished == 0 }

// State is the state of the slot. Times are in Unix microseconds.
//
//codec:generate reply append=.append decode=readState
type State struct {
	revision uint64 // counts the commands
	Rules    Rules
	// GuestsSince is when the rule for guests was first set, or 0.
	GuestsSince int64
	// IdleSince is when every guest last counted as seen, or 0. A restore sets it, and so does the
	// end of a pause.
	IdleSince int64
	// Checked is the time of the latest step, or of the latest change of the rules.
	Checked int64
	changed bool // the rules were set after the latest pass had started
	Pass    Pass

	// restore is the latest Client.Restore that the slot has recorded.
	restore int64 `codec:"omitempty"`
	// unconfirmed is set from a restore until the rules are set again.
	unconfirmed bool `codec:"omitempty"`
	// unlocking is set while the pass cancels the removals that were pending at a restore.
	unlocking bool `codec:"omitempty"`
	// unrecorded is set by Client.Get if the node knows of a restore that the slot does not.
	unrecorded bool `codec:"-"`
}

// Paused reports whether the rules must be set again before they apply at the given time.
func (s *State) Paused(now int64) bool {
	gap := max(now-s.Checked, s.Checked-now)
	return s.Rules != Rules{} && (s.Restored() || gap > jumpMax.Microseconds())
}

// Restored reports whether the data has gone back in time since the rules were last set.
func (s *State) Restored() bool {
	return s.unrecorded || s.unconfirmed || s.Checked == neverChecked
}

// cutoffs holds the rules as points in time. The zero value removes nothing.
type cutoffs struct {
	chat   int64 // Unix microseconds
	guests account.Idle
}

func (s *State) cutoffs(r Rules, now int64) (c cutoffs) {
	if r.ChatDays > 0 {
		c.chat = max(now-r.ChatDays*day.Microseconds(), 0)
	}
	if r.GuestDays > 0 {
		c.guests.Before = account.DayOf(now) - r.GuestDays
	}
	// Nobody could play during the gap, or its days are lost, so it must not count as idle time.
	tooSoon := s.IdleSince != 0 && c.guests.Before <= account.DayOf(s.IdleSince)
	if tooSoon || s.Paused(now) || s.unrecorded {
		c.guests.Before = 0
	}
	if s.GuestsSince != 0 {
		c.guests.Unknown = account.DayOf(s.GuestsSince)
	}
	return c
}

//codec:generate command
type setCommand struct {
	rules Rules
	now   int64
}

func (c *setCommand) validate() error { return c.rules.Check() }

func (s *State) set(t *grid.Turn, c setCommand) error {
	s.revision++
	if s.Paused(c.now) {
		s.IdleSince = c.now
	}
	s.unconfirmed = false
	s.Rules = c.rules
	s.Checked = c.now
	s.changed = true
	if s.GuestsSince == 0 && c.rules.GuestDays > 0 {
		s.GuestsSince = c.now
	}
	if t.FeatureLevel >= restoreLevel && c.rules.GuestDays > 0 {
		// A date from a wrong clock would keep the guests until then.
		s.GuestsSince = min(s.GuestsSince, c.now)
		s.IdleSince = min(s.IdleSince, c.now)
	}
	return nil
}

// advanceCommand stores a step of the node that has read the given revision.
//
//codec:generate command
type advanceCommand struct {
	revision uint64
	now      int64
	pass     Pass
}

func (s *State) advance(_ *grid.Turn, c advanceCommand) (State, error) {
	if c.revision != s.revision {
		return State{}, errOutdated
	}
	s.revision++
	if !s.Paused(c.now) {
		s.Checked = c.now
	}
	if c.pass.running() && !s.Pass.running() {
		s.changed = false
	}
	s.Pass = c.pass
	s.unlocking = s.unlocking && s.Pass.running()
	return *s, nil
}

var commands = grid.Handlers[*State]{
	kindSet:      grid.Action((*State).set),
	kindAdvance:  grid.Command((*State).advance),
	kindRestored: grid.Action((*State).recordRestore),
}

// Apply implements grid.State.
func (s *State) Apply(t *grid.Turn, kind grid.Kind, body, out []byte) ([]byte, error) {
	return commands.Run(s, lacks, t, kind, body, out)
}

// Query implements grid.State.
func (s *State) Query(kind grid.Kind, _, out []byte) ([]byte, error) {
	if kind != kindGet {
		return out, grid.NoCommand("retention has no query", kind)
	}
	return s.append(out), nil
}

// Clone returns a copy of the state.
func (s *State) Clone() *State { return new(*s) }

// Sizes implements grid.State.
func (s *State) Sizes() (rules, _ grid.Size) {
	n := int64(min(s.revision, 1))
	return grid.Size{Count: n, Bytes: n * 150}, grid.Size{}
}

// Encode implements grid.State.
func (s *State) Encode(e *pack.Encoder) { e.End(s.append(e.Begin())) }

func decodeState(d *pack.Decoder) (*State, error) {
	s, err := readState(d.Next())
	return &s, err
}

func home() grid.Slot { return grid.SlotOf([]byte("\x00retention")) }
