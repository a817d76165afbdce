package tables

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/runner"
)

const (
	nodes = 3
	// The load is light, so that a call's latency is its path, and not a queue. Ten seconds of it
	// give a p99 a thousand samples.
	callingTables = 10
	thinkingMean  = 80 * time.Millisecond
)

// workload is a kind of call.
type workload struct {
	name    string
	match   string
	message string
	pays    int64 // the coins that each call adds to the caller's wallet
}

func workloads() []workload {
	return []workload{
		{name: "plain", match: plainMatch, message: "move"},
		{name: "durable", match: durableMatch, message: "move"},
		{name: "wallet", match: durableMatch, message: "win", pays: 1},
	}
}

// measureCalls reports the latency of each workload on a cluster.
func (b bench) measureCalls(ctx context.Context) error {
	err := b.startCluster(ctx)
	if err != nil {
		return err
	}
	for _, w := range workloads() {
		err = b.measureWorkload(ctx, w)
		if err != nil {
			return fmt.Errorf("%s calls: %w", w.name, err)
		}
	}
	return nil
}

// startCluster starts nodes whose players can follow their match.
func (b bench) startCluster(ctx context.Context) error {
	db, err := b.StartPostgres(ctx)
	if err != nil {
		return err
	}
	b.Config.Env = append(slices.Clip(b.Config.Env), "THRONG_DATABASE_URL="+db.URL())
	places, err := process.Loopback(nodes)
	if err != nil {
		return err
	}
	process.AddPublicURLs(places)
	err = b.StartClusterAt(ctx, places, runner.Shards(nodes)...)
	if err != nil {
		return err
	}
	return b.Cluster.AwaitBalanced(ctx, nodes)
}

func (b bench) measureWorkload(ctx context.Context, w workload) error {
	b.Logf("%s calls for %g s", w.name, b.Seconds)
	tables, err := b.seat(ctx, w.name, w.match, callingTables)
	if err != nil {
		return err
	}
	process.Pause(ctx, b.Settle) // the players move to their tables' nodes
	var latencies load.Latencies
	var calls atomic.Int64
	err = load.Each(ctx, len(tables), len(tables), func(i int) error {
		made, err := b.takeTurns(ctx, &tables[i], w, &latencies)
		calls.Add(int64(made))
		return err
	})
	if err != nil {
		return err
	}
	load.ReportLatency(b.Report, w.name+" call", latencies.Take())
	coins, err := sumCoins(ctx, tables)
	if err != nil {
		return err
	}
	b.Check(w.name+": each call was applied once", coins == w.pays*calls.Load(),
		"%d calls, and %d coins in the wallets", calls.Load(), coins)
	return nil
}

// takeTurns lets a table's players call one after the other, and returns the number of calls.
func (b bench) takeTurns(
	ctx context.Context, t *table, w workload, latencies *load.Latencies,
) (calls int, err error) {
	end := time.Now().Add(load.Seconds(b.Seconds))
	for calls == 0 || time.Now().Before(end) {
		process.Pause(ctx, rand.N(2*thinkingMean))
		began := time.Now()
		applied, err := t[calls%Seats].call(ctx, w.message)
		if err != nil {
			return calls, err
		}
		latencies.Record(time.Since(began))
		calls++
		if applied != calls {
			return calls, fmt.Errorf("a table has applied %d calls, want %d", applied, calls)
		}
	}
	return calls, nil
}

func sumCoins(ctx context.Context, tables []table) (coins int64, err error) {
	for _, t := range tables {
		for _, p := range t {
			amounts, err := p.client.Wallet(ctx, p.client.User())
			if err != nil {
				return 0, fmt.Errorf("read a wallet: %w", err)
			}
			coins += amounts["coins"]
		}
	}
	return coins, nil
}
