package mesh

import (
	"encoding/binary"
	"errors"
	"net"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/shard/peer"
)

// A redial holds a link's reconnection state. It tracks the dial backoff, and whether the last
// disconnect still has to be reported to the Watch callbacks.
type redial struct {
	tries        int
	silent       bool        // the last connection timed out
	failedProbes int         // dials that failed while checking whether the peer has exited
	closed       bool        // the other side has closed the last connection
	unreported   bool        // the last disconnect has not been reported as Down or Gone yet
	origin       grid.Origin // the peer's number and incarnation on the latest connection
}

// timeout is how long a dial may take.
func (e *redial) timeout() time.Duration {
	if e.unreported {
		return probeMax
	}
	return dialMax
}

// begun reports a newly connected peer as Up. If the previous disconnect was never reported, it
// reports Down first.
func (e *redial) begun(l *link, origin grid.Origin) {
	if e.unreported {
		l.report(peer.Down)
	}
	e.closed, e.unreported, e.origin = false, false, origin
	l.report(peer.Up)
}

// ended logs a closed connection and schedules the next dial. If good is set, the connection lasted
// long enough to reset the backoff.
func (e *redial) ended(l *link, why error, good bool) {
	l.mesh.o.Logger.Info("a connection to a node has ended", "node", l.node.number,
		"snapshots", l.purpose == forBulk, "why", why)
	e.closed, e.silent = theirs(why), errors.Is(why, errSilent) || errors.Is(why, errStuck)
	e.unreported, e.failedProbes = e.closed, 0
	if !e.unreported {
		l.report(peer.Down)
	}
	if good {
		e.tries = 0
	}
	if !good || !e.closed {
		l.backOff(e.pause(l.mesh.o.Random))
	}
}

// failed schedules another dial after one has failed. It also uses the error to decide whether a
// disconnected peer has exited (Gone) or is just unreachable (Down).
func (e *redial) failed(l *link, err error) {
	gone := errors.Is(err, ErrRefused)
	switch {
	case e.closed && gone && l.node.reached():
		e.unreported = false
		l.report(peer.Gone)
	case e.unreported && theirs(err) && e.failedProbes < probes:
		// An exiting process may close its connections before its listener, so dial again before
		// deciding whether it has exited.
		e.failedProbes++
		l.backOff(pauseMin)
		return
	case e.unreported:
		e.unreported = false
		l.report(peer.Down)
	}
	l.backOff(e.pause(l.mesh.o.Random))
}

// finish runs when a link stops. It reports the peer as Down if the last disconnect was not
// reported yet.
func (e *redial) finish(l *link) {
	if e.unreported {
		l.report(peer.Down)
	}
}

// pause returns the delay before the next dial, using exponential backoff with jitter.
func (e *redial) pause(random func([]byte)) time.Duration {
	d := min(pauseMin<<min(e.tries, 10), pauseMax)
	e.tries++
	var b [8]byte
	random(b[:])
	return d/2 + time.Duration(binary.BigEndian.Uint64(b[:])%uint64(d/2))
}

// theirs reports whether err means that the peer closed the connection, as opposed to a local close
// or a timeout.
func theirs(err error) bool {
	var timeout net.Error
	if errors.As(err, &timeout) && timeout.Timeout() || errors.As(err, new(protocolError)) ||
		errors.As(err, new(*peer.Refusal)) {
		return false
	}
	ours := []error{errSilent, errStuck, errReplaced, errRemoved, errClosing, errIdle, errFull,
		errCrossed, errSlow, errGarbage, errPlainText, errSecretRemoved}
	return !slices.ContainsFunc(ours, func(e error) bool { return errors.Is(err, e) })
}
