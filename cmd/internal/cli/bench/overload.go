package bench

import (
	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/bench/faults/overload"
)

const overloadHelp = `Check that a server stays useful under overload.

Finds the capacity for saves, password logins and a function that waits for a
shop, and offers three times as much of each. Then makes the database hang.
Reports goodput and the latency of unrelated requests, and checks that refusals
are quick, retryable, fair and without side effects.

Needs PostgreSQL's programs, and takes about three minutes.`

func newOverload() *cobra.Command {
	o := overload.Defaults()
	c := newCommand("overload", o.Run, "Overload a server, and make its database hang",
		overloadHelp, "", "--seconds 5 -o json")
	c.secondsFlag(&o.Seconds, "`seconds` that each overload lasts")
	c.intFlag(&o.DatabaseKiB, "database-kib", 256, 1<<20,
		"bandwidth towards the database in `KiB` per second, which limits saves")
	return c.Command
}
