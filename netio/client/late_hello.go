package client

import (
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/wire"
)

// unanswered is the error for a hello that timed out. A paused server may still process that hello
// later and move the session to the abandoned connection.
type unanswered struct{ error }

func (u unanswered) Unwrap() error { return u.error }

// lateHellosMax limits how many timed-out handshakes the client remembers.
const lateHellosMax = 8

// addLateHello records a timed-out hello that may still resume the session on an abandoned
// connection.
func (a *addresses) addLateHello(shown *wire.ResumeToken) {
	a.lateHellos, a.lateToken = min(a.lateHellos+1, lateHellosMax), shown
}

// replacedByLateHello reports whether a goodbye with reason r may have been caused by this client's
// own timed-out handshake.
//
// A slow server can process a hello after the client has given up and reconnected. That moves the
// session to the abandoned connection, and the live connection gets a SessionReplaced goodbye. To
// recover, the client resumes with a.lateToken, the still valid resume token from the late hello.
//
// The result is true at most once per timed-out hello. Otherwise two clients sharing a session
// could take it from each other forever.
func (a *addresses) replacedByLateHello(r wire.Reason) bool {
	if r != wire.SessionReplaced || a.lateHellos == 0 {
		return false
	}
	a.lateHellos--
	return true
}

// goodbyeWait is how long a call that found its session elsewhere waits for the goodbye.
const goodbyeWait = time.Second

// awaitsGoodbye reports whether to retry a call, once, because a late hello may have taken its
// session. The error can overtake the goodbye, after which the client resumes and resends the call.
func (c *call) awaitsGoodbye(e *fault.Error) bool {
	const notBound = "session.not_bound"
	return c.idempotent && e.Reason == notBound && (c.last == nil || c.last.Reason != notBound)
}
