package wire

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/grid/session"
)

// listVectors returns the test vectors for listing parties and matches, after Alice has created a party and joined a
// match.
func listVectors(w *world) goldens {
	all := goldens{}
	id, open := grid.ID{0: 0x9a, 15: 0x01}, true
	w.serve(&w.alice, writeOf(party.KindCreate, 60, 1, 1, &party.SettingsRequest{Party: id,
		Open: true, Size: 4, Label: `{"map":"cave"}`}))
	w.serve(&w.alice, readOf(session.KindEnter, grid.Leader, 61,
		&session.TrackRequest{Key: string(grid.AppendKey(nil, grid.StreamMatch, id[:]))}))
	request := names("query", "open", "min", "max", "limit", "cursor", "label", "authoritative", "empty")
	reply := names("entries", "cursor")
	w.ask(all, "party_list", "open parties in a cave", &w.bob, readOf(party.KindList, grid.Leader, 62,
		&directory.Search{Query: "+label.map:cave", Open: &open, Limit: 10}), request, reply)
	w.ask(all, "match_list", "matches that one to three play, from an id on", &w.bob, readOf(match.KindList,
		grid.Leader, 63, &directory.Search{Min: 1, Max: 3, Cursor: make([]byte, 16)}), request, reply)
	return all
}
