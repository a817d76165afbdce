// Package party implements parties, which are groups of players who stay together between matches.
// The creator becomes the leader. Others join directly, or need the leader's approval if the party
// is closed:
//
//	team, err := player.CreateParty(ctx, party.Settings{Open: true, Size: 4})
//	if err != nil {
//		log.Fatal(err)
//	}
//	if _, err := friend.JoinParty(ctx, team.ID()); err != nil {
//		log.Fatal(err)
//	}
//
// See docs/howto/matches.md for a guide.
//
// # Members
//
// A party's members are sessions, kept in join order. The party is stored in the slot of its stream
// (grid.StreamParty), and only members are on that stream. It ends when its last member leaves.
// Joining takes three steps:
//
//	party's slot   Parties.Apply   adds the member and sends the user's slot an outbox message
//	user's slot    grid/session    adds the session to the stream, or reports that it cannot
//	party's slot   grid/presence   calls Parties.Came, which pushes the party to the session
//
// Leaving or being removed ends a membership immediately, and the user's slot then removes the
// session from the stream. A session that ends leaves its streams, which calls Parties.Gone.
// Sessions with a pending join request are not on the stream, so the party polls their users' slots
// instead (joinrequests.go).
//
// A party reports its settings to package directory, which serves party listings.
//
// # Invariants
//
//	I1  A party has at least one member, and the leader is a member. When the leader leaves,
//	    the longest-standing member who is present becomes leader. See also away.go.
//	I2  A member is on the stream, or a message is in flight that adds it or reports failure.
//	I3  A session appears at most once among a party's members and join requests.
//
// # Concurrency, failure and limits
//
// The slot's lock guards Parties. A stored party is immutable, so an update replaces it. Pushes can
// be lost when a shard's leader or a connection fails; Get returns the current state.
//
// A session can be in at most session.PartiesMax parties. See also limits.go.
package party
