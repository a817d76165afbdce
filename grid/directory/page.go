package directory

import (
	"bytes"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// Entry describes a match or party in a listing.
//
//codec:generate append=.Append decode=DecodeEntry
type Entry struct {
	ID    grid.ID
	Open  bool   // players can join without approval
	Size  int    `codec:"size"` // a match's player count, or a party's maximum size
	Label string // searchable text set by the game
	// Module is the handler of an authoritative match, and Rate its ticks per second.
	Module string
	Rate   int `codec:"size"`
}

// entryFields is the number of fields in an encoded Entry.
const entryFields = 6

// appendRest encodes all fields of e except the id, and appends them to b.
func (e *Entry) appendRest(b []byte) []byte {
	b = pack.AppendString(pack.AppendUint(pack.AppendBool(b, e.Open), uint64(e.Size)), e.Label)
	return pack.AppendUint(pack.AppendString(b, e.Module), uint64(e.Rate))
}

// readRest decodes all fields of e except the id.
func (e *Entry) readRest(in *pack.Cursor) {
	e.Open, e.Size, e.Label = in.Bool(), readSize(in), string(in.String())
	e.Module, e.Rate = string(in.String()), readSize(in)
}

// Page is a page of search results, ordered by id. A short or empty page is not the last one if
// Next is set. Such pages occur when a search has to skip many entries, or when labels are long.
//
//codec:generate reply append=AppendPage decode=DecodePage
type Page struct {
	Entries []Entry
	Next    []byte `codec:"cursor"` // cursor of the next page, or nil on the last page
}

// mergePages merges the result pages from all directory slots. Each slot has searched only as far
// as its own cursor, so the results are complete only up to the smallest cursor. Entries beyond
// that cursor are left for the next page.
func mergePages(parts []Page, limit int) (p Page) {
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
	p.truncate(limit)
	return p
}

// truncate leaves the entries beyond a limit for the next page.
func (p *Page) truncate(limit int) {
	if len(p.Entries) > limit {
		p.Entries = p.Entries[:limit]
		p.Next = bytes.Clone(p.Entries[limit-1].ID[:])
	}
}
