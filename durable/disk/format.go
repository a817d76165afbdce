package disk

import (
	"fmt"

	"github.com/cockroachdb/pebble/v2"
)

// Formats lists Pebble's file format for each feature level, starting at level 1. A level's format
// is the newest one readable by all releases that support the level. The previous release can
// therefore still read the files, so an upgrade can be rolled back until the level is raised.
type Formats []pebble.FormatMajorVersion

// OwnFormats returns this release's formats. New feature levels may append to the list, but
// existing elements must not change.
func OwnFormats() Formats {
	return Formats{pebble.FormatValueSeparation}
}

// At returns Pebble's file format for a feature level. Levels beyond the end of f use the last
// format.
func (f Formats) At(level uint64) pebble.FormatMajorVersion {
	return f[min(max(level, 1), uint64(len(f)))-1]
}

// Raise irreversibly upgrades db to the file format of a feature level. It never downgrades.
func (f Formats) Raise(db *pebble.DB, level uint64) error {
	to := f.At(level)
	if db.FormatMajorVersion() >= to {
		return nil
	}
	if err := db.RatchetFormatMajorVersion(to); err != nil {
		return fmt.Errorf("upgrade the file format to feature level %d: %w", level, err)
	}
	return nil
}
