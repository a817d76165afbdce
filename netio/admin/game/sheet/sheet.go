// Package sheet reads uploaded text and CSV files, as editors and spreadsheets save them.
package sheet

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	utf "golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Decode converts UTF-16 with a byte order mark, or else Windows-1252, to UTF-8.
func Decode(file []byte) (string, error) {
	if bytes.HasPrefix(file, []byte("PK\x03\x04")) || bytes.HasPrefix(file, []byte("\xd0\xcf")) {
		return "", errors.New("it is a workbook: save the sheet as CSV")
	}
	fallback := charmap.Windows1252.NewDecoder()
	if utf8.Valid(file) {
		fallback = utf.UTF8.NewDecoder()
	}
	b, _, err := transform.Bytes(utf.BOMOverride(fallback), file)
	if err != nil || bytes.IndexByte(b, 0) >= 0 {
		return "", errors.New("it is not text: save it as CSV in UTF-8")
	}
	return strings.NewReplacer("\r\n", "\n", "\r", "\n", "\x1a", "").Replace(string(b)), nil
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

// NewReader returns a reader that has detected the text's separator.
func NewReader(text string) *csv.Reader {
	comma := separatorOf(text)
	if len(text) > 5 && strings.EqualFold(text[:4], "sep=") && text[5] == '\n' {
		comma, text = rune(text[4]), text[5:] // the empty line keeps the line numbers
	}
	r := csv.NewReader(strings.NewReader(text))
	r.Comma, r.TrimLeadingSpace = comma, comma != '\t'
	return r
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
