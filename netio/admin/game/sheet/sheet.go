// Package sheet reads uploaded text and CSV files, as editors and spreadsheets save them.
package sheet

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	utf "golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/thronggrid/throng/grid/pack"
)

// Decode converts UTF-16 with a byte order mark, or else Windows-1252, to UTF-8. It takes
// ownership of file.
func Decode(file []byte) (string, error) {
	if bytes.HasPrefix(file, []byte("PK\x03\x04")) || bytes.HasPrefix(file, []byte("\xd0\xcf")) {
		return "", errors.New("it is a workbook: save the sheet as CSV")
	}
	var err error
	if utf8.Valid(file) {
		file = bytes.TrimPrefix(file, []byte("\ufeff"))
	} else {
		file, _, err = transform.Bytes(utf.BOMOverride(charmap.Windows1252.NewDecoder()), file)
	}
	if err != nil || bytes.IndexByte(file, 0) >= 0 {
		return "", errors.New("it is not text: save it as CSV in UTF-8")
	}
	text, previous := file[:0], byte(0)
	for _, b := range file { // in place, because the file may be large
		if b == '\r' {
			text = append(text, '\n')
		} else if b != '\x1a' && (b != '\n' || previous != '\r') {
			text = append(text, b)
		}
		previous = b
	}
	return pack.View(text), nil
}

// CheckUnicode refuses a file whose encoding Decode would have to guess.
func CheckUnicode(file []byte) error {
	if bytes.HasPrefix(file, []byte("\xff\xfe")) || bytes.HasPrefix(file, []byte("\xfe\xff")) {
		return nil
	}
	number := 0
	for line := range bytes.Lines(file) {
		if number++; !utf8.Valid(line) {
			return fmt.Errorf("line %d is not valid UTF-8: save the file in that encoding", number)
		}
	}
	return nil
}

// The limits on an uploaded table. Empty cells count too.
const (
	ColumnsMax = 1 << 14    // cells in one row of an uploaded table
	CellsMax   = 10_000_000 // cells in an uploaded table
)

// Reader reads a table row by row. Unlike encoding/csv, it limits the number of cells, and provides
// them as they were written.
type Reader struct {
	Separator string
	Line      int      // where the row begins
	Cells     []string // valid until the next row; Unquote decodes them
	Err       error

	rest         string
	lines, cells int // read so far
}

// NewReader returns a reader that has detected the text's separator.
func NewReader(text string) *Reader {
	if len(text) > 5 && strings.EqualFold(text[:4], "sep=") && text[5] == '\n' {
		return &Reader{Separator: text[4:5], rest: text[5:]}
	}
	return &Reader{Separator: string(separatorOf(text)), rest: text}
}

// Next reads the next row that is not blank. It returns false at the end, or after setting Err.
func (r *Reader) Next() bool {
	ends, blank := r.Separator+"\n", true
	for blank && r.rest != "" && r.Err == nil {
		r.lines++
		r.Line, r.Cells = r.lines, r.Cells[:0]
		for more := true; more && r.Err == nil; {
			cell := r.rest[:r.cellEnd(ends)]
			more = len(cell) < len(r.rest) && r.rest[len(cell)] != '\n'
			r.Cells, r.rest = append(r.Cells, cell), r.rest[min(len(cell)+1, len(r.rest)):]
			r.lines += strings.Count(cell, "\n")
			blank = blank && strings.TrimSpace(Unquote(cell)) == ""
			if r.cells++; len(r.Cells) > ColumnsMax || r.cells > CellsMax {
				r.Err = fmt.Errorf("line %d exceeds the limit of %d columns or %d cells: "+
					"delete the unused ones", r.Line, ColumnsMax, CellsMax)
			}
		}
	}
	return !blank && r.Err == nil
}

func (r *Reader) cellEnd(ends string) int {
	after := strings.TrimLeft(r.rest, " ")
	for closed := false; strings.HasPrefix(after, `"`); {
		_, after, closed = strings.Cut(after[1:], `"`)
		if !closed || after != "" && after[0] != '"' && !strings.Contains(ends, after[:1]) {
			r.Err = fmt.Errorf("line %d has a stray or missing quote", r.Line)
		}
	}
	if i := strings.IndexAny(after, ends); i >= 0 {
		return len(r.rest) - len(after) + i
	}
	return len(r.rest)
}

// Unquote returns the text of a cell.
func Unquote(cell string) string {
	if text := strings.TrimLeft(cell, " "); len(text) > 1 && text[0] == '"' {
		return strings.ReplaceAll(text[1:len(text)-1], `""`, `"`)
	}
	return cell
}

var quoted = regexp.MustCompile(`"[^"]*"`)

// separatorOf returns the separator that occurs on the most lines outside quotes.
func separatorOf(text string) (separator rune) {
	sample := strings.Split(quoted.ReplaceAllString(text[:min(len(text), 1<<14)], ""), "\n")
	most := 0
	for _, r := range "\t;|," {
		without := func(line string) bool { return !strings.ContainsRune(line, r) }
		if n := len(slices.DeleteFunc(slices.Clone(sample), without)); n > most {
			separator, most = r, n
		}
	}
	return cmp.Or(separator, ',')
}
