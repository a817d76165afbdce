package cluster

import (
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/meta"
	"github.com/thronggrid/throng/shard/peer"
)

const (
	// cutTries is the number of attempts to capture all shards at one point in time (a cut). An
	// attempt can fail during a leader change, which takes about two seconds if the old leader is
	// silent. The pauses add up to a little more.
	cutTries = 10
	cutPause = 300 * time.Millisecond
	// pieceTimeout is how long a node may take to send one piece of a shard's state.
	pieceTimeout = 30 * time.Second
)

// Backup writes an online backup of the whole cluster. Restoring it gives a single node with all
// shards, which others can join. All nodes pause their shards briefly to get a consistent cut, then
// each sends the shards that it leads.
func (n *Node) Backup(
	ctx context.Context, w io.Writer, version string, secrets []backup.Secret,
) (backup.Summary, error) {
	var sum backup.Summary
	b := &clusterBackup{Node: n, ctx: ctx, urgent: true}
	err := b.run(func(source *backup.Source) (err error) {
		source.Node.Version = version
		source.Secrets = secrets
		sum, err = backup.Write(w, source)
		return err
	})
	return sum, err
}

// run takes a cut, and passes it to f.
func (b *clusterBackup) run(f func(*backup.Source) error) error {
	defer b.end()
	source, err := b.cut()
	for range cutTries - 1 {
		if err == nil || fault.CodeOf(err) != fault.Unavailable {
			break
		}
		if stopped := clock.Sleep(b.ctx, b.clock, cutPause); stopped != nil {
			break
		}
		b.end()
		source, err = b.cut()
	}
	if err != nil {
		return err
	}
	written := make(chan struct{})
	var keeps sync.WaitGroup
	keeps.Go(func() { b.keep(written) })
	defer keeps.Wait()
	defer close(written)
	return f(source)
}

// urgentID is the bit in a backup's ID that marks it as urgent, meaning that a user is waiting for
// it. An urgent backup aborts a running backup that is not urgent.
const urgentID = 1

// clusterBackup is a backup that this node coordinates.
type clusterBackup struct {
	*Node
	ctx context.Context
	id  uint64
	// urgent is true if this backup may abort a non-urgent one. See urgentID.
	urgent bool
	nodes  []uint32 // the nodes that take part in the backup
	// paused, if set, is called while all shards are paused.
	paused func() error
	table  *shard.Table // the slot table at the time of the cut
}

// askAll sends a backup step to all nodes concurrently, and fails if any node fails.
func (b *clusterBackup) askAll(step cutStep, take func(node uint32, body []byte) error) error {
	errs := b.collect(b.ctx, len(b.nodes), heldMax, func(i int, answered peer.Done) {
		b.call(b.nodes[i], encode(&stepRequest{id: b.id, step: step}), answered)
	}, func(i int, body []byte) error { return take(b.nodes[i], body) })
	for i, err := range errs {
		if err != nil {
			return fault.New(fault.Unavailable, "node %d cannot take part in the backup: %v",
				b.nodes[i], err)
		}
	}
	return nil
}

// keep sends keepalives until the backup is written, so that the nodes retain their shard clones.
func (b *clusterBackup) keep(written <-chan struct{}) {
	for clock.Wait(b.clock, keepEvery, written) {
		b.tell(cutKeep)
	}
}

// tell asks all nodes to perform one step of the backup, and ignores their replies.
func (b *clusterBackup) tell(step cutStep) {
	for _, node := range b.nodes {
		b.call(node, encode(&stepRequest{id: b.id, step: step}), func([]byte, error) {})
	}
}

func nothing(uint32, []byte) error { return nil }

// end asks all nodes to release their state for this backup.
func (b *clusterBackup) end() {
	b.tell(cutEnd)
	b.nodes = nil
}

// cut returns the states of all shards at one moment.
func (b *clusterBackup) cut() (*backup.Source, error) {
	var id [8]byte
	b.options.Random(id[:])
	b.id = binary.BigEndian.Uint64(id[:]) &^ urgentID
	if b.urgent {
		b.id |= urgentID
	}
	for _, node := range b.meta.Topology().Nodes {
		if node.State == meta.Live {
			b.nodes = append(b.nodes, node.Number)
		}
	}
	// Probe all nodes first, so that none pauses its shards for an unresponsive one.
	for _, step := range []cutStep{cutKeep, cutHold} {
		if err := b.askAll(step, nothing); err != nil {
			return nil, err
		}
	}
	// Read the topology while all shards are paused, so that its slot table is at least as new as
	// any table that the shards have used.
	var t *meta.Topology
	if err := b.askAll(cutTopology, func(_ uint32, body []byte) (err error) {
		if len(body) > 0 {
			t, err = meta.DecodeTopology(body)
		}
		return err
	}); err != nil {
		return nil, err
	}
	if t == nil {
		return nil, errNoLeader
	}
	if t.Table.Restore() != nil {
		return nil, fault.New(fault.Unavailable, "the cluster is still restoring a checkpoint")
	}
	b.table = t.Table
	if b.paused != nil {
		if err := b.paused(); err != nil {
			return nil, err
		}
	}
	made := b.clock.Micros()
	shards := make([]backup.Shard, len(t.Shards))
	if err := b.askAll(cutClone, func(node uint32, body []byte) error {
		return b.readCloned(shards, node, body)
	}); err != nil {
		return nil, err
	}
	for i := range shards {
		switch {
		case shards[i].Encode != nil:
		case t.Shards[i].Retired():
			shards[i].Encode = host.EncodeNothing
		default:
			return nil, fault.New(fault.Unavailable, "shard %d has no leader at the moment", i)
		}
	}
	starts, gone := restoreFences(t)
	node, err := b.host.BackupNode("", starts, gone, t.Table)
	if err != nil {
		return nil, err
	}
	return &backup.Source{Made: made, Shards: shards, Node: node}, nil
}

// readCloned decodes a node's list of cloned shards, with the log term and index of each.
func (b *clusterBackup) readCloned(shards []backup.Shard, node uint32, body []byte) error {
	in := pack.NewCursor(body)
	for range in.Array() / 3 {
		number := int(readNumber(&in))
		s := backup.Shard{Term: in.Uint(), Index: in.Uint()}
		s.Encode = func(w io.Writer) (uint64, error) { return b.pull(w, node, number) }
		if in.Err() == nil && number < len(shards) {
			shards[number] = s
		}
	}
	return in.Done()
}

// pull downloads a cloned shard from a node into w and returns the shard's digest.
func (b *clusterBackup) pull(w io.Writer, node uint32, number int) (digest uint64, err error) {
	var p piece
	for !p.last {
		err := b.collect(b.ctx, 1, pieceTimeout, func(_ int, answered peer.Done) {
			b.call(node, encode(&stepRequest{id: b.id, step: cutPiece, shard: number}), answered)
		}, func(_ int, body []byte) error {
			if err := parse("a piece", body, p.decode); err != nil {
				return err
			}
			_, err := w.Write(p.data)
			return err
		})[0]
		if err != nil {
			return 0, fmt.Errorf("fetch shard %d from node %d: %w", number, node, err)
		}
	}
	return p.digest, context.Cause(b.ctx)
}

// restoreFences returns the incarnation numbers needed to restore a backup as node 1. The starts
// result is an upper bound on node 1's incarnation, from which the restored node continues
// counting. The gone result marks all other nodes as dead.
func restoreFences(t *meta.Topology) (starts uint64, gone grid.Fences) {
	for _, o := range t.Fences() {
		if o.Node() == founderNumber {
			starts = o.Incarnation()
			continue
		}
		gone = append(gone, grid.OriginOf(o.Node(), o.Incarnation()+1))
	}
	return starts, gone
}
