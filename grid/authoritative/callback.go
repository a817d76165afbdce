package authoritative

import (
	"fmt"

	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
)

// The kinds of callbacks. Checkpoints hold these numbers, so a new one needs a feature level.
const (
	tickCallback uint8 = iota + 1
	joinCallback
	leaveCallback
	awayCallback
	backCallback
	signalCallback
	endedCallback
)

// callback is a call of a handler that can be saved and repeated. JoinAttempt is not one, because
// its player asks again after a crash.
type callback struct {
	kind    uint8
	players []Player // who has joined, is away or is back
	leavers []Leaver
	inputs  []Input `codec:"inputs"`
	text    string  // a signal's data, or why the match has ended
}

// deliver calls the handler, unless the match has ended. It returns the answer to a signal.
func (l *loop) deliver(c callback) (answer string) {
	if l.endErr != nil {
		return ""
	}
	l.keeper.unsaved = true // first, so that a durable match holds what the handler sends
	if l.steps.exist() {
		answer, l.endErr = l.steps.begin(c)
		l.noteStep()
	} else {
		answer, l.endErr = l.invoke(&c, l.tick)
		l.noteChange()
	}
	l.finishCalls(c.inputs)
	l.vacancy.check()
	return answer
}

// noteChange records that the handler may change its state, or may have done so.
func (l *loop) noteChange() {
	l.steps.earlier.close()
	l.noteStep()
}

// noteStep is like noteChange, for a change that the earlier steps account for.
func (l *loop) noteStep() {
	l.steps.stateIsOld = true
	l.keeper.unsaved = true
	l.sharing.unshared = true
}

func (l *loop) finishCalls(inputs []Input) {
	if l.rules.Answers {
		isUnfinished := l.steps.current != nil
		l.calls.finish(inputs, l.hasFailed() || isUnfinished)
	}
}

func (l *loop) invoke(c *callback, tick int64) (answer string, err error) {
	switch c.kind {
	case tickCallback:
		clear(l.calls.outcomes) // of an interrupted run
		err = l.handler.Loop(tick, c.inputs)
	case joinCallback:
		err = l.handler.Join(tick, c.players)
	case leaveCallback:
		err = l.handler.Leave(tick, c.leavers)
	case awayCallback, backCallback:
		if h, is := l.handler.(AwayHandler); is {
			err = h.Away(tick, c.players, c.kind == awayCallback)
		}
	case signalCallback:
		answer, err = l.handler.Signal(tick, c.text)
	case endedCallback:
		err = l.handler.(Ender).Ended(tick, c.text)
	default:
		err = fmt.Errorf("the checkpoint has a callback of the unknown kind %d", c.kind)
	}
	return answer, err
}

func appendInputs(b []byte, all []Input) []byte {
	b = pack.AppendArray(b, len(all))
	for i := range all {
		b = all[i].DataEvent.Append(b)
	}
	return b
}

// readInputs returns inputs that refer to the cursor's bytes, and have no arrival times.
func readInputs(in *pack.Cursor) (all []Input, _ error) {
	for range in.Array() {
		e, err := match.DecodeDataEvent(in)
		if err != nil {
			return nil, err
		}
		all = append(all, Input{DataEvent: e})
	}
	return all, nil
}
