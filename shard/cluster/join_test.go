package cluster

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/peer"
)

// refusing simulates nodes that each answer with the error for their address.
type refusing struct {
	peer.NoPeers
	errs map[string]error
}

func (r refusing) Ask(address string, _ peer.Channel, _ []byte, done peer.Done) {
	done(nil, r.errs[address])
}

// A node that is silent, or has no leader, may belong to a cluster. A second one must not be created beside it.
func TestAClusterIsCreatedOnlyAmongNewNodes(t *testing.T) {
	fresh := &peer.Refusal{Reason: peer.NotJoined, ByPeer: true}
	for name, c := range map[string]struct {
		bootstrap bool
		restored  bool
		third     error
		creates   bool
	}{
		"all are new":       {true, false, fresh, true},
		"one is down":       {true, false, peer.ErrUnreachable, false},
		"one has no leader": {true, false, errNoLeader, false},
		"without bootstrap": {false, false, fresh, false},
		"restored":          {true, true, peer.ErrUnreachable, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			n := testNode(t, vfs.NewMem())
			n.self = membership{}
			if c.restored {
				if err := n.host.PutSetting(host.TableSetting, shard.NewTable(1).Append(nil)); err != nil {
					t.Fatal(err)
				}
			}
			n.options = Options{Bootstrap: c.bootstrap, Join: []string{"a", "b", "c"},
				Addresses: Addresses{Peer: "a"}, Random: func(b []byte) { b[0] = 1 }}
			n.peers = refusing{errs: map[string]error{
				"a": &peer.Refusal{Reason: peer.Itself}, "b": fresh, "c": c.third}}
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			err := n.ensureNumber(ctx)
			waits := errors.Is(err, context.DeadlineExceeded)
			if n.founder() != c.creates || waits == c.creates || n.SingleNode() {
				t.Errorf("%s: node %d, %v", name, n.Number(), err)
			}
		})
	}
}
