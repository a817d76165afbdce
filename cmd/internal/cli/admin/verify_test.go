package admin

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/netio/admin"
)

// TestVerifyWithoutANode checks that 'throng admin verify' lists the replicas on an unreachable node instead of waiting
// for them.
func TestVerifyWithoutANode(t *testing.T) {
	var asked atomic.Int32
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		asked.Add(1)
		_ = json.NewEncoder(w).Encode(admin.Verified{Shard: 7, Replicas: 2, Missing: []uint32{3}})
	}))
	defer node.Close()
	s := admin.ClusterShard{Shard: 7, Leader: 1, Replicas: []admin.ClusterReplica{
		{Node: 1, Answers: true}, {Node: 2, Answers: true}, {Node: 3}}}
	v, err := verifyShard(t.Context(), &adminclient.Client{Addr: node.Listener.Addr().String()}, &s)
	if err != nil || asked.Load() != 1 {
		t.Fatalf("asked %d times: %v", asked.Load(), err)
	}
	err = outcome([]*admin.Verified{v})
	if exit.Code(err) != exit.Failed || !strings.Contains(err.Error(), "shard 7 on node 3") {
		t.Errorf("it ends with %v", err)
	}
}

// TestVerifyWithoutALeader checks that 'throng admin verify' fails for a shard without a leader. Such a shard has only
// stale digests, which do not prove that its replicas are identical.
func TestVerifyWithoutALeader(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_ = json.NewEncoder(w).Encode(admin.Verified{Shard: 7, Entry: 5, Replicas: 2})
	}))
	defer node.Close()
	s := admin.ClusterShard{Shard: 7, Replicas: []admin.ClusterReplica{
		{Node: 1, Answers: true}, {Node: 2, Answers: true}}}
	_, err := verifyShard(t.Context(), &adminclient.Client{Addr: node.Listener.Addr().String()}, &s)
	if exit.Code(err) != exit.Failed || !strings.Contains(err.Error(), "shard 7 has no leader") {
		t.Errorf("it ends with %v", err)
	}
}
