package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/thronggrid/throng/cmd/internal/gen/generated"
)

// model is the protocol as a player uses it. docs/protocol.md explains the exported fields.
type model struct {
	Operations []operation
	Pushes     []push
	Structs    map[string]*structure
	Codes      []struct{ Name, Means string }
	Reasons    []struct {
		Number int
		Code   string
	}
	ErrorReasons []struct{ Reason, Message string } `json:"error_reasons"`

	used  []*structure        // sorted by name
	enums map[string][]string // the words of each enum, by its name
	hints map[string]bool     // the keys of hints.go that matched a field
	// operationNames includes the operations that are only for backends.
	operationNames map[string]bool
	err            error
}

type operation struct {
	Name, Description, Request, Reply string
	Kind                              int
	Write, Idempotent, Changes, Once  bool
	ServerOnly                        bool `json:"server_only"`
}

type push struct {
	Name, Recipients, Body string
	Kind                   int
}

type structure struct {
	Description string
	Fields      []*field

	described             []*field // Fields without the hints
	name                  string   // in the SDKs
	input, output, nested bool
}

type field struct {
	Name, Type, Description, Encoding string
	Words, Hints                      []string
	Nullable, Optional                bool

	required bool
	fallback string // the entry in defaults
}

func (m *model) read(path string) error {
	text, err := os.ReadFile(filepath.Join(generated.Root, path))
	if err != nil {
		return err
	}
	return json.Unmarshal(text, m)
}

// resolve drops what players cannot use, and applies the hints to the rest.
func (m *model) resolve() error {
	m.enums, m.hints = map[string][]string{}, map[string]bool{}
	m.operationNames = map[string]bool{}
	for _, o := range m.Operations {
		m.operationNames[o.Name] = true
	}
	m.Operations = slices.DeleteFunc(m.Operations, func(o operation) bool { return o.ServerOnly })
	for _, o := range m.Operations {
		m.use(o.Reply, false)
	}
	for _, p := range m.Pushes {
		m.use(p.Body, false)
	}
	for i, o := range m.Operations {
		m.Operations[i].Request = m.use(o.Request, true)
	}
	slices.SortFunc(m.used, func(a, b *structure) int { return cmp.Compare(a.name, b.name) })
	m.resolveNames()
	for _, key := range slices.Concat(
		slices.Sorted(maps.Keys(defaults)), slices.Sorted(maps.Keys(types))) {
		if !m.hints[key] {
			m.err = errors.Join(m.err, fmt.Errorf("hints.go: no field is named %s", key))
		}
	}
	return m.err
}

// use adds a struct and the structs inside it, as part of a request or else of a reply or push. It
// returns the struct's key in m.Structs. One that is sent in both directions gets a copy for
// requests, because their fields can be omitted.
func (m *model) use(name string, input bool) (key string) {
	s, key, suffix := m.Structs[name], name, ""
	if s != nil && input && s.output {
		if key, suffix = name+"Input", "Input"; m.Structs[key] == nil {
			m.Structs[key] = &structure{Description: s.Description, Fields: s.described}
		}
		s = m.Structs[key]
	}
	if s == nil || s.name != "" {
		return key
	}
	pkg, rest, _ := strings.Cut(strings.ReplaceAll(name, "ID", "Id"), ".")
	if strings.EqualFold(pkg, rest) {
		pkg = ""
	}
	s.name = cmp.Or(typeNames[name], pascal(pkg)+pascal(rest)) + suffix
	s.input, s.output, m.used = input, !input, append(m.used, s)
	s.described, s.Fields = s.Fields, nil
	for _, described := range s.described {
		f := *described
		m.resolveField(name, s, &f)
		s.Fields = append(s.Fields, &f)
	}
	return key
}

func (m *model) resolveField(of string, s *structure, f *field) {
	own := of + "." + f.Name
	m.hints[own] = true
	listed := func(hint string) bool { return slices.Contains(f.Hints, hint) }
	for _, hint := range f.Hints {
		wanted := map[string]string{"required": f.Type, "json": "string", "int64": "number",
			"late": f.Type, "nonempty": f.Type}
		if f.Type != wanted[hint] {
			m.err = errors.Join(m.err, fmt.Errorf("%s cannot have the sdk tag %q", own, hint))
		}
	}
	f.Type = cmp.Or(types[own], f.Type)
	if f.Type == "number" && listed("int64") {
		f.Type = "int64"
	}
	if s.input && f.Type == "string" && listed("json") {
		f.Type = "json"
	}
	if f.Words != nil {
		f.Type = cmp.Or(typeNames[strings.Join(f.Words, ",")], s.name+pascal(f.Name))
		m.enums[f.Type] = f.Words
	}
	element := strings.TrimRight(f.Type, "[]")
	_, known := scalars[element]
	if key := m.use(element, s.input); m.Structs[key] != nil {
		m.Structs[key].nested, f.Type = true, key+f.Type[len(element):]
	} else if !known && f.Words == nil {
		m.err = errors.Join(m.err, fmt.Errorf("%s has the type %s: see hints.go", own, f.Type))
	}
	fallback, has := defaults[own]
	f.fallback = fallback
	f.required = !has && !f.Nullable && !f.Optional && (m.Structs[f.Type] != nil ||
		slices.Contains([]string{"id", "session", "stream", "party"}, f.Type) || listed("required"))
	if s.output && f.Optional && (f.Type == "id" || m.Structs[f.Type] != nil) {
		f.Nullable = true
	}
}

// fieldsOf returns the fields of a struct. The type "empty" has none.
func (m *model) fieldsOf(name string) []*field {
	return cmp.Or(m.Structs[name], &structure{}).Fields
}

// least returns the number of fields that an array always has.
func least(fields []*field) int {
	if i := slices.IndexFunc(fields, func(f *field) bool { return f.Optional }); i >= 0 {
		return i
	}
	return len(fields)
}

// features groups the operations by the first part of their names, in the order of their kinds.
func (m *model) features() (names []string, of map[string][]operation) {
	of = map[string][]operation{}
	for _, o := range m.Operations {
		name, _, _ := strings.Cut(o.Name, ".")
		if of[name] = append(of[name], o); len(of[name]) == 1 {
			names = append(names, name)
		}
	}
	return names, of
}

func (o *operation) method() string { return o.Name[strings.Index(o.Name, ".")+1:] }

// mode returns the way in which the SDKs send and resend an operation.
func (o *operation) mode() string {
	switch {
	case o.Write && o.Idempotent:
		return "unnumbered"
	case o.Write:
		return "numbered"
	case o.Once:
		return "once"
	case o.Changes:
		return "repeatable"
	}
	return "read"
}

// lane returns what an operation changes: the stream or board that a field names, or else the whole
// feature. The SDKs send one change at a time in each lane, so that a retry cannot overtake a later
// change. Reads have no lane.
func (m *model) lane(o *operation) (field *field, streamKind, feature string) {
	feature, _, _ = strings.Cut(o.Name, ".")
	switch f := m.fieldsOf(o.Request); {
	case o.mode() == "read" || slices.Contains(unordered, o.Name):
		return nil, "", ""
	case len(f) > 0 && f[0].Name == "board":
		return f[0], "", ""
	case feature == "match":
		return f[0], "match", ""
	}
	if field, streamKind = m.streamOf(o.Request); field != nil {
		feature = ""
	}
	return field, streamKind, feature
}

// streamOf returns a message's first field if it names a stream. If the field holds only an id, it
// also returns the stream's kind. The SDKs pass a push to the room, match or party that it names.
func (m *model) streamOf(message string) (_ *field, streamKind string) {
	switch f := m.fieldsOf(message); {
	case len(f) == 0:
	case f[0].Type == "stream":
		return f[0], ""
	case f[0].Type == "party":
		return f[0], "party"
	case f[0].Name == "match":
		return f[0], "match"
	}
	return nil, ""
}
