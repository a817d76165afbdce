package reshard

import (
	"slices"
	"time"

	"github.com/thronggrid/throng/bench/internal/steady"
	"github.com/thronggrid/throng/grid"
)

// phase is a period with one migration, or with none.
type phase struct {
	from, to time.Time
	took     time.Duration      // from the start of the migration, without its planning
	moved    map[grid.Slot]bool // the leaderboards' slots that changed their shard
	records  float64            // preloaded leaderboard records in those slots
	bytes    float64            // the plan's estimate for all slots that moved
}

// series is a kind of request whose latency is reported.
type series struct {
	name   string
	usual  []steady.Sample // before the first migration
	during []steady.Sample // in all migrations
}

func (b *bench) migrations() []phase { return slices.Concat(b.adds, b.removes) }

func dueIn(s *steady.Samples, phases ...phase) (all []steady.Sample) {
	for _, p := range phases {
		all = append(all, s.Due(p.from, p.to)...)
	}
	return all
}

func (b *bench) writes(phases ...phase) steady.Window {
	return b.load.Summarise(dueIn(&b.load.Writes, phases...))
}

// series returns the series that have samples. With few leaderboards, none of them may have moved.
func (b *bench) series() []series {
	whole := func(name string, s *steady.Samples) series {
		return series{name, dueIn(s, b.before), dueIn(s, b.migrations()...)}
	}
	writes := whole("all writes", &b.load.Writes)
	moving := series{name: "writes to moving slots", usual: writes.usual}
	others := series{name: "writes to other slots", usual: writes.usual}
	for _, p := range b.migrations() {
		for _, x := range dueIn(&b.load.Writes, p) {
			if p.moved[x.Slot] {
				moving.during = append(moving.during, x)
			} else {
				others.during = append(others.during, x)
			}
		}
	}
	all := []series{writes, moving, others,
		whole("logins", &b.load.Logins),
		whole("relayed match data", &b.load.Relayed),
		whole("authoritative match data", &b.load.Authoritative)}
	return slices.DeleteFunc(all, func(s series) bool { return len(s.during) == 0 })
}

// fewestSamples returns the size of the smallest set from which a migration's p99 is taken.
func (b *bench) fewestSamples() int {
	fewest := min(b.writes(b.adds...).Samples, b.writes(b.removes...).Samples)
	for _, s := range b.series() {
		fewest = min(fewest, len(s.during))
	}
	return fewest
}

func (b *bench) reportSeries() {
	for _, s := range b.series() {
		usual := b.load.Summarise(s.usual)
		during := b.load.Summarise(s.during)
		b.Millis(s.name+", usual p99", usual.P99)
		b.Millis(s.name+", p99", during.P99)
		if usual.Samples > 0 {
			b.Metric(s.name+", p99 over the usual", ratio(during.P99, usual.P99), "×")
		}
		b.Millis(s.name+", longest", during.Max)
		b.Metric(s.name+", samples", float64(during.Samples), "")
		b.Metric(s.name+", lost", float64(during.Lost), "")
		// The schedule may fall one sample short of a whole number of seconds.
		if min(usual.Samples+1, during.Samples) < b.options.Samples {
			b.Note("%s: %d usual samples and %d while slots moved are too few for a p99: "+
				"raise --rate", s.name, usual.Samples, during.Samples)
		}
	}
	b.Metric("migrations measured", float64(len(b.migrations())), "")
}
