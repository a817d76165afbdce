package admin

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/netio/admin"
)

const recoverHelp = `Recover a cluster in which some shards have permanently lost a majority of
their replicas. This can lose acknowledged writes.

First restart every lost node that you can. Once a majority is back, the cluster
recovers by itself without losing data.

Without --force, the command only shows what the surviving nodes have and what
would be lost. With --force it asks for confirmation, then continues each shard
from its best surviving replica, which is copied to other nodes as they become
available. The lost nodes cannot rejoin until their data directories are
emptied.

Connect to any surviving node. All survivors must be able to reach each other.
It is safe to interrupt the command and run it again.`

// recoverFlags holds the flags of "throng admin recover".
type recoverFlags struct {
	adminclient.Command
	force, yes bool
}

func newRecover() *cobra.Command {
	var o recoverFlags
	cmd := &cobra.Command{
		Use: "recover", Short: "Recover a cluster that has lost most of its nodes",
		Long: recoverHelp, Args: cli.NoArgs,
		Example: "  throng admin recover\n  throng admin recover --force",
		PreRunE: func(*cobra.Command, []string) error {
			if o.yes && !o.force {
				return exit.Usagef("--yes requires --force; omit both to only show the plan")
			}
			return nil
		},
	}
	o.Join(cmd, func(cmd *cobra.Command, _ []string) error { return o.run(cmd) })
	cmd.Flags().BoolVar(&o.force, "force", false, "perform the recovery, after confirmation")
	cmd.Flags().BoolVar(&o.yes, "yes", false, "with --force: skip the confirmation prompt")
	return cmd
}

func (o *recoverFlags) run(cmd *cobra.Command) error {
	l, err := o.loss(cmd.Context())
	if err != nil {
		return err
	}
	err = o.Print(cmd, l, func(w io.Writer) error { return printLoss(w, l) })
	switch {
	case err != nil:
		return err
	case l.Refusal != "" && o.force:
		return errors.New(l.Refusal)
	case l.Refusal != "" || !o.force:
		return nil
	case !o.yes:
		err := cli.Confirm(cmd, "\nAccept this data loss and continue with the surviving nodes?")
		if err != nil {
			return err
		}
	}
	err = o.Do(cmd.Context(), "/admin/recover?plan="+url.QueryEscape(l.Plan),
		"throng admin recover")
	if err != nil {
		return err
	}
	return o.await(cmd.Context(), cmd.ErrOrStderr(), l.Recoveries)
}

// loss fetches the recovery plan, which lists the lost nodes and shards.
func (o *recoverFlags) loss(ctx context.Context) (*admin.Loss, error) {
	return fetch[admin.Loss](ctx, &o.Client, http.MethodGet, "/admin/recover",
		"the recovery plan")
}

// The timeout and the polling interval for the surviving nodes to become ready.
const (
	recoverWait  = 2 * time.Minute
	recoverEvery = 200 * time.Millisecond
)

// await waits until the node is ready again. It ignores request errors, because the node restarts
// during a recovery.
func (o *recoverFlags) await(ctx context.Context, say io.Writer, before int) error {
	fmt.Fprintln(say, "recovery started; the surviving nodes are restarting")
	ctx, cancel := context.WithTimeout(ctx, recoverWait)
	defer cancel()
	for {
		l, err := o.loss(ctx)
		if err == nil && l.Recoveries > before && !l.Pending {
			if l.Refusal == "" {
				return errors.New("the recovery found more lost shards: run this again")
			}
			a, err := o.Request(ctx, http.MethodGet, "/readyz", "")
			if err == nil {
				a.Body.Close()
				if a.StatusCode == http.StatusOK {
					fmt.Fprintln(say, "done: the cluster is serving again; now add new nodes")
					return nil
				}
			}
		}
		if !sleep(ctx, recoverEvery) {
			return errors.New("the recovery started, but the node is not ready yet: check its " +
				"log; if another node was lost meanwhile, run this again")
		}
	}
}

func printLoss(w io.Writer, l *admin.Loss) error {
	fmt.Fprintf(w, "asked node %d; surviving: %s\n", l.Asked, nodeNumbers(l.Survivors))
	if l.Pending {
		fmt.Fprintln(w, "an earlier recovery is still waiting for some of its surviving nodes")
	}
	if len(l.Lost) > 0 {
		t := cli.NewTable(w)
		fmt.Fprintln(t, "\nlost node\tpeers\tlast seen")
		for _, n := range l.Lost {
			silent := time.Duration(n.Silent * float64(time.Second)).Round(time.Second)
			fmt.Fprintf(t, "%d\t%s\t%v ago\n", n.Node, cli.Dash(n.Peer), silent)
		}
		if err := t.Flush(); err != nil {
			return err
		}
	}
	if len(l.Groups) > 0 {
		t := cli.NewTable(w)
		fmt.Fprintln(t, "\nshard without a majority\treplicas\trecovers from\tnewest write")
		for i := range l.Groups {
			fmt.Fprintln(t, lostCells(&l.Groups[i]))
		}
		if err := t.Flush(); err != nil {
			return err
		}
	}
	if l.Refusal != "" {
		_, err := fmt.Fprintf(w, "\ncannot force a recovery: %s\n", l.Refusal)
		return err
	}
	if l.Unsure {
		fmt.Fprintln(w, "\nthe node restarted after the loss and does not know which shards "+
			"exist:\nmore may be completely lost, which a second run will show")
	}
	_, err := fmt.Fprint(w, `
A forced recovery
- discards writes that the lost nodes acknowledged after the times shown above;
- rejects the lost nodes until their data directories are emptied.
If a lost node can be restarted, do that instead. If it is running but
partitioned, fix the network or stop it: writes that it acknowledges from now on
are also lost.
`)
	return err
}

// lostCells formats the table row for a Raft group that has lost its majority.
func lostCells(g *admin.LostGroup) string {
	if g.Index == 0 {
		return fmt.Sprintf("%s\t%s\tnode %d, empty\tnone: ALL ITS DATA IS LOST",
			g.Group, commas(g.Voters), g.From)
	}
	newest := "before its snapshot"
	if g.Newest != nil {
		newest = g.Newest.Format(time.RFC3339)
	}
	return fmt.Sprintf("%s\t%s\tnode %d, entry %d\t%s", g.Group, commas(g.Voters),
		g.From, g.Index, newest)
}

// nodeNumbers formats node numbers as "node 1" or "nodes 1, 2".
func nodeNumbers(all []uint32) string {
	if len(all) == 1 {
		return "node " + commas(all)
	}
	return "nodes " + commas(all)
}

func commas(all []uint32) string {
	return strings.Trim(strings.ReplaceAll(fmt.Sprint(all), " ", ", "), "[]")
}
