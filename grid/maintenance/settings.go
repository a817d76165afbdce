// Package maintenance closes the game to players for a while, and to old builds of the game.
//
// One slot stores the Settings. Each node polls them into its Gate, which the edges ask before they
// serve a player. While nothing is set, that costs one atomic load. A node that cannot reach the
// slot keeps its last settings, and does not start without any.
//
// The slot also sends each change of the closure to the job queue and to the turn-based matches of
// all slots, so that reward callbacks and turn deadlines wait for the opening.
package maintenance

import (
	"context"
	"regexp"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/turn"
)

// waitLevel is the feature level from which turn deadlines and reward callbacks wait.
const waitLevel = 6

// The limits of the settings.
const (
	TextBytesMax = 1024 // the message, and the link to an update
	TestersMax   = 1000
)

const (
	kindClose    grid.Kind = 0x3A81
	kindRequire  grid.Kind = 0x3A82
	kindAnnounce grid.Kind = 0x3A83
	kindGet      grid.Kind = 0x3A91

	lacks = "maintenance has no command"
)

// Feature declares the stored settings.
var Feature = grid.Feature{
	Kinds: 0x3A00, Since: 5, Lacks: lacks,
	Ops: func(grid.Services) []grid.Op { return nil },
	Internal: []grid.Op{ // an operator needs these most when memory or disk is short
		{Kind: kindClose, Name: "maintenance.close", Write: true, Frees: true},
		{Kind: kindRequire, Name: "maintenance.require", Write: true, Frees: true},
		{Kind: kindAnnounce, Name: "maintenance.announce", Write: true, Idempotent: true,
			Frees: true, Since: waitLevel},
	},
	State:  grid.StateOf(func() *Settings { return new(Settings) }, decodeState),
	Things: [2]string{"maintenance_settings"},
}

// Closure closes the game. The zero value opens it. Times are in Unix microseconds.
//
//codec:generate command append=.append decode=readClosure
type Closure struct {
	Starts  int64 // when players are refused
	Ends    int64 // the expected end, or 0; the game never opens by itself
	Grace   int64 // how long before Starts the matches are told to end
	Message string
	Testers []grid.ID `codec:"max=TestersMax"`
}

// Minimum is the oldest build of the game that may connect. The zero value allows all.
//
//codec:generate command append=.append decode=readMinimum
type Minimum struct{ Version, URL string }

// Settings is the state of the slot. Its slices are never modified.
//
//codec:generate reply append=.append decode=readSettings
type Settings struct {
	Revision uint64 // counts the changes
	Closure  Closure
	Minimum  Minimum
}

func checkText(what, text string) error {
	if len(text) > TextBytesMax || !utf8.ValidString(text) {
		return fault.New(fault.InvalidArgument, "the %s must be text of up to %d bytes",
			what, TextBytesMax)
	}
	return nil
}

func (c *Closure) validate() error { return checkText("message", c.Message) }

var versionPattern = regexp.MustCompile(`^([0-9]{1,15}(\.[0-9]{1,15}){0,3})?$`)

func (m *Minimum) validate() error {
	if !versionPattern.MatchString(m.Version) {
		return fault.New(fault.InvalidArgument,
			"the version is %.40q: want up to four numbers, such as 1.4.2", m.Version)
	}
	return checkText("link", m.URL)
}

var commands = grid.Handlers[*Settings]{
	kindClose: grid.Action(func(s *Settings, t *grid.Turn, c Closure) error {
		s.Revision, s.Closure = s.Revision+1, c
		s.announce(t)
		return nil
	}),
	kindAnnounce: func(s *Settings, t *grid.Turn, _, out []byte) ([]byte, error) {
		s.announce(t)
		return out, nil
	},
	kindRequire: grid.Action(func(s *Settings, _ *grid.Turn, m Minimum) error {
		s.Revision, s.Minimum = s.Revision+1, m
		return nil
	}),
}

// announce sends the closure's start to the features that wait for the opening.
func (s *Settings) announce(t *grid.Turn) {
	if t.FeatureLevel >= waitLevel {
		job.HoldRewards(t, s.Closure.Starts)
		turn.Pause(t, s.Closure.Starts)
	}
}

// Apply implements grid.State.
func (s *Settings) Apply(t *grid.Turn, kind grid.Kind, body, out []byte) ([]byte, error) {
	return commands.Run(s, lacks, t, kind, body, out)
}

// Query implements grid.State.
func (s *Settings) Query(kind grid.Kind, _, out []byte) ([]byte, error) {
	if kind != kindGet {
		return out, grid.NoCommand("maintenance has no query", kind)
	}
	return s.append(out), nil
}

// Clone returns a copy of the state.
func (s *Settings) Clone() *Settings { return new(*s) }

// Sizes implements grid.State.
func (s *Settings) Sizes() (settings, _ grid.Size) {
	n := int64(min(s.Revision, 1))
	return grid.Size{Count: n, Bytes: n * int64(100+16*len(s.Closure.Testers))}, grid.Size{}
}

// Encode implements grid.State.
func (s *Settings) Encode(e *pack.Encoder) { e.End(s.append(e.Begin())) }

func decodeState(d *pack.Decoder) (*Settings, error) {
	s, err := readSettings(d.Next())
	return &s, err
}

// home is the modules' slot, which every node polls anyway.
func home() grid.Slot { return grid.SlotOf([]byte("\x00modules")) }

// Get returns the stored settings.
func Get(ctx context.Context, c grid.Calls) (Settings, error) {
	return call.Reply[Settings](c.Query(ctx, home(), kindGet, pack.AppendArray(nil, 0)))
}

// Store replaces the closure.
func (c Closure) Store(ctx context.Context, calls grid.Calls) error {
	return store(ctx, calls, kindClose, c.append(nil))
}

// Store replaces the minimum version.
func (m Minimum) Store(ctx context.Context, calls grid.Calls) error {
	return store(ctx, calls, kindRequire, m.append(nil))
}

func store(ctx context.Context, c grid.Calls, kind grid.Kind, body []byte) error {
	_, err := c.Command(ctx, home(), kind, body)
	return err
}
