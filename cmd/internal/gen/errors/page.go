package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/thronggrid/throng/cmd/internal/gen/generated"
)

// codesPart renders the section on error codes in docs/reference/errors.md.
func (t *table) codesPart() string {
	var b strings.Builder
	b.WriteString("| code | name | HTTP | retry | description |\n| --- | --- | --- | --- | --- |\n")
	for _, c := range t.Codes[1:] {
		fmt.Fprintf(&b, "| %d | [%s](#%s) | %d | %s | %s |\n",
			c.Number, c.Name, strings.ToLower(c.Name), c.HTTP, c.Retry, c.Means)
	}
	for _, c := range t.Codes[1:] {
		fmt.Fprintf(&b, "\n### %s\n\n", c.Name)
		when := c.When
		if !c.Sent {
			when = "the server never sends this code; " + when
		}
		item(&b, "When", when)
		item(&b, "Game developer", c.Do)
		item(&b, "Operator", c.Operator)
	}
	return b.String()
}

// reasonsPart renders the section on close reasons in docs/reference/errors.md.
func (t *table) reasonsPart() string {
	var b strings.Builder
	for _, r := range t.Reasons {
		fmt.Fprintf(&b, "\n### %d %s\n\n%s\n\n",
			r.Number, r.Name, generated.Wrap(sentence(r.Text+" (`"+r.Code+"`)"), ""))
		item(&b, "Game developer", r.Help)
		item(&b, "Operator", r.Operator)
	}
	return b.String()[1:]
}

// item writes a Markdown list item with who as its bold label. It skips the item if text is the
// word "nothing".
func item(b *strings.Builder, who, text string) {
	if text != "nothing" {
		b.WriteString(generated.Wrap("- **"+who+"**: "+sentence(text), "  ") + "\n")
	}
}

// sentence capitalises text and ends it with a full stop.
func sentence(text string) string {
	return strings.ToUpper(text[:1]) + strings.TrimSuffix(text[1:], ".") + "."
}

// forClients renders docs/reference/errors.json.
func forClients(t *table) ([]byte, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	err := e.Encode(t)
	return b.Bytes(), err
}

// sentCodes renders the table of codes in docs/protocol.md.
func (t *table) sentCodes() string {
	var b strings.Builder
	b.WriteString("| code | name | when |\n| --- | --- | --- |\n")
	var others []string
	for _, c := range t.Codes[1:] {
		if c.Sent {
			fmt.Fprintf(&b, "| %d | %s | %s |\n", c.Number, c.Name, c.When)
			continue
		}
		others = append(others, fmt.Sprintf("%d %s", c.Number, c.Name))
	}
	also := "These gRPC status codes are also defined, but this version never sends them: " +
		strings.Join(others, ", ") + "."
	return b.String() + "\n" + generated.Wrap(also, "") + "\n"
}

// helloErrors renders the table in docs/protocol.md of the errors that a login (hello) can return.
func (t *table) helloErrors() string {
	var b strings.Builder
	b.WriteString("| error in reply to hello | goodbye |\n| --- | --- |\n")
	for _, c := range t.Codes {
		if c.Hello != "" {
			fmt.Fprintf(&b, "| `%s`: %s | %d |\n", c.Name, c.Hello, c.Goodbye)
		}
	}
	return b.String()
}

// reasonLines renders the table of close reasons for docs/protocol.md. It strips "see
// https://…" from the messages.
func (t *table) reasonLines() string {
	var b strings.Builder
	b.WriteString("| reason | name | description |\n| --- | --- | --- |\n")
	for _, r := range t.Reasons {
		text, _, _ := strings.Cut(r.Text, ": see https://")
		fmt.Fprintf(&b, "| %d | %s | %s |\n", r.Number, r.Name, text)
	}
	return b.String()
}
