package damage

import (
	"context"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/durable/backup/store"
	"github.com/thronggrid/throng/grid/core/clock"
)

// chooseBackup returns source if it names one backup. For a directory or a bucket's prefix, it
// returns the last backup from before the damage began, which is zero if it is unknown.
func chooseBackup(ctx context.Context, source string, began time.Time) (string, error) {
	if info, err := os.Stat(source); !store.IsURL(source) && (err != nil || !info.IsDir()) {
		return source, nil
	}
	location, name := store.Split(source)
	if name != "" {
		return source, nil
	} else if began.IsZero() {
		return "", exit.Usagef("the latest backup in %s may have the damage: name one from "+
			"'throng backup list', or add --version or --from", source)
	}
	from, err := store.Open(location, clock.Real())
	if err != nil {
		return "", exit.Usagef("%w", err)
	}
	all, err := from.List(ctx)
	if err != nil {
		return "", err
	}
	all = slices.DeleteFunc(all, func(e store.Entry) bool {
		return e.Unfinished || e.Taken.Add(time.Second).After(began) // Taken is rounded down
	})
	if len(all) == 0 {
		return "", fmt.Errorf("%s has no backup from before the damage began at %s",
			source, stamp(began))
	}
	last := all[len(all)-1]
	if slices.ContainsFunc(all, func(e store.Entry) bool { return e.Cluster != last.Cluster }) {
		return "", fmt.Errorf("%s has backups of several clusters, so name one; the last before "+
			"the damage is %s", source, from.Locate(last.Name))
	}
	return from.Locate(last.Name), nil
}
