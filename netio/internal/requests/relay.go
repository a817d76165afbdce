package requests

import (
	"errors"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/telemetry"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/named"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/netio/internal/conns"
	"github.com/thronggrid/throng/netio/internal/sessions"
	"github.com/thronggrid/throng/netio/wire"
)

// Relays forwards clients' stream messages to the other nodes that have members of the stream. Its
// methods must not block.
type Relays interface {
	// RelayTo queues a push for recipients on other nodes. The outside flag means that the sender
	// is a backend that has not joined the stream. RelayTo does not retain its arguments.
	RelayTo(
		to grid.Audience, slot grid.Slot, key []byte, kind grid.Kind, body []byte, outside bool)
	// Number returns the audience to use for a message, on this node and in RelayTo.
	Number(to grid.Audience, key []byte) grid.Audience
	// Flush sends the queued messages. Each message reaches a node at most once.
	Flush()
}

// Matches receives player input for authoritative matches. Its methods must not block.
type Matches interface {
	// Send delivers an event to the match in slot, or stages it for Flush. It does not retain
	// event.
	Send(slot grid.Slot, event []byte)
	Flush()
}

// relayRequest relays a message to a stream's members. Unless NoReply is set, the sender gets an
// acknowledgement once the message is written to the members on this node.
func (l *Loop) relayRequest(k *Conn, op *grid.Op, q *telemetry.Request, f wire.Frame) {
	l.Recorder.Relays.Add(1)
	err := l.relay(k, op, q, f)
	if err == nil {
		return
	}
	l.Budget-- // an immediate error reply counts against the read budget
	if isLateCall(k, op, f, err) {
		l.Replied(q, fault.CodeOf(err))
		return
	}
	l.Fail(&k.Client, q, err)
}

// isLateCall reports whether an SDK's call has arrived after its match has closed. The SDK fails
// the call when it learns of that, so the error would only be a second, unexplained one.
func isLateCall(k *Conn, op *grid.Op, f wire.Frame, err error) bool {
	isSilent := f.Flags&wire.NoReply != 0 && k.Protocol() == nil
	if !isSilent || op.Kind != match.KindSend || !errors.Is(err, grid.ErrOutside) {
		return false
	}
	in := pack.NewCursor(f.Body)
	in.Array()
	key, err := grid.ReadStream(&in, nil)
	return err == nil && match.SortOfKey(key) == match.Authoritative && in.Int() == named.OpCall
}

func (l *Loop) relay(k *Conn, op *grid.Op, q *telemetry.Request, f wire.Frame) error {
	silent := f.Flags&wire.NoReply != 0
	// Nakama's SDKs do not wait between messages of party data, so a burst would exceed PendingMax.
	waits := !silent && (k.Protocol() == nil || op.Kind != match.KindSend)
	if waits {
		if err := l.checkPending(k); err != nil {
			return err
		}
	}
	l.cursor = pack.NewCursor(f.Body)
	n := l.cursor.Array()
	if err := l.cursor.Err(); err != nil {
		return err
	}
	key, body, err := l.prepare(k, op, n)
	if err != nil {
		return err
	}
	outside := !l.IsIn(&k.Member, key)
	if outside && grid.StreamKind(key[0]).Closed() && !k.Is(conns.IsServer) {
		return grid.ErrOutside
	}
	if outside && !k.Is(conns.IsServer) {
		return fault.New(fault.FailedPrecondition,
			"%s: this session is not on that stream: join it first, with presence.track", op.Name)
	}
	var to grid.Audience
	if op.Selects {
		if to, body, err = grid.CutAudience(body); err != nil {
			return err
		}
	}
	q.Slot = grid.SlotOf(key)
	if match.SortOfKey(key) == match.Authoritative && !k.Is(conns.IsServer) {
		return l.toHandler(k, op, q, body, silent)
	}
	if match.SortOfKey(key) == match.TurnBased && !k.Is(conns.IsServer) {
		// Do not relay a player's data. Nakama SDK clients would mistake it for match state sent by
		// the server.
		return fault.New(fault.PermissionDenied,
			"players cannot send data in a turn-based match: use turn.play")
	}
	if l.Shadowed(&k.Client) {
		to = shadowAudience(to, &k.Client)
	}
	if l.relays != nil {
		to = l.relays.Number(to, key)
	}
	var ref grid.Ref
	if waits {
		ref = q.Ref
	}
	if err := l.server.options.FanOut.Relay(q.Slot, key, to, op.Relay, body, ref); err != nil {
		return err
	}
	if l.relays != nil {
		l.relays.RelayTo(to, q.Slot, key, op.Relay, body, outside)
	}
	l.relayed = true
	if waits {
		k.Jobs++
	} else {
		l.acknowledge(k, q, silent)
	}
	return nil
}

// acknowledge completes a relayed request without waiting for its delivery.
func (l *Loop) acknowledge(k *Conn, q *telemetry.Request, silent bool) {
	l.Replied(q, fault.OK)
	if !silent {
		l.Budget--
		k.Answer(q.Kind, wire.Reply, q.ID, []byte{wire.EmptyArray})
	}
}

var errHandlerOnly = fault.New(fault.PermissionDenied,
	"players in an authoritative match can only send to its handler, with match.send")

// toHandler hands a player's data to an authoritative match, and answers at once.
func (l *Loop) toHandler(
	k *Conn, op *grid.Op, q *telemetry.Request, event []byte, silent bool,
) error {
	if op.Relay != match.KindData || l.matches == nil {
		return errHandlerOnly
	}
	l.matches.Send(q.Slot, event)
	l.relayed = true
	l.acknowledge(k, q, silent)
	return nil
}

// shadowAudience restricts a shadow-banned player's message so that no other player receives it. A
// message for everyone goes to all of the player's own sessions. Any other message goes to the
// sending session if that is among its recipients, and otherwise to nobody.
func shadowAudience(to grid.Audience, k *sessions.Client) grid.Audience {
	if len(to) == 0 {
		return grid.OfUser(nil, k.User)
	}
	if to.Has(&grid.Listener{Session: k.Session, User: k.User}) {
		return grid.Only(nil, k.Session)
	}
	return grid.Only(nil, 0)
}

// checkPending returns an error if k already has PendingMax unanswered requests. Writes with a
// request id are counted separately.
func (l *Loop) checkPending(k *Conn) error {
	return l.checkLimit(k.pending(), "linearizable reads, reads of history, signals and such")
}
