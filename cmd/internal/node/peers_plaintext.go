package node

import (
	"context"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/peer/mesh"
)

// encryptedSetting exists in the data directory once the cluster has reached mesh.EncryptedLevel. A
// node that starts needs its peers to learn the level, so it could not refuse plain text otherwise.
const encryptedSetting = "peers-encrypted"

// levelForPeers returns the function for mesh.Options.Level.
func (n *Node) levelForPeers(h *host.Host) (func() uint64, error) {
	stored, err := h.Setting(encryptedSetting)
	if err != nil {
		return nil, err
	}
	if stored != nil {
		return func() uint64 { return mesh.EncryptedLevel }, nil
	}
	return n.level, nil
}

// storeEncrypted waits until the cluster reaches mesh.EncryptedLevel, and records that.
func (n *Node) storeEncrypted(ctx context.Context) {
	if stored, _ := n.core.Shards.Setting(encryptedSetting); stored != nil {
		return
	}
	mayHaveBeenOld := n.wasMember || n.level() < mesh.EncryptedLevel
	for n.level() < mesh.EncryptedLevel {
		if ctx.Err() != nil {
			return
		}
		clock.Wait(n.clock, time.Second, ctx.Done()) // a node that stops checks once more
	}
	err := n.core.Shards.PutSetting(encryptedSetting, []byte{1})
	if err == nil && mayHaveBeenOld {
		// If 0.7.0 is started here again, no peer will talk to it. It exits once it finds the level
		// in a snapshot, and would otherwise keep waiting.
		err = n.core.Shards.SnapshotMeta()
	}
	if err != nil {
		n.log.Warn("cannot record that the upgrade is finalised", "error", err)
	}
}
