package population

import (
	"sync"
	"time"
)

// Kind names a series of samples, such as an action.
type Kind string

// Moment is the time since an origin that the user of Samples chooses.
type Moment = time.Duration

// Tally holds everything that players saw in some whole seconds.
type Tally struct {
	Seconds  int
	Series   map[Kind]*Series
	Errors   Failures
	Refusals int // requests that the server refused with a retry delay
}

// NewTally returns an empty tally of the given length.
func NewTally(seconds int) *Tally {
	return &Tally{Seconds: seconds, Series: map[Kind]*Series{}, Errors: Failures{}}
}

// Of returns the series of a kind, and creates it if necessary.
func (t *Tally) Of(k Kind) *Series {
	s := t.Series[k]
	if s == nil {
		s = newSeries()
		t.Series[k] = s
	}
	return s
}

// Merged returns the samples of several kinds as one series.
func (t *Tally) Merged(kinds ...Kind) *Series {
	all := newSeries()
	for _, k := range kinds {
		if s := t.Series[k]; s != nil {
			all.add(s)
		}
	}
	return all
}

// Rate returns the successes per second.
func (t *Tally) Rate(kinds ...Kind) float64 {
	return float64(t.Merged(kinds...).Completed) / float64(t.Seconds)
}

// Add adds the samples of other, without changing t.Seconds.
func (t *Tally) Add(other *Tally) {
	for k, s := range other.Series {
		t.Of(k).add(s)
	}
	t.Errors.Merge(other.Errors)
	t.Refusals += other.Refusals
}

// Samples has a tally for each second in which something happened, by the second's start.
type Samples map[Moment]*Tally

// At returns the tally that covers a moment.
func (s Samples) At(at Moment) *Tally {
	second := at.Truncate(time.Second)
	t := s[second]
	if t == nil {
		t = NewTally(1)
		s[second] = t
	}
	return t
}

// Record adds a sample that has ended, with an error or without.
func (s Samples) Record(k Kind, due Moment, took time.Duration, err error) {
	if err == nil {
		s.At(due+took).Of(k).Completed++
	} else {
		took = max(took, RequestTimeout)
	}
	s.At(due).Of(k).Record(took)
}

// Add adds the samples of other, which must have the same origin.
func (s Samples) Add(other Samples) {
	for second, t := range other {
		s.At(second).Add(t)
	}
}

// Total adds up all tallies.
func (s Samples) Total() *Tally {
	all := NewTally(len(s))
	for _, t := range s {
		all.Add(t)
	}
	return all
}

// Recorder collects the samples of players who share a process. Its origin is its creation.
type Recorder struct {
	began time.Time

	mu      sync.Mutex
	samples Samples
}

// NewRecorder returns a recorder that begins now.
func NewRecorder() *Recorder { return &Recorder{began: time.Now(), samples: Samples{}} }

// Now returns the current moment.
func (r *Recorder) Now() Moment { return time.Since(r.began) }

// Update calls change with the tally that covers a moment.
func (r *Recorder) Update(at Moment, change func(*Tally)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	change(r.samples.At(at))
}

// Begin announces a sample, which is missing until it ends.
func (r *Recorder) Begin(k Kind, due Moment) {
	r.Update(due, func(t *Tally) { t.Of(k).Due++ })
}

// End records a sample that ends now.
func (r *Recorder) End(k Kind, due Moment, err error) {
	took := r.Now() - due
	r.mu.Lock()
	defer r.mu.Unlock()
	r.samples.Record(k, due, took, err)
}

// AddError counts an error that happens now.
func (r *Recorder) AddError(err error) {
	r.Update(r.Now(), func(t *Tally) { t.Errors.Add(err.Error(), 1) })
}

// AddRefusals counts refusals that happen now.
func (r *Recorder) AddRefusals(n int) {
	r.Update(r.Now(), func(t *Tally) { t.Refusals += n })
}

// Sum adds up the tallies between two whole seconds.
func (r *Recorder) Sum(from, to Moment) *Tally {
	all := NewTally(int((to - from) / time.Second))
	for at := from; at < to; at += time.Second {
		r.Update(at, all.Add)
	}
	return all
}
