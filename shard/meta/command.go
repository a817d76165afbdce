package meta

import (
	"cmp"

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
	KindDatabase grid.Kind = 0x0F15
	KindBackups  grid.Kind = 0x0F16
)

// Command is a change to the topology. Every command is safe to retry after an unknown outcome. The
// result is a Reply or a *fault.Error.
type Command interface {
	// Kind returns the command's type number.
	Kind() grid.Kind
	// Append appends the body, one msgpack array.
	Append(b []byte) []byte

	// decode reads the body.
	decode(in *pack.Cursor) error
	// check validates the fields without reference to a topology.
	check() error
	// apply executes the command on t at the given time (µs). It returns the number of the affected
	// node, or 0, and whether t changed. On error t may be partly modified, and the caller must
	// discard it.
	apply(t *Topology, at int64) (number uint32, changed bool, err error)
}

// Bootstrap bootstraps a cluster. The founder becomes node 1 and holds the only replica of every
// shard. It fails if a different cluster already exists.
//
//codec:generate kind=KindBootstrap append=.Append decode=.decode
type Bootstrap struct {
	Cluster            grid.ID `codec:"id"`
	Incarnation, Nonce uint64
	Founder            Profile
	Level              uint64
	Replicas           int          `codec:"size"`
	Table              *shard.Table `codec:"table"`
	Tokens             [][]byte
	Server             []byte
	// Gone marks the original cluster's other nodes as dead after a restore from a backup.
	Gone grid.Fences `codec:"omitempty,gone"`
}

// Join assigns a number to a new node and returns the number in Reply.Number. It is idempotent. If
// a stopped node has the same peer address, the new node is taken to be that machine after losing
// its data. The stopped node is then declared dead, so that its replicas move.
//
//codec:generate kind=KindJoin append=.Append decode=.decode
type Join struct{ Profile }

// Start registers a new incarnation of a node and marks it live.
//
//codec:generate kind=KindStart append=.Append decode=.decode
type Start struct {
	Number             uint32 `codec:"number"`
	Incarnation, Nonce uint64
	Profile            Profile
}

// DeclareDead marks a node as dead, unless it has restarted with a new incarnation.
//
//codec:generate kind=KindDead append=.Append decode=.decode
type DeclareDead struct {
	Number      uint32 `codec:"number"`
	Incarnation uint64
}

// Leave records that a node has shut down gracefully and ended its sessions.
//
//codec:generate kind=KindLeave append=.Append decode=.decode
type Leave struct {
	Number      uint32 `codec:"number"`
	Incarnation uint64
}

// Forget removes a dead or stopped node that holds no replica. If that node joins again, it gets a
// new number.
//
//codec:generate kind=KindForget append=.Append decode=.decode
type Forget struct {
	Number uint32 `codec:"number"`
}

// Place assigns a shard's replicas to nodes. Version is the topology version that the decision was
// based on. The command fails if the shard's placement has changed since.
//
//codec:generate kind=KindPlace append=.Append decode=.decode
type Place struct {
	Shard    int      `codec:"size"`
	Replicas []uint32 `codec:"number"` // sorted by number
	Version  uint64
}

// Report records a group's Raft configuration as seen by its leader. Shard may be MetaGroup.
// Outdated reports are ignored.
//
//codec:generate kind=KindReport append=.Append decode=.decode
type Report struct {
	Shard         int `codec:"size"`
	Configuration Configuration
}

// SetLevel raises the cluster's feature level. Every node that is not dead must support the new
// level.
//
//codec:generate kind=KindSetLevel append=.Append decode=.decode
type SetLevel struct{ Level uint64 }

// SetKeys replaces the cluster's session token keys and server key. It fails if they have changed
// since the topology version given by Version.
//
//codec:generate kind=KindSetKeys append=.Append decode=.decode
type SetKeys struct {
	Tokens  [][]byte
	Server  []byte
	Version uint64
}

// SetReplicas sets the number of replicas per shard. It fails if that number has changed since the
// topology version given by Version.
//
//codec:generate kind=KindSetReplicas append=.Append decode=.decode
type SetReplicas struct {
	Replicas int `codec:"size"`
	Version  uint64
}

// Reshard adds shards and starts slot migrations. It fails if migrations are pending or the slot
// table is no longer at Version.
//
//codec:generate kind=KindReshard append=.Append decode=.decode required=4
type Reshard struct {
	// Founders lists the nodes that hold each new shard's initial replicas, sorted by node number.
	Founders [][]uint32          `codec:"number"`
	Moves    []shard.Destination `codec:"destinations"` // sorted by slot
	// Leaving lists the shards to retire once they own no slots.
	Leaving []int `codec:"size"` // sorted by number
	Version uint64
	// Order is a random request ID. It makes retries idempotent and distinguishes identical
	// requests from two operators. It is 0 if the command is never retried.
	Order uint64
}

// Restart makes slot migrations start over. Each gets a new attempt number (epoch), so that shards
// ignore commands from the earlier attempt.
//
//codec:generate kind=KindRestart
type Restart struct{ Moves []shard.Move }

// Switch completes migrations by assigning the slots to their target shards. It skips moves that
// have finished or restarted, so success does not mean that all have switched. Reply.Number counts
// the moves that have. Leaders before feature level 7 always reply with 0.
//
//codec:generate kind=KindSwitch
type Switch struct{ Moves []shard.Move }

// Cancel cancels all pending migrations and shard retirements.
//
//codec:generate kind=KindCancel append=.Append decode=.decode
type Cancel struct{}

// SetPace pauses, resumes or rate-limits migrations. Nil fields are unchanged, so operators can set
// them independently.
//
//codec:generate kind=KindSetPace append=.Append decode=.decode
type SetPace struct {
	Paused *bool
	Rate   *uint64 // maximum bytes per second per node; 0 selects the default
}

// Retire removes a shard that is marked as Leaving and owns no slots. The shard's number is never
// reused.
//
//codec:generate kind=KindRetire append=.Append decode=.decode
type Retire struct {
	Shard int `codec:"size"`
}

// Drain moves all replicas off a node and keeps new ones away. Undo reverses that.
//
//codec:generate kind=KindDrain append=.Append decode=.decode
type Drain struct {
	Number uint32 `codec:"number"`
	Undo   bool
}

// Reply is the result of a topology command that the meta group accepted.
//
//codec:generate append=.Append decode=.decode
type Reply struct {
	Version uint64 // topology version after the command
	Number  uint32 `codec:"number"` // the affected node, the count of a Switch, or 0
}

// Decode reads what Append wrote.
func (r *Reply) Decode(b []byte) error { return r.decode(new(pack.NewCursor(b))) }

// Decode decodes and validates an untrusted command body. fault.Of converts its errors.
func Decode(kind grid.Kind, body []byte) (Command, error) {
	c := blank(kind)
	if c == nil {
		return nil, fault.New(fault.Unimplemented,
			"the meta group has no command of kind %#04x; run a newer version", uint16(kind))
	}
	in := pack.NewCursor(body)
	if err := cmp.Or(c.decode(&in), in.Done()); err != nil {
		return nil, err
	}
	if err := c.check(); err != nil {
		return nil, err
	}
	return c, nil
}

// blank returns an empty command of the given kind, or nil if the kind is unknown.
func blank(kind grid.Kind) Command {
	for _, c := range []Command{&Bootstrap{}, &Join{}, &Start{}, &DeclareDead{}, &Leave{},
		&Forget{}, &Place{}, &Report{}, &SetLevel{}, &SetKeys{}, &SetReplicas{}, &Reshard{},
		&Restart{}, &Switch{}, &Cancel{}, &SetPace{}, &Retire{}, &Drain{}, &Loaded{},
		&Database{}, &Backups{}} {
		if c.Kind() == kind {
			return c
		}
	}
	return nil
}
