package bench

import (
	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/bench/perf/scale"
)

const soakHelp = `Run one node with default settings under a stream of new players, 100 a second
by default, who leave for good. Besides the actions of throng bench scale, they
use direct chats, friends, groups, parties, all three kinds of match, wallets
and a leaderboard per cohort. Some rename, log out or delete an account.

The benchmark profiles the node's live heap every 20 seconds. After a warm-up of
12 minutes, only accounts may grow, and the storage caches up to their limits.
The report names each package and kind of state that grew. A run of less than 28
minutes is too short to judge. With --report, the heap profiles are saved too.`

func newSoak() *cobra.Command {
	o := scale.SoakDefaults()
	c := newCommand("soak", o.Run, "Check that departed players leave memory", soakHelp,
		"--minutes 30", "--minutes 60 --report ./report -o json")
	c.populationFlags(&o.Options)
	c.Flags().Float64Var(&o.Minutes, "minutes", o.Minutes, "length of the run in `minutes`")
	c.reject("--minutes must be above 0 and at most 1440",
		func() bool { return !(o.Minutes > 0 && o.Minutes <= 1440) })
	c.reject("--stay must not be 0: players have to leave", func() bool { return o.Stay == 0 })
	c.reject("--sessions: too many sockets for one node; use --in-memory",
		func() bool { return o.NodesNeeded() > 1 })
	return c.Command
}
