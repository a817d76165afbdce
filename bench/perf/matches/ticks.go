package matches

import (
	"context"
	"fmt"
	"math"
	"net"
	"path/filepath"
	"strconv"
	"sync/atomic"

	"github.com/thronggrid/throng/bench/internal/gomodule"
	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/runner"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/netio/client"
)

// emptyHandler is a match handler with an empty tick. It answers a signal with its player count.
const emptyHandler = `local function same(_, _, _, state) return state end
return {
  match_init = function() return {players = 0}, %g, "" end,
  match_join_attempt = function(_, _, _, state) return state, true end,
  match_join = function(_, _, _, state, some) return {players = state.players + #some} end,
  match_leave = function(_, _, _, state, some) return {players = state.players - #some} end,
  match_signal = function(_, _, _, state) return state, tostring(state.players) end,
  match_loop = same, match_terminate = same,
}`

// emptyHandlerJS is emptyHandler in JavaScript.
const emptyHandlerJS = `
function matchInit() { return {state: {players: 0}, tickRate: %g, label: ""}; }
function same(c, l, nk, d, tick, state) { return {state}; }
function matchJoinAttempt(c, l, nk, d, tick, state) { return {state, accept: true}; }
function matchJoin(c, l, nk, d, tick, state, p) { state.players += p.length; return {state}; }
function matchLeave(c, l, nk, d, tick, state, p) { state.players -= p.length; return {state}; }
function matchSignal(c, l, nk, d, tick, state) { return {state, data: String(state.players)}; }
function InitModule(ctx, logger, nk, initializer) {
  initializer.registerMatch("empty", {matchInit, matchJoinAttempt, matchJoin, matchLeave,
    matchSignal, matchLoop: same, matchTerminate: same});
}`

type ticking struct {
	*bench
	backend *client.Client
	ids     []grid.ID
	empty   int64 // total RSS before any match started, in bytes
}

// start starts the nodes with the match handler. It starts even a single node as a cluster, so that
// the benchmark can read the node's metrics.
func (b *ticking) start(ctx context.Context) error {
	o := b.options
	file, handler := "empty.lua", emptyHandler
	if o.JavaScript {
		file, handler = "index.js", emptyHandlerJS
	}
	module, err := b.TempFile(file, fmt.Sprintf(handler, o.Rate))
	if err != nil {
		return err
	}
	args := []string{"--script-dir", filepath.Dir(module)}
	if o.Go {
		args = []string{"--script-env", fmt.Sprint("RATE=", o.Rate)}
		if err := gomodule.Server(ctx, b.Runner, fmt.Sprint("--pgo=", !o.NoPGO)); err != nil {
			return err
		}
	}
	if o.Nodes > 1 {
		args = append(args, runner.Shards(o.Nodes)...)
	}
	err = b.StartCluster(ctx, o.Nodes, args...)
	// Matches run on shard leaders, so balancing the leaders spreads the matches.
	if err == nil && o.Nodes > 1 {
		err = b.Cluster.AwaitBalanced(ctx, o.Nodes)
	}
	if err == nil {
		b.backend, err = b.Players.Dial(ctx, 0, player.Backend)
	}
	return err
}

func (b *ticking) create(ctx context.Context) error {
	b.Logf("starting %d matches", b.options.Matches)
	b.empty, b.ids = b.memory(), make([]grid.ID, b.options.Matches)
	err := load.Each(ctx, len(b.ids), connectors, func(i int) (err error) {
		b.ids[i], err = b.backend.StartMatch(ctx, authoritative.CreateRequest{Module: "empty"})
		return err
	})
	b.noteMemory("memory for each match, before players come")
	return err
}

// memory returns the total RSS of all nodes, or 0 if it is unavailable.
func (b *ticking) memory() (bytes int64) {
	for _, p := range b.Processes() {
		m, _ := p.Memory()
		bytes += m.RSS
	}
	return bytes
}

func (b *ticking) noteMemory(name string) {
	if b.empty > 0 {
		b.Metric(name, math.Round(float64(b.memory()-b.empty)/float64(len(b.ids))), "B")
	}
}

// seat connects all players and joins them to their matches, where they stay idle.
func (b *ticking) seat(ctx context.Context) error {
	n := AuthoritativePlayers * len(b.ids)
	b.Logf("joining %d players", n)
	return b.connect(ctx, n, func(i int, conn net.Conn) error {
		p := newParticipant(&game{fast: &b.fast}, 0)
		err := p.enter(conn, fmt.Sprintf(`{"cid":"1","match_join":{"match_id":%q}}`,
			match.Name(b.ids[i/AuthoritativePlayers])))
		if err == nil {
			b.Go(func() { b.Fail(p.listen(ctx, func([]byte) error { return nil })) })
		}
		return err
	})
}

func (b *ticking) count(ctx context.Context) error {
	var full atomic.Int64
	err := load.Each(ctx, len(b.ids), connectors, func(i int) error {
		said, err := b.backend.SignalMatch(ctx, b.ids[i], "")
		if err == nil && said == strconv.Itoa(AuthoritativePlayers) {
			full.Add(1)
		}
		return ctx.Err() // ignore err: an unresponsive match fails the check below
	})
	b.Check("each handler has all its players", int(full.Load()) == len(b.ids),
		"%d of %d matches", full.Load(), len(b.ids))
	return err
}
