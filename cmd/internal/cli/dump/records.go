package dump

import (
	"encoding/hex"
	"errors"
	"fmt"
	"slices"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	records "github.com/thronggrid/throng/durable/record"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record"
)

// records dumps the record tables of a data directory.
func (d *dumper) records(dataDir string) error {
	if err := d.checkStopped(dataDir, "its record tables"); err != nil {
		return err
	}
	x, err := records.Inspect(d.fs, dataDir)
	if err != nil {
		return d.readError(err)
	}
	d.section("records", []field{{"directory", dataDir}, {"tables", len(x.Tables)},
		{"last_transaction", x.Last}, {"acknowledged", orNone(x.Known)}})
	d.allDamaged(&x.Damage)
	for i := range x.Tables {
		t := &x.Tables[i]
		d.row("table", []field{{"table", t.Table.Name}, {"rows", t.Rows}, {"damaged", t.Damaged},
			{"bytes", t.Bytes}, {"key", columnsOf(t.Table.Key)},
			{"columns", columnsOf(t.Table.Columns)}, {"indexes", len(t.Table.Indexes)}})
	}
	if d.tableName != "" {
		err = d.rowsOf(x)
	}
	return errors.Join(err, x.Close(), d.stayedStopped(dataDir))
}

// recordMark prints the number of the last acknowledged transaction on the record tables.
func (d *dumper) recordMark(dataDir string) error {
	last, err := records.InspectMark(d.fs, dataDir)
	if err == nil {
		d.section("facts", []field{{"directory", dataDir}, {"acknowledged", orNone(last)}})
	}
	return err
}

// orNone returns n, or nil if n is 0.
func orNone(n uint64) any {
	if n == 0 {
		return nil
	}
	return n
}

// rowsOf prints the rows of the table selected by --table. Documents are shown only by size.
func (d *dumper) rowsOf(x *records.Inspection) error {
	for i := range x.Tables {
		t := &x.Tables[i]
		if t.Table.Name != d.tableName {
			continue
		}
		rows := d.list("row")
		x.Rows(t, func(f records.Found) bool {
			if rows.next() {
				d.row("row", rowLine(t.Table, &f))
			}
			return true
		})
		rows.end()
		return nil
	}
	return exit.Usagef("--table %q: there is no such table", d.tableName)
}

func rowLine(t *record.Table, f *records.Found) (line []field) {
	for _, c := range slices.Concat(t.Key, t.Columns) {
		line = append(line, field{c.Name, nil})
	}
	if f.Row == nil {
		wrong := fmt.Sprintf("%s: key %x", f.Wrong, f.Key)
		return append(line, field{"document_bytes", nil}, field{"wrong", wrong})
	}
	for i := range t.Key {
		line[i].value = valueOf(f.Row.Key[i])
	}
	for i := range t.Columns {
		line[len(t.Key)+i].value = valueOf(f.Row.Columns[i])
	}
	return append(line, field{"document_bytes", len(f.Row.Doc)}, field{"wrong", nil})
}

// valueOf converts a column value for printing. Bytes that look like a stream key are shown as
// kind:name, and other bytes in hexadecimal.
func valueOf(v record.Value) any {
	switch v.Type() {
	case record.TypeString:
		return v.Text()
	case record.TypeUint:
		return v.Uint()
	case record.TypeInt:
		return v.Int()
	case record.TypeUUID:
		return grid.ID(v.UUID()).String()
	}
	if text := string(v.Bytes()); len(text) > 1 && cli.Plain(text[1:]) == text[1:] {
		return fmt.Sprintf("%d:%s", text[0], text[1:])
	}
	return hex.EncodeToString(v.Bytes())
}
