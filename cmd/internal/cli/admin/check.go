package admin

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/netio/admin"
)

const checkHelp = `Check that every slot is served, and that all replicas are present, up to
date and identical. This command is intended for monitoring systems and
scripts.

Comparing replicas does not interrupt service, but takes about as long as a
snapshot. Use --digests=false for a check that runs every minute.

The exit codes are the same as for 'throng admin status'. With --format nagios
they are 0 OK, 1 WARNING, 2 CRITICAL and 3 UNKNOWN.`

// checkResult is the result of one health check in "throng admin check". The JSON names are stable.
type checkResult struct {
	Check  string       `json:"check"`
	Status admin.Status `json:"status"`
	Value  uint64       `json:"value"`
	Want   uint64       `json:"want"`
	Text   string       `json:"text"`
}

// verdict is the overall result of "throng admin check".
type verdict struct {
	Status admin.Status  `json:"status"`
	Checks []checkResult `json:"checks"`

	covered []string // the kinds of problems that Checks reflects
}

// verdictOf evaluates all health checks against the cluster's status. It compares the replicas'
// state digests only if the digests argument is true.
func verdictOf(c *admin.Cluster, digests bool) *verdict {
	v, n := &verdict{Status: c.Status}, &c.Counts
	var lag, differ uint64
	for _, s := range c.Groups() {
		for _, r := range s.Replicas {
			lag = max(lag, r.Lag)
		}
		if s.Differ() {
			differ++
		}
	}
	v.add(c, "slots", uint64(n.Served), uint64(n.Slots),
		fmt.Sprintf("%d of %d are served", n.Served, n.Slots), "leaders", "meta")
	var there strings.Builder
	fmt.Fprintf(&there, "%d of %d are present", n.Present, n.Wanted)
	for _, p := range c.Problems {
		if p.Check == "copies" {
			there.WriteString("; " + p.Text)
		}
	}
	v.add(c, "replicas", uint64(n.Present), uint64(n.Wanted), there.String(),
		"replicas", "nodes", "copies")
	v.add(c, "lag", lag, 0, fmt.Sprintf("at most %d entries", lag), "lag")
	if digests {
		v.add(c, "digests", differ, 0, fmt.Sprintf("%d shards have mismatched replicas",
			differ), "digests")
	}
	full := uint64(0)
	for i := range c.Nodes {
		if c.Nodes[i].DiskFull || c.Nodes[i].MemoryFull {
			full++
		}
	}
	v.add(c, "room", full, 0, fmt.Sprintf("%d nodes reject new data", full), "disk", "memory")
	if slices.ContainsFunc(c.Problems, func(p admin.Problem) bool { return p.Check == "keys" }) {
		v.add(c, "keys", 1, 0, "they differ between nodes: see 'throng admin status'", "keys")
	}
	if c.DatabaseAnswers != nil {
		answers := uint64(0)
		if len(c.WithoutDatabase()) == 0 {
			answers = 1
		}
		v.add(c, "database", answers, 1, "it "+databaseText(c), "database")
	}
	for _, p := range c.Problems {
		if p.Check != "shards" && !slices.Contains(v.covered, p.Check) {
			v.add(c, p.Check, 1, 0, p.Text, p.Check)
		}
	}
	return v
}

// add appends the result of one health check to the verdict. The check gets the status of the
// cluster's most severe problem among the given kinds, or OK if there is no such problem.
func (v *verdict) add(
	c *admin.Cluster, name string, value, want uint64, text string, kinds ...string,
) {
	status := admin.StatusOK
	v.covered = append(v.covered, kinds...)
	for _, p := range c.Problems { // sorted by severity, worst first
		if slices.Contains(kinds, p.Check) {
			status = p.Status
			break
		}
	}
	v.Checks = append(v.Checks, checkResult{name, status, value, want, text})
}

func newCheck() *cobra.Command {
	var t adminclient.Client
	var format string
	var withDigests bool
	cmd := &cobra.Command{
		Use: "check", Short: "Check a cluster from a monitoring system or script",
		Long: checkHelp + "\n\n" + adminclient.Help, Args: cli.NoArgs,
		Example: "  throng admin check\n  throng admin check --format nagios --digests=false",
		RunE: func(cmd *cobra.Command, _ []string) error {
			write := map[string]func(*verdict, io.Writer) error{"table": (*verdict).table,
				"json": (*verdict).json, "nagios": (*verdict).nagios,
				"prometheus": (*verdict).prometheus}[format]
			if write == nil {
				return exit.Usagef("--format %q: want table, json, nagios or prometheus", format)
			}
			v, err := examine(cmd.Context(), &t, withDigests)
			if format == "nagios" {
				return nagiosError(v, err, cmd.OutOrStdout())
			}
			if err == nil {
				err = write(v, cmd.OutOrStdout())
			}
			if err != nil {
				return err
			}
			return checkStatus(&admin.Cluster{Status: v.Status})
		},
	}
	// Report usage errors to Nagios as UNKNOWN. Our usual exit code 2 would mean CRITICAL.
	cmd.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		err = cmd.Parent().FlagErrorFunc()(cmd, err)
		if format == "nagios" {
			return nagiosError(nil, err, cmd.OutOrStdout())
		}
		return err
	})
	t.AddFlags(cmd.Flags())
	cmd.Flags().StringVar(&format, "format", "table",
		"output `format`: table, json, nagios or prometheus")
	completeFlags(cmd, cobra.FixedCompletions([]cobra.Completion{"table", "json", "nagios",
		"prometheus"}, cobra.ShellCompDirectiveNoFileComp), "format")
	cmd.Flags().BoolVar(&withDigests, "digests", true, "compare the states of the replicas")
	return cmd
}

func examine(ctx context.Context, t *adminclient.Client, withDigests bool) (*verdict, error) {
	if err := t.Find(); err != nil {
		return nil, err
	}
	c, err := fetchCluster(ctx, t, withDigests)
	if errors.Is(err, errDamaged) { // the status reports the damage
		withDigests = false
		c, err = fetchStatus(ctx, t)
	}
	if err != nil {
		return nil, err
	}
	return verdictOf(c, withDigests), nil
}
