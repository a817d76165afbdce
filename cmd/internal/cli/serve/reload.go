package serve

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"os"
	"time"

	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/node"
)

// A reloader applies configuration changes to a running node.
type reloader struct {
	load func() (*config.Config, error)
	now  *config.Config // the configuration in effect
	// apply passes the new configuration to the node, and reports whether a secret or certificate
	// file changed.
	apply func(*config.Config) (renewed bool)
	poll  func() // reloads the node's secret and certificate files if they have changed
	log   *slog.Logger
}

// run reloads the configuration each time a signal arrives, and polls the files that it names,
// until ctx is done.
func (r *reloader) run(ctx context.Context, signals <-chan os.Signal) {
	ticker := time.NewTicker(node.FilePollInterval)
	defer ticker.Stop()
	for {
		select {
		case <-ticker.C:
			r.poll()
		case <-signals:
			r.reload()
		case <-ctx.Done():
			return
		}
	}
}

// reload rereads the configuration and applies its reloadable keys. If any value is invalid, it
// applies nothing.
func (r *reloader) reload() {
	next, err := r.load()
	if err != nil {
		r.logRejected(err)
		return
	}
	changes := r.now.Changes(next)
	for _, c := range changes {
		if c.Reloadable {
			r.log.Info("reloaded a configuration key",
				"key", c.Key, "old", c.Old, "new", c.New)
		} else {
			r.log.Warn("a changed configuration key requires a restart",
				"key", c.Key, "now", c.Old, "then", c.New)
		}
	}
	r.now = r.now.Reloaded(next)
	if renewed := r.apply(r.now); !renewed && len(changes) == 0 {
		r.log.Info("reloaded the configuration: nothing has changed")
	}
}

// logRejected logs why a new configuration was rejected.
func (r *reloader) logRejected(err error) {
	const said = "the configuration was not reloaded; keeping the previous one"
	var wrong config.Mistakes
	if !errors.As(err, &wrong) {
		r.log.Error(said, "error", err)
		return
	}
	for _, m := range wrong {
		r.log.Error(said, "error", m.String())
	}
}

// configCheck returns a function that validates the configuration file whenever it has changed. It
// returns nil unless there is a regular file.
func configCheck(s config.Sources) func() error {
	if info, err := os.Stat(s.File); err != nil || !info.Mode().IsRegular() {
		return nil
	}
	var valid []byte
	return func() error {
		now, err := os.ReadFile(s.File)
		if err == nil && !bytes.Equal(now, valid) {
			if _, err = config.Load(s); err == nil {
				valid = now
			}
		}
		return err
	}
}
