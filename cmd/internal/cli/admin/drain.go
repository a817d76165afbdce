package admin

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/netio/admin"
)

const drainHelp = `Move a node's replicas to other nodes without interrupting service, and stop
placing new replicas on it. The command fails if there are too few other nodes,
or if the replicas do not fit on their disks.

With --wait, the command exits when the node has no replicas left and can be
stopped. Ctrl-C does not cancel the drain; 'throng admin nodes' shows how many
replicas remain.`

func newDrain() *cobra.Command {
	var t adminclient.Client
	var wait bool
	cmd := nodeCommandWith(&t, "drain NODE", "Move a node's replicas to other nodes", drainHelp,
		"/admin/drain?node=%d", "moving the replicas of node %d to other nodes")
	cmd.Example += "\n  throng admin node drain 3 --wait"
	cmd.Flags().BoolVar(&wait, "wait", false, "wait until the node has no replicas left")
	begin := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := begin(cmd, args); err != nil || !wait {
			return err
		}
		node, err := parseNode(args[0])
		if err != nil {
			return err
		}
		return waitForDrain(cmd, &t, node)
	}
	return cmd
}

// confirmPolls is how many more times a drained node is polled after it first shows no replicas.
// The delay is needed because the cluster learns of removed replicas only from the leaders' next
// heartbeats.
const confirmPolls = 3

// waitForDrain waits until the node has no replicas, printing the remaining count when it changes.
func waitForDrain(cmd *cobra.Command, t *adminclient.Client, node uint32) error {
	drained := false // the status has shown the drain
	for last, calm := -1, 0; ; {
		c, err := fetchStatus(cmd.Context(), t)
		if err != nil {
			return err
		}
		at := slices.IndexFunc(c.Nodes, func(n admin.ClusterNode) bool { return n.Node == node })
		if at < 0 {
			return fmt.Errorf("node %d is no longer in the cluster", node)
		}
		if drained && !c.Nodes[at].Drains {
			return fmt.Errorf("the drain of node %d was cancelled", node)
		}
		drained = c.Nodes[at].Drains
		left := c.Nodes[at].Replicas
		switch {
		case left == 0 && calm < confirmPolls:
			calm++
		case left == 0:
			_, err := fmt.Fprintf(cmd.OutOrStdout(),
				"node %d holds no replica, and may be stopped\n", node)
			return err
		case left != last:
			fmt.Fprintf(cmd.ErrOrStderr(), "%d replicas are left\n", left)
		}
		last = left
		if !sleep(cmd.Context(), watchEvery) {
			return nil
		}
	}
}
