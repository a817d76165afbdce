//go:build mutant_nofsync

package disk

import "github.com/cockroachdb/pebble/v2"

// Durability disables fsync in this build. The bug is deliberate, to check that the crash tests
// detect it.
func Durability() *pebble.WriteOptions { return pebble.NoSync }
