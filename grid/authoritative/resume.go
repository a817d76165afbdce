package authoritative

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
)

var errLost = errors.New("it was lost with its node, and has no checkpoint")

// resume claims a match that another loop has run, and goes on with it.
func (l *loop) resume() error {
	last := l.record
	l.record.host, l.epoch, l.told = l.host.Cluster.Self(), last.epoch+1, last.Entry
	reply, err := l.host.command(kindClaim, &change{record: l.record})
	if err != nil {
		l.deposed = l.host.pause(l.host.ctx, againIn)
		return errGone
	}
	in := pack.NewCursor(reply)
	in.Fields(1)
	checkpoint := in.Bytes()
	saved, err := l.askLastHost(&last, len(checkpoint) > 0)
	whole := err == nil
	switch {
	case whole:
	case len(checkpoint) == 0:
		return fmt.Errorf("%w: %w", errLost, err)
	default:
		saved = checkpoint
	}
	if err := l.restore(saved); err != nil {
		return err
	}
	l.host.resumed.Add(1)
	if l.changed = true; !whole {
		l.Broadcast(match.DataEvent{OpCode: OpResumed, Reliable: true,
			Data: fmt.Appendf(nil, `{"reason":"resumed","tick":%d}`, l.tick)}, nil)
	}
	return nil
}

// askLastHost returns the match as the loop before has it, which then ends.
func (l *loop) askLastHost(last *record, hasCheckpoint bool) ([]byte, error) {
	if last.host.Node() == l.host.Cluster.Self().Node() {
		return nil, errors.New("it ran here before")
	}
	patience := askMax
	if hasCheckpoint {
		patience = handOverMax
	}
	ctx, cancel := context.WithTimeout(l.host.ctx, patience)
	defer cancel()
	return l.host.ask(ctx, last.host.Node(),
		pack.AppendUint(begin(askHandOver, l.ID, 1), last.epoch))
}

// handOver ends the loop, and returns what another needs to go on that has claimed the match.
func (l *loop) handOver(epoch uint64) ([]byte, error) {
	if epoch != l.epoch {
		return nil, errElsewhere
	}
	l.over, l.deposed = errGone, true
	return l.save()
}

// restore takes what save has made.
func (l *loop) restore(saved []byte) (err error) {
	in := pack.NewCursor(saved)
	more := in.Fields(5)
	l.tick, l.Label = in.Int(), string(in.String())
	l.every = time.Duration(in.Int()) * time.Microsecond
	players, err := readPlayers(&in)
	state := in.Bytes()
	if err = errors.Join(err, in.End(more)); err != nil {
		return fmt.Errorf("read what was saved of it: %w", err)
	}
	l.present = make(map[grid.SessionID]Player, len(players))
	for _, p := range players {
		l.present[p.Session] = p
	}
	if l.handler, err = l.host.Open(l.Module, l.ID, l); err != nil {
		return err
	}
	return l.handler.Restore(l.tick, Settings{l.Rate, l.Label, l.every}, state)
}
