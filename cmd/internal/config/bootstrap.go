package config

import "cmp"

// Bootstraps reports whether this node may create a cluster. With join, only the node at the first
// address may, so that nodes with the same settings cannot create one each.
func (k *Cluster) Bootstraps() bool {
	isFirst := len(k.Join) == 0 || k.Join[0] == cmp.Or(k.AdvertisePeer, k.PeerAddr)
	return k.Bootstrap && isFirst
}

// OnlyJoins reports whether this node can get a cluster only by joining one. Data from a backup or
// from a single node is of no use to it.
func (k *Cluster) OnlyJoins() bool { return len(k.Join) > 0 && !k.Bootstraps() }
