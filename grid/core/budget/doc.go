// Package budget limits the concurrent calls to one dependency, such as a script function, a host,
// a shard or the database. Each dependency has its own Budget, so a slow one holds up only its own
// callers.
//
// A call starts at once if the budget has a free place. Otherwise the budget estimates the wait
// from the duration of recent calls, and either queues the call or refuses it immediately:
//
//   - A burst may wait for up to Options.Wait.
//   - Once a call has been refused, the dependency is overloaded and a long queue would only add
//     latency. The permitted wait is then much shorter, until a second passes without a refusal.
//   - A call that would finish after its context's deadline is not queued.
//   - If all calls are overdue by Options.Stall, the dependency hangs, and nothing is queued.
//
// A budget can have fewer places than Options.Running: while more calls only make its dependency
// slower (limit.go), or if its calls need more CPU time than there is (cpu.go).
//
// # Fairness
//
// The context names the owner of a call, a player or an address (see For). Owners take turns in the
// queue, and the wait is estimated per owner, so the owner who sends the most is refused first. If
// a few owners hold all places, others may use a reserve of an eighth more.
//
// # Invariants
//
// On a node with many cores, a large budget is divided into stripes, which take the calls in turn.
// The invariants hold for each stripe.
//
//	I1  At most Running + Running/8 calls run, and at most WaitingMax wait. Owed calls of
//	    requests that were admitted before the queue filled up wait in addition.
//	I2  No call waits while a place is free.
//	I3  A budget keeps state only for owners that have a running or waiting call.
//
// Budget and Set are safe for concurrent use. A call that does not wait needs no timer or channel.
package budget
