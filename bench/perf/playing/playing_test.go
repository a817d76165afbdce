package playing

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/internal/population"
	"github.com/thronggrid/throng/bench/report"
	"github.com/thronggrid/throng/bench/runner"
)

func seriesOf(n int, took time.Duration) *population.Series {
	return &population.Series{Due: n, Ended: n, Completed: n, Latencies: map[time.Duration]int{took: n}}
}

// goodStep returns one second in which all players play, at 2,000 players per core.
func goodStep(players int) *step {
	s := &step{Tally: population.NewTally(1), players: players,
		rates: map[string]float64{population.ServerCPU: float64(players) / 2000}}
	s.Series[relayed] = seriesOf(30*players, time.Millisecond)
	s.Series["finish"] = seriesOf(players/10, latencyMax)
	return s
}

func TestStepVerdicts(t *testing.T) {
	for want, change := range map[string]func(*step){
		"passed":              func(s *step) { s.Of(waiting).Record(time.Minute) },
		"login p99 101ms":     func(s *step) { s.Of("login").Record(latencyMax + 1) },
		"search p99 30s":      func(s *step) { s.Of("search").Due++ },
		"1 deliveries lost":   func(s *step) { s.Of(relayed).Due++ },
		"1 errors":            func(s *step) { s.Errors.Add("broken", 1) },
		"only 50% in a match": func(s *step) { s.players *= 2 },
	} {
		s := goodStep(1000)
		change(s)
		if !strings.Contains(s.String(), want) || s.passed() != (want == "passed") {
			t.Errorf("got %q, want %q", s, want)
		}
	}
}

func TestSearch(t *testing.T) {
	for _, capacity := range []int{0, 130, 999, 1000, 3700, 9000, 50_000} {
		for _, stallsAtFirst := range []bool{false, true} {
			f := search{cores: 2, playersMax: 16_000}
			var tried []int
			for players := f.first(); players > 0; {
				s := goodStep(players)
				if players > capacity {
					s.rates[population.LoadCPU] = 2
				}
				if players > capacity || stallsAtFirst && tried == nil {
					s.Of("login").Record(time.Second)
				}
				tried = append(tried, players)
				if len(tried) > 10 {
					t.Fatalf("capacity %d takes too many steps: %v", capacity, tried)
				}
				players = f.next(s)
			}
			found := 0
			if f.passed != nil {
				found = f.passed.players
			}
			want := min(capacity, f.playersMax)
			if found > want || float64(found)*precision < float64(want) {
				t.Errorf("found %d, want %d; tried %v", found, want, tried)
			}
		}
	}
}

func TestTargets(t *testing.T) {
	r := report.New("")
	three := &trial{Runner: &runner.Runner{Report: r}, name: "x", nodes: 3, result: goodStep(1000)}
	three.crowd = newCrowd(new(Defaults()), nil)
	nakama := goodStep(1000)
	nakama.rates[databaseCPU] = 1
	three.compareWithNakama(nakama)
	during := goodStep(2000)
	during.Of("finish").Completed = 79
	during.Series[accepted] = seriesOf(100, 500*time.Millisecond)
	during.Series[lateness] = seriesOf(100, latencyMax)
	normal := goodStep(1000).Tally
	refusing := goodStep(1000).Tally
	refusing.Refusals = 1
	afterwards := []*population.Tally{refusing, normal, normal, refusing, normal, normal, normal}
	three.judgeOverload(during, afterwards, 1)
	got := map[string]string{}
	for _, target := range r.Targets {
		got[target.ID] = fmt.Sprint(target.Value, " ", target.Verdict())
	}
	want := map[string]string{"T29 x: Nakama": "3 met", "T30 x: completed": "79 MISSED",
		"T30 x: accepted": "500 met", "T30 x: recovery": "4 met"}
	if !maps.Equal(got, want) || r.OK || !strings.Contains(fmt.Sprint(r.Notes), "load generator was a limit") {
		t.Errorf("targets %v, checks %v, notes %q", got, r.Checks, r.Notes)
	}
	if seconds := secondsUntilNormal(afterwards[:6]); !math.IsInf(seconds, 1) {
		t.Errorf("an incomplete recovery took %g s", seconds)
	}
}

// seatedCrowd returns a crowd without a server, whose players have entered matches of three minutes.
func seatedCrowd(t *testing.T, players int) *crowd {
	c := newCrowd(new(Defaults()), nil)
	for i := range players {
		m := &member{account: &account{number: uint32(i)}, mode: relayed, match: new(match)}
		m.stay, m.dismiss = context.WithCancel(t.Context())
		c.members[relayed] = append(c.members[relayed], m)
		c.enter(fmt.Sprint(i/matchSize), &seat{member: m})
	}
	return c
}

// One input never arrives, and its predecessor arrives twice. The duplicate must not hide the loss.
func TestLostMatchDataIsCounted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := seatedCrowd(t, matchSize)
		time.Sleep(2 * time.Second)
		for _, receiver := range c.matches[0].seats {
			in := newSocket(newInbox(c.samples, receiver.member))
			for _, sender := range c.matches[0].seats {
				for n := range time.Second / sendEvery {
					if n == 9 && sender.number == 0 && receiver.number == 1 {
						n = 8
					}
					input := newInput(sender.number, sender.first+n*sendEvery)
					in.Pushed([]byte(`{"match_data":{"data":"` + base64.StdEncoding.EncodeToString(input[:]) + `"}}`))
				}
			}
		}
		data := c.finalTally(t.Context(), time.Second, 2*time.Second).Of(relayed)
		seen := c.tally(0, time.Minute).Errors
		if data.Due != 120 || data.Missing() != 1 || seen.Total() != 1 {
			t.Errorf("%d of %d are missing; %s", data.Missing(), data.Due, seen)
		}
	})
}

func TestShrinkKeepsMatchesFull(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := seatedCrowd(t, 10)
		first := slices.Clone(c.members[relayed][:matchSize])
		free := c.shrink(relayed, 7)
		if free != 3 || !slices.Equal(c.members[relayed], first) ||
			c.tally(time.Second, 2*time.Second).Of(relayed).Due != 120 {
			t.Errorf("%d players remain, and %d places are free", len(c.members[relayed]), free)
		}
	})
}

func TestOnlyRefusalsAreRetried(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := seatedCrowd(t, 1)
		s := &session{crowd: c, member: c.members[relayed][0]}
		replies := []error{player.ErrorIn([]byte(`{"error":{"context":{"retry_ms":"1000"}}}`)),
			nil, errors.New("broken")}
		request := func(context.Context) error {
			reply := replies[0]
			replies = replies[1:]
			return reply
		}
		err := s.act(t.Context(), "login", request)
		got := c.tally(0, time.Minute)
		if err != nil || got.Refusals != 1 || got.Of("login").Percentile(99) < time.Second ||
			got.Of(accepted).Percentile(99) != 0 {
			t.Errorf("the delay must count only for the action: %v, %+v, %+v", err, got.Of("login"), got.Of(accepted))
		}
		err = s.act(t.Context(), "chat", request)
		if took := c.tally(0, time.Minute).Of("chat").Percentile(99); err == nil || took != population.RequestTimeout {
			t.Errorf("a failure took %v: %v", took, err)
		}
	})
}

func TestPlayersSendAtRandomPhases(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const players = 400
		phases := map[moment]bool{}
		for _, m := range seatedCrowd(t, players).matches {
			for _, s := range m.seats {
				phases[s.first%sendEvery] = true
			}
		}
		if len(phases) < players*9/10 {
			t.Errorf("%d players send at only %d phases", players, len(phases))
		}
	})
}

func TestRatioTargets(t *testing.T) {
	cheaper := goodStep(1000)
	cheaper.rates[population.ServerCPU] /= 2
	lossy := goodStep(1000)
	lossy.Of(relayed).Due++
	for _, c := range []struct {
		nodes   int
		options Options
		other   *step
		want    string
	}{
		{1, Options{Matches: Relayed}, goodStep(1000), "T29 x: relay 1 met"},
		{1, Options{Matches: Relayed}, cheaper, "T29 x: relay 2 MISSED"},
		{1, Options{Matches: Relayed}, lossy, ""},
		{1, Options{Matches: Mixed}, cheaper, ""},
		{3, Options{Matches: Relayed, Binary: true}, cheaper, "T29 x: one node 50 MISSED"},
		{3, Options{Matches: Mixed, Binary: true}, goodStep(1000), "T29 x: one node 100 met"},
		{3, Options{Matches: Mixed, Binary: true}, lossy, ""},
		{3, Options{Matches: Mixed}, cheaper, ""},
	} {
		r := report.New("")
		x := &trial{Runner: &runner.Runner{Report: r}, crowd: newCrowd(&c.options, nil), name: "x", nodes: c.nodes,
			result: goodStep(1000)}
		x.compareWithRelay(c.other)
		if c.nodes > 1 {
			x.compareWithSingle(c.other)
		}
		got := ""
		for _, target := range r.Targets {
			got += fmt.Sprint(target.ID, " ", target.Value, " ", target.Verdict())
		}
		if got != c.want {
			t.Errorf("%d nodes with %+v: got %q, want %q", c.nodes, c.options, got, c.want)
		}
	}
}

// Each row is the next state of another player, whose inputs are due at 100 ms, 200 ms and so on.
func TestSharedStateShowsInputs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := seatedCrowd(t, 1)
		in := newInbox(c.samples, c.members[relayed][0])
		time.Sleep(time.Second)
		for _, row := range []struct {
			name               string
			inputs, latest     int
			deliveries, errors int
		}{
			{"no input yet", 0, 0, 0, 0},
			{"the first", 1, 1, 1, 0},
			{"unchanged", 1, 1, 1, 0},
			{"two at once", 3, 3, 3, 0},
			{"one of two is lost", 4, 5, 4, 0},
			{"one is repeated", 6, 6, 4, 1},
			{"the state goes back", 5, 5, 4, 2},
		} {
			shown := avatar{Inputs: float64(row.inputs), Due: float64(moment(row.latest) * sendEvery)}
			in.see(map[string]avatar{"other": shown, in.owner.id: shown})
			seen := c.tally(0, time.Minute)
			if seen.Of(relayed).Ended != row.deliveries || seen.Errors.Total() != row.errors {
				t.Errorf("%s: %d deliveries and %s", row.name, seen.Of(relayed).Ended, seen.Errors)
			}
		}
		if slowest := c.tally(0, time.Minute).Of(relayed).Percentile(99); slowest != 900*time.Millisecond {
			t.Errorf("the first input took %v", slowest)
		}
	})
}

func TestSlowFunctionRecovery(t *testing.T) {
	calm := slices.Repeat([]outcome{succeeded}, int(calmPauses*time.Second/probeEvery))
	for _, c := range []struct {
		probes []outcome
		want   float64
	}{
		{calm, 0},
		{calm[1:], math.Inf(1)},
		{slices.Concat([]outcome{failed, succeeded, unanswered, succeeded, refused}, calm, []outcome{unanswered}), 1},
		{slices.Concat([]outcome{unanswered}, calm), math.Inf(1)},
		{slices.Concat(calm, []outcome{failed}), math.Inf(1)},
	} {
		f := slowFunction{crowd: newCrowd(new(Defaults()), nil), probes: c.probes}
		if got := f.recovery(); got != c.want {
			t.Errorf("%v: got %g s, want %g", c.probes, got, c.want)
		}
	}
}

func TestUsherRefillsOnlyOpenMatches(t *testing.T) {
	var u usher
	u.release(u.take())
	got := []uint32{u.take(), u.take(), u.take(), u.take()}
	u.release(0)
	got = append(got, u.take())
	if !slices.Equal(got, []uint32{0, 0, 0, 0, 1}) {
		t.Error(got)
	}
}
