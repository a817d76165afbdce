package deploy

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/module"
)

// Rollback deploys the files of a kept version again, under a new number. If the number is 0, it
// takes the newest earlier version that was not rolled back itself. It returns the chosen version.
func (n *Node) Rollback(ctx context.Context, number uint64) (uint64, error) {
	all, err := n.modules.History(ctx)
	if err != nil {
		return 0, err
	} else if number == 0 && len(all) > 1 && all[1].RolledBack { // probably a retry
		return 0, fault.New(fault.FailedPrecondition,
			"version %d was just rolled back: to go further back, name a version", all[1].Version)
	}
	i := slices.IndexFunc(all, func(k module.Kept) bool {
		return k.Version == number || number == 0 && k != all[0] && !k.RolledBack
	})
	if i < 0 {
		return 0, fault.New(fault.NotFound,
			"no such earlier version is kept, or its files have a newer number: "+
				"see 'throng script versions'")
	} else if i == 0 {
		return number, nil
	}
	archive, err := n.archive(ctx, all[i].Version)
	if err == nil {
		err = n.modules.Reject(ctx, all[0].Version)
	}
	if err == nil {
		err = n.activate(ctx, archive)
	}
	return all[i].Version, err
}

// wasRolledBack reports whether a rollback has replaced these files. A restart must not bring them
// back from script_dir.
func (n *Node) wasRolledBack(ctx context.Context, archive []byte) (bool, error) {
	all, err := n.modules.History(ctx)
	sum := fmt.Sprintf("%x", sha256.Sum256(archive))
	return slices.ContainsFunc(all, func(k module.Kept) bool {
		return k.RolledBack && k.SHA256 == sum
	}), err
}
