package meta

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard"
)

// The type numbers of the meta group's commands and its one query. They appear in log entries and
// in messages between nodes.
const (
	KindBootstrap   grid.Kind = 0x0F01
	KindJoin        grid.Kind = 0x0F02
	KindStart       grid.Kind = 0x0F03
	KindDead        grid.Kind = 0x0F04
	KindLeave       grid.Kind = 0x0F05
	KindForget      grid.Kind = 0x0F06
	KindPlace       grid.Kind = 0x0F07
	KindReport      grid.Kind = 0x0F08
	KindSetLevel    grid.Kind = 0x0F09
	KindSetKeys     grid.Kind = 0x0F0A
	KindSetReplicas grid.Kind = 0x0F0B
	KindReshard     grid.Kind = 0x0F0C
	KindRestart     grid.Kind = 0x0F0D
	KindSwitch      grid.Kind = 0x0F0E
	KindCancel      grid.Kind = 0x0F0F
	// KindTopology queries the current topology. The request is an empty array, and the reply is an
	// array holding the output of Topology.Append.
	KindTopology grid.Kind = 0x0F10
	KindSetPace  grid.Kind = 0x0F11
	KindRetire   grid.Kind = 0x0F12
	KindDrain    grid.Kind = 0x0F13
	KindLoaded   grid.Kind = 0x0F14
)

// Command is a change to the topology. Every command is safe to retry after an unknown outcome. The
// result is a Reply or a *fault.Error.
type Command interface {
	// Kind returns the command's type number.
	Kind() grid.Kind
	// Append appends the body, one msgpack array.
	Append(b []byte) []byte

	// decode reads the body. Any error is recorded in the cursor.
	decode(in *pack.Cursor)
	// check validates the fields without reference to a topology.
	check() error
	// apply executes the command on t at the given time (µs). It returns the number of the affected
	// node, or 0, and whether t changed. On error t may be partly modified, and the caller must
	// discard it.
	apply(t *Topology, at int64) (number uint32, changed bool, err error)
}

// Bootstrap bootstraps a cluster. The founder becomes node 1 and holds the only replica of every
// shard. It fails if a different cluster already exists.
type Bootstrap struct {
	Cluster            grid.ID
	Incarnation, Nonce uint64
	Founder            Profile
	Level              uint64
	Replicas           int
	Table              *shard.Table
	Tokens             [][]byte
	Server             []byte
	// Gone marks the original cluster's other nodes as dead after a restore from a backup.
	Gone grid.Fences
}

// Join assigns a number to a new node and returns the number in Reply.Number. It is idempotent. If
// a stopped node has the same peer address, the new node is taken to be that machine after losing
// its data. The stopped node is then declared dead, so that its replicas move.
type Join struct{ Profile }

// Start registers a new incarnation of a node and marks it live.
type Start struct {
	Number             uint32
	Incarnation, Nonce uint64
	Profile            Profile
}

// DeclareDead marks a node as dead, unless it has restarted with a new incarnation.
type DeclareDead struct {
	Number      uint32
	Incarnation uint64
}

// Leave records that a node has shut down gracefully and ended its sessions.
type Leave struct {
	Number      uint32
	Incarnation uint64
}

// Forget removes a dead or stopped node that holds no replica. If that node joins again, it gets a
// new number.
type Forget struct{ Number uint32 }

// Place assigns a shard's replicas to nodes. Version is the topology version that the decision was
// based on. The command fails if the shard's placement has changed since.
type Place struct {
	Shard    int
	Replicas []uint32 // sorted by number
	Version  uint64
}

// Report records a group's Raft configuration as seen by its leader. Shard may be MetaGroup.
// Outdated reports are ignored.
type Report struct {
	Shard         int
	Configuration Configuration
}

// SetLevel raises the cluster's feature level. Every node that is not dead must support the new
// level.
type SetLevel struct{ Level uint64 }

// SetKeys replaces the cluster's session token keys and server key. It fails if they have changed
// since the topology version given by Version.
type SetKeys struct {
	Tokens  [][]byte
	Server  []byte
	Version uint64
}

// SetReplicas sets the number of replicas per shard. It fails if that number has changed since the
// topology version given by Version.
type SetReplicas struct {
	Replicas int
	Version  uint64
}

// Reshard adds shards and starts slot migrations. It fails if migrations are pending or the slot
// table is no longer at Version.
type Reshard struct {
	// Founders lists the nodes that hold each new shard's initial replicas, sorted by node number.
	Founders [][]uint32
	Moves    []shard.Destination // sorted by slot
	// Leaving lists the shards to retire once they own no slots.
	Leaving []int // sorted by number
	Version uint64
	// Order is a random request ID. It makes retries idempotent and distinguishes identical
	// requests from two operators. It is 0 if the command is never retried.
	Order uint64
}

// Restart makes slot migrations start over. Each gets a new attempt number (epoch), so that shards
// ignore commands from the earlier attempt.
type Restart struct{ Moves []shard.Move }

// Switch completes migrations by assigning the slots to their target shards. It skips moves that
// have finished or restarted.
type Switch struct{ Moves []shard.Move }

// Cancel cancels all pending migrations and shard retirements.
type Cancel struct{}

// SetPace pauses, resumes or rate-limits migrations. Nil fields are unchanged, so operators can set
// them independently.
type SetPace struct {
	Paused *bool
	Rate   *uint64 // maximum bytes per second per node; 0 selects the default
}

// Retire removes a shard that is marked as Leaving and owns no slots. The shard's number is never
// reused.
type Retire struct{ Shard int }

// Drain moves all replicas off a node and keeps new ones away. Undo reverses that.
type Drain struct {
	Number uint32
	Undo   bool
}

// Reply is the result of a topology command that the meta group accepted.
type Reply struct {
	Version uint64 // topology version after the command
	Number  uint32 // the affected node, or 0
}

// Append encodes the reply as [topology version, node number].
func (r *Reply) Append(b []byte) []byte {
	b = pack.AppendArray(b, 2)
	b = pack.AppendUint(b, r.Version)
	return pack.AppendUint(b, uint64(r.Number))
}

// Decode reads what Append wrote.
func (r *Reply) Decode(b []byte) error {
	in := pack.NewCursor(b)
	more := in.Fields(2)
	r.Version, r.Number = in.Uint(), number(&in)
	return in.End(more)
}

// Decode decodes and validates an untrusted command body. fault.Of converts its errors.
func Decode(kind grid.Kind, body []byte) (Command, error) {
	c := blank(kind)
	if c == nil {
		return nil, fault.New(fault.Unimplemented,
			"the meta group has no command of kind %#04x; run a newer version", uint16(kind))
	}
	in := pack.NewCursor(body)
	c.decode(&in)
	if err := in.Done(); err != nil {
		return nil, err
	}
	if err := c.check(); err != nil {
		return nil, err
	}
	return c, nil
}

// blank returns an empty command of the given kind, or nil if the kind is unknown.
func blank(kind grid.Kind) Command {
	switch kind {
	case KindBootstrap:
		return &Bootstrap{}
	case KindJoin:
		return &Join{}
	case KindStart:
		return &Start{}
	case KindDead:
		return &DeclareDead{}
	case KindLeave:
		return &Leave{}
	case KindForget:
		return &Forget{}
	case KindPlace:
		return &Place{}
	case KindReport:
		return &Report{}
	case KindSetLevel:
		return &SetLevel{}
	case KindSetKeys:
		return &SetKeys{}
	case KindSetReplicas:
		return &SetReplicas{}
	case KindReshard:
		return &Reshard{}
	case KindRestart:
		return &Restart{}
	case KindSwitch:
		return &Switch{}
	case KindCancel:
		return &Cancel{}
	case KindSetPace:
		return &SetPace{}
	case KindLoaded:
		return &Loaded{}
	case KindRetire:
		return &Retire{}
	case KindDrain:
		return &Drain{}
	}
	return nil
}
