package export

import (
	"encoding/json"
	"reflect"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/jsonform"
	"github.com/thronggrid/throng/grid/core/slot"
)

// exposed lists the operations that features have declared with grid.Export.
var exposed = checked(jsonform.Exposed(slot.Ops(new(grid.Services)), grid.Export, jsonform.Of))

func checked(all []*jsonform.Operation) []*jsonform.Operation {
	for _, o := range all {
		if o.Mutates() || o.Request.Member("user") == nil || len(o.Reply.Members) == 0 ||
			o.Reply.Members[0].Items == nil ||
			(o.Request.Member("cursor") == nil) != (o.Reply.Member("next") == nil) {
			panic(o.Name + " does not list a player's data: see go doc ./grid Export")
		}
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
		if m := op.Reply.Member("next"); m != nil {
			next = reply.FieldByIndex(m.Index).Bytes()
		}
		return items, next, nil
	}}
}
