package outbox

import (
	"encoding/binary"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record"
)

// A command's id consists of a lane (1 byte), its creation time (7 bytes) and 8 random bytes. The
// lane is a random prefix that spreads inserts over several key ranges. The time lets the Sweeper
// scan only recent ids. A full scan would have to step over deleted rows, which CockroachDB keeps
// for hours.
const lanes = 8

// firstID returns the lowest command id with the given lane (prefix byte) and creation time in Unix
// microseconds.
func firstID(lane byte, at int64) (id grid.ID) {
	binary.BigEndian.PutUint64(id[:], uint64(at))
	id[0] = lane
	return id
}

func (tx *Tx) newCommandID() grid.ID {
	random := tx.NewID()
	id := firstID(random[8]%lanes, tx.Now)
	copy(id[8:], random[:8])
	return id
}

// createdBetween returns the key range of the commands with the given lane (id prefix) that were
// created between two times.
func createdBetween(lane byte, from, to int64) record.Range {
	return record.Range{From: []record.Value{record.UUID(firstID(lane, from))},
		To: []record.Value{record.UUID(firstID(lane, to))}}
}
