package jsonform_test

import (
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/jsonform"
	"github.com/thronggrid/throng/grid/core/slot"
)

// TestPreferredNames checks that each entry of preferredNames refers to a field of some operation, and is listed in the
// manual.
func TestPreferredNames(t *testing.T) {
	deprecated := map[string]string{}
	var visit func(*jsonform.Form)
	visit = func(f *jsonform.Form) {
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
				f, _ := jsonform.Of(typ) // package operations checks which operations need a form
				visit(f)
			}
		}
	}
	page, err := os.ReadFile("../../../docs/reference/compatibility.md")
	if err != nil {
		t.Fatal(err)
	}
	for field, name := range jsonform.PreferredNames {
		if deprecated[field] == "" {
			t.Errorf("no operation has the field %s", field)
		} else if row := "| `" + name + "` | `" + deprecated[field] + "` |"; !strings.Contains(string(page), row) {
			t.Errorf("compatibility.md is missing %s", row)
		}
	}
}
