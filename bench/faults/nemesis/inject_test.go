package nemesis

import (
	"errors"
	"testing"
)

func TestRefusalNeedsItsCause(t *testing.T) {
	noRoom := errors.New("FAILED_PRECONDITION: node 2 is full; free space on that disk, enlarge it")
	noLeader := errors.New("UNAVAILABLE: no leader")
	for _, c := range []struct {
		refusal error
		faults  []string
		command int
		want    bool
	}{
		{noRoom, []string{diskFull, addsShard}, 1, true},
		{noRoom, []string{addsShard, diskFull}, 0, false},
		{noRoom, []string{cutOff, addsShard}, 1, false},
		{noRoom, []string{addsShard}, 0, false},
		{noLeader, []string{cutOff, addsShard}, 1, true},
		{noLeader, []string{addsShard}, 0, false},
	} {
		var faults []plannedFault
		for _, name := range c.faults {
			faults = append(faults, plannedFault{kind: faultKind{name: name}})
		}
		if got := isJustified(c.refusal, faults, c.command); got != c.want {
			t.Errorf("%v during %q: justified is %v", c.refusal, c.faults, got)
		}
	}
}
