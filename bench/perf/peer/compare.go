package peer

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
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
	note    func(rs *rounds)
}

func (b *bench) comparisons() []comparison {
	r, rate, cpu, p99 := b.Report, (*sample).getRate, (*sample).getCPU, (*sample).getP99
	peer := "× " + strings.ToUpper(b.redis.Name[:1]) + b.redis.Name[1:]
	oneAtATime := func(id string, limit float64) func(*rounds) {
		return func(rs *rounds) {
			r.MedianAtLeast(id, rs.ratios(rate), limit, peer)
			r.Floor(rs.floors(rate))
			r.MedianAtMost(id+", p99", rs.ratios(p99), 1, peer)
			r.Floor(rs.floors(p99))
		}
	}
	fanOut := func(id string, limit, nakama, timesNakama float64) func(*rounds) {
		return func(rs *rounds) {
			r.MedianAtLeast(id, rs.ratios(rate), limit, peer)
			r.Floor(rs.floors(rate))
			r.MedianAtLeast(id+", Nakama", rs.throngs(rate, nakama), timesNakama, "× Nakama")
		}
	}
	read := func(id string, limit, micros float64) func(*rounds) {
		return func(rs *rounds) {
			r.MedianAtLeast(id, rs.ratios(rate), limit, peer)
			r.MedianAtMost(id+", CPU", rs.throngs(cpu, 1), micros, "µs")
		}
	}
	return []comparison{
		{"T3", "submit 50×64", b.onBoards(load.Submit, 50, 64), false, func(rs *rounds) {
			r.MedianAtLeast("T3", rs.ratios(rate), 5, peer)
			if b.redis.Process != nil {
				r.MedianAtMost("T3 CPU", rs.ratios(cpu), 0.55, peer)
			}
		}},
		{"T4", "submit 50×1", b.onBoards(load.Submit, 50, 1), true, oneAtATime("T4 at 50", 1.3)},
		{"T4", "submit 500×1", b.onBoards(load.Submit, 500, 1), true, oneAtATime("T4 at 500", 1.5)},
		{"T5", "rank 50×64", b.onBoards(load.Rank, 50, 64), false, read("T5 rank", 5, 3)},
		{"T5", "around 50×64", b.onBoards(load.Around, 50, 64), false, read("T5 around", 10, 4)},
		{"T8", "chat 64×8", b.chatting, false, func(rs *rounds) {
			r.MedianAtLeast("T8", rs.ratios(rate), 1.2, peer)
		}},
		{"T9", "fan-out 4×1", signalling(4, 1), true, fanOut("T9 at 4", 1.2, load.NakamaFan4, 2.5)},
		{"T9", "fan-out 8×8", signalling(8, 8), true,
			fanOut("T9 at 64", 2.5, load.NakamaFan64, 20)},
	}
}

func (b *bench) compare(ctx context.Context) error {
	for _, c := range b.comparisons() {
		if !b.options.wants(c.target) {
			continue
		}
		rs, err := b.alternate(ctx, &c)
		if err != nil {
			return err
		}
		c.note(rs)
	}
	b.Check("every answer was right", true,
		"the first wrong reply would have ended the run")
	return nil
}

// rounds holds one workload's samples, per server and round.
type rounds struct {
	throng, redis []sample
	floor         []sample // the baseline server's samples, if it ran
}

func (b *bench) alternate(ctx context.Context, c *comparison) (*rounds, error) {
	sides := []*side{b.throng, b.other}
	if c.floored {
		sides = append(sides, b.floor)
	}
	var all [3][]sample
	for i := range cmp.Or(b.options.Rounds, roundsDefault) {
		seed := rand.Uint64() // the same operations for every server
		for k := range sides {
			at := (i + k) % len(sides) // a different server goes first in each round
			s, err := c.work(ctx, sides[at], load.Seconds(b.options.Seconds), seed)
			if err != nil {
				return nil, err
			}
			all[at] = append(all[at], s)
		}
		line := fmt.Sprintf("%s round %d:", c.label, i+1)
		for at, side := range sides {
			s := &all[at][i]
			line += fmt.Sprintf(" %s %.0f/s %.2f µs CPU (load %.2f) p50 %.2f p99 %.2f ms |",
				side.name, s.rate, s.cpu, s.ownCPU, s.p50, s.p99)
		}
		b.Logf("%s %.2f ×", line, all[0][i].rate/all[1][i].rate)
	}
	for at, side := range sides {
		side.note(c.label, all[at])
	}
	return &rounds{all[0], all[1], all[2]}, nil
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

// throngs returns one value for each round: the measurement that get selects from Throng's sample,
// scaled by 1/by.
func (rs *rounds) throngs(get func(*sample) float64, by float64) (all []float64) {
	for i := range rs.throng {
		all = append(all, get(&rs.throng[i])/by)
	}
	return all
}

// ratios returns the ratio of Throng's result to Redis's in each round.
func (rs *rounds) ratios(get func(*sample) float64) []float64 { return rs.byPeer(rs.throng, get) }

// floors returns the ratio of the baseline server's result to Redis's in each round.
func (rs *rounds) floors(get func(*sample) float64) []float64 { return rs.byPeer(rs.floor, get) }

func (rs *rounds) byPeer(samples []sample, get func(*sample) float64) (all []float64) {
	for i := range samples {
		all = append(all, get(&samples[i])/get(&rs.redis[i]))
	}
	return all
}
