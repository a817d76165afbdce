package shard

import "github.com/thronggrid/throng/grid"

// ServedLevel is the lowest feature level at which this program serves: the last release's. It
// replays the lower levels, but adds no command to a shard's log at them.
const ServedLevel = uint64(len(grid.FeatureLevels) - 1)

// Level returns the highest feature level of commands that this program knows.
func Level() uint64 {
	const open = uint64(len(grid.FeatureLevels))
	if grid.NextRelease != "" {
		return open + 1
	}
	return open
}
