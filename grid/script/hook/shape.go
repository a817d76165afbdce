package hook

import (
	"encoding/json"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid/nakama"
)

// tree is a JSON object, or a script's table with string keys.
type tree = map[string]any

// shape describes one field of a Nakama message.
type shape struct {
	// check validates a non-nil value and normalizes it as the protobuf JSON mapping does. It
	// returns nil for values that the mapping omits: zero, false and empty. If check is nil, the
	// server does not read the field.
	check  func(v any) (any, error)
	zero   any     // what JavaScript receives if the field is not set; nil stands for null
	fields members // the fields of a nested message, or of each message in a list
}

// The shapes of simple fields. A name that starts with "some" marks an optional field, for which
// zero differs from not set.
var (
	someText, text     = shape{check: checkText}, omitting("", checkText)
	someBool, flag     = shape{check: checkBool}, omitting(false, checkBool)
	someNumber, number = shape{check: checkNumber}, omitting(int64(0), checkNumber)
	someLong, long     = shape{check: checkLong}, omitting("0", checkLong)

	vars   = shape{check: checkVars, zero: tree{}}
	reals  = shape{check: checkReals, zero: tree{}}
	object = shape{check: checkObject, zero: tree{}}
)

func wrong(v any, want string) error {
	return fmt.Errorf("want %s, not %.32q", want, fmt.Sprint(v))
}

func checkText(v any) (any, error) {
	if s, is := single(v).(string); is {
		return s, nil
	}
	return nil, wrong(v, "a string")
}

func checkBool(v any) (any, error) {
	switch v := single(v).(type) {
	case bool:
		return v, nil
	case string:
		if is, err := strconv.ParseBool(v); err == nil {
			return is, nil
		}
	}
	return nil, wrong(v, "true or false")
}

func checkNumber(v any) (any, error) {
	n, err := integer(v)
	return n, err
}

// checkLong validates a 64-bit integer and converts it to a string, because a script's float64
// numbers cannot hold every int64.
func checkLong(v any) (any, error) {
	n, err := integer(v)
	return strconv.FormatInt(n, 10), err
}

func integer(v any) (int64, error) {
	switch x := single(v).(type) {
	case int64:
		return x, nil
	case json.Number:
		return integer(string(x))
	case string:
		if n, err := strconv.ParseInt(x, 10, 64); err == nil {
			return n, nil
		}
		if f, err := strconv.ParseFloat(x, 64); err == nil && math.Abs(f) < exactMax {
			return integer(f)
		}
	case float64:
		if x == math.Trunc(x) && math.Abs(x) < 1<<63 {
			return int64(x), nil
		}
	}
	return 0, wrong(v, "a whole number")
}

// exactMax is the smallest positive integer n for which n and n+1 are the same float64.
const exactMax = 1 << 53

// omitting returns the shape of a field that is left out if it has its zero value.
func omitting(zero any, check func(any) (any, error)) shape {
	return shape{zero: zero, check: func(v any) (any, error) {
		v, err := check(v)
		if v == zero {
			return nil, err
		}
		return v, err
	}}
}

// oneOf returns the shape of an enum, whose value may be given by number or by name.
func oneOf(names ...string) shape {
	return omitting(int64(0), func(v any) (any, error) {
		if name, is := v.(string); is && slices.Contains(names, name) {
			v = int64(slices.Index(names, name))
		}
		return checkNumber(v)
	})
}

// listOf returns the shape of a list whose elements have the shape s.
func listOf(s shape) shape {
	return shape{zero: []any{}, fields: s.fields, check: func(v any) (_ any, err error) {
		if t, is := v.(tree); is && len(t) == 0 { // Lua cannot tell an empty list from an empty map
			return nil, nil
		}
		all, is := v.([]any)
		if !is {
			return nil, wrong(v, "a list")
		}
		if len(all) == 0 {
			return nil, nil
		}
		out := make([]any, len(all))
		for i := range all {
			if out[i], err = s.check(all[i]); err != nil {
				return nil, fmt.Errorf("%d: %w", i+1, err)
			}
		}
		return out, nil
	}}
}

// checkVars validates a map of strings.
func checkVars(v any) (any, error) {
	t, is := v.(tree)
	if !is {
		return nil, wrong(v, "a table of strings")
	}
	for name, value := range t {
		if _, is := value.(string); !is {
			return nil, fmt.Errorf("%.32s: %w", name, wrong(value, "a string"))
		}
	}
	if len(t) == 0 {
		return nil, nil
	}
	return t, nil
}

// checkObject accepts a table with any values.
func checkObject(v any) (any, error) {
	t, is := v.(tree)
	if !is {
		return nil, wrong(v, "a table with string keys")
	}
	if len(t) == 0 {
		return nil, nil
	}
	return withFloats(t), nil
}

// withFloats returns a copy of a value in which each json.Number is a float64.
func withFloats(v any) any {
	switch v := v.(type) {
	case json.Number:
		f, _ := v.Float64() // out of range, it is infinite, which the request's encoding refuses
		return f
	case []any:
		out := make([]any, len(v))
		for i := range v {
			out[i] = withFloats(v[i])
		}
		return out
	case tree:
		out := make(tree, len(v))
		for name, value := range v {
			out[name] = withFloats(value)
		}
		return out
	}
	return v
}

// members maps an object's field names to their shapes. Unlisted fields are dropped.
type members map[string]shape

func (m members) shape() shape { return shape{check: m.check, fields: m} }

func (m members) check(v any) (any, error) {
	t, is := v.(tree)
	if !is {
		return nil, wrong(v, "a table with string keys")
	}
	out := make(tree, len(m))
	for name, s := range m {
		value := fieldOf(t, name)
		if value == nil || s.check == nil {
			continue
		}
		value, err := s.check(value)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		if value != nil {
			out[name] = value
		}
	}
	return out, nil
}

// fieldOf returns a field by its snake_case name, or else by the same name in camelCase.
func fieldOf(t tree, name string) any {
	if v, is := t[name]; is || !strings.Contains(name, "_") {
		return v
	}
	return t[nakama.CamelCase(name)]
}

// single unwraps a list of one element, which is accepted in place of a scalar.
func single(v any) any {
	if all, ok := v.([]any); ok && len(all) == 1 {
		return all[0]
	}
	return v
}

// membersOf chooses a shape for each field of a message struct, based on its Go type.
func membersOf(fields []nakama.Field) members {
	m := make(members, len(fields))
	for _, f := range fields {
		m[f.Name] = shapeOf(f)
	}
	return m
}

func shapeOf(f nakama.Field) shape {
	switch v := reflect.Zero(f.Type).Interface().(type) {
	case string, nakama.JSON, []byte: // bytes are base64
		return text
	case *string, time.Time:
		return someText
	case bool:
		return flag
	case *bool:
		return someBool
	case int:
		return number
	case *int:
		return someNumber
	case int64, nakama.Integer:
		return long
	case *int64:
		return someLong
	case []string:
		return listOf(someText)
	case map[string]string:
		return vars
	case nakama.Object:
		return object
	case map[string]float64:
		return reals
	case *nakama.Presence:
		return userPresence
	case nakama.Enum:
		return oneOf(v.Names()...)
	}
	if f.Type.Kind() == reflect.Slice {
		return listOf(membersOf(f.Fields).shape())
	}
	return membersOf(f.Fields).shape()
}
