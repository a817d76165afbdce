// Package presence tracks which sessions are on which streams. A game uses package netio/client to
// join a stream with a status that others can see, and to list its members:
//
//	lobby, err := player.Track(ctx, "lobby", "Ada, looking for a match")
//	if err != nil {
//		log.Fatal(err)
//	}
//	page, err := lobby.Presences(ctx, 0, 100)
//	if err != nil {
//		log.Fatal(err)
//	}
//	for _, m := range page.Members {
//		fmt.Println(m.User, m.Status)
//	}
//
// A chat room is also a stream (Client.Join). Stream.Next reports joins and leaves as a
// ChangedEvent. Client.Online reports which of a list of users are online.
//
// A presence is one session on one stream, with a status and the user's names. A stream exists as
// long as it has presences.
//
// # Joining and leaving
//
//	user's slot     grid/session          decides membership and sends outbox messages
//	stream's slot   Streams.Apply         applies EnterRequest and LeaveRequest, and pushes:
//	  → the session     KindEntered       a confirmation with the member count
//	  → all members     KindChange        one join, leave or status update
//	  → their gateways  KindNodes         the nodes with members, if there are several
//	gateway         Events                batches changes briefly, and pushes:
//	  → each client     KindChanged       one event per batch
//	client          DecodeEnteredEvent, DecodeChangedEvent
//
// Presences never expire; only the user's slot ends them. If the stream or its slot is full, the
// user's slot receives a DroppedRequest. A new member receives only the member count and can page
// through the list (ListRequest), so filling a room of n costs O(n).
//
// A hidden presence receives the stream's pushes and may send to it, but appears in no list, count
// or event. Client.Follow makes the session a hidden presence on a user's status stream. Nakama's
// clients follow without a presence; see package follow. Scripts see hidden presences through
// ListHidden.
//
// # Data structures
//
// A slot's presences are the rows of one packed.Table, sorted by stream and session, so there is no
// heap object per presence or stream. member.go has the format.
//
// A second table counts the members of each stream that has several, in total and per gateway, so
// that pushes go only to nodes with members. Most streams are one user's status, and need no such
// row. The counts are derived, and Decode rebuilds them.
//
// # Invariants
//
//	I1  Apply is deterministic: the same commands give the same outbox messages and Encode
//	    output, regardless of clones, snapshots and restores.
//	I2  A command that fails has changed nothing.
//	I3  A clone never changes.
//	I4  No stream is empty. Its presences are sorted by session. A session appears once
//	    and belongs to one user.
//	I5  A stream has counts exactly if it has several presences. No gateway's count is zero.
//	I6  Encode lists streams by key and presences by session, hidden ones last, so equal
//	    states give equal bytes whatever their layout in memory.
//
// # Concurrency, failure and limits
//
// The slot's lock guards a Streams. It admits one Apply or Clone, or any number of queries and
// Present calls. A clone belongs to its caller, and an Events to the gateway goroutine that fills
// it. Every rejection is a *fault.Error with a message for the game developer. Bodies and snapshots
// are validated like client input, so they cannot cause a panic or a disproportionate allocation.
// The limits are in limits.go.
//
// A presence uses about 50 bytes, plus 1.25 times its stream key, names and status. About 25
// presences share one heap object.
package presence
