package hook

import (
	"maps"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid/nakama"
)

// TypeScript returns the types of the request and the reply that JavaScript hooks receive, for a
// name from Methods or Messages. It returns false for a call that Throng does not serve.
func TypeScript(name string) (request, reply string, served bool) {
	r := requests()[strings.ToLower(name)]
	if r == nil {
		return "", "", false
	}
	replyFields := replyEnvelope()
	if r.reply != nil {
		replyFields = replyMembers(r.reply)
	}
	message := func(m members) string {
		if len(m) == 0 {
			return "void"
		}
		return m.typeScript()
	}
	return message(r.members), message(replyFields), true
}

// typeScript returns the type of an object with these fields. A scalar that can be null is declared
// as optional instead, which is what existing projects expect.
func (m members) typeScript() string {
	var all []string
	for _, name := range slices.Sorted(maps.Keys(m)) {
		s, colon := m[name], ": "
		if s.zero == (omitted{}) || s.zero == nil && s.fields == nil {
			colon = "?: "
		}
		all = append(all, nakama.CamelCase(name)+colon+s.typeScript())
	}
	return "{" + strings.Join(all, "; ") + "}"
}

// typeScript returns a field's TypeScript type. To find a scalar's type, it passes "1" to the
// field's validator, which converts that to a boolean, number or string.
func (s shape) typeScript() string {
	_, isList := s.zero.([]any)
	_, isMap := s.zero.(tree)
	sample := s.zero
	switch {
	case s.fields != nil && isList:
		return s.fields.typeScript() + "[]"
	case s.fields != nil:
		return s.fields.typeScript()
	case isList:
		return "string[]"
	case isMap:
		if _, err := s.check(tree{"key": tree{}}); err == nil {
			return "{[key: string]: any}"
		}
		if _, err := s.check(tree{"key": "text"}); err != nil {
			return "{[key: string]: number}"
		}
		return "{[key: string]: string}"
	case s.check != nil:
		sample, _ = s.check("1")
	}
	switch sample.(type) {
	case bool:
		return "boolean"
	case int64:
		return "number"
	}
	return "string"
}
