// Package imports measures "throng import nakama" and "throng export nakama" on a generated
// database, across a crash.
package imports

import (
	"context"
	"fmt"
	"net/url"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/thronggrid/throng/bench/nakamadb"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/runner"
)

// Options configures the benchmark.
type Options struct {
	Players int    // a multiple of 100
	Nodes   int    // a single node uses the embedded store, and a cluster uses PostgreSQL
	Kill    string // one of Victims
}

// Victims lists the values of Options.Kill.
var Victims = []string{"importer", "server", "none"}

// Defaults returns the options of a full run.
func Defaults() *Options { return &Options{Players: 1_000_000, Nodes: 1, Kill: "importer"} }

// bench is the state of one run.
type bench struct {
	*runner.Runner
	source *pgx.Conn
	from   string
	peak   int64         // the highest memory use of any importer, in bytes
	cpu    time.Duration // of all importers
}

// Run generates a game, imports it, changes it, imports it again and exports it.
func (o *Options) Run(ctx context.Context, r *runner.Runner) error {
	b := &bench{Runner: r}
	if err := b.prepare(ctx, o); err != nil {
		return err
	}
	start, servers := time.Now(), process.NewMeter(r.Processes()...)
	first, err := b.runImport(ctx, o.Kill)
	if err == nil && o.Kill == "importer" {
		first, err = b.runImport(ctx, "none")
		r.Check("resumed", first.Resumed, "%d items were left to write", first.Written)
	}
	if err != nil {
		return err
	}
	seconds := time.Since(start).Seconds()
	r.Check("verified", first.Verified, "%d rows", first.Rows)
	r.Metric("first import", seconds, "s")
	r.AtLeast("import rate", float64(first.Rows)/seconds, 20_000, "rows/s")
	r.Metric("importer CPU per row", float64(b.cpu.Microseconds())/float64(first.Rows), "µs")
	if o.Kill != "server" {
		r.Metric("server CPU per row", servers.PerOp(first.Rows), "µs")
	}
	if err := b.secondRun(ctx); err != nil {
		return err
	}
	if m, err := r.Server.Process().Memory(); err == nil { // only Linux reports memory use
		r.Metric("importer peak memory", float64(b.peak>>20), "MiB")
		r.Metric("server peak memory", float64(m.Peak>>20), "MiB")
	}
	return b.export(ctx, o)
}

// Seed starts the servers and imports a generated game, for another benchmark. The SQL script extra
// can add rows to the game first.
func (o *Options) Seed(ctx context.Context, r *runner.Runner, extra string) error {
	b := &bench{Runner: r}
	err := b.prepare(ctx, o)
	if err == nil {
		err = b.exec(ctx, extra)
	}
	if err == nil {
		_, err = b.runImport(ctx, "none")
	}
	return err
}

// prepare generates the source and starts the servers.
func (b *bench) prepare(ctx context.Context, o *Options) error {
	db, err := b.StartPostgres(ctx)
	if err != nil {
		return err
	}
	b.from = db.URL()
	if b.source, err = pgx.Connect(ctx, b.from); err != nil {
		return err
	}
	b.Cleanup(func() error { return b.source.Close(context.Background()) })
	b.Logf("generating %d players", o.Players)
	if err := b.exec(ctx, "create database throng", nakamadb.Schema); err != nil {
		return err
	}
	if err := nakamadb.Generate(ctx, b.source, o.Players); err != nil {
		return fmt.Errorf("generate the game: %w", err)
	}
	// Finish the generator's background work, so that it is not measured.
	if err := b.exec(ctx, "vacuum", "checkpoint"); err != nil {
		return err
	}
	if o.Nodes == 1 {
		b.Config.Admin = true
		return b.Start(ctx)
	}
	target, err := url.Parse(b.from)
	if err != nil {
		return err
	}
	target.Path = "/throng"
	return b.StartCluster(ctx, o.Nodes, "--database-url", target.String())
}

func (b *bench) exec(ctx context.Context, statements ...string) error {
	for _, sql := range statements {
		if _, err := b.source.Exec(ctx, sql); err != nil {
			return fmt.Errorf("%.30q: %w", sql, err)
		}
	}
	return nil
}

// secondRun changes the data of about one player in a hundred, and imports the changes.
func (b *bench) secondRun(ctx context.Context) error {
	err := b.exec(ctx,
		`update users set wallet = '{"coins": 1}' where username like '%00'`,
		`update leaderboard_record set score = score + 1 where username like '%00'`,
		`delete from storage where value->>'health' = '0'`)
	if err != nil {
		return err
	}
	start := time.Now()
	second, err := b.runImport(ctx, "none")
	b.Metric("second import", time.Since(start).Seconds(), "s")
	few := second.Written > 0 && second.Deleted > 0 && second.Written < second.Rows/50
	b.Check("the second import copies only changes", second.Verified && few,
		"%d items written, %d deleted", second.Written, second.Deleted)
	return err
}
