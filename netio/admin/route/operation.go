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
	for _, s := range append(OperationScopes(op), PrivateRead) { // replies are not redacted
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
	of := reflect.StructField{Type: reflect.TypeOf(q)}
	if op.Types != nil {
		of.Type = op.Types.Request
	}
	c.fields = pack.NewCursor(q.Append(nil))
	c.describeArray(c.fields, q.Fields(), of, 0)
}

// describeArray describes the count elements that encode the value of a field.
func (c *Call) describeArray(in pack.Cursor, count int, of reflect.StructField, depth int) {
	const depthMax = 5
	fields, others := elementsOf(of)
	for i := 0; i < count && in.Err() == nil; i++ {
		value, f := pack.NewCursor(in.Raw()), others
		if i < len(fields) {
			f = fields[i].StructField
		}
		switch kind, tag := value.Kind(), f.Tag.Get("audit"); {
		case kind == pack.KindArray && depth < depthMax:
			if n := value.Array(); n > 0 {
				c.describeArray(value, n, f, depth+1)
			}
		case kind == pack.KindBytes && f.Type != reflect.TypeFor[[]byte]():
			if id, err := grid.ReadID(&value); err == nil && id != (grid.ID{}) {
				c.Target(id.String())
				c.Concerns(id) // the target may be full
			}
		case kind == pack.KindBool && depth == 0 && f.Type == reflect.TypeFor[bool]():
			c.Detail(strings.ToLower(f.Name), value.Bool())
		case kind == pack.KindString && tag != "":
			c.describeTagged(tag, strings.ToLower(f.Name), string(value.String()))
		case kind == pack.KindNumber && tag != "" && f.Type != reflect.TypeFor[string]():
			c.describeTagged(tag, strings.ToLower(f.Name), value.Int())
		}
	}
}

// elementsOf returns the fields that the first elements of an encoded value hold, and what its
// other elements hold. That is the zero value if the type does not say, as in a bundle's parts.
func elementsOf(of reflect.StructField) (fields []grid.Element, others reflect.StructField) {
	for of.Type != nil && of.Type.Kind() == reflect.Pointer {
		of.Type = of.Type.Elem()
	}
	switch {
	case of.Type == nil:
	case of.Tag.Get("is") == "stream": // its kind, followed by a name or ids
		return nil, reflect.StructField{Type: reflect.TypeFor[string](), Tag: `audit:"target"`}
	case of.Type.Kind() == reflect.Slice:
		of.Type = of.Type.Elem()
		return nil, of
	case of.Type.Kind() == reflect.Struct:
		return grid.Elements(of.Type), others
	}
	return nil, others
}
