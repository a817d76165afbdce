package hook

import (
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"
)

// treeOf converts a message struct of package nakama to a map for hooks. Unlike the JSON encoding,
// it keeps false and 0. Fields listed in omit are left out; use this for data that the binary
// protocol's reply does not have.
func treeOf(message any, omit ...string) tree {
	v, t := reflect.Indirect(reflect.ValueOf(message)), tree{}
	for i := range v.NumField() {
		field := reflect.Indirect(v.Field(i))
		name, options, _ := strings.Cut(v.Type().Field(i).Tag.Get("json"), ",")
		switch {
		case !field.IsValid() || slices.Contains(omit, name):
		case strings.HasSuffix(options, "string"):
			t[name] = longOf(field.Int())
		default:
			if value := valueOf(field, omit); value != nil {
				t[name] = value
			}
		}
	}
	return t
}

// valueOf converts one field for treeOf. It returns nil for a zero time or an empty list.
func valueOf(v reflect.Value, omit []string) any {
	switch x := v.Interface().(type) {
	case time.Time:
		if x.IsZero() {
			return nil
		}
		return timeOf(x.UnixMicro())
	case map[string]string:
		t := tree{}
		for name, value := range x {
			t[name] = value
		}
		return t
	}
	switch v.Kind() {
	case reflect.Struct, reflect.Pointer:
		return treeOf(v.Interface(), omit...)
	case reflect.Slice:
		var all any
		for _, item := range v.Seq2() {
			all = append(as[[]any](all), valueOf(item, omit))
		}
		return all
	case reflect.String:
		return v.String()
	}
	return v.Interface()
}

// treesOf converts each element to a Nakama message struct and then to a map, using treeOf.
func treesOf[T, U any](all []T, convert func(*T) U, omit ...string) any {
	return each(all, func(x *T) tree { return treeOf(convert(x), omit...) })
}

// each converts every element of a slice to a map for hooks. It returns nil for an empty slice.
func each[T any](all []T, show func(*T) tree) any {
	if len(all) == 0 {
		return nil
	}
	out := make([]any, len(all))
	for i := range all {
		out[i] = show(&all[i])
	}
	return out
}

func timeOf(micros int64) string {
	if micros == 0 {
		return ""
	}
	return time.UnixMicro(micros).UTC().Format(time.RFC3339)
}

func longOf(n int64) string {
	if n == 0 {
		return ""
	}
	return strconv.FormatInt(n, 10)
}

// pruned deletes empty strings from a reply, as Nakama does.
func pruned(v any) any {
	switch v := v.(type) {
	case []any:
		for _, value := range v {
			pruned(value)
		}
	case tree:
		for name, value := range v {
			if s, is := pruned(value).(string); is && s == "" {
				delete(v, name)
			}
		}
	}
	return v
}
