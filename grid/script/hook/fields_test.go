package hook

import (
	"bytes"
	"log/slog"
	"reflect"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/group"
	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/tournament"
)

// TestAddedRequestFields checks that hooks can set fields that are added after optional ones.
func TestAddedRequestFields(t *testing.T) {
	type request struct {
		group.ListRequest `codec:"inline"`
		Secret            bool     `codec:"omitempty"`
		HomeRegion        string   `codec:"omitempty"`
		Labels            []string `codec:"omitempty" nakama:"tags"`
	}
	all, err := fieldsOf(reflect.TypeFor[request](), members{"home_region": text, "tags": listOf(someText)}, nil)
	if err != nil {
		t.Fatal(err)
	}
	was, now := &group.ListRequest{Name: "a"}, tree{"home_region": "eu", "tags": []any{"b"}}
	want := pack.AppendBytes(was.Append(pack.AppendArray(nil, 10)), make([]byte, len(grid.ID{})))
	want = pack.AppendString(pack.AppendArray(pack.AppendString(pack.AppendBool(want, false), "eu"), 1), "b")
	got, err := changeFields(all, nil, arrayOf(was), tree{}, now)
	if !bytes.Equal(got, want) {
		t.Fatalf("got %x, %v; want %x", got, err, want)
	}
	if seen, err := readFields(all, nil, new(pack.NewCursor(got))); !reflect.DeepEqual(seen, now) {
		t.Errorf("a hook sees %v, %v; want %v", seen, err, now)
	}
}

func TestAddedReplyFields(t *testing.T) {
	got := treeOf(struct {
		Tags    []string          `json:"tags"`
		None    []string          `json:"none"`
		Vars    map[string]string `json:"vars"`
		Devices []nakama.Device   `json:"devices"`
	}{[]string{"a"}, nil, map[string]string{"b": "c"}, []nakama.Device{{ID: "d"}}})
	want := tree{"tags": []any{"a"}, "vars": tree{"b": "c"}, "devices": []any{tree{"id": "d"}}}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// TestJoinChecksViews checks that a request struct that does not fit its view is reported even if it has no hook.
func TestJoinChecksViews(t *testing.T) {
	type unsupported struct{ Name float32 }
	type untagged struct{ group.CreateRequest }
	create := func(request reflect.Type) grid.Op {
		return grid.Op{Kind: group.KindCreate, Types: &grid.Types{Request: request}}
	}
	list := grid.Op{Kind: tournament.KindList, Types: group.Create.Typed().Types}
	for want, op := range map[string]grid.Op{
		"Name: hooks cannot convert the type float32": create(reflect.TypeFor[*unsupported]()),
		"untagged encodes more elements":              create(reflect.TypeFor[*untagged]()),
		"has no field EndsBy":                         list,
	} {
		_, err := Join(nil, []grid.Op{op}, slog.New(slog.DiscardHandler))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

// TestTagsNameNakamaFields finds misspelled tags, which would hide their fields. Operations share structs, so a tag
// needs to match in only one view.
func TestTagsNameNakamaFields(t *testing.T) {
	matched := make(map[string]bool)
	var visit func(reflect.Type, members)
	visit = func(request reflect.Type, m members) {
		for _, e := range elementsOf(request) {
			name, s := e.find(m)
			if tag := e.Tag.Get("nakama"); tag != "" && tag != "-" {
				key := request.String() + "." + e.Name
				matched[key] = matched[key] || name != ""
			}
			if e.Type.Kind() == reflect.Slice && e.Type.Elem().Kind() == reflect.Struct {
				visit(e.Type.Elem(), s.fields)
			}
		}
	}
	known, ways := requests(), viewsByKind(ops)
	for _, op := range ops {
		for _, v := range ways[op.Kind] {
			if r := known[strings.ToLower(v.name)]; r != nil {
				visit(op.Types.Request.Elem(), r.fields())
			}
		}
	}
	for field, found := range matched {
		if !found {
			t.Errorf("the nakama tag of %s names no field of Nakama's request", field)
		}
	}
}
