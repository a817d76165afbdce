// Package authoritative implements server-authoritative matches. Players send their input to the
// server, and a Handler advances the game once per tick.
//
//	Create   starts a match (backend only)
//	Play     finds or creates a match through its lobby, and reserves seats (play.go, offer.go)
//	Join     asks the handler to accept a player, and adds the session to the match's stream
//	Watch    adds a spectator to the stream, without telling the handler (watch.go)
//	Signal   passes a string to the handler and returns its answer
//	Get      returns the match's directory entry
//
// Data sent with match.Send goes only to the handler. See docs/howto/authoritative.md for a guide,
// and docs/internals/decisions/0023-authoritative.md for the design.
//
// # Where a match runs
//
// A match runs in memory on the node that leads the slot of its stream, in a goroutine of that
// node's Host (loop.go). Requests and data travel directly between nodes and bypass the Raft log
// (sender.go, send.go). The slot stores a record of the match (state.go) with its host, its
// directory entry and its latest checkpoint, if any (parts.go).
//
// # The parts of a loop
//
// Package roster holds the sessions and seats. Each part below owns its state, and has a file.
//
//	joins       decides on requests to join
//	attendance  compares the roster with the stream, and reports joins, leaves and absences
//	offer       tells the lobby which seats are free
//	vacancy     ends a match that stays empty
//	ticker      schedules the ticks, and skips them while nothing happens
//	calls       answers each call once
//	signals     answers each signal of a step once
//	sharing     sends the shared state
//	output      holds messages back until a durable match is saved
//	keeper      stores checkpoints
//	steps       applies a callback's writes once
//	tasks       passes work to the job queue, with the state that asks for it
//	settler     runs the callback after the end
//	code        knows the handler's version, and takes deploys
//	lease       pauses the match without a lease, and hands it over
//
// # Leader changes
//
// The loop pauses as soon as its node's lease expires. The next leader finds the record
// (takeover.go), claims it, and requests the current state from the previous host. If that host
// does not respond, the match resumes from its checkpoint, or ends if it has none (resume.go).
// Queued inputs and held messages move with the state (handover.go). Later inputs go back to their
// players' nodes, and from there to the next host (detour.go).
//
// shutdown.go has the steps of a node's stop. A match whose handler is Pinned cannot move. Planned
// moves of its slot wait for it.
//
// # Invariants
//
//	I1  A tick starts only while the node holds the leader lease, and its shard has the slot.
//	I2  Only the host that made the latest claim can change or delete a record.
//	I3  A handler is called from one goroutine. It receives a session's data only between that
//	    session's Join and Leave, in order and at most once.
//	I4  A slow or blocked handler never blocks another match.
//	I5  No other session joins between the JoinAttempt that admits a session and its Join.
//	I6  After two failed checkpoints in a row, the stored checkpoint ends the match.
//	I7  A match has no more seated users than its Rules allow.
//	I8  A saved match names its code, and resumes with the tick rate that it started with.
//	I9  A call reaches the handler at most once, and after the earlier calls of its client.
//	I10 A durable match sends nothing that a stored checkpoint does not imply.
//	I11 A step writes only after the checkpoint has the step, and the history up to that write.
//	I12 Ended runs only after the end is stored. The record remains until Ended has succeeded, or
//	    an operator has discarded it.
//	I13 An ended match never resumes. The slot refuses to create it again for as long as it keeps
//	    the first request's id, which is longer than any request is retried.
//	I14 A seat is held in the match's running time, so downtime never counts against it.
//	I15 A spectator has no seat, and gets only what is for everyone.
//	I16 A match with checkpoints confirms a reserved seat only once a checkpoint has it.
//	I17 A task is queued once, and in the same command as a state that has asked for it.
//	I18 A step's signal reaches the handler once, and no step waits for it without limit.
//
// # Concurrency, failure and limits
//
// The slot's lock guards Matches. Records are immutable, so an update replaces the record. A Host
// is safe for concurrent use. A handler error ends the match. Player data is lost when a connection
// breaks, when its host fails, after detourMax without a host, and when the input queue is full.
// See limits.go.
package authoritative
