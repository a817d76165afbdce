// Package peer compares Throng with Redis and Valkey on one machine, with the same operations.
//
// By default it starts both with an fsync before each reply, which matches Throng's
// guarantee. They do no log rewrites or snapshots during the run, although Throng does. An
// external server can be used instead; its settings are left alone and its CPU time is unknown.
// Valkey runs with and without I/O threads, and the faster setting counts for each workload.
//
// All servers hold two leaderboards of a million members, with 16-byte owners and 40-bit scores.
// Throng's two boards are on separate shards. Some differences remain:
//
//   - Throng's submits carry a request ID for deduplication, and return the record.
//   - Throng's rank lookup returns the whole record, but ZREVRANK only the rank.
//   - Redis needs ZREVRANK and then ZREVRANGE to read the records around an owner.
//
// The servers alternate in short closed-loop runs, in rotating order. The result is the median of
// the per-round ratios, so machine noise affects all alike. Workloads that are limited by system
// calls also run against the baseline server in package floor.
package peer
