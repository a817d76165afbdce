package fitness

import (
	"testing"
	"time"
)

// answer is a probe of node 2. Its times are in milliseconds.
type answer struct{ asked, answered, took int64 }

// outpacedAfter reports whether node 1, which takes five seconds for a sync, is outpaced at a time. Node 3 is fast.
func outpacedAfter(answers []answer, at int64) bool {
	var p Probes
	p.Begin(3, 1)
	p.End(3, 1, 0)
	for _, a := range answers {
		p.Begin(2, 1000*a.asked)
		p.End(2, 1000*a.answered, 1000*a.took)
	}
	return p.Outpaced([]uint32{1, 2, 3}, 5*time.Second, 1000*at)
}

// Two disks recover together at 20 s, just after node 1 has begun another slow sync.
func TestLastSlowSyncIsNotOutpaced(t *testing.T) {
	for name, answers := range map[string][]answer{
		"a fast answer after a slow probe": {{10_000, 15_000, 4990}, {15_400, 20_100, 0}},
		"a fast answer after a pause":      {{9000, 14_000, 5000}, {20_000, 20_001, 0}},
		"slow answers that decrease":       {{5000, 10_000, 5000}, {10_100, 15_000, 4900}, {20_000, 20_001, 0}},
		"only the wait was slow":           {{15_400, 20_100, 0}},
	} {
		answers = append(answers, answer{20_500, 20_501, 0}, answer{21_000, 21_001, 0})
		if outpacedAfter(answers, 21_100) || outpacedAfter(answers, 26_000) {
			t.Errorf("%s: the last slow sync is outpaced", name)
		}
		if !outpacedAfter(answers, 30_200) {
			t.Errorf("%s: a disk that stays slow is not outpaced", name)
		}
	}
}

func TestSlowDiskIsOutpacedAtOnce(t *testing.T) {
	if !outpacedAfter([]answer{{1000, 1002, 1}}, 1002) {
		t.Error("not outpaced by fast disks")
	}
	// An answer also waits for the probe that was running.
	if !outpacedAfter([]answer{{1000, 3000, 1000}, {3100, 5000, 1000}}, 5000) {
		t.Error("not outpaced by a disk that is five times as fast")
	}
}
