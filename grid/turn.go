package grid

import "github.com/thronggrid/throng/grid/core/swap"

// Turn is the context in which Apply executes one command. It provides the command's other inputs
// and collects its side effects. It is valid only during Apply.
type Turn struct {
	Slot  Slot
	Stamp int64 // the slot's logical time in microseconds; strictly increasing
	// Fences records which runs of each node have ended, and with them their client connections.
	Fences Fences
	// FeatureLevel is the active feature level. It selects between old and new rules in Apply.
	FeatureLevel uint64
	Outbox       Outbox
	// Local executes a command of another feature in this slot.
	Local Local
	// Members looks up the presences on this slot's streams.
	Members Members
	// Channels looks up the latest message numbers of this slot's chat channels.
	Channels Channels
	// Parties is notified when sessions join or leave this slot's party streams.
	Parties Parties
	// Hosted is notified when sessions join or leave this slot's hosted matches.
	Hosted HostedMatches
	// Tickets is notified when sessions or parties change. It may be nil.
	Tickets Tickets
	// Addresses locates the connections of sessions and party members.
	Addresses Addresses
	// Users gives access to this slot's accounts. It is nil at feature levels without accounts.
	Users Users
	// Sessions gives access to the sessions of this slot's users.
	Sessions Sessions
	// Effects collects pushes. It is nil on a follower and during replay, when none are sent. A
	// command must change the state in the same way whether or not Effects is nil.
	Effects *Effects
	// Swap stores unused parts of the state on disk. It may be nil.
	Swap swap.Disk
	// Scratch is a reusable buffer for outbox message bodies. Assign it back after growing it.
	Scratch []byte
}

// Outbox queues commands for other slots, which execute them in order and exactly once. Queued
// commands are part of the state, including snapshots, until the destination has committed them.
type Outbox interface {
	// Send queues a command for any slot, including this one, and copies body. The reply or error
	// is discarded, so a receiver must report failure with a message of its own.
	Send(to Slot, kind Kind, body []byte)
}

// Local is like an Outbox for the current slot, but needs no further log entry.
type Local interface {
	// Execute runs a command before it returns, ahead of any that wait in the outbox.
	Execute(t *Turn, kind Kind, body []byte)
}

// Members looks up the presences on a stream.
type Members interface {
	// Present reports whether a session is on the stream.
	Present(key []byte, session SessionID) bool
	// Nodes appends the nodes that have members on the stream to out, in ascending order.
	Nodes(key []byte, out []uint32) []uint32
}

// Users gives other features access to the accounts in a slot.
type Users interface {
	// Enter looks up the account for a login and returns its user id and names.
	//
	// If byIdentity is false, id is the user id from a token. If it is true, id was derived from a
	// credential, and Enter returns the user that the credential is linked to. That user id may
	// differ from id, and is zero if the credential has no account.
	Enter(id ID, byIdentity bool) (user ID, called Names, err error)
	// Accepts reports whether a credential of the user is still valid.
	Accepts(user ID, g Grant) bool
	// Names returns the username and display name of a user in this slot.
	Names(user ID) Names
	// Shadowed reports whether a user in this slot is shadow-banned.
	Shadowed(user ID) bool
	// MutedUntil returns when the mute of a user in this slot ends, in Unix microseconds, or 0.
	MutedUntil(user ID) int64
	// Seen records that a user in this slot has played today.
	Seen(t *Turn, user ID)
	// EndLogins revokes all of a user's logins made before the given logical time. The caller must
	// call Turn.AccountChanged.
	EndLogins(user ID, before int64)
}

// Ending is the reason for ending all of a user's sessions.
type Ending uint8

// The values of Ending.
const (
	LoggedOut         Ending = iota // the user logged out, or the account was deleted
	LoggedInElsewhere               // a new login replaced the others
	Banned
)

// Sessions gives other features access to the sessions in a slot.
type Sessions interface {
	// Attached reports whether the user has a session that a connection may be using.
	Attached(user ID) bool
	// EndAll ends all of the user's sessions and sends the reason to their connections.
	EndAll(t *Turn, user ID, why Ending)
	// Renamed sends the user's current names to the gateways and streams of the user's sessions.
	// Gateways also receive the shadow ban flag.
	Renamed(t *Turn, user ID)
}

// Parties is notified of presence changes on party streams.
type Parties interface {
	// Came is called when a session joins a party's stream, or when a member's connection or names
	// change. It returns an error if the session is not allowed in the party.
	Came(t *Turn, key []byte, user ID, at Address, called Names) error
	// Gone is called when a session leaves a party's stream or fails to join it. It reports whether
	// the change affects a party that still exists.
	Gone(t *Turn, key []byte, session SessionID) bool
}

// HostedMatches is notified of presence changes on the streams of hosted matches.
type HostedMatches interface {
	// Seat is called before a session joins a match's stream, and when its connection changes. If
	// it returns false, it has asked the user's slot to take the session off the stream.
	Seat(t *Turn, key []byte, user ID, at Address, isAway bool) bool
	// Unseat is called when a session has left a match's stream, or has failed to join it.
	Unseat(t *Turn, key []byte, session SessionID)
}

// Channels gives other features access to the chat channels in a slot.
type Channels interface {
	// Last returns the sequence numbers of a channel's latest message and of its latest edit or
	// removal. Each is 0 if there is none.
	Last(key []byte) (message, change uint64)
	// MayBeEvicted reports whether the stream may have a channel that exists only in the archive.
	// If so, the result of Last is meaningless.
	MayBeEvicted(key []byte) bool
}

// Origin identifies one incarnation (run) of a node. Every start of a node gets a unique Origin.
type Origin uint64

// incarnationBits is the number of low bits of an Origin that hold the incarnation.
const incarnationBits = 40

// OriginOf combines a node number and an incarnation. The incarnation must be below 1<<40.
func OriginOf(node uint32, incarnation uint64) Origin {
	return Origin(uint64(node)<<incarnationBits | incarnation)
}

// Node returns the number of the node.
func (o Origin) Node() uint32 { return uint32(o >> incarnationBits) }

// Incarnation returns the number that identifies this run of the node.
func (o Origin) Incarnation() uint64 { return uint64(o) & (1<<incarnationBits - 1) }

// Tickets is notified of changes to this slot's sessions and parties, which may hold matchmaker
// tickets.
type Tickets interface {
	// Resumed is called when a session moves to a new connection, which may be NoConn.
	Resumed(t *Turn, user ID, at Address)
	// NamesChanged is called when a session's user gets a new username or display name.
	NamesChanged(t *Turn, user ID, session SessionID, names Names)
	// Ended is called when a session ends.
	Ended(t *Turn, user ID, session SessionID)
	// Regrouped is called when a member joins or leaves a party.
	Regrouped(t *Turn, party ID)
}

// NoConn is the connection number with which Tickets learns that a session is disconnected.
const NoConn = 1<<64 - 1

// Addresses locates the connections of this slot's sessions and party members.
type Addresses interface {
	// OfSession returns a session's current or last address, or false if the session has ended.
	OfSession(user ID, session SessionID) (Address, bool)
	// OfParty returns the addresses of the members of the party with the given stream key.
	OfParty(key []byte) []Address
}
