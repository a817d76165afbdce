package deploy

import (
	"context"
	"fmt"
	"slices"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/module"
)

// Rollback deploys the files of a kept version again, under a new number, and marks the files of
// all later versions as rolled back. If the number is 0, it takes the newest version with other
// files that were never rolled back. It returns the chosen version.
func (n *Node) Rollback(ctx context.Context, number uint64) (uint64, error) {
	all, err := n.modules.Versions(ctx)
	if err != nil {
		return 0, err
	}
	if number == 0 {
		number, err = lastGood(all)
		if err != nil {
			return 0, err
		}
	}
	i := slices.IndexFunc(all, func(k module.Kept) bool { return k.Version == number })
	switch {
	case i < 0:
		return 0, fault.New(fault.NotFound,
			"version %d is not listed: see 'throng script versions'", number)
	case i == 0:
		return number, nil
	}
	archive, err := n.findArchive(ctx, all[i].SHA256)
	if fault.CodeOf(err) == fault.NotFound {
		return 0, fault.New(fault.NotFound,
			"the files of version %d are no longer kept: deploy them from their source", number)
	}
	if err == nil {
		err = n.reject(ctx, all[:i], all[i])
	}
	if err == nil {
		err = n.activate(ctx, archive)
	}
	return number, err
}

// lastGood returns the version that a rollback chooses by default.
func lastGood(all module.Log) (uint64, error) {
	others := slices.DeleteFunc(slices.Clone(all),
		func(k module.Kept) bool { return k.SHA256 == all[0].SHA256 })
	if len(others) > 0 && others[0].RolledBack && !all[0].RolledBack { // probably a retry
		return 0, fault.New(fault.FailedPrecondition,
			"version %d was just rolled back: to go further back, name a version",
			others[0].Version)
	}
	for _, k := range others {
		if all.RolledBack(k.SHA256) == 0 {
			return k.Version, nil
		}
	}
	return 0, fault.New(fault.NotFound, "no earlier version has other files that were not "+
		"rolled back: see 'throng script versions'")
}

// reject marks the files of the skipped versions as rolled back, except for the target's files.
func (n *Node) reject(ctx context.Context, skipped module.Log, target module.Kept) error {
	seen := map[string]bool{target.SHA256: true}
	for _, k := range skipped {
		if seen[k.SHA256] {
			continue
		}
		seen[k.SHA256] = true
		if err := n.modules.Reject(ctx, k.Version); err != nil {
			return err
		}
	}
	return nil
}

// rolledBackWarning returns a warning if the active files were rolled back before, or else "".
func rolledBackWarning(all module.Log) string {
	if len(all) == 0 {
		return ""
	}
	earlier := all[1:].RolledBack(all[0].SHA256)
	if earlier == 0 {
		return ""
	}
	return fmt.Sprintf("version %d has the same files as version %d, which was rolled back: "+
		"if that is a mistake, run 'throng script rollback'", all[0].Version, earlier)
}
