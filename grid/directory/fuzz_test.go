package directory

import (
	"bytes"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

var open = true

func searches() []*Search {
	id := grid.ID{2}
	return []*Search{{}, {Query: "+label.level:>2", Open: &open, Min: 1, Max: 4, Limit: 2, Cursor: id[:]},
		{Query: "("}, {Limit: PageMax + 1}, {Min: 2, Max: 1}, {Cursor: []byte("x")}, {Query: "a:"}}
}

// TestSearchRefuses checks that invalid searches are rejected.
func TestSearchRefuses(t *testing.T) {
	for i, s := range searches() {
		in := pack.NewCursor(s.Append(nil))
		if _, err := ReadSearch(&in, s.Fields()); fault.CodeOf(err) != map[bool]fault.Code{
			true: fault.OK, false: fault.InvalidArgument}[i < 3] {
			t.Errorf("%+v: %v", s, err)
		}
	}
}

// FuzzQuery runs arbitrary search queries.
func FuzzQuery(f *testing.F) {
	for _, s := range searches() {
		f.Add(s.Append(pack.AppendUint(pack.AppendArray(nil, 1+s.Fields()), uint64(grid.StreamParty))))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		out, err := sample().Query(kindSearch, body, []byte(gridtest.Before))
		gridtest.CheckReply(t, out, err, func(in *pack.Cursor) error { _, err := DecodePage(in); return err })
	})
}

// FuzzApply applies arbitrary commands.
func FuzzApply(f *testing.F) {
	e := Entry{grid.ID{2}, true, 7, "größe", "arena", 20}
	f.Add(e.appendRest(pack.AppendBytes(pack.AppendArray(nil, entryFields), []byte(key(grid.StreamMatch, 2)))))
	f.Add(pack.AppendBytes(pack.AppendArray(nil, 1), []byte(key(grid.StreamMatch, 2))))
	f.Fuzz(func(t *testing.T, body []byte) {
		d := sample()
		before := gridtest.Encode(d)
		out, err := d.Apply(new(grid.Turn), kindUpdate, body, []byte(gridtest.Before))
		gridtest.CheckReply(t, out, err, func(in *pack.Cursor) error { in.Skip(); return in.Err() })
		if err != nil && !bytes.Equal(gridtest.Encode(d), before) {
			t.Fatal("an error has changed something")
		}
		gridtest.Recode(t, Decode, d)
	})
}

// FuzzPage decodes arbitrary replies.
func FuzzPage(f *testing.F) {
	f.Add(AppendPage(nil, Page{[]Entry{{grid.ID{1}, true, 4, "x", "", 0}}, make([]byte, 16)}))
	f.Fuzz(func(t *testing.T, b []byte) {
		in := pack.NewCursor(b)
		p, err := DecodePage(&in)
		if err != nil {
			return
		}
		if got := gridtest.Whole(AppendPage(nil, p), DecodePage); len(got.Entries) != len(p.Entries) {
			t.Fatalf("%+v became %+v", p, got)
		}
	})
}

// FuzzDecode decodes arbitrary snapshots.
func FuzzDecode(f *testing.F) {
	use := func(_ *testing.T, d *Directory) {
		_ = d.put(key(grid.StreamParty, 1), Entry{ID: grid.ID{1}}, EntriesPerHomeMax)
		d.remove(key(grid.StreamMatch, 2))
	}
	gridtest.FuzzDecode(f, Decode, use, New(), sample())
}
