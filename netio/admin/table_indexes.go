package admin

// Index is one of the node's storage indexes.
type Index struct {
	Name    string
	Entries int
	Bytes   int
	Current bool
}

// perIndex is a gauge with one number for each storage index.
func perIndex(name, help string, get func(*Index) float64) Metric {
	return Metric{Name: name, Type: Gauge, Help: help, Labels: []string{"index"},
		read: func(s *Sample, e *emitter) {
			for i := range s.Indexes {
				e.value(get(&s.Indexes[i]), []string{s.Indexes[i].Name})
			}
		}}
}

// indexesTable is about storage indexes.
func indexesTable() []Metric {
	return []Metric{
		perIndex("throng_storage_index_entries",
			"Objects in a storage index; at the number that it was registered with, the oldest go.",
			func(x *Index) float64 { return float64(x.Entries) }),
		perIndex("throng_storage_index_memory_bytes",
			"About how much memory they take; at 1 GiB the oldest go.",
			func(x *Index) float64 { return float64(x.Bytes) }),
		perIndex("throng_storage_index_current",
			"1 if its last look at the record tables succeeded; 0 if that failed, or while the "+
				"index is first read.",
			func(x *Index) float64 { return number(x.Current) }),
	}
}
