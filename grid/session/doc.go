// Package session tracks logged-in clients. Package netio/client manages its own session
// automatically, so games need only ListRequest and EndRequest. A backend can list and end a
// player's sessions:
//
//	list, err := backend.Sessions(ctx, session.ListRequest{User: cheater})
//	if err != nil {
//		log.Fatal(err)
//	}
//	for _, s := range list.Sessions {
//		_, err := backend.EndSession(ctx, session.EndRequest{User: cheater, Session: s.ID})
//		if err != nil {
//			log.Fatal(err)
//		}
//	}
//
// # What a session is
//
// A session is an id and a set of streams that survive a lost connection. It is either bound to one
// connection on one gateway, or detached until its grace period ends. The user's slot is the only
// authority on a session, and notifies the streams' slots with the outbox messages of package
// presence. It also stores the user's status stream, which changes within the session's command.
//
//	gateway         OpenRequest, ResumeRequest, ConfirmRequest, DetachRequest
//	client          TrackRequest, UntrackRequest, EndRequest, ListRequest: see Ops
//	anyone          OnlineRequest, which queries the slots of many users
//	user's slot     Sessions.Apply / .Query
//	  → streams     presence.EnterRequest, presence.LeaveRequest, in order per slot
//	  ← streams     presence.DroppedRequest: a stream rejected the session
//	  → gateway     KindEnded: close the connection; KindNamed: the user was renamed
//	  → client      KindRefused: the session is not on that stream
//
// # Resuming
//
// The gateway generates a session's secret, and the state stores its truncated hash (Secret). Each
// resume rotates the secret. The welcome message with the new one may be lost, so the old one stays
// valid until the client's first frame, when the gateway confirms. Resuming takes the session over,
// and its previous connection receives KindEnded. A move is a resume without these effects
// (move.go).
//
// A connection's commands identify that connection and are ignored unless the session is still
// bound to it. All are safe to retry: opening from the same connection, or resuming with the same
// next secret, gives the same result. For this to work, a gateway never reuses connection numbers,
// uses one secret for a resume and its fallback open, and detaches again if either completes after
// the connection has closed.
//
// # Matches and parties
//
// A user's slot also remembers seats that were lost with a session (seats.go) and pending requests
// to join parties (partyrequests.go). release.go gives up a player's connections to a gateway that
// has exited. away.go reports lost connections to matches, parties and the matchmaker,
// endings.go remembers why a session was removed, and departure.go tells a match why one has ended.
//
// # Names
//
// Package account stores a user's names in the same slot (grid.Users). Gateways receive them when a
// session opens or resumes, and streams when it enters. A rename notifies both, and the state
// tracks which gateways have not acknowledged it; see rename.go.
//
// # Refresh tokens
//
// Opening a session consumes a refresh token, and the welcome carries the next one. Since the
// welcome may be lost, the token remains usable while that session lives, until the client proves
// receipt: by its first frame, by resuming with the new secret, or by using a token issued in the
// session. Reusing the token ends the unconfirmed session. Resuming requires a valid token but does
// not consume it.
//
// # Single login
//
// With OpenRequest.Single, opening a session ends the user's other sessions and revokes their
// logins (grid.Users). single.go lists the exceptions. An HTTP login ends sessions through
// grid.Sessions. Either kind of login does so in one command, so it cannot end a session that opens
// later. OpenRequest.Only limits a player to one session, match or party in a similar way.
//
// # Invariants
//
//	I1  Apply, Tick and Sweep are deterministic: the same commands give the same replies,
//	    outbox messages and Encode output, regardless of clones, snapshots and restores.
//	I2  A command that fails has changed nothing and sent nothing.
//	I3  A clone never changes.
//	I4  A session is on a stream exactly if the last message for the pair is an
//	    EnterRequest. That request carries the session's latest origin.
//	I5  The waiting index holds exactly the detached sessions. Each user with used tokens has
//	    one entry in the expiry index. Only attached sessions await a rename acknowledgement.
//	    The counts per gateway cover exactly the attached sessions.
//	I6  At most one session opened by a refresh token is alive. Once that is confirmed or
//	    has ended, the token opens no more, because its id is kept until it expires.
//
// # Concurrency, failure and limits
//
// The slot's lock guards a Sessions. It admits one Apply, Tick, Sweep or Clone, or any number of
// queries. A clone belongs to its caller. Every rejection is a *fault.Error with a message for the
// game developer. Bodies and snapshots are validated like client input, so they cannot cause a
// panic or a disproportionate allocation. Nothing depends on the delivery of pushes. The limits are
// in limits.go.
//
// Sessions are the rows of a packed.Table (see entry.go), so about 25 share one heap object. A
// resumable session on one stream uses about 120 bytes, plus 60 while detached. A used token takes
// about 70, plus 50 for a user's first. Tokens and deadlines are in B-trees whose items have no
// pointers.
package session
