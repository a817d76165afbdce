// Package social measures storage writes, and logins on a server with many accounts.
package social

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/perf/connect"
	"github.com/thronggrid/throng/bench/perf/httpapi"
	"github.com/thronggrid/throng/bench/runner"
	"github.com/thronggrid/throng/grid/storage"
)

// Options configures the benchmark.
type Options struct {
	runner.Timing
	Conns    int    // 1 to ConnsMax
	Depth    int    // write batches in flight per connection, on the binary protocol
	Accounts int    // accounts to create before measuring logins; 0 skips that step
	Database string // URL of an empty database, or "" for the embedded store
}

const (
	// ConnsMax is the maximum number of connections.
	ConnsMax = 1000
	// AccountsMax is the maximum number of accounts. That many fill a large machine's memory.
	AccountsMax = 100_000_000
)

// Defaults returns the default options.
func Defaults() Options {
	return Options{Conns: 50, Depth: 16,
		Seconds: 10, Warm: 2 * time.Second, Accounts: 1_000_000}
}

const (
	// batchesMin is the target for batches of storage writes per second.
	batchesMin = 21_000
	// inDatabaseMin is the target for write batches per second with a local PostgreSQL.
	inDatabaseMin = 4_340
	// overHTTPMax is the target for server CPU time per batch of storage writes over HTTP, in µs.
	overHTTPMax = 150
)

// Run runs the benchmark. It is a runner.Func.
func (o *Options) Run(ctx context.Context, r *runner.Runner) error {
	target, least := "T18", float64(batchesMin)
	if o.Database != "" {
		if err := useDatabase(ctx, r, o.Database); err != nil {
			return err
		}
		target, least = "T18 in a database", inDatabaseMin
	}
	if err := r.Start(ctx); err != nil {
		return err
	}
	m, err := r.MeasureAs(ctx, "storage batches", o.Timing, load.Plan{
		Conns: o.Conns, Depth: o.Depth, Seed: 1, Sliding: true,
		Dialect: players(), Source: load.Random(load.Submit, 1, saves)})
	if err != nil {
		return err
	}
	r.AtLeast(target, m.PerSecond(), least, "batches of 3 objects a second")
	if err := stored(ctx, r); err != nil {
		return err
	}
	m, err = r.MeasureAs(ctx, "storage batches over HTTP", o.Timing,
		httpapi.Plan(o.Conns, saves, overHTTP()))
	if o.Database == "" {
		r.AtMost("T18 over HTTP", m.CPU, overHTTPMax, "µs of the server's CPU time for a batch")
	}
	if err != nil || o.Accounts == 0 {
		return err
	}
	return logins(ctx, o, r)
}

// stored reads one player's storage objects, and checks that no batch of writes was only partly
// stored.
func stored(ctx context.Context, r *runner.Runner) error {
	c, err := r.Players.Dial(ctx, 0, "bench-saver-0001")
	if err != nil {
		return err
	}
	defer c.Close()
	var ids []storage.ObjectID
	for place := range saves {
		for _, key := range keys(place) {
			ids = append(ids, storage.ObjectID{Collection: key[0], Key: key[1], Owner: c.User()})
		}
	}
	found := 0
	for some := range slices.Chunk(ids, batchObjects*10) {
		objects, err := c.ReadObjects(ctx, some...)
		if err != nil {
			return fmt.Errorf("read the objects back: %w", err)
		}
		for i := range objects {
			if objects[i].Value == value {
				found++
			}
		}
	}
	r.Check("objects are there, whole batches of them", found > 0 && found%batchObjects == 0,
		"one player has %d objects", found)
	return nil
}

// overHTTP returns a function that generates HTTP requests, each writing one batch of storage
// objects.
func overHTTP() func(n uint64, op load.Op) httpapi.Request {
	var bodies [saves]string
	for place := range bodies {
		var objects []map[string]string
		for _, key := range keys(place) {
			objects = append(objects,
				map[string]string{"collection": key[0], "key": key[1], "value": value})
		}
		b, _ := json.Marshal(map[string]any{"objects": objects}) // cannot fail for strings
		bodies[place] = string(b)
	}
	return func(_ uint64, op load.Op) httpapi.Request {
		return httpapi.Request{Method: "PUT", Path: "/v2/storage", Body: bodies[op.Member%saves],
			Want: `"key":"slot-`}
	}
}

func logins(ctx context.Context, o *Options, r *runner.Runner) error {
	r.Logf("creating %d accounts", o.Accounts)
	plan := httpapi.Plan(o.Conns, o.Accounts, nil)
	plan.Addrs, plan.Source = r.Addrs(), load.Fill(1, o.Accounts, o.Conns)
	if _, err := load.Complete(ctx, plan); err != nil {
		return fmt.Errorf("create accounts: %w", err)
	}
	memory, err := r.Server.Process().Memory()
	if err != nil {
		return err
	}
	r.Metric("accounts", float64(o.Accounts), "")
	r.Metric("RSS with these accounts", float64(memory.RSS)/(1<<20), "MiB")
	c := connect.Defaults()
	c.Logins = min(c.Logins, o.Accounts)
	return connect.Logins(ctx, &c, r)
}
