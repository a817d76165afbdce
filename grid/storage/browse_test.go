package storage_test

import (
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/storage"
)

// browsable returns a store in which the collections "a", "a b", "ab" and "é" each have the private keys "k1" and
// "x" for ten owners, including the zero id.
func browsable(t *testing.T) *scanCounter {
	w := newWorld(t)
	var r storage.WriteRequest
	for i := range 80 {
		r.Objects = append(r.Objects, storage.Object{Owner: grid.ID{byte(i / 8)}, Value: "{}", Read: storage.ByNone,
			Collection: []string{"a", "a b", "ab", "é"}[i/2%4], Key: []string{"k1", "x"}[i%2]})
	}
	if _, err := do(w, &grid.Caller{Server: true}, storage.Write, &r); err != nil {
		t.Fatal(err)
	}
	return &scanCounter{Store: w.store}
}

func TestCollectionsReadsOneRowEach(t *testing.T) {
	store := browsable(t)
	for _, c := range []struct{ prefix, after, want string }{
		{"", "", "a,a b,ab"}, {"", "ab", "é"}, {"a", "a", "a b,ab"}, {"ab", "", "ab"}, {"b", "", ""},
	} {
		got, err := storage.Collections(t.Context(), store, c.prefix, c.after, 3)
		if err != nil || strings.Join(got, ",") != c.want || store.rows != len(got) {
			t.Errorf("%q: got %q from %d rows, %v", c, got, store.rows, err)
		}
	}
}

func TestBrowseReadsOnlyItsPage(t *testing.T) {
	store := browsable(t)
	for s, want := range map[storage.Selection]int{
		{}: 80, {Collection: "a"}: 20, {Collection: "b"}: 0, {Owner: &grid.ID{}}: 8,
		{Collection: "é", Owner: &grid.ID{3}}: 2, {Collection: "a", Owner: &grid.ID{3}, KeyPrefix: "k"}: 1,
	} {
		got := 0
		for cursor, more := []byte(nil), true; more; more = cursor != nil {
			page, err := storage.Browse(t.Context(), store, s, 7, cursor)
			if err != nil || store.rows != len(page.Objects) {
				t.Fatalf("%+v: %d objects from %d rows, %v", s, len(page.Objects), store.rows, err)
			}
			got, cursor = got+len(page.Objects), page.Next
		}
		if got != want {
			t.Errorf("%+v: got %d objects, want %d", s, got, want)
		}
	}
	for _, s := range []storage.Selection{{Collection: "\x00"}, {Collection: "a", KeyPrefix: "k"}} {
		if _, err := storage.Browse(t.Context(), store, s, 1, nil); fault.CodeOf(err) != fault.InvalidArgument {
			t.Errorf("%+v: %v", s, err)
		}
	}
}
