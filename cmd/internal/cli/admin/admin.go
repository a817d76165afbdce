// Package admin implements "throng admin", which manages a running cluster through the admin API of
// any one node.
package admin

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/admin/board"
	"github.com/thronggrid/throng/cmd/internal/cli/admin/damage"
	"github.com/thronggrid/throng/cmd/internal/cli/admin/exposed"
	"github.com/thronggrid/throng/cmd/internal/cli/admin/maintenance"
	"github.com/thronggrid/throng/cmd/internal/cli/admin/match"
	"github.com/thronggrid/throng/cmd/internal/cli/admin/period"
	"github.com/thronggrid/throng/cmd/internal/cli/admin/retention"
	"github.com/thronggrid/throng/cmd/internal/cli/admin/score"
	"github.com/thronggrid/throng/cmd/internal/cli/admin/staff"
	"github.com/thronggrid/throng/cmd/internal/cli/admin/storage"
	"github.com/thronggrid/throng/cmd/internal/cli/admin/support"
	"github.com/thronggrid/throng/cmd/internal/cli/admin/unsettled"
	"github.com/thronggrid/throng/cmd/internal/cli/admin/user"
	"github.com/thronggrid/throng/cmd/internal/cli/admin/wallet"
	"github.com/thronggrid/throng/cmd/internal/cli/admin/wipe"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin"
)

const help = `Inspect and manage a running node or cluster: its nodes, shards, players and
leaderboards. You can connect to any node. A single node is treated as a cluster
of one.

` + adminclient.Help

// gameHeading is also the heading of new features whose commands are all derived.
const gameHeading = "Manage the game and its data"

// New returns the admin command. The arguments are its commands for backups, which also exist
// directly below throng.
func New(backups ...*cobra.Command) *cobra.Command {
	group := cli.Group("admin", "Manage a running node or cluster", help)
	group.Example = `  throng admin status
  throng admin nodes --http-addr 10.0.0.2:7401 --admin-token-file keys/admin.token
  throng admin shards -o json`
	cli.AddCommands(group, "Inspect the cluster",
		newStatus(), newCheck(), newNodes(), newShards(), newHot(), newLocate(), newVerify())
	players := []*cobra.Command{user.New(), wallet.New()}
	cli.AddCommands(group, "Support players", slices.Concat(players, support.Commands())...)
	cli.AddCommands(group, gameHeading,
		board.New(), score.New(), newTournament(), match.New(), storage.New(), maintenance.New(),
		retention.New(), wipe.New())
	cli.AddCommands(group, "Control staff and backend access", staff.Commands()...)
	cli.AddCommands(group, "Remove and upgrade nodes",
		newNode(), newTransfer(), newForget(), newLevel(), newFinalise())
	cli.AddCommands(group, "Reshard a running cluster",
		newReshard(), newWatch(), newPause(), newResume(), newCancel())
	repairs := []*cobra.Command{
		newCheckpoint(), damage.New(), unsettled.New(), period.New(), newRecover(),
		newRepairTime()}
	cli.AddCommands(group, "Back up and recover", slices.Concat(backups, repairs)...)
	exposed.AddCommands(group, gameHeading, admin.Routes)
	return group
}

// newTournament returns the tournament command, whose subcommands are all derived.
func newTournament() *cobra.Command {
	return cli.Group("tournament", "Edit a tournament's title, description or end",
		"Edit a tournament. Its scores are in a leaderboard with the same id: see\n"+
			"'throng admin board' and 'throng admin score'.")
}

// requestTimeout is the timeout for requests that make the node query its peers.
const requestTimeout = 10 * time.Second

// view is a command that fetches the cluster's status and prints part of it.
type view struct {
	use, short, long string
	json             func(*admin.Cluster) any
	table            func(io.Writer, *admin.Cluster) error
	// returns an error that sets the exit code; may be nil
	check func(*admin.Cluster) error
	// whether to request state digests from all replicas and wait for them
	digests bool
}

func (v *view) command() *cobra.Command {
	var t adminclient.Command
	cmd := &cobra.Command{Use: v.use, Short: v.short, Long: v.long, Args: cli.NoArgs,
		Example: fmt.Sprintf("  throng admin %s\n  throng admin %[1]s -o json", v.use)}
	t.Join(cmd, func(cmd *cobra.Command, _ []string) error {
		c, err := fetchCluster(cmd.Context(), &t.Client, v.digests)
		if err != nil {
			return err
		}
		err = t.Print(cmd, v.json(c), func(w io.Writer) error { return v.table(w, c) })
		if err == nil && v.check != nil {
			err = v.check(c)
		}
		return err
	})
	return cmd
}

const (
	// electionWait is how long a command waits for a Raft group to elect a leader before reporting
	// it as leaderless. Leadership transfers are routine and must not trigger alerts.
	electionWait  = 3 * time.Second
	electionPause = 200 * time.Millisecond
)

// sleep waits for d. It returns false early if ctx is done.
func sleep(ctx context.Context, d time.Duration) bool {
	return clock.Wait(clock.Real(), d, ctx.Done())
}

// fetchCluster fetches the cluster's status, optionally with new digests of all replicas' states.
func fetchCluster(
	ctx context.Context, t *adminclient.Client, withDigests bool,
) (*admin.Cluster, error) {
	if withDigests {
		return digests(ctx, t)
	}
	return fetchStatus(ctx, t)
}

// fetchStatus fetches the cluster's status, retrying for up to electionWait while a Raft group has
// no leader.
func fetchStatus(ctx context.Context, t *adminclient.Client) (*admin.Cluster, error) {
	for until := time.Now().Add(electionWait); ; {
		c, err := fetchStatusOnce(ctx, t, http.MethodGet)
		lacks := func(s *admin.ClusterShard) bool { return s.Leader == 0 }
		if err != nil || !slices.ContainsFunc(c.Groups(), lacks) || time.Now().After(until) {
			return c, err
		}
		if !sleep(ctx, electionPause) {
			return c, nil
		}
	}
}

// fetchStatusOnce fetches the cluster's status without retrying. If the method is POST, the request
// also makes the replicas start computing digests of their state.
func fetchStatusOnce(
	ctx context.Context, t *adminclient.Client, method string,
) (*admin.Cluster, error) {
	return fetch[admin.Cluster](ctx, t, method, "/admin/cluster", "the cluster")
}

// fetch sends an admin request and decodes the JSON response. The last argument describes the
// response in error messages.
func fetch[T any](
	ctx context.Context, t *adminclient.Client, method, path, what string,
) (*T, error) {
	return fetchWithin[T](ctx, requestTimeout, t, method, path, what)
}

func fetchWithin[T any](
	ctx context.Context, timeout time.Duration, t *adminclient.Client, method, path, what string,
) (*T, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	said, err := t.AdminRequest(ctx, method, path)
	if fault.CodeOf(err) == fault.InvalidArgument {
		return nil, exit.AsUsage(err) // a bad argument is the user's command-line mistake
	}
	if err != nil {
		return nil, err
	}
	defer said.Close()
	out := new(T)
	if err := json.NewDecoder(said).Decode(out); err != nil {
		return nil, fmt.Errorf("decode the node's response about %s: %w", what, err)
	}
	return out, nil
}

// post sends the node a POST request for path, and prints the done argument on success. The see
// argument names a command with which the user can check the outcome if the node does not reply.
func post(cmd *cobra.Command, t *adminclient.Client, path, see, done string) error {
	if err := t.Find(); err != nil {
		return err
	}
	if err := t.Do(cmd.Context(), path, see); err != nil {
		return err
	}
	_, err := fmt.Fprintln(cmd.OutOrStdout(), done)
	return err
}

func newStatus() *cobra.Command {
	v := view{use: "status", short: "Show cluster health and problems",
		long: `Show a summary of the cluster's health, with any problems and how to fix them.

Exit codes:
  0  healthy: in a cluster with replicas, it is safe to stop one node
  1  the node could not be queried
  3  degraded: all slots are served, but a node, a link, a clock, a disk, a key
     or the database needs attention
  4  critical: part of the data is unavailable`,
		json: func(c *admin.Cluster) any {
			short := *c
			short.Nodes, short.Shards, short.Meta = nil, nil, nil
			return &short
		},
		table: printStatus, check: checkStatus}
	return v.command()
}

// checkStatus returns an error with the exit code for the cluster's status, or nil if it is
// healthy.
func checkStatus(c *admin.Cluster) error {
	if c.Status == admin.StatusOK {
		return nil
	}
	code := exit.Degraded
	if c.Status == admin.StatusCritical {
		code = exit.Critical
	}
	return exit.WithCode(fmt.Errorf("the cluster is %s", c.Status), code)
}

func newNodes() *cobra.Command {
	v := view{use: "nodes", short: "List the nodes of a cluster",
		long: `List the cluster's nodes with their addresses, supported feature levels,
replicas and sessions. "seen" is the time since the node was last heard from.

States:
  live     running
  joining  has been assigned a number, but has not started yet
  left     shut down cleanly; its replicas are kept for a while
  dead     unresponsive for dead_after; its replicas are rebuilt on other nodes

A dead node stays listed in case it returns. Remove it with 'throng admin
forget'.`,
		json: func(c *admin.Cluster) any {
			return struct {
				Nodes []admin.ClusterNode `json:"nodes"`
			}{c.Nodes}
		},
		table: printNodes}
	return v.command()
}

func newShards() *cobra.Command {
	v := view{use: "shards", short: "List the shards of a cluster and their replicas",
		long: `List the shards and the meta group, each with its leader, Raft term, last
applied log index and replicas. A replica is marked if it is a learner (not yet
voting), is lagging or is unreachable.

With --digests, all replicas of a shard compute a digest of their state at the
same log index. They keep serving meanwhile, and it takes about as long as a
snapshot. The exit code is 4 if the digests differ.`,
		json: func(c *admin.Cluster) any {
			return struct {
				Shards []admin.ClusterShard `json:"shards"`
				Meta   *admin.ClusterShard  `json:"meta"`
			}{c.Shards, c.Meta}
		},
	}
	v.table = func(w io.Writer, c *admin.Cluster) error { return printShards(w, c, v.digests) }
	v.check = func(c *admin.Cluster) error {
		if v.digests {
			return checkDigests(c)
		}
		return nil
	}
	cmd := v.command()
	cmd.Example += "\n  throng admin shards --digests"
	cmd.Flags().BoolVar(&v.digests, "digests", false, "compare the states of the replicas")
	return cmd
}
