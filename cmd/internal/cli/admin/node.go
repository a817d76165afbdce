package admin

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/shard"
)

const (
	nodeHelp = `Drain, undrain or remove a node. To take node 3 out of a cluster:

  1. Run 'throng admin node drain 3 --wait'. Its replicas move to other nodes.
  2. Stop the node. Its players reconnect to other nodes.
  3. Run 'throng admin node remove 3'.`

	removeHelp = `Remove a node from the cluster's node list. The node must be stopped or dead and
have no replicas, so drain it first. Its data directory cannot be used
afterwards.`

	transferHelp = `Make a node the leader of a shard. The node must have a replica of the shard.
Leaders are balanced automatically, so a node that leads many more shards than
the others may lose some again.`
)

// newNode returns the "admin node" command group.
func newNode() *cobra.Command {
	group := cli.Group("node", "Drain, undrain or remove a node", nodeHelp)
	group.Example = "  throng admin node drain 3 --wait\n  throng admin node remove 3"
	group.AddCommand(
		newDrain(),
		nodeCommand("undrain NODE", "Allow replicas on a drained node again",
			"Allow replicas to be placed on a drained node again.",
			"/admin/drain?undo=1&node=%d", "node %d may have replicas again"),
		nodeCommand("remove NODE", "Remove a drained and stopped node",
			removeHelp, "/admin/forget?node=%d", "node %d is not part of the cluster any more"))
	return group
}

// nodeCommand returns a command that takes a node number, sends a POST request and prints a
// confirmation. The last two arguments are the URL path and the confirmation. Both are format
// strings into which the node number is inserted.
func nodeCommand(use, short, long, path, done string) *cobra.Command {
	var t adminclient.Client
	return nodeCommandWith(&t, use, short, long, path, done)
}

// nodeCommandWith builds the same command as nodeCommand, but sends the request through the admin
// client t.
func nodeCommandWith(t *adminclient.Client, use, short, long, path, done string) *cobra.Command {
	verb, _, _ := strings.Cut(use, " ")
	cmd := &cobra.Command{
		Use: use, Short: short, Long: long + "\n\n" + adminclient.Help,
		Args:    cli.Args(1, "want one node number from 'throng admin nodes'"),
		Example: fmt.Sprintf("  throng admin node %s 3", verb),
		RunE: func(cmd *cobra.Command, args []string) error {
			node, err := parseNode(args[0])
			if err != nil {
				return err
			}
			return post(cmd, t, fmt.Sprintf(path, node), "throng admin nodes",
				fmt.Sprintf(done, node))
		},
	}
	t.AddFlags(cmd.Flags())
	cmd.ValidArgsFunction = completer(t, nodeChoices)
	return cmd
}

func parseNode(text string) (uint32, error) {
	node, err := strconv.ParseUint(text, 10, 16)
	if err != nil || node == 0 {
		return 0, exit.Usagef("%s is not a node number: see 'throng admin nodes'",
			cli.Quote(text))
	}
	return uint32(node), nil
}

func newTransfer() *cobra.Command {
	var t adminclient.Client
	cmd := &cobra.Command{
		Use: "transfer-leader SHARD NODE", Short: "Make a node the leader of a shard",
		Long:    transferHelp + "\n\n" + adminclient.Help,
		Example: "  throng admin transfer-leader 0 2",
		Args:    cli.Args(2, "want a shard number and a node number"),
		RunE: func(cmd *cobra.Command, args []string) error {
			number, err := strconv.ParseUint(args[0], 10, 16)
			if err != nil || number >= shard.ShardsMax {
				return exit.Usagef("%s is not a shard number: see 'throng admin shards'",
					cli.Quote(args[0]))
			}
			node, err := parseNode(args[1])
			if err != nil {
				return err
			}
			return post(cmd, &t, fmt.Sprintf("/admin/transfer?shard=%d&node=%d", number, node),
				"throng admin shards", fmt.Sprintf("node %d leads shard %d", node, number))
		},
	}
	t.AddFlags(cmd.Flags())
	cmd.ValidArgsFunction = completer(&t, shardChoices, nodeChoices)
	return cmd
}

const forgetHelp = `Remove a dead or stopped node from the cluster's node list. This is the
same as 'throng admin node remove'. NODE is the number shown by 'throng
admin nodes'.

A lost node stays listed as dead in case it returns, and its replacement gets a
new number. The list holds at most 1,024 nodes, including dead ones.

The command fails if the node is running or a shard still depends on its
replica. A removed node cannot rejoin until its data directory is emptied.`

func newForget() *cobra.Command {
	cmd := nodeCommand("forget NODE", "Remove a permanently lost node", forgetHelp,
		"/admin/forget?node=%d", "node %d is forgotten")
	cmd.Example = "  throng admin nodes\n  throng admin forget 4"
	return cmd
}
