// Package matchmaker groups players into matches. A player adds a ticket, with properties that
// describe the player and a query that other players must satisfy, and then waits:
//
//	_, err = player.AddTicket(ctx, matchmaker.Ticket{Min: 2, Max: 4,
//		Properties: `{"mode":"duel","skill":1200}`,
//		Query:      "+properties.mode:duel +properties.skill:>=1100 +properties.skill:<=1300"})
//	if err != nil {
//		log.Fatal(err)
//	}
//	found, err := player.Matched(ctx)
//	if err != nil {
//		log.Fatal(err)
//	}
//	fmt.Println(found.Match)
//
// See docs/howto/matchmaker.md for a guide, and docs/internals/decisions/0025-matchmaker.md for the
// design.
//
// # How a match is made
//
//  1. The pool, which is replicated state in the slot Home, stores the tickets. It asks the
//     slots of their users and parties to report changes.
//  2. The Matcher on the slot's leader copies the tickets into an index. It searches for
//     partners for one ticket at a time, called the seed, and proposes groups to the pool.
//  3. The pool accepts a group if all its tickets are still waiting, and removes the players'
//     other tickets.
//  4. The Matcher calls Hooks.Matched, if it is set, to choose the match id. Until then the
//     match is unnamed. If the hook fails, the tickets return to the pool; see requeue.go.
//  5. The pool pushes the match to each player, and repeats the push until the player confirms
//     it.
//
// # Invariants
//
//	I1  A ticket is in at most one match, even if proposals conflict or arrive late.
//	I2  All of a user's tickets belong to one session. A matched player has no tickets, and
//	    cannot add any before confirming the match.
//	I3  A ticket is removed when the session of any of its players ends. A party's ticket is
//	    also removed when the party's members change. It is paused while a player is disconnected.
//	I4  In a proposed group, every ticket accepts the group's size, and its query matches all
//	    the other tickets. With Options.OneSided, only the seed's query must. Hooks.Override is
//	    exempt from this rule.
//
// # Concurrency, failure and limits
//
// The slot's lock guards the pool, and data shared with a clone is never modified. Only the
// Matcher's goroutine uses the index. The index is not replicated, so a new leader rebuilds it. See
// limits.go.
package matchmaker
