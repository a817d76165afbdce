package client

import (
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/wire"
)

// noRetryError returns an error if call k was sent on this closed connection and must not be
// retried, because a retry could repeat its effect; see grid.Op.Once.
//
// As an exception, room signals are retried after a graceful shutdown. A stopping server answers
// every request that it has read, so an unanswered signal was not delivered. A duplicate is
// possible only if the server is killed while stopping. That risk is acceptable for signals but not
// for match data.
func (l *link) noRetryError(k *call) *fault.Error {
	if !k.once || !k.maybeDone {
		return nil
	}
	if k.kind == chat.KindSignal && l.goodbye != nil && l.goodbye.Reason == wire.Shutdown {
		k.maybeDone = false
		return nil
	}
	return &fault.Error{Code: fault.Unavailable, Unknown: true,
		Message: "the connection ended before the reply: the request may or may not have arrived"}
}
