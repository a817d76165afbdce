package nakama

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid/core/jsonscan"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/storage"
)

// ErrTooLarge is Nakama's error for a request body that exceeds the size limit.
var ErrTooLarge error = &fault.Error{Code: fault.InvalidArgument,
	Message: "http: request body too large", Setting: "request_bytes_max"}

var errNotObject = errors.New("want a JSON object")

// DecodeJSON decodes a JSON object into the given fields of the struct v. Empty input is an empty
// object, and unknown fields are ignored. Unlike encoding/json, it matches names exactly (in
// snake_case or camelCase), rejects duplicates and invalid Unicode, and accepts quoted integers.
func DecodeJSON(b []byte, fields []Field, v reflect.Value) error {
	return decode(b, fields, v, "*")
}

// SplitJSON returns the undecoded values of the given fields of a JSON object, by Field.Name.
func SplitJSON(b []byte, fields []Field) (map[string]any, error) {
	if err := DecodeJSON(b, nil, reflect.Value{}); err != nil {
		return nil, err
	}
	var raw map[string]json.RawMessage
	_ = json.Unmarshal(b, &raw) // cannot fail unless b is empty; it was validated above
	values := make(map[string]any, len(fields))
	for _, f := range fields {
		switch snake, camel := raw[f.Name], raw[f.CamelName]; {
		case snake != nil && camel != nil && f.Name != f.CamelName:
			return nil, invalid("invalid request body: duplicate field %s", f.Name)
		case snake != nil:
			values[f.Name] = snake
		case camel != nil:
			values[f.Name] = camel
		}
	}
	return values, nil
}

// decode implements DecodeJSON. The body argument names the field that came from the HTTP body, or
// is "*" for all fields. Only body fields are subject to Field.checkUnicode.
func decode(b []byte, fields []Field, v reflect.Value, body string) (err error) {
	switch b = bytes.Trim(b, " \t\r\n"); {
	case len(b) == 0:
	case !utf8.Valid(b):
		err = errors.New("text is not valid UTF-8")
	case b[0] == '{' && !json.Valid(b):
		err = json.Unmarshal(b, new(Empty)) // called only to get a descriptive syntax error
	default:
		err = decodeObject(b, fields, v, body)
	}
	if value, ok := errors.AsType[notStringError](err); ok {
		return value.locate(b)
	} else if err != nil {
		return fault.InvalidOrOver(errors.As(err, new(listError)), "invalid request body: %v", err)
	}
	return nil
}

// listError reports a list that is longer than its value.
type listError int

func (e listError) Error() string {
	return fmt.Sprintf("more than %d objects: send fewer at a time", int(e))
}

// notStringError reports a map value that is not a string. It is the slice of the request body that
// holds the value.
type notStringError []byte

func (e notStringError) Error() string {
	return fmt.Sprintf("invalid value for string field value: %.32s", []byte(e))
}

// locate returns Nakama's error, which gives the value's line and column in the body.
func (e notStringError) locate(body []byte) error {
	before := body[:cap(body)-cap(e)]
	line := before[bytes.LastIndexByte(before, '\n')+1:]
	return invalid("proto: (line %d:%d): %v",
		1+bytes.Count(before, []byte("\n")), 1+utf8.RuneCount(line), e)
}

// checkStrings checks that each value of a JSON object is a string or null.
func checkStrings(object []byte) error {
	for key, rest := jsonscan.Next(object[1:]); key != nil; key, rest = jsonscan.Next(rest) {
		var value []byte
		if value, rest = jsonscan.Next(rest); value[0] != '"' && value[0] != 'n' {
			return notStringError(value)
		}
	}
	return nil
}

// decodeObject decodes an object whose syntax has already been checked.
func decodeObject(b []byte, fields []Field, v reflect.Value, body string) error {
	if b[0] != '{' {
		return errNotObject
	}
	seen := make([]int, 0, 16)
	for key, rest := jsonscan.Next(b[1:]); key != nil; key, rest = jsonscan.Next(rest) {
		var value []byte
		value, rest = jsonscan.Next(rest)
		i := findField(fields, key)
		if i < 0 || fields[i].hookOnly {
			continue
		}
		f := &fields[i]
		if slices.Contains(seen, i) {
			return fmt.Errorf("duplicate field %s", f.Name)
		}
		seen = append(seen, i)
		target := v.FieldByIndex(f.Index)
		err := decodeValue(value, f.Fields, target)
		if err == nil && (body == "*" || body == f.Name) {
			err = f.checkUnicode(value)
		}
		if err != nil {
			return fmt.Errorf("%q: %w", f.Name, err)
		}
	}
	return nil
}

// findField returns the index of the field that a quoted key names, or -1.
func findField(fields []Field, key []byte) int {
	name := key[1 : len(key)-1]
	if bytes.IndexByte(name, '\\') >= 0 {
		text, _ := jsonscan.Text(key) // keys in valid JSON are strings
		name = []byte(text)
	}
	for i := range fields {
		if fields[i].Name == string(name) || fields[i].CamelName == string(name) {
			return i
		}
	}
	return -1
}

func decodeValue(b []byte, fields []Field, v reflect.Value) (err error) {
	if string(b) == "null" {
		return nil
	}
	if v.Kind() == reflect.Pointer {
		v.Set(reflect.New(v.Type().Elem()))
		v = v.Elem()
	}
	switch target := v.Addr().Interface().(type) {
	case *string:
		*target, err = jsonscan.Text(b)
		return err
	case *Object:
		if b[0] != '{' {
			return errNotObject
		}
		return json.Unmarshal(b, target)
	case Enum:
		text := string(b)
		if b[0] == '"' && unicode.IsLetter(rune(b[1])) { // unquote enum names, but not numbers
			text = text[1 : len(text)-1]
		}
		return SetScalar(v, text)
	}
	switch {
	case v.CanInt():
		n, err := decodeInt(b)
		v.SetInt(n)
		return err
	case v.Kind() == reflect.Struct:
		return decodeObject(b, fields, v, "*")
	case v.Kind() == reflect.Map && b[0] == '{':
		if err := checkStrings(b); err != nil {
			return err
		}
	case fields != nil:
		return decodeObjects(b, fields, v)
	}
	return json.Unmarshal(b, v.Addr().Interface())
}

// decodeObjects decodes an array into a slice of structs. The length limit keeps a body full of
// empty objects from using much more memory than its own size.
func decodeObjects(b []byte, fields []Field, v reflect.Value) error {
	if b[0] != '[' {
		return errors.New("want a JSON array")
	}
	for item, rest := jsonscan.Next(b[1:]); item != nil; item, rest = jsonscan.Next(rest) {
		n := v.Len()
		if n == storage.ChangedObjectsMax {
			return listError(n)
		}
		v.Grow(1)
		v.SetLen(n + 1)
		if err := decodeObject(item, fields, v.Index(n), "*"); err != nil {
			return err
		}
	}
	return nil
}

// decodeInt decodes an integer, which may be quoted because JavaScript has no 64-bit numbers. It
// accepts 80.0 and 8e1, but no fractions.
func decodeInt(b []byte) (int64, error) {
	const exactMax = 1 << 53 // a float64 cannot represent all larger integers
	text := string(b)
	if b[0] == '"' {
		text, _ = jsonscan.Text(b) // cannot fail, because the JSON was validated
	}
	if n, err := strconv.ParseInt(text, 10, 64); err == nil {
		return n, nil
	}
	f, err := strconv.ParseFloat(text, 64)
	if err == nil && strings.ContainsAny(text, ".eE") && f == math.Trunc(f) &&
		math.Abs(f) < exactMax {
		return int64(f), nil
	}
	return 0, fmt.Errorf("%.32s is not a 64-bit integer", b)
}
