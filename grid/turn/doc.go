// Package turn implements turn-based matches. Players take turns, possibly days apart, and the
// game's Rules decide the outcome of each move.
//
//	Create  starts a match (backend only)
//	Play    makes a move
//	Leave   resigns, and removes the match from the player's list
//	Get     returns a player's view of a match; changes are also pushed (KindChanged)
//	List    returns the views of all of a player's matches
//	Settle  handles timeouts and other pending work; called by a job
//
// # How a turn is committed
//
// A match is stored in the slot of its stream, but the rules never run in the slot. The node that
// serves a request reads the match, calls the rules, and commits the outcome on condition that the
// turn number has not changed. On a conflict it retries. It then notifies the next players and
// reports that to the slot. If the report is missing or the deadline passes, the slot keeps
// scheduling jobs (package job) until no work is pending. Each player's slot stores the ids of that
// player's matches. Idle matches and ids move to disk (swap.go).
//
// # Invariants
//
//	I1  At most one outcome of turn n is committed. It becomes turn n+1.
//	I2  A move is accepted only if it has been the player's turn continuously since the turn
//	    number in the request. A retried move is therefore not played twice.
//	I3  Players never see the state, only the views that the rules make for them.
//	I4  The next player to move is notified at least once, unless the match advances first.
//	I5  Every match has a deadline, after which moves are rejected. An ended match is deleted
//	    after the duration Kept.
//	I6  Time during which the game is closed does not count towards a deadline (pause.go).
//
// # Concurrency, failure and limits
//
// The slot's lock guards Matches. A stored Match is immutable, so an update replaces it. Rules may
// be called for a move that is never committed. Pushes may be lost or duplicated. See limits.go.
package turn
