package bench

import (
	"fmt"
	"log/slog"
	"regexp"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/bench/perf/scale"
	"github.com/thronggrid/throng/bench/tunnel"
	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/serve"
	"github.com/thronggrid/throng/netio/listen"
)

const scaleHelp = `Simulate a population of players on the protocol of Nakama's SDKs. Each player
logs in, keeps a socket and an HTTP connection open, follows friends and joins a
room. Players then save, score, chat, change their status and queue for matches,
while new players replace the oldest. The benchmark measures a tenth of the
population and then all of it, and reads every acknowledged write back. Last,
it stops the nodes with SIGTERM while all players are online.

The targets are a p99 of 100 ms for each kind of action and of 1 s for a join.
Latency counts from when a request was due, and a failure counts as 30 s. With
--kill, the players of the other nodes must see no error, and a p99 of at most 1 s.

With --protocol binary, the same players use one connection each on Throng's own
protocol, and resume their sessions after --kill.

By default, players use real sockets. The benchmark starts as many nodes and load
processes as the open file limit requires. More than one node needs PostgreSQL.

With --in-memory, a single node serves connections that need no kernel sockets.
A million players take about 15 minutes and 12 GiB of memory on two cores.

With --addr, the benchmark uses your own cluster, and leaves its accounts and
data there. To use several load machines, run the same command on each with a
different --machine. The machines wait for each other, and each reports on its
own players.

` + playingHelp

func newScale() *cobra.Command {
	o := scale.Defaults()
	c := newCommand("scale", o.Run, "Simulate up to millions of players", scaleHelp,
		"--sessions 5000 --seconds 20 --report ./report", "--sessions 100000 --kill -o json",
		"--sessions 1000000 --in-memory",
		"--population playing --nakama ./nakama --report ./report",
		"--population playing --protocol binary --sessions 800 --seconds 10",
		"--population playing --sessions 4000 --overload",
		"--addr a:7400,b:7400 --server-key-file server.key --api-key KEY \\\n"+
			"    --sessions 40000 --name trial1 --machines 2 --machine 1")
	c.populationFlags(&o)
	protocol := c.Flags().String("protocol", "nakama", "client `protocol`: nakama or binary")
	c.choices("protocol", protocol, []string{"nakama", "binary"})
	c.check(func() error {
		o.Binary = *protocol == "binary"
		return nil
	})
	c.secondsFlag(&o.Seconds, "`seconds` to measure each population size, and to play after --kill")
	c.Flags().BoolVar(&o.Kill, "kill", false, "kill one node after the measurement")
	c.intFlag(&o.Nodes, "nodes", 0, scale.NodesMax, "`number` of nodes (default: as few as needed)")
	c.addrFlags()
	c.Flags().Lookup("addr").Usage = "comma-separated `addresses` of running nodes to use"
	c.Flags().Func("api-key", "with --addr: the `key` of player logins", func(v string) error {
		o.APIKey = v // a Func flag keeps the key out of the report
		return nil
	})
	c.Flags().StringVar(&o.Name, "name", "",
		"`prefix` of the players, rooms and leaderboards; use a new one per run (default: random)")
	c.intFlag(&o.Machines, "machines", 1, 1000, "with --addr: `number` of load machines")
	c.intFlag(&o.Machine, "machine", 1, 1000, "`number` of this load machine, from 1")
	c.choosePopulation(&o)
	cli.GroupFlags(c.Command,
		cli.FlagGroup{Heading: "Flags"},
		cli.FlagGroup{Heading: "The players", Flags: []string{
			"population", "sessions", "protocol", "matches", "active", "friends", "room-size",
			"stay"}},
		cli.FlagGroup{Heading: "Servers that the benchmark starts", Flags: []string{
			"nodes", "in-memory", "kill", "nakama", "server", "dir"}},
		cli.FlagGroup{Heading: "Servers that are already running", Flags: []string{
			"addr", "server-key-file", "api-key", "tls", "tls-ca-file", "name", "machines",
			"machine"}})
	return c.Command
}

// populationFlags adds the flags that describe the simulated players.
func (c *command) populationFlags(o *scale.Options) {
	c.intFlag(&o.Sessions, "sessions", scale.SessionsMin, 100_000_000, "`number` of online players")
	c.intFlag(&o.Friends, "friends", 0, 100, "`number` of players that each player follows")
	c.intFlag(&o.RoomSize, "room-size", 1, 10_000, "`number` of players in a chat room")
	c.Flags().Float64Var(&o.Active, "active", o.Active,
		"`percentage` of the players that acts every ten seconds")
	c.reject("--active must be from 0 to 1000",
		func() bool { return !(o.Active >= 0 && o.Active <= 1000) })
	c.Flags().DurationVar(&o.Stay, "stay", o.Stay,
		"`time` after which a new player replaces a player; 0 for never")
	c.reject("--stay must be 0 or at least 1s",
		func() bool { return o.Stay != 0 && o.Stay < time.Second })
	c.Flags().BoolVar(&o.InMemory, "in-memory", false,
		"use one node and in-memory connections instead of sockets")
	c.Flags().StringVar(&o.PageDir, "report", "", "`directory` for an HTML report with plots")
	c.check(func() (err error) {
		o.Sockets, err = listen.ConnectionsMax(0, slog.New(slog.DiscardHandler))
		return err
	})
}

var runName = regexp.MustCompile(`^([a-z][a-z0-9]{0,23})?$`)

// checkScale validates the combination of flags. External is set if --addr was given.
func checkScale(o *scale.Options, external bool) error {
	switch needed := o.NodesNeeded(); {
	case !runName.MatchString(o.Name):
		return fmt.Errorf("--name %q: want up to 24 lower-case letters and digits, "+
			"starting with a letter", o.Name)
	case external && (o.Kill || o.InMemory || o.Nodes > 0):
		return fmt.Errorf("--kill, --in-memory and --nodes cannot be combined with --addr")
	case o.InMemory && (o.Kill || o.Nodes > 1):
		return fmt.Errorf("--in-memory uses one node, so it cannot have --kill or --nodes")
	case o.Machine > o.Machines:
		return fmt.Errorf("--machine %d: want at most --machines (%d)", o.Machine, o.Machines)
	case o.Machines > 1 && (!external || o.Name == ""):
		return fmt.Errorf("--machines needs --addr, and the same --name on every machine")
	case o.Sessions < o.Machines*scale.SessionsMin:
		return fmt.Errorf("--sessions %d: want %d or more per machine",
			o.Sessions, scale.SessionsMin)
	case needed > scale.NodesMax*o.Machines:
		return fmt.Errorf("--sessions %d: too many sockets for one machine, at %d per process; "+
			"use --in-memory, or --addr with more --machines", o.Sessions, o.Sockets)
	case o.Nodes > 0 && o.Nodes < needed:
		return fmt.Errorf("--nodes %d: this run needs at least %d", o.Nodes, needed)
	}
	return nil
}

// newScaleLoad returns the hidden command that throng bench scale runs as a load process.
func newScaleLoad() *cobra.Command {
	return &cobra.Command{
		Use: scale.WorkerCommand, Hidden: true, Args: cli.NoArgs,
		Short: "Simulate a share of the players of throng bench scale",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return scale.Work(cmd.Context(), cmd.InOrStdin(), cmd.OutOrStdout())
		},
	}
}

// newScaleNode returns the hidden command that throng bench scale --in-memory runs as its node.
func newScaleNode() *cobra.Command {
	cmd := serve.WithTransport(tunnel.Wrap)
	cmd.Use, cmd.Hidden = scale.NodeCommand, true
	cmd.Short, cmd.Long, cmd.Example = "Run a node that serves in-memory connections", "", ""
	return cmd
}
