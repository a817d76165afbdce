package meta

import (
	"bytes"
	"cmp"
	"fmt"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard"
)

// topologyFormat is the version of the topology's encoding.
const topologyFormat = 1

// Append encodes the topology in the format that the package comment describes.
func (t *Topology) Append(b []byte) []byte {
	out := bytes.NewBuffer(b)
	e := pack.NewEncoder(out)
	t.encode(e)
	// This cannot fail: the limits keep every value far below pack.ValueBytesMax.
	if err := e.Flush(); err != nil {
		panic(fmt.Sprintf("encode a topology: %v", err))
	}
	return out.Bytes()
}

func (t *Topology) encode(e *pack.Encoder) {
	hasBackups := t.Backups != Backups{}
	hasDatabase := t.Database.Number != 0 || hasBackups // if it is zero, it only holds the place
	headFields := 9
	if hasDatabase {
		headFields++
	}
	if hasBackups {
		headFields++
	}
	b := pack.AppendUint(pack.AppendArray(e.Begin(), headFields), topologyFormat)
	b = pack.AppendUint(b, t.Version)
	b = pack.AppendBytes(b, t.Cluster[:])
	b = pack.AppendUint(b, t.Level)
	b = pack.AppendUint(b, uint64(t.Replicas))
	b = pack.AppendUint(b, t.replicasSet)
	b = pack.AppendUint(b, uint64(t.Numbers))
	b = pack.AppendUint(b, uint64(len(t.Nodes)))
	b = pack.AppendUint(b, uint64(len(t.Shards)))
	if hasDatabase {
		b = t.Database.Append(b)
	}
	if hasBackups {
		b = t.Backups.Append(b)
	}
	e.End(b)
	b = appendKeys(pack.AppendArray(e.Begin(), 3), t.Keys.Tokens)
	e.End(pack.AppendUint(pack.AppendBytes(b, t.Keys.Server), t.Keys.Set))
	e.End(t.Meta.append(e.Begin()))
	e.End(t.forgotten.Append(e.Begin()))
	if t.Table != nil {
		e.End(t.Table.Append(e.Begin()))
	}
	for i := range t.Nodes {
		e.End(t.Nodes[i].append(e.Begin()))
	}
	for i := range t.Shards {
		s := &t.Shards[i]
		fields := 3
		if s.Leaving {
			fields++
		}
		b := appendNumbers(pack.AppendArray(e.Begin(), fields), s.Replicas)
		b = s.Configuration.append(pack.AppendUint(b, s.Placed))
		if s.Leaving {
			b = pack.AppendBool(b, true)
		}
		e.End(b)
	}
}

func (n *Node) append(b []byte) []byte {
	fields := 6
	if n.Drains {
		fields++
	}
	b = pack.AppendUint(pack.AppendArray(b, fields), uint64(n.Number))
	b = pack.AppendUint(b, n.Incarnation)
	b = pack.AppendUint(b, n.Nonce)
	b = pack.AppendUint(b, uint64(n.State))
	b = n.Profile.append(pack.AppendInt(b, n.Since))
	if n.Drains {
		b = pack.AppendBool(b, true)
	}
	return b
}

// DecodeTopology decodes and validates the output of Append.
func DecodeTopology(b []byte) (*Topology, error) {
	t, err := decodeTopology(pack.NewDecoder(bytes.NewReader(b)))
	if err != nil {
		return nil, fmt.Errorf("decode a topology: %w", err)
	}
	return t, nil
}

func decodeTopology(d *pack.Decoder) (*Topology, error) {
	t := &Topology{}
	nodes, shards, err := t.decodeHead(d)
	if err != nil {
		return nil, err
	}
	if shards > 0 {
		if t.Table, err = shard.DecodeTable(d.Next().Raw()); err != nil {
			return nil, err
		}
		if t.Table.Shards() != shards {
			return nil, fmt.Errorf("%d shards, and %d in the slot table", shards, t.Table.Shards())
		}
	}
	var last uint32
	for range nodes {
		n, err := decodeNode(d.Next())
		if err != nil {
			return nil, err
		}
		if n.Number <= last || n.Number > t.Numbers {
			return nil, fmt.Errorf("node %d stands behind node %d, of %d",
				n.Number, last, t.Numbers)
		}
		last = n.Number
		t.Nodes = append(t.Nodes, n)
	}
	for range shards {
		s, err := decodeShard(d.Next())
		if err != nil {
			return nil, err
		}
		t.Shards = append(t.Shards, s)
	}
	return t, d.Done()
}

// decodeHead reads everything before the slot table. It returns how many nodes and shards follow
// the table.
func (t *Topology) decodeHead(d *pack.Decoder) (nodes, shards int, err error) {
	in := d.Next()
	more := in.Fields(9)
	format := in.Uint()
	t.Version = in.Uint()
	t.Cluster = readID(in)
	t.Level, t.Replicas, t.replicasSet = in.Uint(), small(in), in.Uint()
	t.Numbers, nodes, shards = readNumber(in), small(in), small(in)
	if more > 0 && t.Level >= DatabaseLevel {
		err := t.Database.decode(in)
		if t.Database != (Database{}) {
			err = cmp.Or(err, t.Database.check())
		}
		if err != nil {
			return 0, 0, err
		}
		more--
	}
	if more > 0 && t.Level >= BackupsLevel {
		if err := cmp.Or(t.Backups.decode(in), t.Backups.check()); err != nil {
			return 0, 0, err
		}
		more--
	}
	if err := in.End(more); err != nil {
		return 0, 0, err
	}
	if format != topologyFormat {
		return 0, 0, fmt.Errorf("format %d, this program reads %d; run a newer one",
			format, topologyFormat)
	}
	if nodes > NodesMax || shards > shard.ShardsMax {
		return 0, 0, fmt.Errorf("%d nodes and %d shards: at most %d and %d",
			nodes, shards, NodesMax, shard.ShardsMax)
	}
	in = d.Next()
	more = in.Fields(3)
	t.Keys = Keys{Tokens: decodeKeys(in), Server: clone(in.Bytes()), Set: in.Uint()}
	if err := in.End(more); err != nil {
		return 0, 0, err
	}
	if err := t.checkSettings(shards > 0); err != nil {
		return 0, 0, err
	}
	if err := cmp.Or(t.Meta.decode(d.Next()), t.Meta.checkStored()); err != nil {
		return 0, 0, err
	}
	in = d.Next()
	if t.forgotten, err = grid.ReadFences(in); err == nil {
		err = checkFences(t.forgotten)
	}
	return nodes, shards, err
}

// checkSettings validates the replica count and keys of a decoded topology. If the cluster has not
// been founded, the topology must have version 0 and no keys.
func (t *Topology) checkSettings(founded bool) error {
	if !founded {
		if t.Version > 0 || len(t.Keys.Tokens)+len(t.Keys.Server) > 0 {
			return fmt.Errorf("version %d of a cluster without shards", t.Version)
		}
		return nil
	}
	if err := checkReplicas(t.Replicas); err != nil {
		return err
	}
	return checkFirstKeys(t.Keys.Tokens, t.Keys.Server)
}

// checkFences verifies that the fences' node numbers are valid and ascending.
func checkFences(fences grid.Fences) error {
	var last uint32
	for _, o := range fences {
		if n := o.Node(); n <= last || n > NumberMax {
			return fmt.Errorf("fences out of order: node %d follows node %d", n, last)
		}
		last = o.Node()
	}
	return nil
}

// checkStored validates a Raft configuration from a stored topology. The configuration may be
// empty, because the group's leader may not have reported it yet.
func (c *Configuration) checkStored() error {
	if len(c.Voters) == 0 && len(c.Learners) == 0 {
		return nil
	}
	return c.check()
}

func decodeNode(in *pack.Cursor) (n Node, err error) {
	more := in.Fields(6)
	n.Number, n.Incarnation, n.Nonce = readNumber(in), in.Uint(), in.Uint()
	n.State, n.Since = State(min(in.Uint(), 0xff)), in.Int()
	_ = n.Profile.decode(in) // End returns the error
	if more > 0 {
		n.Drains = in.Bool()
		more--
	}
	if err := in.End(more); err != nil {
		return n, err
	}
	if n.State < Joining || n.State > Left {
		return n, fmt.Errorf("node %d is in state %d; run a newer program", n.Number, n.State)
	}
	return n, n.Profile.check()
}

func decodeShard(in *pack.Cursor) (s Shard, err error) {
	more := in.Fields(3)
	s.Replicas, s.Placed = decodeNumbers(in), in.Uint()
	_ = s.Configuration.decode(in) // End returns the error
	if more > 0 {
		s.Leaving = in.Bool()
		more--
	}
	if err := in.End(more); err != nil {
		return s, err
	}
	if n := len(s.Replicas); n > ReplicasMax {
		return s, fmt.Errorf("a shard of %d replicas, want up to %d", n, ReplicasMax)
	}
	if err := s.Configuration.checkStored(); err != nil {
		return s, err
	}
	return s, checkAscending(s.Replicas)
}
