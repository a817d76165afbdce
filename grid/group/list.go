package group

import (
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
)

// ListRequest searches for groups. Encoding: [name, language, open or nil, maximum member count,
// limit, cursor], optionally followed by From. A search by name is ordered by name.
// Other searches return the largest groups first.
//
//codec:generate request read=readList
type ListRequest struct {
	// Name filters by name, ignoring case. A trailing % matches a prefix. It cannot be combined
	// with other filters.
	Name     string
	Language string `nakama:"lang_tag"` // optional language filter
	Open     *bool  // if set, only open or only closed groups
	Members  int    // maximum member count, or 0 for any
	Limit    int    `codec:"page=PageMax"` // page size; the default and maximum is PageMax
	Cursor   []byte // Next from the previous page, or nil
	// From, if set, lists groups in id order, starting at this id. Ids are random. It cannot be
	// combined with filters.
	From grid.ID `codec:"omitempty"`
}

var (
	errFilters = fault.New(fault.InvalidArgument,
		"name filter cannot be combined with any other filter")
	errFrom = fault.New(fault.InvalidArgument,
		"a starting id cannot be combined with a filter")
)

func (r *ListRequest) validate() error {
	filters := r.Language != "" || r.Open != nil || r.Members != 0
	switch {
	case r.Name != "" && filters:
		return errFilters
	case r.From != (grid.ID{}) && (r.Name != "" || filters):
		return errFrom
	}
	if err := grid.CheckText("name", r.Name); err != nil {
		return err
	}
	return grid.CheckText("language", r.Language)
}

// rows returns the range of the Groups table to scan, starting after the given cursor position.
// Every row in the range matches the request.
func (r *ListRequest) rows(after []byte) record.Range {
	in := record.Range{Limit: r.Limit, After: after}
	if r.From != (grid.ID{}) {
		in.From = []record.Value{record.UUID(r.From)}
		return in
	}
	if r.Name != "" {
		in.Index = byName
		begin, isPrefix := strings.CutSuffix(r.Name, "%")
		name := fold(begin)
		if !isPrefix {
			in.Prefix = []record.Value{record.Bytes(name)}
			return in
		}
		// 0xff never occurs in UTF-8, so this bound sorts after every name with the prefix.
		behind := append(name[:len(name):len(name)], 0xff)
		in.From, in.To = []record.Value{record.Bytes(name)}, []record.Value{record.Bytes(behind)}
		return in
	}
	in.Index, in.Backward = bySize, true
	if r.Open != nil {
		in.Index = byOpen
		in.Prefix = append(in.Prefix, openValue(*r.Open))
	}
	if r.Language != "" {
		in.Index = byLanguage
		if r.Open != nil {
			in.Index = byBoth
		}
		in.Prefix = append(in.Prefix, record.String(r.Language))
	}
	if r.Members != 0 {
		in.To = []record.Value{record.Uint(uint64(max(r.Members, 0)))}
	}
	return in
}

// GetRequest fetches up to PageMax groups by id.
//
//codec:generate request read=readGet
type GetRequest struct {
	Groups []grid.ID `codec:"ids=PageMax" sdk:"required"`
}

// ListReply is a page of groups.
//
//codec:generate append=appendListReply decode=decodeListReply
type ListReply struct {
	Groups []Group
	Next   []byte `codec:"cursor"` // cursor of the next page, or nil on the last page
}
