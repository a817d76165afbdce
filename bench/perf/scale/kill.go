package scale

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/bench/load"
)

// backSecondsMax is the target time for a killed node's players to reconnect.
const backSecondsMax = 10

// recoveryMax is how long the benchmark waits for the players to come back.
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
	if missing := sum(s.Dropped) - len(s.Restored); missing > 0 {
		return fmt.Errorf("%d players are not back %v after the kill; %s",
			missing, recoveryMax, s.describeErrors())
	}
	rest, err := b.fill(ctx, "kill", b.Sessions)
	if err != nil {
		return err
	}
	s.add(rest)
	dropped, others := s.Dropped[victim], sum(s.Dropped)-s.Dropped[victim]
	b.Check("the killed node's players came back", dropped > 0 && len(s.Restored) >= dropped,
		"%s players; meanwhile %s", count(dropped), s.describeErrors())
	b.Check("nobody else was disconnected", others == 0, "%d other sockets were lost", others)
	b.Metric("after the kill: errors", float64(sum(s.Errors)), "")
	b.Millis("after the kill: actions, p99", percentile(s.acted(), 99))
	if len(s.Restored) == 0 {
		return nil
	}
	slices.SortFunc(s.Restored, time.Time.Compare)
	b.Metric("after the kill: last socket reopened",
		slices.MaxFunc(s.Reconnected, time.Time.Compare).Sub(killed).Seconds(), "s")
	b.Metric("after the kill: half back", s.Restored[len(s.Restored)/2].Sub(killed).Seconds(), "s")
	b.AtMost("T26", s.Restored[len(s.Restored)-1].Sub(killed).Seconds(), backSecondsMax,
		"s until the last player has friends and room again")
	return nil
}
