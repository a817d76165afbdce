package shard

import "github.com/thronggrid/throng/grid"

// Level returns the highest feature level of commands that this program knows.
func Level() uint64 {
	if grid.NextRelease != "" {
		return 6
	}
	return 5
}
