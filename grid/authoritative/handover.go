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

// carriedBytesMax limits the inputs that move with a match, and also its unsent messages. Together
// with the largest state, they must fit into one message between nodes.
const carriedBytesMax = 1 << 20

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
	state, err := l.steps.handlerState()
	if err == nil {
		m := l.snapshot(state)
		m.addQueues(l)
		return m.append(nil), nil
	}
	if l.rules.Ends {
		l.log().Error("cannot move the match", "error", err)
		return l.encodeFailure(), nil
	}
	_ = l.handler.Terminate(l.tick) // the error is ignored, because the match ends anyway
	return nil, fault.New(fault.FailedPrecondition, "cannot move the match: %s",
		fault.Of(err).Message)
}

// addQueues takes the loop's queued inputs and held messages. No checkpoint may have those, because
// it can be resumed more than once.
func (m *savedMatch) addQueues(l *loop) {
	if !l.host.slots().AtLevel(detourLevel) {
		return
	}
	m.inputs = l.inbox.takeOldest(carriedBytesMax)
	room := carriedBytesMax
	for _, held := range l.output.held {
		// A handler can name the session 0, which has no encoding.
		to := slices.DeleteFunc(held.to, func(s grid.SessionID) bool { return s == 0 })
		isForNobody := to != nil && len(to) == 0
		if held.reply != nil || isForNobody {
			continue
		}
		event := held.event.Append(nil)
		room -= len(event) + len(to)*sessionBytesMax
		if room < 0 {
			return
		}
		m.messages = append(m.messages, carriedMessage{event, to})
	}
}

// sessionBytesMax is the encoded size of a session's id.
const sessionBytesMax = 10

// restoreQueues needs the handler's rules.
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
		l.output.send(e, message.to)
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
