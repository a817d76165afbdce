package session

import (
	"encoding/binary"

	"github.com/cespare/xxhash/v2"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
)

// moveLevel is the feature level from which sessions move to the nodes of their matches.
const moveLevel = 7

// A move is a resume that nobody notices, because the two gateways have prepared it. They lose no
// push, so the session is never away, and its resume token stays the same.

const (
	// KindTakenOver tells a gateway that its session has moved. Encoding: [origin, connection].
	KindTakenOver grid.Kind = 0x02F4
	// KindHandedOver is the old gateway's answer to the new one. Only gateways know its encoding.
	KindHandedOver grid.Kind = 0x02F5
)

var errMoveOutdated = fault.New(fault.Aborted,
	"the session has changed since the move was offered: stay on the old connection")

// Fingerprint identifies a session's connection and its streams, in any order. It is never 0.
func Fingerprint(at grid.Address, keys []string) uint64 {
	b := binary.BigEndian.AppendUint64(nil, uint64(at.Origin))
	sum := xxhash.Sum64(binary.BigEndian.AppendUint64(b, at.Conn))
	for _, key := range keys {
		sum += xxhash.Sum64String(key)
	}
	return sum | 1
}

// move binds a connected session to a connection on another gateway.
func (s *Sessions) move(t *grid.Turn, e entry, r *ResumeRequest) error {
	switch {
	case e.secret == r.Secret:
	case e.hasPrior && e.prior == r.Secret:
		// The client has given up this move and reconnected. An ordinary resume accepts the prior
		// secret, but here that would close the live connection and void its resume token.
		return errMoveOutdated
	default:
		return errUnknown
	}
	var keys []string
	for key := range e.streams.all {
		keys = append(keys, string(key))
	}
	if e.ends != 0 || Fingerprint(e.address(), keys) != r.Move {
		return errMoveOutdated
	}
	now := e
	now.origin = r.Origin
	now.conn = r.Conn
	s.put(now)
	if t.Effects != nil {
		b := pack.AppendUint(pack.AppendArray(t.Effects.Begin(), 2), uint64(r.Origin))
		t.Effects.Push(e.address(), KindTakenOver, pack.AppendUint(b, r.Conn))
	}
	if t.Tickets != nil {
		t.Tickets.Resumed(t, e.user, now.address())
	}
	for key := range now.streams.all {
		s.enter(t, now, presence.EnterRequest{Key: key, Mode: presence.Moving})
	}
	return nil
}

// TakenOverBy returns a session's new address from the body of a KindTakenOver push.
func TakenOverBy(id grid.SessionID, body []byte) (grid.Address, error) {
	in := pack.NewCursor(body)
	in.Array()
	to := grid.Address{Session: id, Origin: grid.Origin(in.Uint()), Conn: in.Uint()}
	return to, in.Err()
}
