package budget

import (
	"sync/atomic"
	"testing"
	"time"
)

// function simulates a script function that waits for a dependency and then computes on one core.
type function struct {
	*world
	core            chan struct{}
	served, refused atomic.Int64
	queuedMax       atomic.Int64 // the longest that an admitted call has waited for the core
}

func newFunction(w *world) *function { return &function{world: w, core: make(chan struct{}, 1)} }

func (f *function) run(owner int, u Usage) {
	p, err := f.Enter(player(owner))
	if err != nil {
		f.refused.Add(1)
		return
	}
	time.Sleep(u.Waiting)
	if u.Computing > 0 {
		began := time.Now()
		f.core <- struct{}{}
		u.Queued = time.Since(began)
		f.queuedMax.Store(max(f.queuedMax.Load(), int64(u.Queued)))
		time.Sleep(u.Computing)
		<-f.core
	}
	p.LeaveAfter(u, false)
	f.served.Add(1)
}

// offer starts n calls, evenly spread over d, and waits for them.
func (f *function) offer(n int, d time.Duration, u Usage) (served, refused int) {
	for i := range n {
		f.Go(func() { f.run(i, u) })
		time.Sleep(d / time.Duration(n))
	}
	f.Wait()
	return int(f.served.Swap(0)), int(f.refused.Swap(0))
}

func TestCPULimitKeepsTheCoreBusyAndEndsWithTheLoad(t *testing.T) {
	for _, u := range []Usage{{Computing: 10 * ms}, {Computing: 400 * ms}, {Computing: 30 * ms, Waiting: 500 * ms}} {
		simulate(t, Options{Running: 1024, Adaptive: true, Cores: 1}, func(w *world) {
			f, capacity := newFunction(w), int(20*second/u.Computing)
			if _, refused := f.offer(capacity*9/10, 20*second, u); refused > 0 {
				t.Errorf("%+v: %d calls were refused below the capacity", u, refused)
			}
			served, _ := f.offer(5*capacity, 20*second, u)
			if queued := time.Duration(f.queuedMax.Load()); served < capacity*95/100 || queued > second {
				t.Errorf("%+v: %d of %d were served, and one waited %v after it began", u, served, capacity, queued)
			}
			time.Sleep(second)
			if _, refused := f.offer(capacity/15, 0, u); refused > 0 {
				t.Errorf("%+v: %d calls of a small burst were refused after the overload", u, refused)
			}
		})
	}
}

func TestOneExpensiveCallRefusesNoCheapOnes(t *testing.T) {
	simulate(t, Options{Running: 1024, Cores: 1}, func(w *world) {
		f := newFunction(w)
		time.AfterFunc(second, func() { f.run(-1, Usage{Computing: second}) })
		if _, refused := f.offer(8000, 4*second, Usage{Waiting: 200 * ms}); refused > 0 {
			t.Errorf("%d calls were refused", refused)
		}
	})
}

func TestLosslessBudgetRefusesOnlyInCheck(t *testing.T) {
	simulate(t, Options{Running: 1024, Cores: 1, Lossless: true}, func(w *world) {
		f, u := newFunction(w), Usage{Computing: 100 * ms}
		f.offer(1, 0, u)
		time.AfterFunc(ms, func() {
			if w.Check(OwnerOf(player(-1))) == nil {
				t.Error("Check accepts a call behind ten seconds of work")
			}
		})
		if _, refused := f.offer(100, 0, u); refused > 0 {
			t.Errorf("%d calls were lost", refused)
		}
	})
}
