package conns

import (
	"github.com/panjf2000/gnet/v2"
)

// State is a connection's lifecycle stage. It only advances, except that a WebSocket upgrade takes
// a connection from HTTP back to Fresh.
type State uint8

const (
	Fresh      State = iota // waiting for the client's hello
	Probed                  // still waiting for hello, after answering one ping
	Greeting                // opening the session; requests wait
	Open                    // serves requests
	HTTP                    // serves HTTP requests and has no session
	Leaving                 // goodbye sent; ignores input but finishes pending requests
	HalfClosed              // the sending side is shut down; waiting for the client to close
	Gone                    // closed
)

// AwaitsHello reports whether the connection has yet to send hello.
func (s State) AwaitsHello() bool { return s <= Probed }

// Conn is a client connection, owned by its loop's goroutine. It is kept small because most
// connections are idle. The upper-layer struct that embeds it is called its owner.
type Conn struct {
	socket gnet.Conn // nil once closed
	loop   *Loop
	id     uint64     // unique connection number; see Number
	out    *outgoing  // frames not yet written, or nil
	ws     *webSocket // nil for raw TCP

	need     int32  // input bytes required before parsing again
	deadline uint32 // tick at which the connection's current wait times out
	Links    int32  // head of the list of unsent broadcasts, set by the Handler; 0 if empty
	Writes   uint8  // write requests that are not answered yet
	Jobs     uint8  // worker jobs and other deferred replies in flight
	State    State
	marks    Marks
}

// Marks are the flags of a connection.
type Marks uint8

// The connection flags. MarksAbove and the next higher bit are left for package sessions to define.
const (
	parked   Marks = 1 << iota // input is deferred to a later loop iteration
	stalled                    // listed among the loop's slow readers
	Choked                     // requests are paused until the output drains
	Missed                     // pushes were dropped; notify the client once it has caught up
	turned                     // will be rejected once its protocol is known
	IsServer                   // a backend, which may send larger frames
	MarksAbove
)

// Is reports whether any of the given flags is set.
func (k *Conn) Is(m Marks) bool { return k.marks&m != 0 }

// Mark sets or clears the given flags.
func (k *Conn) Mark(m Marks, is bool) {
	if k.marks &^= m; is {
		k.marks |= m
	}
}

// Number returns the connection's id, which is never reused.
func (k *Conn) Number() uint64 { return k.id }

// Owner returns the higher-layer struct that embeds k, as passed to Loop.Open.
func (k *Conn) Owner() any { return k.socket.Context() }
