package directory

import (
	"bytes"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// Entry is what lists say of a match or a party: [id, open, size, label, module, rate].
type Entry struct {
	ID    grid.ID
	Open  bool   // who joins is in at once
	Size  int    // how many are in a match; of a party, the most that may be
	Label string // what the game says of it
	// Module is the handler of an authoritative match, and Rate its ticks in a second.
	Module string
	Rate   int
}

// entryFields is how many fields an entry has.
const entryFields = 6

// appendRest appends an entry without its id.
func (e *Entry) appendRest(b []byte) []byte {
	b = pack.AppendString(pack.AppendUint(pack.AppendBool(b, e.Open), uint64(e.Size)), e.Label)
	return pack.AppendUint(pack.AppendString(b, e.Module), uint64(e.Rate))
}

// readRest reads what appendRest appended.
func (e *Entry) readRest(in *pack.Cursor) {
	e.Open, e.Size, e.Label = in.Bool(), readSize(in), string(in.String())
	e.Module, e.Rate = string(in.String()), readSize(in)
}

// Append appends the array of an entry.
func (e *Entry) Append(b []byte) []byte {
	return e.appendRest(pack.AppendBytes(pack.AppendArray(b, entryFields), e.ID[:]))
}

// DecodeEntry reads what Append appended.
func DecodeEntry(in *pack.Cursor) (e Entry, err error) {
	more := in.Fields(entryFields)
	if e.ID, err = grid.ReadID(in); err != nil {
		return e, err
	}
	e.readRest(in)
	return e, in.End(more)
}

// Page is what was found, in order of ids: [[entry, …], cursor or nil]. It may be less than was
// asked for, and even nothing, while there is a Next: where few of very many are looked for, or
// labels are long.
type Page struct {
	Entries []Entry
	Next    []byte // the Cursor of the next page; nil: there is none
}

// AppendPage appends the array of a page.
func AppendPage(b []byte, p Page) []byte {
	b = pack.AppendArray(pack.AppendArray(b, 2), len(p.Entries))
	for i := range p.Entries {
		b = p.Entries[i].Append(b)
	}
	return grid.AppendCursor(b, p.Next)
}

// DecodePage reads what AppendPage appended.
func DecodePage(in *pack.Cursor) (p Page, err error) {
	more := in.Fields(2)
	for range in.Array() {
		e, err := DecodeEntry(in)
		if err != nil {
			return p, err
		}
		p.Entries = append(p.Entries, e)
	}
	p.Next = grid.ReadCursor(in)
	return p, in.End(more)
}

// join makes a page of those of all slots. It ends where the first of them has not looked further:
// others may have more behind that, which comes with the next page.
func join(parts []Page, limit int) (p Page) {
	for i := range parts {
		next := parts[i].Next
		if next != nil && (p.Next == nil || bytes.Compare(next, p.Next) < 0) {
			p.Next = next
		}
		p.Entries = append(p.Entries, parts[i].Entries...)
	}
	p.Entries = slices.DeleteFunc(p.Entries, func(e Entry) bool {
		return p.Next != nil && bytes.Compare(e.ID[:], p.Next) > 0
	})
	slices.SortFunc(p.Entries, func(a, b Entry) int { return bytes.Compare(a.ID[:], b.ID[:]) })
	if len(p.Entries) > limit {
		p.Entries = p.Entries[:limit]
		p.Next = bytes.Clone(p.Entries[limit-1].ID[:])
	}
	return p
}
