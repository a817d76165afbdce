package admin

// Ceiling is a fixed limit that a growing game can reach, and how much of it is used. Limit is
// positive, and has the same unit as Used.
type Ceiling struct {
	Name        string
	Used, Limit int64
}

func ceilingsTable(s *Sample) []Metric {
	perCeiling := perItem("ceiling", s.Ceilings, func(c *Ceiling) string { return c.Name })
	return []Metric{
		perCeiling("throng_ceiling_used_ratio", Gauge,
			"Used share of a fixed limit, where 1 is full; docs/operate/ceilings.md lists them. "+
				"A per-slot limit reports the fullest slot on this node.",
			func(c *Ceiling) float64 { return float64(c.Used) / float64(c.Limit) }),
	}
}
