// Package playerlist reads a list of players from a text or CSV file, as spreadsheets save it.
//
// The players are in a column of user ids, or else in a column whose heading is "username". If the
// file has several columns of ids, a heading such as "user id" must single one out. A row without a
// valid id is returned too, so that the caller can report it.
package playerlist

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/google/uuid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/admin/game/sheet"
)

// List holds the rows of a file that are not empty.
type List struct {
	Column string // the heading of the column that was read, or "column 1"
	Rows   []Row
}

// Row names one player. It has neither an ID nor a Name if its cell is invalid.
type Row struct {
	Line int
	Text string // the cell, or the whole row if the cell is empty
	ID   grid.ID
	Name string
}

type line struct {
	number int
	cells  []string
}

func (l *line) cell(i int) string {
	if i < len(l.cells) {
		return l.cells[i]
	}
	return ""
}

// Parse reads a file of at most the given number of players.
func Parse(file []byte, rowsMax int) (l List, _ error) {
	const headingLinesMax = 20
	text, err := sheet.Decode(file)
	if err != nil {
		return l, err
	}
	lines, err := split(text, rowsMax+headingLinesMax)
	if err != nil {
		return l, err
	}
	c, err := findColumn(lines)
	if err != nil {
		return l, err
	}
	if l.Column = fmt.Sprintf("column %d", c.index+1); c.first > 0 {
		l.Column = cmp.Or(lines[c.first-1].cell(c.index), l.Column)
	}
	for _, x := range lines[c.first:] {
		if c.names && len(lines[c.first-1].cells) == 1 && strings.Join(x.cells[1:], "") != "" {
			return l, fmt.Errorf("line %d has several names: put one player on each line", x.number)
		}
		r := Row{Line: x.number, Text: cmp.Or(x.cell(c.index), strings.Join(x.cells, " "))}
		if c.names {
			r.Name = x.cell(c.index)
		} else {
			r.ID = idOf(x.cell(c.index))
		}
		l.Rows = append(l.Rows, r)
	}
	if len(l.Rows) == 0 || len(l.Rows) > rowsMax {
		return l, fmt.Errorf("it must name 1 to %d players", rowsMax)
	}
	return l, nil
}

// split returns the lines that are not empty.
func split(text string, linesMax int) (lines []line, _ error) {
	r := sheet.NewReader(text)
	r.FieldsPerRecord = -1
	for len(lines) <= linesMax {
		cells, err := r.Read()
		if err == io.EOF {
			break
		} else if err != nil { // a stray quote would swallow the following rows
			return nil, err
		}
		number, _ := r.FieldPos(0)
		for i, cell := range cells {
			// The console's export puts an apostrophe before text that looks like a number.
			cells[i] = strings.TrimPrefix(strings.TrimFunc(cell, func(r rune) bool {
				return unicode.IsSpace(r) || unicode.Is(unicode.Cf, r)
			}), "'")
		}
		if strings.Join(cells, "") != "" {
			lines = append(lines, line{number, cells})
		}
	}
	return lines, nil
}

func idOf(cell string) grid.ID {
	id, err := uuid.Parse(strings.Trim(cell, `="'`)) // a spreadsheet may write text as ="text"
	if err != nil {
		return grid.ID{}
	}
	return grid.ID(id)
}

// column locates the players in a file.
type column struct {
	index, first int // first is the index of the first line with a player
	names        bool
}

var (
	idHeading   = regexp.MustCompile(`(?i)^(user|player|owner|account)[ _-]?id$`)
	nameHeading = regexp.MustCompile(`(?i)^user[ _-]?name$`)
	// damagedID matches a cell that is more likely a mistyped id than a heading.
	damagedID = regexp.MustCompile(`(?i)^[0-9a-f]{6}.*-`)
)

func findColumn(lines []line) (c column, _ error) {
	isID := func(cell string) bool { return idOf(cell) != grid.ID{} }
	first := slices.IndexFunc(lines,
		func(l line) bool { return slices.ContainsFunc(l.cells, isID) })
	headings := lines
	if first >= 0 {
		headings = lines[:first]
	}
	for _, heading := range []*regexp.Regexp{idHeading, nameHeading} {
		for i, l := range headings {
			if at := slices.IndexFunc(l.cells, heading.MatchString); at >= 0 {
				return column{at, i + 1, heading == nameHeading}, nil
			}
		}
	}
	if first < 0 {
		return c, errors.New(`it has no user ids, and no column with the heading "username"`)
	}
	c = column{index: slices.IndexFunc(lines[first].cells, isID), first: first}
	if slices.ContainsFunc(lines[first].cells[c.index+1:], isID) {
		return c, fmt.Errorf(`line %d has several ids: give the players' column the heading `+
			`"user id", and put one player on each line`, lines[first].number)
	}
	for c.first > 0 && damagedID.MatchString(lines[c.first-1].cell(c.index)) {
		c.first--
	}
	return c, nil
}
