package sql

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/thronggrid/throng/grid/record"
)

// shape holds a table's stored layout and its SQL statements.
type shape struct {
	*record.Table
	version int             // stored schema version
	columns []record.Column // key columns, then the version's other columns

	list string // SELECT list, including the document
	get  string
	many string // selects several rows, each with the index of its key
	// early is like many, but omits documents larger than its last argument; see smallDocument.
	early  string
	put    string
	add    string // INSERT that skips existing rows
	copy   string // COPY, which is half as costly but fails on existing rows
	remove string

	// more predicts, for each type of query, whether a read-only transaction that starts with it
	// will read again. Each flag records what the last such transaction did.
	more struct{ get, many, scan atomic.Bool }
	// pageRows is how many rows are likely to fill a page, or 0. See readPage.
	pageRows atomic.Int32
}

// Limits that keep a prefetch cheap. The database knows only a document's compressed size.
const (
	earlyBytes    = 2 << 20  // compressed; each row gets an equal share
	earlyRowBytes = 4 << 10  // the smallest share
	earlyBytesMax = 16 << 20 // uncompressed; further rows are dropped
)

// types maps column types to SQL types.
var types = map[record.Type]string{record.TypeBytes: "BYTEA", record.TypeString: "BYTEA",
	record.TypeUint: "BIGINT", record.TypeInt: "BIGINT", record.TypeUUID: "UUID"}

func names(columns []record.Column) (out []string) {
	for _, c := range columns {
		out = append(out, quote(c.Name))
	}
	return out
}

// quote quotes an identifier. record.Table.Check ensures that it needs no escaping.
func quote(name string) string { return `"` + name + `"` }

// arrays returns a SQL unnest() call that turns one array parameter per column into rows. The more
// argument lists the SQL types of any additional arrays.
func arrays(columns []record.Column, more ...string) string {
	var all []string
	for i, c := range columns {
		all = append(all, fmt.Sprintf("$%d::%s[]", i+1, types[c.Type]))
	}
	for i, t := range more {
		all = append(all, fmt.Sprintf("$%d::%s[]", len(columns)+i+1, t))
	}
	return "unnest(" + strings.Join(all, ", ") + ")"
}

// smallDocument returns the end of a SELECT list: the two document columns and a positive number.
// If the stored document exceeds the given size, it is omitted and the number is negated.
func smallDocument(size, number string) string {
	when := "CASE WHEN coalesce(pg_column_size(doc), octet_length(_doc), 0) <= " + size + " THEN "
	return when + "doc::TEXT END, " + when + "_doc END, " +
		when + number + " ELSE -" + number + " END"
}

func newShape(t *record.Table, version int) *shape {
	further := t.At(version).Columns
	s := &shape{Table: t, version: version, columns: slices.Concat(t.Key, further)}
	table, key := quote(t.Name), strings.Join(names(t.Key), ", ")
	s.list = strings.Join(names(s.columns), ", ") + ", doc::TEXT, _doc"
	var equal, set []string
	for i, c := range t.Key {
		equal = append(equal, fmt.Sprintf("%s = $%d", quote(c.Name), i+1))
	}
	for _, name := range append(names(further), "doc", "_doc") {
		set = append(set, name+" = excluded."+name)
	}
	rest := strings.Join(append(names(further), ""), ", ")
	from := " FROM " + arrays(t.Key) + " WITH ORDINALITY AS k (" + key + ", _at) JOIN " + table +
		" USING (" + key + ")"
	s.get = "SELECT " + rest + "doc::TEXT, _doc, 1::BIGINT FROM " + table + " WHERE " +
		strings.Join(equal, " AND ")
	s.many = "SELECT " + rest + "doc::TEXT, _doc, _at" + from
	s.early = "SELECT " + rest + smallDocument(fmt.Sprintf("$%d::BIGINT", len(t.Key)+1), "_at") +
		from
	s.remove = "DELETE FROM " + table + " WHERE (" + key + ") IN (SELECT * FROM " +
		arrays(t.Key) + ")"
	all := strings.Join(names(s.columns), ", ")
	insert := "INSERT INTO " + table + " (" + all + ", doc, _doc) SELECT " + all +
		", doc::JSONB, _doc FROM " + arrays(s.columns, "TEXT", "BYTEA") + " AS x (" + all +
		", doc, _doc)"
	s.copy = "COPY " + table + " (" + all + ", doc, _doc) FROM STDIN BINARY"
	s.put = insert + " ON CONFLICT (" + key + ") DO UPDATE SET " + strings.Join(set, ", ")
	s.add = insert + " ON CONFLICT (" + key + ") DO NOTHING"
	return s
}

// create returns idempotent statements that migrate a table between two versions. Starting from
// version 0 also creates the table.
func create(t *record.Table, from, to int) (all []string) {
	if from == 0 {
		first := t.At(1)
		columns := []string{}
		for _, c := range slices.Concat(first.Key, first.Columns) {
			columns = append(columns, quote(c.Name)+" "+types[c.Type]+" NOT NULL")
		}
		columns = append(columns, "doc JSONB", "_doc BYTEA",
			"PRIMARY KEY ("+strings.Join(names(t.Key), ", ")+")")
		all = append(all, fmt.Sprintf("CREATE TABLE IF NOT EXISTS %s (%s)", quote(t.Name),
			strings.Join(columns, ", ")))
		all = append(all, index(t, 0, len(first.Indexes))...)
		from = 1
	}
	for v := from; v < to; v++ {
		was, is := t.At(v), t.At(v+1)
		for i, c := range is.Columns[len(was.Columns):] {
			all = append(all, fmt.Sprintf("ALTER TABLE %s ADD COLUMN IF NOT EXISTS %s %s NOT NULL "+
				"DEFAULT %s", quote(t.Name), quote(c.Name), types[c.Type],
				literal(t.Versions[v-1].Defaults[i])))
		}
		all = append(all, index(t, len(was.Indexes), len(is.Indexes))...)
	}
	return all
}

// index returns the CREATE INDEX statements for t.Indexes[from:to]. Each SQL index ends with the
// primary key columns.
func index(t *record.Table, from, to int) (all []string) {
	for i := from; i < to; i++ {
		var columns []string
		for _, name := range names(t.Position(i)) {
			if !slices.Contains(columns, name) {
				columns = append(columns, name)
			}
		}
		all = append(all, fmt.Sprintf("CREATE INDEX IF NOT EXISTS %s ON %s (%s)",
			quote(indexName(t, i)), quote(t.Name), strings.Join(columns, ", ")))
	}
	return all
}

func indexName(t *record.Table, i int) string { return t.Name + "_" + t.Indexes[i].Name }

// literal formats a value as a SQL literal.
func literal(v record.Value) string {
	switch v.Type() {
	case record.TypeUint:
		return fmt.Sprint(v.Uint())
	case record.TypeInt:
		return fmt.Sprintf("(%d)", v.Int())
	case record.TypeUUID:
		id := v.UUID()
		return fmt.Sprintf("'%x'::UUID", id[:])
	case record.TypeString:
		return fmt.Sprintf(`'\x%x'::BYTEA`, v.Text())
	}
	return fmt.Sprintf(`'\x%x'::BYTEA`, v.Bytes())
}
