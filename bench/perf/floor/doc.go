// Package floor is a baseline server that makes only the unavoidable system calls. Its results
// estimate the best that this machine can do under a load, but are not a proven bound.
//
// It runs one gnet event loop per core, and implements just enough of Throng's protocol for package
// load, without validation:
//
//	hello    is always accepted
//	submit   is written to a file in a batch, synced, and answered with its own score
//	track    joins the only room
//	signal   is written to all members, batched with the other signals in flight
//
// Relay is a second baseline, which only forwards the inputs of a match's players.
package floor
