package hook

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"unicode"

	"github.com/thronggrid/throng/grid/nakama"
)

// request describes a Nakama API method or realtime message that can have hooks.
type request struct {
	name     string
	envelope string       // the envelope field of a realtime message; empty for an API method
	members  members      // the fields of the request, or of its envelope
	reply    reflect.Type // the reply struct; nil for a realtime message
}

// fields returns the request's fields, without its envelope.
func (r *request) fields() members {
	if r.envelope != "" {
		return r.members[r.envelope].fields
	}
	return r.members
}

// shaped validates and normalizes a request on its way to or from a hook.
func (r *request) shaped(v any) (tree, error) {
	v, err := r.members.check(v)
	t, _ := v.(tree)
	if err == nil && r.envelope != "" && t[r.envelope] == nil {
		err = fmt.Errorf("the envelope has no %s", r.envelope)
	}
	return t, err
}

// Realtime looks up a Nakama request name, ignoring case. The first result reports whether it is a
// realtime socket message, and the second whether the name is known at all.
func Realtime(name string) (is, known bool) {
	r := requests()[strings.ToLower(name)]
	return r != nil && r.envelope != "", r != nil
}

// requests returns all Nakama requests that can have hooks, keyed by lower-case name.
func requests() map[string]*request {
	all := make(map[string]*request)
	for _, m := range nakama.Methods {
		all[strings.ToLower(m.Name)] = &request{name: m.Name, reply: m.Reply,
			members: requestMembers(m.Name, m.Fields)}
	}
	for name, message := range nakama.Messages {
		m := requestMembers(name, nakama.FieldsOf(reflect.TypeOf(message)))
		var member []rune
		for _, c := range name {
			if unicode.IsUpper(c) && member != nil {
				member = append(member, '_')
			}
			member = append(member, unicode.ToLower(c))
		}
		all[strings.ToLower(name)] = &request{name: name, envelope: string(member),
			members: members{"cid": text, string(member): m.shape()}}
	}
	return all
}

// Methods returns the sorted names of the API calls for which hooks can be registered. JavaScript
// has registerBefore and registerAfter functions that end with each name.
func Methods() []string {
	var all []string
	for _, m := range nakama.Methods {
		all = append(all, m.Name)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// Messages returns the sorted names of the realtime messages that can have hooks.
func Messages() []string { return slices.Sorted(maps.Keys(nakama.Messages)) }
