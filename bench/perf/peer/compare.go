package peer

import (
	"cmp"
	"context"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/report"
)

type comparison struct {
	target, label string
	work          work
	// floored is set if system calls limit the workload. The workload then also runs against the
	// baseline server of package floor.
	floored bool
	judge   judge
}

// name returns the label in a form that is easy to type.
func (c *comparison) name() string {
	return strings.NewReplacer(" ", "-", "×", "x").Replace(c.label)
}

// comparisons returns the selected workloads.
func (o *Options) comparisons() []comparison {
	return slices.DeleteFunc([]comparison{
		{"T3", "submit 50×64", onBoards(load.Submit, 50, 64), false, byFastest("T3", 3)},
		{"T4", "submit 50×1", onBoards(load.Submit, 50, 1), true, byFastest("T4 at 50", 1.2)},
		{"T4", "submit 500×1", onBoards(load.Submit, 500, 1), true, byFastest("T4 at 500", 1.5)},
		{"T5", "rank 50×64", onBoards(load.Rank, 50, 64), false, byFastest("T5 rank", 2.5)},
		{"T5", "around 50×64", onBoards(load.Around, 50, 64), false, byFastest("T5 around", 4.5)},
		{"T8", "chat 64×8", chatting, false, byFastest("T8", 1.2)},
		{"T9", "fan-out 4×1", signalling(4, 1), true, byFloor("T9 at 4", 0.85)},
		{"T9", "fan-out 8×8", signalling(8, 8), true, byFloor("T9 at 64", 0.85)},
	}, func(c comparison) bool {
		return len(o.Only) > 0 &&
			!slices.Contains(o.Only, c.target) && !slices.Contains(o.Only, c.name())
	})
}

// judge records a workload's target.
type judge func(r *report.Report, rs *rounds)

// byFastest compares Throng's rate with the fastest peer's.
func byFastest(id string, limit float64) judge {
	return func(r *report.Report, rs *rounds) {
		peer := rs.fastest(rs.peers...)
		r.MedianAtLeast(id, rs.throng.over(peer), limit, "× "+peer.title())
		if len(rs.floor.samples) > 0 {
			r.Floor(rs.floor.over(peer))
		}
	}
}

func byFloor(id string, limit float64) judge {
	return func(r *report.Report, rs *rounds) {
		r.MedianAtLeast(id, rs.throng.over(rs.floor), limit, "× the floor")
	}
}

func (b *bench) compare(ctx context.Context) error {
	for _, c := range b.options.comparisons() {
		rs, err := b.alternate(ctx, &c)
		if err != nil {
			return err
		}
		for _, p := range rs.peers {
			b.Metric(c.label+" rate over "+p.server.Name,
				report.Median(rs.throng.over(p)), "× "+p.title())
		}
		c.judge(b.Report, rs)
	}
	b.Check("every answer was right", true,
		"the first wrong reply would have ended the run")
	return nil
}

// series holds one server's samples of one workload, by round.
type series struct {
	*side
	samples []sample
}

// over returns the ratio of s's rate to other's in each round.
func (s series) over(other series) (ratios []float64) {
	for i := range s.samples {
		ratios = append(ratios, s.samples[i].rate/other.samples[i].rate)
	}
	return ratios
}

// rounds holds one workload's results.
type rounds struct {
	throng, floor series   // floor is empty if the baseline server did not run
	peers         []series // the fastest configuration of each Redis-compatible server
}

// fastest returns the peer over which Throng has the smallest lead.
func (rs *rounds) fastest(peers ...series) series {
	return slices.MinFunc(peers, func(a, b series) int {
		return cmp.Compare(report.Median(rs.throng.over(a)), report.Median(rs.throng.over(b)))
	})
}

// addPeer adds a peer's results, unless another configuration of that server was faster.
func (rs *rounds) addPeer(s series) {
	for i, p := range rs.peers {
		if p.server.Name == s.server.Name {
			rs.peers[i] = rs.fastest(p, s)
			return
		}
	}
	rs.peers = append(rs.peers, s)
}

func (b *bench) alternate(ctx context.Context, c *comparison) (*rounds, error) {
	sides := append([]*side{b.throng}, b.peers...)
	if c.floored {
		sides = append(sides, b.floor)
	}
	all := map[*side][]sample{}
	for i := range cmp.Or(b.options.Rounds, roundsDefault) {
		seed := rand.Uint64() // the same operations for every server
		for k := range sides {
			side := sides[(i+k)%len(sides)] // a different server goes first in each round
			var s sample
			err := b.alone(side, func() (err error) {
				s, err = c.work(ctx, b, side, seed)
				return err
			})
			if err != nil {
				return nil, err
			}
			all[side] = append(all[side], s)
			b.Logf("%s round %d: %s %.0f/s %.2f µs CPU (load %.2f) p50 %.2f p99 %.2f ms",
				c.label, i+1, side.name, s.rate, s.cpu, s.ownCPU, s.p50, s.p99)
		}
	}
	for _, side := range sides {
		side.note(c.label, all[side])
	}
	rs := &rounds{throng: series{b.throng, all[b.throng]}, floor: series{b.floor, all[b.floor]}}
	for _, p := range b.peers {
		rs.addPeer(series{p, all[p]})
	}
	return rs, nil
}

func (s *side) note(label string, samples []sample) {
	s.metric(label+" rate", report.MedianOf(samples, (*sample).getRate), "1/s")
	s.metric(label+" server CPU", report.MedianOf(samples, (*sample).getCPU), "µs/op")
	s.metric(label+" p50", report.MedianOf(samples, (*sample).getP50), "ms")
	s.metric(label+" p99", report.MedianOf(samples, (*sample).getP99), "ms")
	s.metric(label+" load CPU", report.MedianOf(samples, (*sample).getOwnCPU), "µs/op")
}

func (s *sample) getRate() float64   { return s.rate }
func (s *sample) getCPU() float64    { return s.cpu }
func (s *sample) getP50() float64    { return s.p50 }
func (s *sample) getP99() float64    { return s.p99 }
func (s *sample) getOwnCPU() float64 { return s.ownCPU }
