// Package suite runs the core benchmarks in sequence, and combines them into a report and an HTML
// page. Each runs in its own process, so it has a fresh heap and a reproducible command line.
package suite

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/bench/perf/peer"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/report"
	"github.com/thronggrid/throng/bench/runner"
)

// Options configures the suite.
type Options struct {
	Only     []string // IDs of the targets to measure, such as "T3"; empty means all
	Redis    string   // the redis-server program
	Valkey   string   // the valkey-server program
	Baseline string   // optional throng binary of another release, to compare every row with
	Report   string   // optional directory for the HTML page
	Full     bool     // also run the longer benchmarks whose results are published
	Nakama   string   // the Nakama executable that Full compares with
}

type part struct {
	Name     string // base name of the benchmark's JSON report file
	Args     []string
	targets  []string
	long     bool // one of longParts
	Report   report.Report
	baseline *part // the same benchmark of the baseline binary, or nil
}

func parts() []part {
	of := func(name, args string, targets ...string) part {
		return part{Name: name, Args: strings.Fields(args), targets: targets}
	}
	return []part{
		of("connect", "connect -n 14000", "T1", "T2"),
		of("peer", "peer redis --rounds 5", peer.Comparisons()...),
		of("boards", "boards", "T6", "T7", "T11"),
		of("replicas", "boards --nodes 3", "T12"),
		of("failover", "failover", "T13"),
		of("rolling", "rolling", "T14"),
		of("idle", "idle --nodes 3 --shards 64", "T15"),
	}
}

// longParts returns the benchmarks that Full adds.
func (o *Options) longParts() []part {
	of := func(name, args string, paths ...string) part {
		return part{Name: name, Args: append(strings.Fields(args), paths...), long: true}
	}
	versus := of("nakama", "peer nakama --rounds 3 --nakama", o.Nakama)
	if o.Report != "" { // for its plot
		versus.Args = append(versus.Args, "--report", filepath.Join(o.Report, versus.Name))
	}
	return []part{
		versus,
		of("playing", "scale --population playing --nakama", o.Nakama),
		of("sdk", "scale --population playing --protocol binary --sessions 800"),
		of("relay", "scale --population playing --matches relayed --sessions 1000"),
		of("tables", "tables"),
		of("network", "peer nakama --database-delay 2ms --nodes 3 --node-delay 1ms --nakama",
			o.Nakama),
		of("million", "scale --sessions 1000000 --in-memory"),
		of("quiet", "scale --sessions 12000 --nodes 3 --seconds 20 --kill"),
		of("aged", "aged"),
		of("reshard", "reshard"),
		of("script", "script"),
	}
}

// Targets returns the IDs of the targets that the suite measures.
func Targets() (all []string) {
	for _, p := range parts() {
		all = append(all, p.targets...)
	}
	slices.SortFunc(all, func(a, b string) int { return cmp.Or(len(a)-len(b), cmp.Compare(a, b)) })
	return all
}

func (o *Options) chosen(dir string) (all []part) {
	for _, p := range parts() {
		wanted := slices.DeleteFunc(slices.Clone(p.targets),
			func(t string) bool { return len(o.Only) > 0 && !slices.Contains(o.Only, t) })
		if p.Name == "peer" && len(wanted) < len(p.targets) {
			p.Args = append(p.Args, "--only", strings.Join(wanted, ","))
		}
		if o.Redis != "" && (p.Name == "peer" || p.Name == "boards") {
			p.Args = append(p.Args, "--redis", o.Redis)
		}
		p.useDir(dir)
		if o.Baseline != "" { // the baseline does not repeat the comparisons below
			p.baseline = &part{Args: slices.Clone(p.Args)}
		}
		if o.Valkey != "" && p.Name == "peer" {
			p.Args = append(p.Args, "--beside", o.Valkey)
		}
		if o.Baseline != "" && p.Name == "replicas" {
			p.Args = append(p.Args, "--baseline", o.Baseline)
		}
		if len(wanted) > 0 {
			all = append(all, p)
		}
	}
	if !o.Full {
		return all
	}
	for _, p := range o.longParts() {
		p.useDir(dir)
		all = append(all, p)
	}
	return all
}

func (p *part) useDir(dir string) {
	if dir != "" {
		p.Args = append(p.Args, "--dir", dir)
	}
}

// combined returns the benchmark's share of the suite's report. The long benchmarks repeat each
// other's target IDs, so their targets and notes start with the benchmark's name.
func (p *part) combined() *report.Report {
	if !p.long {
		return &p.Report
	}
	named := p.Report
	named.Targets = slices.Clone(named.Targets)
	for i, t := range named.Targets {
		named.Targets[i].ID = p.Name + ": " + t.ID
	}
	named.Notes = slices.Clone(named.Notes)
	for i, note := range named.Notes {
		named.Notes[i] = p.Name + ": " + note
	}
	return &named
}

// Run runs the suite. A benchmark that cannot run becomes a failed check, and the rest continue.
func (o *Options) Run(ctx context.Context, r *runner.Runner) error {
	if o.Report != "" { // fail early if the directory cannot be created
		if err := os.MkdirAll(o.Report, 0o755); err != nil {
			return fmt.Errorf("--report: %w", err)
		}
	}
	all := o.chosen(r.Config.Dir)
	began := time.Now()
	for i := range all {
		p := &all[i]
		r.Logf("%d of %d: %s", i+1, len(all), p.Command())
		o.measure(ctx, r, p)
		if ctx.Err() != nil {
			return ctx.Err()
		}
		r.Add(p.Name, p.combined())
		if o.Report == "" {
			continue
		}
		// Write the page after each benchmark, so that an interrupted run keeps its results.
		done := page{Began: began.UTC(), Flags: o.flags(), All: r.Report,
			Parts: all[:i+1], Planned: len(all)}
		if err := writePage(o.Report, done); err != nil {
			return err
		}
	}
	return nil
}

// measure runs one benchmark, and compares it with the baseline if there is one.
func (o *Options) measure(ctx context.Context, r *runner.Runner, p *part) {
	if err := p.run(ctx, r.Config.Program, r.Config.Shell, &r.Config); err != nil {
		p.Report = *report.New(p.Name)
		p.Report.Check("it ran", false, "%v", err)
	}
	if p.baseline == nil || ctx.Err() != nil {
		return
	}
	r.Logf("the same with the baseline")
	// An older release does not isolate itself.
	err := p.baseline.run(ctx, o.Baseline, os.Environ(), &r.Config)
	compare(p.Name, &p.Report, &p.baseline.Report)
	if err != nil {
		p.Report.Check("the baseline ran", false, "%v", err)
	} else if !p.baseline.Report.OK {
		p.Report.Note("the baseline failed a check in %s", p.Name)
	}
}

// flags returns the flags that select the same benchmarks again.
func (o *Options) flags() string {
	switch {
	case o.Full:
		return "--full --nakama PATH"
	case len(o.Only) > 0:
		return "--only " + strings.Join(o.Only, ",")
	}
	return ""
}

// Command returns the command line that runs only this benchmark.
func (p *part) Command() string { return "throng bench " + strings.Join(p.Args, " ") }

func (p *part) run(ctx context.Context, program string, env []string, c *runner.Config) error {
	args := slices.Concat([]string{"bench"}, p.Args, []string{"-o", "json"})
	for _, variable := range c.Variables {
		args = append(args, "--env", variable)
	}
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Env = env
	var out bytes.Buffer
	last := lastLine{Writer: c.Progress}
	cmd.Stdout, cmd.Stderr = &out, &last
	process.Bind(cmd)
	// Interrupt the child, so that it stops its servers and removes their directories.
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.WaitDelay = 2 * process.StopWait
	err := cmd.Run() // a failed check also returns an error, but the report is still printed
	if wrong := json.Unmarshal(out.Bytes(), &p.Report); wrong != nil && err == nil {
		return fmt.Errorf("read the benchmark's report: %w", wrong)
	} else if wrong != nil {
		return fmt.Errorf("%w: %s", err, last.line)
	}
	return nil
}

type lastLine struct {
	io.Writer
	line string
}

func (l *lastLine) Write(b []byte) (int, error) {
	if text := bytes.TrimSpace(b); len(text) > 0 {
		l.line = string(text[bytes.LastIndexByte(text, '\n')+1:])
	}
	return l.Writer.Write(b)
}
