package host

import (
	"io"
	"time"

	"github.com/thronggrid/throng/shard/internal/chans"
)

// progressEvery is the interval between progress log lines while a node is starting.
const progressEvery = time.Second

// A warning is logged if the wall clock is more than clockBehindMax behind a shard's newest
// timestamp.
const clockBehindMax = 500 * time.Millisecond

// loading counts the bytes read from a snapshot and logs the progress.
type loading struct {
	r    io.Reader
	g    *Group
	read int64 // bytes read so far
	next int64 // when to log again, in µs
}

func (g *Group) loading(r io.Reader) *loading {
	return &loading{r: r, g: g, next: g.host.clock.Micros() + progressEvery.Microseconds()}
}

func (l *loading) Read(b []byte) (int, error) {
	n, err := l.r.Read(b)
	l.read += int64(n)
	if now := l.g.host.clock.Micros(); now >= l.next {
		l.next = now + progressEvery.Microseconds()
		l.g.host.options.Logger.Info("loading a snapshot", "shard", l.g.number,
			"read", l.read, "of", l.g.snapshotBytes)
	}
	return n, err
}

// reportReplay periodically logs the progress of log replay until every group is serving.
func (h *Host) reportReplay() {
	groups := *h.roster.Load()
	begin := make([]uint64, len(groups))
	for i, g := range groups {
		begin[i] = g.fsm.applied()
	}
	var again func()
	again = func() {
		if chans.Closed(h.stop) {
			return
		}
		for i, g := range groups {
			last, err := g.log.LastIndex()
			if g.Serving() || err != nil {
				continue
			}
			at := max(g.fsm.applied(), begin[i])
			h.options.Logger.Info("replaying the log", "group", groupName(g.number),
				"entry", at, "of", last)
		}
		if !h.leads() {
			h.clock.AfterFunc(progressEvery, again)
		}
	}
	h.clock.AfterFunc(progressEvery, again)
}

// checkClock warns if the wall clock is behind the shard's newest timestamp. New timestamps will be
// in the future until the wall clock catches up.
func (g *Group) checkClock() {
	if g.machine == nil {
		return
	}
	behind := time.Duration(g.machine.Stamp()-g.host.clock.Micros()) * time.Microsecond
	if behind > clockBehindMax {
		g.host.options.Logger.Warn("this machine's clock is behind the shard's stored "+
			"timestamps, so new timestamps will be in the future until it catches up: "+
			"check the clock",
			"group", groupName(g.number), "behind", behind.Round(time.Millisecond))
	}
}
