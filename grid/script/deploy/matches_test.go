package deploy_test

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/module"
)

var backend = grid.Caller{Server: true}

// withMatches runs a test in a cluster whose node 1 leads all slots.
func withMatches(t *testing.T, test func(*cluster)) {
	inCluster(t, func(c *cluster) {
		c.hosts = map[uint32]*authoritative.Host{}
		c.leader.Store(1)
		test(c)
	})
}

func (n *node) newHost(log *slog.Logger) *authoritative.Host {
	n.host = authoritative.NewHost(authoritative.Options{Cluster: hostView{node: n}, Open: n.OpenMatch,
		Has: n.HasMatch, Rules: n.MatchRules, Clock: clock.Real(), Log: log})
	n.set(func() { n.hosts[n.number] = n.host })
	return n.host
}

// hostView implements authoritative.Cluster.
type hostView struct {
	authoritative.Alone
	node *node
}

func (v hostView) Self() grid.Origin       { return grid.OriginOf(v.node.number, 1) }
func (v hostView) Leader(grid.Slot) uint32 { return v.node.leader.Load() }

func (v hostView) Leads(grid.Slot) (leads, leased bool) {
	leads = v.node.leader.Load() == v.node.number
	return leads, leads
}

func (v hostView) Call(to uint32, message []byte, done func([]byte, error)) {
	var host *authoritative.Host
	v.node.set(func() { host = v.node.hosts[to] })
	if host == nil {
		done(nil, fault.New(fault.Unavailable, "the node is dead"))
		return
	}
	host.Take(v.node.number, message, func(answer []byte) { done(answer, nil) })
}

// kill stops a node without a handover or a last checkpoint.
func (n *node) kill() {
	n.leader.Store(0)
	n.set(func() { delete(n.hosts, n.number) })
	n.stop()
}

func (n *node) lead() {
	n.leader.Store(n.number)
	n.host.Look(grid.EverySlot())
	n.pass(1)
}

func (n *node) reload(code string) {
	n.Helper()
	n.write(code)
	if err := n.Reload(n.Context()); err != nil {
		n.Fatal(err)
	}
}

func (n *node) create(handler string) grid.ID {
	n.Helper()
	r, err := call.Do(n.Context(), n.calls, backend, authoritative.Create,
		&authoritative.CreateRequest{Module: handler, Params: "{}"})
	if err != nil {
		n.Fatal(err)
	}
	return r.ID
}

func (n *node) signal(id grid.ID, data string) string {
	r, err := call.Do(n.Context(), n.calls, backend, authoritative.Signal,
		&authoritative.SignalRequest{ID: id, Data: data})
	if err != nil {
		return err.Error()
	}
	return r.Data
}

func (n *node) wantAnswer(id grid.ID, data, want string) {
	n.Helper()
	if got := n.signal(id, data); got != want {
		n.Errorf("the match on node %d answers %q, want %q", n.number, got, want)
	}
}

// moves are the ways in which a match of node 1 resumes after a deploy. Each returns its new node.
var moves = map[string]func(one *node, code string) *node{
	"handover to a new node": func(one *node, code string) *node {
		one.reload(code)
		two := one.start(2, "")
		two.lead()
		return two
	},
	"failover": func(one *node, code string) *node {
		two := one.start(2, "")
		one.reload(code)
		one.kill()
		two.lead()
		return two
	},
	"restart with other files": func(one *node, code string) *node {
		one.stop()
		return one.start(1, code)
	},
}

const table = `import { defineMatch, serve } from "throng";
	class Deck { top() { return 7; } }
	export const InitModule = serve({ main: defineMatch({
		tickRate: 2,
		state: () => ({ deck: new Deck(), dealt: false, dt: 0 }),
		timers: { deal(match) { match.state.dealt = true; } },
		tick(match, dt) { match.state.dt = dt; },
		signal(match, data) {
			if (data === "start") match.after(8, "deal");
			const s = match.state;
			return [s.deck.top(), s.dealt, s.dt].join(" ");
		},
	}) });`

const luaTable = `local throng = require("throng")
	return throng.define_match({
		tick_rate = 2,
		state = function() return { top = 7, dealt = false, dt = 0 } end,
		timers = { deal = function(match) match.state.dealt = true end },
		tick = function(match, dt) match.state.dt = dt end,
		signal = function(match, data)
			if data == "start" then match:after(8, "deal") end
			local s = match.state
			return s.top .. " " .. tostring(s.dealt) .. " " .. s.dt
		end,
	})`

func TestMatchResumesWithItsOwnCode(t *testing.T) {
	changes := map[string][]string{ // the old code, and the replacements that make the new one
		"new field":         {table, "dt: 0", "dt: 0, chat: []", "s.dt]", "s.dt + s.chat.length]"},
		"renamed class":     {table, "Deck", "Shoe"},
		"renamed timer":     {table, "deal(", "draw(", `"deal"`, `"draw"`},
		"tick rate":         {table, "tickRate: 2", "tickRate: 6"},
		"renamed handler":   {table, "main:", "other:"},
		"Lua new field":     {luaTable, "top", "next"},
		"Lua renamed timer": {luaTable, "deal =", "draw =", `"deal"`, `"draw"`},
		"Lua tick rate":     {luaTable, "tick_rate = 2", "tick_rate = 6"},
	}
	for change, texts := range changes {
		for way, move := range moves {
			t.Run(change+"/"+way, func(t *testing.T) {
				withMatches(t, func(c *cluster) {
					one := c.start(1, texts[0])
					id := one.create("main")
					one.signal(id, "start")
					c.pass(2)
					next := move(one, strings.NewReplacer(texts[1:]...).Replace(texts[0]))
					c.pass(10)
					next.wantAnswer(id, "", "7 true 0.5")
				})
			})
		}
	}
}

// named returns a hand-written handler that answers a signal with its name.
func named(name any) string {
	return fmt.Sprintf(`return { checkpoint_seconds = 1,
		match_init = function() return {}, 1, "" end,
		match_signal = function(_, _, _, state) return state, "%v" end }`, name)
}

func (n *node) originOf(id grid.ID) authoritative.Origin {
	for other, origin := range n.host.Origins {
		if other == id {
			return origin
		}
	}
	n.Fatalf("the match does not run on node %d", n.number)
	return authoritative.Origin{}
}

func (n *node) versionOf(id grid.ID) uint64 { return n.originOf(id).Version() }

// TestMatchKeepsItsNumber checks the source of a match's writes, also if its files are deployed twice or rolled back.
func TestMatchKeepsItsNumber(t *testing.T) {
	withMatches(t, func(c *cluster) {
		one := c.start(1, named("good"))
		good := one.create("main")
		one.reload(named("bad"))
		bad := one.create("main")
		if _, err := one.Rollback(c.Context(), 0); err != nil {
			c.Fatal(err)
		}
		one.kill()
		c.leader.Store(1)
		one = c.start(1, named("bad"))
		restored := one.create("main")
		for i, id := range []grid.ID{good, bad, restored} {
			one.wantAnswer(id, "", []string{"good", "bad", "good"}[i])
			if got := one.versionOf(id); got != uint64(i+1) {
				c.Errorf("the match of version %d writes as version %d", i+1, got)
			}
		}
	})
}

func TestEarlierVersionLoadsWithoutSideEffects(t *testing.T) {
	const code = `import "throng";
		export function InitModule(ctx, logger, nk, initializer) {
			const bot = nk.authenticateCustom("the-first-bot", "bot", true).userId;
			const key = { collection: "game", key: "rules", userId: bot };
			nk.storageWrite([{ ...key, value: { name: "NAME" } }])[0].version;
			nk.localcachePut("name", "NAME");
			initializer.registerMatch("main", {
				checkpointSeconds: 1,
				matchInit: () => ({ state: {}, tickRate: 1, label: "" }),
				matchSignal: (ctx, logger, nk, dispatcher, tick, state) => ({ state,
					data: ["NAME", nk.storageRead([key])[0].value.name, nk.localcacheGet("name")].join(" ") }),
			});
			nk.matchCreate("main");
		}`
	withMatches(t, func(c *cluster) {
		one := c.start(1, strings.ReplaceAll(code, "NAME", "old"))
		id := one.create("main")
		c.pass(2)
		one.stop()
		one = c.start(1, strings.ReplaceAll(code, "NAME", "new"))
		c.pass(2)
		one.wantAnswer(id, "", "old new new")
		if running := one.host.Stats().Running; running != 3 {
			c.Errorf("%d matches run, want ours and one from each start", running)
		}
		if loads := strings.Count(one.log.String(), "loaded an earlier version"); loads != 1 {
			c.Errorf("two matches have loaded their version %d times", loads)
		}
	})
}

func TestVersionsAreKeptForMatchesWithinALimit(t *testing.T) {
	withMatches(t, func(c *cluster) {
		const kept = module.KeptMax + module.KeptForMatchesMax
		const last = kept + 2
		one := c.start(1, named(0))
		var ids []grid.ID
		for i := range last {
			ids = append(ids, one.create("main"))
			one.reload(named(i + 1))
		}
		one.stop()
		one = c.start(1, named(last))
		for i, id := range ids {
			want := i
			if i < last-kept {
				want = last
			}
			one.wantAnswer(id, "", fmt.Sprint(want))
		}
	})
}

// TestVersionIsKeptOnlyWhileItHasMatches deploys by restarts, which leave the node no time to report its matches.
func TestVersionIsKeptOnlyWhileItHasMatches(t *testing.T) {
	withMatches(t, func(c *cluster) {
		one := c.start(1, strings.Replace(named("first"), "state) return state,",
			`state, data) return data ~= "end" and state or nil,`, 1))
		id := one.create("main")
		c.pass(2)
		c.leader.Store(0)
		for i := range 3 * module.KeptMax {
			one.stop()
			one = c.start(1, named(i))
			c.pass(1)
		}
		one.lead()
		for _, want := range []int{1, 0} {
			c.pass(70)
			one.reload(named(fmt.Sprint("later", want)))
			stored, err := module.Client{Calls: one.calls}.Stored(c.Context())
			if kept := len(stored) - 1 - module.KeptMax; err != nil || kept != want {
				c.Fatalf("%d versions are kept for matches, want %d: %v", kept, want, err)
			}
			if want == 1 {
				one.wantAnswer(id, "end", "first")
			}
		}
	})
}

func TestStrangersGoToTheActiveVersion(t *testing.T) {
	withMatches(t, func(c *cluster) {
		one := c.start(1, named("old"))
		play := func(user byte, code string) grid.ID {
			r, err := call.Do(c.Context(), one.calls, backend, authoritative.Play,
				&authoritative.PlayRequest{Module: "main", Code: code, Users: []grid.ID{{user}}})
			if err != nil {
				c.Fatal(err)
			}
			return r.ID
		}
		public, private := play(1, ""), play(2, "abc")
		one.reload(named("old"))
		if play(3, "") != public {
			c.Error("a deploy of the same files has closed the match")
		}
		one.reload(named("new"))
		one.wantAnswer(play(4, ""), "", "new")
		if play(1, "") != public || play(5, "abc") != private {
			c.Error("a player with a seat or the code has got another match")
		}
	})
}

func TestPlayGivesUpOnAHandlerThatFailsAtOnce(t *testing.T) {
	withMatches(t, func(c *cluster) {
		one := c.start(1, `import { defineMatch, serve } from "throng";
			export const InitModule = serve({ main: defineMatch({
				state: () => ({}), share: (s) => ({ x: s.at.x }) }) });`)
		_, err := call.Do(c.Context(), one.calls, backend, authoritative.Play,
			&authoritative.PlayRequest{Module: "main", Users: []grid.ID{{1}}})
		// The seat may be confirmed just before the match fails.
		isRight := err == nil || fault.Of(err).Reason == "match.failed"
		if failed := one.host.Stats().Failed; !isRight || failed > 3 {
			c.Errorf("%v, after %d matches", err, failed)
		}
	})
}
