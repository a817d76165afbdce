package matchmaker

import "sync/atomic"

// Counts say what the Matcher of a node has done.
type Counts struct {
	Searches uint64
	CutOff   uint64 // of these, at the limit of their steps
	Groups   uint64 // that were proposed
	Backlog  int    // tickets that have waited for their first search for over a second
}

type counters struct {
	searched, cutOff, proposed atomic.Uint64
	behind                     atomic.Int64
}

// Counts returns those so far. Any goroutine may ask.
func (m *Matcher) Counts() Counts {
	return Counts{m.searched.Load(), m.cutOff.Load(), m.proposed.Load(), int(m.behind.Load())}
}
