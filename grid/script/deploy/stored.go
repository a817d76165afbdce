package deploy

import (
	"context"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/module"
)

// asStored returns the cluster's archive of the same files, or the given one if it keeps none.
// Rollbacks and matches know files by their archive's checksum, which would otherwise change when
// another build of Throng compresses them differently.
func (n *Node) asStored(ctx context.Context, archive []byte) ([]byte, error) {
	if archive == nil {
		return archive, nil
	}
	all, err := n.modules.History(ctx)
	if err != nil {
		return nil, err
	}
	own := module.Checksum(archive)
	for _, checksum := range all.Stored() {
		if checksum == own {
			break
		}
		stored, err := n.findArchive(ctx, checksum)
		if fault.CodeOf(err) == fault.NotFound { // another deploy has just displaced it
			continue
		}
		if err != nil {
			return nil, err
		}
		if script.SameFiles(stored, archive) {
			return stored, nil
		}
	}
	return archive, nil
}

func (n *Node) findArchive(ctx context.Context, checksum string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, transferMax)
	defer cancel()
	_, archive, err := n.modules.Find(ctx, checksum)
	return archive, err
}
