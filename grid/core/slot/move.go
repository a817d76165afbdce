package slot

import (
	"cmp"

	"github.com/thronggrid/throng/grid"
)

// The commands that migrate a slot between shards. Package shard executes them and documents their
// order. Each carries its migration's epoch and is ignored once a later migration has started, so
// duplicates and late arrivals are harmless.
const (
	// These commands are sent to the source shard.
	KindMoveBegin  grid.Kind = 0x00A1 // starts recording the slot's changes
	KindMoveSent   grid.Kind = 0x00A2 // the sender has taken all changes before Move.Number
	KindMoveFreeze grid.Kind = 0x00A3 // stops executing the slot's commands
	KindMoveCancel grid.Kind = 0x00A4 // aborts the migration and resumes serving the slot
	KindMoveDrop   grid.Kind = 0x00A5 // drops the slot, which the destination now serves

	// These commands are sent to the destination shard.
	KindMovePart     grid.Kind = 0x00A8 // carries one part of the slot's snapshot and changes
	KindMoveInstall  grid.Kind = 0x00A9 // ends the transfer, giving the part count and checksum
	KindMoveActivate grid.Kind = 0x00AA // starts serving the slot
	KindMoveDiscard  grid.Kind = 0x00AB // aborts the migration and discards the received parts

	// KindMoveLoad carries one part of a slot that is restored from a checkpoint. Move.Sum is the
	// hash of the preceding parts. Only clusters founded at feature level 3 or later use it.
	KindMoveLoad grid.Kind = 0x00AC

	kindMoves grid.Kind = 0x00A0
)

// IsMove reports whether kind is a slot migration command.
func IsMove(kind grid.Kind) bool { return kind&^0xF == kindMoves }

// ForDestination reports whether a command goes to a migrating slot's destination shard instead of
// its current one.
func ForDestination(kind grid.Kind) bool {
	return kind == KindMovePart || kind == KindMoveInstall || kind == KindMoveActivate
}

// Move is the body of the slot migration commands. Encoding: [epoch, number, sum, grace µs, data].
// The meaning of the fields depends on the command:
//   - KindMovePart: Number is the part's number.
//   - KindMoveInstall: Number is the part count, and Sum is the hash of the parts.
//   - KindMoveActivate: Grace is how long to keep the sessions of dead gateways. For a restored
//     slot, Number is the current time in µs.
//
//codec:generate command append=.Append
type Move struct {
	Epoch  uint64 // assigned by the meta group; increases with each migration
	Number uint64
	Sum    uint64
	Grace  int64
	Data   []byte `codec:"view"` // payload of KindMovePart
}

// Decode decodes a command body into m. Data aliases the body.
func (m *Move) Decode(body []byte) (err error) {
	*m, err = m.Codec().Parse(body)
	return cmp.Or(err, checkEnd(body))
}
