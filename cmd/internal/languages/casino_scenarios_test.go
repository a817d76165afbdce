package languages_test

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/named"
	"github.com/thronggrid/throng/grid/session"
)

var languages = []string{"TypeScript", "Lua", "Go"}

// playHand draws two cards and ends the match. Whatever happens, the wallet and all that was shown agree with the
// answers.
func (c *casino) playHand() {
	c.sit()
	totals := []int64{0}
	for number := 1; number <= 2; number++ {
		card, err := strconv.ParseInt(c.call(number, "hit", "null"), 10, 64)
		c.must(err)
		totals = append(totals, totals[number-1]+card)
	}
	c.call(3, "end", "null")
	c.wait(time.Second)
	c.wait(time.Second)
	c.wantWallet(amounts{"coins": 90, "hits": 2, "points": totals[2], "finished": 1, "prize": 10, "scored": totals[2]})
	for _, shown := range c.pointsShown() {
		if !slices.Contains(totals, shown) {
			c.Errorf("a player saw %d points, but the totals were %v", shown, totals)
		}
	}
	c.crashAt.Store(0)
	c.wantSettled()
}

// crashAtEveryWrite crashes the node just before and just after each write of a game, including the game's own.
func crashAtEveryWrite(t *testing.T, play func(*casino)) {
	for _, language := range languages {
		t.Run(language, func(t *testing.T) {
			t.Parallel()
			var moments int64
			inCasino(t, language, func(c *casino) {
				play(c)
				moments = c.writes.Load()
			})
			if moments < 40 {
				t.Fatalf("the game has only %d writes", moments/2)
			}
			for moment := range moments {
				t.Run(fmt.Sprint(moment+1), func(t *testing.T) {
					inCasino(t, language, func(c *casino) {
						c.crashAt.Store(moment + 1)
						play(c)
					})
				})
			}
		})
	}
}

func TestCrashAtEveryWrite(t *testing.T) { crashAtEveryWrite(t, (*casino).playHand) }

func (c *casino) wantEnded(reason string) {
	c.Helper()
	c.wait(time.Second)
	c.wantWallet(amounts{"coins": 90, reason: 1, "prize": 10})
	c.wantSettled()
}

// breakEnded ends the match while the second write of ended is refused.
func (c *casino) breakEnded() {
	c.give(amounts{"permits": -1})
	c.equal(c.call(1, "end", "null"), `"bye"`)
	c.equal(c.isRunning(), false)
}

var casinoScenarios = map[string]func(*casino){
	"ended runs after the last leave": func(c *casino) {
		_, err := call.Do(c.Context(), c.node.Client, c.ada, session.Untrack,
			&session.UntrackRequest{Key: string(match.Key(c.id))})
		c.must(err)
		c.noticeStreams()
		c.wantEnded("empty")
	},
	"ended runs after an error": func(c *casino) {
		c.send(named.OpCode, `["bomb"]`)
		c.wantEnded("failed")
	},
	"ended runs after a limit": func(c *casino) {
		if strings.Contains(c.Name(), "/Go/") {
			c.Skip("Go modules have no limits")
		}
		c.send(named.OpCode, `["spin"]`)
		c.wait(time.Minute)
		c.wantEnded("failed")
	},
	"ended runs for an operator": func(c *casino) {
		c.must(c.node.host.Stop(c.Context(), c.id))
		c.wantEnded("stopped")
	},
	"a failed ended runs again, but not its writes": func(c *casino) {
		c.breakEnded()
		c.wait(5 * time.Second)
		c.crash()
		c.give(amounts{"permits": 1})
		c.wait(10 * time.Second)
		c.wantEnded("finished")
	},
	"an operator settles a match": func(c *casino) {
		c.breakEnded()
		c.wait(time.Minute)
		c.equal(len(c.unsettled()), 1)
		c.crash()
		c.equal(len(c.unsettled()), 1)
		if _, state, err := authoritative.Inspect(c.Context(), c.node.host, c.id); !strings.Contains(state, `ot":10`) {
			c.Errorf("the last state is %q, %v", state, err)
		}
		if authoritative.Settle(c.Context(), c.node.host, c.id) == nil {
			c.Error("it was settled without a permit")
		}
		c.give(amounts{"permits": 1})
		c.wait(time.Hour)
		c.wantWallet(amounts{"coins": 90, "finished": 1, "permits": 1})
		c.must(authoritative.Settle(c.Context(), c.node.host, c.id))
		c.wantEnded("finished")
	},
	"an operator discards a match": func(c *casino) {
		if authoritative.Discard(c.Context(), c.node.host, c.id) == nil {
			c.Error("a running match was discarded")
		}
		c.breakEnded()
		c.must(authoritative.Discard(c.Context(), c.node.host, c.id))
		c.wantSettled()
	},
	"an unsettled match never expires": func(c *casino) {
		c.breakEnded()
		c.wait(8 * 24 * time.Hour)
		c.equal(len(c.unsettled()), 1)
		c.must(authoritative.Discard(c.Context(), c.node.host, c.id))
		c.wantSettled()
	},
	"ended outlasts an outage, and players do not wait for it": func(c *casino) {
		c.databaseIsDown.Store(true)
		c.call(1, "end", "null")
		c.equal(c.isRunning(), false)
		c.wait(2 * time.Minute)
		c.crash()
		c.wait(2 * time.Minute)
		c.databaseIsDown.Store(false)
		c.wantEnded("finished")
	},
	"a call that pays outlasts an outage, and its timers wait": func(c *casino) {
		c.call(1, "wait", 30)
		c.databaseIsDown.Store(true)
		c.send(named.OpCall, `["tab",2,2,"hit",null]`)
		c.wait(2 * time.Minute)
		c.equal(c.take(named.OpCall), "[]")
		c.databaseIsDown.Store(false)
		card, err := strconv.ParseInt(c.call(2, "hit", "null"), 10, 64)
		c.must(err)
		c.wantWallet(amounts{"coins": 90, "permits": 1, "hits": 1, "points": card})
		c.equal(c.take(named.OpCode), "[]")
	},
	"a refused move has not happened": func(c *casino) {
		c.send(named.OpCall, `["tab",1,1,"buy",1000]`)
		c.wait(0)
		for number := 2; number <= 9; number += 2 { // these share a tick
			c.send(named.OpCall, `["tab",%d,1,"buy",1000]`, number)
			c.send(named.OpCall, `["tab",%d,1,"wait",1000]`, number+1)
		}
		c.wait(5 * time.Second)
		answers := c.take(named.OpCall)
		c.equal(len(answers), 9)
		c.equal(strings.Count(strings.Join(answers, ""), ",false]"), 5)
		c.equal(c.take(named.OpCode), "[]")
		c.equal(c.runTasks(), 0)
		c.crash()
		c.wait(1000 * time.Second)
		c.equal(len(c.take(named.OpCode)), 4)
		c.equal(c.call(10, "end", "null"), `"bye"`)
		c.wantEnded("finished")
	},
	"a move that has paid keeps its changes": func(c *casino) {
		c.equal(c.call(1, "donate", "null"), `null,"thank you",false`)
		c.call(2, "end", "null")
		c.wantWallet(amounts{"coins": 85, "finished": 1, "prize": 15})
	},
	"a task outlasts its match": func(c *casino) {
		c.call(1, "buy", 1)
		c.equal(c.runTasks(), 1)
		c.wantWallet(amounts{"coins": 89, "finished": 1, "prize": 1010, "paid": 1})
	},
	"an operator interrupts a waiting step, which finishes later": func(c *casino) {
		c.databaseIsDown.Store(true)
		c.send(named.OpCall, `["tab",1,1,"donate",null]`)
		c.wait(time.Minute)
		ctx, cancel := context.WithTimeout(c.Context(), 5*time.Second)
		defer cancel()
		c.must(c.node.host.Stop(ctx, c.id))
		c.crash()
		c.databaseIsDown.Store(false)
		c.wait(time.Minute)
		c.wantWallet(amounts{"coins": 85, "stopped": 1, "prize": 15})
		c.wantSettled()
	},
	"an operator discards a match whose ended waits": func(c *casino) {
		c.databaseRefuses.Store(true)
		c.call(1, "end", "null")
		c.wait(time.Minute)
		ctx, cancel := context.WithTimeout(c.Context(), 5*time.Second)
		defer cancel()
		c.must(authoritative.Discard(ctx, c.node.host, c.id))
		c.wantSettled()
	},
	"a call has an answer or an error": func(c *casino) {
		c.equal(c.call(1, "echo", `{"a":[1,true]}`), `{"a":[1,true]}`)
		c.equal(c.call(2, "wait", 99), "null")
		c.equal(c.call(3, "typo", 0), `null,"the match has no message with this name",false`)
		c.equal(c.call(3, "echo", 0), `null,"this call's number was used for another call",false`)
		c.equal(c.take(named.OpCode), "[]")
	},
	"a call after the end fails": func(c *casino) {
		for i := range 10 { // the first few get a tick each
			c.send(named.OpCode, `["echo",%d]`, i)
			c.wait(0)
		}
		c.send(named.OpCall, `["tab",1,1,"end",null]`)
		c.send(named.OpCall, `["tab",2,1,"hit",null]`)
		c.wait(time.Second)
		c.equal(c.take(named.OpCall), []string{`["tab",1,"bye"]`, `["tab",2,null,"the match has ended",false]`})
	},
	"an idle match writes nothing, and its timer is on time": func(c *casino) {
		c.call(1, "wait", 100)
		writes := c.writes.Load()
		c.wait(98 * time.Second)
		c.equal(c.writes.Load(), writes)
		c.equal(c.take(named.OpCode), "[]")
		c.wait(time.Second)
		c.equal(c.take(named.OpCode), []string{`["ring",100]`})
	},
	"a timer skips a clean restart": func(c *casino) {
		c.call(1, "wait", 100)
		c.wait(49 * time.Second)
		c.node.host.Close(context.Background())
		c.wait(time.Hour)
		c.restart()
		c.wantRingAfter(50 * time.Second)
	},
	"a crash does not restart a timer": func(c *casino) {
		c.call(1, "wait", 100)
		c.wait(49 * time.Second)
		c.crash()
		c.wantRingAfter(50 * time.Second)
	},
	"a long crash leaves time to return": func(c *casino) {
		c.call(1, "wait", 100)
		c.node.isDead.Store(true)
		c.node.host.Close(context.Background())
		c.wait(time.Hour)
		c.wantRingAfter(10 * time.Second)
	},
}

// wantRingAfter allows for the three seconds that a crashed host takes to close.
func (c *casino) wantRingAfter(d time.Duration) {
	c.Helper()
	c.wait(d - 4*time.Second)
	c.equal(c.take(named.OpCode), "[]")
	c.wait(4 * time.Second)
	c.equal(c.take(named.OpCode), []string{`["ring",100]`})
}

func TestDurableScenarios(t *testing.T) {
	for _, language := range languages {
		t.Run(language, func(t *testing.T) {
			t.Parallel()
			for name, run := range casinoScenarios {
				t.Run(name, func(t *testing.T) {
					inCasino(t, language, func(c *casino) {
						c.sit()
						run(c)
					})
				})
			}
		})
	}
}
