package importer

import (
	"fmt"
	"slices"
	"time"
)

// Report is the result of a run. In an export, the source is Throng, the server is the database,
// and each table has one set.
type Report struct {
	Schema string         `json:"schema"` // the source's last migration
	Rows   int64          `json:"rows"`   // in all imported tables of the source
	Tables []*TableReport `json:"tables"`
	// OtherTables and OtherColumns name the parts of the source that are not imported.
	OtherTables  []string `json:"tables_not_imported"`
	OtherColumns []string `json:"columns_not_imported"`

	Misfits    []Finding `json:"misfits"`    // rows that cannot be imported
	Notes      []Finding `json:"notes"`      // rows that are imported with a difference
	Conflicts  []Finding `json:"conflicts"`  // changes on the server that the run would overwrite
	Mismatches []Finding `json:"mismatches"` // items that failed verification

	Resumed  bool    `json:"resumed"` // the previous run was interrupted
	Written  int64   `json:"written"` // items, in this run
	Deleted  int64   `json:"deleted"`
	Verified bool    `json:"verified"`
	Seconds  float64 `json:"seconds"`
	// SnapshotTime is the moment whose data an export has copied.
	SnapshotTime time.Time `json:"snapshot_time,omitzero"`
}

// clearChanges resets the counts of an export that was rolled back.
func (r *Report) clearChanges() {
	r.Written, r.Deleted = 0, 0
	for _, t := range r.Tables {
		t.Sets[0].Written, t.Sets[0].Deleted = 0, 0
	}
}

// TableReport describes a table of the source, and the sets that its rows were converted to. A set
// that several tables share is listed under the first of them.
type TableReport struct {
	Name string       `json:"name"`
	Rows int64        `json:"rows"`
	Sets []*SetReport `json:"sets"`
}

// SetReport compares a set's items in the source and on the server.
type SetReport struct {
	Name    string  `json:"name"`
	Source  Digest  `json:"source"`
	Server  *Digest `json:"server,omitempty"` // nil if the set was not read back
	Written int64   `json:"written"`
	Deleted int64   `json:"deleted"`
}

// Digest summarizes items, regardless of their order.
type Digest struct {
	Items    int64  `json:"items"`
	Checksum uint64 `json:"checksum,string"` // the sum of the items' hashes
}

// add includes an item's hash, unless the item is absent.
func (d *Digest) add(hash uint64) {
	if hash != 0 {
		d.Items, d.Checksum = d.Items+1, d.Checksum+hash
	}
}

// Finding is a problem that one or more rows of a table have.
type Finding struct {
	Table    string   `json:"table"`
	Problem  string   `json:"problem"`
	Remedy   string   `json:"remedy"`
	Count    int64    `json:"count"`
	Examples []string `json:"examples"` // the first rows, up to Options.Examples
}

func newReport() *Report {
	none := []Finding{}
	return &Report{Misfits: none, Notes: none, Conflicts: none, Mismatches: none}
}

// table returns the report of the named table, or nil.
func (r *Report) table(name string) *TableReport {
	for _, t := range r.Tables {
		if t.Name == name {
			return t
		}
	}
	return nil
}

// addFinding counts a row under its table and problem in one of the report's lists.
func (x *run) addFinding(list *[]Finding, table, row, problem, remedy string) {
	i := slices.IndexFunc(*list,
		func(f Finding) bool { return f.Table == table && f.Problem == problem })
	if i < 0 {
		i, *list = len(*list), append(*list, Finding{table, problem, remedy, 0, []string{}})
	}
	f := &(*list)[i]
	if f.Count++; len(f.Examples) < x.Examples {
		f.Examples = append(f.Examples, fmt.Sprintf("%.500s", row))
	}
}

// Count returns the number of rows in a list of findings.
func Count(list []Finding) (rows int64) {
	for _, f := range list {
		rows += f.Count
	}
	return rows
}
