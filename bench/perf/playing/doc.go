// Package playing measures how many players a server holds when they all play matches. It is
// "throng bench scale --population playing", and bench/README.md describes the method.
//
//	run.go, server.go       start each server in turn, and read its counters
//	capacity.go             measures and judges one population, and searches for the largest
//	overload.go             offers twice that population
//	results.go              the report and the profiles
//	crowd.go, accounts.go   add and remove players; create their data and read it back
//	session.go, match.go    what a player does
//	samples.go              latencies and counts for each second
//
// All players run in this process, each on its own goroutine, so they share one clock. The server
// decides who plays together. The players of a match agree on its start and end in memory.
//
// Invariants:
//
//	I1  A sample belongs to the second in which it was due. If it is unfinished when that second
//	    is judged, it counts as a failure.
//	I2  The expected match data follows from the matches' schedules, not from what was sent.
//	I3  A player repeats a write only if the server refused it with a retry delay.
package playing
