package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/shard/host"
)

// copyPause is the interval at which a replica with a damaged snapshot looks for a good copy.
const copyPause = 2 * time.Second

var errNoGoodCopy = errors.New("no other voter is running with all of its entries")

// startReplica starts a replica. One with a damaged snapshot starts empty, as soon as another voter
// is running with all that it has. Until then the error is errNoGoodCopy, and the files stay.
func (n *Node) startReplica(group int, founders []uint32) error {
	known, _ := n.damaged.Load(group)
	damage, _ := known.(error)
	if damage == nil {
		damage = n.host.Start(group, founders)
	}
	if !host.IsSnapshotDamage(damage) {
		return damage
	}
	all, err := n.inventories(context.Background())
	if err != nil {
		return err
	}
	own := all[0].tailOf(group)
	isOnlyVoter := slices.Equal(own.Voters, []uint32{n.self.number})
	if n.self.alone || isOnlyVoter {
		return fmt.Errorf("%w; %s", damage, disk.Replace)
	}
	n.damaged.Store(group, damage)
	isGood := func(r inventory) bool {
		tail := r.tailOf(group)
		mayLead := slices.Contains(r.runs, uint32(group)) &&
			slices.Contains(tail.Voters, r.node.Number)
		return mayLead && !r.isBehind && !tail.Before(&own)
	}
	if !slices.ContainsFunc(all[1:], isGood) {
		return fmt.Errorf("%w, and %w", damage, errNoGoodCopy)
	}
	n.log.Warn("replacing a replica with a damaged snapshot from another node", "error", damage)
	if err := n.host.Drop(group); err != nil {
		return err
	}
	n.damaged.Delete(group)
	return n.host.Start(group, nil)
}

// snapshotProblems describes the damage to the node's snapshots and log.
func (n *Node) snapshotProblems() (all []Problem) {
	for group := range host.MetaGroup + 1 {
		if err := n.host.SnapshotDamage(group); err != nil {
			all = append(all, degraded(CheckDamage, fmt.Sprint("reports that ", err),
				"keep the node running, with free disk space: it writes a new one from memory"))
		}
		if err, is := n.damaged.Load(group); is {
			all = append(all, degraded(CheckDamage, fmt.Sprint("reports that ", err),
				"start the other nodes, from which it gets a copy; if they are lost, restore a "+
					"backup"))
		}
	}
	if err := n.host.LogDamage(); err != nil {
		all = append(all, degraded(CheckDamage, fmt.Sprint("has a damaged log: ", err),
			"keep the node running, because it may not start again; take a backup, and then "+
				"replace the node"))
	}
	return all
}
