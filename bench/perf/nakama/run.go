// Package nakama compares Throng with Nakama, using one client and one set of modules.
//
// The servers take turns at each workload. A turn measures one server at full speed, and then at a
// fixed rate that is the same for all servers or, with a database delay, with one request in
// flight. A wrong or missing reply ends the run. CPU time includes the database's, so everything
// must run on one Linux machine. bench/README.md describes the method.
package nakama

import (
	"context"
	"crypto/rand"
	"embed"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/bench/internal/gomodule"
	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/runner"
)

// The servers that a run can include.
const (
	Nakama   = "nakama"
	Embedded = "embedded" // Throng on its embedded store
	Postgres = "postgres" // Throng on PostgreSQL
)

// AccountsMin is the number of accounts that the largest workload connects at once.
const AccountsMin = matches * matchSize

// Options configures the benchmark.
type Options struct {
	Addr, Key        string // Nakama's address and server key
	PID, DatabasePID int    // the processes of Nakama and its PostgreSQL; 0 finds them

	Program                  string        // a Nakama executable to start instead; optional
	InFlight                 int           // connections; at most AccountsMin
	Nodes                    int           // of Throng on PostgreSQL
	DatabaseDelay, NodeDelay time.Duration // added to each round trip

	Servers  []string
	Only     []string // workload names; empty selects all
	Accounts int
	Rounds   int
	Seconds  float64 // the length of each measurement
	Report   string  // optional directory for the plot and the profiles
	Go       bool    // build the Go module, and add its workloads
	Profile  bool    // record Throng's CPU profile for each workload

	Summary string // set by Run: the table that ends the text output
}

// Defaults returns the default options.
func Defaults() Options {
	return Options{Addr: "127.0.0.1:7350", Key: player.APIKey, Accounts: 10_000, Rounds: 5,
		Seconds: 1, InFlight: 64, Nodes: 1, Servers: []string{Nakama, Embedded, Postgres}}
}

//go:embed modules
var modules embed.FS

// WriteModules writes the modules that Nakama must load into dir. It never replaces a file that has
// other contents, because that may be a game's own index.js.
func WriteModules(dir string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	for _, name := range []string{"index.js", "bench.lua"} {
		code, err := modules.ReadFile("modules/" + name)
		if err != nil {
			return err
		}
		path := filepath.Join(dir, name)
		if old, err := os.ReadFile(path); err == nil && !slices.Equal(old, code) {
			return fmt.Errorf("%s exists with other contents; use an empty directory", path)
		}
		if err := os.WriteFile(path, code, 0o644); err != nil {
			return err
		}
	}
	return nil
}

type run struct {
	*Options
	r       *runner.Runner
	id      string // starts every name, so that runs against one Nakama do not collide
	servers []*server
	// settings holds the settings of Nakama's database, which Throng's database copies.
	settings []string
	rows     []row
}

var errPlatform = errors.New("this benchmark needs Linux to read the CPU time of other processes")

// Run runs the benchmark. It is a runner.Func.
func (o *Options) Run(ctx context.Context, r *runner.Runner) error {
	if runtime.GOOS != "linux" {
		return errPlatform
	}
	if o.Report != "" {
		if err := os.MkdirAll(o.Report, 0o755); err != nil {
			return fmt.Errorf("--report: %w", err)
		}
	}
	b := &run{Options: new(*o), r: r, id: strings.ToLower(rand.Text()[:8])}
	defer func() { o.Summary = b.Summary }()
	all := workloads()
	if o.Go {
		all = append(goWorkloads(), all...)
		if err := gomodule.Server(ctx, r); err != nil {
			return err
		}
	}
	selected := slices.DeleteFunc(all, func(w workload) bool {
		return len(o.Only) > 0 && !slices.Contains(o.Only, w.name)
	})
	if err := b.start(ctx); err != nil {
		return err
	}
	for _, s := range b.servers {
		r.Logf("%s: creating %d accounts and their data", s.name, o.Accounts)
		if err := b.prepare(ctx, s, selected); err != nil {
			return fmt.Errorf("set up %s: %w", s.name, err)
		}
	}
	for _, w := range selected {
		if err := b.compare(ctx, w); err != nil {
			return fmt.Errorf("%s: %w", w.name, err)
		}
	}
	return b.summarize()
}

// prepare gives a server its data, and checks that the measured processes did that work.
func (b *run) prepare(ctx context.Context, s *server, selected []workload) error {
	used, err := s.cost(ctx, func() error { return s.seed(ctx, b.Accounts, selected) })
	if n := s.retries.Load(); n > 0 {
		b.r.Logf("%s: retried %d friend requests after HTTP status 503", s.name, n)
	}
	if err != nil {
		return err
	}
	least := time.Duration(b.Accounts) * 5 * time.Microsecond
	if s.name == Nakama && min(used.database, used.total-used.database) < least {
		return fmt.Errorf("process %d or database process %d stayed idle; "+
			"correct --pid and --database-pid", s.pids[0], s.databaseCPU.PID)
	}
	_, err = s.checkpoint(ctx)
	s.retried = b.databaseRetries(ctx, s)
	return err
}

// compare measures one workload on all servers.
func (b *run) compare(ctx context.Context, w workload) error {
	d := load.Seconds(b.Seconds)
	result := row{workload: w, offered: math.Inf(1),
		full: map[string][]sample{}, paced: map[string][]sample{}}
	// The first round warms the servers up, and finds a rate that they can all sustain.
	err := b.round(ctx, w, 0, d/3, func(t *turn) error {
		m, err := t.measure(d/2, 0)
		result.offered = min(result.offered, max(1, math.Ceil(m.rate/2)))
		if err == nil && w.writes() {
			err = t.analyze(ctx)
		}
		return err
	})
	for i := 0; i < b.Rounds && err == nil; i++ {
		err = b.round(ctx, w, i, d/10, func(t *turn) error {
			full, err := t.measure(d, 0)
			if err != nil {
				return err
			}
			paced, err := b.measurePaced(t, d, result.offered)
			result.full[t.name] = append(result.full[t.name], full)
			result.paced[t.name] = append(result.paced[t.name], paced)
			return err
		})
	}
	if err == nil && b.Profile {
		err = b.round(ctx, w, 0, d/10, b.profile)
	}
	if err != nil {
		return err
	}
	for _, s := range b.servers {
		if err := s.active(func() error { return b.conclude(ctx, s, result) }); err != nil {
			return fmt.Errorf("%s: %w", s.name, err)
		}
	}
	b.record(result)
	return nil
}

// conclude ends a workload on one server. It spreads the cost of a checkpoint over the workload's
// operations, reports failures and retries, and reads the writes back.
func (b *run) conclude(ctx context.Context, s *server, w row) error {
	defer func() { s.performed = 0 }()
	if failed := float64(s.failed.Swap(0)); w.social {
		s.metric(w.name+", failed requests", failed, "")
		if s.name != Nakama {
			b.r.AtMost(s.name+": "+w.name+", failures", failed, 0, "requests")
		}
	}
	if before := s.retried; s.database != nil {
		s.retried = b.databaseRetries(ctx, s)
		s.metric(w.name+", database retries", s.retried-before, "")
	}
	if s.database != nil && w.writes() {
		used, err := s.checkpoint(ctx)
		if err != nil {
			return err
		}
		var share sample
		share.charge(used, s.performed)
		s.metric(w.name+", checkpoint CPU", share.cpu, "µs CPU/op")
		b.r.Logf("%-10s %-8s includes %.1f µs CPU for a checkpoint", w.name, s.name, share.cpu)
		for i := range b.Rounds {
			w.full[s.name][i].charge(used, s.performed)
			w.paced[s.name][i].charge(used, s.performed)
		}
	}
	if err := s.readBack(ctx, w.workload); err != nil {
		return fmt.Errorf("read the writes back: %w", err)
	}
	return nil
}

// round gives each server one turn. The round's number rotates their order.
func (b *run) round(
	ctx context.Context, w workload, number int, warm time.Duration, do func(*turn) error,
) error {
	for i := range b.servers {
		s := b.servers[(i+number)%len(b.servers)]
		if err := s.active(func() error { return s.takeTurn(ctx, w, warm, do) }); err != nil {
			return fmt.Errorf("%s: %w", s.name, err)
		}
	}
	return nil
}

// profile saves Throng's CPU profile at full speed. It has its own turn, because profiling costs
// CPU time.
func (b *run) profile(t *turn) error {
	if t.nodes == nil {
		return nil
	}
	seconds := max(2, int(b.Seconds))
	done := make(chan error, 1)
	go func() {
		_, err := t.drive(time.Duration(seconds)*time.Second, 0)
		done <- err
	}()
	data, err := t.nodes[0].ProfileCPU(t.ctx, seconds)
	if err := errors.Join(<-done, err); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(b.Report, t.work.name+"-"+t.name+".pprof"), data, 0o644)
}
