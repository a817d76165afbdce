package index

// Stats are those of one index, as its last round has left it. All are zero before the first.
type Stats struct {
	Name    string
	Entries int
	Bytes   int  // about how much memory they take
	Current bool // the round has brought it up to date
}

// Stats returns those of all indexes, in no order.
func (x *Indexes) Stats() (all []Stats) {
	x.mu.Lock()
	defer x.mu.Unlock()
	for name, f := range x.byName {
		f.mu.Lock()
		s := f.stats
		f.mu.Unlock()
		s.Name = name
		all = append(all, s)
	}
	return all
}

// count notes what a round has left, for other goroutines than the follower's.
func (f *follower) count(failed bool) {
	s := Stats{Current: !failed}
	if f.entries != nil {
		s.Entries, s.Bytes = len(f.entries.byID), f.entries.bytes
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.stats = s
}
