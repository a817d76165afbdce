// Package overload checks that a server stays useful at three times its capacity, and while its
// database hangs.
//
// There are three workloads: storage writes ("saves"), password logins, and a Lua function that
// calls a simulated HTTP service (the "shop"). The benchmark finds the capacity for each by adding
// clients. It then sends requests at three times that rate, without waiting for replies. Meanwhile,
// other players make unrelated requests ("probes").
//
// The shop serves a limited number of requests at once and queues the rest. The link to PostgreSQL
// has a limited bandwidth, because saves would otherwise be limited by the CPU, which the load
// generator shares. Neither limit is configured in the server.
package overload

import (
	"context"
	"net/http"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/runner"
)

// Options configures the benchmark.
type Options struct {
	Seconds     float64 // duration of each overload; the other phases are fractions of it
	DatabaseKiB int     // KiB per second that the server can send to the database
}

// Defaults returns the default options.
func Defaults() Options { return Options{Seconds: 20, DatabaseKiB: 1024} }

const (
	factor  = 3   // the offered load, as a multiple of the capacity
	players = 200 // players who share the load
	name    = "overload"

	goodputMin  = 0.85 // target for goodput under overload, as a fraction of the peak
	slowdownMax = 3    // target for the p99 of unrelated requests, as a multiple of the baseline

	replyTimeout = 30 * time.Second
	// idleTimeout is how long the HTTP client keeps an idle connection. It is shorter than
	// hello_timeout, after which the server closes a connection that was never used.
	idleTimeout = 5 * time.Second
)

// bench is the state of one run.
type bench struct {
	*runner.Runner
	long     time.Duration // duration of each overload phase
	web      http.Client
	tokens   []string     // the players' session tokens
	serial   atomic.Int64 // the latest request's serial number
	shop     *shop
	database *link
	probes   []probe
}

// Run runs the benchmark. It is a runner.Func.
func (o *Options) Run(ctx context.Context, r *runner.Runner) error {
	b := &bench{Runner: r, long: load.Seconds(o.Seconds), web: http.Client{Timeout: replyTimeout,
		Transport: &http.Transport{MaxIdleConnsPerHost: inFlightMax,
			IdleConnTimeout: idleTimeout}}}
	if err := b.start(ctx, o); err != nil {
		return err
	}
	for _, w := range []workload{b.saves(), b.passwords(), b.purchases()} {
		if err := b.overload(ctx, w); err != nil {
			return err
		}
	}
	return b.hang(ctx)
}

// start starts the database, the shop and the server, and logs the players in.
func (b *bench) start(ctx context.Context, o *Options) error {
	// Turn off PostgreSQL's fsync, which would slow the server's writes to the same disk. In
	// production, the database has its own disk.
	db, err := b.StartPostgres(ctx, "fsync=off")
	if err != nil {
		return err
	}
	if b.database, err = openLink(b.Runner, db.URL(), o.DatabaseKiB<<10); err != nil {
		return err
	}
	if b.shop, err = openShop(b.Runner); err != nil {
		return err
	}
	module, err := b.TempFile("shop.lua", b.shop.module())
	if err != nil {
		return err
	}
	b.Config.Admin = true
	// The benchmark acts as a trusted proxy, so that players can have different addresses.
	err = b.Start(ctx, "--database-url", b.database.url, "--script-dir", filepath.Dir(module),
		"--script-http-hosts", "127.0.0.1", "--trusted-proxies", "127.0.0.1/32",
		"--api-key", player.APIKey)
	if err != nil {
		return err
	}
	b.Defer(b.web.CloseIdleConnections)
	if b.tokens, err = b.Players.Logins(ctx, name, players); err != nil {
		return err
	}
	return b.openProbes(ctx)
}
