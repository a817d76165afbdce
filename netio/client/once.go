package client

import (
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/netio/wire"
)

// notAgain returns the error for a signal, data or the start of a match that was sent on this
// connection, which has ended; nil for other calls. These have no number and no id, so sent again
// they might be done twice.
//
// A server that shuts down answers all that it has read, unless it is killed just then. That is
// certain enough to send a room's signal again, which is a hint, and not for the data of a match.
func (l *link) notAgain(k *call) *fault.Error {
	once := k.kind == chat.KindSignal || k.kind == match.KindSend ||
		k.kind == authoritative.KindSignal || k.kind == authoritative.KindCreate
	if !once || !k.maybeDone {
		return nil
	}
	if k.kind == chat.KindSignal && l.goodbye != nil && l.goodbye.Reason == wire.Shutdown {
		k.maybeDone = false
		return nil
	}
	return &fault.Error{Code: fault.Unavailable, Unknown: true,
		Message: "the connection has ended before the answer: the request may have come, or not"}
}
