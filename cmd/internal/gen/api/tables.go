package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/thronggrid/throng/cmd/internal/gen/generated"
)

// tables returns the generated parts of docs/protocol.md.
func (p *protocol) tables() []generated.Part {
	nested := map[string]string{}
	var requests, pushes, structs strings.Builder
	requests.WriteString("| kind | name | request | reply |\n| --- | --- | --- | --- |\n")
	for _, o := range p.Operations {
		mark := ""
		if o.Idempotent {
			mark = "A "
		} else if o.Write {
			mark = "W "
		}
		fmt.Fprintf(&requests, "| 0x%04X | %s | %s%s | %s |\n",
			uint16(o.Kind), o.Name, mark, p.array(o.Request, nested), p.array(o.Reply, nested))
	}
	pushes.WriteString("| kind | name | array | recipients |\n| --- | --- | --- | --- |\n")
	for _, x := range p.Pushes {
		fmt.Fprintf(&pushes, "| 0x%04X | %s | %s | %s |\n",
			uint16(x.Kind), x.Name, p.array(x.Body, nested), x.Recipients)
	}
	structs.WriteString("| structure | array |\n| --- | --- |\n")
	for _, name := range slices.Sorted(maps.Keys(nested)) {
		fmt.Fprintf(&structs, "| %s | %s |\n", name, nested[name])
	}
	return []generated.Part{{What: "requests", Text: requests.String()},
		{What: "pushes", Text: pushes.String()}, {What: "structures", Text: structs.String()}}
}

// array shows the elements of a struct. It adds the structs inside it to nested.
func (p *protocol) array(name string, nested map[string]string) string {
	s := p.Structs[name]
	if s == nil {
		return "[]"
	}
	elements, separator := "", ""
	for i, f := range s.Fields {
		if f.Optional && (i == 0 || !s.Fields[i-1].Optional) {
			separator = "; "
		}
		text := strings.ReplaceAll(f.Name, "_", " ")
		inner, lists := strings.TrimRight(f.Type, "[]"), strings.Count(f.Type, "[]")
		if p.Structs[inner] != nil && nested[inner] == "" {
			nested[inner] = p.array(inner, nested)
		}
		switch {
		case lists > 0:
			text += ": " + strings.Repeat("[", lists) + inner + strings.Repeat(", …]", lists)
		case nested[inner] != "":
			text += ": " + inner
		case f.Type == "stream" || f.Type == "party":
			text = "S"
		}
		if f.Nullable {
			text += " or nil"
		}
		elements, separator = elements+separator+text, ", "
	}
	return "[" + elements + "]"
}
