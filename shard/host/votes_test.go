package host

import (
	"testing"
	"testing/synctest"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"
)

func TestAVoteIsOneDurableCommit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fs := vfs.NewCrashableMem()
		h := open(t, fs, nil)
		synctest.Wait()
		g := h.Groups()[0]
		before := h.db.Stats().Commits
		const term = 100
		for _, candidate := range []string{"node-7", "node-8"} {
			answer := make(chan raft.RPCResponse, 1)
			g.trans.hand(raft.RPC{RespChan: answer, Command: &raft.RequestVoteRequest{
				ProtocolVersion: raft.ProtocolVersionMax, Addr: []byte(candidate),
				Term: term, LastLogTerm: term, LeadershipTransfer: true}})
			granted := (<-answer).Response.(*raft.RequestVoteResponse).Granted
			if granted != (candidate == "node-7") {
				t.Errorf("the vote for %s is %v", candidate, granted)
			}
		}
		if commits := h.db.Stats().Commits - before; commits != 2 {
			t.Errorf("a term and a vote took %d commits, want 2", commits)
		}
		g = open(t, fs.CrashClone(vfs.CrashCloneCfg{}), nil).Groups()[0]
		voted, err := g.log.GetUint64(keyVoteTerm)
		if err != nil || voted != term+1 {
			t.Errorf("after a power loss, the sole voter has elected itself in term %d: %v", voted, err)
		}
	})
}
