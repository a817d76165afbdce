// Package leaderboard implements leaderboards ("boards"), which rank players by score. A game
// passes this package's requests to a client from netio/client:
//
//	// The backend creates the board. Repeating this is harmless.
//	_, err := backend.CreateBoard(ctx, leaderboard.CreateRequest{
//		Board: "weekly", Schedule: "@weekly",
//	})
//	if err != nil {
//		log.Fatal(err)
//	}
//
//	// A player submits a score. The record includes the username.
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
// The main requests are:
//
//	CreateRequest  creates a board with a sort order and a reset schedule
//	SubmitRequest  submits a score
//	WriteRequest   submits a score with Nakama's semantics
//	PageRequest    reads records from a rank or a cursor
//	AroundRequest  reads the records around a player
//	OwnersRequest  reads the records of given players, such as friends
//	ListRequest    lists the boards
//
// # Ranking
//
// A board has one record per owner. Its Operator combines submitted scores, and by default keeps
// the best. Records are ordered by score, then subscore, then the logical time at which the score
// was reached (the stamp). A submit that changes neither score nor subscore keeps the stamp, and so
// the rank. Ranks start at 1. Boards and records can have game-defined metadata.
//
// A record's ranking.Detail stores the owner's names as of the last write or Rename. A WriteRequest
// also stores times and a write count there. With Nakama's semantics, its records break ties by
// owner id, using a synthetic stamp that sorts after all real ones. SubmitRecord and SubmitAttempt
// take the same request, but use real stamps. A board may mix both kinds of record: the last write
// that changed a record decides how it breaks ties.
//
// # Request flow
//
//	client     XRequest.Append        encodes the request
//	edge       Op.Accept              validates it, checks permissions, fills in the owner
//	           → body                 the same fields in shortest form, plus the sender
//	slot       Boards.Apply / .Query  validates again, executes, appends the reply
//	client     DecodeXReply
//
// A slot's state is a copy-on-write map from name to board. Each period stores its records in a
// ranking.Set, and their metadata in a separate tree. Small boards move to disk while they are idle
// (swap.go).
//
// # Periods
//
// A board with a schedule is reset periodically. A finished period is identified by its end time,
// and retained for the board's Keep duration unless it is empty. It accepts no more scores, and
// expires as a whole. The reset is performed by Tick or by the first write at or after the end, so
// only logical time determines the period of a score. Moderators can still change or remove the
// records of a finished period (correct.go). Keep can change later (keep.go), and a large
// board's finished periods are sealed: they leave memory for immutable files (sealed.go). One
// whose file is damaged becomes a gap until it is repaired (gap.go). A period does not expire
// before its callbacks have succeeded (hold.go).
//
// # Cursors
//
// A cursor holds the period and the sort key of the record at the edge of a page. Pagination skips
// or repeats only records that move across that position, although ranks may shift. From feature
// level 2, a cursor also has a hash of the board's name, so other boards reject it.
//
// # Stripes
//
// A striped board partitions its owners over several slots by hash. The first stripe, called the
// root, is in the slot of the board's name and has all settings. The others are stored as boards
// under keys that clients cannot use, and are created and dropped by outbox messages. A name does
// not reveal whether a board is striped, and checking first would slow down all other boards, so
// requests go to the root:
//
//	reads   the root returns grid.ErrPartial with the board's layout; the edge queries all
//	        stripes and merges the results (scatter.Gather)
//	writes  the root returns a grid.Redirect; the edge writes to the owner's stripe and
//	        caches the layout (routes)
//
// The cache may be stale. A slot that does not have the stripe redirects the write to the root. A
// deleted board's name stays reserved until all its stripes are dropped, so that a stale write is
// not mistaken for a write to a new board of that name.
//
// A rank is the sum of per-stripe counts, and the record at a rank is found by search
// (gather.seek). The stripes are read at different moments, so results are exact only when there
// are no concurrent writes.
//
// Each stripe resets by its own slot's time. A callback therefore starts only after all stripes
// have confirmed that they have closed its period (closing.go).
//
// # Shadow bans
//
// Records of shadow-banned players are stored on a separate shadow board (shadow.go). Such a
// player's queries identify the reader, and show that player's own record at its proper rank
// (view.go).
//
// # Tournaments
//
// A board created with Rules is a tournament, and its periods are called rounds (round.go). It is
// read like any board, but accepts only the tournament write operations, which enforce the rules
// (tournament.go). Entrants without a score rank last (entrants.go). Package tournament lists
// tournaments.
//
// # Imported boards
//
// An import from Nakama writes records into any period, without jobs or events (import.go). Such a
// period is pinned: it does not expire. Its end need not match the schedule, and may even be in the
// future. A future period is stored with the past ones, and becomes current if a reset reaches it.
//
// # Invariants
//
//	I1  Apply and Tick depend only on the state, the logical time and the body. The same
//	    commands produce the same replies and the same bytes from Encode, regardless of
//	    clones, snapshots and restores. With a gap, that holds again after its repair.
//	I2  A command that fails has changed nothing. A correction of a gap fails, but is deferred.
//	I3  A clone never changes. A board from an older generation is copied before it is written.
//	I4  No score or subscore is math.MinInt64, so all can be negated.
//	I5  Snapshots contain no ordinals or addresses, and list boards by name and records by
//	    rank, so equal states produce equal bytes.
//	I6  Only keys of stripes and shadow boards contain a zero byte. Clients cannot use them.
//	I7  Every record is in its owner's stripe.
//	I8  A query reveals nothing from a shadow board except the reader's own record.
//	I9  A tournament round accepts scores only while open, has at most MaxSize records, and
//	    queues one job when it closes and one when it is reset.
//	I10 A shadow board has the same holds as its public board.
//
// # Concurrency, failure and limits
//
// The slot's lock guards Boards. It admits one Apply, Tick or Clone, or any number of queries. A
// clone is owned by its caller. The operations from Ops are safe for concurrent use. Requests are
// rejected with a *fault.Error written for the game's developer. Bodies and snapshots may come from
// files or peers, so they are validated like client input. They cannot cause a panic, or
// allocations out of proportion to their size. The limits are in settings.go.
//
// A record uses about 48 bytes. Subscores add 8, and a detail adds 56 plus the names. A period
// holds on to the memory for its peak size until it is dropped, the board is deleted or the slot is
// restored.
package leaderboard
