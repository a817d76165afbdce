package route

import (
	"bufio"
	"io"
	"mime"
	"regexp"
	"strings"
)

// Attach returns the body of a response that browsers save as a file. If the handler fails before
// the first write, the client receives the error. If it fails later, the connection is aborted.
func (c *Call) Attach(filename, contentType string) io.Writer {
	return &attachment{c, filename, contentType}
}

// Sent reports whether a part of a download has been written.
func (c *Call) Sent() bool { return c.sent }

type attachment struct {
	call                  *Call
	filename, contentType string
}

func (a *attachment) Write(b []byte) (int, error) {
	if head := a.call.Writer.Header(); !a.call.sent {
		a.call.sent = true
		head.Set("Content-Type", a.contentType)
		head.Set("Content-Disposition",
			mime.FormatMediaType("attachment", map[string]string{"filename": a.filename}))
	}
	return a.call.Writer.Write(b)
}

// CSV writes a table whose cells spreadsheets never run as formulas.
type CSV struct{ out *bufio.Writer }

// CSV starts the download of a CSV file. The handler must call Flush at the end.
func (c *Call) CSV(filename string) CSV {
	return CSV{bufio.NewWriter(c.Attach(filename, "text/csv; charset=utf-8"))}
}

var (
	// formulaStart matches the start of a formula. Spreadsheets in some locales split lines at
	// semicolons or tabs, and then ignore the quotes, so a cell can also start there.
	formulaStart = regexp.MustCompile(`(^|[;\t\r\n])([\pZ\pC"]*?)([=+\-@＝＋－＠])`)
	integer      = regexp.MustCompile(`^-?[0-9]+$`)
)

// exactDigits is the number of digits that spreadsheets keep in a number.
const exactDigits = 15

// Row writes one row. It puts an apostrophe before anything that looks like a formula, and before
// integers that a spreadsheet would round.
func (t CSV) Row(cells ...string) {
	quoted := make([]string, len(cells))
	for i, cell := range cells {
		if !integer.MatchString(cell) {
			cell = formulaStart.ReplaceAllString(cell, "$1$2'$3")
		} else if len(cell) > exactDigits {
			cell = "'" + cell
		}
		quoted[i] = `"` + strings.ReplaceAll(cell, `"`, `""`) + `"`
	}
	_, _ = t.out.WriteString(strings.Join(quoted, ",") + "\r\n") // Flush reports the error
}

// Flush sends the buffered rows, and returns the first error of any write.
func (t CSV) Flush() error { return t.out.Flush() }
