package limit

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/core/clock"
)

// core is one CPU core in simulated time, on which the calls of one function compete.
type core struct {
	*testing.T
	cpu            *CPU
	lane, function Lane
}

func simulate(t *testing.T, f func(*core)) {
	synctest.Test(t, func(t *testing.T) {
		f(&core{t, NewCPU(clock.Real()), make(Lane, 1), make(Lane, 1)})
		time.Sleep(time.Minute) // let the calls end, and the clock stop
	})
}

var oneSecond = Limits{Time: time.Second, Steps: 1e9}

// begin starts a call and runs it up to its first check.
func (c *core) begin(ctx context.Context, limits Limits, steps int) (*Meter, error) {
	m := new(Meter)
	m.Begin(ctx, limits, c.cpu, c.lane)
	m.Function = c.function
	m.Count(steps)
	return m, m.Check()
}

// occupy starts a long call that keeps its turn for d.
func (c *core) occupy(d time.Duration) {
	m, _ := c.begin(c.Context(), oneSecond, 2*QuickSteps)
	time.AfterFunc(d, m.End)
}

func TestLongCallsTakeTurns(t *testing.T) {
	simulate(t, func(c *core) {
		waitOf := func(steps int) time.Duration {
			began := time.Now()
			m, err := c.begin(c.Context(), oneSecond, steps)
			if m.End(); err != nil {
				c.Error(err)
			}
			return time.Since(began)
		}
		c.occupy(time.Second / 2)
		if short, long := waitOf(QuickSteps/2), waitOf(2*QuickSteps); short != 0 || long != time.Second/2 {
			c.Errorf("a short call waited %v and a long one %v", short, long)
		}
		first, _ := c.begin(c.Context(), oneSecond, 2*QuickSteps)
		defer first.End()
		first.Wait(func() {
			if d := waitOf(2 * QuickSteps); d != 0 {
				c.Errorf("a long call waited %v for one that was blocked", d)
			}
		})
	})
}

// A call keeps its whole time limit, even if it is queued beyond that and its request's deadline.
func TestQueueDoesNotUseTheTimeLimit(t *testing.T) {
	for _, queued := range []time.Duration{990 * time.Millisecond, 20 * time.Second} {
		simulate(t, func(c *core) {
			c.occupy(queued)
			ctx, cancel := context.WithTimeout(c.Context(), 10*time.Second)
			defer cancel()
			m, err := c.begin(ctx, oneSecond, 2*QuickSteps)
			defer m.End()
			time.Sleep(900 * time.Millisecond)
			if err != nil || m.Check() != nil || clock.Left(m.Context()) != 100*time.Millisecond {
				c.Fatalf("after %v: %v and %v, with %v left", queued, err, m.Check(), clock.Left(m.Context()))
			}
			time.Sleep(100 * time.Millisecond)
			if err := m.Check(); err != ErrTime || !m.OverBudget(err) {
				c.Errorf("after computing for the whole time limit: %v", err)
			}
		})
	}
}

func TestBudgetsDoNotUseTheTimeLimit(t *testing.T) {
	simulate(t, func(c *core) {
		o := budget.Options{Name: "b", Running: 1, Wait: time.Hour, Stall: time.Hour}
		b := budget.NewSet(clock.Real(), 1).Get(o)
		m, _ := c.begin(c.Context(), oneSecond, 0)
		defer m.End()
		for i := range 3 {
			other, _ := b.Enter(c.Context())
			time.AfterFunc(400*time.Millisecond, func() { other.Leave(false) })
			ctx := m.Context()
			m.Wait(func() {
				if err := b.Do(ctx, func() error { return nil }); err != nil {
					c.Errorf("operation %d: %v", i, err)
				}
			})
		}
		if err := m.Check(); err != nil {
			c.Error(err)
		}
	})
}

func TestTimeoutAfterWaitingIsNotOverBudget(t *testing.T) {
	simulate(t, func(c *core) {
		m, _ := c.begin(c.Context(), oneSecond, 0)
		defer m.End()
		m.Wait(func() { time.Sleep(990 * time.Millisecond) })
		m.Count(2 * QuickSteps)
		time.Sleep(30 * time.Millisecond)
		if err := m.Check(); err != ErrTime || m.OverBudget(err) {
			c.Errorf("%v, over budget: %t", err, m.OverBudget(err))
		}
	})
}

func TestPreemptedCallIsExcusedOnlyInACrowd(t *testing.T) {
	for others, want := range map[int]error{0: ErrTime, Cores(): nil} {
		simulate(t, func(c *core) {
			for range others {
				m, _ := c.begin(c.Context(), oneSecond, 0)
				defer m.End()
			}
			m, _ := c.begin(c.Context(), oneSecond, 0)
			defer m.End()
			time.Sleep(2 * oneSecond.Time)
			if err := m.Check(); err != want {
				c.Errorf("beside %d others: %v", others, err)
			}
			time.Sleep(2 * oneSecond.Time)
			if err := m.Check(); err != ErrTime {
				c.Errorf("beside %d others, after four times the limit: %v", others, err)
			}
		})
	}
}

func TestOnlyCallsWithoutEffectsGiveUpEarly(t *testing.T) {
	for changed, want := range map[bool]time.Duration{false: oneSecond.Time / 2, true: queuedMax} {
		simulate(t, func(c *core) {
			c.occupy(2 * queuedMax)
			ctx := budget.For(c.Context(), grid.ID{1})
			if changed {
				budget.MarkChanged(ctx)
			}
			limits, began := oneSecond, time.Now()
			limits.Retryable = true
			m, err := c.begin(ctx, limits, 2*QuickSteps)
			defer m.End()
			if err != ErrBusy || time.Since(began) != want || m.OverBudget(err) {
				c.Errorf("changed %t: %v after %v", changed, err, time.Since(began))
			}
		})
	}
}
