package nk

import (
	"cmp"
	"encoding/json"
	"reflect"
	"strconv"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/jsonform"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/backend"
	"github.com/thronggrid/throng/grid/script/module"
)

// Exposed lists the operations that have a derived script function; see grid.Script.
var Exposed = jsonform.Exposed(slot.Ops(new(grid.Services)), grid.Script, jsonform.Of)

// NameOf returns the Lua name of the function for an exposed operation.
func NameOf(o *jsonform.Operation) string { return strings.ReplaceAll(o.Name, ".", "_") }

// derived returns the family of derived functions, if there are any.
func derived() (families []Family) {
	var all []Function
	for _, o := range Exposed {
		all = append(all, functionOf(o))
	}
	if all != nil {
		families = []Family{{"Other operations", all}}
	}
	return families
}

// derivedWrites declares what the derived functions write, unless their operation only reads.
var derivedWrites = map[string]Writes{
	"board_keep":                 Boards,
	"tournament_edit":            Boards,
	"account_mute":               Moderation,
	"account_move_login":         Credentials,
	"report_create":              Moderation,
	"report_close":               Moderation,
	"note_add":                   Moderation,
	"note_remove":                Moderation,
	"recovery_send_reset":        Credentials,
	"recovery_reset":             Credentials | Sessions,
	"recovery_send_verification": Credentials,
	"recovery_verify":            Credentials,
	"recovery_reclaim":           Credentials | Sessions,
	"gift_send":                  Gifts | Notifications,
	"gift_stop":                  GiftStops,
}

// writesOf returns 0 for an operation that is missing from derivedWrites, which fails a test.
func writesOf(o *jsonform.Operation) Writes {
	if !o.Write && !o.Changes {
		return Nothing
	}
	return derivedWrites[NameOf(o)]
}

// functionOf derives a script function from an operation. Its arguments are the request's fields in
// order, and each may be nil. It returns the reply as one table, and its errors keep their code.
func functionOf(o *jsonform.Operation) Function {
	fields := o.Request.Members
	return Function{Name: NameOf(o), Writes: writesOf(o), Run: func(c Call) {
		q := reflect.New(o.Types.Request.Elem())
		for i, m := range fields {
			tree := c.treeOf(m.Form, c.Arg(i+1))
			wrong := cmp.Or(m.CheckInput(tree), m.Set(q.Elem().FieldByIndex(m.Index), tree))
			if wrong != nil {
				c.ArgError(i+1, fault.Of(wrong.In(m.Name).Fault()).Message)
			}
		}
		ctx := module.WithChecksum(c.CallContext(), c.Checksum) // a gift stores it
		reply, err := backend.Do(ctx, c.api.Client, o.Operation, q.Interface().(grid.Request))
		if err != nil {
			c.Throw(fault.Of(err))
		}
		if reply != nil && len(o.Reply.Members) > 0 { // a job's reply may have been dropped
			c.Return(resultOf(o.Reply, reflect.ValueOf(reply)))
		}
	}}
}

// treeOf converts a script's value to the generic JSON values that a form reads. It follows the
// form, which bounds the depth. A value of the wrong type is left for the form to report.
func (c Call) treeOf(f *jsonform.Form, v Value) any {
	c.Spend(1 + len(v.Text())/16)
	switch {
	case v.Kind == KindNil:
		return nil
	case v.Kind == KindBool:
		return v.Truthy
	case v.Kind == KindString:
		return v.Text()
	case v.Kind == KindNumber:
		return json.Number(strconv.FormatFloat(v.Number, 'f', -1, 64))
	case v.Kind == KindTable && f.Items != nil && (v.IsArray() || v.isEmpty()):
		items := make([]any, 0, min(v.Table.Len(), 100))
		for i := range v.Table.Len() {
			items = append(items, c.treeOf(f.Items, v.Table.Index(i)))
		}
		return items
	case v.Kind == KindTable && !v.IsArray() && (f.Values != nil || f.Members != nil):
		return c.objectOf(f, v)
	}
	return v
}

func (c Call) objectOf(f *jsonform.Form, v Value) map[string]any {
	object := map[string]any{}
	for key, value := range v.entries {
		name, inner := key.Text(), f.Values
		if f.Members != nil {
			if name = jsonform.Name(name); f.Member(name) == nil {
				return map[string]any{key.Text(): nil} // the form reports the unknown field
			}
			inner = f.Member(name).Form
		}
		object[name] = c.treeOf(inner, value)
	}
	return object
}

// resultOf converts a value of a reply for VM.Convert.
func resultOf(f *jsonform.Form, v reflect.Value) any {
	switch v := reflect.Indirect(v); {
	case !v.IsValid():
		return Null
	case f.Items != nil:
		items := make([]any, v.Len())
		for i := range items {
			items[i] = resultOf(f.Items, v.Index(i))
		}
		return items
	case f.Values != nil:
		values := make(map[string]any, v.Len())
		for key, value := range v.Seq2() {
			values[key.String()] = resultOf(f.Values, value)
		}
		return NewDictionary(values)
	case f.Members != nil:
		var r Record
		for _, m := range f.Members {
			r = append(r, Field{m.Name, resultOf(m.Form, v.FieldByIndex(m.Index))})
		}
		return r
	}
	return JSON(f.Append(nil, v))
}
