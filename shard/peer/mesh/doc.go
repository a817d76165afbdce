// Package mesh implements peer.Peers over TCP and TLS 1.3.
//
// Each pair of nodes has two links (link.go). One carries all channels except Snapshot. The other
// carries snapshots, is dialed on demand and closes after 30 idle seconds. Each link has a
// goroutine that dials, reads until the connection ends, and repeats. Each connection has a writer
// goroutine that sends all queued frames at once. Sending a message takes only a brief lock.
//
// # Handshake
//
//	dialer                         acceptor
//	   | <----------- TLS -----------> |  encrypts all that follows
//	   | hello ----------------------> |  node number, purpose, nonce
//	   | <---------------------- hello |
//	   | verdict, proof -------------> |  accepted, or the reason for refusal
//	   | <------------- verdict, proof |
//
// A proof is an HMAC-SHA256 of the sender's role, both hellos and the verdict. Its key is derived
// with HKDF from the cluster secret and the TLS session, so the proofs authenticate both ends of
// that session, and cannot be replayed, reflected or relayed. The acceptor sends its proof only if
// the dialer's is valid, and sends nothing else that depends on the secret. If
// Options.Certificates has authorities, TLS also verifies the peer's certificate.
//
// The only exception is a node of release 0.7.0 during a rolling upgrade (plaintext.go).
//
// Both nodes dial. If they do so simultaneously, the connection dialed by the lower node number
// wins. The lower node refuses an incoming connection with peer.Crossed in two cases: its own
// handshake is still running, or the peer dialed before it saw the winning connection (hello.last
// shows that). In all other cases, a new connection replaces the old one.
//
// # Wire format
//
// Integers are big-endian. A hello:
//
//	 0        4     5     6       8         9    12       16          32
//	+--------+-----+-----+-------+---------+----+--------+-----------+
//	| "ThPr" | min | max | bytes | purpose | gn | number | cluster   |
//	+--------+-----+-----+-------+---------+----+--------+-----------+
//	 32            40          48          56      64         72     80      104
//	+-------------+-----------+-----------+-------+----------+------+-------+---------+
//	| incarnation | level min | level max | clock | instance | last | nonce | address |
//	+-------------+-----------+-----------+-------+----------+------+-------+---------+
//
// Min and max are the supported protocol versions. The first 8 bytes have the same layout in all
// versions, and bytes is the length of the rest. Gn is the cluster's generation, clock is in Unix
// microseconds, and instance is random per process. Last identifies the previous connection by the
// start of its dialer's nonce. A verdict:
//
//	 0        2            4       12     12+bytes   44+bytes
//	+--------+------------+-------+------+----------+
//	| reason | text bytes | clock | text | proof    |
//	+--------+------------+-------+------+----------+
//
// A frame, whose type is message, call, reply, ping or secrets (frame.go):
//
//	 0            4      5         6   8      16
//	+------------+------+---------+---+------+------+
//	| body bytes | type | channel | 0 | call | body |
//	+------------+------+---------+---+------+------+
//
// # Invariants
//
//	I1  A channel's messages between two nodes are handled in order and at most once. One
//	    goroutine reads successive connections, and nothing is resent. Except for snapshots,
//	    that order also holds across channels and replies, which moves of sessions need.
//	I2  Every call completes once: with a reply, with ErrUnreachable if nothing was sent,
//	    or with ErrLost if its connection ended.
//	I3  A queued message is lost only with its connection, and Down (or Gone) is reported
//	    before the next Up. The snapshot link reports no events, so snapshots use calls.
//	I4  No message is exchanged before both sides have authenticated.
//	I5  Gone is reported only if the peer closed the connection and its port then refused
//	    a new one.
//	I6  A message is sent in plain text only below EncryptedLevel, and only to a peer that has
//	    proved with the secret that it runs 0.7.0.
//	I7  A link stays connected only while the peer has proved a present secret (rotation.go).
//
// # Failures
//
// A connection is closed if the peer violates the protocol, or sends or reads nothing for
// peer.SilenceMax. It is redialed immediately, then with a backoff from 50 ms to 2 s. Handshakes
// and pings measure the clock offset (see Stats), and a node that is more than 500 ms off is
// refused. Both sides log each refusal (peer.Reason) once. Each Ask uses its own connection.
//
// # Locking
//
//	link.mu    the link's current connection
//	conn.mu    queued frames and pending calls
//	socket.mu  encrypted bytes that wait for the end of a batch; no lock is taken under it
//	redial     owned by the link's goroutine
//	conn.ping  owned by the keepalive timer
//
// Lock order: Mesh.mu, link.mu, node.mu or conn.mu, failures.mu. Callbacks run without locks.
//
// # Limits
//
// A connection queues up to Options.QueueBytesMax (twice that for replies) and has up to 65,536
// pending calls each way. A body is limited to peer.BodyBytesMax, or 1 MiB for Ask. At most 256
// incoming handshakes (3 s each) and 64 Asks (15 s each) run at once. Memory for a large frame is
// allocated as its bytes arrive.
package mesh
