package authoritative

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
)

// carriedOverhead is the most that a carriedInput or carriedMessage adds to its event and list.
const carriedOverhead = 24

// carriedInput is a queued input that moves with its match. Returning it to its player's node would
// lose it if that node has stopped meanwhile.
type carriedInput struct {
	event []byte // an encoded DataEvent
	at    int64
	from  uint32
}

// carriedMessage is a message that a durable match has held back. The next host sends it.
type carriedMessage struct {
	event []byte           // an encoded DataEvent
	to    []grid.SessionID // empty for everyone
}

// askLastHost requests the match's current state from its previous host. That host then stops
// running the match.
func (l *loop) askLastHost(last *record, hasCheckpoint bool) ([]byte, error) {
	if last.host.Node() == l.host.Cluster.Self().Node() {
		return nil, errors.New("this node was the previous host")
	}
	ctx, cancel := context.WithTimeout(l.host.ctx, handOverMax)
	defer cancel()
	patience := unreachableMax
	if hasCheckpoint {
		patience = 2 * retryDelay // players are waiting, so fall back to the checkpoint quickly
	}
	for until := l.host.Clock.Micros() + patience.Microseconds(); ; {
		saved, err := l.host.ask(ctx, last.host.Node(),
			pack.AppendUint(newMessage(askHandOver, l.record.ID, 1), last.epoch))
		mayRetry := fault.CodeOf(err) == fault.Unavailable && l.host.Clock.Micros() < until
		if !mayRetry || !l.host.pause(ctx, retryDelay) {
			return saved, err
		}
	}
}

// handOver stops the loop and returns the match's encoded state, to be sent to the new host.
func (l *loop) handOver(epoch uint64) ([]byte, error) {
	if epoch != l.record.epoch {
		return nil, errElsewhere
	}
	l.clock.advanceTo(l.host.Clock.Micros())
	l.endErr = l.lease.giveUp()
	l.output.awaitDelivery()
	saved, err := l.save()
	if err == nil {
		return l.withInputs(l.withMessages(saved)), nil
	}
	if l.rules.Ends || l.tasks.exist() {
		l.log().Error("cannot move the match", "error", err)
		return l.encodeFailure(), nil
	}
	_ = l.handler.Terminate(l.tick) // the error is ignored, because the match ends anyway
	return nil, fault.New(fault.FailedPrecondition, "cannot move the match: %s",
		fault.Of(err).Message)
}

// withMessages adds the held messages to a savedMatch for the next host. No checkpoint may have
// them or any inputs, because it can be resumed more than once.
func (l *loop) withMessages(saved []byte) []byte {
	// sessionIDBytes is the encoded size of a session's id.
	const sessionIDBytes = 10
	if !l.host.slots().AtLevel(detourLevel) {
		return saved
	}
	var messages []carriedMessage
	room := handOverBytesMax - len(saved)
	for _, held := range l.output.held {
		to := slices.DeleteFunc(slices.Clone(held.to), isNoSession)
		isForNobody := to != nil && len(to) == 0
		if held.reply != nil || isForNobody {
			continue
		}
		event := held.event.Append(nil)
		room -= len(event) + len(to)*sessionIDBytes + carriedOverhead
		if room < 0 {
			l.log().Warn("a moving match has too many unsent messages, so some are dropped")
			break
		}
		messages = append(messages, carriedMessage{event, to})
	}
	if len(messages) == 0 {
		return saved
	}
	return amend(saved, func(m *savedMatch) { m.messages = messages })
}

// isNoSession reports whether a handler has named the session 0, which has no encoding.
func isNoSession(s grid.SessionID) bool { return s == 0 }

// withInputs moves the queued inputs into a savedMatch. Any that do not fit stay in the inbox, and
// so return to their nodes.
func (l *loop) withInputs(saved []byte) []byte {
	if !l.host.slots().AtLevel(detourLevel) {
		return saved
	}
	taken := l.inbox.takeOldest(handOverBytesMax - len(saved))
	if len(taken) == 0 {
		return saved
	}
	return amend(saved, func(m *savedMatch) { m.inputs = taken })
}

// amend changes a savedMatch that this node has encoded, and keeps the history after it.
func amend(saved []byte, change func(*savedMatch)) []byte {
	var m savedMatch
	in := pack.NewCursor(saved)
	if m.decode(&in) != nil {
		return saved // the next host reports the error
	}
	change(&m)
	return append(m.append(nil), in.Rest()...)
}

// restoreQueues takes over the previous host's inputs and messages.
func (m *savedMatch) restoreQueues(l *loop) error {
	var carried inputs
	for _, in := range m.inputs {
		if _, err := decodeEvent(in.event); err != nil {
			return err
		}
		carried.add(in.event, arrival{in.at, in.from})
	}
	// They are older than the inputs that have reached this node directly.
	l.host.dropped.Add(l.inbox.putBack(carried))

	for _, message := range m.messages {
		e, err := decodeEvent(message.event)
		if err != nil {
			return err
		}
		if len(message.to) == 0 {
			message.to = nil
		}
		l.output.held = append(l.output.held, heldOutput{event: e, to: message.to})
		// A match that has ended gets no handler to say so, and must still be stored first.
		l.rules.Durable = true
	}
	return nil
}

func decodeEvent(event []byte) (match.DataEvent, error) {
	e, err := match.DecodeDataEvent(new(pack.NewCursor(event)))
	if err != nil {
		return e, fmt.Errorf("decode a moved match's queue: %w", err)
	}
	return e, nil
}
