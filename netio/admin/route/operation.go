package route

import (
	"cmp"
	"reflect"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/audit"
	"github.com/thronggrid/throng/grid/pack"
)

// OperationScopes returns the scopes that a caller needs to run an operation by name.
func OperationScopes(op *grid.Op) (all []Scope) {
	for name := range strings.FieldsSeq(cmp.Or(op.Scope, string(OperationsAll))) {
		all = append(all, Scope(name))
	}
	return all
}

// AllowRequest returns an error if the caller may not run an operation that it has named. It makes
// the operation the action of the audit entry. On the admin port even reads are recorded, because a
// series of them is an export.
func (c *Call) AllowRequest(op *grid.Op, q grid.Request) error {
	c.Action = op.Name
	c.describeRequest(op, q)
	for _, s := range OperationScopes(op) {
		if !c.Actor.Has(s) && !c.Actor.Has(OperationsAll) {
			return c.Require(s)
		}
	}
	if op.Mutates() {
		return c.BeginChange()
	}
	c.audited, c.class = !c.Backend, audit.Logins // so that a viewer cannot evict changes
	return nil
}

// describeRequest copies a request's ids, streams, flags and fields with an audit tag to the audit
// entry. Other fields are contents, which may be secret. It reads the encoded request, because that
// is all that /admin/call has.
func (c *Call) describeRequest(op *grid.Op, q grid.Request) {
	var of reflect.StructField
	if op.Types != nil {
		of.Type = op.Types.Request
	}
	c.describeArray(pack.NewCursor(q.Append(nil)), q.Fields(), of, 0)
}

// describeArray describes the count elements that encode the value of a field.
func (c *Call) describeArray(in pack.Cursor, count int, of reflect.StructField, depth int) {
	const depthMax = 5
	for i := 0; i < count && in.Err() == nil && len(c.entry.Target) < audit.FieldBytesMax; i++ {
		value, f := pack.NewCursor(in.Raw()), elementOf(of, i)
		switch kind := value.Kind(); {
		case f.Tag.Get("is") == "stream":
			if key, err := grid.ReadStreamKey(&value); err == nil {
				c.Target(grid.ChannelName(key))
			}
		case kind == pack.KindArray && depth < depthMax:
			n := value.Array()
			c.describeArray(value, n, f, depth+1)
		case kind == pack.KindBytes && f.Type != reflect.TypeFor[[]byte]():
			if id, err := grid.ReadID(&value); err == nil && id != (grid.ID{}) {
				c.Target(id.String())
			}
		case kind == pack.KindBool && depth == 0 && f.Name != "":
			c.Detail(strings.ToLower(f.Name), value.Bool())
		case kind == pack.KindString:
			c.describeTagged(f.Tag.Get("audit"), strings.ToLower(f.Name), string(value.String()))
		case kind == pack.KindNumber:
			c.describeTagged(f.Tag.Get("audit"), strings.ToLower(f.Name), value.Int())
		}
	}
}

// elementOf returns the field that element i of an encoded struct or slice holds. It returns the
// zero value if the type does not say, as for the parts of a bundle.
func elementOf(of reflect.StructField, i int) reflect.StructField {
	for of.Type != nil && of.Type.Kind() == reflect.Pointer {
		of.Type = of.Type.Elem()
	}
	switch {
	case of.Type == nil:
	case of.Type.Kind() == reflect.Slice:
		of.Type = of.Type.Elem()
		return of
	case of.Type.Kind() == reflect.Struct:
		if fields := grid.Elements(of.Type); i < len(fields) {
			return fields[i].StructField
		}
	}
	return reflect.StructField{}
}
