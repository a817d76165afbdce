package grid_test

import (
	"bytes"
	"testing"

	"github.com/thronggrid/throng/grid"
)

func TestNumberedAudienceSkipsOnlyThoseWhoHaveSeenIt(t *testing.T) {
	ada := grid.ID{1}
	for _, plain := range []grid.Audience{
		nil, grid.AllBut(nil, 1), grid.Only(nil, 1, 3), grid.OfUser(nil, ada), grid.OfServers(nil),
	} {
		numbered := grid.Audience(grid.Numbered(nil, 7, plain))
		if plain.Number() != 0 || numbered.Number() != 7 {
			t.Errorf("%x: numbers %d and %d", plain, plain.Number(), numbered.Number())
		}
		cut, rest, err := grid.CutAudience(append(numbered, "body"...))
		if err != nil || !bytes.Equal(cut, numbered) || string(rest) != "body" {
			t.Errorf("%x: cut into %x and %q, %v", plain, cut, rest, err)
		}
		for _, l := range []grid.Listener{{Session: 1, User: ada}, {Session: 2}, {Session: 3, Server: true}} {
			l.Seen = map[uint64]bool{8: true}
			if numbered.Has(&l) != plain.Has(&l) {
				t.Errorf("%x: the number changes whether %+v gets it", plain, l)
			}
			l.Seen[7] = true
			if numbered.Has(&l) {
				t.Errorf("%x: %+v gets it twice", plain, l)
			}
		}
	}
	twice := grid.Numbered(nil, 1, grid.Numbered(nil, 2, nil))
	for _, bad := range [][]byte{twice, twice[:10], twice[:5]} {
		if _, _, err := grid.CutAudience(bad); err == nil {
			t.Errorf("%x is accepted", bad)
		}
	}
}
