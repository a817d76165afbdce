package bench

import (
	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/bench/faults/aged"
)

const agedAccountsMax = 100_000_000

const agedHelp = `Generate a game that is two years old, with daily leaderboards, guests who never
returned and old direct chats. Each account has ten records in past periods.

Three nodes with default flags then serve it while clients write and play. The
benchmark adds a node, adds a shard, replaces a lost disk, restarts a node and
writes a checkpoint. Finally it wipes all nodes and restores the checkpoint.

It reports each step's time, peak memory and size on disk. After each step, all
acknowledged writes and samples of the history must be intact. Needs Linux and
PostgreSQL.`

func newAged() *cobra.Command {
	o := aged.Defaults()
	c := newCommand("aged", o.Run, "Grow, repair, restart and restore a two-year-old game",
		agedHelp, "", "--accounts 2000000 -o json")
	c.intFlag(&o.Accounts, "accounts", 1, agedAccountsMax, "`number` of accounts")
	c.writeRateFlag(&o.Rate)
	return c.Command
}

// agedFlag adds --aged, which gives another benchmark the game of bench aged.
func (c *command) agedFlag(p *int) {
	c.intFlag(p, "aged", 0, agedAccountsMax,
		"add the game of 'throng bench aged' with this many `accounts`; needs PostgreSQL")
}
