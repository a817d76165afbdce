package playing

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/report"
	"github.com/thronggrid/throng/bench/runner"
)

// Options configures the benchmark.
type Options struct {
	Binary          bool   // players use the Go SDK on Throng's own protocol, except on Nakama
	Matches         string // the kinds of match: Mixed, Relayed or Authoritative
	SlowFunction    bool   // the overload includes calls of a slow script function
	Server          string // optional throng executable to measure instead of the running one
	Sessions        int    // players to measure; 0 searches for the capacity
	Seconds         int    // length of each measurement
	OverloadSeconds int    // length of the overload; 0 leaves it out
	Friends         int    // of each player, up to 100
	Nodes           int    // 0 means one, and also three if Nakama or Binary is set
	Nakama          string // optional executable to compare with
	Sockets         int    // sockets that one process may open
	ReportDir       string // optional directory for report.json and the profiles

	matchLength time.Duration
	pause       time.Duration // of a countdown, and of a player who reads or types
	callers     int           // of the slow function, during an overload
}

// The values of Options.Matches.
const (
	Mixed         = "mixed" // half of the players play each kind
	Relayed       = "relayed"
	Authoritative = "authoritative"
)

// Defaults returns the default options. The caller must set Sockets.
func Defaults() Options {
	return Options{Matches: Mixed, Seconds: 20, Friends: 10, matchLength: 3 * time.Minute,
		pause: time.Second, callers: callersPerCore * runtime.GOMAXPROCS(0)}
}

// Shorten makes a player's whole session last only a few seconds, for tests.
func (o *Options) Shorten() {
	o.matchLength = time.Second
	o.pause = 50 * time.Millisecond
	o.callers = 4
}

// relayedPlayers returns how many players of a population play relayed matches.
func (o *Options) relayedPlayers(players int) int {
	switch o.Matches {
	case Relayed:
		return players
	case Authoritative:
		return 0
	}
	return players / 2
}

// PlayersMax returns the largest population that the open file limit allows. A player needs one
// socket during a match, and two otherwise.
func (o *Options) PlayersMax() int {
	sockets := o.Sockets
	if o.SlowFunction {
		sockets = max(0, sockets-o.callers)
	}
	if o.OverloadSeconds > 0 {
		return sockets * 3 / 10 // the additional players may never get into a match
	}
	return sockets * 8 / 10
}

// trial is the part of a run that measures one server.
type trial struct {
	*runner.Runner
	*crowd
	name        string
	nodes       int          // 0 for Nakama and the bare relay
	peer        *report.Peer // nil for Throng
	processes   []*process.Process
	database    *pgx.Conn // nil for the bare relay
	databaseCPU process.Family
	emptyRSS    float64            // bytes, before the first player
	emptyRates  map[string]float64 // of a cluster's counters, before the first player
	function    *slowFunction      // nil unless the options ask for it
	result      *step              // the given population, or the result of the search
}

// Run runs the benchmark. It is a runner.Func.
func (o *Options) Run(ctx context.Context, r *runner.Runner) error {
	if runtime.GOOS != "linux" {
		return errors.New("the playing population needs Linux to read the database's CPU time")
	}
	if o.ReportDir != "" {
		err := os.MkdirAll(o.ReportDir, 0o755)
		if err != nil {
			return fmt.Errorf("--report: %w", err)
		}
	}
	err := o.runTrials(ctx, r)
	if err != nil {
		r.Check("the run finished", false, "%v", err)
	}
	return errors.Join(err, o.writeReport(r.Report))
}

// runTrials measures one server after the other, and compares each of Throng's with the baselines.
func (o *Options) runTrials(ctx context.Context, r *runner.Runner) error {
	byNodes := map[int]*step{}
	relays := map[int]*step{} // by population
	for _, t := range o.trials() {
		err := r.Sub(ctx, func(ctx context.Context, r *runner.Runner) error {
			t.Runner = r
			start := func(ctx context.Context) error { return t.start(ctx, o) }
			return runner.Steps(ctx,
				start, t.calibrate, t.findCapacity, t.saveProfiles, t.overload, t.verify)
		})
		if err != nil {
			return fmt.Errorf("%s: %w", t.name, err)
		}
		byNodes[t.nodes] = t.result
		if t.nodes == 0 {
			continue
		}
		players := t.result.players
		if relays[players] == nil {
			relays[players], err = o.measureRelay(ctx, r, players)
			if err != nil {
				return fmt.Errorf("%s: %w", relayName, err)
			}
		}
		t.compareWithRelay(relays[players])
		if single := byNodes[1]; single != nil && t.nodes > 1 {
			t.compareWithSingle(single)
		}
		if nakama := byNodes[0]; nakama != nil {
			t.compareWithNakama(nakama)
		}
	}
	return nil
}

// trials returns the servers to measure, with Nakama first.
func (o *Options) trials() (all []*trial) {
	if o.Nakama != "" {
		all = append(all, &trial{name: "Nakama"})
	}
	if o.Nodes <= 1 {
		all = append(all, &trial{name: "1 node", nodes: 1})
	}
	nodes := o.Nodes
	comparesCluster := o.Nakama != "" || o.Binary
	if nodes == 0 && comparesCluster {
		nodes = 3
	}
	if nodes > 1 {
		all = append(all, &trial{name: fmt.Sprintf("%d nodes", nodes), nodes: nodes})
	}
	return all
}

// verify ends the play, and checks the whole trial, including populations that were too large.
func (t *trial) verify(ctx context.Context) error {
	t.empty(ctx)
	all := t.tally(0, t.samples.Now()+time.Second)
	check := "both kinds of match were played"
	played := all.Of(relayed).Ended > 0 && all.Of(authoritative).Ended > 0
	if t.Matches != Mixed {
		check = t.Matches + " matches were played"
		played = all.Merged(matchData...).Ended > 0
	}
	t.Check(t.name+": "+check, played,
		"%d matches; in the whole run, %d deliveries lost and %s",
		len(t.matches), all.Merged(matchData...).Missing(), all.Errors)
	found, err := t.readBack(ctx)
	if err != nil {
		return err
	}
	t.Check(t.name+": no acknowledged write was lost", found.lost == 0,
		"%d saves, wallets or scores are behind, of %d players with %d acknowledged scripts",
		found.lost, len(t.accounts), found.finished)
	t.Check(t.name+": no refused script had an effect", found.surplus == 0,
		"%d saves, wallets or scores are ahead, after %d refusals and %d unknown outcomes",
		found.surplus, found.refused, found.unknown)
	return nil
}
