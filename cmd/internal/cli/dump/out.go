package dump

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid/core/jsonscan"
)

// field is a named output value. A nil value is omitted from JSON and is an empty cell in a table.
type field struct {
	name  string
	value any
}

// printer writes either JSON lines, each with a "type" field, or tables that group consecutive rows
// of one type. The end method returns any write errors.
type printer struct {
	w          io.Writer
	json       bool
	damagesMax int               // maximum damage reports to print, or 0 for all
	table      *tabwriter.Writer // the current table, or nil
	of         string            // row type of the current table
	rows       int               // rows in the current table
	// whether anything was printed yet; if so, sections start with a blank line
	said   bool
	damage uint64 // number of damaged items found
	err    error
}

// rowsPerTable is the maximum number of rows that are buffered to align their columns.
const rowsPerTable = 1000

// section prints a heading with one field per line, or one JSON object.
func (o *printer) section(of string, fields []field) {
	if o.json {
		o.object(of, fields)
		return
	}
	o.flush()
	o.space()
	t := cli.NewTable(o.w)
	fmt.Fprintf(t, "%s\n", of)
	for _, f := range fields {
		if f.value != nil {
			fmt.Fprintf(t, "  %s\t%s\n", f.name, cell(f.value))
		}
	}
	o.note(t.Flush())
}

// row prints one table row or JSON object. Rows of one type must have the same field names.
func (o *printer) row(of string, fields []field) {
	if o.json {
		o.object(of, fields)
		return
	}
	if o.table == nil || o.of != of || o.rows == rowsPerTable {
		o.flush()
		o.space()
		o.of, o.rows = of, 0
		o.table = cli.NewTable(o.w)
		o.cells(fields, func(f field) string { return f.name })
	}
	o.rows++
	o.cells(fields, func(f field) string { return cell(f.value) })
}

func (o *printer) cells(fields []field, text func(field) string) {
	var line []string
	for _, f := range fields {
		line = append(line, text(f))
	}
	_, err := fmt.Fprintln(o.table, strings.Join(line, "\t"))
	o.note(err)
}

// say prints a sentence, or a JSON object with a "text" field.
func (o *printer) say(of, sentence string) {
	if o.json {
		o.object(of, []field{{"text", sentence}})
		return
	}
	o.flush()
	_, err := fmt.Fprintf(o.w, "%s\n", cli.Plain(sentence))
	o.note(err)
	o.said = true
}

// damaged reports corrupt data and makes the command fail at the end.
func (o *printer) damaged(err error) {
	o.damage++
	if o.damagesMax > 0 && o.damage > uint64(o.damagesMax) {
		return // printer.end still reports the total count
	}
	if o.json {
		o.object("damage", []field{{"text", err.Error()}})
		return
	}
	o.say("damage", "DAMAGED: "+err.Error())
}

// allDamaged reports every corruption error that d has collected.
func (o *printer) allDamaged(d *disk.Damages) {
	for _, err := range d.Named {
		o.damaged(err)
	}
	o.damage += d.Count - uint64(len(d.Named))
}

// end flushes the output, and returns an error if writing failed or damage was found.
func (o *printer) end(path string) error {
	o.flush()
	switch {
	case o.err != nil:
		return fmt.Errorf("print: %w", o.err)
	case o.damage == 1:
		return fmt.Errorf("%s is damaged: see the details above", path)
	case o.damagesMax > 0 && o.damage > uint64(o.damagesMax):
		return fmt.Errorf("%s is damaged in %d places, of which %d are named above: --limit 0 "+
			"names all", path, o.damage, o.damagesMax)
	case o.damage > 1:
		return fmt.Errorf("%s is damaged in %d places, which are named above", path, o.damage)
	}
	return nil
}

func (o *printer) note(err error) { o.err = errors.Join(o.err, err) }

// flush writes the current table.
func (o *printer) flush() {
	if o.table != nil {
		o.note(o.table.Flush())
	}
	o.table = nil
}

// space prints a blank line between sections.
func (o *printer) space() {
	if o.said {
		_, err := fmt.Fprintln(o.w)
		o.note(err)
	}
	o.said = true
}

func (o *printer) object(of string, fields []field) {
	var b bytes.Buffer
	fmt.Fprintf(&b, `{"type":%q`, of)
	for _, f := range fields {
		if f.value == nil {
			continue
		}
		value, err := json.Marshal(f.value)
		o.note(err)
		fmt.Fprintf(&b, ",%q:%s", f.name, value)
	}
	b.WriteString("}\n")
	_, err := o.w.Write(jsonscan.Printable(b.Bytes()))
	o.note(err)
}

// cell formats a value for a table.
func cell(value any) string {
	switch v := value.(type) {
	case nil:
		return ""
	case bool:
		return cli.Yes(v)
	case time.Time:
		return v.Format("2006-01-02T15:04:05.000000Z07:00")
	case []string:
		return cli.Plain(strings.Join(v, ", "))
	}
	return cli.Plain(fmt.Sprint(value))
}

// hexOf formats a digest as 16 hexadecimal digits, as the other commands do.
func hexOf(digest uint64) string { return fmt.Sprintf("%016x", digest) }

// timeOf converts Unix microseconds to a time, or returns nil for 0.
func timeOf(micros int64) any {
	if micros == 0 {
		return nil
	}
	return time.UnixMicro(micros).UTC()
}
