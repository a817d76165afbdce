//go:build !race

package sim

import (
	"cmp"
	"os"
	"os/exec"
	"regexp"
	"testing"
)

// mutants lists the planted bugs. Each is enabled by a build tag.
var mutants = []struct {
	tag, bug string
	// The by field names the test that must fail, and dir is its directory if it is in another package. The test's
	// output must match the regexp in finding, so that an unrelated failure does not count.
	by, finding, dir string
}{
	{"mutant_ackearly", "commands are acknowledged before they are committed",
		"TestSim", `is Illegal|acknowledged twice|a move is lost|went back behind a checkpoint`, ""},
	{"mutant_leaseforever", "a deposed leader goes on answering reads",
		"TestAnswersThatComeLate", `by a lease that is over`, ""},
	{"mutant_leaseanswer", "a lease is counted from the answers, not from the questions",
		"TestAnswersThatComeLate", `by a lease that is over`, ""},
	{"mutant_nobarrier", "a new leader serves before it has applied what was committed",
		"TestANewLeaderHasAll", `answers without the score`, ""},
	{"mutant_failunknown", "commands that may yet be committed are said to have failed",
		"TestSim", `is Illegal`, ""},
	{"mutant_nofsync", "the log is not synced",
		"TestSim", `is corrupt: .* acknowledged`, ""},
	{"mutant_forgetids", "request ids are not in snapshots",
		"TestSim", `is Illegal|the replicas of shard|pushed twice`, ""},
	{"mutant_forgetevicted", "a retry runs again after its client was evicted from the request table",
		"TestCrowdOfClients", `were applied twice`, ""},
	{"mutant_nograce", "the sweep forgets the grace of sessions",
		"TestSim", `cannot be resumed, though its grace is not over`, ""},
	{"mutant_fullok", "what a full disk did not take is acknowledged",
		"TestSim", `is corrupt: the record .* is damaged`, ""},
	{"mutant_replay", "pushes are sent again when the log is replayed",
		"TestSim", `was pushed twice`, ""},
	{"mutant_stalestatus", "followed users are not read again after pushes were lost",
		"TestSim", `a follower shows stale statuses`, ""},
	{"mutant_noticed", "others notice a shadow-banned player whose session was resumed",
		"TestSim", `is shadow-banned`, ""},
	{"mutant_idleboard", "a board returns from disk without its records",
		"TestSim", `wanted are the first|is Illegal|the replicas of shard`, ""},
	{"mutant_idlematch", "a turn-based match returns from disk without a player's view",
		"TestSim", `the replicas of shard|a move is lost`, ""},
	{"mutant_settleearly", "outbox messages are taken for duplicates after receipts were dropped",
		"TestSim", `present in room`, ""},
	{"mutant_forgetchannel", "an evicted chat channel starts again at message 1",
		"TestSim", `the diary lost its numbering|diary.* was pushed twice`, ""},
	{"mutant_playtwice", "a move that is sent again is a second turn",
		"TestSim", `a move is lost or made twice`, ""},
	{"mutant_keepmatched", "the matcher of the next leader matches a ticket again",
		"TestSim", `was matched twice`, ""},
	{"mutant_skipchange", "a checkpoint skips a feature that an outbox message has changed",
		"TestCheckpointsUnderFaults", `the checkpoint differs from the state`, ""},
	{"mutant_losechanges", "a slot moves without what changed while it was copied",
		movesTest, `the slot is not as if it had stayed|was answered|the board is`, "../.."},
	{"mutant_forgetids", "request ids do not move with their slot",
		movesTest, `the slot is not as if it had stayed|was answered|the board is`, "../.."},
	{"mutant_stalemoves", "steps of a move count though a newer one has begun",
		movesTest, `ABORTED|the slot is not as if it had stayed|was answered|step 0x`, "../.."},
	{"mutant_serveearly", "a shard serves a slot before the table says so",
		movesTest, `both shards serve the slot`, "../.."},
	{"mutant_nosweep", "what follows from records is forgotten if the node dies that has stored them",
		"TestSim", `may not be there`, ""},
	{"mutant_broadcasttwice", "a retried notification to everyone is stored again",
		"TestSim", `lists the wrong notifications`, ""},
	{"mutant_lateentry", "who is kicked while he enters the channel of a group stays there",
		"TestEnter", `who was just kicked enters`, "../../../grid/session"},
	{"mutant_rememberpeace", "a node lets players meet who have blocked each other on another one",
		"TestStream", `enters by node .*: <nil>`, "../../../grid/friend"},
	{"mutant_readagain", "a job that another node goes on with takes another way than before",
		"TestExactlyOnce", `coins, want|were paid, want|too much is taken`, "../../../grid/script/job"},
	{"mutant_anyprotocol", "what is pushed to a room is in one protocol for all who speak no frames",
		"TestMixedRoom", `a member that speaks .* was sent`, "../../../netio"},
}

// movesTest is the test in package shard that must find the planted bugs in slot migration.
const movesTest = "TestASlotThatMovesIsAsOneThatStays"

// TestMutants builds each planted bug and checks that the expected test finds it. It does not use the race detector,
// which would be much slower and find nothing more.
func TestMutants(t *testing.T) {
	for _, m := range mutants {
		t.Run(m.tag, func(t *testing.T) {
			t.Parallel()
			args := []string{"test", "-count=1", "-vet=off", "-ldflags=-w", "-tags", m.tag,
				cmp.Or(m.dir, "."), "-run", "^" + m.by + "$"}
			switch {
			case m.dir == "":
				args = append(args, "-sim.seeds", "200", "-sim.until", m.finding)
			case m.by == movesTest:
				args = append(args, "-rapid.checks", "3000", // the default 100 checks may miss the bug
					"-rapid.nofailfile") // the next mutant would replay a saved failure
			}
			c := exec.Command("go", args...)
			c.Env = append(os.Environ(), "TMPDIR="+t.TempDir()) // discard the logs of the expected failures
			out, err := c.CombinedOutput()
			found := regexp.MustCompile(`(?m)^ .*(` + m.finding + `).*$`).Find(out)
			if err == nil || found == nil {
				t.Fatalf("nobody noticed that %s: %v\n%s", m.bug, err, out)
			}
			t.Logf("%s, and this is found:\n%.300s", m.bug, found)
		})
	}
}
