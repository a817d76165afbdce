package playing

import (
	"context"
	"math"
	"sync"
	"time"

	"github.com/thronggrid/throng/bench/internal/population"
	"github.com/thronggrid/throng/bench/report"
)

// Targets for twice the capacity.
const (
	completedPercentMin = 80
	acceptedMillisMax   = 500 // at p99
	recoverySecondsMax  = 5
)

const (
	// normalSeconds is how many normal seconds in a row end a recovery.
	normalSeconds = 3
	// watchSecondsMax limits the time for which a recovery is observed.
	watchSecondsMax = 20
)

// overload doubles Throng's population for a while, if the options ask for it.
func (t *trial) overload(ctx context.Context) error {
	if t.OverloadSeconds == 0 || t.nodes == 0 {
		return nil
	}
	players := t.result.players
	if len(t.accounts) < 2*players {
		t.empty(ctx) // a server at its capacity has no time to create accounts
	}
	err := t.prepare(ctx, 2*players)
	if err != nil {
		return err
	}
	if t.function != nil {
		err = t.function.logIn(ctx)
		if err != nil {
			return err
		}
	}
	t.settle(ctx, players)
	t.Logf("%s: offering %d players for %d s", t.name, 2*players, t.OverloadSeconds)
	before := t.readUsage(ctx)
	length := time.Duration(t.OverloadSeconds) * time.Second
	from := t.nextSecond(ctx)
	to := from + length
	var calling sync.WaitGroup
	defer calling.Wait()
	if t.function != nil {
		calling.Go(func() { t.function.burst(ctx, to) })
		calling.Go(func() { t.function.watch(ctx, to) })
	}
	t.resize(ctx, 2*players, length/10/time.Duration(players))
	t.sleepUntil(ctx, to)
	t.resize(ctx, players, 0)
	rates := t.readUsage(ctx).RatesSince(before)

	end := to + time.Duration(min(t.Seconds+normalSeconds, watchSecondsMax))*time.Second
	t.finalTally(ctx, to, end)
	var afterwards []*population.Tally
	for at := to; at < end; at += time.Second {
		afterwards = append(afterwards, t.tally(at, at+time.Second))
	}
	calling.Wait()
	const counter = "throng_elections_total"
	elections := t.readUsage(ctx).Growth(counter, before)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	during := &step{Tally: t.tally(from, to), players: 2 * players, rates: rates}
	t.judgeOverload(during, afterwards, elections)
	if t.function != nil {
		t.judgeFunction()
	}
	return nil
}

// secondsUntilNormal returns the index of the first of normalSeconds normal tallies in a row, or
// infinity. A second has few actions, so their kinds are judged together.
func secondsUntilNormal(seconds []*population.Tally) float64 {
	start := 0
	for i, t := range seconds {
		data := t.Merged(matchData...)
		slowest := max(data.Percentile(99), t.Merged(actions...).Percentile(99))
		if slowest > latencyMax || data.Ended == 0 || data.Missing()+t.Refusals+len(t.Errors) > 0 {
			start = i + 1
		} else if i+1-start == normalSeconds {
			return float64(start)
		}
	}
	return math.Inf(1)
}

func (t *trial) judgeOverload(during *step, afterwards []*population.Tally, elections float64) {
	completed := func(name string, kinds ...kind) float64 {
		usual := t.result.Rate(kinds...)
		if usual == 0 {
			t.Note("%s: no %s at capacity to compare with; raise --seconds", t.name, name)
			return 0
		}
		percent := 100 * during.Rate(kinds...) / usual
		t.metric("overload: completed "+name, percent, "% of capacity")
		return percent
	}
	// The lowest share counts, so that the new players' logins cannot hide starved matches.
	work := min(completed("deliveries", matchData...), completed("requests", actions...),
		completed("finish scripts", "finish"))
	t.metric("overload: players offered", float64(during.players), "")
	t.metric("overload: players in a match", during.playing()*float64(during.players), "")
	for _, name := range []string{population.ServerCPU, databaseCPU, population.LoadCPU} {
		t.metric("overload: "+name, during.rates[name], "cores")
	}
	for _, k := range []kind{relayed, authoritative, lateness} {
		t.metric("overload: "+string(k)+", p99", report.Millis(during.Of(k).Percentile(99)), "ms")
	}
	t.reportFailures("overload: ", during.Tally)
	if len(during.Errors) > 0 {
		t.Note("%s: the overload caused %s", t.name, during.Errors)
	}
	if during.passed() {
		t.Note("%s: %d players did not overload the server", t.name, during.players)
	} else {
		t.Logf("%s: including retries, %s", t.name, during)
	}
	t.noteLateLoad(during)
	id := "T30 " + t.name
	t.AtLeast(id+": completed", work, completedPercentMin, "% of the work at capacity")
	t.AtMost(id+": accepted", report.Millis(during.Of(accepted).Percentile(99)),
		acceptedMillisMax, "ms at p99 for accepted requests")
	recovery := secondsUntilNormal(afterwards)
	t.AtMost(id+": recovery", recovery, recoverySecondsMax, "s until normal")
	if math.IsInf(recovery, 1) {
		t.Note("%s: not normal within %d s after the overload", t.name, len(afterwards))
	}
	t.Check(t.name+": no leader changed in the overload", elections == 0, "%g elections", elections)
}
