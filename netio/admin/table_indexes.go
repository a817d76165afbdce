package admin

// Index holds metrics for one of the node's storage indexes.
type Index struct {
	Name    string
	Entries int
	Bytes   int
	Current bool
}

func indexesTable(s *Sample) []Metric {
	perIndex := perItem("index", s.Indexes, func(x *Index) string { return x.Name })
	return []Metric{
		perIndex("throng_storage_index_entries", Gauge,
			"Objects in a storage index. The oldest are evicted at its registered limit.",
			func(x *Index) float64 { return float64(x.Entries) }),
		perIndex("throng_storage_index_memory_bytes", Gauge,
			"Estimated memory used by a storage index. The oldest objects are evicted at 1 GiB.",
			func(x *Index) float64 { return float64(x.Bytes) }),
		perIndex("throng_storage_index_current", Gauge,
			"1 if the index's last refresh succeeded; 0 if it failed or the index is still "+
				"loading.",
			func(x *Index) float64 { return number(x.Current) }),
	}
}
