package sessions

import (
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
)

// If fewer than lingerWorth have come together, their senders are few, or each waits for the last:
// the next lingerPause leave at once.
const lingerWorth, lingerPause = 8, 256

// linger keeps writes that may wait (grid.Op.Lingers) until the loop gives the shards anything
// else, or for up to grid.LingerTime.
type linger struct {
	timer  *time.Timer
	over   atomic.Bool // it has fired
	staged int
	prompt int // how many are still to leave at once
}

// Linger notes that Shards has a write that need not leave in this event.
func (l *Loop) Linger() {
	w := &l.linger
	if w.prompt > 0 {
		w.prompt--
		l.Staged = true
	} else if w.staged++; w.staged == 1 {
		w.over.Store(false) // the last may have fired as it was stopped
		w.timer.Reset(grid.LingerLeft(time.Now().UnixMicro()))
	}
}

// FlushLingering gives the shards the writes that linger, before a worker changes something, or a
// request waits for them.
func (l *Loop) FlushLingering() {
	if l.linger.staged > 0 {
		l.linger.timer.Stop()
		l.linger.staged = 0
		l.Shards.Flush()
	}
}

// initLinger begins with a pause, for nothing says yet that many come.
func (l *Loop) initLinger() {
	l.linger.prompt = lingerPause
	l.linger.timer = time.AfterFunc(time.Hour, func() {
		l.linger.over.Store(true)
		l.Post()
	})
	l.linger.timer.Stop()
}

// endLinger lets the lingering writes leave, if it is their time.
func (l *Loop) endLinger() {
	w := &l.linger
	if w.staged == 0 || !l.Staged && !l.Shutdown && !w.over.Load() {
		return
	}
	if w.timer.Stop(); w.over.Swap(false) && w.staged < lingerWorth {
		w.prompt = lingerPause
	}
	w.staged, l.Staged = 0, true
}
