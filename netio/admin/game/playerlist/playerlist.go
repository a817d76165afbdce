// Package playerlist reads a list of players from a text or CSV file, as spreadsheets save it.
//
// The players are in a column of user ids, or else in a column whose heading is "username". If the
// file has several columns of ids, a heading such as "user id" must single one out. A row without a
// valid id is returned too, so that the caller can report it.
package playerlist

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/admin/game/sheet"
)

// List holds the rows of a file that are not empty.
type List struct {
	Column string // the heading of the column that was read, or "column 1"
	Rows   []Row
	// Above holds the lines above the heading of a single column of usernames.
	Above []string
}

// Row names one player. It has neither an ID nor Names if its cell is invalid.
type Row struct {
	Line int
	Text string  // the cell, or another one if it is empty
	ID   grid.ID // if the row also has Names, it may be a username that looks like an id

	named bool
	rival string // another reading of a cell whose quotes, spaces or separators are in doubt
}

// cellBytesMax is more than any name, id or heading needs. Longer cells are not examined.
const cellBytesMax = 1 << 10

// An export puts an apostrophe before text that a spreadsheet would run or convert.
var escaped = regexp.MustCompile(`(?i)((?:^|;)[\pZ\pC"]*)'([\pZ\pC]*[=+\-@＝＋－＠])|` +
	`^'(true|false|` + datePart + `*\d` + datePart + `*)$`)

const datePart = `(?:[\d\s.,:/%$€()e+-]|[ap]m|` +
	`(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]{0,6})`

func unescape(text string) string {
	if !strings.Contains(text, "'") {
		return text
	}
	return escaped.ReplaceAllString(text, "$1$2$3")
}

// Names returns the usernames that a row can mean. The similar ones apply only if no player has an
// exact one. The row is ambiguous if several players match.
func (r *Row) Names() (exact, similar []string) {
	if !r.named {
		return nil, nil
	}
	plain := unescape(trim(r.Text))
	return []string{r.Text, unescape(r.Text), cmp.Or(r.rival, r.Text)}, []string{
		strings.Trim(r.Text, " \t"), trim(r.Text), plain, norm.NFC.String(plain)}
}

func trim(text string) string {
	return strings.TrimFunc(text,
		func(r rune) bool { return unicode.IsSpace(r) || unicode.Is(unicode.Cf, r) })
}

// textAt returns the beginning of a cell, or "" if the row is too short.
func textAt(cells []string, i int) string {
	if i >= len(cells) {
		return ""
	}
	return sheet.Unquote(cells[i][:min(len(cells[i]), cellBytesMax)])
}

// Parse reads a file of at most the given number of players. It takes ownership of file.
func Parse(file []byte, rowsMax int) (l List, _ error) {
	text, err := sheet.Decode(file)
	if err != nil {
		return l, err
	}
	c, err := findColumn(sheet.NewReader(text))
	if err != nil {
		return l, err
	}
	l.Column = cmp.Or(trim(textAt(c.heading, c.index)), fmt.Sprintf("column %d", c.index+1))
	single, in := c.names && len(c.heading) == 1, sheet.NewReader(text)
	for len(l.Rows) <= rowsMax && in.Next() {
		switch {
		case c.names && c.index > 0 && in.Line > c.line &&
			strings.Join(in.Cells[min(len(in.Cells), len(c.heading)):], "") != "":
			return l, fmt.Errorf("line %d has more cells than the heading: put quotes around "+
				"text that contains %q", in.Line, in.Separator)
		case in.Line > c.line:
			l.Rows = append(l.Rows, c.read(in))
		case single && in.Line == c.line:
			in.Separator = "" // a name can contain any separator
		case single:
			l.Above = append(l.Above, textAt(in.Cells, 0))
		}
	}
	if in.Err == nil && (len(l.Rows) == 0 || len(l.Rows) > rowsMax) {
		return l, fmt.Errorf("it must name 1 to %d players", rowsMax)
	}
	return l, in.Err
}

func (c *column) read(in *sheet.Reader) Row {
	text := textAt(in.Cells, c.index)
	r := Row{Line: in.Line, Text: text, ID: idOf(text), named: c.names && text != ""}
	switch extra := len(in.Cells) - len(c.heading); {
	case !r.named:
		r.Text = cmp.Or(text, textAt(in.Cells, 0), textAt(in.Cells, 1))
	case extra > 0:
		r.rival = strings.Join(in.Cells[c.index:][:1+extra], in.Separator)
	case strings.Trim(c.heading[c.index], " ") != c.heading[c.index]: // the file pads its cells
		r.rival = strings.Trim(text, " ")
	case c.heading[c.index][0] != '"': // the quotes may be part of the name
		r.rival = in.Cells[c.index]
	}
	return r
}

func idOf(cell string) grid.ID {
	// A spreadsheet may write ="text".
	id, err := grid.ParseUUID(trim(strings.Trim(trim(cell), `="'`)))
	if err != nil {
		return grid.ID{}
	}
	return id
}

// column locates the players in a file.
type column struct {
	index   int
	line    int      // the last line before the players
	heading []string // the cells of that line
	names   bool
}

var (
	idHeading   = regexp.MustCompile(`(?i)^(user|player|owner|account)[ _-]?id$`)
	nameHeading = regexp.MustCompile(`(?i)^user[ _-]?name$`)
	// damagedID matches a cell that is more likely a mistyped id than a heading.
	damagedID = regexp.MustCompile(`(?i)^[0-9a-f]{6}.*-`)
)

// findColumn uses the first heading, because a later one is a player's name.
func findColumn(in *sheet.Reader) (c column, _ error) {
	const titleLinesMax = 100
	isID := func(cell string) bool { return idOf(cell) != grid.ID{} }
	find := func(from int, matches func(string) bool) int {
		for i := from; i < len(in.Cells); i++ {
			if text := trim(textAt(in.Cells, i)); text != "" && matches(text) {
				return i
			}
		}
		return -1
	}
	for n, damaged := 0, false; n < titleLinesMax && in.Next(); n++ {
		if c.index = find(0, isID); c.index >= 0 && find(c.index+1, isID) >= 0 {
			return c, fmt.Errorf(`line %d has several ids: give the players' column the heading `+
				`"user id", and put one player on each line`, in.Line)
		} else if c.index >= 0 {
			return c, nil
		}
		for _, heading := range []*regexp.Regexp{idHeading, nameHeading} {
			if at := find(0, heading.MatchString); at >= 0 {
				return column{at, in.Line, in.Cells, heading == nameHeading}, nil
			}
		}
		if damaged = damaged || find(0, damagedID.MatchString) >= 0; !damaged {
			c.line, c.heading = in.Line, append(c.heading[:0], in.Cells...)
		}
	}
	return c, cmp.Or(in.Err, fmt.Errorf(`it has no user ids, and no column with the heading `+
		`"username", in its first %d lines`, titleLinesMax))
}
