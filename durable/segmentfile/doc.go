// Package segmentfile implements segment.Store with a directory of files. Each file is named after
// the hash of its content, so a name identifies the same bytes on every node.
//
// A new file is not synced until a snapshot refers to it. After a crash, the restarted node writes
// it again.
//
// # Invariants
//
//	I1  A file exists while its segment.File is reachable. The caller keeps the files of its
//	    newest snapshot reachable, and opens them before the first Collect.
//	I2  Sync verifies new files, and makes them and their names durable. Call it before a
//	    snapshot is published.
//	I3  A file is never changed. It is replaced only if it is damaged or awaited, by a verified
//	    and synced file with the same content. Stores can therefore share a file by hard links.
//
// # Concurrency and failure
//
// A Store is safe for concurrent use. A file that is missing, unreadable or has the wrong content
// is reported to Options.Damaged. A failed write is only an error, since the writer still has the
// data.
package segmentfile
