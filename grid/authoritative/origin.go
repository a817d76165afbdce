package authoritative

import (
	"context"
	"io"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/lobby"
)

// Origin names the code that runs a match. Its functions must be safe for concurrent use.
type Origin struct {
	Module   string
	Checksum string // of the modules' files
	// Version returns the version of the modules. A match that starts while the modules load gets
	// its number only later.
	Version func() uint64
	// Outdated reports whether new matches get other files.
	Outdated func() bool
	// Release, if set, is called once the match has ended or left this node.
	Release func()
}

// Code identifies the modules that have saved a match. It is zero if they are unknown.
type Code struct {
	Checksum string `codec:"omitempty"`
	Version  uint64 `codec:"omitempty"` // 0 if the modules had no number yet
}

// SetOrigin records which code runs a match. An Open function calls it with its Dispatcher.
func SetOrigin(d Dispatcher, o Origin) {
	if l, is := d.(*loop); is {
		l.origin.Store(&o)
	}
}

// SavedCode returns the code that an Open function should use to resume a match. It is zero for a
// new match. Open may wait for that code until the context ends.
func SavedCode(d Dispatcher) (context.Context, Code) {
	if l, is := d.(*loop); is && !l.usesActiveCode {
		return l.host.ctx, l.savedBy
	}
	return context.Background(), Code{}
}

// code returns the code that runs the match, or that has run it if it has no handler now.
func (l *loop) code() Code {
	if o := l.origin.Load(); o != nil && !l.usesActiveCode {
		return Code{o.Checksum, o.Version()}
	}
	return l.savedBy
}

// isOutdated reports whether a deploy has replaced the code that runs the match.
func (l *loop) isOutdated() bool {
	o := l.origin.Load()
	return o != nil && o.Outdated()
}

// refusesStrangers reports whether Play must send newcomers to a match of the active version.
// Players who share a code have chosen each other, so they still meet in the same match.
func (l *loop) refusesStrangers() bool {
	return l.lobby != "" && !lobby.HasCode(l.lobby) && l.isOutdated()
}

// noteDeploy makes the next update inform the lobby if refusesStrangers has changed.
func (l *loop) noteDeploy() {
	if refuses := l.refusesStrangers(); refuses != l.refusedStrangers {
		l.refusedStrangers = refuses
		l.seatsChanged = true
	}
}

// open opens the match's handler.
func (l *loop) open() error {
	// The previous handler's code is held meanwhile, or it might have to be loaded again.
	l.savedBy = l.code()
	defer l.origin.Swap(nil).release()
	handler, err := l.host.Open(l.Module, l.ID, l)
	if err != nil && l.host.ctx.Err() != nil {
		return errNotOwner // the node has stopped while the match waited for its code
	} else if err != nil {
		return err
	}
	l.handler = handler
	if h, is := handler.(Ruled); is && !l.isOver() {
		hadEnded := l.rules.Ends // if other code lacks it, the match must become unsettled
		l.rules = h.Rules()
		l.rules.Ends = l.rules.Ends || hadEnded
	}
	return nil
}

func (l *loop) closeHandler() {
	if c, is := l.handler.(io.Closer); is {
		_ = c.Close() // the handler is gone either way
	}
	l.handler = nil
	l.idle = nil
}

// dropHandler frees the handler and its code.
func (l *loop) dropHandler() {
	l.closeHandler()
	l.savedBy = l.code()
	l.origin.Swap(nil).release()
}

func (o *Origin) release() {
	if o != nil && o.Release != nil {
		o.Release()
	}
}

// Origins iterates over this node's running matches that have an Origin, in no particular order.
func (h *Host) Origins(yield func(grid.ID, Origin) bool) {
	h.loops.Range(func(id, l any) bool {
		o := l.(*loop).origin.Load()
		return o == nil || l.(*loop).isOutOfSight.Load() || yield(id.(grid.ID), *o)
	})
}

// IsFromStartup reports whether the modules have created a match while they were loading. Such a
// match, for example a lobby, may never end by itself.
func IsFromStartup(id grid.ID) bool { return isFromStartup(id) }
