package failover

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/bench/report"
)

const (
	killed = "killed"
	paused = "paused"
	cutOff = "cut off"
)

type fault struct {
	kind   string
	node   int
	at     time.Duration // time of the fault, since the start of the run
	shards []outage      // one per shard that the node led
	all    time.Duration // time until every player had a write acknowledged
	stuck  int           // players with no acknowledged write
	acked  int64         // writes between the fault and recovery
	failed map[string]int
}

func (f *fault) since(acked int64, failed map[string]int) {
	f.acked -= acked
	for code, n := range failed {
		if f.failed[code] -= n; f.failed[code] == 0 {
			delete(f.failed, code)
		}
	}
}

// outage is how long a shard accepted no new write. Zero means that it never recovered.
type outage struct {
	shard int
	lasts time.Duration
}

func (f *fault) describe(to io.Writer, number int) {
	var shards []string
	for _, s := range f.shards {
		shards = append(shards, fmt.Sprintf("shard %d after %.2f s", s.shard, s.lasts.Seconds()))
	}
	fmt.Fprintf(to, "fault %d: node %d %s; writes resumed: %s; for all players after %.2f s\n",
		number, f.node, f.kind, strings.Join(shards, ", "), f.all.Seconds())
}

// windowWritesMin is the minimum number of acknowledged writes between a fault and recovery.
const windowWritesMin = 20

func (b *bench) conclude() {
	r := b.Report
	took := map[string][]float64{}
	fewest, stuck := int64(-1), 0
	for i := range b.faults {
		f := &b.faults[i]
		r.Faults = append(r.Faults, f.entry())
		for _, s := range f.shards {
			lasts := s.lasts.Seconds()
			if lasts == 0 {
				lasts = math.Inf(1)
				stuck++
			}
			took[f.kind] = append(took[f.kind], lasts)
		}
		stuck += f.stuck
		if fewest < 0 || f.acked < fewest {
			fewest = f.acked
		}
	}
	r.Check("writes went on after every fault", stuck == 0,
		"%d shards and players had no write within %v", stuck, recoveryTimeout)
	r.Check("every fault had its load", fewest >= windowWritesMin,
		"at least %d writes between a fault and recovery, minimum %d", fewest,
		windowWritesMin)
	r.Metric("faults", float64(len(b.faults)), "")
	held := 0.0
	for _, kind := range []string{killed, paused, cutOff} {
		if all := took[kind]; len(all) > 0 {
			r.Metric("leader "+kind+", shards", float64(len(all)), "")
			r.Metric("leader "+kind+", next write, p50", report.Median(all), "s")
			r.Metric("leader "+kind+", next write, max", slices.Max(all), "s")
			if kind != killed {
				held = max(held, slices.Max(all))
			}
		}
	}
	r.AtMost("T13, killed, max", slices.Max(took[killed]), 1.5, "s")
	if held > 0 {
		r.AtMost("T13, paused or cut off, max", held, 3, "s")
	}
}

// entry converts the fault for the report. NextWrite is the longest outage of the node's shards.
func (f *fault) entry() report.Fault {
	out := report.Fault{
		At: f.at.Seconds(), Sort: f.kind, Target: fmt.Sprintf("node %d", f.node),
		Operations: f.acked, AllWrites: f.all.Seconds(), Errors: f.failed,
	}
	for _, s := range f.shards {
		if s.lasts == 0 {
			out.NextWrite = -1
			break
		}
		out.NextWrite = max(out.NextWrite, s.lasts.Seconds())
	}
	if f.stuck > 0 {
		out.AllWrites = -1
	}
	return out
}
