package pool

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/nk"
)

type fakeVM struct {
	bytes   int
	spoiled bool
}

func (v *fakeVM) Bytes() int    { return v.bytes }
func (v *fakeVM) Spoiled() bool { return v.spoiled }

// newPool returns a pool of 20 shared VMs for the functions a to d.
func newPool() *Pool[*fakeVM] {
	return New(clock.Real(), 1, []nk.Key{{Name: "a"}, {Name: "b"}, {Name: "c"}, {Name: "d"}},
		&fakeVM{bytes: BytesMax / 20}, func() (*fakeVM, error) { return new(fakeVM), nil })
}

// takeAll borrows VMs for a function until the pool refuses.
func takeAll(t *testing.T, p *Pool[*fakeVM], name string, want int) (all []Loan[*fakeVM]) {
	t.Helper()
	for {
		l, err := p.Take(t.Context(), nk.Key{Name: name}, time.Second)
		if err == nil {
			all = append(all, l)
		} else if len(all) != want || fault.Of(err).Retry == 0 {
			t.Fatalf("%s got %d VMs, want %d: %v", name, len(all), want, err)
		} else {
			return all
		}
	}
}

func TestWaitingFunctionsStarveNoOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPool()
		a := takeAll(t, p, "a", 10)
		takeAll(t, p, "b", 10)
		takeAll(t, p, "c", 4+reserved)
		takeAll(t, p, "d", reserved)
		time.AfterFunc(time.Millisecond, func() { p.Return(a[9]) })
		takeAll(t, p, "d", 1)
	})
}

func TestDroppedVMs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPool()
		all := takeAll(t, p, "a", 10)
		all[2].VM.spoiled, all[3].VM.bytes = true, BytesMax
		for i, want := range []int{1, 2, 2, 2, 3, 1} {
			if i == 5 {
				time.Sleep(2 * idleTime)
			}
			p.Return(all[i])
			if idle, busy := p.Count(); idle != want || busy != 9-i {
				t.Errorf("after return %d: %d idle, %d busy", i, idle, busy)
			}
		}
	})
}

func TestFailedOpenReleasesItsPlace(t *testing.T) {
	p, failure := newPool(), errors.New("no VM")
	p.stripes.At(0).idle, p.stripes.At(0).open = nil, func() (*fakeVM, error) { return nil, failure }
	for range 30 {
		if _, err := p.Take(t.Context(), nk.Key{Name: "a"}, 0); err != failure {
			t.Fatal(err)
		}
	}
}

func TestBurstDoesNotDelayOtherFunctions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPool()
		p.stripes.At(0).open = func() (*fakeVM, error) {
			time.Sleep(time.Second)
			return new(fakeVM), nil
		}
		for range 10 {
			go p.Take(t.Context(), nk.Key{Name: "a"}, time.Minute)
		}
		synctest.Wait()
		if _, err := p.Take(t.Context(), nk.Key{Name: "b"}, 1500*time.Millisecond); err != nil {
			t.Error(err)
		}
		time.Sleep(time.Minute)
	})
}

func TestStripesShareTheMemory(t *testing.T) {
	for vms, want := range map[int]int{16: 1, 40: 2, 4096: 8} {
		p := New(clock.Real(), 64, nil, &fakeVM{bytes: BytesMax / vms}, nil)
		stripes := p.stripes.All()
		if len(stripes) != want || cap(stripes[0].shared) != vms/want {
			t.Errorf("%d VMs make %d stripes of %d", vms, len(stripes), cap(stripes[0].shared))
		}
	}
}
