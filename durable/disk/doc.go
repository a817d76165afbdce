// Package disk provides the file system helpers that the durable packages share.
//
//   - MakeDir creates directories durably.
//   - Owned gives new files the data directory's owner, for commands run as root.
//   - ReadOnly, View and LockHolder inspect a data directory without changing or locking it.
//   - Seal adds a checksum that binds a stored value to its key.
//   - Guard.Pace throttles Pebble's flushes and compactions so that they do not delay commits.
//
// # Fail-stop
//
// After a failed sync the page cache cannot be trusted, so nothing is retried. A Latch permanently
// records ("latches") the first failure and calls its fatal callback once, on the failing goroutine
// and possibly under Pebble's locks. A Guard wraps Pebble's file system and latches its failures,
// and Listen latches Pebble's own fatal errors.
//
// # Full disks
//
// A Space polls the free space once a second. Below SpaceOptions.FreeMin it closes a gate (package
// gate), which rejects new writes while running ones still have room to finish. If a write fails
// with a full disk anyway, the reserve file "ballast" is deleted and the write is retried. If the
// disk is still full, the write waits for space indefinitely, while reads continue. A failed sync
// is always fatal. docs/internals/decisions/0012-full-disk.md explains why waiting is better than
// failing.
//
// Background work writes through Space.Reserve, which refuses each write that would leave less than
// 120% of FreeMin. The log, a replica's own snapshots and the record tables do not.
//
// At shutdown, call Space.GiveUp before closing anything else. Waiting writes then latch
// ErrGivenUp, which stops further writes but does not indicate a broken disk.
//
// # Invariants
//
//	I1  Only the first failure is latched.
//	I2  After a failure is latched, nothing on the disk under a Guard changes.
//	I3  A write that waited for space resumes where it stopped.
//	I4  The gate reopens only after the ballast has been restored.
//	I5  Writes through a Reserve, even concurrent ones, never close the gate.
//
// Latch, Guard, Space and Reserve are safe for concurrent use.
package disk
