// Package reshard measures how adding and removing shards affects players who keep playing. A run
// checks the invariants of package steady, and these:
//
//	I1  Every leaderboard and room keeps its preloaded data.
//	I2  All replicas of a shard are equal.
//	I3  Migration completes, whichever node is killed.
//
// Options.Kill kills and restarts the source, destination and meta leaders during migration.
package reshard
