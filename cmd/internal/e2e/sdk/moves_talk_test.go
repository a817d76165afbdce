package sdk_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
)

const (
	// sayEvery is shorter than a move on loopback, so that some messages fall into it.
	sayEvery = 15 * time.Millisecond
	// sayMore is how many more messages of each player show that a match goes on.
	sayMore = 10
)

// talk is a match with one player of an SDK on each node. They all send numbered messages without a break. In an
// authoritative match, they also make calls that change the shared state.
type talk struct {
	players       []*mover
	authoritative bool
	said          [3]atomic.Int64 // by player
	answers       [3][]int        // by player; read them after finish
	stopped       atomic.Bool
	running       sync.WaitGroup
}

// talkOptions describes the talks of a scenario.
type talkOptions struct {
	authoritative bool
	secure        bool // the players use TLS
	secondMatch   bool // each player is in another match too
}

func startTalk(t *testing.T, c *moveCluster, d *driver, o talkOptions) *talk {
	k := &talk{authoritative: o.authoritative}
	for _, n := range c.Nodes {
		k.players = append(k.players, c.connect(t, d, n, o.secure))
	}
	code, match := unique(), ""
	for i, p := range k.players {
		p.do("follow", k.neighbour(i).user)
		if o.secondMatch {
			p.do("join", "match", "", "")
		}
		if o.authoritative {
			p.do("join", "play", "plain", code)
		} else {
			match = p.do("join", "match", match, "")
		}
	}
	for _, p := range k.players {
		p.hasMembers("match", k.players[0].player, k.players[1].player, k.players[2].player)
	}
	t.Cleanup(k.stop)
	return k
}

func (k *talk) neighbour(i int) *mover { return k.players[(i+1)%len(k.players)] }

func (k *talk) begin() {
	for i := range k.players {
		k.running.Go(func() { k.say(i) })
		if k.authoritative {
			k.running.Go(func() { k.call(i) })
		}
	}
}

func (k *talk) stop() {
	k.stopped.Store(true)
	k.running.Wait()
}

func (k *talk) say(i int) {
	p := k.players[i]
	for n := int64(1); !k.stopped.Load(); n++ {
		text := fmt.Sprintf(`"%d/%d"`, i, n)
		do, args := "send", []string{"match", "1", text}
		if k.authoritative {
			do, args = "tell", []string{"say", text}
		}
		if a := p.start(do, args...).wait(); a.Value != "true" || a.Error != nil {
			p.t.Errorf("%s: sending %s gave %q and %+v", p.d.name, text, a.Value, a.Error)
			return
		}
		k.said[i].Store(n)
		time.Sleep(sayEvery)
	}
}

func (k *talk) call(i int) {
	p := k.players[i]
	for !k.stopped.Load() {
		a := p.start("ask", "add", "null").wait()
		var answer, shared int
		_, err := fmt.Sscanf(a.Value, `%d {"count":%d}`, &answer, &shared)
		if err != nil || a.Error != nil || shared < answer {
			p.t.Errorf("%s: a call gave %q and %+v", p.d.name, a.Value, a.Error)
			return
		}
		k.answers[i] = append(k.answers[i], answer)
	}
}

// goOn waits until each player has sent some more messages.
func (k *talk) goOn(t *testing.T) {
	for i := range k.players {
		want := k.said[i].Load() + sayMore
		program.Eventually(t, "the players talk", func() bool { return t.Failed() || k.said[i].Load() >= want })
	}
}

// moves counts the players who have left their first connection.
func (k *talk) moves() (count int) {
	for _, p := range k.players {
		if p.left.Load() {
			count++
		}
	}
	return count
}

func (k *talk) offers() (count int) {
	for _, p := range k.players {
		count += int(p.offers.Load())
	}
	return count
}

// check verifies, after stop, that the game has noticed nothing.
func (k *talk) check() {
	for i, p := range k.players {
		for _, event := range []string{"state", "sessionLost", "error", "presence", "match close"} {
			if got := p.events(event); len(got) > 0 {
				p.t.Fatalf("%s: player %d got the events %q %q", p.d.name, i, event, got)
			}
		}
		for from := range k.players {
			if k.authoritative || from != i {
				k.checkHeard(p, from)
			}
		}
		k.neighbour(i).do("setStatus", "still here")
		p.until("still here", "status")
	}
	if !k.authoritative {
		return
	}
	answers := slices.Sorted(slices.Values(slices.Concat(k.answers[:]...)))
	for i, answer := range answers {
		if answer != i+1 {
			k.players[0].t.Fatalf("%s: the calls were answered with %v", k.players[0].d.name, answers)
		}
	}
	for _, p := range k.players {
		p.until(fmt.Sprintf(`{"count":%d}`, len(answers)), "shared")
	}
}

// checkHeard verifies that a player has got each message of a sender once, and in order.
func (k *talk) checkHeard(p *mover, from int) {
	prefix := fmt.Sprintf(`match data 1 "%d/`, from)
	if k.authoritative {
		prefix = fmt.Sprintf(`named echo "%d/`, from)
	}
	last := fmt.Sprintf(`%d"`, k.said[from].Load())
	p.await(func() bool { return slices.Contains(p.events(prefix), last) },
		func() string { return p.d.name + ": waiting for " + prefix + last })
	for i, text := range p.events(prefix) {
		if number(strings.TrimSuffix(text, `"`)) != int64(i+1) {
			p.t.Fatalf("%s: got %s%s after message %d", p.d.name, prefix, text, i)
		}
	}
}

// talkUntil runs a talk for each driver, holds all moves until the messages flow, and then follows the plan. It goes on
// for a while after each talk meets the condition, and checks that no game has noticed anything.
func talkUntil(
	t *testing.T, c *moveCluster, drivers []*driver, o talkOptions, plan movePlan, done func(*talk) bool,
) (talks []*talk) {
	flowing := newSignal(t)
	gated := movePlan{}
	maps.Copy(gated, plan)
	gated[atDial] = func() bool {
		<-flowing.Done()
		return plan.reach(atDial)
	}
	c.plan.Store(&gated)
	for _, d := range drivers {
		talks = append(talks, startTalk(t, c, d, o))
	}
	for _, k := range talks {
		k.begin()
	}
	talks[0].goOn(t)
	flowing.raise()
	for i, k := range talks {
		program.Eventually(t, drivers[i].name+" is done", func() bool { return t.Failed() || done(k) })
	}
	for _, k := range talks {
		k.goOn(t)
		k.stop()
	}
	for _, k := range talks {
		k.check()
	}
	return talks
}
