// Package spool is an on-disk queue of lines. It buffers a node's events for a receiver that may be
// unavailable.
//
//	Take       copies lines into memory without blocking
//	write      appends them to the newest segment file and syncs once a second
//	deliver    sends lines until they are accepted, then saves its position
//	Send       delivers lines that are stored elsewhere, in their turn (direct.go)
//
// # Files
//
// A record's position is its byte offset in the whole stream, and the mark is the position of the
// first undelivered record. A segment is named after its first position, in 16 hex digits. Each
// start begins a new segment, as does each hour, and fully delivered ones are deleted.
//
//	record   u32 length of the lines, u32 CRC-32C of the rest, i64 time in µs, lines
//	taken    the mark file: u64 position, u32 CRC-32C
//
// # Invariants
//
//	I1  A written line is delivered at least once and in order, also across restarts. The mark
//	    is not synced; a stale or damaged one only causes duplicates. Lines that the receiver
//	    rejects are exempt: later lines may overtake them, and they are dead-lettered if the
//	    receiver accepts other lines (isolate.go).
//	I2  A line that is not written counts as dropped. New lines are dropped, never old ones.
//	I3  At most Options.BytesMax wait on disk and WaitingBytesMax in memory. The files also
//	    hold up to one segment of delivered lines.
//
// # Concurrency and failures
//
// One goroutine writes and another delivers. No failure stops the node. A failed write starts a new
// segment. After a damaged record, the rest of its segment is skipped. That counts as one dropped
// line, because the real number is unknown.
package spool
