package importer

import (
	_ "embed"
	"errors"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/thronggrid/throng/grid"
)

var (
	//go:embed nakama_tables.sql
	createTables string
	//go:embed nakama_keys.sql
	createKeys string
)

// RefusedError is a failure that a later attempt would have too, such as a database that an export
// must not overwrite.
type RefusedError struct{ error }

func refusedf(format string, args ...any) error { return RefusedError{fmt.Errorf(format, args...)} }

// markerTable marks a database that an export has written. Its only row is a lastExport.
const markerTable = "throng_export"

// lastExport describes the last export into a database.
type lastExport struct {
	cluster grid.ID
	digests map[string]Digest // of each table afterwards
}

// exportLock is the key of the advisory lock that an export holds.
const exportLock = 0x7468726f6e67

// begin starts the export's transaction, after any other export has ended.
func (x *export) begin() error {
	var version int
	err := x.conn.QueryRow(x.ctx, "SELECT current_setting('server_version_num')::int").
		Scan(&version)
	if err == nil && (version < 14_00_00 || x.conn.Cockroach) {
		return refusedf("an export needs PostgreSQL 14 or later")
	}
	for locked := false; err == nil; {
		err = x.conn.begin(x.ctx, "ISOLATION LEVEL REPEATABLE READ",
			"SET LOCAL row_security = off; SET LOCAL work_mem = '64MB'; SET LOCAL jit = off")
		if err == nil {
			// Waiting for the lock would fix the transaction's snapshot before the other's commit.
			err = x.conn.QueryRow(x.ctx, "SELECT pg_try_advisory_xact_lock($1)", exportLock).
				Scan(&locked)
		}
		if err != nil || locked {
			break
		}
		x.progress.retrying(errors.New("another export is writing to the database"))
		err = x.exec("SELECT pg_sleep(0.2); ROLLBACK")
	}
	if err != nil {
		return fmt.Errorf("begin a transaction: %w", err)
	}
	return x.conn.settings.CheckSchema(x.ctx, x.conn.Conn)
}

// claim creates the tables in an empty database. Otherwise it checks that the database belongs to
// this game, and has no data that Throng has not seen.
func (x *export) claim() error {
	r := &Reader{ctx: x.ctx, run: x.run, conn: x.conn.Conn, columns: map[string][]string{}}
	if err := r.listColumns(); err != nil {
		return err
	}
	x.chooseTables(slices.Contains(r.columns["user_device"], "provider"))
	if len(r.columns) == 0 {
		return x.create()
	}
	const foreign = "the database is not empty, and this server has neither exported to it nor " +
		"imported from it: check --to, or create an empty database"
	if !r.Has("migration_info") {
		return refusedf(foreign)
	}
	if err := r.checkSchema(); err != nil {
		return RefusedError{err}
	}
	if x.report.Schema < oldestExported {
		return refusedf("the database has an old schema (%s): upgrade it with 'nakama migrate up' "+
			"of Nakama 3.26 or later, or export into an empty database", x.report.Schema)
	}
	if err := x.checkTargetLogins(r); err != nil {
		return err
	}
	var rows int64
	x.stored = map[string]Digest{}
	for _, t := range x.tables {
		d, err := x.storedDigest(t)
		if err != nil {
			return fmt.Errorf("read the table %s: %w", t.name, err)
		}
		x.stored[t.name] = d
		rows += d.Items
	}
	switch {
	case r.Has(markerTable):
		return x.checkLastExport()
	// After 'nakama migrate up', there is only the system user.
	case rows > 1 || x.state.Source != 0 && x.state.Source == x.source:
		return x.unlessImported(refusedf(foreign))
	}
	return nil
}

func (x *export) create() error {
	x.created, x.stored = true, map[string]Digest{}
	x.report.Schema = migrations[len(migrations)-1]
	err := x.exec(createTables)
	if err == nil {
		err = x.exec("INSERT INTO migration_info (id) SELECT unnest($1::text[])", migrations)
	}
	var tables []string
	if err == nil {
		err = x.conn.QueryRow(x.ctx, "SELECT array_agg(tablename::text) FROM pg_tables "+
			"WHERE schemaname = current_schema()").Scan(&tables)
	}
	if err == nil {
		err = x.conn.MakePrivate(x.ctx, x.conn.Conn, tables...)
	}
	if err != nil {
		return fmt.Errorf("create Nakama's tables: %w", err)
	}
	return nil
}

// checkLastExport prevents an export from undoing what Nakama has done since a move back.
func (x *export) checkLastExport() error {
	x.last = new(lastExport)
	err := x.conn.QueryRow(x.ctx, "SELECT cluster, checksums FROM "+markerTable).
		Scan((*scannedID)(&x.last.cluster), &x.last.digests)
	if err != nil && !errors.Is(err, pgx.ErrNoRows) {
		return fmt.Errorf("read the table %s: %w", markerTable, err)
	}
	if err := x.acceptProviderColumn(); err != nil {
		return fmt.Errorf("read the table user_device: %w", err)
	}
	for _, t := range x.tables {
		if x.stored[t.name] != x.last.digests[t.name] && !x.Overwrite {
			return x.unlessImported(refusedf("the table %s has changed since the last export, "+
				"perhaps because Nakama has run on this database: pass --overwrite to discard "+
				"such changes", t.name))
		}
	}
	return nil
}

// checkCluster prevents a test server from replacing the copy of the live game.
func (x *export) checkCluster() error {
	if x.last != nil && x.last.cluster != x.cluster && !x.Overwrite {
		return x.unlessImported(refusedf("the database holds an export from another cluster, %v: "+
			"check --to and --http-addr, or pass --overwrite to replace it", x.last.cluster))
	}
	return nil
}

// unlessImported returns the refusal, unless the database is the source of the last import and has
// no data that the server is missing. Any earlier export into it then no longer matters.
func (x *export) unlessImported(refusal error) error {
	if x.state.Source == 0 || x.state.Source != x.source {
		return refusal
	} else if x.Overwrite {
		return nil
	}
	source := newRun(x.Options)
	source.Overwrite = true // it only reads
	release, err := source.readAll(x.ctx, x.conn.address)
	if err != nil {
		return err
	}
	defer release()
	if err := source.sum(x.ctx); err != nil {
		return err
	}
	changed := source.digest != x.state.Digest ||
		x.state.Misfits != nil && Count(source.report.Misfits) > *x.state.Misfits
	switch {
	case x.state.Writing:
		return refusedf("the last import is incomplete, so the export would delete data: run " +
			"'throng import nakama' again, or pass --overwrite")
	case changed && source.exported != x.state.Exported: // an export came after the import
		return refusal
	case changed:
		return refusedf("the database has changed since the last import: stop Nakama, and pass " +
			"--overwrite to discard the changes")
	}
	for _, f := range source.report.Misfits {
		f.Problem = "the import left it out, because " + f.Problem
		f.Remedy = "save it elsewhere if you need it; --skip-misfits deletes it from the database"
		x.report.Misfits = append(x.report.Misfits, f)
	}
	x.last = nil
	return nil
}

// commit records the export in the database, and commits it.
func (x *export) commit() error {
	err := x.exec(`CREATE TABLE IF NOT EXISTS ` + markerTable + ` (cluster uuid NOT NULL,
		snapshot_time timestamptz NOT NULL, checksums jsonb NOT NULL); DELETE FROM ` + markerTable)
	if err == nil {
		err = x.conn.MakePrivate(x.ctx, x.conn.Conn, markerTable)
	}
	if err == nil {
		// Whichever role the modules have, a node reads the table to recognise its own copy.
		err = x.exec("GRANT SELECT ON " + markerTable + " TO PUBLIC")
	}
	if err == nil {
		err = x.exec("INSERT INTO "+markerTable+" VALUES ($1, $2, $3)",
			[16]byte(x.cluster), x.report.SnapshotTime, x.stored)
	}
	if err == nil {
		err = x.exec("COMMIT")
	}
	if err != nil {
		return fmt.Errorf("commit: %w", err)
	}
	return nil
}
