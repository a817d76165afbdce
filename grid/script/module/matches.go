package module

import (
	"context"
	"errors"
	"slices"

	"github.com/thronggrid/throng/grid/fault"
)

// KeptForMatchesMax is how many versions beyond KeptMax are kept because matches still run them.
const KeptForMatchesMax = 10

// matchesLevel is the feature level from which versions are kept for their matches.
const matchesLevel = 7

// trimHistory returns the entries of a history that remain: the active version, the KeptMax before
// it, and the newest KeptForMatchesMax others that have matches.
func (s *Modules) trimHistory(all []keptVersion) []keptVersion {
	if len(all) <= 1+KeptMax {
		return all
	}
	kept := slices.Clone(all[:1+KeptMax])
	oldest := kept[KeptMax].Version
	for _, k := range all[1+KeptMax:] {
		// A node that has missed so many deploys is gone, and other nodes have its matches.
		needs := func(r Report) bool {
			return r.Runs >= oldest && slices.Contains(r.InUse, k.SHA256)
		}
		if len(kept) <= KeptMax+KeptForMatchesMax && slices.ContainsFunc(s.reports, needs) {
			kept = append(kept, k)
		}
	}
	return kept
}

// stored returns the given checksums whose archives are in the history, without duplicates.
func (s *Modules) stored(checksums []string) (found []string) {
	for _, k := range s.history {
		if slices.Contains(checksums, k.SHA256) {
			found = append(found, k.SHA256)
		}
	}
	return found
}

// Stored returns the checksums of the archives that the cluster has. Like History, it is empty
// until the first deploy at feature level 5.
func (c Client) Stored(ctx context.Context) ([]string, error) {
	r, err := c.history(ctx)
	return append(Log(r.all).Stored(), r.forMatches...), err
}

var errDropped = fault.New(fault.NotFound, "the cluster no longer keeps these modules")

// Find returns the archive with a checksum, and the newest version that has it. It returns
// NOT_FOUND if the cluster does not have that archive.
func (c Client) Find(ctx context.Context, checksum string) (uint64, []byte, error) {
	all, err := c.Versions(ctx)
	if err != nil {
		return 0, nil, err
	}
	i := slices.IndexFunc(all, func(k Kept) bool { return k.SHA256 == checksum })
	if i < 0 {
		return 0, nil, errDropped
	}
	archive, err := c.Archive(ctx, all[i].Version)
	if errors.Is(err, errGone) {
		err = errDropped
	}
	return all[i].Version, archive, err
}
