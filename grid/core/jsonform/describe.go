package jsonform

import (
	"fmt"
	"maps"
	"strings"
)

// Comments maps operation names, and field names such as "wallet.Change.User", to their source
// comments. cmd/internal/gen/api extracts them.
type Comments map[string]string

// Describe returns the JSON schema. Request schemas forbid unknown fields. Reply schemas allow
// them, because later releases may add fields.
func (f *Form) Describe(c Comments, request bool) object {
	d := maps.Clone(f.Schema)
	switch {
	case f.Items != nil:
		d["items"] = f.Items.Describe(c, request)
	case f.Values != nil:
		d["additionalProperties"] = f.Values.Describe(c, request)
	case f.Members != nil:
		properties, names := object{}, []string{}
		var required []string
		for _, m := range f.Members {
			p := m.Describe(c, request)
			if text := c[m.Field]; text != "" && p["description"] == nil {
				p["description"] = text
			}
			switch rule := m.Tag.Get("input"); {
			case !request:
			case rule == Required:
				required = append(required, m.Name)
			case rule == NonEmpty && m.Items != nil:
				p["minItems"] = 1
			case rule == NonEmpty:
				p["minLength"] = 1
			}
			properties[m.Name], names = p, append(names, m.Name)
		}
		d["properties"] = properties
		if required != nil {
			d["required"] = required
		}
		if request {
			d["additionalProperties"] = false
		} else if len(names) > 0 && d["maxProperties"] == nil {
			d["required"] = names
		}
	}
	return d
}

// TypeScript returns the form's TypeScript type. The function spell converts the members' names.
// The members of a request are optional.
func (f *Form) TypeScript(spell func(string) string, request bool) (t string) {
	switch words, _ := f.Schema["enum"].([]any); {
	case f.Items != nil:
		t = "Array<" + f.Items.TypeScript(spell, request) + ">"
	case f.Values != nil:
		t = "Record<string, " + f.Values.TypeScript(spell, request) + ">"
	case f.Members != nil:
		t = f.objectType(spell, request)
	case words != nil:
		for _, word := range words {
			if word != nil {
				t += fmt.Sprintf(" | %q", word)
			}
		}
		t = strings.TrimPrefix(t, " | ")
	default:
		t = strings.Replace(f.Schema["type"].(string), "integer", "number", 1)
	}
	if f.Schema["nullable"] == true {
		t += " | null"
	}
	return t
}

func (f *Form) objectType(spell func(string) string, request bool) string {
	var members []string
	for _, m := range f.Members {
		name := spell(m.Name)
		if request {
			name += "?"
		}
		members = append(members, name+": "+m.TypeScript(spell, request))
	}
	if members == nil {
		return "Record<string, never>"
	}
	return "{ " + strings.Join(members, "; ") + " }"
}
