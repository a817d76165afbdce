package bench_test

import (
	"slices"
	"strings"
)

func operationModes() []mode {
	return slices.Concat(reshardModes(), restoreModes(), importModes(), []mode{{
		name: "rolling", args: "rolling --nodes 3 --rounds 1 --rate 100",
		measured: []string{"sessions resumed"}, targets: 2,
		verify: func(x *trial) { x.wantMetric("restarts", 3) },
	}, {
		// T14 selects bench rolling, which is the cheapest part at its full size.
		name: "all", args: "all --only T14 --baseline $THRONG --report $DIR",
		measured: []string{"rolling: restarts"},
		verify: func(x *trial) {
			x.want(strings.Contains(x.file("index.html"), "× the baseline"), "a comparison with the baseline")
			x.file("rolling.json")
		},
	}})
}

func reshardModes() []mode {
	const reshard = "reshard --smoke --rooms 20 --rate 100"
	moved := []string{"records moved", "slots moved in", "longest freeze of a slot", "data moved"}
	played := []string{"writes to moving slots, p99", "writes to other slots, p99", "logins, p99",
		"relayed match data, p99", "authoritative match data, p99"}
	return []mode{{
		// At this rate, the migrations must usually be repeated for enough samples.
		name: "reshard boards", args: "reshard --smoke --rooms 20 --rate 3 --records 100 --load boards",
		measured: slices.Concat(moved, []string{"all writes, p99"}), targets: 3, checks: 6,
		verify: func(x *trial) { x.want(x.metrics["all writes, samples"] >= 20, "ten samples for each p99") },
	}, {
		name: "reshard aged", args: reshard + " --records 10000 --aged 300", setUp: with(postgresInstalled),
		measured: slices.Concat(moved, played), targets: 3, checks: 11,
	}, {
		name: "reshard kill", args: reshard + " --records 100 --kill",
		measured: slices.Concat(played, []string{"slots moved in", "deaths of who led the meta group"}),
		checks:   10,
	}}
}

func restoreModes() []mode {
	const checkpoint = "checkpoint --smoke --records 5000 --rate 100 --away 1s"
	restored := []string{"first checkpoint", "restore 2, recovery point"}
	steps := []string{"add a node", "add a shard", "lose a disk", "restart", "checkpoint", "restore"}
	return []mode{{
		name: "checkpoint", args: checkpoint, setUp: with(postgresInstalled), measured: restored, targets: 4,
	}, {
		name: "checkpoint aged", args: checkpoint + " --aged 300", setUp: with(postgresInstalled),
		measured: restored, targets: 4,
	}, {
		name: "aged", args: "aged --accounts 1000 --rate 20", env: "THRONG_DEAD_AFTER=6s THRONG_BALLAST_BYTES=1MiB",
		setUp: with(postgresInstalled),
		measured: product(steps,
			", time", ", peak memory", ", memory while serving", ", memory in use", ", data directory", ", database"),
	}}
}

func importModes() []mode {
	row := func(name, flags string) mode {
		return mode{name: name, args: "import " + flags, setUp: with(postgresInstalled),
			measured: []string{"importer peak memory", "second import"}}
	}
	return []mode{
		row("import", "--players 1000 --kill none"),
		row("import kill importer", "--players 3000 --kill importer"),
		row("import kill server", "--players 3000 --kill server"),
		row("import cluster", "--players 3000 --kill server --nodes 3"),
	}
}
