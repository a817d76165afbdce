package authoritative

import (
	"context"
	"errors"
	"fmt"

	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
)

var errLost = errors.New("the match was lost with its node and has no checkpoint")

// resume takes over a match from its previous host, and restores the match's state.
func (l *loop) resume() error {
	// The slot may have left while its records were read, and a claim would take the match back.
	if _, leased := l.host.Cluster.Leads(l.slot); !leased {
		l.rescan = true
		return errNotOwner
	}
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
	// Without regular checkpoints, this one is only from the latest payment, and is for Ended.
	if !whole && l.keeper.interval == 0 && l.endErr == nil {
		return errTerminated
	}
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
