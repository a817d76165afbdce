package index

import "github.com/thronggrid/throng/grid/core/metrics"

// Stats describes one index as of its latest update. The values are zero until the first update.
type Stats struct {
	Name    string
	Entries int
	Bytes   int  // approximate memory use
	Current bool // whether the latest update of the index succeeded
}

// Stats returns the statistics of all indexes, in no particular order.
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

// count records the index's statistics after an update, for Indexes.Stats to read.
func (f *follower) count(failed bool) {
	s := Stats{Current: !failed}
	if f.entries != nil {
		s.Entries, s.Bytes = len(f.entries.byID), f.entries.bytes
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.stats = s
}

// Metrics adds the metrics of all indexes to r.
func (x *Indexes) Metrics(r *metrics.Registry) {
	if x == nil {
		x = new(Indexes)
	}
	for r, s := range metrics.Each(r, x.Stats()) {
		r = r.With("index", s.Name)
		r.Gauge("throng_storage_index_entries", "Objects in a storage index. The oldest are "+
			"evicted at its registered limit.", s.Entries)
		r.Gauge("throng_storage_index_memory_bytes", "Estimated memory used by a storage index. "+
			"The oldest objects are evicted at 1 GiB.", s.Bytes)
		r.Gauge("throng_storage_index_current", "1 if the index's last refresh succeeded; 0 if it "+
			"failed or the index is still loading.", s.Current)
	}
}
