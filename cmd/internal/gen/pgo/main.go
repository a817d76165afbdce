// Command pgo records the CPU profile that releases and benchmarks use for profile-guided
// optimisation. It profiles a node under the mixed player load of throng bench scale. A stale
// profile reduces the speedup but does not affect behaviour.
//
//	go run ./cmd/internal/gen/pgo [-seconds N] [-sessions N] FILE
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"time"

	"github.com/thronggrid/throng/bench/perf/scale"
	"github.com/thronggrid/throng/bench/runner"
)

func main() {
	o := scale.Defaults()
	// Each player acts once a second and leaves soon, so that a small population keeps one node
	// busy.
	o.Active, o.Stay, o.Sockets = 1000, 30*time.Second, math.MaxInt
	flag.Float64Var(&o.Seconds, "seconds", 45, "duration of the profile")
	flag.IntVar(&o.Sessions, "sessions", 3000, "number of online players")
	if flag.Parse(); flag.NArg() != 1 || o.Seconds < 1 || o.Sessions < scale.SessionsMin {
		fmt.Fprintf(os.Stderr, "usage: pgo [-seconds 1 or more] [-sessions %d or more] FILE\n",
			scale.SessionsMin)
		os.Exit(2)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	_, err := runner.Do(ctx, "pgo", runner.Config{Progress: os.Stderr},
		func(ctx context.Context, r *runner.Runner) error {
			return record(ctx, r, &o, flag.Arg(0))
		})
	if stop(); err != nil {
		fmt.Fprintln(os.Stderr, "pgo:", err)
		os.Exit(1)
	}
}

// record builds and profiles the server, and writes the profile to file.
func record(ctx context.Context, r *runner.Runner, o *scale.Options, file string) error {
	dir, err := r.TempDir()
	if err != nil {
		return err
	}
	r.Config.Program = filepath.Join(dir, "throng")
	build := exec.CommandContext(ctx,
		"go", "build", "-trimpath", "-o", r.Config.Program, "./cmd/throng")
	build.Stderr = os.Stderr
	if err := build.Run(); err != nil {
		return fmt.Errorf("go build: %w", err)
	}
	profile, err := o.Profile(ctx, r)
	if err != nil {
		return err
	}
	if !r.OK {
		return errors.Join(r.WriteTable(os.Stderr),
			errors.New("a check failed; use an idle machine or fewer -sessions"))
	}
	return os.WriteFile(file, profile, 0o644)
}
