package cli

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"strconv"
	"strings"
	"text/tabwriter"
	"unicode"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid/core/jsonscan"
)

// NewTable returns a writer that aligns tab-separated cells. The caller must call Flush.
func NewTable(w io.Writer) *tabwriter.Writer { return tabwriter.NewWriter(w, 0, 0, 2, ' ', 0) }

// Dash returns text, or "-" if text is empty.
func Dash(text string) string { return cmp.Or(text, "-") }

// Plain quotes text if it contains unprintable characters, so that names from clients or corrupt
// files cannot control the terminal or break a table.
func Plain(text string) string {
	odd := func(r rune) bool { return r == utf8.RuneError || !unicode.IsPrint(r) }
	if strings.IndexFunc(text, odd) < 0 {
		return text
	}
	return strconv.Quote(text)
}

// Quote quotes user-supplied text for a message, truncated to 128 characters.
func Quote(text string) string { return fmt.Sprintf("%.128q", text) }

// Cell formats user-supplied text as a table cell, quoting it if it would otherwise be ambiguous.
func Cell(text string) string {
	if text != strings.TrimSpace(text) || text == "-" || strings.HasPrefix(text, `"`) {
		return strconv.Quote(text)
	}
	return Dash(Plain(text))
}

// Yes formats a boolean as "yes" or "no".
func Yes(is bool) string {
	if is {
		return "yes"
	}
	return "no"
}

// PrintJSON writes a value as one line of JSON. It escapes control characters, so that text from
// players cannot control the terminal.
func PrintJSON(w io.Writer, value any) error { return printJSON(w, value, "") }

// PrintIndentedJSON is like PrintJSON, but writes indented lines.
func PrintIndentedJSON(w io.Writer, value any) error { return printJSON(w, value, "  ") }

func printJSON(w io.Writer, value any, indent string) error {
	var text bytes.Buffer
	e := json.NewEncoder(&text)
	e.SetIndent("", indent)
	if err := e.Encode(value); err != nil {
		return err
	}
	_, err := w.Write(jsonscan.Printable(text.Bytes()))
	return err
}

// Plural formats a count with a regular noun, as in "1 record" or "2 records".
func Plural(n int, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return fmt.Sprintf("%d %s", n, noun)
}
