// Package defined has the rules of a match that a game defines with defineMatch: when its
// callbacks and timers run. docs/howto/realtime.md describes them for games. The seats and their
// deadlines are in the match's roster, which this package only reads.
//
// A language's binding implements Game, and turns the calls of an ordinary match handler into calls
// of a Match. Scripts share the binding in grid/script/nk, and Go modules have one in golang.
// The tests are in cmd/internal/languages, which runs them on all three languages.
//
// # Invariants
//
//	I1  A user has at most one seat, which belongs to the user's newest session.
//	I2  Game.Join runs once for a seat. Game.Leave runs once too, unless Join has failed or the
//	    match has ended.
//	I3  In between, Game.Away and Game.Back alternate, starting with Away.
//	I4  Messages come only from the session that has the seat, and not after a kick.
//	I5  Timers run in the order of their times, and then of their creation.
//	I6  No callback of the game runs after the end, except for the one that Conclude prepares.
//	I7  Each call gets one outcome.
//	I8  In a durable match, a Failure before any write leaves no state, timer, task or message.
//
// # Concurrency and failure
//
// A Match belongs to the goroutine of its match. The game may call its methods from any callback. A
// callback that fails for one player returns a Failure. Any other failure is a panic that passes
// through the Match and ends the match. A JavaScript promise fails only after its callback has
// returned, so that binding calls Fail or FailJoin itself, and logs any other rejection.
package defined
