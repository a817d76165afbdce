package importer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/thronggrid/throng/cmd/internal/importer/spool"
	"github.com/thronggrid/throng/grid/core/bulk"
)

// Options configures Run.
type Options struct {
	From   string // the address of Nakama's database
	Server Server // nil for a dry run

	SkipMisfits      bool     // import the other rows although some do not fit
	Overwrite        bool     // replace conflicting data on the server
	VerifyOnly       bool     // compare the server with the source, and write nothing
	IgnoreMigrations []string // unknown migrations to accept
	IgnoreColumns    []string // unknown columns that do not affect logins, as TABLE.COLUMN

	Examples int           // how many rows the report lists for each finding
	TempDir  string        // "" selects the system's temporary directory
	Patience time.Duration // how long a failing request to the server is retried
	Progress io.Writer     // may be nil
}

// run is the state of one import.
type run struct {
	Options
	report   *Report
	progress progress
	plans    []*plan
	source   int64  // see state.Source
	exported Time   // see state.Exported
	digest   Digest // of all items in the source
	state    state  // as stored on the server
	rawState []byte // the encoding of state

	lostWrites bool // verification failed for an item that this run wrote or deleted
}

// plan holds a set's items and the changes that the server needs.
type plan struct {
	*bulk.Set
	table  string // the first table of the source that fills the set
	report SetReport
	items  *spool.Sorter

	manifest, deletes, puts *spool.List // lists of entries
	changes                 int64       // the number of deletes and puts
	buf                     []byte
}

// Run imports a game. The report is nil if the source could not be read. Otherwise it accompanies
// any error, and lists the rows that caused it.
func Run(ctx context.Context, o Options) (*Report, error) {
	start := time.Now()
	address, err := parseAddress(o.From)
	if err != nil {
		return nil, err
	}
	x := newRun(o)
	if o.Server != nil {
		if err := x.loadState(ctx); err != nil {
			return nil, err
		}
	}
	release, err := x.readAll(ctx, address)
	if err != nil {
		return nil, err
	}
	defer release()
	err = x.apply(ctx)
	x.report.Seconds = time.Since(start).Seconds()
	return x.report, err
}

func newRun(o Options) *run {
	return &run{Options: o, report: newReport(),
		progress: progress{out: cmp.Or(o.Progress, io.Discard), printed: time.Now()}}
}

// readAll makes the plans, and reads the source's items into them. Unless it fails, the caller must
// call release, which discards the items.
func (x *run) readAll(ctx context.Context, address *pgx.ConnConfig) (release func(), _ error) {
	file, err := spool.Create(x.TempDir)
	if err != nil {
		return nil, err
	}
	for _, set := range Sets() {
		x.plans = append(x.plans, &plan{Set: set, report: SetReport{Name: set.Name},
			items:    file.NewSorter(),
			manifest: file.NewList(), deletes: file.NewList(), puts: file.NewList()})
	}
	if err := x.read(ctx, address); err != nil {
		file.Close()
		return nil, err
	}
	return file.Close, nil
}

// sum sets the digest of each set's items in the source, and of all of them.
func (x *run) sum(ctx context.Context) error {
	for _, p := range x.plans {
		err := p.eachItem(func(key, value []byte) error {
			hash := p.Hash(key, value)
			p.report.Source.add(hash)
			x.digest.add(hash)
			return ctx.Err()
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// apply runs the phases that follow the reading of the source.
func (x *run) apply(ctx context.Context) error {
	if err := x.sum(ctx); err != nil {
		return err
	}
	items := x.digest.Items
	if n := Count(x.report.Misfits); n > 0 && !x.SkipMisfits && !x.VerifyOnly {
		return fmt.Errorf("nothing was written, because some rows do not fit (%d): apply the "+
			"remedies in the report, or leave these rows out with --skip-misfits", n)
	}
	if x.Server == nil {
		return nil
	}
	if x.VerifyOnly {
		x.progress.begin("verify", items)
		return x.verifyOnly(ctx)
	}
	x.progress.begin("compare", items)
	for _, p := range x.plans {
		if err := x.compare(ctx, p); err != nil {
			return fmt.Errorf("compare %s: %w", p.Name, err)
		}
	}
	if n := Count(x.report.Conflicts); n > 0 && !x.Overwrite {
		return fmt.Errorf("nothing was written, because the import would replace data that was "+
			"created or changed on Throng (%d items): import into an empty server, or replace "+
			"that data with --overwrite", n)
	}
	if err := x.write(ctx); err != nil {
		return fmt.Errorf("%w; run the same command again to resume", err)
	}
	x.progress.begin("verify", items)
	return x.verify(ctx)
}

// checkSource prevents a mistyped address from deleting everything that was imported before.
func (x *run) checkSource() error {
	switch {
	case x.Overwrite || x.VerifyOnly || len(x.rawState) == 0:
		return nil
	case x.state.Finished:
		return errors.New("the move to this server was ended with 'throng import finish', and " +
			"importing again could restore deleted data: pass --overwrite to import anyway")
	case x.state.Source != x.source:
		return errors.New("this server holds an import of a different Nakama database: check " +
			"--from, or pass --overwrite to delete that import and replace it")
	}
	return nil
}

func (x *run) planOf(set *bulk.Set) *plan {
	return x.plans[slices.IndexFunc(x.plans, func(p *plan) bool { return p.Set == set })]
}

// describe names an item for a message.
func (p *plan) describe(key []byte) string {
	if p.Describe == nil {
		return fmt.Sprintf("%s %x", p.Name, key)
	}
	return p.Name + " " + p.Describe(key)
}

// eachItem calls f for each of the source's items, in key order and without duplicates.
func (p *plan) eachItem(f func(key, value []byte) error) error {
	var last bulk.Item
	return p.items.Each(func(key, value []byte) error {
		switch {
		case last.Key == nil || !slices.Equal(key, last.Key):
			last = bulk.Item{Key: key, Value: value}
			return f(key, value)
		case !slices.Equal(value, last.Value):
			return fmt.Errorf("nothing was written, because two rows of the table %s both "+
				"define %s: change or delete one of them in Nakama", p.table, p.describe(key))
		}
		return nil
	})
}
