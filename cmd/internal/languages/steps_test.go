package languages_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/named"
	"github.com/thronggrid/throng/grid/script/job"
)

// inBothKinds is like inGame, for a durable and for a plain match.
func inBothKinds(t *testing.T, fields string, test func(*casino)) {
	for _, durable := range []bool{true, false} {
		t.Run(fmt.Sprint("durable ", durable), func(t *testing.T) {
			inGame(t, fmt.Sprintf("...{ durable: %v }, %s", durable, fields), test)
		})
	}
}

// openSecond seats Ada in another match, and returns both ids.
func (c *casino) openSecond() (first, second grid.ID) {
	first = c.id
	created, err := call.Do(c.Context(), c.node.Client, backend, authoritative.Create,
		&authoritative.CreateRequest{Module: "casino"})
	c.must(err)
	c.id = created.ID
	_, err = call.Do(c.Context(), c.node.Client, c.ada, authoritative.Join, &authoritative.JoinRequest{ID: c.id})
	c.must(err)
	c.noticeStreams()
	return first, c.id
}

// A table's ended reports to a cup, which pays while the database is down.
func TestSignalFromEndedPaysOnce(t *testing.T) {
	const game = `state: () => ({}),
		messages: { win(match, player, cup) { match.state.win = [cup, player.id]; match.end(); } },
		signal(match, winner) { match.nk.walletUpdate(winner, { prizes: 1 }); return "paid"; },
		ended({ nk, state: { win } }) { if (win) nk.walletUpdate(win[1], { [nk.matchSignal(...win)]: 1 }); }`
	for _, crashes := range []bool{false, true} {
		inBothKinds(t, game, func(c *casino) {
			c.sit()
			cup, _ := c.openSecond()
			c.databaseIsDown.Store(true)
			c.send(named.OpCode, `["win",%q]`, match.Name(cup))
			c.wait(10 * time.Second)
			if crashes {
				c.crash()
			}
			c.wait(10 * time.Second)
			c.databaseIsDown.Store(false)
			c.wait(time.Minute)
			c.wantWallet(amounts{"coins": 100, "prizes": 1, "paid": 1})
		})
	}
}

// The sender has its answer, so it would never send the signal again.
func TestCrashKeepsTheSignalOfAStep(t *testing.T) {
	const game = `state: () => ({ wins: 0 }),
		messages: { win: ({ nk }, player, cup) => nk.matchSignal(cup, "win"), wins: ({ state }) => state.wins },
		signal: ({ state }) => String(++state.wins)`
	inBothKinds(t, game, func(c *casino) {
		c.sit()
		cup, _ := c.openSecond()
		c.wait(5 * time.Second)
		for range 2 { // the first one makes a checkpoint due anyway
			c.send(named.OpCode, `["win",%q]`, match.Name(cup))
			c.wait(100 * time.Millisecond)
		}
		c.crash()
		c.id = cup
		c.equal(c.call(1, "wins", "null"), "2")
	})
}

func TestMatchesThatSignalEachOtherGoOn(t *testing.T) {
	// The first write waits for the database, so both matches then signal at the same moment.
	const game = `state: () => ({ signals: "" }),
		messages: {
			knock({ nk }, player, other) {
				nk.walletUpdate(player.id, { knocks: 1 });
				for (let i = 0; i < 3; i++) try { nk.matchSignal(other, String(i)); } catch {}
			},
			signals: ({ state }) => state.signals,
		},
		signal: ({ state }, data) => void (state.signals += data)`
	inBothKinds(t, game, func(c *casino) {
		c.sit()
		first, second := c.openSecond()
		c.databaseIsDown.Store(true)
		c.send(named.OpCode, `["knock",%q]`, match.Name(first))
		c.id = first
		c.send(named.OpCode, `["knock",%q]`, match.Name(second))
		c.wait(time.Second)
		c.databaseIsDown.Store(false)
		c.wait(time.Minute)
		for _, c.id = range []grid.ID{first, second} {
			// A plain match sends nothing more once its time is up.
			if got := c.call(1, "signals", "null"); !slices.Contains([]string{`"0"`, `"01"`, `"012"`}, got) {
				c.Errorf("the match has handled the signals %s", got)
			}
		}
		c.wantWallet(amounts{"coins": 100, "knocks": 2})
	})
}

func TestCallbacksThatCanRunTwiceCannotPay(t *testing.T) {
	const game = `state: () => ({ errors: [] }),
		accept(match, player) { match.state.id = player.id; this.restore(match); return true; },
		restore({ nk, state }) {
			try { nk.walletUpdate(state.id, { coins: -10 }); } catch (e) { state.errors.push(e.message); }
		},
		messages: { errors: ({ state }) => state.errors }`
	inBothKinds(t, game, func(c *casino) {
		c.sit()
		c.wait(time.Second)
		c.crash()
		errors := c.call(1, "errors", "null")
		if !strings.Contains(errors, "join") || !strings.Contains(errors, "task") {
			c.Errorf("the errors name no remedy: %s", errors)
		}
		c.wantWallet(amounts{"coins": 100})
	})
}

func TestMatchWithoutCheckpointsReturnsItsStakes(t *testing.T) {
	inGame(t, `...{ durable: false }, checkpointSeconds: false, `+stakes, func(c *casino) {
		c.sit()
		c.call(1, "bet", "null")
		c.wait(time.Minute)
		c.crash()
		c.wait(time.Minute)
		c.wantWallet(amounts{"coins": 100})
		c.wantSettled()
	})
}

func TestMatchThatCannotBeSavedPaysOnlyInTasks(t *testing.T) {
	const game = `...{ durable: false }, state: () => ({}),
		join(match, player) { match.state.closure = () => player; },
		messages: {
			bet: ({ nk }, player) => void nk.walletUpdate(player.id, { coins: -10 }),
			die: (match, player) => match.task("pay", player.id),
		},
		tasks: { pay: (nk, id) => nk.walletUpdate(id, { paid: 1 }) }`
	inGame(t, game, func(c *casino) {
		c.sit()
		c.wait(time.Second)
		if answer := c.call(1, "bet", "null"); !strings.Contains(answer, "task") {
			c.Errorf("the answer is %s", answer)
		}
		c.call(2, "die", "null")
		c.runTasks()
		c.wantWallet(amounts{"coins": 100, "paid": 1})
	})
}

func TestTasksHaveLimits(t *testing.T) {
	const game = `state: () => ({}), tasks: { pay() {} }, messages: { flood(match, player, bytes) {
		let count = 0;
		try { for (;;) { match.task("pay", "x".repeat(bytes)); count++; } } catch { return count; }
	} }`
	inBothKinds(t, game, func(c *casino) {
		c.sit()
		c.equal(c.call(1, "flood", 1<<20), "0")
		c.equal(c.call(2, "flood", 60_000), "4")
		c.equal(c.call(3, "flood", 1), authoritative.TasksMax)
		c.equal(c.runTasks(), 4+authoritative.TasksMax)
	})
}

func TestRefusedPromiseIsUndone(t *testing.T) {
	const game = `state: () => ({ hand: [] }), restore: ({ state }) => void state.hand.push("restored"),
		messages: {
			async draw(match, player, card) {
				await null;
				match.state.hand.push(card);
				await null;
				if (card % 2) throw new Error("odd");
			},
			hand: ({ state }) => state.hand,
		}`
	inGame(t, game, func(c *casino) {
		c.sit()
		for card := range 10 {
			c.send(named.OpCode, `["draw",%d]`, card)
		}
		c.equal(c.call(1, "hand", "null"), "[0,2,4,6,8]")
	})
}

func TestFailedCallbacksOfADurableMatchAreUndone(t *testing.T) {
	const game = `state: () => ({ pot: 0 }),
		accept({ state }, player) {
			if (player.name === "eve") throw new Error(String(state.pot += 100));
			return true;
		},
		join({ state }, player) { state.pot++; if (player.name === "bo") throw new Error("no"); state.id = player.id; },
		messages: { bomb: (match) => match.after(1, "bomb") },
		timers: { bomb({ state }) { state.pot += 1000; throw new Error("boom"); } },
		ended({ nk, state }) { nk.walletUpdate(state.id, { pot: state.pot }); }`
	inGame(t, game, func(c *casino) {
		c.sit()
		for _, name := range []string{"bo", "eve"} {
			_, _ = call.Do(c.Context(), c.node.Client, c.player(name), authoritative.Join,
				&authoritative.JoinRequest{ID: c.id})
			c.noticeStreams()
		}
		c.call(1, "bomb", "null")
		c.wait(time.Minute)
		c.wantWallet(amounts{"coins": 100, "pot": 1})
	})
}

// hungReads never answers a script's reads.
type hungReads struct{ *process }

func (h hungReads) Call(ctx context.Context, by grid.Caller, k grid.Kind, q grid.Request) ([]byte, error) {
	if by.Source == (grid.Source{}) {
		return h.process.Call(ctx, by, k, q)
	}
	<-ctx.Done()
	return nil, errDown
}

func TestHungReadCanBeCaught(t *testing.T) {
	const game = `...{ durable: false }, state: () => ({}), messages: { read({ nk }, player) {
		let failures = 0;
		for (let i = 0; i < 10; i++) try { nk.accountGetId(player.id); } catch { failures++; }
		return failures;
	} }`
	inGame(t, game, func(c *casino) {
		c.sit()
		c.node.host.Connect(hungReads{c.node})
		c.equal(c.call(1, "read", "null"), "10")
	})
}

// Restore gives the players more time. The node crashes at each moment around the timer's payment.
func TestRestoreDoesNotRepeatATimerThatHasPaid(t *testing.T) {
	const game = `state: () => ({ id: "" }),
		messages: { bid(match, player) { match.state.id = player.id; match.after(5, "close"); } },
		timers: { close({ nk, state }) { nk.walletUpdate(state.id, { won: 1 }); state.id = ""; } },
		restore(match) { if (match.state.id) { match.cancel("close"); match.after(10, "close"); } }`
	for moment := range int64(6) {
		inBothKinds(t, game, func(c *casino) {
			c.sit()
			c.call(1, "bid", "null")
			c.wait(2 * time.Second)
			c.crashAt.Store(c.writes.Load() + 1 + moment)
			c.wait(5 * time.Second)
			c.wait(time.Minute)
			c.wantWallet(amounts{"coins": 100, "won": 1})
		})
	}
}

// Its ended would return a stake that a task has returned.
func TestUnsavableMatchThatHasPaidIsUnsettled(t *testing.T) {
	const game = `...{ durable: false }, state: () => ({ stake: "" }),
		join({ nk, state }, player) { nk.walletUpdate(player.id, { coins: -10 }); state.stake = player.id; },
		messages: { fold(match, player) { match.task("refund", player.id); match.state = { closure: () => player }; } },
		tasks: { refund: (nk, id) => nk.walletUpdate(id, { coins: 10 }) },
		ended({ nk, state }) { if (state.stake) nk.walletUpdate(state.stake, { coins: 10 }); }`
	inGame(t, game, func(c *casino) {
		c.sit()
		c.wait(time.Second)
		c.call(1, "fold", "null")
		c.crash()
		c.wait(time.Minute)
		c.runTasks()
		c.wantWallet(amounts{"coins": 100})
		c.equal(len(c.unsettled()), 1)
	})
}

func TestAsyncCallbacksOutlastAnOutage(t *testing.T) {
	const game = `state: () => ({}), emptySeconds: 1000,
		messages: { wait: (match, player) => match.after(1, "prize", player.id) },
		timers: {
			async prize(match, id) { await 0; match.nk.walletUpdate(id, { prizes: 1 }); match.kick(id); },
		},
		async leave({ nk }, player) { nk.walletUpdate(player.id, { refunds: 1 }); }`
	inBothKinds(t, game, func(c *casino) {
		c.sit()
		c.call(1, "wait", "null")
		c.databaseIsDown.Store(true)
		c.wait(time.Minute)
		c.databaseIsDown.Store(false)
		c.wait(time.Minute)
		c.noticeStreams()
		c.wait(time.Second)
		c.wantWallet(amounts{"coins": 100, "prizes": 1, "refunds": 1})
	})
}

func TestAsyncTimerThatThrowsEndsTheMatch(t *testing.T) {
	const game = `state: () => ({}),
		messages: { wait: (match) => match.after(0, "bomb") },
		timers: { async bomb() { throw new Error("boom"); } }`
	inBothKinds(t, game, func(c *casino) {
		c.sit()
		c.send(named.OpCode, `["wait",null]`)
		c.wait(5 * time.Second)
		c.equal(c.isRunning(), false)
	})
}

// Reserving the name and freeing it again are not writes that the callback has to keep.
func TestRefusedRenameHasNotWritten(t *testing.T) {
	const game = `state: () => ({ titles: 0 }),
		messages: {
			buy({ nk, state }, player) {
				state.titles++;
				const userId = player.id;
				nk.multiUpdate([{ userId, username: "queen" }], [], [], [{ userId, changeset: { gems: -1 } }]);
			},
			later: (match, player) => match.task("buy", player.id),
			titles: ({ state }) => state.titles,
		},
		tasks: {
			buy: (nk, userId) =>
				nk.multiUpdate([{ userId, username: "queen" }], [], [], [{ userId, changeset: { gems: -1 } }]),
		}`
	inGame(t, game, func(c *casino) {
		c.sit()
		c.call(1, "buy", "null")
		c.equal(c.call(2, "titles", "null"), "0")

		c.call(3, "later", "null")
		runner := job.Runner{Calls: c.shards.Client(), Clock: clock.Real()}
		_, _ = runner.RunNext(c.Context(), 0, c.runtime.RunJob) // it fails, for lack of gems
		c.give(amounts{"gems": 1})
		c.shards.SetTime(c.shards.Clock().Micros() + time.Minute.Microseconds())
		c.equal(c.runTasks(), 1)
		c.wantWallet(amounts{"coins": 100})
	})
}

// The write has applied, but its reply is lost for longer than the callback's time limit.
func TestCatchingCannotHideAPayment(t *testing.T) {
	const game = `state: () => ({ tips: 0 }),
		messages: {
			tip({ nk, state }, player) { try { nk.walletUpdate(player.id, { tips: 1 }); state.tips++; } catch {} },
			tips: ({ state }) => state.tips,
		}`
	inBothKinds(t, game, func(c *casino) {
		c.sit()
		database := &lostReply{process: c.node}
		c.node.host.Connect(database)
		c.send(named.OpCode, `["tip",null]`)
		c.wait(time.Minute)
		database.isOver.Store(true)
		c.wait(time.Minute)
		c.wantWallet(amounts{"coins": 100, "tips": 1})
		if got := c.call(1, "tips", "null"); got != "1" {
			c.Errorf("the match has counted %s tips, want 1", got)
		}
	})
}
