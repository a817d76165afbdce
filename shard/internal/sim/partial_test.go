package sim

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/shard/cluster"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/peer"
)

const (
	day = 24 * time.Hour
	// serviceWithin is how soon a majority must serve after a partial failure.
	serviceWithin = 10 * time.Second
)

// servesAll reports whether a write to each shard succeeds through a node.
func (w *world) servesAll(l *life) bool {
	calls, _ := callsOf(l.at, nil)
	ctx, cancel := context.WithTimeout(context.Background(), 100*time.Millisecond)
	defer cancel()
	written := map[int]bool{}
	for s := range grid.Slot(grid.Slots) {
		if number := l.at.Shards.ShardOf(s); !written[number] {
			if _, err := calls.Repeat(ctx, s, slot.KindDue, slot.AppendDue(nil)); err != nil {
				return false
			}
			written[number] = true
		}
	}
	return true
}

// unserved explains why it is not so that a majority serves every slot, and the other nodes refuse players.
func (w *world) unserved() string {
	serving := 0
	for _, n := range w.nodes {
		if l := n.gateway(); l != nil && !w.servesAll(l) {
			return fmt.Sprintf("node %d takes players but does not serve every slot", n.index)
		} else if l != nil {
			serving++
		}
	}
	if 2*serving <= len(w.nodes) {
		return fmt.Sprintf("only %d nodes serve", serving)
	}
	return ""
}

// findings returns what a survey from a serving node shows to be wrong.
func (w *world) findings() (all []string) {
	for _, n := range w.nodes {
		if l := n.gateway(); l != nil {
			s, _ := l.at.Cluster.QuickSurvey(context.Background())
			for _, said := range s.Nodes {
				if !said.Answered {
					all = append(all, "unreachable")
				}
				for _, p := range said.Problems {
					all = append(all, p.Check)
				}
			}
			return all
		}
	}
	return []string{"no service"}
}

// contains checks that a majority soon serves and keeps serving, and that one of the checks names the fault.
func (w *world) contains(fault string, checks ...string) {
	time.Sleep(serviceWithin)
	for range 2 {
		problem, found := w.unserved(), w.findings()
		w.failIf(problem != "", "%s: %s", fault, problem)
		w.failIf(!slices.ContainsFunc(found, func(c string) bool { return slices.Contains(checks, c) }),
			"%s: the survey shows %v, want one of %v", fault, found, checks)
		time.Sleep(2 * deadAfter)
	}
}

// repair ends all faults, and waits until nothing is wrong.
func (w *world) repair() {
	w.heal()
	w.await(settleWithin, func() string { return cmp.Or(w.unsettled(), strings.Join(w.findings(), " "), w.unserved()) })
	time.Sleep(30 * time.Second) // an earlier fault would count as flapping
}

// cutLinks cuts the one-way links in a bit set, and reports whether a majority can still serve: its nodes are connected
// both ways, and each shard has a voter among them that reaches a quorum.
func (w *world) cutLinks(pattern uint64) (possible bool) {
	t, broken, numbers := w.topology(), map[[2]uint32]bool{}, []uint32{}
	for _, n := range w.nodes {
		numbers = append(numbers, n.gateway().at.Cluster.Number())
	}
	for i, a := range numbers {
		for k, b := range numbers {
			if a != b {
				if pattern&1 != 0 {
					w.net.setCut(w.nodes[i].addr, w.nodes[k].addr, true)
					broken[[2]uint32{a, b}], broken[[2]uint32{b, a}] = true, true
				}
				pattern >>= 1
			}
		}
	}
	reached := func(from uint32, of []uint32) int {
		return len(slices.DeleteFunc(slices.Clone(of), func(to uint32) bool { return broken[[2]uint32{from, to}] }))
	}
	for members := range 1 << len(numbers) {
		set := slices.DeleteFunc(slices.Clone(numbers), func(n uint32) bool { return members>>(n-1)&1 == 0 })
		good := 2*len(set) > len(numbers) &&
			!slices.ContainsFunc(set, func(n uint32) bool { return reached(n, set) < len(set) })
		for _, s := range t.Shards {
			good = good && slices.ContainsFunc(s.Voters,
				func(n uint32) bool { return slices.Contains(set, n) && 2*reached(n, s.Voters) > len(s.Voters) })
		}
		possible = possible || good
	}
	return possible
}

// patternShares is how many seeds share the 64 patterns of broken links between three nodes.
const patternShares = 8

func TestBrokenLinks(t *testing.T) {
	parallel(t)
	for _, c := range []struct {
		nodes    int
		replicas int
		try      func(*world) (served int)
	}{{3, 3, tryShareOfPatterns}, {5, 3, tryRandomPatterns}, {5, 5, tryRandomPatterns}} {
		t.Run(fmt.Sprintf("%d nodes, %d replicas", c.nodes, c.replicas), func(t *testing.T) {
			parallel(t)
			inBubbles(t, patternShares, func(t *testing.T, seed uint64) {
				runCluster(t, seed, size{c.nodes, c.nodes}, func(w *world) {
					served := c.try(w)
					w.failIf(served == 0, "no pattern left a majority")
				}, func(w *world) { w.replicas = c.replicas })
			})
		})
	}
}

// tryShareOfPatterns tries the seed's patterns for three nodes. It returns how many left a majority.
func tryShareOfPatterns(w *world) (served int) {
	for pattern := w.seed % patternShares; pattern < 64 && w.failed() == nil; pattern += patternShares {
		if w.tryPattern(pattern) {
			served++
		}
	}
	return served
}

// tryRandomPatterns tries two patterns for five nodes, or more until one has left a majority.
func tryRandomPatterns(w *world) (served int) {
	r := w.chance()
	for tried := 0; tried < 32 && w.failed() == nil; tried++ {
		if tried >= 2 && served > 0 {
			break
		}
		if w.tryPattern(r.Uint64() & r.Uint64() & (1<<20 - 1)) { // a quarter of the 20 links
			served++
		}
	}
	return served
}

// tryPattern cuts links, checks the cluster and repairs it. It reports whether a majority had to serve despite cuts.
func (w *world) tryPattern(pattern uint64) bool {
	w.log.Info("cut", "pattern", pattern)
	defer w.repair()
	possible := w.cutLinks(pattern)
	if possible && pattern != 0 {
		w.contains(fmt.Sprintf("links %#b", pattern), cluster.CheckLinks, "unreachable")
		return true
	}
	time.Sleep(serviceWithin)
	found := w.findings()
	w.failIf((found == nil) != (pattern == 0), "links %#b: the survey shows %v", pattern, found)
	return false
}

// A link that connects and falls silent again and again counts as broken.
func TestFlappingLink(t *testing.T) {
	parallel(t)
	withCluster(t, size{3, 3}, func(w *world) {
		var over atomic.Bool
		w.background.Go(func() {
			for !over.Load() {
				w.net.setCut(w.nodes[0].addr, w.nodes[1].addr, true)
				time.Sleep(peer.SilenceMax + 100*time.Millisecond)
				w.net.setCut(w.nodes[0].addr, w.nodes[1].addr, false)
				time.Sleep(200 * time.Millisecond)
			}
		})
		time.Sleep(peer.SilenceMax)
		w.contains("a flapping link", cluster.CheckLinks)
		over.Store(true)
		w.repair()
	})
}

func TestOneWrongClockChangesNothing(t *testing.T) {
	parallel(t)
	withCluster(t, size{3, 3}, func(w *world) {
		for _, by := range []time.Duration{40 * day, -40 * day, 2 * time.Second, -2 * time.Second} {
			for _, restarts := range []bool{false, true} {
				if w.failed() != nil {
					return
				}
				n, check := w.serving(host.MetaGroup), cluster.CheckClock
				n.wrongClock.Store(by.Microseconds())
				w.servesAll(n.gateway()) // before it has noticed
				if _, life := n.running(); restarts {
					n.crash(life)
					check = "unreachable"
				}
				w.contains(fmt.Sprintf("a clock that is %v ahead", by), check)
				w.failIf(n.gateway() != nil || w.leads(n), "a node serves or leads with a clock that is %v ahead", by)
				w.repair()
				w.failIf(w.storedLead() > 3*time.Second, "the stored time is %v ahead", w.storedLead())
			}
		}
	})
}

// storedLead returns how far the newest timestamp is ahead of the true time.
func (w *world) storedLead() time.Duration {
	stamp := int64(0)
	for number := range w.shards {
		at, _ := w.serving(number).running()
		stamp = max(stamp, at.Shards.Machine(number).Stamp())
	}
	return time.Until(time.UnixMicro(stamp))
}

// All machines sleep, or are corrected at once.
func TestAMajorityMovesTheTime(t *testing.T) {
	parallel(t)
	withCluster(t, size{3, 3}, func(w *world) {
		for _, n := range w.nodes {
			n.wrongClock.Store(time.Hour.Microseconds())
		}
		time.Sleep(serviceWithin)
		problem := cmp.Or(w.unserved(), strings.Join(w.findings(), " "))
		w.failIf(problem != "" || w.storedLead() < 59*time.Minute, "%s; the time is %v ahead", problem, w.storedLead())
	})
}

func (w *world) leads(n *node) bool {
	at, _ := n.running()
	return at != nil && (at.Cluster.Leads() || slices.ContainsFunc(at.Shards.Groups(), (*host.Group).Serving))
}

func TestSlowDisks(t *testing.T) {
	parallel(t)
	withCluster(t, size{3, 3}, func(w *world) {
		for _, sync := range []time.Duration{200 * time.Millisecond, 1200 * time.Millisecond} {
			n := w.serving(0)
			at, _ := w.nodes[(n.index+1)%3].running()
			n.disk.setSlow(sync)
			w.servesAll(n.gateway())
			w.contains(fmt.Sprint("syncs of ", sync), cluster.CheckSlowDisk)
			terms := elections(at)
			time.Sleep(time.Minute)
			w.failIf(w.leads(n) || elections(at) != terms, "a node with syncs of %v leads, or leaders flap", sync)
			w.repair()
			w.failIf(!w.leads(n), "the repaired node leads nothing")
		}
		at, _ := w.nodes[0].running()
		terms := elections(at)
		for i, n := range w.nodes {
			n.disk.setSlow(time.Duration(1+i) * 150 * time.Millisecond)
		}
		for range 60 {
			w.servesAll(w.nodes[0].gateway())
			time.Sleep(time.Second)
		}
		w.failIf(elections(at) != terms, "all disks are slow, but leaders have moved")
		w.failIf(!slices.Contains(w.findings(), cluster.CheckSlowDisk), "no slow disk is named")
		w.heal()
	})
}
