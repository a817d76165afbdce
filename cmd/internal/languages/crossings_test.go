package languages_test

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/named"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/scripttest"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/grid/wallet"
	"github.com/thronggrid/throng/js"
)

// inGame is like inCasino, for a durable TypeScript match with the given fields.
func inGame(t *testing.T, fields string, test func(*casino)) {
	synctest.Test(t, func(t *testing.T) {
		c := &casino{T: t, shards: slottest.New()}
		c.deploy(fields)
		c.restart()
		defer func() { c.node.host.Close(context.Background()) }()
		c.ada = c.resumablePlayer("ada")
		c.give(amounts{"coins": 100})
		test(c)
	})
}

// deploy replaces the code that the node's next process runs.
func (c *casino) deploy(fields string) {
	code := `import { defineMatch, serve } from "throng";
		export const InitModule = serve({ casino: defineMatch({ durable: true, ` + fields + ` }) });`
	modules, err := script.Languages{js.Read}.Read(script.Directory{FS: fstest.MapFS{"main.ts": {Data: []byte(code)}}})
	c.must(err)
	c.runtime = script.NewEngine(script.Options{Log: slog.New(slog.DiscardHandler)}).New(modules)
	c.must(c.runtime.Start(script.Node{Calls: c.shards.Client(), Logins: scripttest.Logins{}}))
}

func (c *casino) resumablePlayer(name string) grid.Caller {
	by := slottest.SignUp(c, c.node.Client, name)
	by.Origin = grid.OriginOf(2, 1)
	by.Conn = 1
	in := pack.NewCursor(c.shards.Command(c, grid.SlotOf(by.User[:]), session.KindOpen,
		&session.OpenRequest{User: by.User, Origin: by.Origin, Conn: by.Conn, Secret: session.Secret{1}}))
	opened, err := session.DecodeOpenReply(&in)
	c.must(err)
	by.Session = opened.Session
	return by
}

func (c *casino) detach(p grid.Caller) {
	c.shards.Command(c, grid.SlotOf(p.User[:]), session.KindDetach,
		&session.DetachRequest{User: p.User, Origin: p.Origin, Conn: p.Conn, Grace: 600e6})
}

func (c *casino) reattach(p grid.Caller) {
	c.shards.Command(c, grid.SlotOf(p.User[:]), session.KindResume, &session.ResumeRequest{User: p.User,
		Session: p.Session, Origin: p.Origin, Conn: 9, Secret: session.Secret{1}, Next: session.Secret{1}})
}

func TestJoinOutlastsAnOutage(t *testing.T) {
	for _, language := range languages {
		t.Run(language, func(t *testing.T) {
			inCasino(t, language, func(c *casino) {
				c.databaseIsDown.Store(true)
				c.sit()
				c.wait(2 * time.Minute)
				c.databaseIsDown.Store(false)
				c.wait(time.Minute)
				c.noticeStreams()
				c.wait(time.Second)
				c.equal(c.isRunning(), true)
				c.wantWallet(amounts{"coins": 90, "permits": 1})
			})
		})
	}
}

// otherTraffic makes 200 writes with request IDs of their own, which deletes the outcomes that have expired.
func (c *casino) otherTraffic() {
	for i := range byte(200) {
		gift := &wallet.UpdateRequest{Changes: []wallet.Change{{User: c.ada.User, Amounts: amounts{"gifts": 1}}}}
		_, err := c.node.Client.CallOnce(c.Context(), backend, wallet.KindUpdate, gift, grid.ID{1, i})
		c.must(err)
	}
	synctest.Wait()
}

// lostReply applies one write and loses its reply. The database is then down until isOver is set.
type lostReply struct {
	*process
	hasBegun, isOver atomic.Bool
}

func (l *lostReply) CallNumbered(
	ctx context.Context, by grid.Caller, k grid.Kind, q grid.Request, id grid.RequestID,
) ([]byte, error) {
	if l.isOver.Load() {
		return l.process.CallNumbered(ctx, by, k, q, id)
	}
	if !l.hasBegun.Swap(true) {
		_, _ = l.process.CallNumbered(ctx, by, k, q, id)
	}
	return nil, errDown
}

// No node crashes, so the match is never without a host. Another write reaches the database before the retry does.
func TestLongOutagePaysOnce(t *testing.T) {
	for _, outage := range []time.Duration{5 * time.Minute, 31 * time.Minute} {
		t.Run(outage.String(), func(t *testing.T) {
			inCasino(t, "Go", func(c *casino) {
				c.shards.SetTime(time.Now().UnixMicro())
				c.sit()
				database := &lostReply{process: c.node}
				c.node.host.Connect(database)
				c.call(1, "end", "null")
				c.wait(outage)
				c.shards.SetTime(time.Now().UnixMicro())
				c.otherTraffic()
				database.isOver.Store(true)
				c.wait(time.Minute)
				c.wantWallet(amounts{"coins": 90, "gifts": 200, "finished": 1, "prize": 10})
			})
		})
	}
}

// Bo drops as Ada returns, and the node crashes during the write of Bo's away.
func TestBackSurvivesACrashInAway(t *testing.T) {
	const game = `state: () => ({}),
		away(match, player) { match.nk.walletUpdate(player.id, { drops: 1 }); },
		messages: { away: (match, player) => player.away }`
	for _, moment := range []int64{0, 3} { // without a crash, and just before the wallet's write
		t.Run(fmt.Sprint(moment), func(t *testing.T) {
			inGame(t, game, func(c *casino) {
				ada, bo := c.ada, c.resumablePlayer("bo")
				c.ada = bo
				c.sit()
				c.ada = ada
				c.sit()
				c.detach(ada)
				c.noticeStreams()
				c.equal(c.call(1, "away", "null"), "true")
				c.reattach(ada)
				c.detach(bo)
				c.crashAt.Store(c.writes.Load() + moment)
				c.noticeStreams()
				c.wait(time.Minute)
				c.noticeStreams()
				c.equal(c.call(2, "away", "null"), "false")
			})
		})
	}
}

const stakes = `state: () => ({ stakes: [] }),
	messages: { bet(match, player) {
		match.nk.walletUpdate(player.id, { coins: -10 });
		match.state.stakes.push(player.id);
	} },
	ended({ nk, state }) { for (const id of state.stakes) nk.walletUpdate(id, { coins: 10 }); },`

// The node crashes just after a stake was taken, and the match cannot continue. Its ended must return the stake.
func TestStakeOfAnUnfinishedStepIsReturned(t *testing.T) {
	for name, restore := range map[string]string{
		"restore ends it": `restore(match) { match.end(); }`,
		"restore fails once": `restore({ nk, players }) {
			if (!nk.localcacheGet("tried")) { nk.localcachePut("tried", "yes"); throw new Error("try again"); }
		}`,
	} {
		t.Run(name, func(t *testing.T) {
			inGame(t, stakes+restore, func(c *casino) {
				c.sit()
				c.wait(time.Second)
				c.crashAt.Store(c.writes.Load() + 4)
				c.send(named.OpCall, `["tab",1,1,"bet",null]`)
				c.wait(time.Second)
				c.wait(time.Minute)
				c.equal(c.isRunning(), false)
				c.equal(c.unsettled(), "[]")
				c.wantWallet(amounts{"coins": 100})
			})
		})
	}
}

// The match's own files are gone, and the active version has no ended.
func TestMatchThatLosesItsEndedIsUnsettled(t *testing.T) {
	inGame(t, stakes, func(c *casino) {
		c.sit()
		c.call(1, "bet", "null")
		c.deploy(`state: () => ({})`)
		c.crash()
		c.must(c.node.host.Stop(c.Context(), c.id))
		c.wait(time.Minute)
		c.equal(c.unsettled(), "[this version of the match has no ended]")
		c.deploy(stakes)
		c.restart()
		c.must(authoritative.Settle(c.Context(), c.node.host, c.id))
		c.wait(time.Second)
		c.wantWallet(amounts{"coins": 100})
	})
}

func TestAsyncJoinThatCannotPayKeepsThePlayerOut(t *testing.T) {
	const game = `state: () => ({}),
		async join(match, player) { match.nk.walletUpdate(player.id, { coins: -1000 }); },
		messages: { play: () => "seated" }`
	inGame(t, game, func(c *casino) {
		c.sit()
		c.wait(time.Second)
		c.noticeStreams()
		if answer := c.call(1, "play", "null"); answer == `"seated"` {
			t.Error("a player who could not pay the stake has a seat")
		}
	})
}

func TestRefusedJoinsWriteNothing(t *testing.T) {
	inGame(t, `maxPlayers: 1, state: () => ({})`, func(c *casino) {
		c.sit()
		eve := c.player("eve")
		c.wait(time.Second)
		before := c.writes.Load()
		for range 100 {
			_, err := call.Do(c.Context(), c.node.Client, eve, authoritative.Join, &authoritative.JoinRequest{ID: c.id})
			if err == nil {
				t.Fatal("a full match has admitted a stranger")
			}
		}
		if writes := (c.writes.Load() - before) / 2; writes > 1 {
			t.Errorf("100 refused joins have stored the whole state %d times", writes)
		}
	})
}

func TestRepeatedCallIsAnsweredOnceInATick(t *testing.T) {
	inGame(t, `state: () => ({}), messages: { history: () => "x".repeat(60000) }`, func(c *casino) {
		c.sit()
		c.call(1, "history", "null")
		for range 20 {
			for range authoritative.InputsPerPlayerMax {
				c.send(named.OpCall, `["tab",1,1,"history",null]`)
			}
			c.wait(50 * time.Millisecond)
		}
		if sent := len(strings.Join(c.take(named.OpCall), "")); sent > 30*60000 {
			t.Errorf("repeats of one call have made the match send %d MB in a second", sent>>20)
		}
	})
}

// slowReads fails the reads of steps while the database is down. Writes still work, as those to the grid do.
type slowReads struct {
	*process
	areDown atomic.Bool
}

func (s *slowReads) Call(ctx context.Context, by grid.Caller, k grid.Kind, q grid.Request) ([]byte, error) {
	if s.areDown.Load() && by.Source != (grid.Caller{}).Source {
		return nil, errDown
	}
	return s.process.Call(ctx, by, k, q)
}

// The write succeeds at once, and its answer is known. Only a later read waits.
func TestWriteBeforeAWaitingReadAppliesOnce(t *testing.T) {
	const game = `state: () => ({}), messages: { win({ nk }, player) {
		nk.walletUpdate(player.id, { prize: 1 });
		nk.storageRead([{ collection: "c", key: "k", userId: player.id }]);
	} }`
	inGame(t, game, func(c *casino) {
		c.shards.SetTime(time.Now().UnixMicro())
		reads := &slowReads{process: c.node}
		c.node.host.Connect(reads)
		c.sit()
		reads.areDown.Store(true)
		c.send(named.OpCall, `["tab",1,1,"win",null]`)
		c.wait(31 * time.Minute)
		c.shards.SetTime(time.Now().UnixMicro())
		c.otherTraffic()
		c.wait(time.Minute)
		c.equal(c.take(named.OpCall), "[]")
		reads.areDown.Store(false)
		c.wait(time.Minute)
		c.wantWallet(amounts{"coins": 100, "gifts": 200, "prize": 1})
	})
}

// The outage outlasts the script's time limit, so the callback runs again in a restored handler.
func TestRestoreWaitsForTheCallbackThatAnOutageInterrupted(t *testing.T) {
	inGame(t, stakes+`restore(match) { match.end(); }`, func(c *casino) {
		c.sit()
		c.databaseIsDown.Store(true)
		c.send(named.OpCall, `["tab",1,1,"bet",null]`)
		c.wait(2 * time.Minute)
		c.equal(c.isRunning(), true)
		c.databaseIsDown.Store(false)
		c.wait(time.Minute)
		c.equal(c.take(named.OpCall), `[["tab",1,null]]`)
		c.wantWallet(amounts{"coins": 100})
		c.wantSettled()
	})
}

func TestCodeStillWaitsAfterAFailedJoin(t *testing.T) {
	const game = `state: () => ({}), leave: (match) => match.end(),
		join(match, player) { if (player.name === "poor") throw new Error("no coins"); }`
	for _, emptyTime := range []string{"", "emptySeconds: 5,"} {
		for _, away := range []time.Duration{0, 2 * time.Minute} {
			inGame(t, emptyTime+game, func(c *casino) {
				bo, poor := c.visitor("bo"), c.visitor("poor")
				room := playing{Module: "casino", Code: "X"}
				bo.play(room)
				bo.disconnect(0)
				c.pass(away)
				_, _ = poor.try(room)
				c.pass(time.Second)
				c.pass(5 * time.Minute)
				c.equal(bo.isMatchOpen(), true)
			})
		}
	}
}

func TestEachLoadFindsItsEndlessMatches(t *testing.T) {
	load := func(c *casino) (all []grid.ID) {
		var startup authoritative.Startup
		for _, params := range []string{`{"map":"ice"}`, `{"map":"ice"}`, `{"map":"cave"}`} {
			r := authoritative.CreateRequest{Module: "casino", Params: params}
			created, err := call.Do(startup.Context(c.Context(), r), c.node.Client, backend, authoritative.Create, &r)
			c.must(err)
			c.equal(slices.Contains(all, created.ID), false)
			all = append(all, created.ID)
			c.wait(time.Second)
		}
		return all
	}
	inGame(t, `state: () => ({}), emptySeconds: Infinity`, func(c *casino) {
		first := load(c)
		c.crash()
		c.equal(slices.Equal(load(c), first), true)

		c.must(c.node.host.Stop(c.Context(), first[0]))
		again := load(c)
		c.equal(again[0] == first[0], false)
		c.equal(slices.Equal(again[1:], first[1:]), true)
	})
	inGame(t, `state: () => ({}), emptySeconds: 1000`, func(c *casino) {
		first := load(c)
		c.equal(slices.Contains(load(c), first[0]), false)
	})
}
