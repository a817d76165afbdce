// Package raftnet provides a raft.Transport for each group, multiplexed over the node's peer
// connections.
//
// # Wire format
//
// Each Raft request is a call on channel peer.Raft. Integers are unsigned varints unless a size is
// given:
//
//	request         group  kind  fields
//	  append        freshness  term  previous index, term  commit  entries  entry …
//	    freshness   receiver's timestamp, µs  commit index read after it; 0 0 if unknown
//	    entry       index  term  type (1 byte)  data length, data  extensions length, extensions
//	  vote          term  last index, term  transfer (1 byte)
//	  pre-vote      term  last index, term
//	  timeout-now   term
//	reply           0  fields             or  1  error text
//	  append        term  last index  success (1 byte)  no backoff (1 byte)  time, µs
//	  vote          term  granted (1 byte)
//	  pre-vote      same as vote
//	  timeout-now   no fields
//
// The connection identifies the sender. Snapshots travel in pieces on channel peer.Snapshot
// (send.go, receive.go). A piece is acknowledged once Raft has read it, which provides flow
// control.
//
// Heartbeats and commit index updates of all groups are batched (heartbeats.go), unless a read is
// waiting for them. A heartbeat does not wait for the follower's disk (storing.go).
//
// # Fast failover
//
// When a leader's process exits (peer.Gone), its followers campaign in quick succession instead of
// waiting for the election timeout. failover.go explains why this is safe.
//
// # Concurrency
//
// A Transport is safe for concurrent use. Connection goroutines never block here: a request that
// Raft cannot queue is rejected, and its sender retries. While requests are pending, one goroutine
// per group forwards Raft's replies in order.
//
// Invariants:
//
//	I1  Every call returns: with a reply, or with an error on disconnect, timeout or Close.
//	I2  Request data is copied, so Raft may retain it.
//	I3  One node's requests for a group are delivered in arrival order.
//	I4  A timeout-now request is valid only in the term in which it was sent.
//
// The limits are requestsMax, pipelineMax, windowMax and snapshotsMax.
package raftnet
