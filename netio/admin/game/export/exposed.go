package export

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/jsonform"
	"github.com/thronggrid/throng/grid/core/slot"
)

// exposed lists the operations that features have declared with grid.Export.
var exposed = checked(jsonform.Exposed(slot.Ops(new(grid.Services)), grid.Export, jsonform.Of))

// checked panics unless each operation has the form that grid.Export describes, and its list has a
// name of its own.
func checked(all []*jsonform.Operation) []*jsonform.Operation {
	taken := new(exporter).lists(nil)
	for _, o := range all {
		cursor, _ := o.Types.Request.Elem().FieldByName("Cursor")
		next, _ := o.Types.Reply.FieldByName("Next")
		if o.Mutates() || o.Request.Member("user") == nil || len(o.Reply.Members) == 0 ||
			o.Reply.Members[0].Items == nil || cursor.Type != next.Type ||
			next.Type != nil && next.Type != reflect.TypeFor[[]byte]() {
			panic(o.Name + " does not list a player's data: see go doc ./grid Export")
		}
		added := new(exporter).listOf(o)
		if slices.ContainsFunc(taken, func(l list) bool { return l.name == added.name }) {
			panic(o.Name + " cannot be exported: the export already has a list " + added.name)
		}
		taken = append(taken, added)
	}
	return all
}

// listOf returns the list that an exposed operation adds to the export.
func (o exporter) listOf(op *jsonform.Operation) list {
	name, _, _ := strings.Cut(op.Name, ".")
	return list{name, func(cursor []byte) (items []any, next []byte, err error) {
		q, wrong := op.NewRequest(map[string]any{"user": o.user.String()})
		if wrong != nil {
			return nil, nil, wrong.Fault()
		}
		if cursor != nil {
			reflect.ValueOf(q).Elem().FieldByName("Cursor").SetBytes(cursor)
		}
		page, err := read(o.source, op.Operation, q)
		if err != nil {
			return nil, nil, err
		}
		reply, first := reflect.ValueOf(page), op.Reply.Members[0]
		for _, item := range reply.FieldByIndex(first.Index).Seq2() {
			items = append(items, json.RawMessage(first.Items.Append(nil, item)))
		}
		if f := reply.FieldByName("Next"); f.IsValid() && f.Len() > 0 {
			next = f.Bytes()
		}
		return items, next, nil
	}}
}
