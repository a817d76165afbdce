// Package leaderboard has all about boards, which rank players by their scores. A game
// fills in its requests and gives them to a client (package netio/client):
//
//	// The studio's server makes the board. To do so again is no error.
//	_, err := studio.CreateBoard(ctx, leaderboard.CreateRequest{
//		Board: "weekly", Schedule: "@weekly", Keep: 4 * 7 * 24 * time.Hour,
//	})
//	if err != nil {
//		log.Fatal(err)
//	}
//
//	// Players submit. The record says what they are called.
//	_, err = player.Submit(ctx, leaderboard.SubmitRequest{Board: "weekly", Score: 4200})
//	if err != nil {
//		log.Fatal(err)
//	}
//
//	// The top ten, then the next ten.
//	top, err := player.Page(ctx, leaderboard.PageRequest{Board: "weekly"})
//	if err != nil {
//		log.Fatal(err)
//	}
//	for _, r := range top.Records {
//		fmt.Println(r.Rank, r.Username, r.Score)
//	}
//	if top.Next != nil {
//		top, err = player.Page(ctx, leaderboard.PageRequest{Board: "weekly", Cursor: top.Next})
//	}
//
// A board keeps one record of each owner: the best score, or what its Operator makes of
// those submitted. Order is score, subscore, then who got there first. Ranks begin at 1.
//
//	CreateRequest  make a board: which way it sorts, when it is reset
//	SubmitRequest  a player's score
//	WriteRequest   a score that counts as in Nakama
//	PageRequest    records from a rank on, or where another page ended
//	AroundRequest  a player's neighbours
//	OwnersRequest  some players' records: friends, say
//	ListRequest    which boards there are
//
// What may be left out of a request says so, and what it stands for then.
//
// # What is ranked
//
// A board has a name, a direction (Sort), an Operator and records, one per
// owner. Order is score, subscore, then who got there first: a submit that changes
// neither score nor subscore keeps the record's stamp, its logical time, and with it
// the rank. Ranks begin at 1. Boards and records may have a text of the game's own.
//
// Records say what their owners were called at the last write, in a ranking.Detail. Those that
// a WriteRequest has written have more there. Among equal scores they rank by their owners,
// behind the others: their stamps in the ranking are made from the owners' ids. A board may have
// records of both kinds; one that was written stays so.
//
// # How a request flows
//
//	client     XRequest.Append        fields of the request
//	edge       Op.Accept              checks them and the caller's rights, names the owner
//	           → body                 the same fields, in shortest form, and who sent it
//	slot       Boards.Apply / .Query  checks the body again, acts, appends the reply
//	client     DecodeXReply
//
// The state of one slot's boards is a copy-on-write map from name to board; the
// records of a period are a ranking.Set, where the data structure is described,
// and their texts a tree beside it.
//
// # Periods
//
// A board with a schedule is reset: the period that runs becomes one that is over,
// and is kept for as long as the board says, under the time of its end. A reset is
// done by Tick, or by the first write whose logical time is not before the end; so
// what counts for which period depends on logical times alone. A period that is
// over never changes, and is dropped as a whole. One without records is not kept.
//
// # Cursors
//
// A cursor is a place in the order, of the record at the end of a page, and the
// end of its period. A page that goes on from there misses and repeats nothing
// but records that moved across the place meanwhile; ranks may have shifted. From feature
// level 2 on it has a hash of the board's name, too, and other boards refuse it.
//
// # Stripes
//
// The owners of a board that is made with stripes are spread over as many slots,
// by a hash. The slot of the name has the first stripe and all settings; the
// others are boards there under keys that no client can name, made and dropped by
// outbox messages. An edge cannot tell from a name whether its board has stripes, and
// asking first would be at the cost of all others. So requests go to the root:
//
//	reads   it answers with grid.ErrPartial and what the board is; the edge asks all
//	        stripes and merges (scatter.Gather)
//	writes  it answers with a grid.Redirect; the edge writes to the owner's stripe,
//	        and remembers what the board is (routes) for Prepare
//
// What an edge remembers may be wrong: a slot without that stripe redirects the write
// to the root. A deleted board's name is taken until all its stripes are gone, so that
// such a write cannot end in another board of that name.
//
// A rank is a sum of counts, and a page at a rank is found by counting before
// records from about there (gather.seek). Each stripe is read at the moment when it is
// asked, so reads are exact while nothing is written, and else as good as that.
//
// # Shades
//
// Records of shadow-banned players lie on a board beside the one that others read, its shade
// (shade.go). Who has one there finds it where it would be: a query says who reads (seen.go).
//
// # Tournaments
//
// A board that is made with Rules is a tournament, and its periods are rounds (round.go). It is
// read as any board is. Its records are changed by operations of their own, which Apply holds to
// the rules (entrant.go); those of other boards are refused. Package tournament lists them.
//
// # Invariants
//
//	I1  Apply and Tick depend on nothing but the state, the logical time and the body: the
//	    same commands give the same replies and the same bytes from Encode,
//	    whatever clones, snapshots and restores lay between them.
//	I2  A command that fails has changed nothing.
//	I3  A clone never changes. A board is written only if it has the generation of its
//	    Boards; else it is copied.
//	I4  No score or subscore is math.MinInt64, so all can be negated.
//	I5  What Encode writes names no ordinal and no place in memory, and lists
//	    boards by name and records by rank, so equal states give equal bytes.
//	I6  Only names of stripes and shades have the byte 0, and no client's request has one.
//	I7  No record is in a stripe that is not its owner's.
//	I8  What a query returns says nothing of records on shades, but of the reader's own.
//	I9  A round of a tournament takes scores only while it is open, has at most MaxSize records,
//	    and leaves one job when it closes and one when it is reset.
//
// # Ownership and failure
//
// A Boards belongs to its slot, whose lock lets one Apply, Tick or Clone run, or
// any number of queries. A clone belongs to whoever took it. What Ops returns may
// be used by any number of goroutines. Every refusal is a *fault.Error with a
// sentence for the game's developer. Bodies and snapshots may come from a file or
// a peer, and are checked like a client's messages: they cannot make anything
// here panic, or allocate beyond their own size's proportion. All limits are in
// settings.go.
//
// A slot's memory is about 48 bytes a record, 8 more with subscores, and 56 and the names more
// with a detail.
// A board keeps the memory of the most records it had in a period until that is over,
// it is deleted or the slot restored.
package leaderboard
