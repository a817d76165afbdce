package raftnet

import (
	"slices"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/grid/core/clock"
)

// No Raft reads the requests here, so every acceptance is the transport's own.
func TestOnlyTheStoredLeadersHeartbeatsSkipTheQueue(t *testing.T) {
	n := &Net{options: Options{Clock: clock.Real()}}
	tr := n.Transport(1, 0)
	var accepted []string
	answers := 0
	send := func(name string, r raft.AppendEntriesRequest) {
		err := tr.submit(&r, nil, func(answer []byte) {
			answers++
			var resp raft.AppendEntriesResponse
			if n.read(reply{answer: answer}, 1, &resp) == nil && resp.Success && resp.Term == r.Term {
				accepted = append(accepted, name)
			}
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	send("queued", raft.AppendEntriesRequest{Term: 5})
	send("queued and older", raft.AppendEntriesRequest{Term: 4})
	tr.Storing(5)
	send("during", raft.AppendEntriesRequest{Term: 5})
	send("older", raft.AppendEntriesRequest{Term: 4})
	send("newer", raft.AppendEntriesRequest{Term: 6})
	send("position", raft.AppendEntriesRequest{Term: 5, PrevLogEntry: 1})
	send("entries", raft.AppendEntriesRequest{Term: 5, Entries: []*raft.Log{{Index: 1}}})
	tr.Storing(0)
	send("after", raft.AppendEntriesRequest{Term: 5})
	_ = tr.Close()
	if !slices.Equal(accepted, []string{"queued", "during"}) || answers != 8 {
		t.Errorf("accepted %q, with %d answers to 8 requests", accepted, answers)
	}
}
