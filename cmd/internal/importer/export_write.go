package importer

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// wanted returns the temporary table with the rows that the table should have.
func (t *copiedTable) wanted() string { return "throng_" + t.name }

// of qualifies each name in a list of columns.
func of(table, columns string) string {
	return table + "." + strings.ReplaceAll(columns, ", ", ", "+table+".")
}

// prepare makes the rows that a table should have, and adds the table to the report.
func (x *export) prepare(t *copiedTable) error {
	for _, f := range t.filters {
		key := strings.Join(strings.Split(f.stage.columns, ", ")[:f.stage.key], ", ")
		query, list, row := "DELETE FROM %s s WHERE %s RETURNING %s", &x.report.Notes, ""
		if f.remedy == remedyChange {
			list = &x.report.Misfits
		} else if f.remedy != remedyOmit {
			query = "SELECT %[3]s FROM %[1]s s WHERE %[2]s"
		}
		rows, _ := x.conn.Query(x.ctx,
			fmt.Sprintf(query, f.stage.temp(), f.where, "concat_ws(' ', "+key+")"))
		_, err := pgx.ForEachRow(rows, []any{&row}, func() error {
			x.addFinding(list, f.stage.table, row, f.problem, f.remedy)
			return nil
		})
		if err != nil {
			return err
		}
	}
	if t.prepare != "" {
		if err := x.exec(t.prepare + "; ANALYZE " + t.wanted()); err != nil {
			return err
		}
	}
	d, err := x.digestOf(t, t.wanted())
	x.report.Tables = append(x.report.Tables,
		&TableReport{t.name, d.Items, []*SetReport{{Name: t.name, Source: d}}})
	x.report.Rows += d.Items
	return err
}

// digestOf summarizes the exported columns of a table, or of its temporary counterpart.
func (x *export) digestOf(t *copiedTable, from string) (d Digest, err error) {
	var checksum int64
	err = x.conn.QueryRow(x.ctx, fmt.Sprintf(`SELECT count(*),
		coalesce(bit_xor(hash_record_extended(ROW(%s), 0)), 0) FROM %s`, t.columns, from)).
		Scan(&d.Items, &checksum)
	d.Checksum = uint64(checksum)
	return d, err
}

// storedDigest summarizes the exported columns of a table in the target.
func (x *export) storedDigest(t *copiedTable) (Digest, error) {
	return x.digestOf(t, t.name)
}

// writeTables makes all tables equal to their wanted rows, and verifies the result.
func (x *export) writeTables() error {
	before, err := x.countChanges()
	if err != nil {
		return err
	}
	x.progress.begin("write", x.report.Rows)
	for _, t := range x.tables {
		r := x.report.table(t.name).Sets[0]
		err := x.writeTable(t, r)
		if failed, ok := errors.AsType[*pgconn.PgError](err); ok && failed.Code == "23503" {
			return refusedf("write the table %s: %w: drop that foreign key", t.name, err)
		} else if err != nil {
			return fmt.Errorf("write the table %s: %w", t.name, err)
		}
		x.report.Written, x.report.Deleted = x.report.Written+r.Written, x.report.Deleted+r.Deleted
		x.progress.add(int(r.Source.Items))
	}
	if x.dryRun {
		return nil
	}
	if x.created {
		if err := x.exec(createKeys); err != nil {
			return fmt.Errorf("create the keys and indexes: %w", err)
		}
	}
	after, err := x.countChanges()
	for table, n := range after {
		if n != before[table] && x.report.table(table) == nil && table != "users_notes" {
			return refusedf("a foreign key or trigger would change the game's own table %s: "+
				"drop that key or trigger", table)
		}
	}
	if err != nil {
		return err
	}
	return x.verifyTables()
}

// countChanges returns the number of rows that this connection has lately changed in each table.
func (x *export) countChanges() (map[string]int64, error) {
	rows, _ := x.conn.Query(x.ctx, `SELECT relid::regclass::text, n_tup_ins + n_tup_upd + n_tup_del
		FROM pg_stat_xact_user_tables WHERE schemaname !~ '^pg_temp'`)
	all, table, n := map[string]int64{}, "", int64(0)
	_, err := pgx.ForEachRow(rows, []any{&table, &n}, func() error {
		all[table] = n
		return nil
	})
	return all, err
}

// writeTable writes the differences between a table and its wanted rows, and counts them.
func (x *export) writeTable(t *copiedTable, r *SetReport) error {
	insert := fmt.Sprintf("INSERT INTO %s (%s) SELECT %[2]s FROM ", t.name, t.columns)
	switch stored := x.stored[t.name]; {
	case stored == r.Source:
		return nil
	case stored.Items == 0:
		r.Written = r.Source.Items
		if x.dryRun {
			return nil
		}
		return x.exec(insert + t.wanted())
	}
	key, selected := strings.Split(t.key, ", "), t.key
	for column := range strings.SplitSeq(t.columns, ", ") {
		if !slices.Contains(key, column) {
			selected += ", w." + column
		}
	}
	err := x.exec(derived("changes", fmt.Sprintf(`SELECT %s, wanted, stored
		FROM (SELECT *, true AS wanted FROM %s) w
		FULL JOIN (SELECT %s, true AS stored FROM %s) t USING (%s)
		WHERE (%s) IS DISTINCT FROM (%s); ANALYZE throng_changes`,
		selected, t.wanted(), t.columns, t.name, t.key,
		of("w", t.columns), of("t", t.columns))))
	var added int64
	if err == nil {
		err = x.conn.QueryRow(x.ctx, `SELECT count(wanted), count(*) FILTER (WHERE stored IS NULL)
			FROM throng_changes`).Scan(&r.Written, &added)
	}
	if err != nil {
		return err
	}
	// This includes the rows that were deleted along with their user or board.
	r.Deleted = x.stored[t.name].Items + added - r.Source.Items
	var statements []string
	if !x.dryRun {
		statements = append(t.changeStatements(), insert+"throng_changes WHERE stored IS NULL")
	}
	return x.exec(strings.Join(append(statements, "DROP TABLE throng_changes"), ";\n"))
}

// changeStatements returns the statements that delete and update the rows in throng_changes.
func (t *copiedTable) changeStatements() []string {
	same := fmt.Sprintf("throng_changes c WHERE (%s) = (%s)", of("t", t.key), of("c", t.key))
	update := func(columns, values string) string {
		return fmt.Sprintf("UPDATE %s t SET (%s) = ROW(%s) FROM %s", t.name, columns, values, same)
	}
	all := []string{fmt.Sprintf("DELETE FROM %s t USING %s AND wanted IS NULL", t.name, same)}
	if t.unique != "" {
		all = append(all, update(t.unique, t.parked)+
			fmt.Sprintf(" AND (%s) IS DISTINCT FROM (%s)", of("t", t.unique), of("c", t.unique)))
	}
	return append(all, update(t.columns, of("c", t.columns)))
}

// verifyTables reads all tables back, and compares their counts and checksums.
func (x *export) verifyTables() error {
	x.progress.begin("verify", x.report.Rows)
	for _, t := range x.tables {
		r := x.report.table(t.name).Sets[0]
		d, err := x.storedDigest(t)
		if err != nil {
			return fmt.Errorf("verify the table %s: %w", t.name, err)
		}
		r.Server = &d
		x.stored[t.name] = d
		if d != r.Source {
			return fmt.Errorf("verification failed: the table %s differs from what was written, "+
				"perhaps because of a trigger", t.name)
		}
		x.progress.add(int(d.Items))
	}
	return nil
}
