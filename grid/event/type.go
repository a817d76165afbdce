package event

import "strings"

// Type is a type of events. It is known by its address, and receivers depend on all of it: the name
// never changes, and fields are only added.
type Type struct {
	Name   string   // "account.renamed"
	Fields []string // of the data; the value of the first is the event's subject, too, and is text
	When   string   // for the docs: when there is such an event
}

// NewType returns a type whose fields are given with spaces between them.
func NewType(name, fields, when string) *Type {
	return &Type{Name: name, Fields: strings.Fields(fields), When: when}
}

// Matches says whether a pattern stands for the type: its name, or what is before the dot and ".*".
func (t *Type) Matches(pattern string) bool {
	family, all := strings.CutSuffix(pattern, ".*")
	return t.Name == pattern || all && strings.HasPrefix(t.Name, family+".")
}
