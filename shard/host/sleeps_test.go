package host

import "testing"

func TestSleepsCountUntilALaterTimeIsConfirmed(t *testing.T) {
	const ms = 1000
	var s sleeps
	for _, c := range []struct {
		what                       string
		now, step, confirmed, want int64
	}{
		{"a routine adjustment", 10, 20, 9, 0},
		{"the clock is set back", 20, -9000, 9, 0},
		{"a sleep", 30, -7000, 9, 2000},
		{"a second sleep", 40, -6000, 9, 3000},
		{"the clock is set back again", 50, -9000, 9, 3000},
		{"a confirmation that may predate the sleep", 60, -9000, 40, 3000},
		{"a later confirmation", 70, -9000, 65, 0},
		{"a third sleep", 80, -8500, 65, 500},
		{"the clock is set ahead", 90, 90_000, 85, 98_500},
		{"that is confirmed", 100, 90_000, 95, 0},
		{"the clock is corrected during a sleep", 110, 11_000, 95, 11_000},
		{"the node's time catches up", 11_120, 0, 11_115, 0},
		{"the clock is set ahead again", 11_130, 10_000, 11_125, 10_000},
		{"it is corrected during a slightly longer sleep", 11_150, 10_500, 11_140, 10_500},
	} {
		s.note(c.now*ms, c.step*ms, c.confirmed*ms)
		if got := s.after(c.confirmed * ms); got != c.want*ms {
			t.Errorf("%s: got %d ms, want %d", c.what, got/ms, c.want)
		}
	}
}
