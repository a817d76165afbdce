// Package friend implements friendships, friend requests and blocks. It uses record tables and has
// no state in slots.
//
//	Add        sends or accepts friend requests
//	Remove     ends a friendship, declines or withdraws a request, or lifts a block
//	Block      replaces any relationship between two players with a block
//	List       lists a player's relationships, by State and then by age
//	OfFriends  lists friends of friends
//	Count      counts players' relationships
//	Unblocked  filters out players separated by a block, within a record transaction
//	MayMeet    returns an error if a block separates a player from others
//
// The package also controls access to direct message streams (grid.StreamDirect). A block removes
// both players from their stream.
//
// # Tables
//
//	friends        user_id, friend_id: UUIDs  key
//	               state, a uint              a State
//	               updated, an int            µs since 1970
//	               doc                        {"metadata", "changed"}, both optional
//
//	friend_counts  user_id, a UUID            key
//	               friends, sent, received,   uints: how many rows the user has in each State
//	               blocked
//
// # Invariants
//
//	I1  A relationship has two rows, one per user. Their states are Friend and Friend, Sent and
//	    Received, Blocked and blockedByOther, or Blocked and Blocked.
//	I2  Repeating a request changes nothing and notifies nobody.
//	I3  Withdrawing a friend request deletes its stored notification.
//	I4  Blocked players are not notified. Their requests appear to succeed but have no effect.
//
// # Failure and limits
//
// Without record tables, requests fail and block checks pass. A user has at most RelationsMax
// relationships in each State. When received requests exceed the limit the oldest is dropped, so
// spam cannot prevent new requests. See limits.go.
package friend
