package bench_test

import (
	"fmt"
	"slices"
	"strings"
)

func populationModes() []mode { return slices.Concat(quietModes(), playingModes(), soakModes()) }

const quiet = "scale --sessions 200 --seconds 1 --active 200 --stay 10s"

func quietModes() []mode {
	measured := product([]string{"200 players: "}, "actions", "players replaced", "RSS")
	single := func(name, flags string) mode {
		return mode{name: name, args: quiet + " --report $DIR" + flags, measured: measured, verify: verifyScalePage}
	}
	return []mode{
		single("scale", " --friends 5 --room-size 5"),
		single("scale in memory", " --in-memory"),
		single("scale in memory binary", " --in-memory --protocol binary"),
		killMode("nakama", 2),
		killMode("binary", 1),
		{
			name: "scale addr", args: quiet + onRunningServer + " --api-key defaultkey --name trial",
			setUp: with(runningServer), measured: []string{"200 players: actions"},
		},
	}
}

func verifyScalePage(x *trial) {
	// Targets may be missed on a busy machine, but each must have a measurement.
	for _, id := range []string{"T25 errors", "T25 exit"} {
		x.want(x.target(id).Value >= 0, "a measurement of "+id)
	}
	page := x.file("index.html")
	x.want(strings.Count(page, "<polyline") == 7, "seven plots")
	x.want(!strings.Contains(page, "NaN"), "plots without NaN")
}

// killMode kills a node under players who each have the given number of connections.
func killMode(protocol string, connections int) mode {
	// The players' sockets do not fit into one load process. A surviving node has room for half of them, and for the
	// 256 that read the writes back.
	const sockets = 600
	m := mode{
		name: "scale kill " + protocol, setUp: with(postgresInstalled), sockets: sockets,
		args: fmt.Sprintf("scale --kill --nodes 3 --protocol %s --sessions %d --seconds 1 --active 100 --stay 30s",
			protocol, sockets/connections),
		// A stalled machine can cause an election or a timeout, which players see as errors.
		timed: []string{"no errors", "no bystander got an error"},
		measured: product([]string{"after the kill: "},
			"half back", "bystanders' slowest action", "commands per returning player, with ordinary play"),
		verify: func(x *trial) {
			x.wantMetric("nodes", 3)
			x.wantMetric("load processes", 2)
		},
	}
	if protocol == "binary" {
		m.timed = append(m.timed, "they resumed their sessions")
		m.measured = append(m.measured, "after the kill: sessions resumed")
	}
	return m
}

func playingModes() []mode {
	const playing = "scale --smoke --population playing --seconds 1 --friends 3"
	// On a busy machine, a run may end before its first matches do. Package playing waits for them in its own test.
	const played = ": both kinds of match were played"
	return []mode{{
		name:  "playing overload",
		args:  playing + " --sessions 100 --nodes 3 --overload --slow-function --report $DIR",
		setUp: with(postgresInstalled),
		timed: []string{"3 nodes" + played, "3 nodes: no leader changed in the overload"},
		verify: func(x *trial) {
			x.wantMetric("3 nodes: players", 100)
			x.wantMetric("3 nodes: overload: players offered", 200)
			x.file("report.json")
		},
	}, {
		name: "playing nakama", args: playing + " --sessions 100 --nodes 1 --nakama $NAKAMA",
		setUp:  with(nakamaStandIn),
		timed:  []string{"Nakama" + played, "1 node" + played},
		verify: func(x *trial) { x.want(len(x.report.Peers) == 1, "the stand-in's results") },
	}, {
		name: "playing sdk", args: playing + " --sessions 100 --protocol binary --matches authoritative",
		setUp:    with(postgresInstalled),
		timed:    []string{"1 node: authoritative matches were played", "3 nodes: authoritative matches were played"},
		measured: []string{"3 nodes: players on node 3", "3 nodes: players per core over one node"},
	}, {
		name: "playing relayed", args: playing + " --sessions 100 --matches relayed --server $THRONG",
		setUp:    with(postgresInstalled),
		timed:    []string{"1 node: relayed matches were played"},
		measured: []string{"1 node: bare relay: deliveries", "1 node: CPU time per delivery over the bare relay"},
	}, {
		// The search ends at the open file limit.
		name: "playing search", args: playing, sockets: 80, setUp: with(postgresInstalled),
		timed:  []string{"1 node" + played},
		verify: func(x *trial) { x.wantMetric("1 node: players", 64) },
	}}
}

func soakModes() []mode {
	const soak = "soak --minutes 0.05 --sessions 100 --stay 2s --active 200"
	measured := []string{"server CPU", "peak RSS"}
	return []mode{{
		name: "soak", args: soak + " --friends 5 --room-size 5 --report $DIR", measured: measured,
		verify: func(x *trial) { x.file("index.html") },
	}, {
		name: "soak in memory", args: soak + " --in-memory", measured: measured,
	}}
}
