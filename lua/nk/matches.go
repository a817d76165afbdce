package nk

import (
	"cmp"
	"strings"

	lua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/grid/presence"
)

func (m *Module) matches() map[string]lua.LGFunction {
	return map[string]lua.LGFunction{
		"match_get": m.matchGet, "match_list": m.matchList, "party_list": m.partyList}
}

func matchTable(l *lua.LState, id grid.ID, size int) *lua.LTable {
	return table(l, map[string]lua.LValue{"match_id": text(id.String() + "."),
		"authoritative": lua.LFalse, "size": lua.LNumber(size)})
}

// matchGet returns a relayed match; nil if nobody is in it. What stands behind the dot of an id
// would be the server that runs it.
func (m *Module) matchGet(l *lua.LState) int {
	name, server, is := strings.Cut(l.CheckString(1), ".")
	id, err := grid.ParseID(name)
	if !is || err != nil {
		l.RaiseError("failed to get match: match id invalid")
	}
	size := 0
	if server == "" {
		size = must(m, l, "failed to get match", presence.Count,
			&presence.CountRequest{Key: grid.AppendKey(nil, grid.StreamMatch, id[:])}).Count
	}
	if size == 0 {
		l.Push(lua.LNil)
	} else {
		l.Push(matchTable(l, id, size))
	}
	return 1
}

// matchList returns relayed matches. None of these has a label, or is empty.
func (m *Module) matchList(l *lua.LState) int {
	limit, least, most := l.OptInt(1, 1), l.OptInt(4, 0), l.OptInt(5, -1)
	authoritative, label, query := l.OptBool(2, false), l.OptString(3, ""), l.OptString(6, "")
	var all []directory.Entry
	fits := most < 0 || most >= max(least, 1)
	if limit > 0 && fits && !authoritative && label == "" && query == "" {
		all, _ = m.search(l, "failed to list matches", match.List,
			directory.Search{Min: max(least, 0), Max: max(most, 0), Limit: limit})
	}
	l.Push(list(l, all, func(e directory.Entry) *lua.LTable { return matchTable(l, e.ID, e.Size) }))
	return 1
}

// partyList returns parties that are not hidden, and the cursor of the next page. Nakama calls the
// id match_id and the size maxSize; its clients have party_id and max_size.
func (m *Module) partyList(l *lua.LState) int {
	s := directory.Search{Limit: l.OptInt(1, 10), Query: l.OptString(4, ""), Cursor: cursorOf(l, 5)}
	if s.Limit < 1 || s.Limit > directory.PageMax {
		l.ArgError(1, "expects limit to be 1-100")
	}
	if l.Get(2) != lua.LNil {
		s.Open = new(l.CheckBool(2))
	}
	all, next := m.search(l, "failed to list parties", party.List, s)
	return pushPage(l, list(l, all, func(e directory.Entry) *lua.LTable {
		id, size := text(e.ID.String()+"."+node), lua.LNumber(e.Size)
		return table(l, map[string]lua.LValue{"party_id": id, "match_id": id, "max_size": size,
			"maxSize": size, "open": lua.LBool(e.Open), "label": text(cmp.Or(e.Label, "{}"))})
	}), next)
}

// search returns as many entries as a search asks for, on however many pages they are.
func (m *Module) search(
	l *lua.LState, failure string, op grid.Operation[*directory.Search, directory.Page],
	s directory.Search,
) ([]directory.Entry, []byte) {
	return pages(s.Limit, directory.PageMax, s.Cursor,
		func(limit int, cursor []byte) ([]directory.Entry, []byte) {
			s.Limit, s.Cursor = limit, cursor
			page := must(m, l, failure, op, &s)
			m.state.Spend(len(page.Entries))
			return page.Entries, page.Next
		})
}
