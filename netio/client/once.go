package client

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/wire"
)

// sentOnce says whether an operation may be done twice if it is sent again, and must not be: what
// is relayed, a signal to a match and its start have no number and no id.
func sentOnce(op *grid.Op) bool {
	return op.Relay != 0 || op.Kind == authoritative.KindSignal ||
		op.Kind == authoritative.KindCreate
}

// notAgain returns the error for such a call that was sent on this connection, which has ended; nil
// for others.
//
// A server that shuts down answers all that it has read, unless it is killed just then. That is
// certain enough to send a room's signal again, which is a hint, and not for the data of a match.
func (l *link) notAgain(k *call) *fault.Error {
	if !k.once || !k.maybeDone {
		return nil
	}
	if k.kind == chat.KindSignal && l.goodbye != nil && l.goodbye.Reason == wire.Shutdown {
		k.maybeDone = false
		return nil
	}
	return &fault.Error{Code: fault.Unavailable, Unknown: true,
		Message: "the connection has ended before the answer: the request may have come, or not"}
}
