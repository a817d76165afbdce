// Package matches measures multiplayer matches on Nakama's realtime socket.
//
// In relayed matches, eight players exchange small messages: first at a fixed rate for latency,
// then at full speed for CPU cost. Every eighth message goes only to its sender and one other
// player. The fixed rate alternates with a bare relay, which shows how much of the latency is due
// to the machine and the players. A run checks:
//
//	I1  A player receives only messages addressed to it, once and in each sender's order.
//	I2  Every message arrives.
//
// Authoritative matches have four players and an empty handler. The nodes' metrics give the number
// of ticks and their lateness. A run checks:
//
//	I3  The expected number of ticks occurs.
//	I4  Every match keeps running, with all of its players.
package matches
