package mutant

import (
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const (
	sim = "shard/internal/sim"
	// movesTest is the test in package shard that must find the planted bugs in slot migration.
	movesTest = "TestASlotThatMovesIsAsOneThatStays"
)

// A catch names the test that a bug must fail. The test's output must match the regexp in finding, so that an
// unrelated failure does not count.
type catch struct{ bug, dir, test, finding string }

// coreCatches run in the gate, and otherCatches in the suite mutants.
var coreCatches = []catch{
	// Raft's safety
	{"ackearly", sim, "TestSim", `is Illegal|acknowledged twice|a stale read shows|a move is lost|behind a checkpoint`},
	{"applyunsynced", sim, "TestPowerFailsBetweenSendAndSync", `score was acknowledged`},
	{"commitunsynced", sim, "TestPowerFailsBetweenSendAndSync", `has committed a minority's score`},
	{"nobarrier", sim, "TestANewLeaderHasAll", `answers without the score`},
	{"nofsync", sim, "TestSim", `is corrupt: .* acknowledged`},
	// Leases
	{"leaseforever", sim, "TestAnswersThatComeLate", `by a lease that is over`},
	{"leaseanswer", sim, "TestAnswersThatComeLate", `by a lease that is over`},
	{"leaseslept", sim, "TestALeaderThatSlept", `by a lease that is over`},
	// Retries
	{"failunknown", sim, "TestDeposedLeaderDoesNotKnowTheOutcome", `was reported as failed`},
	{"forgetids", sim, "TestSim", `is Illegal|the replicas of shard|pushed twice`},
	{"forgetevicted", sim, "TestCrowdOfClients", `were applied twice`},
	{"playtwice", sim, "TestSim", `a move is lost or made twice`},
	{"broadcasttwice", sim, "TestSim", `lists the wrong notifications`},
	// Revocation
	{"banunconfirmed", sim, "TestBanReachesAPartitionedGateway", `ban was acknowledged`},
	{"bannewleader", sim, "TestBanReachesAPartitionedGateway", `ban was acknowledged`},
	{"banrepeated", sim, "TestBanReachesAPartitionedGateway", `ban was acknowledged`},
	{"banmoved", sim, "TestBanAfterAMigration", `ban was acknowledged`},
}

var otherCatches = []catch{
	{"movevisitsall", sim, "TestMovingASlotVisitsNoOthers", `moving an empty slot visits \d{4}`},
	{"activateunswitched", sim, "TestSenderWithAnOldTable", `but the table names shard`},
	{"ignorerival", "shard/host", "TestNoElectionStartsWhileARivalStands", `a second election has started`},
	{"transferagain", "shard/host", "TestLeaderServesAgainAfterTransfersTimedOut", `node 1 serves again`},
	{"lastslowsync", "shard/internal/fitness", "TestLastSlowSyncIsNotOutpaced", `the last slow sync is outpaced`},
	{"foundforever", sim, "TestFounderReturnsAfterItWasReplaced", `the founder has not registered`},
	{"nograce", sim, "TestSim", `cannot be resumed, though its grace is not over`},
	{"fullok", sim, "TestSim", `is corrupt: the record .* is damaged`},
	{"replay", sim, "TestSim", `was pushed twice`},
	{"stalestatus", sim, "TestSim", `a follower shows stale statuses`},
	{"noticed", sim, "TestSim", `is shadow-banned`},
	{"idleboard", sim, "TestSim", `wanted are the first|is Illegal|the replicas of shard`},
	{"idlematch", sim, "TestSim", `the replicas of shard|a move is lost`},
	{"settleearly", sim, "TestSim", `present in room`},
	{"forgetchannel", sim, "TestSim", `the diary lost its numbering|diary.* was pushed twice`},
	{"keepmatched", sim, "TestSim", `was matched twice`},
	{"showunsaved", sim, "TestSim", `has shown a state that was undone`},
	{"keepkicks", "grid/authoritative", "TestInterruptedStepLeavesNoTrace", `has had an effect`},
	{"forgetcallers", sim, "TestSim", `the call .* was applied twice`},
	{"callovertakes", sim, "TestSim", `the call .* was applied out of order`},
	{"stepunstored", sim, "TestSim", `in a ledger more often than in the table's history`},
	{"stepreseeded", sim, "TestSim", `in a ledger more often than in the table's history`},
	{"plainunstored", sim, "TestSim", `in a ledger more often than in the table's history`},
	{"skipsearlier", "cmd/internal/languages", "TestPlainMatchCrashesAtEveryWrite", `the wallet has`},
	{"signalsagain", "cmd/internal/languages", "TestSignalFromEndedPaysOnce", `the wallet has`},
	{"taskunsaved", sim, "TestStepsPayOnce", `the cup's prize \d+ has paid`},
	{"writecutoff", "cmd/internal/languages", "TestCatchingCannotHideAPayment", `the match has counted`},
	{"stepidsexpire", sim, "TestLongOutageDuringAStep", `points for \d+ payments|in a ledger more often`},
	{"stepsunlisted", sim, "TestLongOutageDuringAStep", `points for \d+ payments|in a ledger more often`},
	{"endedforgets", sim, "TestSim", `For:prize .* in a ledger more often`},
	{"jobgivesup", sim, "TestStepsPayOnce", `the job \d+ has paid`},
	{"refundforgets", sim, "TestStepsPayOnce", `the refund \d+ has paid`},
	{"endedgivesup", sim, "TestSim", `the stakes differ from the prizes`},
	{"endedkeepsrecord", sim, "TestSim", `the records of \d+ tables remain`},
	{"resumeactive", sim, "TestSim", `of version \d+ resumes with version`},
	{"answerlatest", sim, "TestSim", `was answered with .* but the history has`},
	{"endedskipped", sim, "TestSim", `has never run ended`},
	{"endedreseeded", sim, "TestSim", `ends in two ways`},
	{"downtimecounts", sim, "TestSeatsOutlastAStop", `has lost the seat`},
	{"dropreturned", sim, "TestInputsFollowAMovingMatch", `gets input \d+ of|has got \d+ of the \d+ inputs`},
	{"ticksfrozen", sim, "TestInputsFollowAMovingMatch", `gets answer \d+ after`},
	{"olddiskvotes", sim, "TestOldDiskUndoesNothing", `acknowledged scores are left`},
	{"forgottenvotes", sim, "TestOldDiskAsksEveryWitness", `acknowledged scores are left`},
	{"silentrollback", sim, "TestMostDisksGoBack", `has the rollback`},
	{"rollbackraces", sim, "TestAllDisksGoBack", `has the rollback`},
	{"noscrub", sim, "TestScrubReplacesDamagedSnapshots", `does not serve`},
	{"hinderedleads", sim, "TestANodeWithoutTheDatabaseHandsOver", `without the database leads`},
	{"doomedwrite", "durable/dbhistory", "TestNameMovesWhileConnectionsStay", `a doomed write`},
	{"restoredjobpays", "grid/script/job/blackbox", "TestRestoredJobRepeatsNothing", `got 1, want 0`},
	{"restoreunbans", "grid/account/blackbox", "TestRestoreKeepsSanctions", `after the restore`},
	{"overtakeshost", "grid/authoritative", "TestTheNextHostWaitsForEarlierMessages", `got .*second`},
	{"leavesheld", "grid/authoritative", "TestHeldMessagesMoveWithADurableMatch", `want .*first second`},
	{"leavesqueue", "grid/authoritative", "TestInputsOfAStoppedNodeMoveWithTheirMatch", `want .*first second`},
	{"skipsenders", "grid/authoritative", "TestADetourWaitsForOtherEventLoops", `want .*second third`},
	{"nolastsave", sim, "TestSeatsOutlastAStop", `gets input \d+ of|has got \d+ of the \d+ inputs`},
	{"restorenames", sim, "TestRestoreBringsClosedPeriods", `damaged|node \d+: `},
	{"spectatorsees", sim, "TestSpectatorsSeeNothingPrivate", `a spectator gets private data`},
	{"sharedtables", "durable/wal", "TestManyShardsWriteNoMoreThanFew", `times as much as 4`},
	{"smalltables", "durable/wal", "TestSlowShardsDoNotCollectSmallFiles", `more than \d+ sstables`},
	{"prunelastcopy", "durable/backup/schedule", "TestLastBackupWithADamagedPeriodIsKept", `the store has`},
	{"dropheld", "durable/checkpoint", "TestLastVersionWithADamagedPeriodIsHeld", `slot 0 has`},
	{"skipchange", sim, "TestCheckpointsUnderFaults", `the checkpoint differs from the state`},
	{"restoreunnoticed", sim, "TestRestoreDuringRetention", `the rules keep`},
	{"restorelocked", sim, "TestRestoreDuringRetention", `the rules keep|is being deleted`},
	{"restoreidle", sim, "TestRetentionAfterRestore", `the rules keep`},
	{"misdatedmemory", sim, "TestRetentionAfterRestore", `has left the old message`},
	{"misdatedarchive", sim, "TestRetentionAfterRestore", `has left the old message`},
	{"segmentunsynced", sim, "TestClosedPeriodsSurvivePowerCuts", `is damaged|history`},
	{"segmentcollected", sim, "TestClosedPeriodsSurvivePowerCuts", `is damaged|history`},
	{"reserveignored", sim, "TestCopiesLeaveRoomOnSmallDisks", `below its minimum`},
	{"moveignoresdisk", sim, "TestMoveLeavesRoomOnSmallDisks", `below its minimum`},
	{"movekeepsparts", sim, "TestMoveLeavesRoomOnSmallDisks", `keeps \d+ bytes`},
	{"segmentunsent", sim, "TestClosedPeriodsAreCopied", `is damaged|history`},
	{"movedunsynced", sim, "TestMovedFilesSurvivePowerCutsAlone", `is damaged|history`},
	{"movedcollected", sim, "TestMovedFilesSurvivePowerCuts", `is damaged|history`},
	{"movedunlogged", sim, "TestLogKeepsTheMovedFiles", `is damaged|history`},
	{"movedthroughlog", sim, "TestAddedShardSharesTheFiles", `the move has logged`},
	{"movedlate", "shard/internal/migrate", "TestPeriodThatClosesAsTheMoveBeginsMovesAsAFile", `the parts have`},
	{"movedagain", sim, "TestMovedFilesAreSentOnce", `bytes of a history of`},
	{"segmentunchecked", sim, "TestDamagedPeriodIsRepaired", `history|is not repaired`},
	{"segmentsresent", sim, "TestLaggingFollowerGetsOnlyMissingFiles", `bytes of history got`},
	{"repairdrops", sim, "TestDamageOnSeveralReplicas", `cost the majority|history|the present has stopped`},
	{"dropunchecked", sim, "TestLastCopyOutlivesItsReplica", `history is not repaired`},
	{"snapshotreplaces", sim, "TestLastCopyOutlivesItsReplica", `history is not repaired`},
	{"damagehalts", sim, "TestPeriodsWithoutACopy", `stops on a healthy disk|history|the present has stopped`},
	{"sealforgets", "grid/leaderboard", "TestSealedPeriodsChangeNoResult", `differ`},
	{"rewriteall", "shard/host", "TestRenameGrowsTheHistoryByATenthAtMost", `the folder grew by`},
	{"rewriteunbounded", "shard/host", "TestOverdueRewritesAreBounded", `the folder grew by`},
	{"checkpointkeepsdeleted", "shard", "TestDeletedScoreLeavesTheCheckpoint", `still has the deleted score`},
	{"logkeepsdeleted", "shard/host", "TestOldCommandsLeaveTheLog", `still has an old command`},
	{"losechanges", "shard", movesTest, `the slot is not as if it had stayed|was answered|the board is`},
	{"forgetids", "shard", movesTest, `the slot is not as if it had stayed|was answered|the board is`},
	{"stalemoves", "shard", movesTest, `ABORTED|the slot is not as if it had stayed|was answered|step 0x`},
	{"serveearly", "shard", movesTest, `both shards serve the slot`},
	{"nosweep", sim, "TestSim", `may not be there`},
	{"lateentry", "grid/session/blackbox", "TestEnter", `who was just kicked enters`},
	{"rememberpeace", "grid/friend/blackbox", "TestStream", `enters by node .*: <nil>`},
	{"readagain", "grid/script/job/blackbox", "TestExactlyOnce", `coins, want|were paid, want|too much is taken`},
	{"onehostunwatched", "durable/dbhistory", "TestNameMovesWhileConnectionsStay", `until the node reports a second`},
	{"anyprotocol", "netio", "TestMixedRoom", `a member that speaks .* was sent`},
	{"newestlevel", "cmd/internal/e2e/upgrade", "TestReleasedData/format-[1-6]/replay", `replays differently`},
}

func TestEveryBugHasATest(t *testing.T) {
	tree, err := load()
	if err != nil {
		t.Fatal(err)
	}
	catches := slices.Concat(coreCatches, otherCatches)
	for name := range tree.bugs {
		caught := slices.ContainsFunc(catches, func(c catch) bool { return c.bug == name })
		if !caught && name != "diverge" { // cmd/internal/e2e/cluster plants this one in one node of three
			t.Errorf("no test is listed for the bug %s", name)
		}
	}
	for _, c := range catches {
		if tree.bugs[c.bug] == nil {
			t.Errorf("%s has no bug %s", list, c.bug)
		}
	}
}

func TestCoreMutants(t *testing.T) {
	checkCatches(t, coreCatches)
	t.Run("replay command", checkReplayCommand)
}

func TestOtherMutants(t *testing.T) { checkCatches(t, otherCatches) }

// checkCatches checks that each bug fails its test. The bugs run in turn, because they share the first one's build.
func checkCatches(t *testing.T, catches []catch) {
	for _, c := range catches {
		t.Run(c.bug, func(t *testing.T) {
			out, err := run(t, c.command(t)...)
			found := regexp.MustCompile(`(?m)^ .*(` + c.finding + `).*$`).FindString(out)
			if err == nil || found == "" {
				out = strings.ReplaceAll(out, "rerun: ", "") // these failures are not the ones to list
				t.Fatalf("%s did not find the bug: %v\n%s\nrerun: .ci/go-test -v -run='%s$' ./bench/mutant",
					c.test, err, out, t.Name())
			}
			t.Logf("%s found: %.300s", c.test, strings.TrimSpace(found))
		})
	}
}

// command returns the command that runs the test with the bug planted.
func (c catch) command(t *testing.T) []string {
	only := "-run=^" + c.test + "$"
	if c.dir == sim {
		args := []string{"go", "tool", "sim", only, "-sim.bug", c.bug, "-sim.until", c.finding}
		if c.test == "TestSim" { // a scenario must catch its bug with the seeds that the gate runs
			args = append(args, "-sim.seeds=200")
		}
		return args
	}
	flags, err := BuildFlags(t.TempDir(), c.bug)
	if err != nil {
		t.Fatal(err)
	}
	args := append([]string{"go", "test", "../../" + c.dir, only, "-count=1", "-vet=off", "-timeout=1h"}, flags...)
	if c.test == movesTest {
		args = append(args, "-rapid.checks=3000") // the default 100 checks may miss the bug
	}
	return args
}

// run runs a test that is expected to fail, and so keeps neither its logs nor its failing input.
func run(t *testing.T, args ...string) (string, error) {
	cmd := exec.Command(args[0], args[1:]...)
	// Under root, PostgreSQL runs as another user, who could not reach its socket in t.TempDir.
	dir, err := os.MkdirTemp("", "mutant")
	if err == nil {
		defer os.RemoveAll(dir)
		err = os.Chmod(dir, 0o755)
	}
	if err != nil {
		t.Fatal(err)
	}
	cmd.Env = append(os.Environ(), "TMPDIR="+dir, "RAPID_NOFAILFILE=true", "RAPID_SHRINKTIME=0s")
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// checkReplayCommand checks that the command which a failure prints fails at the same step, with the same log.
func checkReplayCommand(t *testing.T) {
	out, _ := run(t, "go", "tool", "sim", "-run=TestSim", "-parallel=1", "-sim.bug=ackearly", "-sim.until=.")
	if strings.Contains(out, "seeds will not replay") {
		t.Skip("the deterministic runtime does not fit this version of Go")
	}
	failure := regexp.MustCompile(`(?s)(seed \d+ at \S+, step \d+).*?(the hash \w+).*?rerun: ([^\n]+)`)
	first := failure.FindStringSubmatch(out)
	if first == nil {
		t.Fatalf("the failure has no step, hash or command:\n%s", out)
	}
	out, err := run(t, "sh", "-c", first[3])
	again := failure.FindStringSubmatch(out)
	if err == nil || again == nil || !slices.Equal(first[1:], again[1:]) {
		t.Errorf("want %q again, got %v:\n%s", first[1:], err, out)
	}
}
