package bench

import (
	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/bench/perf/tables"
	"github.com/thronggrid/throng/cmd/internal/cli/serverflags"
)

const tablesHelp = `Measure a card game in TypeScript: the CPU time and memory of an idle table of
four on one node, and the latency of a player's call on three nodes. Calls go to a
plain match, to a durable one, and to one that also writes a wallet. Needs Linux
and PostgreSQL. Takes a minute and a half.`

func newTables() *cobra.Command {
	o := tables.Defaults()
	c := newCommand("tables", o.Run, "Measure idle and durable turn-based matches", tablesHelp,
		"", "--tables 1000 -o json")
	c.intFlag(&o.Tables, "tables", 1, unlimited, "`number` of idle tables")
	c.secondsFlag(&o.Seconds, secondsUsage)
	c.check(func() error { return serverflags.CheckFiles("--tables", o.Tables*tables.Seats, true) })
	c.smokeFlag(func() { o.Settle = 0 })
	return c.Command
}
