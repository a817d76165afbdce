package sim

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard/cluster"
)

// clockWatch steps clocks, and records what that costs.
type clockWatch struct {
	*world
	what    string
	starts  int // of all nodes, at the beginning
	awayMax int // the most nodes that have refused players at once
}

func (w *world) watchClocks(what ...any) *clockWatch {
	return &clockWatch{world: w, what: fmt.Sprint(what...), starts: w.startsOfAll()}
}

func (w *world) startsOfAll() (sum int) {
	for _, n := range w.nodes {
		_, life := n.running()
		sum += life
	}
	return sum
}

func (c *clockWatch) pass(d time.Duration) {
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
		away := 0
		for _, n := range c.nodes {
			if n.gateway() == nil {
				away++
			}
		}
		c.awayMax = max(c.awayMax, away)
	}
}

func (c *clockWatch) step(nodes []*node, by, pause time.Duration) {
	for _, n := range nodes {
		c.log.Info("step", "node", n.index, "by", by)
		n.wrongClock.Add(by.Microseconds())
		c.pass(pause)
	}
}

// serves checks that a majority serves after a while, and that the survey shows a check.
func (c *clockWatch) serves(check string) {
	c.pass(serviceWithin)
	c.await(3*time.Second, c.unserved) // leaders may be moving
	found := c.findings()
	c.failIf(!slices.Contains(found, check), "%s: the survey shows %v, want %s", c.what, found, check)
}

// converges waits until nothing is wrong, and checks the cost.
func (c *clockWatch) converges(restartsMax, awayMax int) {
	problem := "not checked"
	for i := 0; i < 80 && problem != ""; i++ {
		c.pass(5 * time.Second)
		problem = cmp.Or(c.unsettled(), strings.Join(c.findings(), " "), c.unserved())
		for _, n := range c.nodes {
			if l := n.gateway(); l == nil || clock.Step(l.clock).Abs() > 100*time.Millisecond {
				problem = cmp.Or(problem, "a node's time differs from its clock")
			}
		}
	}
	restarts := c.startsOfAll() - c.starts
	c.failIf(problem != "", "%s: %s", c.what, problem)
	c.failIf(restarts > restartsMax || c.awayMax > awayMax,
		"%s: %d restarts, and %d nodes refused players at once", c.what, restarts, c.awayMax)
}

// All clocks step forward and then back.
func TestAllClocksStep(t *testing.T) {
	parallel(t)
	for _, x := range []struct {
		nodes, replicas int
		pause           time.Duration // between two nodes' steps
		steps           []time.Duration
	}{
		{1, 1, 0, []time.Duration{time.Second, 10 * time.Second}},
		{2, 1, 3 * time.Second, []time.Duration{4 * time.Second, day}},
		{3, 3, 0, []time.Duration{time.Second, 10 * time.Second, time.Minute, day}},
		{3, 3, 5 * time.Second, []time.Duration{4 * time.Second, day}},
		{5, 3, 2 * time.Second, []time.Duration{2 * time.Second, time.Minute}},
	} {
		t.Run(fmt.Sprint(x.nodes, " nodes, ", x.pause, " apart"), func(t *testing.T) {
			parallel(t)
			withCluster(t, size{x.nodes, 2}, func(w *world) {
				for _, by := range x.steps {
					c := w.watchClocks("steps of ", by)
					c.step(w.nodes, by, x.pause)
					c.converges(0, 0)
					c.step(w.nodes, -by, x.pause)
					if by <= clock.LeadMax {
						c.converges(0, 0)
					} else {
						c.converges(x.nodes, 1)
					}
				}
			}, func(w *world) { w.replicas = x.replicas })
		})
	}
}

func TestClocksDisagree(t *testing.T) {
	parallel(t)
	withCluster(t, size{3, 3}, func(w *world) {
		for _, by := range []time.Duration{2 * time.Second, -2 * time.Second, day, -day} {
			c := w.watchClocks("each clock steps by another multiple of ", by)
			for i := range w.nodes {
				c.step(w.nodes[i:], by, 0)
			}
			c.serves(cluster.CheckClock)
			w.heal()
			c.converges(0, 0)

			c = w.watchClocks("a majority steps by ", by)
			c.step(w.nodes[1:], by, 0)
			c.serves(cluster.CheckClock)
			c.pass(2 * deadAfter)
			w.heal()
			c.converges(3, 1)
		}
	})
}

func TestClocksStepBackDuringRestarts(t *testing.T) {
	parallel(t)
	withCluster(t, size{3, 3}, func(w *world) {
		c := w.watchClocks("a restart while times converge")
		c.step(w.nodes, -10*time.Second, 0)
		c.serves(cluster.CheckTimeAhead)
		w.nodes[0].stop(w.nodes[0].process())
		c.serves(cluster.CheckTimeAhead)
		c.step(w.nodes, -time.Second, 0)
		c.converges(1, 1)

		for pause := time.Second; pause < 8*time.Second; pause += 1700 * time.Millisecond {
			c = w.watchClocks("two large steps, ", pause, " apart")
			c.step(w.nodes, -time.Hour, 0)
			c.pass(pause)
			c.step(w.nodes, -time.Hour, 0)
			c.converges(6, 1)
		}
	})
}
