package maintenance

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/metrics"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/pack"
)

// The errors of refused players. Their code is not UNAVAILABLE, because proxies would take the node
// out of service, and Nakama's .NET SDK would hide the message.
var (
	ErrClosed = fault.Define(fault.FailedPrecondition, "game.closed",
		"The game is closed for maintenance.")
	ErrOutdated = fault.Define(fault.FailedPrecondition, "game.outdated",
		"This version of the game is too old.")
)

// VersionVariable is the session variable or query parameter that holds a client's version.
const VersionVariable = "game_version"

// Gate is a node's copy of the settings. It is safe for concurrent use, and nil lets everyone in.
type Gate struct {
	Clock clock.Clock

	rules    atomic.Pointer[Rules]
	revision atomic.Uint64
	nextTry  atomic.Int64 // the latest time at which a refused client was told to try again
}

// Rules is an immutable state of a Gate. The nil value refuses nobody.
type Rules struct {
	Settings
	Closed bool   // the closure has started
	notice []byte // nil without a closure

	testers          map[grid.ID]bool
	closed, outdated fault.Error
}

// Rules returns the current rules. The pointer changes whenever they do.
func (g *Gate) Rules() *Rules {
	if g == nil {
		return nil
	}
	return g.rules.Load()
}

// Revision returns the revision of the settings that the gate enforces.
func (g *Gate) Revision() uint64 { return g.revision.Load() }

// Refresh reads the settings. It must not run concurrently with itself or Run.
func (g *Gate) Refresh(ctx context.Context, calls grid.Calls) error {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	s, err := Get(ctx, calls)
	if r := g.Rules(); err == nil {
		g.Set(s)
	} else if r != nil {
		g.Set(r.Settings) // the closure starts even if the slot is unavailable
	}
	return err
}

// Run keeps the gate current until ctx ends.
func (g *Gate) Run(ctx context.Context, calls grid.Calls) {
	announced := false
	for {
		if !announced {
			announced = g.announce(ctx, calls)
		}
		wait := time.Second
		if r := g.Rules(); r.Notice() != nil && !r.Closed {
			wait = min(wait, time.Duration(r.Closure.Starts-g.Clock.Micros())*time.Microsecond)
		}
		if !clock.Wait(g.Clock, wait, ctx.Done()) {
			return
		}
		_ = g.Refresh(ctx, calls) // the status shows a node that is behind
	}
}

// announce makes a closure that was stored below waitLevel take its full effect, and reports
// whether that is done. It does no harm to a newer closure.
func (g *Gate) announce(ctx context.Context, calls grid.Calls) bool {
	if g.Refresh(ctx, calls) != nil {
		return false
	}
	if g.Rules().Notice() == nil {
		return true
	}
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	_, err := calls.Repeat(ctx, home(), kindAnnounce, pack.AppendArray(nil, 0))
	return err == nil
}

// Set makes the gate enforce the settings as of now.
func (g *Gate) Set(s Settings) {
	defer g.revision.Store(s.Revision)
	c := &s.Closure
	r := &Rules{Settings: s, Closed: c.Starts != 0 && g.Clock.Micros() >= c.Starts,
		testers: map[grid.ID]bool{}, closed: *ErrClosed, outdated: *ErrOutdated}
	if old := g.Rules(); old != nil && old.Revision == s.Revision && old.Closed == r.Closed {
		return
	} else if c.Starts == 0 && s.Minimum.Version == "" {
		g.rules.Store(nil)
		return
	}
	for _, user := range c.Testers {
		r.testers[user] = true
	}
	r.closed.Message, r.closed.Retry = cmp.Or(c.Message, ErrClosed.Message), retryHTTP
	if c.Starts != 0 {
		r.notice = notice(r.closed.Message,
			fmt.Sprintf(`{"starts":%d,"ends":%d}`, c.Starts/1000, c.Ends/1000), c.Starts)
	}
	if c.Ends != 0 {
		r.closed.Message += time.UnixMicro(c.Ends).UTC().
			Format(" (Expected end: 2006-01-02 15:04 UTC)")
	}
	r.outdated.Message += strings.TrimSuffix(
		fmt.Sprintf(" Update to %s or later: %s", s.Minimum.Version, s.Minimum.URL), ": ")
	g.rules.Store(r)
}

func notice(subject, content string, at int64) []byte {
	n := notification.Notification{ID: grid.UserID("maintenance", subject+content), Created: at,
		Code: notification.CodeMaintenance, Subject: subject, Content: content}
	return n.Event()
}

// Notice returns the push that announces the closure, or nil if there is none.
func (r *Rules) Notice() []byte {
	if r == nil {
		return nil
	}
	return r.notice
}

// Withdrawal returns the push that cancels the Notice.
func (r *Rules) Withdrawal() []byte { return notice("The game is open.", "{}", r.Closure.Starts) }

// Check returns the error for a player, or nil if the player may play.
func (r *Rules) Check(user grid.ID, version string) error {
	switch {
	case r == nil:
	case r.Minimum.Version != "" && older(version, r.Minimum.Version):
		return new(r.outdated)
	case r.Closed && !r.testers[user]:
		return new(r.closed)
	}
	return nil
}

// Overdue reports whether the game is still closed after the expected end of its closure.
func (r *Rules) Overdue(now int64) bool {
	return r != nil && r.Closed && r.Closure.Ends != 0 && now > r.Closure.Ends
}

// CheckEveryone returns an error if no player may play, so that a login need not even begin.
func (r *Rules) CheckEveryone() error {
	if r != nil && r.Closed && len(r.testers) == 0 {
		return new(r.closed)
	}
	return nil
}

// LogIn calls find for a player's account, and checks the player. While the game is closed, it lets
// find create none.
func (r *Rules) LogIn(
	version string, create bool, find func(create bool) (*account.Account, bool, error),
) (x *account.Account, created bool, err error) {
	refusal := r.Check(grid.ID{}, version)
	if refusal == nil {
		return find(create)
	} else if errors.Is(refusal, ErrOutdated) {
		return nil, false, refusal
	}
	if x, _, err = find(false); err != nil || !r.testers[x.User] {
		return nil, false, refusal
	}
	return x, false, nil
}

// older compares the leading numbers of two versions, such as "v1.10-beta" and "1.9.3".
func older(version, than string) bool {
	version = strings.TrimLeft(version, "vV")
	version = version[:len(version)-len(strings.TrimLeft(version, "0123456789."))]
	for least := range strings.SplitSeq(than, ".") {
		var first string
		first, version, _ = strings.Cut(version, ".")
		a, _ := strconv.ParseUint(cmp.Or(first, "0"), 10, 64)
		if b, _ := strconv.ParseUint(least, 10, 64); a != b {
			return a < b
		}
	}
	return false
}

// Refused sockets are told to return one after another, so they arrive at the same pace when the
// game opens.
const (
	retryGap           = 2 * time.Millisecond
	retryMin, retryMax = 3 * time.Second, 10 * time.Minute
	retryHTTP          = 15 * time.Second
)

// NextTry returns how long the next refused socket should wait.
func (g *Gate) NextTry() time.Duration {
	for first := g.Clock.Micros() + retryMin.Microseconds(); ; {
		last := g.nextTry.Load()
		wait := (max(last-first, 0) + retryGap.Microseconds()) % retryMax.Microseconds()
		if g.nextTry.CompareAndSwap(last, first+wait) {
			return retryMin + time.Duration(wait)*time.Microsecond
		}
	}
}

// MatchesEnd returns when running matches are told of the closure and when it starts, or zeros.
func (g *Gate) MatchesEnd() (warn, starts int64) {
	if r := g.Rules(); r != nil {
		return r.Closure.Starts - r.Closure.Grace, r.Closure.Starts
	}
	return 0, 0
}

// Metrics adds the gate's state to r.
func (g *Gate) Metrics(r *metrics.Registry) {
	rules := g.Rules()
	closed := rules != nil && rules.Closed
	r.Gauge("throng_game_closed", "1 while players are refused for maintenance.", closed)
	r.Gauge("throng_game_closed_overdue", "1 while the game is closed past its expected end.",
		closed && rules.Overdue(g.Clock.Micros()))
}
