package fitness

import (
	"testing"
	"time"
)

func TestStalls(t *testing.T) {
	const ms, round = time.Millisecond, 500 * time.Millisecond
	for name, c := range map[string]struct {
		delay   time.Duration
		every   int // rounds
		changes int // 2 if the process counts as stalling once, and then recovers
	}{
		"always a little late": {90 * ms, 1, 0},
		"a busy machine":       {300 * ms, 15, 0},
		"long, rare pauses":    {time.Minute, 100, 0},
		"short stalls":         {150 * ms, 2, 2},
		"long stalls":          {5 * time.Second, 30, 2},
		"close to the limit":   {400 * ms, 13, 2},
	} {
		var s Stalls
		var now int64
		changes := 0
		for i := range 1000 + int(DelayWindow/round) {
			due := now + round.Microseconds()
			now = due
			if i < 1000 && i%c.every == 0 {
				now += c.delay.Microseconds()
			}
			was := s.Stalling()
			s.Add(due, now)
			if s.Stalling() != was {
				changes++
			}
		}
		if changes != c.changes {
			t.Errorf("%s: the verdict changed %d times, want %d", name, changes, c.changes)
		}
	}
}

func TestOnlyAStallingMinorityHandsOver(t *testing.T) {
	all, nodes := cluster(5)
	for _, node := range nodes {
		all[node].Stalling = true
		to := NewView(all, nodes, nil).Successors(1, nodes)
		if (to != nil) != (node <= 2) {
			t.Errorf("with %d stalling nodes, the successors are %v", node, to)
		}
	}
}
