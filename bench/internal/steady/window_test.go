package steady

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

// The p99 latency in Window.Calm excludes writes during and just after kernel memory compaction.
func TestWindow(t *testing.T) {
	const ms = time.Millisecond
	begin := time.Now().Add(-time.Minute)
	p := &Load{totals: newTotals(), working: t.Context()}
	p.totals.compactions = []compaction{{begin.Add(1000 * ms), begin.Add(1100 * ms)},
		{begin.Add(1100 * ms), begin.Add(1200 * ms)}}
	for i := range 200 {
		due, took := begin.Add(time.Duration(i)*10*ms), 5*ms
		if i >= 99 && i <= 115 {
			took = 300 * ms
		}
		p.Writes.succeed(p.Writes.begin(due, 0), due.Add(took))
	}
	if w := p.Window(); w != (Window{Samples: 200, P99: 300 * ms, Max: 300 * ms, Calm: 5 * ms, Compacted: 200 * ms}) {
		t.Errorf("the writes took %+v", w)
	}
	if w := p.Window(); w != (Window{}) {
		t.Errorf("after them come %+v", w)
	}
}

// A write that is unanswered when its window ends counts in that window, and so does one that fails.
func TestWindowKeepsTheSlowestWrites(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &Load{totals: newTotals(), working: t.Context()}
		slow := p.Writes.begin(time.Now(), 0)
		time.AfterFunc(time.Second, func() { p.Writes.succeed(slow, time.Now()) })
		if w := p.Window(); w.Samples != 1 || w.Lost != 0 || w.Max != time.Second {
			t.Errorf("with an unanswered write: %+v", w)
		}
		p.Writes.fail(p.Writes.begin(time.Now(), 0))
		if w := p.Window(); w.Samples != 1 || w.Lost != 1 || w.Max != requestTimeout {
			t.Errorf("with a failed write: %+v", w)
		}
	})
}

// A lost input counts until a later one arrives, and in the period in which it was due.
func TestLostInputs(t *testing.T) {
	begin := time.Now()
	at := func(ms int) time.Time { return begin.Add(time.Duration(ms) * time.Millisecond) }
	r := &route{samples: new(Samples)}
	for i := range 5 {
		r.sent(at(100 * i))
	}
	r.arrived(0, at(5))
	r.arrived(3, at(305))
	r.arrived(2, at(400)) // overtaken
	want := []Sample{
		{Due: at(0), Took: 5 * time.Millisecond},
		{Due: at(100), Took: 205 * time.Millisecond, Lost: true},
		{Due: at(200), Took: 105 * time.Millisecond, Lost: true},
		{Due: at(300), Took: 5 * time.Millisecond},
		{Due: at(400), Took: requestTimeout, Lost: true, open: true},
	}
	if got := r.samples.Due(at(0), at(500)); !slices.Equal(got, want) {
		t.Errorf("got %+v", got)
	}
	if got := r.samples.Due(at(100), at(200)); !slices.Equal(got, want[1:2]) {
		t.Errorf("the second period has %+v", got)
	}
}
