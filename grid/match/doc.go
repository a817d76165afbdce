// Package match implements relayed matches, in which players exchange data that is not stored.
//
// A match is just a stream (grid.StreamMatch) named by the match id. Its players are the sessions
// on the stream, and it exists while it has any. A player sends data to all other players or to a
// list of sessions. The data travels directly between gateways, bypassing slots and the Raft log,
// and each gateway delivers it only to its recipients (grid.Audience). Party members
// (grid.StreamParty) exchange data in the same way.
//
// Package presence reports match sizes to package directory, which serves match listings.
//
// # Invariants
//
//	I1  Messages from one session to another arrive in order, at most once. They can be lost if
//	    a connection breaks, or if a match receives more than can be delivered to its players.
//	I2  Only addressed sessions on the stream receive a message. The sender receives its own
//	    message only if it lists itself.
//
// The package has no state. A message is limited by grid.DataBytesBound, and to grid.AudienceMax
// listed sessions.
package match
