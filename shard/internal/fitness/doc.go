// Package fitness decides which nodes serve players and lead shards while a cluster only partly
// works. See docs/internals/decisions/0045-fitness.md.
//
// The decision needs no leader, because there may be none that everyone reaches. Each node instead
// collects a Report from every other, directly or through a third, and applies the same pure
// functions to them. Nodes may disagree for a moment. That can delay service but is safe, because
// only Raft and its leases decide who may act as a leader.
//
// Package cluster exchanges the reports and acts on the results.
package fitness
