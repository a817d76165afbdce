package envelope

import (
	"reflect"
	"strings"

	"github.com/thronggrid/throng/grid/core/jsonscan"
)

// A client message with an unknown field is rejected, because the field is usually a typo such as
// "opne" for "open". Nested presence objects are not checked, since SDKs send them back as they
// received them from the server.

// known maps each message name to the set of its JSON field names.
var known = fieldNames()

func fieldNames() map[string]map[string]bool {
	all := make(map[string]map[string]bool, len(messages))
	for name, m := range messages {
		all[name] = make(map[string]bool)
		for _, f := range reflect.VisibleFields(reflect.TypeOf(m.create()).Elem()) {
			if text, is := f.Tag.Lookup("json"); is {
				field, _, _ := strings.Cut(text, ",")
				all[name][field] = true
			}
		}
	}
	return all
}

// unknown returns the first unknown field in body, which must be valid JSON.
func unknown(message string, body []byte) (name string, found bool) {
	if body[0] != '{' {
		return "", false
	}
	fields, rest := known[message], body[1:]
	for {
		member, value := jsonscan.Next(rest)
		if member == nil {
			return "", false
		}
		if !fields[string(member[1:len(member)-1])] {
			if name, _ = jsonscan.Text(member); !fields[name] {
				return name, true
			}
		}
		_, rest = jsonscan.Next(value)
	}
}
