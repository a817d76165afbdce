package mutant

import (
	"os"
	"os/exec"
	"regexp"
	"slices"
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

var catches = []catch{
	{"ackearly", sim, "TestSim", `is Illegal|acknowledged twice|a move is lost|went back behind a checkpoint`},
	{"applyunsynced", sim, "TestPowerFailsBetweenSendAndSync", `score was acknowledged`},
	{"banunconfirmed", sim, "TestBanReachesAPartitionedGateway", `ban was acknowledged`},
	{"bannewleader", sim, "TestBanReachesAPartitionedGateway", `ban was acknowledged`},
	{"banrepeated", sim, "TestBanReachesAPartitionedGateway", `ban was acknowledged`},
	{"banmoved", sim, "TestBanAfterAMigration", `ban was acknowledged`},
	{"commitunsynced", sim, "TestPowerFailsBetweenSendAndSync", `has committed a minority's score`},
	{"leaseforever", sim, "TestAnswersThatComeLate", `by a lease that is over`},
	{"leaseanswer", sim, "TestAnswersThatComeLate", `by a lease that is over`},
	{"leaseslept", sim, "TestALeaderThatSlept", `by a lease that is over`},
	{"nobarrier", sim, "TestANewLeaderHasAll", `answers without the score`},
	{"failunknown", sim, "TestSim", `is Illegal`},
	{"nofsync", sim, "TestSim", `is corrupt: .* acknowledged`},
	{"forgetids", sim, "TestSim", `is Illegal|the replicas of shard|pushed twice`},
	{"forgetevicted", sim, "TestCrowdOfClients", `were applied twice`},
	{"nograce", sim, "TestSim", `cannot be resumed, though its grace is not over`},
	{"fullok", sim, "TestSim", `is corrupt: the record .* is damaged`},
	{"replay", sim, "TestSim", `was pushed twice`},
	{"stalestatus", sim, "TestSim", `a follower shows stale statuses`},
	{"noticed", sim, "TestSim", `is shadow-banned`},
	{"idleboard", sim, "TestSim", `wanted are the first|is Illegal|the replicas of shard`},
	{"idlematch", sim, "TestSim", `the replicas of shard|a move is lost`},
	{"settleearly", sim, "TestSim", `present in room`},
	{"forgetchannel", sim, "TestSim", `the diary lost its numbering|diary.* was pushed twice`},
	{"playtwice", sim, "TestSim", `a move is lost or made twice`},
	{"keepmatched", sim, "TestSim", `was matched twice`},
	{"skipchange", sim, "TestCheckpointsUnderFaults", `the checkpoint differs from the state`},
	{"losechanges", "shard", movesTest, `the slot is not as if it had stayed|was answered|the board is`},
	{"forgetids", "shard", movesTest, `the slot is not as if it had stayed|was answered|the board is`},
	{"stalemoves", "shard", movesTest, `ABORTED|the slot is not as if it had stayed|was answered|step 0x`},
	{"serveearly", "shard", movesTest, `both shards serve the slot`},
	{"nosweep", sim, "TestSim", `may not be there`},
	{"broadcasttwice", sim, "TestSim", `lists the wrong notifications`},
	{"lateentry", "grid/session", "TestEnter", `who was just kicked enters`},
	{"rememberpeace", "grid/friend", "TestStream", `enters by node .*: <nil>`},
	{"readagain", "grid/script/job", "TestExactlyOnce", `coins, want|were paid, want|too much is taken`},
	{"anyprotocol", "netio", "TestMixedRoom", `a member that speaks .* was sent`},
}

func TestEveryBugHasATest(t *testing.T) {
	_, bugs, err := load()
	if err != nil {
		t.Fatal(err)
	}
	for name := range bugs {
		caught := slices.ContainsFunc(catches, func(c catch) bool { return c.bug == name })
		if !caught && name != "diverge" { // cmd/internal/e2e/cluster plants this one in one node of three
			t.Errorf("no test is listed for the bug %s", name)
		}
	}
	for _, c := range catches {
		if bugs[c.bug] == nil {
			t.Errorf("%s has no bug %s", list, c.bug)
		}
	}
}

// TestMutants builds each planted bug and checks that the expected test finds it. It does not use the race detector,
// which would be much slower and find nothing more.
func TestMutants(t *testing.T) {
	for _, c := range catches {
		t.Run(c.bug, func(t *testing.T) {
			t.Parallel()
			overlay, err := Overlay(t.TempDir(), c.bug)
			if err != nil {
				t.Fatal(err)
			}
			args := []string{"test", "-count=1", "-vet=off", "-timeout=1h", "-ldflags=-w", "-overlay", overlay,
				"../../" + c.dir, "-run", "^" + c.test + "$"}
			switch {
			case c.dir == sim:
				args = append(args, "-sim.seeds", "200", "-sim.until", c.finding)
			case c.test == movesTest:
				args = append(args, "-rapid.checks", "3000", // the default 100 checks may miss the bug
					"-rapid.nofailfile") // the next mutant would replay a saved failure
			}
			cmd := exec.Command("go", args...)
			cmd.Env = append(os.Environ(), "TMPDIR="+t.TempDir()) // discard the logs of the expected failures
			out, err := cmd.CombinedOutput()
			found := regexp.MustCompile(`(?m)^ .*(` + c.finding + `).*$`).Find(out)
			if err == nil || found == nil {
				t.Fatalf("%s did not find the bug: %v\n%s", c.test, err, out)
			}
			t.Logf("%s found:\n%.300s", c.test, found)
		})
	}
}
