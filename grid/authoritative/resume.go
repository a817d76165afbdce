package authoritative

import (
	"context"
	"errors"
	"fmt"

	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
)

var errLost = errors.New("the match was lost with its node and has no checkpoint")

// resume takes over a match from its previous host, and restores the match's state.
func (l *loop) resume() error {
	last := l.record
	l.record.host = l.host.Cluster.Self()
	l.record.epoch = last.epoch + 1
	l.record.version = 0
	// Claim before asking for the state. The slot then refuses the previous host's commands (I2),
	// so the checkpoint in the reply is the last one.
	reply, err := call.Reply[claimReply](l.host.command(kindClaim, &change{record: l.record}))
	if err != nil {
		l.rescan = l.host.pause(l.host.ctx, retryDelay)
		return errNotOwner
	}
	saved, err := l.askLastHost(&last, len(reply.checkpoint) > 0)
	whole := err == nil
	switch {
	case whole:
	case fault.CodeOf(err) == fault.NotFound:
		return ErrOver
	// The previous host could not save the match. End it, because resuming from an old checkpoint
	// would undo progress.
	case fault.CodeOf(err) == fault.FailedPrecondition:
		return err
	case len(reply.checkpoint) == 0:
		return fmt.Errorf("%w: %w", errLost, err)
	default:
		saved, err = l.readCheckpoint(reply)
		if err != nil {
			l.rescan = l.host.pause(l.host.ctx, retryDelay)
			return errNotOwner
		}
	}
	if err := l.restore(saved); err != nil {
		return err
	}
	l.host.resumed.Add(1)
	l.attendance.isStale = true
	if !whole && l.endErr == nil {
		l.output.send(match.DataEvent{OpCode: OpResumed, Reliable: true,
			Data: fmt.Appendf(nil, `{"reason":"resumed","tick":%d}`, l.tick)}, nil)
	}
	return nil
}

// readCheckpoint returns the whole checkpoint of a match that this loop has claimed.
func (l *loop) readCheckpoint(claimed claimReply) (saved []byte, _ error) {
	ctx, cancel := context.WithTimeout(l.host.ctx, commandTimeout)
	defer cancel()
	for index := range claimed.parts {
		q := partQuery{l.key, index}
		part, err := call.Reply[partReply](
			l.host.slots().Query(ctx, l.slot, kindGetPart, q.Codec().Append(nil, q)))
		if err != nil {
			return nil, err
		}
		saved = append(saved, part.data...)
	}
	return append(saved, claimed.checkpoint...), nil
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
	saved, err := l.save()
	if err != nil && l.rules.Ends {
		l.log().Error("cannot move the match", "error", err)
		return l.encodeFailure(), nil
	}
	if err != nil {
		_ = l.handler.Terminate(l.tick) // the error is ignored, because the match ends anyway
		err = fault.New(fault.FailedPrecondition, "cannot move the match: %s",
			fault.Of(err).Message)
	}
	return saved, err
}
