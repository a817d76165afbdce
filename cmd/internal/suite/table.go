package main

import "strings"

// list splits the lists of the table, which would be hard to read with quotes and commas.
var list = strings.Fields

// Tests with real processes often wait for timers, so more packages than cores can run at once.
var threeAtOnce = list("-p=3")

// The tests of planted bugs log what they found. In the gate, they get only the CPU time that other
// tests leave, and so need a long timeout.
var plantedFlags = list("-v -timeout=3h")

// gate lists the suites that .ci/run always runs, through targets of the Makefile.
var gate = []suite{{
	name:  "quick",
	stage: "test",
	// There is no pattern for cmd/internal/e2e or bench, because few packages there are quick.
	parts: []part{{mode: quick, packages: list(`
		netio/... shard/... durable/... lua/... js/... golang/... grid/... docs/... cmd/servertest
		cmd/internal/cli/... cmd/internal/config cmd/internal/importer/spool cmd/internal/lint
		cmd/internal/logging cmd/internal/network cmd/internal/node cmd/internal/secret
		cmd/internal/spelling cmd/internal/suite/... cmd/internal/e2e/develop cmd/internal/e2e/page
		cmd/internal/e2e/play cmd/internal/e2e/storage cmd/internal/goapi
		cmd/internal/languages`)}},
}, {
	name:  "postgres",
	stage: "test-postgres",
	needs: list("postgres pgbouncer"),
	parts: []part{
		{packages: list("durable/sql durable/recordtest/... durable/gamedb"), flags: threeAtOnce},
		{mode: slow, packages: list("durable/... grid/..."), flags: threeAtOnce},
	},
}, {
	name:  "crashes",
	stage: "test-crashes",
	needs: list("postgres ip ext4"),
	parts: []part{{
		packages: list("cmd/internal/cli/bench"),
		// The last two check that the suite benchmarks is complete, and start no server.
		tests: list(`
			TestSmallCrash TestSmallNemesis TestEveryModeHasARow TestCommandLinesOfAll`),
	}},
}, {
	name:  "released",
	stage: "test-released",
	needs: list("postgres"),
	parts: []part{{
		packages: list("cmd/internal/e2e/upgrade"),
		tests:    list("TestReleasedData TestMigration TestLastRelease"),
	}},
}, {
	name:  "race-core",
	stage: "race",
	needs: list("gcc"),
	parts: []part{{
		mode: raced,
		packages: list(`
			netio shard/host shard/files shard/cluster shard/forward shard/router shard/peer/...
			shard/accountcache shard/assembly shard/internal/raftnet shard/internal/migrate
			durable/wal durable/snapshot netio/internal/... grid/record/commit`),
	}, {
		mode:     raced,
		packages: list("shard/internal/sim"),
		tests:    list("TestSim"),
		flags:    list("-parallel=1"),
	}},
}, {
	name:  "mutants-core",
	stage: "mutants-core",
	parts: []part{{
		packages: list("bench/mutant"),
		tests:    list("TestCoreMutants TestEveryBugHasATest TestBugsApply"),
		flags:    plantedFlags,
	}},
}, {
	name:  "sim",
	stage: "sim",
	parts: []part{{mode: replayable, packages: list("shard/internal/sim")}},
}}

// everySuitesSubjects change how everything is built or run.
var everySuitesSubjects = list("go.mod go.sum Makefile .ci")

// suites lists the suites outside the gate. Each must take at most 20 minutes on two slow cores,
// with warm caches.
var suites = []suite{{
	name:    "server",
	summary: "One real server: its commands, APIs, staff, support tools and defences",
	needs:   list("postgres pgbouncer systemd lua"),
	parts: []part{{
		packages: list(`
			cmd/internal/e2e/server cmd/internal/e2e/abuse cmd/internal/e2e/support
			cmd/internal/e2e/staff cmd/internal/e2e/events cmd/internal/gen/rights`),
		flags: threeAtOnce,
	}, {
		mode:     slow,
		packages: list("cmd/... netio/... shard/... lua/... js/... golang/... docs/..."),
		flags:    threeAtOnce,
	}},
	subjects: list(`
		grid netio durable lua js cmd/throng cmd/internal/cli cmd/internal/config
		cmd/internal/datadir cmd/internal/logging cmd/internal/network cmd/internal/node
		cmd/internal/secret cmd/internal/spelling docs/deploy docs/examples
		docs/reference/roles.md`),
}, {
	name:    "cluster",
	summary: "Clusters of real processes with PostgreSQL, under kills and lasting faults",
	needs:   list("postgres proxies chromium examples"),
	parts: []part{{
		packages: list(`
			cmd/internal/e2e/cluster cmd/internal/e2e/faulttable cmd/internal/e2e/revocation
			cmd/internal/e2e/matchmaker`),
		flags: threeAtOnce,
	}},
	subjects: list(`
		shard durable grid netio/internal netio/admin cmd/internal/node cmd/internal/cli/admin
		cmd/internal/cli/cluster cmd/internal/cli/script bench/process docs/examples README.md
		docs/operate/proxy.md docs/operate/production.md docs/operate/bad-deploy.md
		docs/reference/guarantees.md netio/console/web/src/pages/cluster`),
}, {
	name:    "restore",
	summary: "Backups and restores, and imports from Nakama",
	needs:   list("postgres pgbouncer minio"),
	parts: []part{{
		packages: list("cmd/internal/e2e/restore cmd/internal/importer cmd/internal/cli/importer"),
		flags:    threeAtOnce,
	}, {
		mode:     slow,
		packages: list("durable/backup/..."),
	}},
	subjects: list(`
		durable shard grid cmd/internal/node cmd/internal/importer cmd/internal/cli/admin
		cmd/internal/cli/backup cmd/internal/cli/importer`),
}, {
	name:    "deploy",
	summary: "Nodes and backups of older releases, the image, and the chart on Kubernetes",
	needs:   list("postgres pgbouncer minio ip kubernetes helm"),
	parts:   []part{{packages: list("cmd/internal/e2e/deploy cmd/internal/e2e/upgrade")}},
	subjects: list(`
		docs/deploy Dockerfile .dockerignore shard durable grid/featurelevels.go
		cmd/internal/config cmd/internal/node cmd/internal/cli/serve cmd/internal/gen/image
		docs/operate/configure.md`),
}, {
	name:    "sdks",
	summary: "The SDKs for Go, TypeScript, C# and Godot, and their last release",
	// The test in Chromium uses the console's Playwright.
	needs: list("postgres typescript dotnet mono godot xvfb chromium console proxies"),
	parts: []part{{packages: list("cmd/internal/e2e/sdk")}},
	subjects: list(`
		netio/typescript netio/csharp netio/godot netio/client netio/wire netio/internal
		netio/websocket grid js lua cmd/internal/cli/script cmd/internal/gen/sdk docs/howto
		docs/start README.md netio/typescript/README.md netio/csharp/README.md
		netio/godot/README.md`),
}, {
	name:    "modules",
	summary: "Go modules, built into the server as a game builds them",
	needs:   list("postgres pgbouncer gcc modules"),
	parts:   []part{{packages: list("cmd/internal/e2e/gomodule")}},
	subjects: list(`
		golang grid/script grid/authoritative grid/nakama cmd/server cmd/servertest
		cmd/internal/gobuild cmd/internal/cli/script cmd/internal/gen/golang`),
}, {
	name:    "console",
	summary: "The web console in Chromium, on three nodes",
	needs:   list("postgres chromium console"),
	// Chromium aborts its requests when another test changes a network interface, and times out
	// on a saturated CPU, so nothing runs beside it.
	parts:    []part{{packages: list("cmd/internal/e2e/console")}},
	subjects: list("netio/console netio/admin cmd/internal/gen/admin"),
}, {
	name:     "docs",
	summary:  "The manual's commands and examples, its generators, and the site",
	needs:    list("postgres minio chromium examples typescript tsc modules"),
	parts:    []part{{packages: list("cmd/internal/e2e/docs/... cmd/internal/gen/...")}},
	alsoMake: "test-docs",
	subjects: list(`
		*.md docs cmd/internal/gen cmd/internal/cli cmd/internal/config grid/manual grid/script`),
}, {
	name:    "tools",
	summary: "The contributors' recipes, and the scripts and runtime behind these tests",
	parts: []part{
		{mode: slow, packages: list("cmd/internal/lint cmd/internal/suite/...")},
		{packages: list("bench/replay")},
	},
	subjects: list(`
		docs/internals/recipes cmd/internal/gen cmd/internal/sim bench/replay grid/core
		grid/internal`),
}, {
	name:    "benchmarks",
	summary: "Every mode of every benchmark, at its smallest size",
	needs:   list("postgres redis ip ext4 ratings modules"),
	parts: []part{
		{packages: list("bench/..."), flags: threeAtOnce},
		// The overload benchmark first measures the machine's capacity, so nothing runs beside it.
		{packages: list("cmd/internal/cli/bench")},
	},
	subjects: list("bench cmd/internal/cli cmd/internal/config netio/client"),
}, {
	name:    "race",
	summary: "The race detector on the server's other packages, and on a server under abuse",
	needs:   list("gcc postgres pgbouncer minio"),
	parts: []part{{
		mode:     raced,
		packages: list("netio/... shard/... durable/... grid/... js"),
	}, {
		mode:     raced,
		packages: list("lua lua/sandbox"),
		tests: list(`
			TestModulesRunOnceAndShareVariables TestMatchShare TestSharedCounters
			TestSharedMemoryIsBounded`),
	}, {
		mode:     raced,
		packages: list("cmd/internal/e2e/abuse"),
		tests:    list("TestAbuse TestAbuseOverTLS"),
		flags:    list("-parallel=1"),
	}},
	subjects: list("netio shard durable grid js lua"),
}, {
	name:     "seeds",
	summary:  "100 seeds of the simulation, which must have enough of every event and fault",
	alsoMake: "sim-hundred",
	subjects: list("shard durable grid"),
}, {
	name:    "race-sim",
	summary: "The race detector on the simulation's scenarios",
	needs:   list("gcc"),
	parts: []part{{
		mode:     raced,
		packages: list("shard/internal/sim"),
		flags:    list("-parallel=1 -timeout=2h"),
	}},
	subjects: list("shard durable"),
}, {
	name:     "mutants",
	summary:  "The planted bugs that the gate leaves out, in the simulation and in model tests",
	needs:    list("postgres pgbouncer"),
	parts:    []part{{packages: list("bench/mutant"), flags: plantedFlags}},
	subjects: list("shard durable grid bench/mutant bench/replay cmd/internal/sim"),
}, {
	name:    "mutants-nemesis",
	summary: "The planted bugs that the nemesis must find in real servers",
	needs:   list("postgres ip ext4"),
	parts: []part{{
		packages: list("cmd/internal/cli/bench"),
		tests:    list("TestPlantedBugIsFound"),
		tag:      "planted",
		flags:    plantedFlags,
	}},
	subjects: list("bench/faults/nemesis bench/mutant"),
}}

// unraced lists the tests that run only without the race detector, which makes them ten times
// slower. Other tests run the same concurrent code. A name applies to every package.
var unraced = []string{
	// They try every byte, crash point or split of an input.
	"TestFlippedByteAfterCloseIsNoticed", "TestFlippedByteAfterCrashIsNoticed",
	"TestInspectSaysWhatOpenRefuses", "TestInspectSaysWhatIsRefused", "TestDecodeInPieces",
	"TestALogThatLostItsEndIsRefused", "TestACrashWhileTablesGetNewVersions", "TestDamageIsNoticed",
	"TestWhatCannotBeReadIsStillThere", "TestLeadersDieAtEachStep", "TestBrokenLinks",
	"TestLongOutageDuringAStep",
	// They fill a state machine to its limits, or compare it with a model at length.
	"TestAUserHasSoManySessions", "TestASlotHasSoManySessionsAndTokens", "TestFullStreamOrSlot",
	"TestTailWaitsForTheArchive", "TestRewindKeepsRequestIDs", "TestLargeMetadata",
	"TestRanksOfALargeSpreadBoard", "TestRetriedReversalIsReported", "TestSameResultsAsAScan",
	"TestCoarseIndexMatchesModel", "TestReleasedLevelsAreClosed", "TestCrowdOfClients",
	"TestRulesDecideTheBalance", "TestEveryChangeAppliesOnce",
	// They count bytes or work.
	"TestOldPeriodsLeaveMemory", "TestIdleBoardsLeaveMemory", "TestIdleMatchesLeaveMemory",
	"TestMemoryPerFollow", "TestBytesPerObject", "TestPagesVisitFewEntries", "TestIdleHTTPIsSmall",
	"TestCostOfAJoinGrowsOnlyByItsStatus", "TestABackupHoldsUpNobody",
	"TestSearchesVisitFewEntries", "TestWideConditions", "TestChatDoesNotWaitForEarlierRounds",
	// A single call would take its whole time limit.
	"TestBurstOfLongCalls",
	// They repeat other tests with another database or other faults.
	"TestCluster", "TestFeaturesOnADatabase", "TestAsOnCockroach", "TestStoreConformsBehindFaults",
	"TestStepsPayOnce",
	"TestCheckpointsUnderFaults", "TestSlowDisksElectLeaders", "TestOneWrongClockChangesNothing",
}
