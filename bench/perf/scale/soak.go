package scale

import (
	"context"
	_ "embed" // for soak.lua
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"time"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/runner"
)

//go:embed soak.lua
var soakModule string

// Soak configures a long run on one node, which checks that departed players leave nothing in
// memory except their accounts.
type Soak struct {
	Options
	Minutes float64
}

// SoakDefaults returns the default options: 100 new players a second, who act once on average. The
// caller must set Sockets.
func SoakDefaults() Soak {
	o := Soak{Defaults(), 30}
	o.Sessions, o.Stay, o.Active, o.AllFeatures = 1000, 10*time.Second, 100, true
	return o
}

const (
	sampleEvery = 20 * time.Second
	// heapSampling makes the server's heap profile accurate to about 0.5 MiB.
	heapSampling = "GODEBUG=memprofilerate=8192"
)

// sample is the server's memory at one moment of a soak.
type sample struct {
	at       time.Duration      // since players began to leave
	departed float64            // players who have left so far
	heap     map[string]float64 // live heap bytes by category; see partOf
	state    map[string]float64 // the server's own memory estimate in bytes, by kind of state
}

// Run runs the soak. It is a runner.Func.
func (o *Soak) Run(ctx context.Context, r *runner.Runner) error {
	module, err := r.TempFile("soak.lua", soakModule)
	if err != nil {
		return err
	}
	r.Config.Args = append(r.Config.Args, "--script-dir", filepath.Dir(module))
	r.Config.Env = append(r.Config.Env, heapSampling)
	b, err := o.start(ctx, r)
	if err != nil {
		return err
	}
	soak := func(ctx context.Context) error { return b.soak(ctx, load.Seconds(60*o.Minutes)) }
	return b.finish(runner.Steps(ctx, soak, b.checkPlay, b.verify))
}

// soak keeps replacing players with new ones for the given time, and checks the server for leaks.
func (b *bench) soak(ctx context.Context, length time.Duration) error {
	if _, err := b.fill(ctx, "join", b.Sessions); err != nil {
		return err
	}
	var samples []sample
	began := b.usage()
	for left := max(length, 1); left > 0; left = length - time.Since(began.At) {
		// Players pause for each sample, because whatever the server allocates during a garbage
		// collection counts as live.
		if _, err := b.play(ctx, b.Sessions, min(left, sampleEvery)); err != nil {
			return err
		}
		s := sample{at: time.Since(began.At), departed: float64(b.total.Left)}
		if err := b.sample(ctx, &s); err != nil {
			return err
		}
		samples = append(samples, s)
	}
	b.Metric("server CPU", b.usage().Cores(began), "cores")
	b.Metric("peak RSS", b.usage().Peak/(1<<20), "MiB")
	judge(b.Report, samples)
	return nil
}

var stateMetric = regexp.MustCompile(`(?m)^throng_state_memory_bytes\{kind="(\w+)"\} (\S+)$`)

// sample measures the server's memory. It saves the heap profile if there is a report directory.
func (b *bench) sample(ctx context.Context, s *sample) error {
	profile, err := b.Server.HeapProfile(ctx)
	if err == nil {
		s.heap, err = heapParts(profile)
	}
	if err == nil && b.PageDir != "" {
		name := fmt.Sprintf("heap-%03d.pprof", int(s.at.Minutes()))
		err = os.WriteFile(filepath.Join(b.PageDir, name), profile, 0o644)
	}
	if err != nil {
		return fmt.Errorf("profile the heap: %w", err)
	}
	metrics, err := b.Server.Get(ctx, "/metrics")
	s.state = map[string]float64{}
	for _, m := range stateMetric.FindAllStringSubmatch(string(metrics), -1) {
		s.state[m[1]], _ = strconv.ParseFloat(m[2], 64)
	}
	b.Logf("%s players have left; live heap in MiB: accounts %.1f, storage caches %.1f, rest %.1f",
		count(int(s.departed)), s.accounts()/(1<<20), s.caches()/(1<<20), s.rest()/(1<<20))
	return err
}

func (s *sample) accounts() float64 { return s.heap[accountsPart] }
func (s *sample) caches() float64   { return s.heap[cachesPart] }

// rest returns the live heap without accounts and storage caches.
func (s *sample) rest() (bytes float64) {
	for _, n := range s.heap {
		bytes += n
	}
	return bytes - s.accounts() - s.caches()
}
