// Package turn has turn-based matches: players move one after the other, with days in between if
// they like, and the studio's Rules decide each move.
//
//	Create  begins a match, for the studio's server
//	Play    makes a move
//	Leave   resigns, and takes the match off the player's list
//	Get     what a player is shown of a match; each change pushes that, too (KindChanged)
//	List    the same of all matches of a player
//	Settle  does what is due: for a job
//
// # How a turn is made
//
// A match lies at the slot of its stream. Rules never run there: an edge reads the match, has the
// rules decide, and commits what they have decided, if the match is still at the turn that it has
// read. Else it begins anew. Then it notifies whose turn it is, and tells the slot that it has. A
// slot that is not told, or whose deadline passes, leaves a job (package job), again and again
// until nothing is due. The slot of each player has the ids of that player's matches.
//
// # Invariants
//
//	I1  Turn n+1 was decided on turn n, and no other was.
//	I2  A move counts only if it names a turn since which it has been its player's turn without a
//	    move of that player. So one that is sent again is not made again.
//	I3  A player gets nothing of the state but the view that the rules have made for that player.
//	I4  Whose turn it is gets a notification, at least once, unless the match goes on before.
//	I5  Every match has a deadline, after which no move counts. It is deleted Kept after its end.
//
// # Ownership and failure
//
// A Matches belongs to who applies its slot's entries; a Match in it is never changed, but
// replaced. Rules may be asked about a move that is not made in the end. Pushes may be lost, or
// come twice.
//
// # Limits
//
// See limits.go.
package turn
