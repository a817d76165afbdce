package admin

import (
	"fmt"
	"io"
	"net/http"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/admin/user"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/admin"
)

const locateHelp = `Show the slot, shard and nodes that hold a player, leaderboard or chat
room.

KIND is one of:
  user     a player, identified as for 'throng admin user'
  board    a leaderboard; for a striped board, its first stripe
  room     a chat room
  slot     a slot number, starting at 0`

// location is the output of "throng admin locate". The JSON names are stable.
type location struct {
	Kind     string   `json:"kind"`
	Key      string   `json:"key"`
	Slot     int      `json:"slot"`
	Shard    int      `json:"shard"`
	Leader   uint32   `json:"leader"` // 0 if no leader is reachable
	Replicas []uint32 `json:"replicas"`
}

func newLocate() *cobra.Command {
	var c adminclient.Command
	cmd := &cobra.Command{
		Use: "locate KIND KEY", Short: "Locate a player, a board or a room", Long: locateHelp,
		Example: "  throng admin locate user ann\n  throng admin locate board weekly -o json",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) != 2 || args[1] == "" {
				return exit.Usagef("want a kind and a key, such as: user ann")
			}
			return nil
		},
		ValidArgs: []string{"user", "board", "room", "slot"},
	}
	c.Join(cmd, func(cmd *cobra.Command, args []string) error {
		l := &location{Kind: args[0], Key: args[1]}
		slot, err := slotOf(cmd, c.Client, l.Kind, l.Key)
		if err != nil {
			return err
		}
		if err := l.find(cmd, &c.Client, slot); err != nil {
			return err
		}
		return c.Print(cmd, l, l.print)
	})
	return cmd
}

// slotOf returns the slot that holds the given user, board or room, or parses a slot number.
func slotOf(cmd *cobra.Command, c adminclient.Client, kind, key string) (grid.Slot, error) {
	switch kind {
	case "user":
		who, err := user.Find(cmd, c, key)
		if err != nil {
			return 0, err
		}
		return grid.SlotOf(who.User[:]), nil
	case "board":
		return grid.SlotOf(key), nil
	case "room":
		return grid.SlotOf(grid.AppendKey(nil, grid.StreamRoom, key)), nil
	case "slot":
		n, err := strconv.ParseUint(key, 10, 16)
		if err != nil || n >= grid.Slots {
			return 0, exit.Usagef("slot %s: want a number from 0 to %d", cli.Quote(key),
				grid.Slots-1)
		}
		return grid.Slot(n), nil
	}
	return 0, exit.Usagef("unknown kind %s: want user, board, room or slot", cli.Quote(kind))
}

// find fills in the shard, leader and replicas that serve slot.
func (l *location) find(cmd *cobra.Command, c *adminclient.Client, slot grid.Slot) error {
	all, err := fetch[admin.Cluster](cmd.Context(), c, http.MethodGet,
		fmt.Sprintf("/admin/cluster?slot=%d", slot), "the cluster")
	if err != nil {
		return err
	}
	if all.Place == nil {
		return fmt.Errorf("cannot locate slot %d: the node's reply does not name its shard", slot)
	}
	l.Slot, l.Shard, l.Replicas = int(slot), all.Place.Shard, []uint32{}
	for i := range all.Shards {
		if s := &all.Shards[i]; s.Shard == l.Shard {
			l.Leader = s.Leader
			for _, r := range s.Replicas {
				l.Replicas = append(l.Replicas, r.Node)
			}
		}
	}
	return nil
}

func (l *location) print(w io.Writer) error {
	t := cli.NewTable(w)
	if l.Kind != "slot" {
		fmt.Fprintf(t, "%s\t%s\n", l.Kind, cli.Cell(l.Key))
	}
	fmt.Fprintf(t, "slot\t%d\nshard\t%d\nleader\t%s\nreplicas\t%s\n", l.Slot, l.Shard,
		leaderCell(l.Leader), commas(l.Replicas))
	return t.Flush()
}
