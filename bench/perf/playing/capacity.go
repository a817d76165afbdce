package playing

import (
	"cmp"
	"context"
	"fmt"
	"runtime"
	"strings"
	"time"

	"github.com/thronggrid/throng/bench/internal/population"
)

const (
	latencyMax = 100 * time.Millisecond // at p99
	// playingMin is the share of players that must be in a match. Waiting is cheap, so a server
	// could otherwise raise its capacity by not starting matches.
	playingMin = 0.85

	playersMin      = 100
	firstPerCore    = 500  // players in the first step of a search
	arrivalsPerCore = 125  // per second, while the population grows
	precision       = 1.15 // a search ends when its bounds are within this factor
	// busyShare is the share of the machine's cores from which a search expects the limit soon.
	busyShare = 0.6
)

// step is the measurement of one population.
type step struct {
	*population.Tally
	players int
	rates   map[string]float64   // of Usage.Counters
	rss     float64              // bytes
	metrics []map[string]float64 // of each of Throng's nodes, at the end
}

// playing returns the average share of the players that was in a running match.
func (s *step) playing() float64 {
	perPlayer := s.Seconds * int(time.Second/sendEvery) * (matchSize - 1)
	return float64(s.Merged(matchData...).Due) / float64(perPlayer*s.players)
}

func (s *step) cores() float64 { return s.rates[population.ServerCPU] + s.rates[databaseCPU] }

func (s *step) playersPerCore() float64 { return float64(s.players) / s.cores() }
func (s *step) passed() bool            { return len(s.problems()) == 0 }

// cpuPerDelivery returns the server's CPU time in µs, without the database's.
func (s *step) cpuPerDelivery() float64 {
	return 1e6 * s.rates[population.ServerCPU] / s.Rate(matchData...)
}

// inputs returns how many inputs the players sent in a second.
func (s *step) inputs() float64 {
	return float64(s.Merged(matchData...).Due) / (matchSize - 1) / float64(s.Seconds)
}

// carried reports whether the server did all the work of the population, however late. Only then
// can its CPU time be compared with another server's.
func (s *step) carried() bool {
	return s.Merged(matchData...).Missing() == 0 && s.playing() >= playingMin
}

// problems returns the reasons why the population was too large.
func (s *step) problems() (all []string) {
	for _, k := range judged {
		if p99 := s.Of(k).Percentile(99); p99 > latencyMax {
			all = append(all, fmt.Sprintf("%s p99 %v", k, p99))
		}
	}
	if lost := s.Merged(matchData...).Missing(); lost > 0 {
		all = append(all, fmt.Sprintf("%d deliveries lost", lost))
	}
	if len(s.Errors) > 0 {
		all = append(all, s.Errors.String())
	}
	if s.playing() < playingMin {
		all = append(all, fmt.Sprintf("only %.0f%% in a match", 100*s.playing()))
	}
	return all
}

// loadWasLate reports whether the load generator used up much of the latency limit itself. It is
// about as late in receiving as in sending, and an input can also wait 50 ms for a tick.
func (s *step) loadWasLate() bool { return s.Of(lateness).Percentile(99) > latencyMax/4 }

func (s *step) String() string {
	return fmt.Sprintf("%d players (cores: server %.2f, database %.2f, load %.2f): %s",
		s.players, s.rates[population.ServerCPU], s.rates[databaseCPU], s.rates[population.LoadCPU],
		cmp.Or(strings.Join(s.problems(), ", "), "passed"))
}

// search finds the largest population that passes.
type search struct {
	cores      int
	playersMax int
	passed     *step // the largest so far, or nil
	failed     *step // the smallest so far, or nil
	repeated   int   // the latest population that got a second measurement
}

func (f *search) first() int { return min(firstPerCore*f.cores, f.playersMax) }

// next takes a measurement, and returns the population to measure next, or 0 at the end.
func (f *search) next(s *step) int {
	busy := s.cores()+s.rates[population.LoadCPU] > busyShare*float64(f.cores)
	switch {
	case s.passed():
		f.passed = s
	case !busy && f.repeated != s.players:
		// One stall of the machine can fail a step, and would cap all later ones.
		f.repeated = s.players
		return s.players
	default:
		f.failed = s
	}
	switch {
	case f.passed == nil && s.players/2 < playersMin:
		return 0
	case f.passed == nil:
		return s.players / 2
	case f.passed.players == f.playersMax:
		return 0
	case f.failed == nil && busy:
		return min(s.players*3/2, f.playersMax)
	case f.failed == nil:
		return min(s.players*2, f.playersMax)
	case float64(f.failed.players) <= precision*float64(f.passed.players):
		return 0
	}
	return (f.passed.players + f.failed.players) / 2
}

// findCapacity measures the given population or searches for the largest, and reports it.
func (t *trial) findCapacity(ctx context.Context) error {
	t.measureEmpty(ctx)
	f := search{cores: runtime.GOMAXPROCS(0), playersMax: t.PlayersMax()}
	players := cmp.Or(t.Sessions, f.first())
	for players > 0 {
		s, err := t.measure(ctx, players)
		if err != nil {
			return err
		}
		if t.Sessions > 0 {
			t.result = s
			t.noteFailure(s)
			t.reportStep(s)
			return nil
		}
		players = f.next(s)
	}
	t.result = cmp.Or(f.passed, f.failed)
	t.reportSearch(&f)
	t.reportStep(t.result)
	return nil
}

// measureEmpty measures the server without players. A cluster's heartbeats can be much of a small
// population's traffic.
func (t *trial) measureEmpty(ctx context.Context) {
	before := t.readUsage(ctx)
	t.emptyRSS = before.RSS
	if t.nodes <= 1 {
		return
	}
	t.sleepUntil(ctx, t.samples.Now()+3*time.Second)
	t.emptyRates = t.readUsage(ctx).RatesSince(before)
	for _, c := range perPlayer {
		t.metric(c.name+" without players", t.emptyRates[c.counter], c.unit)
	}
}

// prepare creates any missing accounts for a population.
func (t *trial) prepare(ctx context.Context, players int) error {
	if players <= len(t.accounts) {
		return nil
	}
	t.Logf("%s: creating accounts for %d players", t.name, players)
	err := t.seed(ctx, players)
	if err != nil {
		return err
	}
	// Without statistics, PostgreSQL plans for empty tables.
	_, err = t.database.Exec(ctx, "ANALYZE")
	return err
}

// settle changes the population, and waits until the server has absorbed the change. It gives up
// after the length of a measurement.
func (t *trial) settle(ctx context.Context, players int) {
	gap := time.Second / time.Duration(arrivalsPerCore*runtime.GOMAXPROCS(0))
	arrived := t.resize(ctx, players, gap)
	t.sleepUntil(ctx, arrived+2*t.pause)
	for range t.Seconds {
		to := t.nextSecond(ctx)
		t.sleepUntil(ctx, to+pollEvery)
		last := step{Tally: t.tally(to-time.Second, to), players: players}
		if last.passed() {
			return
		}
	}
}

func (t *trial) measure(ctx context.Context, players int) (*step, error) {
	err := t.prepare(ctx, players)
	if err != nil {
		return nil, err
	}
	t.settle(ctx, players)
	// The CPU time and the deliveries must cover the same seconds.
	from := t.nextSecond(ctx)
	before := t.readUsage(ctx)
	to := from + time.Duration(t.Seconds)*time.Second
	t.sleepUntil(ctx, to)
	after := t.readUsage(ctx)
	s := &step{Tally: t.finalTally(ctx, from, to), players: players,
		rates: after.RatesSince(before), rss: after.RSS, metrics: after.Nodes}
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	t.Logf("%s: %s", t.name, s)
	return s, nil
}
