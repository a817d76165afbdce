package bench

import (
	"fmt"
	"math"
	"net"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/perf/boards"
	"github.com/thronggrid/throng/bench/perf/chatter"
	"github.com/thronggrid/throng/bench/perf/checkpoint"
	"github.com/thronggrid/throng/bench/perf/connect"
	"github.com/thronggrid/throng/bench/perf/httpapi"
	"github.com/thronggrid/throng/bench/perf/idle"
	"github.com/thronggrid/throng/bench/perf/matches"
	"github.com/thronggrid/throng/bench/perf/peer"
	"github.com/thronggrid/throng/bench/perf/presences"
	"github.com/thronggrid/throng/bench/perf/ratings"
	"github.com/thronggrid/throng/bench/perf/scripts"
	"github.com/thronggrid/throng/bench/perf/social"
	"github.com/thronggrid/throng/bench/perf/tickets"
	"github.com/thronggrid/throng/bench/postgres"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/suite"
	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/serverflags"
	"github.com/thronggrid/throng/grid/authoritative"
)

const filesHelp = `

Each session needs one file descriptor in the benchmark and one in the server. Set
the open file limit (ulimit -n) 1,000 above the number of sessions.`

const secondsUsage = "`seconds` to measure each load"

const allHelp = `Run the core benchmarks in sequence and print one report with all their targets:
connect, peer with Redis and Valkey, boards on one and three nodes, failover,
rolling and idle. --report also writes an HTML page with plots and each
benchmark's command line.

With --baseline, each benchmark also runs with that binary. The report then compares
every row, and names the rows that are more than a tenth worse.

Needs redis-server and an otherwise idle machine. The report notes if valkey-server
or --baseline is missing. Takes about twenty minutes, or forty with --baseline.

--full measures the results on the manual's Benchmarks page. It adds the comparisons
with Nakama, playing and quiet players, card tables, an aged game, a reshard and
scripts, and takes about an hour. It needs --nakama, root on Linux, PostgreSQL, 12 GiB
of memory and an open file limit (ulimit -n) of 20,000.`

func newAll() *cobra.Command {
	var o suite.Options
	c := newCommand("all", o.Run, "Run the core benchmarks and write a combined report", allHelp,
		"--report ./report", "--only T3,T12 -o json", "--full --nakama ./nakama --report ./report")
	c.Flags().StringVar(&o.Report, "report", "", "`directory` for index.html and the JSON reports")
	c.Flags().StringVar(&o.Redis, "redis", "", "the redis-server `program`")
	c.Flags().StringVar(&o.Valkey, "valkey", "", "the valkey-server `program`")
	c.baselineFlag(&o.Baseline, "every row with")
	c.onlyFlag(&o.Only, suite.Targets())
	c.Flags().BoolVar(&o.Full, "full", false, "measure all published results")
	c.programFlag(&o.Nakama, "nakama", "with --full, the Nakama `executable` to compare with")
	c.reject("--full and --nakama need each other",
		func() bool { return o.Full != (o.Nakama != "") })
	c.reject("--full cannot be combined with --only or --baseline",
		func() bool { return o.Full && (len(o.Only) > 0 || o.Baseline != "") })
	c.check(func() error {
		if !o.Full {
			return nil
		}
		_, err := postgres.Find() // or its absence would show only after twenty minutes
		return err
	})
	return c.Command
}

const boardsHelp = `Measure a large leaderboard: its memory per record after minutes of updates, the
effect of a snapshot on submits and memory under full load, and the restart time
after a kill, compared with Redis if it is installed. Takes a few minutes and
about a gigabyte of temporary disk space.

With --nodes 3, measure replication instead: submits per second when each must
reach the disks of a majority, and their latency at half that rate compared with
an fsync. The load is spread over all nodes, with one leaderboard per node. At
the end all replicas must match. Takes about a minute. --baseline adds a cluster
of another Throng binary, and compares the CPU time per write in alternating runs.`

func newBoards() *cobra.Command {
	o := boards.Defaults()
	c := newCommand("boards", o.Run,
		"Measure a large leaderboard's memory, snapshots, restarts or replication", boardsHelp,
		"", "--members 100000 --seconds 20 --restarts 2 -o json", "--nodes 3")
	c.nodesFlag(&o.Nodes, 1)
	c.intFlag(&o.Members, "members", 1, unlimited, "`number` of records on the leaderboard")
	c.secondsFlag(&o.Seconds, "`seconds` of updates; a cluster defaults to 15 per load")
	c.defaultIf(func() bool { return o.Nodes > 1 }, "seconds", 15)
	c.intFlag(&o.Restarts, "restarts", 1, unlimited, "`number` of restarts; single node only")
	c.Flags().StringVar(&o.Redis, "redis", o.Redis,
		"the redis-server `program` to compare restarts with; single node only")
	c.baselineFlag(&o.Baseline, "the CPU time of replicated writes with (T12)")
	c.reject("--baseline compares clusters: add --nodes 3",
		func() bool { return o.Nodes == 1 && o.Baseline != "" })
	c.reject("--restarts is for a single node and cannot be combined with --nodes",
		func() bool { return o.Nodes > 1 && c.Flags().Changed("restarts") })
	return c.Command
}

const chatHelp = `Measure chat. 64 senders in rooms of 4 send durable messages, first at full speed
and then at a fixed rate. The benchmark then reads every room's history, and
measures how fast 1,000 players can join one room. Takes about a minute.

With --nodes 3, each room's members are on two nodes of a cluster. The report
compares the latency to members on the sender's node and on the other one.

With --protocol json, clients use the protocol of Nakama's SDKs. The report shows
deliveries per second to a room of 1,000, with 4 and 64 messages in flight.`

func newChat() *cobra.Command {
	o := chatter.Defaults()
	c := newCommand("chat", o.Run, "Measure durable chat, history reads and room joins", chatHelp,
		"", "--seconds 5 --fills 2 -o json", "--nodes 3", "--protocol json -o json")
	c.protocolFlag(o.RunJSON, "seconds")
	c.nodesFlag(&o.Nodes, 1)
	c.secondsFlag(&o.Seconds, secondsUsage)
	c.rateFlag(&o.Rate, load.RateMin, load.RateMax,
		"`messages` per second at the fixed rate; a cluster defaults to 2000")
	c.defaultIf(func() bool { return o.Nodes > 1 }, "rate", 2000)
	c.intFlag(&o.Fills, "fills", 1, unlimited, "`number` of rooms to fill")
	c.addrFlags()
	c.smokeFlag(func() {
		o.Warm = 50 * time.Millisecond
		o.Members = 40
	})
	return c.Command
}

const checkpointHelp = `Measure checkpoints and restores, on three nodes and PostgreSQL, which
must be installed. The benchmark writes scores and checkpoints them to the
database: at full speed, again without changes, and slowly while players write.
It also kills the database while all scores change.

Then, twice, it kills all nodes, wipes their disks and restores the last
checkpoint into a cluster with a different number of shards: first through one
node, then through all. The leaderboards must match a model of the expected
ranks.`

func newCheckpoint() *cobra.Command {
	o := checkpoint.Defaults()
	c := newCommand("checkpoint", o.Run, "Destroy a cluster and rebuild it from its database",
		checkpointHelp, "", "--records 100000 --away 10s -o json")
	c.intFlag(&o.Records, "records", checkpoint.Boards, unlimited, "`number` of records")
	c.agedFlag(&o.Aged)
	c.writeRateFlag(&o.Rate)
	c.Flags().DurationVar(&o.Away, "away", o.Away, "`time` that the database is unavailable")
	c.reject("--away must not be negative", func() bool { return o.Away < 0 })
	c.smokeFlag(func() { o.Quiet = 100 * time.Millisecond })
	return c.Command
}

const connectHelp = `Measure the cost of connections and sessions: logins compared with bare TCP
connects, and the server's memory per idle session with one presence. With
--protocol json, players open realtime sockets as Nakama's SDKs do. Takes a few
minutes.` + filesHelp

func newConnect() *cobra.Command {
	o := connect.Defaults()
	c := newCommand("connect", o.Run, "Measure logins and the memory of idle sessions", connectHelp,
		"-n 14000", "-n 2000 --rounds 1 -o json", "--protocol json")
	c.protocolFlag(o.RunJSON, "sessions", "logins", "rounds")
	c.connectFlags(&o, "logins")
	c.needsFiles("--logins", &o.Logins)
	return c.Command
}

const tlsHelp = `Measure the cost of TLS 1.3: full handshakes without session tickets, compared
with a server that does nothing else, and the server's memory per idle session
with one presence. Takes a few minutes.` + filesHelp

func newTLS() *cobra.Command {
	o := connect.Defaults()
	o.Sessions = 7000
	c := newCommand("tls", o.RunTLS, "Measure TLS handshakes and the memory of idle TLS sessions",
		tlsHelp, "", "-n 2000 --rounds 3 -o json")
	c.connectFlags(&o, "handshakes")
	return c.Command
}

// connectFlags adds the flags that the connect and tls benchmarks share. The operations argument is
// "logins" or "handshakes", and names the flag that sets their number per round.
func (c *command) connectFlags(o *connect.Options, operations string) {
	c.intFlag(&o.Logins, operations, 1, unlimited, "`number` of "+operations+" per round")
	c.intFlag(&o.Rounds, "rounds", 1, unlimited, "`number` of rounds")
	c.Flags().IntVarP(&o.Sessions, "sessions", "n", o.Sessions, "`number` of idle sessions")
	c.check(func() error {
		if o.Sessions < connect.SessionsMin {
			return fmt.Errorf("-n %d: want at least %d sessions", o.Sessions, connect.SessionsMin)
		}
		return serverflags.CheckFiles("-n", o.Sessions, true)
	})
	c.smokeFlag(func() {
		o.Warm = 50 * time.Millisecond
		o.Pause = 0
		o.Rest = 0
	})
}

const httpHelp = `Measure device logins and durable score writes over Nakama's HTTP API. Like
Nakama's SDKs, each player sends one request at a time on a keep-alive
connection. Takes half a minute.`

func newHTTP() *cobra.Command {
	o := httpapi.Defaults()
	c := newCommand("http", o.Run, "Measure logins and leaderboard writes over HTTP", httpHelp,
		"", "--conns 10 --seconds 5 -o json")
	c.intFlag(&o.Conns, "conns", 1, httpapi.ConnsMax, "`number` of connections")
	c.secondsFlag(&o.Seconds, secondsUsage)
	c.smokeFlag(func() { o.Warm = 0 })
	return c.Command
}

const idleHelp = `Measure the CPU time of an idle node, and the live heap and goroutines of each
idle replica. The cluster runs twice, with one shard and with many; the difference
is the cost of the replicas. Takes about a minute and a half.`

func newIdle() *cobra.Command {
	o := idle.Defaults()
	c := newCommand("idle", o.Run, "Measure the cost of idle replicas", idleHelp,
		"", "--nodes 3 --shards 64 -o json")
	c.intFlag(&o.Nodes, "nodes", 1, idle.Replicas, "`number` of nodes, 1 to 3")
	c.intFlag(&o.Shards, "shards", 2, idle.ShardsMax, "`number` of shards; every node holds all")
	c.secondsFlag(&o.Seconds, "`seconds` to measure CPU time")
	c.smokeFlag(func() { o.Settle = 0 })
	return c.Command
}

const luaHelp = `Measure two Lua functions called over HTTP: one echoes its input and one counts
to a thousand. Then measure how other players are affected by hostile scripts that
loop forever or exhaust memory, and check that a reload with a syntax error
changes nothing. Takes three minutes.`

func newLua() *cobra.Command {
	o := scripts.Defaults()
	c := newCommand("lua", o.Run, "Measure Lua functions", luaHelp,
		"", "--conns 10 --seconds 5 -o json")
	c.intFlag(&o.Conns, "conns", 1, httpapi.ConnsMax, "`number` of connections")
	c.intFlag(&o.Rounds, "rounds", 1, unlimited, "`number` of rounds with hostile scripts")
	c.secondsFlag(&o.Seconds, "`seconds` to call each function")
	c.smokeFlag(func() { o.Warm = 0 })
	return c.Command
}

const scriptHelp = `Measure the same server code in Lua and in JavaScript: an echo function, a
function that writes and reads a storage object, and match ticks. Then call
hostile scripts that loop forever or exhaust memory, and report each one's error
and the latency of other players meanwhile. Takes two minutes.`

func newScript() *cobra.Command {
	o := scripts.LanguageDefaults()
	c := newCommand("script", o.Run, "Measure Lua and JavaScript side by side", scriptHelp,
		"-o json", "--conns 10 --seconds 2 --matches 100")
	c.intFlag(&o.Conns, "conns", 1, httpapi.ConnsMax, "`number` of connections")
	c.intFlag(&o.Matches, "matches", 1, matches.MatchesMax, "`number` of matches")
	c.intFlag(&o.Rounds, "rounds", 1, unlimited, "`number` of rounds with all hostile scripts")
	c.secondsFlag(&o.Seconds, "`seconds` to measure each workload")
	c.smokeFlag(func() { o.Warm = 0 })
	return c.Command
}

const matchHelp = `Measure relayed matches. Eight players per match exchange small messages over
Nakama's realtime socket, first at a fixed rate and then at full speed. Each
message must reach exactly its recipients, in order. The fixed rate alternates with
a bare relay, a server that only forwards messages, to compare their p99 latency.
Takes 40 seconds.

With --authoritative, the server runs 2,000 matches of four players at 10 ticks
per second, with an empty Lua handler. The report shows CPU time, memory and tick
lateness. Lateness is the upper bound of a histogram bucket, so it can be up to
twice the true value.`

func newMatch() *cobra.Command {
	o := matches.Defaults()
	c := newCommand("match", o.Run, "Measure relayed or authoritative matches", matchHelp,
		"", "--matches 1000 --rate 1 -o json", "--nodes 3 --matches 10 --rate 60",
		"--authoritative -o json")
	c.Flags().BoolVar(&o.Authoritative, "authoritative", false, "measure authoritative matches")
	c.Flags().BoolVar(&o.Go, "go", false, "with --authoritative, build and use a handler in Go")
	c.reject("--go needs --authoritative", func() bool { return o.Go && !o.Authoritative })
	c.intFlag(&o.Nodes, "nodes", 1, process.NodesMax, "`number` of nodes that each match spans")
	c.intFlag(&o.Matches, "matches", 1, matches.MatchesMax, "`number` of matches")
	c.rateFlag(&o.Rate, load.RateMin, matches.RateMax,
		"`messages` per second and player at the fixed rate; with --authoritative, the tick rate")
	c.secondsFlag(&o.Seconds, secondsUsage)
	ticking := func() bool { return o.Authoritative }
	c.defaultIf(ticking, "matches", matches.AuthoritativeMatches)
	c.defaultIf(ticking, "rate", matches.AuthoritativeRate)
	c.check(func() error {
		if !o.Authoritative {
			o.NoBare = serverflags.CheckFiles("--matches", 2*o.Matches*matches.Players, true) != nil
			return serverflags.CheckFiles("--matches", o.Matches*matches.Players, true)
		}
		if o.Rate != math.Ceil(o.Rate) || o.Rate > authoritative.RateMax {
			return fmt.Errorf("--rate %g: want a whole number, 1 to %d",
				o.Rate, authoritative.RateMax)
		}
		return serverflags.CheckFiles("--matches", o.Matches*matches.AuthoritativePlayers, true)
	})
	c.smokeFlag(func() {
		o.Warm = 0
		o.NoPGO = true
	})
	return c.Command
}

const matchmakerHelp = `Measure the matchmaker's latency and the server's CPU time. The pool holds
many tickets that can never match, across 8 modes, 6 regions and all skill levels.
New players arrive at a fixed rate and are matched with each other. Takes a minute.

With --kill, each player queues once while the node that runs the matchmaker is
killed repeatedly. Every player must end up in exactly one match.`

func newMatchmaker() *cobra.Command {
	o := tickets.Defaults()
	c := newCommand("matchmaker", o.Run, "Measure matchmaking, optionally while nodes are killed",
		matchmakerHelp, "--tickets 100000 -o json", "--nodes 3 --kill")
	c.nodesFlag(&o.Nodes, 1)
	c.intFlag(&o.Tickets, "tickets", 0, tickets.TicketsMax, "`number` of tickets that never match")
	c.rateFlag(&o.Rate, 1, tickets.RateMax, "new `tickets` per second")
	c.Flags().BoolVar(&o.Kill, "kill", false, "kill nodes while players queue; skip the load test")
	c.intFlag(&o.Players, "players", tickets.PlayersMin, tickets.PlayersMax,
		"`number` of players who queue, with --kill")
	c.secondsFlag(&o.Seconds, "`seconds` during which players arrive")
	c.reject("--kill needs --nodes 3 or more", func() bool { return o.Kill && o.Nodes < 3 })
	c.check(func() error {
		if o.Kill {
			return serverflags.CheckFiles("--players", o.Connections(), true)
		}
		return serverflags.CheckFiles("--rate", o.Connections(), true)
	})
	c.smokeFlag(func() { o.Warm = 0 })
	return c.Command
}

const peerHelp = `Compare Throng with %[1]s on this machine, using the same leaderboards,
messages, pipelining and connections, in short alternating runs. Takes ten minutes.

The benchmark starts %[2]s (%[3]s)
with an append-only file that is fsynced before each reply, to match Throng's
durability, and prints its effective configuration. Each result is the median
ratio of adjacent runs. Where system calls limit the work, the benchmark also
measures the floor: a server that makes those calls and nothing else.

Redis and Valkey run beside each other by default (--beside), and the report notes
if one is missing. Valkey runs with and without I/O threads, and the faster setting
counts. Target T9 is judged against the floor, and the others against the fastest
server.

--addr uses a server that is already running, and leaves its configuration
unchanged. The server must accept the Redis protocol without a password. The
benchmark refuses to start if any of the keys it would write already exist, and
deletes its keys at the end.`

func newPeer() *cobra.Command {
	group := cli.Group("peer", "Compare with another server in the same run",
		"Compare Throng with another server on this machine, in the same run.")
	group.Example = "  throng bench peer redis\n  throng bench peer valkey --addr 127.0.0.1:6379"
	group.AddCommand(newRedis("Redis"), newRedis("Valkey"), newRedis("KeyDB"), newNakama())
	return group
}

// newRedis returns the command for a server that implements the Redis protocol.
func newRedis(title string) *cobra.Command {
	o, name := peer.Defaults(), strings.ToLower(title)
	o.Redis = name + "-server"
	install := "install it in PATH, or pass --redis"
	if name == "redis" {
		install = "on Debian: apt-get install redis-server"
	}
	c := newCommand("peer "+name, o.Run, "Compare boards, chat and fan-out with "+title,
		fmt.Sprintf(peerHelp, title, o.Redis, install),
		"", "--only T3,T5 --members 100000 --rounds 3 -o json",
		"--only submit-50x1 --members 10000 --rounds 1 --seconds 1")
	c.intFlag(&o.Members, "members", 1, unlimited, "`number` of records on each of two boards")
	c.secondsFlag(&o.Seconds, "`seconds` to measure each run")
	c.intFlag(&o.Rounds, "rounds", 0, unlimited, "`number` of runs per server (default 7)")
	c.onlyFlag(&o.Only, append(peer.Comparisons(), peer.Workloads()...))
	c.Flags().StringVar(&o.Redis, "redis", o.Redis, "the server's `program`")
	c.Flags().StringVar(&o.Addr, "addr", "", "`host:port` of a running server")
	beside := map[string]string{"redis": "valkey-server", "valkey": "redis-server"}[name]
	c.Flags().StringVar(&o.Beside, "beside", beside,
		"`program` of a second server to compare with; none if empty, or by default with --addr")
	c.defaultIf(func() bool { return o.Addr != "" }, "beside", "")
	c.reject("--redis starts a server, --addr takes one that runs; use only one of them",
		func() bool { return c.Flags().Changed("redis") && o.Addr != "" })
	c.reject("--addr: want host:port", func() bool {
		_, _, err := net.SplitHostPort(o.Addr)
		return err != nil && o.Addr != ""
	})
	return c.Command
}

const presenceHelp = `Measure presence in one large room: sessions that join and leave, the events
that members receive, and how fast all members resume after losing their
connections at once. Takes about 15 seconds.` + filesHelp

func newPresence() *cobra.Command {
	o := presences.Defaults()
	c := newCommand("presence", o.Run, "Measure joins, leaves and resumes in a large room",
		presenceHelp, "", "--members 200 --seconds 3 -o json")
	c.intFlag(&o.Members, "members", 1, unlimited, "`number` of room members")
	c.secondsFlag(&o.Seconds, "`seconds` during which other sessions join and leave")
	c.addrFlags()
	c.needsFiles("--members", &o.Members)
	return c.Command
}

const ratingsHelp = `Replay fifty years of chess ratings into a leaderboard and verify every rank.

The input is the spelling file of the Scid chess database, which has every rating
that FIDE has published since 1971. On Debian:

  apt-get install scid-rating-data

The ratings are submitted over sockets in chronological order. At the end, every
rank is compared with an independent sort. Unreadable lines are counted and listed.`

func newRatings() *cobra.Command {
	o := ratings.Defaults()
	c := newCommand("ratings", o.Run, "Play fifty years of chess ratings into a leaderboard",
		ratingsHelp, "--file /usr/share/scid/data/spelling.ssp --restart",
		"--file spelling.ssp --at 1999-07 --at 2013-12 --dump board.tsv")
	c.Flags().StringVar(&o.File, "file", "", "the rating `file`")
	c.reject("--file is missing: name the rating file, such as /usr/share/scid/data/spelling.ssp "+
		"(apt-get install scid-rating-data)", func() bool { return o.File == "" })
	c.Flags().StringArrayVar(&o.At, "at", nil,
		"show the top ten of a `month`, such as 2013-12; repeatable (default: the last month)")
	c.check(o.CheckLists)
	c.Flags().BoolVar(&o.Restart, "restart", false, "SIGKILL and restart the server halfway")
	c.reject("--restart cannot kill the server of --addr; use only one of them",
		func() bool { return o.Restart && c.config.Addr != "" })
	c.Flags().StringVar(&o.Dump, "dump", "", "`file` for the owner, score and rank of all records")
	c.intFlag(&o.Conns, "conns", 1, ratings.ConnsMax, "`number` of connections")
	c.addrFlags()
	return c.Command
}

const socialHelp = `Measure storage and accounts. Players write durable batches of three objects,
over the binary protocol and over HTTP. The benchmark then creates a million
accounts and measures logins. Takes three minutes, mostly for the accounts.

With --database, the server stores the objects in that database. It must be empty,
and is emptied again afterwards.`

func newSocial() *cobra.Command {
	o := social.Defaults()
	c := newCommand("social", o.Run, "Measure storage, and logins among many accounts", socialHelp,
		"", "--accounts 0 --seconds 5 -o json",
		"--accounts 0 --database postgres://user:password@host:5432/empty")
	c.intFlag(&o.Conns, "conns", 1, social.ConnsMax, "`number` of connections")
	c.intFlag(&o.Depth, "depth", 1, load.DepthMax,
		"`number` of batches in flight per connection, on the binary protocol")
	c.intFlag(&o.Accounts, "accounts", 0, social.AccountsMax,
		"`number` of accounts; 0 skips logins")
	c.Flags().Var(databaseURL{&o.Database}, "database", "`URL` of an empty PostgreSQL or "+
		"CockroachDB database (default: store objects in the data directory)")
	c.secondsFlag(&o.Seconds, secondsUsage)
	c.smokeFlag(func() { o.Warm = 0 })
	return c.Command
}
