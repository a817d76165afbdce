package bench_test

import (
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/thronggrid/throng/bench/process/program"
)

func speedModes() []mode {
	return slices.Concat(boardModes(), chatModes(), connectionModes(), matchModes(), scriptModes(), storageModes())
}

func boardModes() []mode {
	const cluster = "boards --nodes 3 --members 300 --seconds 0.5"
	const ratings = "ratings --file testdata/ratings.ssp --conns 2"
	return []mode{{
		name: "boards", args: "boards --members 300 --seconds 0.5 --restarts 1 --redis redis-server",
		setUp: with(installed("redis-server")), timed: []string{"snapshots were taken under load"},
		measured: []string{"updates", "restart"},
		verify:   func(x *trial) { x.target("T7") },
	}, {
		name: "boards cluster", args: cluster,
		measured: []string{"submits", "at half the rate, submits", "fsync meanwhile, p99"},
		verify: func(x *trial) {
			x.want(len(x.report.Targets) == 0, "no target without a baseline")
			x.want(len(x.report.Notes) == 1, "a note on the missing baseline")
		},
	}, {
		name: "boards baseline", args: cluster + " --baseline $THRONG", targets: 1,
		verify: func(x *trial) {
			x.want(len(x.report.Targets[0].Runs) == 5, "five runs")
			x.want(len(x.report.Notes) == 0, "no notes")
			x.want(x.report.Env.Versions["baseline"] != "", "the baseline's version")
		},
	}, {
		name: "ratings restart", args: ratings + " --restart --at 1990-07 --dump $DIR/board.tsv",
		measured: []string{"ratings submitted", "restart"},
		verify:   func(x *trial) { x.want(strings.Contains(x.file("board.tsv"), "Ann"), "Ann in the dump") },
	}, {
		name: "ratings addr", args: ratings + onRunningServer, setUp: with(runningServer),
		measured: []string{"ratings submitted"},
	}}
}

func chatModes() []mode {
	const chat = "chat --smoke --seconds 0.5 --fills 1"
	const presence = "presence --members 20 --seconds 0.3"
	return []mode{{
		name: "chat", args: chat + " --protocol binary --rate 1000",
		measured: []string{"at the rate, messages"}, targets: 3,
		verify: func(x *trial) { x.want(x.metrics["messages, p99"] >= x.metrics["messages, p50"], "p99 ≥ p50") },
	}, {
		name: "chat cluster", args: chat + " --nodes 3 --rate 200", targets: 1,
		measured: []string{"to a member on the same node, p50", "to a member on another node, p50"},
		verify:   func(x *trial) { x.target("T16") },
	}, {
		name: "chat json", args: "chat --smoke --seconds 0.5 --protocol json", targets: 2,
		measured: []string{"4 in flight, deliveries", "64 in flight, server CPU"},
	}, {
		name: "chat addr", args: chat + " --rate 200" + onRunningServer, setUp: with(runningServer),
		measured: []string{"at the rate, messages"},
	}, {
		name: "presence", args: presence,
		measured: []string{"entering and leaving", "pushes to each member", "server CPU for each"},
	}, {
		name: "presence addr", args: presence + onRunningServer, setUp: with(runningServer),
		measured: []string{"entering and leaving"},
	}}
}

func connectionModes() []mode {
	const connect = "connect --smoke -n 140 --logins 20 --rounds 1"
	const idle = "idle --smoke --shards 3 --seconds 0.2"
	shardsHaveGoroutines := func(x *trial) {
		x.want(x.metrics["goroutines of a node"] > x.metrics["goroutines of a node with one shard"],
			"more goroutines with more shards")
	}
	return []mode{{
		name: "connect", args: connect, targets: 3,
		measured: []string{"login CPU", "bare connect CPU", "RSS with 20 sessions", "RSS with 140 sessions"},
	}, {
		name: "connect json", args: connect + " --protocol json", targets: 1,
		measured: []string{"login CPU", "RSS with 140 sessions"},
		verify:   func(x *trial) { x.target("T20 memory") },
	}, {
		name: "tls", args: "tls --smoke -n 70 --handshakes 10 --rounds 1", targets: 2,
		measured: []string{"handshake CPU", "handshakes of crypto/tls alone"},
	}, {
		name: "http", args: "http --smoke --conns 3 --seconds 0.2", targets: 2,
		measured: []string{"login, server CPU", "board write, server CPU"},
	}, {
		name: "idle", args: idle + " --nodes 1", targets: 1,
		measured: []string{"live heap of a node"}, verify: shardsHaveGoroutines,
	}, {
		name: "idle cluster", args: idle + " --nodes 2", targets: 1,
		measured: []string{"live heap of a node"}, verify: shardsHaveGoroutines,
	}}
}

const ticksAreDue = "there were as many ticks as are due"

func matchModes() []mode {
	authoritative := func(name, flags string) mode {
		return mode{name: name, args: "match --smoke --authoritative --matches 5 --rate 10 --seconds 0.5" + flags,
			timed: []string{ticksAreDue}, measured: []string{"ticks", "lateness, p99 at most"}, checks: 4, targets: 2}
	}
	const matchmaker = "matchmaker --smoke --tickets 200 --rate 200 --seconds 1"
	return []mode{{
		name: "match", args: "match --smoke --matches 3 --seconds 0.3", checks: 3, targets: 2,
		measured: []string{"as fast as they go, server CPU", "at the rate, p99"},
		verify: func(x *trial) {
			x.want(len(x.report.Targets[0].Runs) == 5, "five runs against the bare relay")
			x.want(x.report.Targets[0].Value > 0, "a result against the bare relay")
		},
	}, {
		name: "tables", args: "tables --smoke --tables 3 --seconds 0.3", setUp: with(postgresInstalled), checks: 4,
		measured: []string{"plain call, p50", "durable call, p50", "wallet call, p99"},
	}, {
		// The sockets suffice for the 16 players, but not for the bare relay's too.
		name: "match cluster", args: "match --smoke --nodes 3 --matches 2 --rate 60 --seconds 1", sockets: 31,
		measured: []string{"at the rate, deliveries"}, checks: 2,
		verify: func(x *trial) { x.want(len(x.report.Notes) == 1, "a note on the missing bare relay") },
	},
		authoritative("match authoritative", ""),
		authoritative("match authoritative cluster", " --nodes 3"),
		authoritative("match go", " --go"),
		{name: "matchmaker", args: matchmaker, measured: []string{"new tickets"}, checks: 4, targets: 3},
		{name: "matchmaker cluster", args: matchmaker + " --nodes 3", measured: []string{"new tickets"}, checks: 4},
	}
}

func scriptModes() []mode {
	languages := []string{"Lua: ", "JavaScript: "}
	// The timeout also applies to ordinary calls, so the other limits must stop the hostile ones.
	const limits = "THRONG_SCRIPT_TIMEOUT=1m THRONG_SCRIPT_INSTRUCTIONS_MAX="
	return []mode{{
		name: "lua", args: "lua --smoke --conns 3 --seconds 0.2 --rounds 2", env: limits + "5000000",
		measured: []string{"echo", "1,000 steps, server CPU"}, checks: 3, targets: 6,
	}, {
		name: "script", args: "script --smoke --conns 3 --seconds 0.3 --rounds 1 --matches 3", env: limits + "1000000",
		timed:    product(languages, ticksAreDue),
		measured: product(languages, "echo", "storage round trip", "ticks", "hostile-loop, other players' calls, p99"),
	}}
}

const social = "social --smoke --conns 3 --depth 4 --seconds 0.2"

func socialOnADatabase() mode {
	return mode{
		args: social + " --accounts 0 --database $DATABASE", setUp: with(emptyDatabase),
		measured: []string{"storage batches"}, targets: 1, verify: verifyDatabaseIsRespected,
	}
}

func storageModes() []mode {
	// The console's rows fail if a new list route gets no data or an invalid request from the benchmark.
	const console = "console --smoke --accounts 1000 --seconds 0.2"
	laterPages := func(x *trial) { x.target("player.search, later pages") }
	return []mode{{
		name: "social", args: social + " --accounts 100", targets: 4,
		measured: []string{"storage batches", "storage batches over HTTP, server CPU", "login CPU"},
	}, {
		name: "console", args: console, setUp: with(postgresInstalled), verify: laterPages,
	}, {
		name: "console cluster", args: console + " --nodes 3", setUp: with(postgresInstalled), verify: laterPages,
	}}
}

// verifyDatabaseIsRespected checks that the benchmark has dropped its tables, and refuses a database that has others.
func verifyDatabaseIsRespected(x *trial) {
	x.want(x.report.Env.Versions["database"] != "", "the database's version")
	x.run()

	conn, err := pgx.Connect(x.Context(), x.vars["DATABASE"])
	program.Must(x, err)
	defer conn.Close(x.Context())
	_, err = conn.Exec(x.Context(), "CREATE TABLE invoices (n BIGINT PRIMARY KEY)")
	program.Must(x, err)
	if _, stderr, err := x.execute(); err == nil || !strings.Contains(stderr, "is not empty") {
		x.Errorf("on a database with a table: %v: %s", err, stderr)
	}
	_, err = conn.Exec(x.Context(), "DROP TABLE invoices")
	program.Must(x, err)
}
