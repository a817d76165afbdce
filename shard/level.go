package shard

import "github.com/thronggrid/throng/grid"

// Level returns the highest feature level of commands that this program knows.
func Level() uint64 {
	const open = uint64(len(grid.FeatureLevels))
	if grid.NextRelease != "" {
		return open + 1
	}
	return open
}
