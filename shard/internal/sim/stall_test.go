package sim

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/shard/cluster"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/meta"
)

// keepStalling pauses nodes again and again, until the returned function is called.
func (w *world) keepStalling(stall time.Duration, nodes ...*node) (stop func()) {
	var over atomic.Bool
	for _, n := range nodes {
		w.background.Go(func() {
			for ; !over.Load(); time.Sleep(80 * time.Millisecond) {
				if l := n.process(); l != nil {
					w.net.setPaused(n.addr, true)
					l.still.begin(false)
					time.Sleep(stall)
					n.unpause(l)
				}
			}
		})
	}
	return func() { over.Store(true) }
}

// restarted counts the nodes that no longer run their first process.
func restarted(nodes []*node) (count int) {
	for _, n := range nodes {
		if _, life := n.running(); life > 1 {
			count++
		}
	}
	return count
}

// A stalling node leads shards, votes and caches accounts. After a while, none of that delays the others.
func TestStallingNodesDelayNoLogout(t *testing.T) {
	parallel(t)
	for _, c := range []struct {
		nodes    int
		stalling int
		ms       time.Duration
	}{{3, 1, 300}, {3, 1, 1200}, {3, 1, 3000}, {3, 1, 6000}, {5, 2, 700}} {
		t.Run(fmt.Sprintf("%d of %d for %d ms", c.stalling, c.nodes, c.ms), func(t *testing.T) {
			withCluster(t, size{c.nodes, 5}, func(w *world) {
				from := w.serving(host.MetaGroup).index
				nodes := slices.Concat(w.nodes[from:], w.nodes[:from])
				at, _ := nodes[c.stalling].running()
				calls, _ := callsOf(at, nil)
				accounts := &account.Client{Calls: calls}
				stop := w.keepStalling(c.ms*time.Millisecond, nodes[:c.stalling]...)
				time.Sleep(30 * time.Second)
				for i := 0; i < 60 && w.failed() == nil; i++ {
					ctx := context.Background()
					began := time.Now()
					id := account.Identity{Provider: "custom", ID: fmt.Sprint("leaver", i)}
					x, _, err := accounts.Login(ctx, account.Registration{Identity: id}, true)
					if err == nil {
						err = accounts.Logout(ctx, x.User, grid.ID{}, false, 0)
					}
					took := time.Since(began)
					w.failIf(err != nil || took > 100*time.Millisecond, "login and logout %d took %v: %v", i, took, err)
					survey, _ := at.Cluster.QuickSurvey(ctx)
					named := 0
					for number, said := range survey.Nodes {
						stalls := func(p cluster.Problem) bool { return p.Check == cluster.CheckStalling }
						dead := survey.Topology.Is(number, meta.Dead)
						if dead || !said.Answered || slices.ContainsFunc(said.Problems, stalls) {
							named++
						}
					}
					// After a restart, a node counts its stalls from zero.
					least := c.stalling - restarted(nodes[:c.stalling])
					w.failIf(named < least || named > c.stalling, "the survey names %d nodes", named)
					time.Sleep(time.Duration(i) * 13 * time.Millisecond)
				}
				stop()
				time.Sleep(40 * time.Second)
				w.repair()
				w.failIf(!w.leads(nodes[0]), "the recovered node leads nothing")
			}, func(w *world) { w.replicas = c.nodes })
		})
	}
}
