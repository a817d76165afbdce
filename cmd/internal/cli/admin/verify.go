package admin

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/netio/admin"
)

const verifyHelp = `Compare the replicas of every shard, slot by slot, without interrupting
service. Each replica computes digests of its state at the same log index,
which takes about as long as a snapshot.

Replicas on unreachable nodes are skipped and listed, and the exit code is 1.

If a slot differs, the exit code is 4. This indicates a bug or faulty memory.
Take a backup and find the node whose digest differs from the others. Then rejoin
that node to the cluster, starting from an empty data directory.`

func newVerify() *cobra.Command {
	var t adminclient.Command
	cmd := &cobra.Command{
		Use: "verify", Short: "Compare all replicas, slot by slot",
		Long: verifyHelp, Args: cli.NoArgs,
		Example: "  throng admin verify\n  throng admin verify -o json",
	}
	t.Join(cmd, func(cmd *cobra.Command, _ []string) error {
		all, err := verify(cmd, &t.Client)
		if err != nil {
			return err
		}
		said := struct {
			Shards []*admin.Verified `json:"shards"`
		}{all}
		err = t.Print(cmd, said, func(w io.Writer) error { return printVerified(w, all) })
		return errors.Join(err, outcome(all))
	})
	return cmd
}

func verify(cmd *cobra.Command, t *adminclient.Client) (all []*admin.Verified, err error) {
	c, err := digests(cmd.Context(), t)
	if err != nil {
		return nil, err
	}
	for i := range c.Shards {
		v, err := verifyShard(cmd.Context(), t, &c.Shards[i])
		if err != nil {
			return nil, err
		}
		all = append(all, v)
	}
	return all, nil
}

// verifyShard compares a shard's reachable replicas. It retries briefly if the result omits some of
// them. That can happen if a concurrent digest request has not reached all replicas, or if the
// queried node does not know about a new replica yet.
func verifyShard(
	ctx context.Context, t *adminclient.Client, s *admin.ClusterShard,
) (*admin.Verified, error) {
	there := 0
	for _, r := range s.Replicas {
		if r.Answers && s.Leader != 0 {
			there++
		}
	}
	for until := time.Now().Add(digestsRetry); ; {
		v, err := fetch[admin.Verified](ctx, t, http.MethodGet,
			fmt.Sprintf("/admin/verify?shard=%d", s.Shard), "the slots")
		// A shard without a leader cannot compute new digests, so the reported ones are stale.
		if err == nil && s.Leader == 0 && len(v.Missing) == 0 {
			return nil, fmt.Errorf("shard %d has no leader, so its replicas were not compared; "+
				"see 'throng admin status'", s.Shard)
		}
		if err != nil || v.Replicas >= there || time.Now().After(until) {
			return v, err
		}
		if !sleep(ctx, digestsPause) {
			return nil, context.Cause(ctx)
		}
	}
}

// outcome returns the error that sets the exit code of "admin verify". It returns nil only if all
// replicas were compared and no slot differs.
func outcome(all []*admin.Verified) error {
	var differ int
	var missing []string
	for _, v := range all {
		differ += len(v.Differ)
		for _, node := range v.Missing {
			missing = append(missing, fmt.Sprintf("shard %d on node %d", v.Shard, node))
		}
	}
	switch {
	case differ > 0:
		return exit.WithCode(fmt.Errorf("%d slots differ", differ), exit.Critical)
	case len(missing) > 0:
		return fmt.Errorf("not all replicas were compared; unreachable: %s; see "+
			"'throng admin status'",
			strings.Join(missing, ", "))
	}
	return nil
}

func printVerified(w io.Writer, all []*admin.Verified) error {
	t := cli.NewTable(w)
	fmt.Fprintln(t, "shard\tentry\treplicas\tslots written to\tslots that differ")
	for _, v := range all {
		fmt.Fprintf(t, "%d\t%d\t%d\t%d\t%d\n", v.Shard, v.Entry, v.Replicas, v.Written,
			len(v.Differ))
	}
	err := t.Flush()
	for _, v := range all {
		for _, d := range v.Differ {
			fmt.Fprintf(w, "slot %d of shard %d differs:", d.Slot, v.Shard)
			for _, node := range slices.Sorted(maps.Keys(d.Digests)) {
				fmt.Fprintf(w, " node %d has %s", node, cli.Dash(d.Digests[node]))
			}
			fmt.Fprintln(w)
		}
	}
	if err == nil && outcome(all) == nil {
		_, err = fmt.Fprintln(w, "all replicas are identical")
	}
	return err
}
