package route

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/transform"
)

// Encode returns the path, with its query, and the body of a request to the route.
func (r Typed[Q, R]) Encode(q *Q) (path string, body []byte, err error) {
	if !r.InQuery() {
		body, err = json.Marshal(q)
		return r.Path(), body, err
	}
	query := url.Values{}
	for _, f := range FieldsOf(r.Request) {
		if v := reflect.ValueOf(q).Elem().FieldByIndex(f.index); !f.Optional || !v.IsZero() {
			query.Set(f.Name, textOf(v.Interface()))
		}
	}
	return strings.TrimSuffix(r.Path()+"?"+query.Encode(), "?"), nil, nil
}

// decodeRequest fills in and validates the struct that q points to.
func decodeRequest(r *http.Request, inQuery bool, q any) (err error) {
	v := reflect.ValueOf(q).Elem()
	fields := FieldsOf(v.Type())
	if inQuery {
		err = decodeQuery(r.URL.RawQuery, fields, v)
	} else {
		err = decodeRequiring(r.Body, fields, q)
	}
	if err != nil {
		return err
	}
	for _, f := range fields {
		named := f.Type.Kind() == reflect.String || f.Type == reflect.TypeFor[ID]()
		if named && !f.Optional && v.FieldByIndex(f.index).IsZero() {
			return invalid("%s is required", f.Name)
		}
	}
	if page, ok := q.(interface{ checkLimit() error }); ok {
		return page.checkLimit()
	}
	return nil
}

// ReadBody reads a request's body. Its errors are suitable for the caller.
func ReadBody(body io.Reader) ([]byte, error) {
	b, err := io.ReadAll(body)
	if large, ok := errors.AsType[*http.MaxBytesError](err); ok {
		return nil, invalid("the request has more than %d bytes", large.Limit)
	} else if err != nil {
		return nil, invalid("read the body: %v", err)
	}
	return b, nil
}

// Limited is a request that can describe its size limit in its user's terms.
type Limited interface{ Limit() string }

// decodeRequiring is like decodeBody, but requires the flags that are not optional. An omitted one
// would switch something off.
func decodeRequiring(body io.Reader, fields []Field, q any) error {
	isRequiredFlag := func(f Field) bool { return f.Type.Kind() == reflect.Bool && !f.Optional }
	if !slices.ContainsFunc(fields, isRequiredFlag) {
		return decodeBody(body, q)
	}
	var text bytes.Buffer
	if err := decodeBody(io.TeeReader(body, &text), q); err != nil {
		return err
	}
	var given map[string]any
	_ = json.Unmarshal(text.Bytes(), &given) // it fails only for an empty body
	for _, f := range fields {
		if isRequiredFlag(f) && given[f.Name] == nil {
			return invalid("%s is required", f.Name)
		}
	}
	return nil
}

func decodeBody(body io.Reader, q any) error {
	in := json.NewDecoder(transform.NewReader(body, encoding.UTF8Validator))
	in.DisallowUnknownFields()
	err := in.Decode(q)
	_, end := in.Token()
	if large, ok := errors.AsType[*http.MaxBytesError](errors.Join(err, end)); ok {
		if upload, is := q.(Limited); is {
			return invalid("the request has more than %d bytes: %s", large.Limit, upload.Limit())
		}
		return invalid("the request has more than %d bytes", large.Limit)
	}
	if end != io.EOF {
		return invalid("the body is not valid JSON")
	}
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		return wrongType(wrong)
	}
	if err != nil && err != io.EOF { // the body may be empty
		return invalid("invalid request: %.200s", strings.TrimPrefix(err.Error(), "json: "))
	}
	return nil
}

// wrongType describes a JSON value that does not fit its field.
func wrongType(e *json.UnmarshalTypeError) error {
	field := cmp.Or(e.Field, "the body")
	// Package json adds the text of a number that it has tried to parse, even if that was quoted.
	if text, parsed := strings.CutPrefix(e.Value, "number "); parsed {
		return invalid("%.64s cannot be %.32q", field, text)
	}
	is64Bits := e.Type.Kind() == reflect.Int64 || e.Type.Kind() == reflect.Uint64
	if is64Bits && e.Value == "number" { // the field has the option "string"
		return invalid(`%.64s: a 64-bit number must be a JSON string of digits, such as "5"`, field)
	}
	return invalid("%.64s cannot be a JSON %.32s", field, e.Value)
}

func decodeQuery(raw string, fields []Field, v reflect.Value) error {
	query, err := url.ParseQuery(raw)
	if err != nil {
		return invalid("invalid query: %v", err)
	}
	for name, texts := range query {
		i := slices.IndexFunc(fields, func(f Field) bool { return f.Name == name })
		switch {
		case i < 0:
			return invalid("unknown parameter %.64q", name)
		case len(texts) > 1 || !utf8.ValidString(texts[0]):
			return invalid("%s must be given once, in UTF-8", name)
		}
		// Try the text as a JSON string first, and then as a number, flag or list.
		to := v.FieldByIndex(fields[i].index).Addr().Interface()
		quoted, _ := json.Marshal(texts[0]) // a string always encodes
		if json.Unmarshal(quoted, to) != nil && json.Unmarshal([]byte(texts[0]), to) != nil {
			return invalid("%.64q is not a valid value for %s", texts[0], name)
		}
	}
	return nil
}
