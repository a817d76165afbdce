package scale

import (
	"context"
	"slices"
	"time"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/report"
)

// Targets for a cluster; see bench/README.md.
const (
	bystanderMillisMax = 1000 // at p99
	joinCPUMillisMax   = 3
)

// recoveryMax is how long play goes on while players are still out. They then get a quiet cluster.
const recoveryMax = 3 * time.Minute

// killNode kills the last node while the players play, if the options ask for it. Play then goes on
// for the measurement time, which by default includes the cleanup of the dead node's sessions.
func (b *bench) killNode(ctx context.Context) error {
	if !b.Kill {
		return nil
	}
	victim, playing := len(b.Servers)-1, order{Sessions: b.Sessions, Play: true}
	began := time.Now()
	_, err := b.phase(ctx, "play", playing,
		func(status) bool { return time.Since(began) > time.Second })
	if err != nil {
		return err
	}
	b.Logf("killing node %d", victim+1)
	survivors := b.Servers[:victim]
	before := b.readEffort(ctx, survivors)
	killed := time.Now()
	b.Servers[victim].Kill()
	b.timeline.last = b.usage() // the total CPU time no longer includes the victim's
	s, err := b.phase(ctx, "kill", playing, func(s status) bool {
		return time.Since(killed) > load.Seconds(b.Seconds) &&
			(len(s.Stats.Restored) >= sum(s.Stats.Dropped) || time.Since(killed) > recoveryMax)
	})
	if err != nil {
		return err
	}
	rest, err := b.fill(ctx, "kill", b.Sessions)
	if err == nil {
		s.add(rest)
	}
	judgeKill(b.Report, s, victim, killed)
	recovery := b.readEffort(ctx, survivors).since(before)
	reportReturns(b.Report, recovery, b.ordinary, len(s.Restored))
	if b.Binary {
		b.Check("they resumed their sessions", s.Resumed == len(s.Restored), "%s of %s",
			count(s.Resumed), count(len(s.Restored)))
		b.Metric("after the kill: sessions resumed", float64(s.Resumed), "")
	}
	return err
}

// judgeKill records the checks and targets of what the players saw after a node was killed.
func judgeKill(r *report.Report, s *stats, victim int, killed time.Time) {
	dropped, others := s.Dropped[victim], sum(s.Dropped)-s.Dropped[victim]
	r.Check("the killed node's players came back", dropped > 0 && len(s.Restored) >= dropped,
		"%s players; meanwhile %s", count(dropped), s.Errors)
	r.Check("nobody else was disconnected", others == 0, "%d other sockets were lost", others)
	theirs := s.of(bystanders)
	r.Check("no bystander got an error", len(s.BystanderErrors) == 0, "%s actions, %s",
		count(theirs.Ended), s.BystanderErrors)
	r.Metric("after the kill: errors", float64(s.Errors.Total()), "")
	r.Millis("after the kill: actions, p99", s.acted().Percentile(99))
	r.Millis("after the kill: joins of new players, p99", s.of(joins).Percentile(99))
	if theirs.Ended > 0 {
		r.Millis("after the kill: bystanders' slowest action", theirs.Percentile(100))
		r.AtMost("T26 bystanders", report.Millis(theirs.Percentile(99)), bystanderMillisMax,
			"ms at p99 for the actions of players on other nodes")
	}
	if len(s.Restored) == 0 {
		return
	}
	slices.SortFunc(s.Restored, time.Time.Compare)
	r.Metric("after the kill: last socket reopened",
		slices.MaxFunc(s.Reconnected, time.Time.Compare).Sub(killed).Seconds(), "s")
	r.Metric("after the kill: half back", s.Restored[len(s.Restored)/2].Sub(killed).Seconds(), "s")
	r.Metric("after the kill: all back", s.Restored[len(s.Restored)-1].Sub(killed).Seconds(), "s")
}
