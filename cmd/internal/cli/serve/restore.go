package serve

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/cli/progress"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/datadir"
	"github.com/thronggrid/throng/cmd/internal/node"
	"github.com/thronggrid/throng/shard/meta"
)

// restoreFlags holds --restore and --restore-nodes.
type restoreFlags struct {
	on    bool
	nodes int
}

// run validates the flags and, with --restore, fills the data directory from the checkpoint.
func (f restoreFlags) run(
	ctx context.Context, c *config.Config, log *slog.Logger, stderr io.Writer,
) error {
	err := f.check(c)
	if err != nil || !f.on {
		return err
	}
	bar := progress.New(stderr, "restoring")
	defer bar.Clear()
	return node.RestoreCheckpoint(ctx, c, f.nodes, log, bar.Reader)
}

func (f restoreFlags) check(c *config.Config) error {
	switch {
	case !f.on && f.nodes == 1:
		return nil
	case f.nodes < 1 || f.nodes > meta.NodesMax:
		return exit.Usagef("--restore-nodes must be between 1 and %d", meta.NodesMax)
	case f.nodes > 1 && !c.Cluster.Bootstrap:
		return exit.Usagef("--restore-nodes is for the first node, and needs --bootstrap")
	case f.on && c.Node.DatabaseURL == "":
		return exit.Usagef("--restore: set database_url to the database that holds the checkpoint")
	case c.Node.DatabaseURL == "":
		return exit.Usagef("--restore-nodes: the nodes load the backup through their database, " +
			"so set database_url, or omit the flag to restore onto one node")
	case c.Cluster.OnlyJoins():
		return exit.Usagef("--restore and --restore-nodes are for the first node: start joining " +
			"nodes without them")
	case f.on:
		return nil
	}
	// The node checks this too, but only after it has created files that prevent a restore.
	_, err := os.Stat(filepath.Join(c.Node.DataDir, datadir.LogMarks))
	if errors.Is(err, fs.ErrNotExist) {
		return exit.Usagef("--restore-nodes: %s has no restored backup; run 'throng restore' "+
			"first, or add --restore to use the database's checkpoint", c.Node.DataDir)
	}
	return nil
}
