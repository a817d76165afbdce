// Package wire defines the binary protocol's frames, session messages and disconnect reasons. Each
// feature's package defines its own messages.
//
// # Frames
//
// Both directions carry frames over TCP. Header fields are big-endian:
//
//	 0        4      6       8       12
//	+--------+------+-------+-------+----------------------+
//	| length | kind | flags |  id   | one msgpack array    |
//	|  u32   | u16  |  u16  |  u32  | length-8 bytes       |
//	+--------+------+-------+-------+----------------------+
//
// length counts the bytes that follow it. The client chooses id, and the reply echoes id and kind.
// Replies may arrive out of order, so ids must be unique among outstanding requests. Pushes have id
// 0.
//
// Flags, from the lowest bit:
//
//	bit 0     REPLY  this frame answers the request with its kind and id
//	bit 1     ERROR  the reply is an error: [code, message, retry ms, unknown]
//	bit 2     NO REPLY  the client wants a reply only on error; see NoReply
//	bits 4–5  LEVEL  of a read request: 0 leader, 1 linearizable, 2 stale
//
// Other bits are sent as 0 and ignored.
//
// New fields are only added at the end of an array, and decoders skip unknown ones. Numbers may use
// any msgpack encoding that fits.
//
// # Kinds
//
//	0x0001  hello    the first frame of a connection; sent once
//	0x0002  goodbye  the server is closing the connection
//	0x0003  ping     [] → []; keepalive. The server pushes one to request a ping
//	0x0004  missed   [], pushed: pushes were dropped because the client read too
//	                 slowly, so it should refetch its state
//	0x0005  token    [] → [session token, expires, refresh token, expires],
//	                 with times in Unix seconds
//	0x0006  move     [url], pushed: an offer to move the session to another node
//	0x01..  boards   grid/leaderboard
//	0x02..  sessions grid/session
//	0x03..  presence grid/presence
//	0x04..  chat     grid/chat
//
// Low bytes below 0x80 are requests, and 0xe0 to 0xef are pushes. An unknown kind returns
// UNIMPLEMENTED and leaves the connection open.
//
// A write's array starts with its request id. Encoding: [seq, low, fields …]. seq numbers the
// client's writes, and low is the lowest unanswered seq. Unless low ≤ seq < low+64, the reply is
// OUT_OF_RANGE. A write resent with the same seq, user and nonce, on any connection, is applied
// once and gets the original reply. A read's array contains only its fields.
//
// # Hello
//
//	→ [version min, version max, provider, credential, nonce, agent, resume,
//	   answers pings, comes back, game version, can move, moves]
//	← [version, user id, requests max, frame bytes max, agent,
//	   session id, resume, resumed, streams, tokens, trace, set back at]
//
// provider is the type of credential:
//
//	custom   a secret, game-defined id of 6 to 128 bytes of UTF-8
//	device   a secret device id of 10 to 128 bytes of UTF-8
//	token    a session token from a token request
//	refresh  a single-use refresh token from a token request
//	login    a session token from an HTTP login
//	jwt      a token signed by the backend
//	server   the server key; the session may act for any user
//
// nonce is 8 to 32 random bytes that scope the client's request ids; keep it across reconnects.
// agent names the client software in at most 128 bytes. resume is the previous welcome's 24-byte
// resume token (session id and secret), or nil or absent for a new session. The optional "answers
// pings" promises that the client responds to a pushed ping with its own. The optional "comes back"
// marks an automatic reconnect, which does not count as a login.
//
// In the reply, "requests max" limits outstanding writes and, separately, linearizable reads;
// excess requests fail with RESOURCE_EXHAUSTED. "frame bytes max" limits client frames, including
// the header; before hello the limit is HelloBytesMax. Every welcome carries a new resume token.
// The previous token stays valid until the client sends another frame, so a client that missed the
// welcome can still resume. If resumed is false, a new session was opened. streams lists the
// resumed session's streams as [kind, name]. See Welcome for the other fields.
//
// # Goodbye
//
//	← [reason, text, reconnect after ms]
//
// The reason's range determines whether to reconnect; see Reason. The server stops reading, answers
// requests in flight and closes its side. Requests still unanswered then may or may not have been
// applied.
//
// # Invariants
//
//	I1  Next does not allocate, and rejects lengths above its limit.
//	I2  A decoded message does not alias the input.
//	I3  Append and Decode round-trip (fuzzed; golden vectors in testdata).
//
// The package is stateless and safe for concurrent use.
package wire
