// Package power simulates a power cut: writes that had not reached the disk are lost.
//
// Killing a process does not test fsync, because the page cache survives. A Disk is therefore an
// ext4 image on a loop device. Cut kills the process and copies the still-mounted image, which
// excludes dirty pages. It then mounts the copy, and ext4 replays its journal. If the device's
// counters show a write during the copy, the copy is retaken.
//
// Background writeback would hide a missing fsync. The kernel starts writeback after about 30
// seconds, so cuts should be only seconds apart. For the same reason, ext4's journal commit
// interval is raised from five seconds to CommitSeconds. No system-wide setting is changed. A
// server with the planted bug nofsync proves that the method works. The drive's own volatile
// cache is not modelled.
//
// A Disk needs root, loop devices and mkfs.ext4, and is not safe for concurrent use. If a killed
// benchmark leaves one in a process.Scratch, the next benchmark unmounts it.
package power
