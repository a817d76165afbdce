package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"github.com/thronggrid/throng/bench/postgres"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/cmd/internal/cli/database"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
)

// openDatabase starts PostgreSQL under dir, unless the flags select another database or none, and
// passes its URL to the nodes. It prints a notice if PostgreSQL is not installed.
func (o *clusterOptions) openDatabase(
	ctx context.Context, stdout, stderr io.Writer, dir string,
) (stop func(), err error) {
	stop = func() {}
	home := filepath.Join(dir, "postgres")
	_, err = os.Stat(home)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return stop, fmt.Errorf("look for the database: %w", err)
	}
	had := err == nil
	if o.noDatabase {
		if had {
			return stop, exit.Usagef("--no-database: the cluster in %s stores its records in a "+
				"database: omit the flag, or choose another --dir", dir)
		}
		return stop, os.Unsetenv(database.URLVariable)
	}
	if err := o.database.Resolve(); err != nil {
		return stop, err
	}
	if o.database.URL == "" {
		p, err := postgres.Open(ctx, home)
		if errors.Is(err, postgres.ErrMissing) && !had {
			fmt.Fprintf(stderr, "there is no database, so profiles, wallets and objects are "+
				"unavailable: %v, or set --database-url\n", err)
			return stop, nil
		}
		if err != nil {
			return stop, fmt.Errorf("start the database in %s: %w", home, err)
		}
		stop = o.superviseDatabase(ctx, stdout, p)
		// With ten connections per node, even the largest local cluster (nine nodes) stays within
		// PostgreSQL's connection limit.
		o.database.URL, o.ownDatabase = p.URL()+"&pool_max_conns=10", true
	}
	// The URL may contain a password, so keep it off the nodes' command lines.
	return stop, os.Setenv(database.URLVariable, o.database.URL)
}

// superviseDatabase restarts the database whenever it exits, until stop is called.
func (o *clusterOptions) superviseDatabase(
	ctx context.Context, stdout io.Writer, p *postgres.Server,
) (stop func()) {
	// Ignore the cancellation of ctx, so that the database keeps running until the nodes have
	// stopped.
	serve, end := context.WithCancel(context.WithoutCancel(ctx))
	var supervisor sync.WaitGroup
	supervisor.Go(func() {
		for {
			err := p.Wait(serve)
			if serve.Err() != nil {
				p.Stop()
				return
			}
			fmt.Fprintf(stdout, "the database exited (%v); restarting in %v\n", err, o.revive)
			process.Pause(serve, o.revive)
			if err := p.Start(serve); err != nil && serve.Err() == nil {
				fmt.Fprintln(stdout, err)
			}
		}
	})
	return func() {
		end()
		supervisor.Wait()
	}
}

// databaseText returns a hint on inspecting the database, or "" if this command did not start one.
func (o *clusterOptions) databaseText(program string) string {
	if !o.ownDatabase {
		return ""
	}
	return fmt.Sprintf("\nProfiles, wallets, objects and old messages are in PostgreSQL:\n\n"+
		"  %s migrate status --database-url %s\n", program, shellQuote(o.database.URL))
}
