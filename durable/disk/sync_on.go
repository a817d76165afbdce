//go:build !mutant_nofsync

package disk

import "github.com/cockroachdb/pebble/v2"

// Durability returns the write options for commits. Syncing is deliberately not configurable.
func Durability() *pebble.WriteOptions { return pebble.Sync }
