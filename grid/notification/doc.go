// Package notification implements in-app notifications, such as friend requests and rewards. Online
// players receive them immediately, and persistent ones are stored for later.
//
//	Add      sends a notification within another feature's record transaction
//	Forget   deletes stored notifications within such a transaction
//	Send     sends a notification to some or all users (backend only)
//	List     lists a player's stored notifications, oldest first
//	Delete   deletes a player's stored notifications
//	Get      looks up stored notifications by id (backend only)
//	Edit     changes stored notifications (backend only)
//	Withdraw deletes a stored broadcast for all users (backend only)
//
// # Tables
//
//	notifications        user_id, id: UUIDs  key
//	                     number, a uint      per-user sequence number, from 1
//	                     origin, a uint      0 for the backend, 1 for player actions
//	                     doc                 {"subject", "content", "code", "sender",
//	                                         "created"}
//
//	notification_counts  user_id, a UUID     key
//	                     last, a uint        the user's highest sequence number
//	                     kept_studio,        uints: stored notifications per origin
//	                     kept_players
//
// # Broadcasts
//
// The tables above hold personal notifications. A persistent notification to all users (a
// broadcast) is stored once, and merged into a user's list when the list is read.
//
//	notification_broadcasts  one row per broadcast (broadcast.go)
//	notification_roster      one row with the ids and times of all broadcasts (roster.go)
//	notification_marks       per user, which broadcasts are deleted or edited (inbox.go)
//	notification_copies      a user's edited broadcasts
//
// # Invariants
//
//	I1  Sequence numbers are never reused while the account exists, so a client that continues
//	    from its last cursor misses nothing.
//	I2  A user has at most KeptMax or BackendKeptMax stored notifications per origin. A new one
//	    evicts the oldest of the same origin, so players cannot displace a reward from the
//	    backend. A user who was imported with more keeps that many.
//	I3  Ids are unique per user. Resending a backend notification has no effect. Repeating a
//	    player action replaces its notification and makes it the newest, so there is at most one
//	    per sender, code and group.
//	I4  A user has a broadcast if the account was created no later than the broadcast, and the
//	    user has not deleted it. The two times may come from the clocks of different nodes.
//	I5  A stored broadcast is pushed at most once to each user, however often it is resent.
//
// # Failure and limits
//
// Pushes can be lost, and only Persistent notifications can then be retrieved. Requests fail if
// there are no record tables. Recipients are not checked for having an account. See limits.go.
package notification
