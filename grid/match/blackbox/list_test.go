package match_test

import (
	"reflect"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
)

// TestList checks that matches, including large ones, are listed and filtered by their exact current size.
func TestList(t *testing.T) {
	shards := slottest.New()
	calls := shards.Client()
	play := func(id grid.ID, players int) (all []grid.Caller) {
		t.Helper()
		for i := range players {
			c := grid.Caller{User: grid.ID{id[0], 15: byte(i + 1)}, Origin: 1, Conn: 1}
			open := session.OpenRequest{User: c.User, Origin: c.Origin, Conn: c.Conn}
			in := pack.NewCursor(shards.Command(t, grid.SlotOf(c.User[:]), session.KindOpen, &open))
			opened, err := session.DecodeOpenReply(&in)
			if err != nil {
				t.Fatal(err)
			}
			c.Session = opened.Session
			r := session.TrackRequest{Key: string(grid.AppendKey(nil, grid.StreamMatch, id[:]))}
			if _, err := call.Do(t.Context(), calls, c, session.Enter, &r); err != nil {
				t.Fatal(err)
			}
			all = append(all, c)
		}
		return all
	}
	duel, brawl := grid.ID{1}, grid.ID{2}
	two := play(duel, 2)
	play(brawl, 21) // the directory rounds this to 20
	list := func(s directory.Search, want ...directory.Entry) {
		t.Helper()
		page, err := call.Do(t.Context(), calls, grid.Caller{User: grid.ID{9}}, match.List, &s)
		if err != nil || !reflect.DeepEqual(page.Entries, want) {
			t.Errorf("%+v: %+v, %v; want %+v", s, page, err, want)
		}
	}
	small, large := directory.Entry{ID: duel, Open: true, Size: 2}, directory.Entry{ID: brawl, Open: true, Size: 21}
	list(directory.Search{}, small, large)
	list(directory.Search{Max: 2}, small)
	list(directory.Search{Min: 3}, large)
	list(directory.Search{Min: 21, Max: 21}, large)
	for _, none := range []directory.Search{{Min: 22}, {Min: 3, Max: 20}} {
		page, err := call.Do(t.Context(), calls, grid.Caller{}, match.List, &none)
		if len(page.Entries) > 0 || err != nil {
			t.Errorf("%+v: %+v, %v", none, page, err)
		}
	}
	for _, c := range two {
		end := session.EndRequest{Session: c.Session}
		if _, err := call.Do(t.Context(), calls, c, session.End, &end); err != nil {
			t.Fatal(err)
		}
	}
	list(directory.Search{}, large)
}
