package notification

import (
	"encoding/binary"
	"fmt"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// rosterTable has a single row, which lists the stored broadcasts; see roster.
var rosterTable = roster{}.table(record.Table{Name: "notification_roster"})

// roster lists the newest KeptMax broadcasts, oldest first, without their content. It lets a
// request select a user's broadcasts without reading the ones that the user does not have.
//
//codec:generate row
type roster struct {
	id      uint64        `key:"id"`         // always 0
	evicted uint64        `column:"evicted"` // number of older broadcasts that were dropped
	entries []rosterEntry `doc:"entries,entries"`
}

// rosterEntry describes one broadcast. It is stored as the id followed by the big-endian time.
type rosterEntry struct {
	id   grid.ID
	sent int64 // Unix time in microseconds, or the constant withdrawn
}

const (
	rosterEntryBytes = len(grid.ID{}) + 8
	// withdrawn is stored as the send time of a withdrawn broadcast. Every account was created
	// after this time, so no user receives the broadcast.
	withdrawn = -1
)

// number returns the sequence number of the broadcast at position i. Numbers start at 1.
func (r *roster) number(i int) uint64 { return r.evicted + uint64(i+1) }

// position returns where the roster lists a broadcast, or -1.
func (r *roster) position(id grid.ID) int {
	for i := range r.entries {
		if r.entries[i].id == id {
			return i
		}
	}
	return -1
}

// active returns a broadcast's index in the roster, or -1 if it is unknown or withdrawn.
func (r *roster) active(id grid.ID) int {
	if i := r.position(id); i >= 0 && r.entries[i].sent != withdrawn {
		return i
	}
	return -1
}

// rosterReads implements grid.Op.SharedReads.
func rosterReads(_ int64, _ []byte, want func(*record.Table, ...record.Value)) {
	want(rosterTable, record.Uint(0))
}

func loadRoster(from record.Reader) (roster, error) {
	row, err := from.Get(rosterTable, record.Uint(0))
	if err != nil {
		return roster{}, err
	}
	return parseRoster(row)
}

func readEntries(in *pack.Cursor) ([]rosterEntry, error) {
	b := in.Bytes()
	if len(b)%rosterEntryBytes != 0 {
		return nil, fmt.Errorf("%d bytes end in a partial entry", len(b))
	}
	entries := make([]rosterEntry, len(b)/rosterEntryBytes)
	for i := range entries {
		n := copy(entries[i].id[:], b)
		entries[i].sent, b = int64(binary.BigEndian.Uint64(b[n:])), b[rosterEntryBytes:]
	}
	return entries, nil
}

func appendEntries(out []byte, entries []rosterEntry) []byte {
	b := make([]byte, 0, len(entries)*rosterEntryBytes)
	for _, e := range entries {
		b = binary.BigEndian.AppendUint64(append(b, e.id[:]...), uint64(e.sent))
	}
	return pack.AppendBytes(out, b)
}
