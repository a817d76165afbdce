package matchmaker

import "sync/atomic"

// Work is what a Matcher has done.
type Work struct {
	Searches uint64
	CutOff   uint64 // of these, at the limit of their steps
	Groups   uint64 // that were proposed
	Backlog  int    // tickets that have waited for their first search for over a second, or ended
}

type totals struct {
	searches, cutOff, groups atomic.Uint64
	backlog                  atomic.Int64
}

// Work returns that so far. Any goroutine may ask.
func (m *Matcher) Work() Work {
	t := &m.totals
	return Work{t.searches.Load(), t.cutOff.Load(), t.groups.Load(), int(t.backlog.Load())}
}
