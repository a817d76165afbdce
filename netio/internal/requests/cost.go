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
	// A message for all members counts half of those on this loop, because they share one encoding.
	// The loop does not know the others, so it assumes at least broadcastRecipients.
	broadcastRecipients = 4
)

func dataCost(bytes, recipients int) rate.Cost {
	return min(rate.Cost(handlingBytes+recipients*(handlingBytes+bytes)), rate.Whole)
}

// costOf returns what a request counts toward the rate limits.
func (l *Loop) costOf(f wire.Frame) rate.Cost {
	if f.Kind != match.KindSend {
		return rate.Whole
	}
	in := pack.NewCursor(f.Body) // a match.SendRequest
	fields := in.Array()
	var buffer grid.KeyBuffer
	key, err := grid.ReadStream(&in, buffer[:0])
	in.Int() // the op code
	data := in.Bytes()
	recipients := 0
	if fields > 3 {
		recipients = in.Array()
	}
	if err != nil || in.Err() != nil {
		return rate.Whole
	}
	if recipients == 0 {
		recipients = max(broadcastRecipients, l.Members(key)/2)
	}
	return dataCost(len(data), recipients)
}

// costOfHooked is like costOf, for a Nakama message that passes through a hook as JSON.
func costOfHooked(name string, message []byte) rate.Cost {
	if name == "match_data_send" || name == "party_data_send" {
		return dataCost(len(message), broadcastRecipients)
	}
	return rate.Whole
}
