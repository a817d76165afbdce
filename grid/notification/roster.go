package notification

import (
	"encoding/binary"
	"fmt"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// rosterTable has a single row, which lists the stored broadcasts; see roster.
var rosterTable = &record.Table{
	Name:    "notification_roster",
	Key:     []record.Column{{Name: "id", Type: record.TypeUint}},
	Columns: []record.Column{{Name: "evicted", Type: record.TypeUint}},
}

// roster lists the newest KeptMax broadcasts, oldest first, without their content. It lets a
// request select a user's broadcasts without reading the ones that the user does not have.
type roster struct {
	evicted uint64 // number of older broadcasts that were dropped from the list
	entries []rosterEntry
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

func loadRoster(from record.Reader) (r roster, err error) {
	row, err := from.Get(rosterTable, record.Uint(0))
	if row == nil {
		return r, err
	}
	r.evicted = row.Columns[0].Uint()
	if r.entries, err = decodeRoster(row.Doc); err != nil {
		return r, fault.New(fault.Internal, "decode the list of broadcasts: %v", err)
	}
	return r, nil
}

func decodeRoster(doc []byte) ([]rosterEntry, error) {
	var b []byte
	in := pack.NewCursor(doc)
	for range in.Map() {
		if string(in.String()) == "entries" {
			b = in.Bytes()
		} else {
			in.Skip()
		}
	}
	if len(b)%rosterEntryBytes != 0 {
		return nil, fmt.Errorf("%d bytes end in a partial entry", len(b))
	}
	entries := make([]rosterEntry, len(b)/rosterEntryBytes)
	for i := range entries {
		n := copy(entries[i].id[:], b)
		entries[i].sent, b = int64(binary.BigEndian.Uint64(b[n:])), b[rosterEntryBytes:]
	}
	return entries, in.Done()
}

func (r *roster) document() []byte {
	b := make([]byte, 0, len(r.entries)*rosterEntryBytes)
	for _, e := range r.entries {
		b = binary.BigEndian.AppendUint64(append(b, e.id[:]...), uint64(e.sent))
	}
	return pack.AppendBytes(pack.AppendString(pack.AppendMap(nil, 1), "entries"), b)
}

func (r *roster) put(tx record.Tx) error {
	return tx.Put(rosterTable, &record.Row{Key: []record.Value{record.Uint(0)},
		Columns: []record.Value{record.Uint(r.evicted)}, Doc: r.document()})
}
