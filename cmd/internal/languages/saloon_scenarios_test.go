package languages_test

import (
	"context"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid/named"
)

// A crash may take back a second of a plain match, but the wallet and the last state always agree.
func TestPlainMatchCrashesAtEveryWrite(t *testing.T) {
	crashAtEveryWrite(t, func(c *casino) {
		c.module = "saloon"
		c.sit()
		number := 0
		for _, name := range []string{"die", "hit", "die", "hit"} {
			number++
			c.wait(300 * time.Millisecond)
			c.call(number, name, "null")
		}
		for c.isRunning() {
			number++
			c.call(number, "end", "null")
		}
		c.wait(time.Second)
		c.wait(time.Second)
		c.crashAt.Store(0)
		c.runTasks()
		deaths := c.wallet()["died"]
		if deaths == 0 {
			c.Error("one crash has taken back both deaths")
		}
		c.wantWallet(amounts{"coins": 100, "permits": 1, "hits": 2, "died": deaths, "paid": deaths})
		c.wantSettled()
	})
}

func (c *casino) wantSeated(more amounts) {
	c.Helper()
	more["coins"] = 90
	more["permits"] = 1
	c.wantWallet(more)
	c.equal(c.isRunning(), true)
}

var saloonScenarios = map[string]func(*casino){
	"a task runs soon, and once": func(c *casino) {
		c.send(named.OpCode, `["die"]`)
		c.wait(350 * time.Millisecond)
		c.equal(c.runTasks(), 1)
		c.crash()
		c.wait(time.Minute)
		c.equal(c.runTasks(), 0)
		c.wantSeated(amounts{"paid": 1})
	},
	"a task is saved in a clean stop": func(c *casino) {
		c.send(named.OpCode, `["die"]`)
		c.restart()
		c.wait(time.Minute)
		c.equal(c.runTasks(), 1)
	},
	"the last task outlasts the match": func(c *casino) {
		c.send(named.OpCode, `["die"]`)
		c.call(1, "end", "null")
		c.equal(c.runTasks(), 1)
	},
	"a game can catch an outage, and go on": func(c *casino) {
		c.databaseRefuses.Store(true)
		c.equal(c.call(1, "tip", "null"), `"later"`)
		c.databaseRefuses.Store(false)
		c.equal(c.call(2, "tip", "null"), `"paid"`)
		c.crash()
		c.wait(time.Minute)
		c.wantSeated(amounts{"tips": 1})
	},
	"an outage that it does not catch makes it wait": func(c *casino) {
		c.databaseRefuses.Store(true)
		c.send(named.OpCode, `["wait"]`)
		c.wait(time.Minute)
		c.databaseRefuses.Store(false)
		c.wait(time.Minute)
		c.equal(c.take(named.OpCode), []string{`["drum",1]`, `["prize",1]`})
		c.wantSeated(amounts{"prizes": 1})
	},
	"it waits for a payment whose outcome is unknown": func(c *casino) {
		c.wait(700 * time.Millisecond)
		c.databaseIsDown.Store(true)
		c.send(named.OpCall, `["tab",1,1,"hit",null]`)
		c.wait(time.Minute)
		c.databaseIsDown.Store(false)
		c.equal(c.call(1, "hit", "null"), "null")
		c.call(2, "end", "null")
		c.wantWallet(amounts{"coins": 100, "permits": 1, "hits": 1})
	},
	"an operator ends it while it waits": func(c *casino) {
		c.wait(700 * time.Millisecond)
		c.databaseIsDown.Store(true)
		c.send(named.OpCode, `["hit"]`)
		c.wait(time.Minute)
		ctx, cancel := context.WithTimeout(c.Context(), 5*time.Second)
		defer cancel()
		c.must(c.node.host.Stop(ctx, c.id))
		c.databaseIsDown.Store(false)
		c.wait(time.Minute)
		c.wantWallet(amounts{"coins": 100, "permits": 1, "hits": 1})
		c.wantSettled()
	},
}

func TestPlainScenarios(t *testing.T) {
	for _, language := range languages {
		t.Run(language, func(t *testing.T) {
			t.Parallel()
			for name, run := range saloonScenarios {
				t.Run(name, func(t *testing.T) {
					inCasino(t, language, func(c *casino) {
						c.module = "saloon"
						c.sit()
						c.wait(time.Second)
						run(c)
					})
				})
			}
		})
	}
}
