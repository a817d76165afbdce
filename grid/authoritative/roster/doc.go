// Package roster records who is in an authoritative match: the state and role of each session, the
// seat of each user, and their deadlines.
//
// A session asks to join, appears on the match's stream, and leaves it again:
//
//	           Expect             Join            Leave
//	(unknown) ───────→ Accepted ───────→ Present ───────→ Outside ───→ (unknown)
//	                      │                 ↑                           off the stream
//	                      └──→ Expected ────┘
//	          another one is accepted, or it has returned; the handler decides again
//
// A player's user has a seat while one of its sessions is present. Before that, the seat can be
// reserved, and afterwards it can be held for the player's return. A spectator has no seat.
//
// The match's loop changes the roster. Package defined reads it, and the lobby gets Seated.
//
// # Invariants
//
//	I1  A user has a seat exactly if it is present as a player, or the seat has a deadline.
//	I2  Deadlines pass only in Expire, so a repeated callback sees the same roster.
//	I3  A spectator changes neither the seats nor the Version.
//	I4  A clone does not change with its original.
//
// # Concurrency and time
//
// A Roster belongs to its match's goroutine. It has no clock and does no I/O. All times are the
// match's own, in µs, and stand still while no node runs the match.
package roster
