// Package lobby assigns players to the seats of authoritative matches, for the operation
// match.play. See docs/internals/decisions/0051-lobbies.md.
//
// A lobby consists of the matches with one handler, and either one code or the same values of
// the params that select its matches. It belongs to one slot, which all public lobbies of a handler
// share. That slot makes all assignments in order, so players who arrive together fill one match
// after another.
//
//	Assign   finds or adds a match for some users, and holds their seats for a short time
//	Release  takes such seats back
//	Report   comes from a match's slot, through its outbox, and lists the seats that are taken
//	HasOpen  lets a match with a lone player find out whether there is another one to join
//	Seated   finds the match of players whose handler a deploy has removed
//
// # Invariants
//
//	I1  Assign gives users who have a seat in the lobby that same match again, also after a deploy
//	    has changed which params select it (options.go).
//	I2  Assign never exceeds a match's size, and adds no second match to a lobby with a code.
//	I3  A match that stops reporting is dropped, and a lobby without matches has no state.
//
// A match checks each assignment itself, so a lobby that is out of date cannot overfill it.
//
// # Concurrency and limits
//
// The slot's lock guards Lobbies. Its entries are immutable. A slot holds up to SeatsPerSlotMax
// seats.
package lobby
