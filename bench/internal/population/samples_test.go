package population

import (
	"encoding/json"
	"errors"
	"testing"
	"time"
)

func TestPercentiles(t *testing.T) {
	s := newSeries()
	for _, took := range []time.Duration{451 * time.Microsecond, 12340 * time.Microsecond, time.Second + 1} {
		s.Record(took)
	}
	for percent, want := range map[int]time.Duration{
		0: 460 * time.Microsecond, 50: 12400 * time.Microsecond, 100: 1010 * time.Millisecond,
	} {
		if got := s.Percentile(percent); got != want {
			t.Errorf("p%d is %v, want %v", percent, got, want)
		}
	}
	s.Due = 4
	if got := s.Percentile(99); got != RequestTimeout {
		t.Errorf("a missing sample took %v", got)
	}
}

// Load processes send their samples as JSON, and the coordinator adds them up.
func TestSamplesOfTwoProcesses(t *testing.T) {
	sent := Samples{}
	sent.Record("save", 1900*time.Millisecond, 200*time.Millisecond, nil)
	sent.Record("save", time.Second, time.Millisecond, errors.New("broken"))
	text, err := json.Marshal(sent)
	var received Samples
	if err == nil {
		err = json.Unmarshal(text, &received)
	}
	if err != nil {
		t.Fatal(err)
	}
	all := Samples{}
	all.Add(sent)
	all.Add(received)
	due := all.At(time.Second).Of("save")
	if due.Ended != 4 || due.Completed != 0 || due.Percentile(99) != RequestTimeout {
		t.Errorf("the second in which the saves were due has %+v", due)
	}
	if next := all.At(2 * time.Second).Of("save"); next.Ended != 0 || next.Completed != 2 {
		t.Errorf("the second in which two saves ended has %+v", next)
	}
}
