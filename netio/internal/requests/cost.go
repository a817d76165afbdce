package requests

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/rate"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/netio/wire"
)

// Match and party data touches neither the log nor the database, so the rate limits count it by
// the bytes that it delivers. Each byte costs 1, and no message costs more than rate.Whole.
const (
	// handlingBytes is the cost of receiving a message, and again of each delivery.
	handlingBytes = 256
	// broadcastRecipients is what a message for all members counts as. The gateway does not know
	// their number, and they share one encoding.
	broadcastRecipients = 4
)

// dataCost returns the cost of a message for a number of listed recipients, or 0 for all members.
func dataCost(bytes, recipients int) rate.Cost {
	if recipients == 0 {
		recipients = broadcastRecipients
	}
	return min(rate.Cost(handlingBytes+recipients*(handlingBytes+bytes)), rate.Whole)
}

// costOf returns what a request counts toward the rate limits.
func costOf(f wire.Frame) rate.Cost {
	if f.Kind != match.KindSend {
		return rate.Whole
	}
	in := pack.NewCursor(f.Body) // a match.SendRequest
	fields := in.Array()
	var key grid.KeyBuffer
	_, err := grid.ReadStream(&in, key[:0])
	in.Int() // the op code
	data := in.Bytes()
	recipients := 0
	if fields > 3 {
		recipients = in.Array()
	}
	if err != nil || in.Err() != nil {
		return rate.Whole
	}
	return dataCost(len(data), recipients)
}

// costOfHooked is like costOf, for a Nakama message that passes through a hook as JSON.
func costOfHooked(name string, message []byte) rate.Cost {
	if isData(name) {
		return dataCost(len(message), 0)
	}
	return rate.Whole
}
