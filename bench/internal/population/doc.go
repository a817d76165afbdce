// Package population is the engine that the populations of throng bench scale share. Packages
// bench/perf/scale and bench/perf/playing decide what their players do, and when.
//
//	session.go   a player's connections to a random node, and the requests on them
//	series.go    latencies and errors
//	samples.go   everything that players saw, for each second
//	usage.go     the CPU time, memory and metrics of the servers and the load
//
// Only Recorder is safe for concurrent use. Samples can be sent between processes as JSON.
//
// Invariants:
//
//	I1  A latency counts from when its request was due, and belongs to that second.
//	I2  A failed or missing request counts as at least RequestTimeout.
package population
