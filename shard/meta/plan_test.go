package meta

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"
)

const deadAfter = 15 * time.Second

// fakeCluster runs the real meta machine against simulated processes and Raft groups.
type fakeCluster struct {
	*log
	up      map[uint32]bool  // whether each node's process is running
	seen    map[uint32]int64 // time of each node's last heartbeat
	leaders map[int]uint32
	index   uint64
}

func newFakeCluster(shards int) *fakeCluster {
	p := &fakeCluster{log: newLog(), up: map[uint32]bool{1: true}, seen: map[uint32]int64{}, leaders: map[int]uint32{}}
	founded := found(shards)
	founded.Level, founded.Founder.LevelMax = 2, 2
	if _, err := p.do(founded); err != nil {
		panic(err)
	}
	p.steerAll()
	return p
}

// add lets a new node join and start.
func (p *fakeCluster) add(zone string) uint32 {
	n := len(p.up) + 1
	joins := profile(n, zone)
	joins.LevelMax = 2
	r, err := p.do(&Join{joins})
	if err != nil || r.Number != uint32(n) {
		panic(fmt.Sprint(r, err))
	}
	p.start(r.Number)
	return r.Number
}

// start starts a node, as its next incarnation.
func (p *fakeCluster) start(number uint32) {
	n := p.Topology().Node(number)
	inc := n.Incarnation + 1
	if _, err := p.do(&Start{Number: number, Incarnation: inc, Nonce: inc, Profile: n.Profile}); err != nil {
		panic(err)
	}
	p.up[number] = true
}

// world returns the view of a long-running meta leader.
func (p *fakeCluster) world() World {
	for n, up := range p.up {
		if up {
			p.seen[n] = p.at
		}
	}
	return World{Now: p.at, Seen: maps.Clone(p.seen), Leaders: p.leaders}
}

// candidates returns the nodes that Plan would consider for replicas.
func (p *fakeCluster) candidates() *candidates {
	w := p.world()
	return newCandidates(p.Topology(), w.lives)
}

// alive counts the members of a group whose processes run.
func (p *fakeCluster) alive(group []uint32) (n int) {
	for _, m := range group {
		if p.up[m] {
			n++
		}
	}
	return n
}

// steer makes one membership change toward a group's target, as a leader with a majority would. It adds new members
// first, then removes dead members, then other surplus members.
func (p *fakeCluster) steer(c *Configuration, voters, learners []uint32) bool {
	if 2*p.alive(c.Voters) <= len(c.Voters) {
		return false
	}
	next := Configuration{Term: 1, Learners: learners}
	in := slices.IndexFunc(voters, func(n uint32) bool { return !slices.Contains(c.Voters, n) && p.up[n] })
	switch {
	case in >= 0:
		next.Voters = with(c.Voters, voters[in])
	default:
		missing := slices.ContainsFunc(voters, func(n uint32) bool { return !slices.Contains(c.Voters, n) })
		rest := slices.DeleteFunc(slices.Clone(c.Voters), func(n uint32) bool { return slices.Contains(voters, n) })
		slices.SortStableFunc(rest, func(a, b uint32) int { return p.alive([]uint32{a}) - p.alive([]uint32{b}) })
		if missing || len(rest) == 0 {
			next.Voters = c.Voters
		} else {
			next.Voters = without(c.Voters, rest[0])
		}
	}
	if slices.Equal(next.Voters, c.Voters) && slices.Equal(next.Learners, c.Learners) {
		return false
	}
	if 2*p.alive(next.Voters) <= len(next.Voters) {
		return false // the removal would lose the quorum
	}
	p.index++
	next.Index = p.index
	*c = next
	return true
}

// steerAll makes one membership change in each group and reports the result to the topology.
func (p *fakeCluster) steerAll() (changed bool) {
	t := p.Topology()
	for i := range t.Shards {
		c := t.Shards[i].Configuration
		if len(c.Voters) == 0 {
			c.Voters = []uint32{1}
			c.Term, c.Index = 1, 1
		} else if !p.steer(&c, t.Shards[i].Replicas, nil) {
			continue
		}
		changed = true
		p.must(&Report{Shard: i, Configuration: c})
	}
	c := t.Meta
	if len(c.Voters) == 0 {
		p.must(&Report{Shard: MetaGroup, Configuration: Configuration{Term: 1, Index: 1, Voters: []uint32{1}}})
		return true
	}
	if voters, learners := Voters(t); p.steer(&c, voters, learners) {
		changed = true
		p.must(&Report{Shard: MetaGroup, Configuration: c})
	}
	return changed
}

func (p *fakeCluster) must(c Command) {
	if _, err := p.do(c); err != nil {
		panic(fmt.Sprintf("%+v: %v", c, err))
	}
}

// propose runs Plan and applies the commands, except those that the callback drops. It returns the whole plan.
func (p *fakeCluster) propose(t interface{ Fatalf(string, ...any) }, lost func() bool) []Command {
	commands, w := Plan(p.Topology(), p.world()), p.world()
	for _, c := range commands {
		if lost() {
			continue
		}
		before := p.Topology()
		if _, err := p.do(c); err != nil {
			t.Fatalf("the plan's %+v was refused: %v", c, err)
		}
		place, is := c.(*Place)
		if !is {
			continue
		}
		was, now := before.Shards[place.Shard].Replicas, place.Replicas
		candidates := newCandidates(p.Topology(), w.lives)
		if candidates.hasQuorum(was) && !candidates.hasQuorum(now) {
			t.Fatalf("shard %d with replicas on %v had a live majority, and has none on %v", place.Shard, was, now)
		}
		if len(now)%2 == 0 {
			t.Fatalf("shard %d was given an even number of replicas: %v", place.Shard, now)
		}
	}
	return commands
}

// rest plans and applies changes until the cluster converges.
func (p *fakeCluster) rest(t interface{ Fatalf(string, ...any) }, lost func() bool) {
	for range 10000 {
		p.at += deadAfter.Microseconds() / 4
		commands := p.propose(t, lost)
		if !p.steerAll() && len(commands) == 0 && p.quiet() {
			return
		}
	}
	t.Fatalf("the plan does not come to rest: %+v", Plan(p.Topology(), p.world()))
}

// quiet reports whether Plan would still have nothing to do after more time passes.
func (p *fakeCluster) quiet() bool {
	w := p.world()
	w.Now += 2 * deadAfter.Microseconds()
	for n, up := range p.up {
		if up {
			w.Seen[n] = w.Now
		}
	}
	return len(Plan(p.Topology(), w)) == 0
}

// check verifies the placement of a converged cluster.
func (p *fakeCluster) check(t interface{ Fatalf(string, ...any) }) {
	top := p.Topology()
	w := p.world()
	candidates := newPlacement(top, &w)
	zones := map[string]bool{}
	for _, n := range candidates.open {
		zones[candidates.zone(n)] = true
	}
	whole := true
	for i := range top.Shards {
		s := &top.Shards[i]
		if checkAscending(s.Replicas) != nil {
			t.Fatalf("shard %d has replicas on %v", i, s.Replicas)
		}
		if !candidates.hasQuorum(s.group()) {
			whole = false
			continue // a shard without a majority cannot be repaired
		}
		if len(s.Replicas) != candidates.size(len(s.Replicas), top.Replicas) || !s.Settled() {
			t.Fatalf("shard %d rests with replicas on %v, voters %v", i, s.Replicas, s.Voters)
		}
		if candidates.lost(s.Replicas) && candidates.best(s.Replicas) != 0 {
			t.Fatalf("shard %d keeps a dead replica of %v though there is a spare node", i, s.Replicas)
		}
		if !candidates.allLive(s.Replicas) {
			whole = false
			continue
		}
		if next := candidates.drained(s.Replicas); !slices.Equal(next, s.Replicas) {
			t.Fatalf("shard %d is on %v, and a node is drained: it could be on %v", i, s.Replicas, next)
		}
		if slices.ContainsFunc(s.Replicas, func(n uint32) bool { return !slices.Contains(candidates.open, n) }) {
			whole = false
			continue
		}
		if want := min(len(s.Replicas), len(zones)); candidates.zones(s.Replicas) != want {
			t.Fatalf("shard %d on %v is in %d zones, want %d", i, s.Replicas, candidates.zones(s.Replicas), want)
		}
	}
	if whole && len(zones) == 1 {
		least, most := 1<<30, 0
		for _, n := range candidates.open {
			least, most = min(least, candidates.load[n]), max(most, candidates.load[n])
		}
		if most-least > 1 {
			t.Fatalf("nodes hold %d to %d replicas", least, most)
		}
	}
	p.checkMeta(t, candidates.candidates, len(zones))
	p.checkLeaders(t)
}

func (p *fakeCluster) checkMeta(t interface{ Fatalf(string, ...any) }, candidates *candidates, zones int) {
	c := p.Topology().Meta
	if !candidates.hasQuorum(c.Voters) {
		return
	}
	if len(c.Voters)%2 == 0 || len(c.Voters) > VotersMax || len(c.Voters) < odd(min(VotersMax, len(candidates.open))) {
		t.Fatalf("the meta group has voters %v of %d nodes for it", c.Voters, len(candidates.open))
	}
	if candidates.lost(c.Voters) && candidates.best(c.Voters) != 0 {
		t.Fatalf("the meta group keeps a dead voter of %v", c.Voters)
	}
	drained := slices.ContainsFunc(c.Voters, func(n uint32) bool { return !slices.Contains(candidates.open, n) })
	if candidates.allLive(c.Voters) && !drained && candidates.zones(c.Voters) != min(len(c.Voters), zones) {
		t.Fatalf("the meta group's voters %v are in %d zones of %d", c.Voters, candidates.zones(c.Voters), zones)
	}
}

// checkLeaders starts with unevenly distributed leaders and checks that the planned transfers balance them.
func (p *fakeCluster) checkLeaders(t interface{ Fatalf(string, ...any) }) {
	top := p.Topology()
	clear(p.leaders)
	movable, live := true, p.candidates()
	for i := range top.Shards {
		s := &top.Shards[i]
		movable = movable && s.Settled() && live.allLive(s.Voters) && len(s.Voters) == len(live.live)
		for _, n := range s.Voters {
			if top.Is(n, Live) {
				p.leaders[i] = n // pick the last live voter, to skew the distribution
			}
		}
	}
	for _, m := range Leaders(top, p.world()) {
		if p.leaders[m.Shard] != m.From || !slices.Contains(top.Shards[m.Shard].Voters, m.To) || !top.Is(m.To, Live) {
			t.Fatalf("a transfer that cannot be: %+v", m)
		}
		p.leaders[m.Shard] = m.To
	}
	if again := Leaders(top, p.world()); len(again) > 0 {
		t.Fatalf("leaders do not come to rest: %+v", again)
	}
	count := map[uint32]int{}
	for _, n := range p.leaders {
		count[n]++
	}
	for _, a := range p.candidates().live {
		for _, b := range p.candidates().live {
			if movable && count[a]-count[b] > 1 {
				t.Fatalf("node %d leads %d shards, node %d %d", a, count[a], b, count[b])
			}
		}
	}
}

func TestPlanComesToRest(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		p := newFakeCluster(rapid.IntRange(1, 12).Draw(t, "shards"))
		zones := rapid.SampledFrom([][]string{{"a"}, {"a", "b"}, {"a", "b", "c"}, {"a", "a", "a", "b"}}).
			Draw(t, "zones")
		dice := rapid.IntRange(0, 99)
		lossy := func() bool { return dice.Draw(t, "lost") < 30 }
		never := func() bool { return false }
		for range rapid.IntRange(0, 25).Draw(t, "steps") {
			n := uint32(rapid.IntRange(1, len(p.up)).Draw(t, "node"))
			switch known := p.Topology().Node(n); rapid.IntRange(0, 8).Draw(t, "what") {
			case 0, 1:
				if len(p.up) < 9 {
					p.add(rapid.SampledFrom(zones).Draw(t, "zone"))
				}
			case 2:
				p.up[n] = false
			case 3:
				if known.State == Live {
					p.must(&Leave{Number: n, Incarnation: known.Incarnation})
					p.up[n] = false
				}
			case 4:
				p.start(n)
			case 5:
				p.must(&SetReplicas{Replicas: rapid.IntRange(1, 6).Draw(t, "replicas"), Version: p.Topology().Version})
			case 6:
				p.at += rapid.Int64Range(0, deadAfter.Microseconds()).Draw(t, "wait")
			case 8:
				_, _ = p.do(&Drain{Number: n, Undo: known.Drains}) // may be rejected
			case 7:
				for _, c := range p.propose(t, lossy) { // a duplicate command must fail or have no effect
					_, _ = p.do(c)
				}
				p.steerAll()
			}
		}
		p.rest(t, lossy)
		p.rest(t, never)
		p.check(t)
		for n := range p.up { // restart all stopped nodes
			if !p.up[n] {
				p.start(n)
			}
		}
		p.rest(t, never)
		p.check(t)
	})
}

// Each node is declared dead after its own DeadAfter setting, because an isolated node decides by that setting when to
// close its sessions.
func TestANodeIsDeadAfterItsOwnTime(t *testing.T) {
	p := newFakeCluster(1)
	slow, quick := p.add("a"), p.add("a")
	n := p.Topology().Node(slow)
	patient := n.Profile
	patient.DeadAfter = 4 * deadAfter
	if _, err := p.do(&Start{Number: slow, Incarnation: n.Incarnation + 1, Profile: patient}); err != nil {
		t.Fatal(err)
	}
	silent := func(long time.Duration) (dead []uint32) {
		w := p.world()
		w.Now += long.Microseconds()
		w.Seen[1] = w.Now
		for _, c := range deaths(p.Topology(), &w) {
			dead = append(dead, c.(*DeclareDead).Number)
		}
		return dead
	}
	if dead := silent(deadAfter + time.Second); !slices.Equal(dead, []uint32{quick}) {
		t.Errorf("dead after %v are the nodes %v, want %d", deadAfter, dead, quick)
	}
	if dead := silent(4*deadAfter + time.Second); !slices.Equal(dead, []uint32{slow, quick}) {
		t.Errorf("dead after %v are the nodes %v, want %d and %d", 4*deadAfter, dead, slow, quick)
	}
}
