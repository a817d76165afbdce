// Package playing measures how many players a server holds when they all play matches. It is
// "throng bench scale --population playing", and bench/README.md describes the method.
//
//	run.go, server.go       start each server in turn, and read its counters
//	capacity.go             measures and judges one population, and searches for the largest
//	overload.go             offers twice that population
//	function.go             floods a slow script function meanwhile
//	results.go, compare.go  the report, the profiles and the ratios between servers
//	crowd.go, accounts.go   add and remove players; create their data and read it back
//	session.go, match.go    what a player does
//	nakama.go, sdk.go       how the player does it on Nakama's protocol, and with the Go SDK
//	relay.go                the same players on the bare relay
//	inbox.go, kinds.go      check match data, and name the samples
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
