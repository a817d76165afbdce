package nemesis

import (
	"context"
	"fmt"
	"maps"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/bench/mutant"
	"github.com/thronggrid/throng/bench/process"
)

const program = "github.com/thronggrid/throng/cmd/throng"

type bug struct {
	name  string   // its name in package mutant
	shown []string // the fault kinds that expose the bug
}

func bugs() map[string]bug {
	return map[string]bug{
		"ack-early":    {"ackearly", []string{cutOff}},
		staleStatus:    {"stalestatus", []string{"paused"}},
		forgetsEvicted: {"forgetevicted", []string{"killed"}},
		"keep-matched": {"keepmatched", []string{"killed"}},
		"lose-changes": {"losechanges", []string{addsShard, removesShard}},
		"idle-board":   {"idleboard", []string{cutOff}},
		idleMatch:      {"idlematch", []string{cutOff}},
		forgetsChannel: {"forgetchannel", []string{cutOff}},
		"settle-early": {"settleearly", []string{"paused"}},
		skipsChange:    {"skipchange", []string{databaseKilled, "paused"}},
		playsTwice:     {"playtwice", []string{cutOff}},

		broadcastsTwice: {"broadcasttwice", []string{"killed"}},
	}
}

// showing returns the fault kinds that expose the named bug, or all kinds if name is "".
func showing(name string, all []faultKind) []faultKind {
	if name == "" {
		return all
	}
	return slices.DeleteFunc(all, func(t faultKind) bool {
		return !slices.Contains(bugs()[name].shown, t.name)
	})
}

// deadAfterWith returns the servers' dead_after for a run with the named bug.
//
// A paused node loses pushes only once its peers have closed their connections, after four seconds.
// After half of dead_after, it also disconnects its followers, which hides the loss. Few pauses
// fall between the two, unless dead_after is more than twice the longest pause.
func deadAfterWith(bug string) time.Duration {
	if bug == staleStatus {
		return 2 * deadAfter
	}
	return deadAfter
}

// build compiles a server with a planted bug into dir, and returns its path. The compiler gets the
// environment env, or this process's if that is nil.
func build(ctx context.Context, dir, bug string, env []string) (string, error) {
	flags, err := mutant.BuildFlags(dir, bugs()[bug].name)
	if err != nil {
		return "", fmt.Errorf("build a server with bug %s: %w", bug, err)
	}
	path := filepath.Join(dir, "throng-"+bug)
	args := slices.Concat([]string{"build", "-o", path}, flags, []string{program})
	build := exec.CommandContext(ctx, "go", args...)
	process.Bind(build) // no compiler process may keep running after dir is removed
	build.Env = env
	build.Env = append(build.Environ(), "GOTMPDIR="+dir)
	out, err := build.CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("build a server with bug %s: %w: %s; "+
			"run this in Throng's source tree, with Go installed",
			bug, err, strings.TrimSpace(string(out)))
	}
	return path, nil
}

// targetLeader aims a fault at the node that leads the most shards, which exposes bugs soonest.
func (b *bench) targetLeader(ctx context.Context, h plannedFault) plannedFault {
	leaders, err := b.Cluster.Leaders(ctx)
	if err != nil {
		return h // leaders are unknown, so any node will do
	}
	leads := map[int]int{}
	for _, n := range leaders {
		if leads[n.Number()]++; leads[n.Number()] > leads[h.node] {
			h.node = n.Number()
		}
	}
	return h
}

// Bugs returns the valid values of Options.Break.
func Bugs() []string { return slices.Sorted(maps.Keys(bugs())) }
