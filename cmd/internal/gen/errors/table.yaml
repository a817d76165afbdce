# All error codes and connection close reasons. From this file `make generate` produces the
# constants and tables in grid/fault and netio/wire, docs/reference/errors.md,
# docs/reference/errors.json, and the error tables in docs/protocol.md.
#
# Numbers are never reused. A test checks them against numbers.txt.
#
# Fields of a code:
#   number, name  the gRPC code, which is also used on the wire
#   go            the constant in package fault
#   http          the HTTP response status
#   retry         never  a retry returns the same error
#                 later  the request had no effect; retry after the error's retry ms, or, if that
#                        is 0, after removing the cause
#                 same   the request may have taken effect; retry, with the same id for a write
#   sent          whether this version of the server returns the code
#   means         the general meaning, in one sentence
#   when          the causes in this version
#   do            advice for game developers
#   operator      advice for operators, or "nothing"
#   goodbye       the close reason that follows when hello fails with this code
#   hello         when hello fails with this code; omitted if it never does
#
# Fields of a reason:
#   number        1000 to 1999 if the client should reconnect, 2000 to 2999 if it should not
#   name, go      the name, and the constant in package wire
#   code          the error code that the SDK reports for this reason
#   text          the goodbye message: the cause and the remedy. The golden frames in
#                 netio/wire/testdata contain the messages for 1000 and 2006
#   help          advice for game developers
#   operator      advice for operators, or "nothing"

codes:
  - number: 0
    name: OK
    go: OK
    http: 200
    retry: never
    sent: false
    means: the request succeeded
    do: nothing
    operator: nothing
    goodbye: 1001

  - number: 1
    name: CANCELLED
    go: Cancelled
    http: 499
    retry: same
    sent: false
    means: the caller cancelled the request before it was answered
    when: the SDK reports it when the call's context was cancelled or the client was closed
    do: >-
      No action is needed if the game cancelled on purpose. A write may still have been applied; the
      error reports whether the outcome is unknown.
    operator: nothing
    goodbye: 1001

  - number: 2
    name: UNKNOWN
    go: Unknown
    http: 500
    retry: same
    sent: false
    means: an error without further information
    when: reserved for errors from other services
    do: Retry with the same request id, and report the error if it persists.
    operator: check the node's log
    goodbye: 1001

  - number: 3
    name: INVALID_ARGUMENT
    go: InvalidArgument
    http: 400
    retry: never
    sent: true
    means: the request is invalid regardless of the server's state
    when: >-
      a field has the wrong type or exceeds a limit; the request number was already used for a
      different request
    do: >-
      Fix the request. The message names the field and its valid values.
      In a released game, this error suggests that the client is older or newer than the
      server.
    operator: check whether it started with a new release of the game or after a limit was lowered
    goodbye: 2004
    hello: a field has the wrong type or exceeds a limit

  - number: 4
    name: DEADLINE_EXCEEDED
    go: DeadlineExceeded
    http: 504
    retry: same
    sent: false
    means: the request timed out
    when: >-
      the SDK reports it when the call's context expired, or after retrying a write for 5 minutes
    do: >-
      Tell the player about the delay and continue. The outcome of a write may be unknown, so read
      the state before you send another.
    operator: >-
      check that the node is reachable and its shards have leaders, and check its disk latency
    goodbye: 1001

  - number: 5
    name: NOT_FOUND
    go: NotFound
    http: 404
    retry: never
    sent: true
    means: the requested object does not exist
    when: the board or message does not exist, or the owner has no record
    do: >-
      Create the object first (the backend creates boards with board.create), or show the player an
      empty result.
    operator: >-
      check that the boards were created on this cluster and that it uses the right data directory
    goodbye: 1001

  - number: 6
    name: ALREADY_EXISTS
    go: AlreadyExists
    http: 409
    retry: never
    sent: true
    means: the object already exists and conflicts with the request
    when: the board exists with different settings
    do: >-
      Use the existing board (board.info returns its settings), choose another name, or delete it
      first.
    operator: nothing
    goodbye: 1001

  - number: 7
    name: PERMISSION_DENIED
    go: PermissionDenied
    http: 403
    retry: never
    sent: true
    means: the caller is authenticated but not allowed to do this
    when: the operation is restricted to the backend or to the owner
    do: >-
      Send the request from your backend, which connects with the server key. Never put that key
      into a game client.
    operator: many of these errors from one user suggest that the user is probing the server
    goodbye: 2002

  - number: 8
    name: RESOURCE_EXHAUSTED
    go: ResourceExhausted
    http: 429
    retry: later
    sent: true
    means: a limit was reached, and the request had no effect
    when: a server limit was reached; retry ms is above 0 if waiting will help
    do: >-
      If retry ms is above 0, wait that long and retry. If it is 0, free some capacity first, for
      example by leaving a stream, waiting for pending replies or using another board. The message
      names the limit.
    operator: >-
      check the configuration key that the message names, and whether memory, disk or a shard's log
      is at its limit. Raise a limit only if the resource that it protects has spare capacity
    goodbye: 1001
    hello: the user already has 64 connected sessions, or the server is full

  - number: 9
    name: FAILED_PRECONDITION
    go: FailedPrecondition
    http: 400
    retry: never
    sent: true
    means: the request is valid, but not allowed in the current state
    when: >-
      hello was sent twice, offers no supported version, or reconnects a player who has since logged
      in elsewhere; the session is not on the stream, or has moved to another connection; the
      message was removed, or is too old for a player to edit; a storage object's version does not
      match; the request needs record tables and the server has none
    do: >-
      Meet the condition that the message names (for example, track the stream and wait for the join
      to complete), then send the request again with a new number.
    operator: no action is needed unless it started with a new release of the game
    goodbye: 2006
    hello: >-
      the client is reconnecting, but the player has since logged in elsewhere (`single_session`);
      or the server supports none of the offered versions (the goodbye is then 2003)

  - number: 10
    name: ABORTED
    go: Aborted
    http: 409
    retry: never
    sent: true
    means: the request number is stale and can no longer be used
    when: the request id was already answered or abandoned
    do: >-
      The server no longer knows whether the write was applied, so read the state before you send
      another. The cause is a very late retry, or two clients that use the same nonce. If the error
      has a reason, something else has expired, such as the session; do what its message says.
    operator: nothing
    goodbye: 1000
    hello: the cluster has declared this node dead

  - number: 11
    name: OUT_OF_RANGE
    go: OutOfRange
    http: 400
    retry: never
    sent: true
    means: a number is outside the currently valid range
    when: a request number is outside its window; a score is −2⁶³; a sum of scores overflows
    do: >-
      Keep scores and their sums within ±(2⁶³ − 1). Do not send a write while one that is 64 numbers
      lower is unanswered.
    operator: nothing
    goodbye: 2004

  - number: 12
    name: UNIMPLEMENTED
    go: Unimplemented
    http: 501
    retry: never
    sent: true
    means: the server does not support the request
    when: the server does not know this frame kind, or does not issue tokens
    do: >-
      Upgrade the server, or avoid the feature. Clients should tolerate features that their server
      does not support.
    operator: check that all nodes run the release that the game was built for
    goodbye: 1003

  - number: 13
    name: INTERNAL
    go: Internal
    http: 500
    retry: never
    sent: true
    means: an internal server error
    when: an internal error occurred; the server's log has the details
    do: Report it with the time and the request. If unknown is true, a write may have been applied.
    operator: >-
      check the node's log at that time, and keep the log and the data directory for a bug report
    goodbye: 1003
    hello: an internal server error

  - number: 14
    name: UNAVAILABLE
    go: Unavailable
    http: 503
    retry: same
    sent: true
    means: the server is temporarily unable to handle the request
    when: >-
      the slot's shard has no reachable leader, or lost its leader during the write (then unknown is
      true); the chat archive cannot be read; the SDK also reports it when no node has accepted a
      call for 15 seconds
    do: >-
      Retry after retry ms. Use the same request id for a write, so that the retry resolves an
      unknown outcome. The SDK does this automatically.
    operator: >-
      check whether the node is starting or stopping, its disk is stalled, or a majority of a
      shard's replicas is down
    goodbye: 1001
    hello: the user's shard currently has no leader

  - number: 15
    name: DATA_LOSS
    go: DataLoss
    http: 500
    retry: never
    sent: true
    means: stored data cannot be read
    when: the request needs a closed period of a leaderboard, whose file is damaged on every node that is up
    do: Show the period as unavailable. It works again once the file is repaired.
    operator: run 'throng admin status', which names the period and the remedy
    goodbye: 1003

  - number: 16
    name: UNAUTHENTICATED
    go: Unauthenticated
    http: 401
    retry: never
    sent: true
    means: the caller is not authenticated
    when: the credential was rejected, or the first frame was not hello
    do: >-
      Log the player in again. The credential is invalid, expired or already used. Store the newest
      tokens, and keep the player's original credential as a fallback.
    operator: >-
      check the server key, the token signing keys and your account service's keys, and that the
      clocks of the nodes and the account service agree
    goodbye: 2002
    hello: the credential was rejected, or the first frame was not hello (the goodbye is then 2001)

reasons:
  - number: 1000
    name: shutdown
    go: Shutdown
    code: UNAVAILABLE
    text: "the server shuts down: connect again, to any node"
    help: >-
      This is normal when a node stops. Clients reconnect automatically, and no acknowledged write
      is lost.
    operator: check who stopped the node

  - number: 1001
    name: overloaded
    go: Overloaded
    code: UNAVAILABLE
    text: "the server cannot accept this connection right now: reconnect later"
    help: >-
      Wait for the delay in the goodbye, then back off with jitter on further attempts. Many clients
      reconnecting at once keep a server overloaded.
    operator: >-
      check the connection count and its limit, open files, memory, and whether the shards have
      leaders

  - number: 1002
    name: slow reader
    go: SlowReader
    code: UNAVAILABLE
    text: "unread replies exceeded the time or size limit: read them promptly and request less at once"
    help: >-
      Keep reading the socket while the game loads or renders, request smaller pages, and leave
      streams that are not on screen.
    operator: >-
      check whether it affects one client or a whole region, which suggests a network problem

  - number: 1003
    name: internal
    go: InternalFail
    code: UNAVAILABLE
    text: "internal server error (details are in the server's log): reconnect"
    help: >-
      The session can be resumed. If the same request causes the error again, report that request.
    operator: check the node's log at that time, and keep it for a bug report

  - number: 1004
    name: hello late
    go: HelloLate
    code: UNAVAILABLE
    text: "timed out waiting for hello: send it immediately after connecting"
    help: >-
      Obtain the credential before you connect, and send hello immediately. Port scanners and health
      checks that only open a connection also get this reason.
    operator: a large number from a few addresses indicates an attack

  - number: 1005
    name: flooding
    go: Flooding
    code: UNAVAILABLE
    text: "the request rate is far above the limit: slow down and respect retry delays"
    help: >-
      Requests above the rate limit fail with RESOURCE_EXHAUSTED and a retry delay. This client
      ignored the delay and kept sending at more than four times the limit. Reconnect after the
      delay in the goodbye. Look for a loop that sends without pausing, or that retries immediately
      after an error.
    operator: >-
      a single player indicates a broken or hostile client. If many are affected, the rate limits
      (session_requests_per_second, user_requests_per_second) are too low for the game

  - number: 1006
    name: cut off
    go: CutOff
    code: UNAVAILABLE
    text: "this node cannot reach its cluster: reconnect to another node"
    help: >-
      The other nodes may declare this node dead, so it drops its sessions. Give the client the
      addresses of several nodes, so that it can resume its session on another one.
    operator: >-
      check the network between this node and the others. Run `throng admin status` on another node
      to see whether this one was declared dead

  - number: 1007
    name: silent
    go: Silent
    code: UNAVAILABLE
    text: "nothing was received for a minute, not even a reply to a ping: reconnect"
    help: >-
      The client was suspended, frozen or busy with a long computation, or its network was down. It
      can resume its session if it reconnects in time. Answer pings even while the game is busy.
      WebSocket libraries do this automatically unless they are blocked.
    operator: >-
      if many connections close at once, check the network between the clients and this node, and
      that proxies forward WebSocket pings

  - number: 1008
    name: maintenance
    go: Maintenance
    code: FAILED_PRECONDITION
    text: "the game is closed for maintenance: reconnect after the delay"
    help: Show the text, which is the operator's. The delay applies to all nodes, and spreads out the players' return.
    operator: see `throng admin maintenance status`

  - number: 1009
    name: moved
    go: Moved
    code: UNAVAILABLE
    text: "the session has moved to the node of its match: continue there, or reconnect"
    help: The SDKs report this only if the connection to the new node failed during the move.
    operator: if players see it often, check that each node's `public_url` leads to that node

  - number: 2000
    name: bad frame
    go: BadFrame
    code: FAILED_PRECONDITION
    text: "the frame length is out of bounds: see https://github.com/thronggrid/throng/blob/main/docs/protocol.md"
    help: >-
      The length field is big-endian and counts the bytes after it. The welcome states the maximum.
      After a truncated frame, the server misreads later bytes as frame headers.
    operator: >-
      check whether it started with a new release of the game. Otherwise a client is using another
      protocol on this port

  - number: 2001
    name: hello expected
    go: HelloExpected
    code: UNAUTHENTICATED
    text: "the first frame must be hello"
    help: Send hello on every new connection, including one that resumes a session.
    operator: check whether it started with a new release of the game

  - number: 2002
    name: unauthenticated
    go: Unauthenticated
    code: UNAUTHENTICATED
    text: "the credential was refused: check provider and credential"
    help: >-
      The preceding error gives the cause. Log the player in again, because retrying with the same
      credential will fail.
    operator: >-
      check the server key, the token signing keys and your account service's keys, and that the
      clocks of the nodes and the account service agree

  - number: 2003
    name: unsupported version
    go: UnsupportedVersion
    code: FAILED_PRECONDITION
    text: "the server supports none of the protocol versions offered in hello: update the client"
    help: Ask the player to update the game, or update the server.
    operator: check that the nodes run the release that the game was built for

  - number: 2004
    name: bad hello
    go: BadHello
    code: INVALID_ARGUMENT
    text: "hello is malformed or exceeds a limit: see https://github.com/thronggrid/throng/blob/main/docs/protocol.md"
    help: The preceding error names the field.
    operator: check whether it started with a new release of the game

  - number: 2005
    name: session ended
    go: SessionEnded
    code: FAILED_PRECONDITION
    text: "the session was ended: send a new hello to start another one"
    help: >-
      The game or the backend called session.end. The session has left its streams and cannot be
      resumed.
    operator: nothing

  - number: 2006
    name: session replaced
    go: SessionReplaced
    code: FAILED_PRECONDITION
    text: "another connection has resumed this session, or used the refresh token again that had opened it: use that one"
    help: >-
      Two clients used the same resume token or refresh token. Store tokens in one place and use
      them from one process. After a lost connection this reason is normal, because the client's new
      connection replaces its old one. With single_session, it can also mean that the player logged
      in elsewhere. The message then says so, and you should ask the player before logging in again.
    operator: many occurrences for one user may indicate a stolen token

  - number: 2007
    name: outdated
    go: Outdated
    code: FAILED_PRECONDITION
    text: "this version of the game is too old: update it"
    help: Show the text, which ends with the operator's link.
    operator: see `throng admin maintenance status`
