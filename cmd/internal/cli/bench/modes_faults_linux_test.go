package bench_test

import (
	"errors"
	"slices"
	"strings"

	"github.com/thronggrid/throng/bench/needs"
)

func faultModes() []mode {
	return slices.Concat(diskModes(), connectionFaultModes(), clusterFaultModes())
}

const crashSize = " --clients 2 --writes-min 10 --seed 1"

func smallCrash() mode {
	return mode{args: "crash --cycles 3" + crashSize, measured: []string{"records compared, last cycle"}}
}

func diskModes() []mode {
	compared := []string{"records compared, last cycle"}
	return []mode{{
		name: "crash power", args: "crash --power --cycles 2" + crashSize, setUp: with(mayMountDisks),
		measured: compared,
	}, {
		// The cycles fill the disk at once, quickly and slowly.
		name: "diskfull", args: "diskfull --cycles 3" + crashSize, setUp: with(mayMountDisks), measured: compared,
		verify: func(x *trial) { x.wantMetric("times the disk was filled", 3) },
	}}
}

func connectionFaultModes() []mode {
	const events = "events --players 8 --rate 800 --seconds 0.2 --away 500ms"
	eventForEachWrite := func(x *trial) {
		x.want(x.metrics["events"] >= x.metrics["acknowledged writes"], "an event for each write")
	}
	const resume = "resume --smoke --drops 2"
	loaded := []string{"there was load"}
	acknowledged := []string{"messages acknowledged"}
	return []mode{{
		name: "events", args: events + " --kills 2", checks: 3, verify: eventForEachWrite,
	}, {
		name: "events cluster", args: events + " --nodes 3 --kills 3", checks: 3, verify: eventForEachWrite,
	}, {
		name: "events database", args: events + " --nodes 3 --kills 3 --database", setUp: with(postgresInstalled),
		checks: 3, verify: eventForEachWrite,
	}, {
		name: "resume", args: resume + " --sessions 20 --rate 200", timed: loaded, measured: acknowledged,
		verify: func(x *trial) {
			const roomSize = 10
			x.wantMetric("messages given", roomSize*x.metrics["messages acknowledged"])
			x.wantMetric("connections lost", 8)
			x.want(x.metrics["sessions resumed"] >= 8, "every session to resume")
		},
	}, {
		// Sessions resume on other nodes after losing their sockets, and after losing their node.
		name: "resume cluster", args: resume + " --nodes 3 --sessions 30 --rate 100",
		timed: loaded, measured: acknowledged,
		verify: func(x *trial) {
			x.want(x.metrics["connections lost"] > 6, "more lost connections than one reset causes")
			x.want(x.metrics["sessions resumed on another node"] > 6, "the killed node's sessions to move")
		},
	}, {
		name: "resume addr", args: resume + " --sessions 20 --rate 200" + onRunningServer, setUp: with(runningServer),
		timed: loaded, measured: acknowledged,
	}}
}

const nemesis = "nemesis --smoke --nodes 3 --minutes 0.05 --clients 3 --seed 1"

// smallNemesis injects a fault or two. So few may not hit a leader, and the write rate depends on the machine.
func smallNemesis() mode {
	return mode{
		args: nemesis, timed: []string{"leaders changed", "writes kept coming"},
		measured: []string{"faults", "writes acknowledged"},
		verify:   func(x *trial) { x.want(len(x.report.Faults) > 0, "a list of faults") },
	}
}

func clusterFaultModes() []mode {
	const failover = "failover --nodes 3 --kills 1 --rate 100"
	return []mode{{
		name: "failover", args: failover + " --pauses 1 --cuts 0 --hangs 1", targets: 3,
		measured: []string{"leader killed, next write, max", "leader paused, next write, max",
			"node hung, relayed match frozen, max", "node hung, authoritative match frozen, max"},
		verify: func(x *trial) { x.want(len(x.report.Faults) == 2, "a kill and a pause") },
	}, {
		name: "failover cut", args: failover + " --pauses 0 --cuts 1 --hangs 0",
		verify: func(x *trial) {
			if network := x.report.Env.Versions["network"]; strings.Contains(network, "skipped") {
				needs.Met(x, errors.New(network))
			}
			x.want(len(x.report.Faults) == 2, "a kill and a partition")
		},
	}, {
		// A starved machine is a fault: it causes elections and alarms.
		name: "nemesis calm", args: nemesis + " --calm --keep $DIR", measured: []string{"writes acknowledged"},
		timed: []string{"no leader moved", "the status named each lasting fault, and was OK without one"},
		verify: func(x *trial) {
			x.wantMetric("faults", 0)
			x.file("node-1.log")
		},
	}, {
		name: "matchmaker kill", args: "matchmaker --smoke --nodes 3 --kill --players 360 --seconds 1.5",
		measured: []string{"nodes killed"}, checks: 4,
	}}
}

func overload() mode {
	phases := []string{"saves", "password logins", "waiting function", "hung database"}
	shared := phases[:3] // the phases in which a modest player competes with a greedy one
	return mode{
		args: "overload --seconds 3 --database-kib 1024", setUp: with(postgresInstalled), targets: 7,
		// A stall makes the requests in flight time out or be refused. So the test requires that most requests are
		// served, where the benchmark requires all.
		timed: slices.Concat(
			product(phases, ": refusals are quick", ": pings and unrelated requests are served",
				": /livez and the admin port answer"),
			product(shared, ": a modest player is served beside a greedy one")),
		measured: []string{"hung database, refused", "waiting function, goodput"},
		verify: func(x *trial) {
			for _, name := range product(phases, ", unrelated requests served, worst kind") {
				x.want(x.metrics[name] > 50, "over 50% in "+name)
			}
			// These requests are too few to judge each phase.
			x.want(x.mean(product(shared, ", modest player's requests served")) > 50,
				"most of the modest player's requests to be served")
			x.want(x.mean(product(phases, ", admin requests served")) > 50, "most admin requests to be served")
		},
	}
}

func (x *trial) mean(metrics []string) float64 {
	sum := 0.0
	for _, name := range metrics {
		sum += x.metrics[name]
	}
	return sum / float64(len(metrics))
}
