package sdk_test

import (
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
)

// The command "ask" makes a call. Its result is the answer, and the shared state right afterwards. "askMany" makes
// that many calls of "add" without waiting, and returns their answers or error codes.

// counted returns the result of the nth call of "add".
func counted(n int) string { return fmt.Sprintf(`%d {"count":%d}`, n, n) }

// upTo returns the answers to the first n calls of "add".
func upTo(n int) string {
	var all []string
	for i := range n {
		all = append(all, fmt.Sprint(i+1))
	}
	return strings.Join(all, " ")
}

// callTable is a match with a caller, whose connection can be broken, and a witness.
type callTable struct {
	*player
	link    *relay
	witness *player
	server  *server
}

// awaitCount waits until the match has applied that many calls.
func (c callTable) awaitCount(n int) {
	c.t.Helper()
	c.witness.until(fmt.Sprintf(`{"count":%d}`, n), "shared")
}

func TestCalls(t *testing.T) { testCalls(t, sdks) }

func testCalls(t *testing.T, with []sdk) {
	dir := t.TempDir()
	addr := program.Serve(t, dir, "--script-dir", "testdata/calls", "--script-timeout", "1m",
		"--session-grace", "10m", "--log-level", "error")
	s := &server{addr: addr, backend: program.DialBackend(t, addr, dir)}
	each(t, with, func(t *testing.T, d *driver) {
		for name, scenario := range map[string]func(callTable){
			"answers": callAnswers, "rejections": callRejections, "order": callOrder, "too many": tooManyCalls,
			"lost answer": lostAnswer, "overdue answer": overdueAnswer, "offline": offlineCall,
			"cancelled": cancelledCall, "last call": lastCall, "left": callOfLeaver, "new session": callInNewSession,
		} {
			t.Run(name, func(t *testing.T) {
				link := newRelay(t, addr)
				c := callTable{d.connect(t, link.addr), link, d.connect(t, addr), s}
				code := unique()
				c.witness.gets(c.do("join", "play", "plain", code), "join", "play", "plain", code)
				scenario(c)
				c.sees("match data")
				c.sees("error")
			})
		}
		t.Run("no calls", func(t *testing.T) { testMatchesWithoutCalls(t, d, addr) })
		if d.isForGames() { // in Go, the time limit is the context's
			t.Run("time limit", func(t *testing.T) { testCallTimesOut(t, d, addr) })
		}
	})
}

func callAnswers(c callTable) {
	const value = `{"list":[1,-200,0.25,5000000000,true,"Zoë"]}`
	c.gets(value+` {"count":0}`, "ask", "echo", value)
	c.gets(`null {"count":0}`, "ask", "echo", "null")
	c.gets(counted(1), "ask", "add", "null")
	c.witness.gets(counted(2), "ask", "add", "null")
}

func callRejections(c callTable) {
	texts := map[string]string{"fail": "not your turn", "typo": "the match has no message with this name"}
	for name, want := range texts {
		if f := c.start("ask", name, "null").fails("INVALID_ARGUMENT", false); f.Message != want {
			c.t.Errorf("%s: got %q, want %q", name, f.Message, want)
		}
	}
	c.start("ask", "", "null").fails("INVALID_ARGUMENT", false)
	c.start("ask", "add", `"`+strings.Repeat("x", 16_000)+`"`).fails("INVALID_ARGUMENT", false)
	c.start("ask", "add", strings.Repeat("[", 40)+strings.Repeat("]", 40)).fails("INVALID_ARGUMENT", false)
	c.gets(counted(1), "ask", "add", `"`+strings.Repeat("x", 15_990)+`"`)
}

func callOrder(c callTable) { c.gets(upTo(32), "askMany", "32") }

func tooManyCalls(c callTable) {
	var calls *call
	c.link.offline(c.player, func() {
		calls = c.start("askMany", "33")
		c.sees("refused ", "RESOURCE_EXHAUSTED")
	})
	if got := calls.value(); got != upTo(32)+" RESOURCE_EXHAUSTED" {
		c.t.Errorf("got %s", got)
	}
	c.gets(counted(33), "ask", "add", "null")
}

func lostAnswer(c callTable) {
	c.link.mute()
	lost := c.start("ask", "add", "null")
	c.awaitCount(1)
	c.link.cut()
	if got := lost.value(); got != counted(1) {
		c.t.Errorf("got %s", got)
	}
	c.gets(counted(2), "ask", "add", "null")
}

func callInNewSession(c callTable) {
	c.link.mute()
	lost := c.start("ask", "add", "null")
	c.awaitCount(1)
	c.link.offline(c.player, func() {
		c.server.endSession(c.player)
		c.witness.hasMembers("match", c.witness)
	})
	if got := lost.value(); got != counted(1) {
		c.t.Errorf("got %s", got)
	}
	c.sees("sessionLost", "")
	c.gets(counted(2), "ask", "add", "null")
}

// overdueAnswer loses an answer and its frame on a connection that stays open.
func overdueAnswer(c callTable) {
	c.link.mute()
	lost := c.start("ask", "add", "null")
	c.awaitCount(1)
	c.witness.gets(`null {"count":1}`, "ask", "echo", "null") // so the first answer has been sent
	c.link.eachPair(func(p *pair) { p.muted.Store(false) })
	if got := lost.value(); got != counted(1) {
		c.t.Errorf("got %s", got)
	}
}

func offlineCall(c callTable) {
	var waiting *call
	c.link.offline(c.player, func() {
		waiting = c.start("ask", "add", "null")
		c.witness.gets(counted(1), "ask", "add", "null")
	})
	if got := waiting.value(); got != counted(2) {
		c.t.Errorf("got %s", got)
	}
}

func cancelledCall(c callTable) {
	c.link.mute()
	sent := c.start("ask", "add", "null")
	c.awaitCount(1)
	c.link.offline(c.player, func() {
		unsent := c.start("ask", "add", "null")
		c.do("abort")
		sent.fails("CANCELLED", true)
		unsent.fails("CANCELLED", false)
	})
	c.gets("2", "askMany", "1")
}

func lastCall(c callTable) {
	c.gets(`"bye" {"count":-1}`, "ask", "end", "null")
	c.sees("ended match ", "match.finished over")
	c.start("ask", "add", "null").fails("FAILED_PRECONDITION", false)
}

func callOfLeaver(c callTable) {
	c.link.mute()
	lost := c.start("ask", "add", "null")
	c.awaitCount(1)
	left := c.start("leave", "match")
	lost.fails("CANCELLED", true)
	c.link.cut()
	left.wait()
}

func testMatchesWithoutCalls(t *testing.T, d *driver, addr string) {
	p := d.connect(t, addr)
	p.do("join", "match", "", "")
	p.start("ask", "add", "null").fails("FAILED_PRECONDITION", false)

	p.do("join", "match", strings.Trim(p.do("call", "manual", "{}", ""), `"`), "")
	p.start("ask", "add", "null").fails("FAILED_PRECONDITION", false)
	p.do("send", "match", "-6", "mine")
	p.sees("match data ", "-6 mine")
}

func testCallTimesOut(t *testing.T, d *driver, addr string) {
	link := newRelay(t, addr)
	p := d.logIn(t, login{timeout: time.Minute}, link.addr)
	p.do("join", "play", "plain", unique())
	link.offline(p, func() {
		calls := p.start("askMany", "33")
		p.sees("refused ", "RESOURCE_EXHAUSTED") // so all calls have been made
		p.do("moveClock", "61000")
		if got := calls.value(); got != strings.Repeat("DEADLINE_EXCEEDED ", 32)+"RESOURCE_EXHAUSTED" {
			t.Errorf("got %s", got)
		}
	})
	p.gets(counted(1), "ask", "add", "null")
}

// TestCallsSurviveKilledNodes has a player of each SDK call a durable match without a pause, while all nodes are killed
// in turn. Each call must be answered, and add exactly one to the counter.
func TestCallsSurviveKilledNodes(t *testing.T) {
	t.Parallel()
	cluster := program.StartCluster(t, program.Options{Modules: "testdata/calls",
		Flags: []string{"--script-timeout", "1m"}})
	var players []*player
	for _, s := range sdks {
		p := s.start(t).logIn(t, login{timeout: 5 * time.Minute}, cluster.Addrs()...)
		p.do("join", "play", "durable", unique())
		players = append(players, p)
	}
	answered := make([]atomic.Int64, len(players))
	var stop atomic.Bool
	var calling sync.WaitGroup
	defer calling.Wait()
	defer stop.Store(true)
	for i, p := range players {
		calling.Go(func() {
			var slowest time.Duration
			for n := 1; !stop.Load(); n++ {
				began := time.Now()
				if a := p.start("ask", "add", "null").wait(); a.Value != counted(n) {
					t.Errorf("%s: call %d got %q and %+v", p.d.name, n, a.Value, a.Error)
					return
				}
				slowest = max(slowest, time.Since(began))
				answered[i].Add(1)
			}
			t.Logf("%s: %d calls, the slowest in %v, %d reconnects", p.d.name, answered[i].Load(), slowest,
				len(p.events("state connected")))
		})
	}
	awaitAnswers := func() {
		for i := range players {
			want := answered[i].Load() + 3
			program.Eventually(t, "calls are answered", func() bool { return t.Failed() || answered[i].Load() >= want })
		}
	}
	for _, node := range cluster.Nodes {
		awaitAnswers()
		node.Kill()
		awaitAnswers()
		program.Must(t, node.Start(t.Context()), cluster.Ready(t.Context()))
		program.Eventually(t, "the node has caught up", func() bool { return cluster.Replicated(t.Context()) == nil })
	}
}
