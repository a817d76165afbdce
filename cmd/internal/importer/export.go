package importer

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/thronggrid/throng/cmd/internal/importer/spool"
	"github.com/thronggrid/throng/grid"
)

// ExportOptions configures Export. Options.From is not used.
type ExportOptions struct {
	Options
	To string // the address of the database to write
	// Snapshot starts to download what node.Node.Export writes.
	Snapshot func(context.Context) (io.ReadCloser, error)
	DryRun   bool // count the changes, but write nothing
}

// export is the state of one export, which is one transaction in the target database.
type export struct {
	*run
	ctx    context.Context
	conn   connection
	dryRun bool

	last    *lastExport       // nil unless an export has written to the database before
	created bool              // this export has created the tables
	stored  map[string]Digest // of each table in the target, by name
	tables  []*copiedTable

	cluster grid.ID // the source of the snapshot
	stages  map[*stage]*stageBuffer
	err     error // the first failure to stage a row
}

// Export writes a game into a database with Nakama's schema. The report is nil if the game could
// not be read. Otherwise it accompanies any error. After an error the database is unchanged.
func Export(ctx context.Context, o ExportOptions) (*Report, error) {
	start := time.Now()
	address, err := parseAddress(o.To)
	if err != nil {
		return nil, err
	}
	x := &export{run: newRun(o.Options), ctx: ctx, dryRun: o.DryRun}
	if err := x.loadState(ctx); err != nil {
		return nil, err
	}
	if x.conn, err = connect(ctx, address); err != nil {
		return nil, fmt.Errorf("connect to the database: %w", err)
	}
	defer x.conn.Close(ctx) // rolls back unless the export has committed
	// The lock comes before the snapshot, so that an older snapshot cannot replace a newer one.
	if err := x.begin(); err != nil {
		return nil, err
	}
	if err := x.claim(); err != nil {
		return nil, err
	}
	snapshot, err := spool.CreateTemp(o.TempDir)
	if err != nil {
		return nil, err
	}
	defer spool.Remove(snapshot)
	if err := x.retry(ctx, true, func() error { return x.download(snapshot, o) }); err != nil {
		return nil, fmt.Errorf("download a snapshot: %w", err)
	}
	if err := x.convert(snapshot); err != nil {
		return nil, err
	}
	err = x.apply()
	x.report.Seconds = time.Since(start).Seconds()
	return x.report, err
}

// download stores a snapshot in a file, so that the server need not wait for the database.
func (x *export) download(to *os.File, o ExportOptions) error {
	body, err := o.Snapshot(x.ctx)
	if err != nil {
		return err
	}
	defer body.Close()
	size, err := io.Copy(io.NewOffsetWriter(to, 0), body)
	if failed, ok := errors.AsType[*os.PathError](err); ok {
		return refusedf("%v: choose another --temp-dir", failed)
	}
	x.progress.begin("convert (KiB)", size>>10)
	return errors.Join(err, to.Truncate(size))
}

// apply runs the phases that follow the staging of the snapshot.
func (x *export) apply() error {
	if x.created {
		if err := x.addProviderColumn(); err != nil {
			return fmt.Errorf("add the column user_device.provider: %w", err)
		}
	}
	for _, t := range x.tables {
		if err := x.prepare(t); err != nil {
			return fmt.Errorf("prepare the table %s: %w", t.name, err)
		}
	}
	if n := Count(x.report.Misfits); n > 0 && !x.SkipMisfits && !x.dryRun {
		return fmt.Errorf("nothing was written, because some rows do not fit (%d): apply the "+
			"remedies in the report, or leave these rows out with --skip-misfits", n)
	}
	if err := x.writeTables(); err != nil {
		x.report.clearChanges()
		return fmt.Errorf("%w; nothing was written", err)
	}
	if x.dryRun {
		return nil
	}
	if x.state.Source != 0 && !x.state.Finished { // imports by older releases have no marker
		if err := x.markMove(x.ctx, true); err != nil {
			return err
		}
	}
	if err := x.commit(); err != nil {
		return err
	}
	x.report.Verified = true
	return nil
}

func (x *export) exec(sql string, args ...any) error {
	_, err := x.conn.Exec(x.ctx, sql, args...)
	return err
}
