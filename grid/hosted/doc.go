// Package hosted implements hosted matches: relayed matches that have a code, a player limit and
// one player as their host. See docs/internals/decisions/0058-hosted-matches.md.
//
// A match's id is chosen so that its stream is in the slot of its code. That one slot therefore
// decides about the code, the seats, the presences, the host and the snapshot:
//
//	Create           stores the match, and reserves the host's seat (create.go)
//	Find, List       return its id (find.go)
//	presence.enter   reserves a seat (admit.go), and then adds the session to the stream
//	grid/presence    reports arrivals, absences and leaves (seats.go)
//	Approve          lets a guest succeed the host (host.go)
//	Store, Load      let the host keep a snapshot for its successor (host.go)
//	Update           lets the host close the match, or change its listing and limit (update.go)
//
// The players' data is ordinary match data (package match), and never reaches this package.
//
// # Invariants
//
//	I1  A code names at most one match, and is free once that match has ended.
//	I2  Each presence on a match's stream has a seat, and there are no more than its limit. A
//	    lowered limit removes nobody, and holds once enough players have left.
//	I3  A match has at most one host, who has a seat. Its term rises whenever the host changes.
//	I4  Only the host can store or load the snapshot, and it stores only in its current term.
//	I5  A host loses its role only by leaving, or by being away for the whole wait while another
//	    player is present. The role goes to the longest seated guest who is present and approved.
//	I6  A match without handover or an approved guest ends instead. Any match ends with its last
//	    seat.
//	I7  A guest's reservation lasts only while its join is under way, unless its gateway dies.
//	I8  A closed match reserves a seat only for a user's session that replaces an absent one.
//	I9  The settings belong to the match. Only a backend, or the host in its current term, changes
//	    them, and each change raises the revision.
//	I10 An open match that awaits its first guest keeps the seat and the role of a lost host for
//	    GuestWait, also without its session. Only the same user can take them (first_guest.go).
//
// # Concurrency, failure and limits
//
// The slot's lock guards Matches. A stored match is immutable, so an update replaces it. All state
// is replicated, including the timers. Pushes can be lost, so a new leader repeats them, and Get
// returns the same information. See limits.go.
package hosted
