// Package friend keeps who is whose friend, who wants to be, and who has blocked whom. It is served
// from record tables, and has no state in slots.
//
//	Add        invites players, or accepts their invitations
//	Remove     ends a friendship, declines or withdraws an invitation, or lifts a block
//	Block      ends all that there is between two players, until it is lifted
//	List       whom a player has, by State and then by age
//	OfFriends  the friends of friends
//	Count      how many players have
//	Unblocked  those of some players who have no block with one, in a record transaction
//	MayMeet    refuses a player who is to come together with one, where a block is between them
//
// It also lets players onto the streams on which two talk (grid.StreamDirect), and a block takes
// both off theirs.
//
// # Tables
//
//	friends        user_id, friend_id: UUIDs  key
//	               state, a uint              a State
//	               updated, an int            µs since 1970
//	               doc                        {"metadata"}, if there is some
//
//	friend_counts  user_id, a UUID            key
//	               friends, sent, received,   uints: how many rows the user has in each State
//	               blocked
//
// # Invariants
//
//	I1  Between two users there are two rows, or none: one for each, with the states Friend and
//	    Friend, Sent and Received, Blocked and shunned, or Blocked and Blocked.
//	I2  What is asked for again changes nothing, and tells nobody.
//	I3  Who withdraws an invitation takes back what was kept of it for the other.
//	I4  Who is blocked does not learn of it: what such a player asks for is done without effect.
//
// # Failure and limits
//
// Where there are no record tables, requests fail, and say so; nobody has blocked anybody then. A
// user has up to RelationsMax of each State. Of invitations that others have sent the oldest go
// when there are more, so nobody can keep others from sending some. See limits.go.
package friend
