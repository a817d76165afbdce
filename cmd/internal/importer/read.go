package importer

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/bulk"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
)

// sortBytes is how many bytes of items are sorted in memory before they go to the temporary file.
const sortBytes = 32 << 20

// Reader gives a Table access to a snapshot of the source, and collects the table's items.
type Reader struct {
	Now time.Time // when the snapshot was taken

	ctx        context.Context
	run        *run
	conn       *pgx.Conn
	columns    map[string][]string // the source's columns, by table
	table      string              // the table being read
	buffered   int                 // bytes of items in memory
	key, value []byte              // buffers for PutRow
	err        error               // the first failure to write the temporary file
}

// read converts all of the source's rows to items.
func (x *run) read(ctx context.Context, address *pgx.ConnConfig) error {
	conn, err := openSnapshot(ctx, address)
	if err != nil {
		return err
	}
	defer conn.Close(ctx)
	r := &Reader{ctx: ctx, run: x, conn: conn, columns: map[string][]string{}}
	if err := r.listColumns(); err != nil {
		return err
	}
	if err := r.checkSchema(); err != nil {
		return err
	}
	if err := r.checkLoginColumns("users", "user_device"); err != nil {
		return err
	}
	if err := x.checkSource(); err != nil {
		return err
	}
	for _, t := range tables {
		if err := r.readTable(t); err != nil {
			return fmt.Errorf("read the table %s: %w", t.Name, err)
		}
	}
	x.report.OtherTables, x.report.OtherColumns = r.notImported()
	if err := r.noteForeignKeys(); err != nil || !r.Has(markerTable) {
		return err
	}
	// This comes last, so that a role without access to the table does not fail the import.
	_ = conn.QueryRow(ctx, "SELECT snapshot_time FROM "+markerTable).Scan(&x.exported)
	return nil
}

func (r *Reader) readTable(t Table) error {
	if !r.Has(t.Name) {
		return nil
	}
	report := r.run.report
	for _, name := range append([]string{t.Name}, t.Also...) {
		if !r.Has(name) || report.table(name) != nil {
			continue
		}
		var rows int64
		if err := r.conn.QueryRow(r.ctx, "SELECT count(*) FROM "+name).Scan(&rows); err != nil {
			return err
		}
		report.Tables = append(report.Tables, &TableReport{name, rows, []*SetReport{}})
		report.Rows += rows
	}
	table := report.table(t.Name)
	for _, set := range t.Sets {
		if p := r.run.planOf(set); p.table == "" {
			p.table, table.Sets = t.Name, append(table.Sets, &p.report)
		}
	}
	r.table = t.Name
	r.run.progress.begin("read "+t.Name, table.Rows)
	if err := t.Read(r); err != nil {
		return err
	}
	r.spill()
	return r.err
}

// Each runs a query. For each row of the result it scans the columns into dest and calls row, which
// must not call Each. A UUID can be scanned into a *grid.ID; see also Time, JSON and Text.
func (r *Reader) Each(sql string, dest []any, row func() error) error {
	dest = slices.Clone(dest)
	for i := range dest {
		if id, ok := dest[i].(*grid.ID); ok {
			dest[i] = (*scannedID)(id)
		}
	}
	ctx, cancel := context.WithCancel(r.ctx)
	defer cancel()
	rows, _ := r.conn.Query(ctx, sql) // ForEachRow returns the error
	_, err := pgx.ForEachRow(rows, dest, func() error {
		r.run.progress.add(1)
		err := row()
		if err = cmp.Or(err, r.err); err != nil {
			cancel() // otherwise pgx would read all remaining rows
		}
		return err
	})
	return err
}

// Has reports whether the source has a table.
func (r *Reader) Has(table string) bool { return r.columns[table] != nil }

// Column returns the column's name if the source has it, and otherwise the SQL expression fallback.
func (r *Reader) Column(table, column, fallback string) string {
	if slices.Contains(r.columns[table], column) {
		return column
	}
	return fallback
}

// Put adds a copy of an item to one of the table's sets. The value must not be empty. A key may be
// repeated only with the same value.
func (r *Reader) Put(set *bulk.Set, key, value []byte) {
	p := r.run.planOf(set)
	if size := len(key) + len(value); size > bulk.ItemBytesMax {
		r.Misfit(fmt.Sprintf("%s (%d bytes)", p.describe(key), size),
			fmt.Sprintf("the row is larger than %d bytes", bulk.ItemBytesMax),
			"make it smaller in Nakama")
		return
	}
	if r.buffered += p.items.Add(key, value); r.buffered >= sortBytes {
		r.spill()
	}
}

// PutRow adds a row to a set that bulk.Rows created. An invalid row is reported as a misfit.
func (r *Reader) PutRow(set *bulk.Set, row *record.Row) {
	if err := set.Table.CheckRow(row); err != nil {
		r.Misfit(fmt.Sprintf("%v: %s", row.Key, fault.Of(err).Message),
			"the row exceeds a limit of the table "+set.Name, "change or delete it in Nakama")
		return
	}
	r.key, r.value = record.AppendTuple(r.key[:0], row.Key...), bulk.AppendRow(r.value[:0], row)
	r.Put(set, r.key, r.value)
}

// spill moves the items in memory to the temporary file.
func (r *Reader) spill() {
	for _, p := range r.run.plans {
		r.err = cmp.Or(r.err, p.items.Spill())
	}
	r.buffered = 0
}

// Misfit reports a row that cannot be imported. The report groups rows by problem, so details that
// vary belong in the row's description.
func (r *Reader) Misfit(row, problem, remedy string) {
	r.run.addFinding(&r.run.report.Misfits, r.table, row, problem, remedy)
}

// Note is like Misfit, but reports a difference that does not stop the import.
func (r *Reader) Note(row, problem, remedy string) {
	r.run.addFinding(&r.run.report.Notes, r.table, row, problem, remedy)
}
