package authoritative

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/script/job"
)

// A step sends a signal again until it has the answer, as it does with any write. The signal
// therefore has the step's request ID, and the match saves the latest ones with their answers.

// SignallersMax is how many steps' latest signals a match remembers.
const SignallersMax = 1024

// signalWaitMax is how long a step waits for a match to answer. That match may be waiting for the
// step's own. It is below the default time limit of a script, which can thus catch the error.
const signalWaitMax = 3 * time.Second

func (g gateway) signal(
	ctx context.Context, c *grid.Caller, r *SignalRequest,
) (SignalReply, error) {
	if g.Matches == nil {
		return SignalReply{}, errNotFound
	}
	if err := c.Limits.CheckData(len(r.Data)); err != nil {
		return SignalReply{}, err
	}
	id := grid.StepRequest(ctx)
	if id.Seq == 0 {
		answer, err := g.Matches.Ask(ctx, r.ID,
			pack.AppendString(newMessage(askSignal, r.ID, 1), r.Data))
		return SignalReply{string(answer)}, err
	}
	message := pack.AppendString(newMessage(askSignal, r.ID, 3), r.Data)
	message = pack.AppendUint(pack.AppendBytes(message, id.Client[:]), id.Seq)
	ctx, cancel := context.WithTimeout(ctx, signalWaitMax)
	defer cancel()
	answer, err := g.Matches.Ask(ctx, r.ID, message)
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		err = job.ErrUnanswered
	case errors.Is(err, errBusy): // without its delay, so that the step does not wait
		err = fault.New(errBusy.Code, "%s", errBusy.Message)
	}
	return SignalReply{string(answer)}, err
}

// pastSignal is a step's latest signal.
type pastSignal struct {
	client    grid.ID
	number    uint64
	answer    string
	isPending bool // the handler is running
	isDropped bool // the answer was not kept
	isLate    bool // its step may have stopped waiting, and so is likely to send it again
}

// readSignalRequest reads the n fields of askSignal.
func readSignalRequest(in *pack.Cursor, n int) (data string, s pastSignal, err error) {
	data = string(in.String())
	if n > 1 {
		s.client, err = grid.ReadID(in)
		s.number = in.Uint()
	}
	return data, s, err
}

// signal serves a signal that has arrived at the given time. Its number is 0 unless it comes from a
// step.
func (l *loop) signal(data string, s pastSignal, came int64) ([]byte, error) {
	isFromStep := s.number != 0
	past := l.signals.find(s)
	if past == nil {
		if isFromStep {
			l.signals.begin(s)
		}
		s.answer = l.deliver(callback{kind: signalCallback, text: data})
		l.signals.finish(s.answer)
		past = &s
	}
	if isFromStep {
		waited := time.Duration(l.host.Clock.Micros()-came) * time.Microsecond
		kept := l.signals.find(s)
		kept.isLate = kept.isLate || waited > signalWaitMax/2
		l.keeper.storeForSignal()
	}
	switch {
	case errors.Is(l.endErr, errNotOwner), l.lease.isClaimed(), l.steps.current != nil:
		return nil, errUnsaved
	case l.hasFailed():
		return nil, fault.New(fault.FailedPrecondition, "the match has failed: %s",
			fault.Of(l.endErr).Message)
	case past.isDropped || past.number > s.number:
		return nil, grid.ErrDropped
	}
	return []byte(past.answer), checkSize("an answer", len(past.answer), grid.DataBytesCeiling)
}

// signals remembers the signals that steps have sent to a match.
type signals struct {
	past []pastSignal // the oldest first
}

// find returns the signal if it has run, or a later one of the same step.
func (x *signals) find(s pastSignal) *pastSignal {
	for i, past := range x.past {
		if past.client == s.client && past.number >= s.number {
			return &x.past[i]
		}
	}
	return nil
}

// begin precedes the callback, so that a checkpoint with that step also has the signal's ID.
func (x *signals) begin(s pastSignal) {
	x.past = slices.DeleteFunc(x.past, func(p pastSignal) bool { return p.client == s.client })
	if len(x.past) >= SignallersMax {
		oldest := max(slices.IndexFunc(x.past, func(p pastSignal) bool { return !p.isLate }), 0)
		x.past = slices.Delete(x.past, oldest, oldest+1)
	}
	s.isPending = true
	x.past = append(x.past, s)
}

// finish keeps the answer to the pending signal, if any. It drops the oldest answers to make room.
func (x *signals) finish(answer string) {
	last := len(x.past) - 1
	if last < 0 || !x.past[last].isPending {
		return
	}
	x.past[last].isPending = false
	x.past[last].answer = answer
	room := AnswersBytesMax
	for i := range slices.Backward(x.past) {
		p := &x.past[i]
		room -= len(p.answer)
		if room < 0 && p.answer != "" {
			p.answer = ""
			p.isDropped = true
		}
	}
}
