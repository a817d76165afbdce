package host

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// TestASilentLeaderIsReplacedInTime checks that a new leader is elected soon after the old lease expires, but not
// before, even if one follower is lagging.
func TestASilentLeaderIsReplacedInTime(t *testing.T) {
	for _, behind := range []uint32{0, 1, 2, 3} {
		t.Run(fmt.Sprintf("node %d is behind", behind), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { replaceSilent(t, behind) })
		})
	}
}

func replaceSilent(t *testing.T, behind uint32) {
	c := newCluster(t)
	defer c.close()
	for node := uint32(1); node <= 3; node++ {
		c.start(node, 1, 2, 3)
	}
	c.until("a leader", func() bool { n, _ := c.leader(); return n != 0 })
	w := c.writes()
	defer w.gone.Wait()
	defer close(w.stop)
	time.Sleep(2 * defaultHeartbeat)
	was, _ := c.leader()
	if behind != 0 && behind != was {
		c.ends[[2]uint32{was, 0}].Disconnect(servers(behind)[0].Address)
		time.Sleep(60 * time.Millisecond) // long enough to miss two writes
	}
	c.cut(was)
	began := time.Now()
	c.until("another leader", func() bool { n, _ := c.leader(); return n != 0 && n != was })
	if took := time.Since(began); took < defaultHeartbeat-defaultHeartbeat/driftShare || took > 2200*time.Millisecond {
		t.Errorf("node %d was replaced after %v", was, took)
	}
}

// TestAReplicaThatHasJustStartedDoesNotStand checks that a restarted replica does not campaign, even if it rejected
// every append. The leader's lease may depend on replies sent before the restart.
func TestAReplicaThatHasJustStartedDoesNotStand(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		defer c.close()
		g, leader := c.start(1, 1, 2, 3).Group(0), c.join(2, 0)
		from, to := servers(2)[0], servers(1)[0]
		ahead := raft.AppendEntriesRequest{Term: 2, PrevLogEntry: 9, PrevLogTerm: 2,
			ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(from.ID), Addr: []byte(from.Address)}
		var answer raft.AppendEntriesResponse
		if err := leader.AppendEntries(to.ID, to.Address, &ahead, &answer); err != nil || answer.Success {
			t.Fatalf("%+v, %v", answer, err)
		}
		for range 14 {
			g.checkLeader(time.Now().UnixMicro())
			if time.Sleep(defaultHeartbeat / 15); g.Raft().State() != raft.Follower {
				t.Fatalf("it is a %v", g.Raft().State())
			}
		}
	})
}
