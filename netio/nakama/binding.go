package nakama

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/jsonscan"
	"github.com/thronggrid/throng/grid/fault"
	api "github.com/thronggrid/throng/grid/nakama"
)

// binding maps an HTTP request's path, query and body to the fields of an API method's request
// struct.
type binding struct {
	api.Method
	path, query, body []api.Field
}

func newBinding(m api.Method, route string) *binding {
	b := &binding{Method: m}
	for _, f := range m.Fields {
		switch {
		case strings.Contains(route, "{"+f.Name+"}"):
			b.path = append(b.path, f)
		case m.Body == "*" && f.Tag.Get("query") != "only":
			b.body = append(b.body, f)
		case m.Body == f.Name:
			for _, nested := range f.Fields {
				nested.Index = slices.Concat(f.Index, nested.Index)
				b.body = append(b.body, nested)
			}
		default:
			b.query = append(b.query, f)
		}
	}
	return b
}

var errNotUTF8 = errors.New("text is not valid UTF-8")

// serve decodes an HTTP request and calls the API method. If hook is not nil, its script functions
// run before and after the method.
func (b *binding) serve(q *request, hook *call.Hook) (reply any, err error) {
	var body []byte
	if b.Body != "" {
		if body, err = q.body(); err != nil {
			return nil, err
		}
	}
	return b.serveBody(q, hook, body)
}

func (b *binding) serveBody(q *request, hook *call.Hook, body []byte) (reply any, err error) {
	var message any
	var encoded []byte
	if hook == nil || hook.Before == nil {
		message, err = b.decode(q, body)
	}
	if err == nil && hook != nil {
		encoded, err = b.encodeForHook(q, body)
	}
	if err != nil {
		// Nakama ignores whatever follows the JSON, such as the zero byte that ends a C string.
		if value, rest := jsonscan.Next(body); value != nil && len(rest) > 0 {
			return b.serveBody(q, hook, body[:len(body)-len(rest)])
		}
		return nil, err
	}
	return b.Serve(&q.Call, hook, message, encoded)
}

// decode returns the method's request struct, filled from the path, the query and the body.
func (b *binding) decode(q *request, body []byte) (any, error) {
	message := b.NewRequest()
	v := reflect.ValueOf(message).Elem()
	for _, f := range b.path {
		if err := api.SetScalar(v.FieldByIndex(f.Index), q.PathValue(f.Name)); err != nil {
			return nil, fieldError(f.Name, err)
		}
	}
	err := readQuery(q.URL.RawQuery, b.query, func(f api.Field, values []string) error {
		if f.Type.Kind() != reflect.Slice {
			return api.SetScalar(v.FieldByIndex(f.Index), values[0])
		}
		v.FieldByIndex(f.Index).Set(reflect.ValueOf(values))
		return nil
	})
	if err != nil {
		return nil, err
	}
	return message, api.DecodeJSON(body, b.body, v)
}

// encodeForHook merges the path, the query and the body into one JSON object. It does not parse
// the values, because a before hook may replace invalid ones.
func (b *binding) encodeForHook(q *request, body []byte) ([]byte, error) {
	all, err := api.SplitJSON(body, b.body)
	if err != nil {
		return nil, err
	}
	if b.Body != "" && b.Body != "*" {
		all = map[string]any{b.Body: all}
	}
	for _, f := range b.path {
		text := q.PathValue(f.Name)
		if !utf8.ValidString(text) { // JSON encoding would change the value that the hook sees
			return nil, fieldError(f.Name, errNotUTF8)
		}
		all[f.Name] = text
	}
	err = readQuery(q.URL.RawQuery, b.query, func(f api.Field, values []string) error {
		if f.Type.Kind() == reflect.Slice {
			all[f.Name] = values
		} else {
			all[f.Name] = values[0]
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return json.Marshal(all)
}

func fieldError(name string, err error) error {
	return fault.New(fault.InvalidArgument, "parsing field %q: %v", name, err)
}

// readQuery calls set with the values of each request field that appears in the URL query. A field
// that is not a slice gets exactly one value. Unknown parameters are ignored.
func readQuery(query string, fields []api.Field, set func(api.Field, []string) error) error {
	if query == "" || len(fields) == 0 {
		return nil
	}
	params, err := url.ParseQuery(query)
	if err != nil {
		return fault.New(fault.InvalidArgument, "invalid query: %v", err)
	}
	for _, f := range fields {
		values := params[f.Name]
		if f.CamelName != f.Name {
			values = append(values, params[f.CamelName]...)
		}
		switch {
		case len(values) == 0:
		case slices.ContainsFunc(values, func(s string) bool { return !utf8.ValidString(s) }):
			err = errNotUTF8
		case f.Type.Kind() == reflect.Slice:
			err = set(f, values)
		case len(values) > 1:
			err = fmt.Errorf("%d values, at most 1", len(values))
		case values[0] != "" || f.Tag.Get("query") != "blank":
			err = set(f, values)
		}
		if err != nil {
			return fieldError(f.Name, err)
		}
	}
	return nil
}
