// Package boards measures the cost of a leaderboard with a million records.
//
// The load is 50 connections with 64 submits in flight each. Such a load stops sending while the
// server stalls, which hides the stall. On a single node, latency is therefore measured by a probe,
// a light load at a fixed rate. The results are:
//
//	memory    median growth of live heap and RSS per record, outside snapshots
//	snapshot  the probe's p99 and the RSS, in 100 ms slices with and without a running snapshot
//	restart   time from start to first read, after a SIGKILL with at least 16 MiB of log to
//	          replay; Redis is measured with the same board and number of commands
//
// A cluster has one leaderboard per shard, and the results are:
//
//	rate      submits per second over all nodes
//	CPU       per submit, alternating with a cluster of the baseline binary if there is one
//	latency   measured at half that rate, compared with 4 KiB fsyncs on the same disk
//	replicas  sample pages from every replica must match the leader's
package boards
