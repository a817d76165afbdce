package jsonform

import (
	"reflect"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid/group"
)

// PreferredNames is for the external test, which imports the features.
var PreferredNames = preferredNames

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
