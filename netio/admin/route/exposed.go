package route

import (
	"encoding/json"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/jsonform"
)

// Of derives the route of an operation that is exposed with grid.Admin. Its request and reply have
// the operation's JSON form, so this package's rules for tags and required fields do not apply.
// The function redact removes from a reply what the caller may not see.
func Of(o *jsonform.Operation, doc string, redact func(*Call, any)) *Route {
	scopes := OperationScopes(&o.Op)
	if len(scopes) != 1 {
		panic(o.Name + " must have one scope to be exposed as a route")
	}
	spec := Spec{Name: o.Name, Doc: doc, Scope: scopes[0], Changes: o.Mutates(),
		Pattern: "GET /admin/" + strings.ReplaceAll(o.Name, ".", "/")}
	if spec.Changes {
		spec.Pattern = strings.Replace(spec.Pattern, "GET", "POST", 1)
	}
	actor, signed := ActorField(&o.Op)
	if signed && (!o.ServerOnly || actor.Type.Kind() != reflect.String) {
		panic(o.Name + " must be ServerOnly, and its actor field a string")
	}
	o.Request.Members = slices.DeleteFunc(o.Request.Members,
		func(m jsonform.Member) bool { return slices.Equal(m.Index, actor.Index) })
	return &Route{Spec: spec, Request: o.Types.Request.Elem(), Reply: o.Types.Reply, Operation: o,
		decode: func(c *Call) (any, error) {
			tree, err := c.parse(o.Request, spec.InQuery())
			if err != nil {
				return nil, err
			}
			q, wrong := o.NewRequest(tree)
			if c.describeRequest(&o.Op, q); wrong != nil {
				return nil, wrong.Fault()
			}
			return q, nil
		},
		handle: func(c *Call, q any) (any, error) {
			if signed {
				reflect.ValueOf(q).Elem().FieldByIndex(actor.Index).SetString(c.Actor.String())
			}
			reply, err := Do(c, o.Operation, q.(grid.Request))
			if err != nil {
				return nil, err
			}
			redact(c, reply)
			return json.RawMessage(o.Reply.Append(nil, reflect.ValueOf(reply))), nil
		}}
}

// ActorField returns the request's field with the tag `is:"actor"`. A derived route sets it to the
// name of the calling staff member or key, who cannot choose another.
func ActorField(op *grid.Op) (_ reflect.StructField, found bool) {
	if op.Types != nil && op.Expose&grid.Admin != 0 {
		for _, f := range reflect.VisibleFields(op.Types.Request.Elem()) {
			if f.Tag.Get("is") == "actor" {
				return f, true
			}
		}
	}
	return reflect.StructField{}, false
}

// parse returns the request's query or body as generic JSON values.
func (c *Call) parse(f *jsonform.Form, inQuery bool) (any, error) {
	if !inQuery {
		body, err := ReadBody(c.Request.Body)
		if err != nil {
			return nil, err
		}
		return jsonform.Parse(body)
	}
	query, err := url.ParseQuery(c.Request.URL.RawQuery)
	if err != nil {
		return nil, invalid("invalid query: %v", err)
	}
	tree := map[string]any{}
	for name, texts := range query {
		m := f.Member(name)
		if m == nil {
			return nil, invalid("unknown parameter %.64q", name)
		} else if len(texts) > 1 || !utf8.ValidString(texts[0]) {
			return nil, invalid("%s must be given once, in UTF-8", name)
		}
		if tree[name], err = m.ParseText(texts[0]); err != nil {
			return nil, invalid("%.64q is not a valid value for %s", texts[0], name)
		}
	}
	return tree, nil
}
