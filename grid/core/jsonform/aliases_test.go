package jsonform

import (
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/group"
)

// TestPreferredNames checks that each entry of preferredNames refers to a field of some operation, and is listed in the
// manual.
func TestPreferredNames(t *testing.T) {
	deprecated := map[string]string{}
	var visit func(*Form)
	visit = func(f *Form) {
		if f == nil {
			return
		}
		visit(f.Items)
		visit(f.Values)
		for _, m := range f.Members {
			if m.AliasOf != "" {
				deprecated[m.Field] = m.Name
			}
			visit(m.Form)
		}
	}
	for _, op := range slot.Ops(new(grid.Services)) {
		if op.Types != nil {
			for _, typ := range []reflect.Type{op.Types.Request, op.Types.Reply} {
				f, _ := Of(typ) // package operations checks which operations need a form
				visit(f)
			}
		}
	}
	page, err := os.ReadFile("../../../docs/reference/compatibility.md")
	if err != nil {
		t.Fatal(err)
	}
	for field, name := range preferredNames {
		if deprecated[field] == "" {
			t.Errorf("no operation has the field %s", field)
		} else if row := "| `" + name + "` | `" + deprecated[field] + "` |"; !strings.Contains(string(page), row) {
			t.Errorf("compatibility.md is missing %s", row)
		}
	}
}

func TestPreferredNameCollision(t *testing.T) {
	type three struct{ A, B, C int }
	const field = "jsonform.three.B"
	defer delete(preferredNames, field)
	for _, name := range []string{"a", "b", "c"} {
		preferredNames[field] = name
		_, err := Of(reflect.TypeFor[three]())
		if err == nil || !strings.Contains(err.Error(), "second field called "+name) {
			t.Errorf("naming B %q: got %v, want a collision", name, err)
		}
	}
}

func TestAliasRoundTripAndSchema(t *testing.T) {
	f, err := Of(reflect.TypeFor[group.Group]())
	if err != nil {
		t.Fatal(err)
	}
	var got group.Group
	reply := string(f.Append(nil, reflect.ValueOf(group.Group{Most: 7})))
	tree, _ := Parse([]byte(reply))
	if wrong := f.Set(reflect.ValueOf(&got).Elem(), tree); wrong != nil || got.Most != 7 {
		t.Errorf("reading %s: got %+v, %v", reply, got, wrong)
	}
	properties := f.Describe(Comments{"group.Group.Most": "`most` is the limit"}, false)["properties"].(object)
	if p := properties["max_members"].(object); p["deprecated"] != nil ||
		p["description"] != "`max_members` is the limit" {
		t.Errorf("max_members: %v", p)
	}
	if p := properties["most"].(object); p["deprecated"] != true {
		t.Errorf("most: %v", p)
	}
}
