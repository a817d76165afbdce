package authoritative

import (
	"context"
	"errors"
	"io"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
)

// Origin names the code that runs a match. Its functions must be safe for concurrent use.
type Origin struct {
	Module   string
	Checksum string // of the modules' files
	// Version returns the version of the modules. A match that starts while the modules load gets
	// its number only later.
	Version func() uint64
	// Active returns the code that new matches get, or zero if there is none.
	Active func() Code
	// Release, if set, is called once the match has ended or left this node.
	Release func()

	// The match sets the other fields.
	TakesDeploys bool // see Rules
	// Refused is the latest deploy that the match could not take, and Refusal the error.
	Refused Code
	Refusal string
}

// Outdated reports whether new matches get other files.
func (o *Origin) Outdated() bool {
	active := o.Active().Checksum
	return active != "" && active != o.Checksum
}

// IsStuck reports whether the match has failed to take the active version.
func (o *Origin) IsStuck() bool { return o.Refusal != "" && o.Refused == o.Active() }

// AwaitsDeploy reports whether the match is about to try the active version. Its number must be
// higher, because a match can move to a node that has not loaded a deploy yet.
func (o *Origin) AwaitsDeploy() bool {
	return o.TakesDeploys && o.Outdated() && !o.IsStuck() && o.Active().Version > o.Version()
}

func (o *Origin) release() {
	if o != nil && o.Release != nil {
		o.Release()
	}
}

// Code identifies the modules that have saved a match. It is zero if they are unknown.
type Code struct {
	Checksum string `codec:"omitempty"`
	Version  uint64 `codec:"omitempty"` // 0 if the modules had no number yet
}

// SetOrigin records which code runs a match. An Open function calls it with its Dispatcher.
func SetOrigin(d Dispatcher, o Origin) {
	if d, is := d.(dispatcher); is {
		d.l.code.origin.Store(&o)
	}
}

// SavedCode returns the code that an Open function should use to resume a match. It is zero for a
// new match. Open may wait for that code until the context ends.
func SavedCode(d Dispatcher) (context.Context, Code) {
	if d, is := d.(dispatcher); is && !d.l.code.usesActive {
		return d.l.host.ctx, d.l.code.savedBy
	}
	return context.Background(), Code{}
}

// Origins iterates over this node's running matches that have an Origin, in no particular order.
func (h *Host) Origins(yield func(grid.ID, Origin) bool) {
	h.loops.Range(func(id, found any) bool {
		l := found.(*loop)
		o := l.code.origin.Load()
		return o == nil || l.settler.isOutOfSight.Load() || yield(id.(grid.ID), *o)
	})
}

// code opens and closes a match's handlers, and knows which version each runs.
type code struct {
	l          *loop
	origin     atomic.Pointer[Origin] // nil unless SetOrigin was called; any goroutine may read it
	savedBy    Code                   // has saved the state from which the handler resumes
	usesActive bool                   // Open must ignore savedBy
}

// current returns the code that runs the match, or that has run it if it has no handler now.
func (c *code) current() Code {
	if o := c.origin.Load(); o != nil && !c.usesActive {
		return Code{o.Checksum, o.Version()}
	}
	return c.savedBy
}

// staysOutdated reports whether a deploy has replaced the code that the match will go on running.
func (c *code) staysOutdated() bool {
	o := c.origin.Load()
	if o == nil || !o.Outdated() {
		return false
	}
	return !o.TakesDeploys || o.IsStuck()
}

// open opens the match's handler.
func (c *code) open() error {
	l := c.l
	// The previous handler's code is held meanwhile, or it might have to be loaded again.
	c.savedBy = c.current()
	defer c.origin.Swap(nil).release()
	handler, err := l.host.Open(l.record.Module, l.record.ID, dispatcher{l})
	if err != nil && l.host.ctx.Err() != nil {
		return errNotOwner // the node has stopped while the match waited for its code
	} else if err != nil {
		return err
	}
	l.handler = handler
	if h, is := handler.(Ruled); is && !l.isOver() {
		rules := h.Rules()
		// If other code lacks the callback, the match becomes unsettled.
		rules.Ends = rules.Ends || l.rules.Ends
		c.setRules(rules)
	}
	return nil
}

func (c *code) setRules(r Rules) {
	c.l.rules = r
	c.l.clock.sleeps = r.Sleeps
	if o := c.origin.Load(); o != nil && r.TakesDeploys {
		taking := *o
		taking.TakesDeploys = true
		c.origin.Store(&taking)
	}
}

func closeHandler(h Handler) {
	if c, is := h.(io.Closer); is {
		_ = c.Close() // the handler is gone either way
	}
}

func (c *code) closeHandler() {
	closeHandler(c.l.handler)
	c.l.handler = nil
	c.l.ticker.idle = nil
	c.l.steps.interrupter.release()
}

// dropHandler frees the handler and its code.
func (c *code) dropHandler() {
	c.closeHandler()
	c.savedBy = c.current()
	c.origin.Swap(nil).release()
}

// followDeploy continues a match with Rules.TakesDeploys under a newer version, if there is one.
func (c *code) followDeploy() {
	l := c.l
	if !l.rules.TakesDeploys || l.endErr != nil {
		return
	}
	old := c.origin.Load()
	if old == nil || !old.AwaitsDeploy() {
		return
	}
	active := old.Active()
	handler, idle := l.handler, l.ticker.idle
	point := l.undoPoint()
	point.roster = l.roster.Clone()
	l.output.isTrial = true
	err := guard(c.restoreWithActive)
	l.output.isTrial = false
	if err == nil || errors.Is(err, ErrOver) {
		closeHandler(handler)
		old.release()
		c.adopt()
		l.endErr = err
		return
	}
	if l.handler != handler {
		closeHandler(l.handler)
	}
	l.handler = handler
	l.ticker.idle = idle
	l.undo(point)
	stuck := *old
	stuck.Refused = active
	stuck.Refusal = failureText(err)
	if tried := c.origin.Swap(&stuck); tried != old {
		tried.release()
	}
	l.log().Error("a match cannot take the deploy, and stays on its earlier code",
		"version", old.Version(), "deploy", active.Version, "error", err)
}

// restoreWithActive replaces the handler with one of the active version. It leaves the previous one
// open, for the caller to close or to put back.
func (c *code) restoreWithActive() error {
	l := c.l
	state, err := l.steps.handlerState()
	if err != nil {
		return err
	}
	c.usesActive = true
	handler, err := l.host.Open(l.record.Module, l.record.ID, dispatcher{l})
	c.usesActive = false
	if err != nil {
		return err
	}
	l.handler = handler
	if h, is := handler.(Ruled); !is || h.Rules().Defined != l.rules.Defined {
		return errors.New("the new version is another kind of handler")
	}
	if shares(handler) != l.sharing.isOn() { // the players have learned that when they joined
		return errors.New("only one of the two versions shares its state")
	}
	if err := l.steps.restoreHandler(handler, state); err != nil {
		return err
	}
	return l.sharing.try() // it fails first if Restore has not converted the state
}

// adopt applies the rules of the handler that a deploy has brought.
func (c *code) adopt() {
	l := c.l
	c.setRules(l.handler.(Ruled).Rules())
	if l.rules.Durable && l.keeper.interval == 0 {
		l.keeper.interval = time.Second
		l.isSaved.Store(true)
	}
	l.noteChange()
	l.keeper.hurry()
	l.offer.mustReport = true
	l.attendance.isStale = true // it may admit spectators now
	l.ticker.restart(l.host.Clock.Micros())
	if !l.output.isHeld() {
		l.output.release(nil)
	}
}
