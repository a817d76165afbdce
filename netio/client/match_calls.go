package client

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/named"
)

const (
	// callTimeout is the time limit of a match call whose context has no deadline.
	callTimeout = time.Minute
	// callBytesMax is a size of the name and value that every server accepts. Its refusal of more
	// would leave a gap in the numbers, which would hold up later calls.
	callBytesMax = 16_000
	// callExtraBytes is the most that a call's frame adds to them.
	callExtraBytes = 128

	overdueMin      = time.Second
	overdueMax      = 5 * time.Second
	checkCallsEvery = 250 * time.Millisecond
)

// matchCalls holds the calls of a match that answers them. Client.mu guards it. The goroutines that
// wait in Match.Call do all the sending.
type matchCalls struct {
	caller     string
	waiting    []*matchCall // in the order of the calls
	lastNumber uint64
	due        chan struct{} // signalled when a call may have to be sent
	// behind means that the shared state may be missing the effect of a call, so answers wait for
	// the next frame.
	behind bool
}

type matchCall struct {
	name     string
	message  []byte    // from named.Encode
	deadline time.Time // on the wall clock, which keeps running while the device sleeps

	number    uint64 // 0 until it is first sent, so that a call which fails earlier leaves no gap
	sends     int
	overdueAt time.Time // zero while the call has to be sent
	request   *call     // the latest match.send
	answer    *named.Answer

	done chan struct{} // closed when the call has left matchCalls.waiting
	err  error         // counts only if there is no answer
}

// Call sends a named message to a handler from defineMatch, and returns the result of the message's
// function. Shared then shows the call's effect. Calls apply once and in order, also across
// reconnects and failovers. One that is made while the client is disconnected waits.
//
// If the handler rejects the call, the error is INVALID_ARGUMENT with the handler's text. The call
// also fails when the match ends, when ctx ends, after a minute if ctx has no deadline, and after
// RetryFor. Such an error has Unknown set if the call was sent. At most 32 calls may wait, each of
// up to 16,000 bytes.
func (m *Match) Call(ctx context.Context, name string, value any) (named.Message, error) {
	if err := m.checkPlayer("make calls"); err != nil {
		return named.Message{}, err
	}
	k, err := newMatchCall(ctx, name, value)
	if err != nil {
		return named.Message{}, err
	}
	if err := m.addCall(k); err != nil {
		return named.Message{}, err
	}
	ticker := time.NewTicker(checkCallsEvery)
	defer ticker.Stop()
	for {
		m.client.mu.Lock()
		if err := ctx.Err(); err != nil {
			m.calls.giveUp(k, fault.New(contextCode(err), "no answer before the context ended"))
		}
		m.flushCalls(time.Now())
		m.client.mu.Unlock()
		if isClosed(k.done) {
			return k.result()
		}
		select {
		case <-k.done:
		case <-ctx.Done():
		case <-m.calls.due:
		case <-ticker.C:
		}
	}
}

func newMatchCall(ctx context.Context, name string, value any) (*matchCall, error) {
	message, err := named.Encode(name, value)
	if err != nil {
		return nil, fault.New(fault.InvalidArgument, "%v", err)
	}
	timeout := callTimeout
	if _, has := ctx.Deadline(); has {
		timeout = RetryFor
	}
	return &matchCall{name: name, message: message, deadline: time.Now().Round(0).Add(timeout),
		done: make(chan struct{})}, nil
}

func (k *matchCall) result() (named.Message, error) {
	switch a := k.answer; {
	case a == nil:
		return named.Message{}, k.err
	case a.Unknown:
		return named.Message{}, &fault.Error{Code: fault.Unknown, Message: a.Error, Unknown: true}
	case a.Error != "":
		return named.Message{}, &fault.Error{Code: fault.InvalidArgument, Message: a.Error}
	default:
		answer := a.Message
		answer.Name = k.name
		return answer, nil
	}
}

func (s *Stream) addCall(k *matchCall) error {
	s.client.mu.Lock()
	defer s.client.mu.Unlock()
	switch ended := cmp.Or(s.err, s.client.mu.err); {
	case ended != nil:
		return fault.New(fault.FailedPrecondition, "%s", fault.Of(ended).Message)
	case s.calls == nil:
		return fault.New(fault.FailedPrecondition, "this match does not answer calls: "+
			"it needs a handler from defineMatch")
	case len(s.calls.waiting) >= named.CallsMax:
		e := fault.New(fault.ResourceExhausted, "%d calls are waiting for the match",
			named.CallsMax)
		e.Retry = overdueMin
		return e
	}
	s.calls.waiting = append(s.calls.waiting, k)
	return nil
}

// startCalls prepares a match that answers calls. The caller holds mu.
func (s *Stream) startCalls(r *authoritative.JoinReply) {
	if !r.Calls || s.calls != nil {
		return
	}
	s.calls = &matchCalls{caller: rand.Text(), due: make(chan struct{}, 1), behind: r.Shares}
}

// flushCalls fails the calls that cannot go on, and sends those that are due, in order. The caller
// holds mu.
func (s *Stream) flushCalls(now time.Time) {
	// This precedes sending, because after a long sleep the match may have forgotten the caller.
	for _, k := range slices.Clone(s.calls.waiting) {
		if problem := k.check(now, s.client.mu.frameMax); problem != nil {
			s.calls.giveUp(k, problem)
		} else if k.answer == nil && !k.overdueAt.IsZero() && now.After(k.overdueAt) {
			s.resendCalls()
		}
	}
	if s.client.mu.leaving || s.pending { // disconnected, or not in the match yet
		return
	}
	for _, k := range s.calls.waiting {
		if k.answer != nil || !k.overdueAt.IsZero() {
			continue
		}
		if !s.sendCall(k, now) {
			return
		}
	}
}

func (k *matchCall) check(now time.Time, frameBytesMax int) *fault.Error {
	most := min(callBytesMax, frameBytesMax-callExtraBytes)
	switch {
	case len(k.message) > most:
		return fault.New(fault.InvalidArgument, "it has %d bytes, but the limit is %d",
			len(k.message), most)
	case now.After(k.deadline):
		return fault.New(fault.DeadlineExceeded, "no answer in time")
	}
	return nil
}

// sendCall reports whether it could queue the call for the connection. The caller holds mu.
func (s *Stream) sendCall(k *matchCall, now time.Time) bool {
	c, all := s.client, s.calls
	number := cmp.Or(k.number, all.lastNumber+1)
	oldest := cmp.Or(all.waiting[0].number, number)
	isQueued := k.request != nil && !k.request.finished && !k.request.inFlight
	if isQueued || number >= oldest+named.CallsMax {
		return false
	}
	k.number = number
	all.lastNumber = max(all.lastNumber, number)
	k.overdueAt = now.Add(min(overdueMin<<min(k.sends, 8), overdueMax))
	k.sends++
	data := named.Call{Caller: all.caller, Number: number, Oldest: oldest}.Encode(k.message)
	k.request = c.request(&match.Send.Op,
		&match.SendRequest{Key: s.key, OpCode: named.OpCall, Data: data})
	k.request.made = now
	k.request.hook = func(error) {} // after an error, the answer becomes overdue
	c.enqueue(k.request)
	c.wake()
	return true
}

// resendCalls has all unanswered calls sent again, because they or their answers may have been
// lost. The caller holds mu.
func (s *Stream) resendCalls() {
	if s.calls == nil {
		return
	}
	s.calls.behind = s.shared != nil // frames may have been lost too
	for _, k := range s.calls.waiting {
		k.overdueAt = time.Time{}
	}
	select {
	case s.calls.due <- struct{}{}:
	default:
	}
}

// isAnswer reports whether match data answers a call. In a match without calls, a game may use the
// op code for its own data.
func (s *Stream) isAnswer(e *match.DataEvent) bool {
	return s.calls != nil && e.OpCode == named.OpCall && e.Session == 0
}

// onAnswer may retain the data.
func (all *matchCalls) onAnswer(data []byte) {
	a, err := named.ParseAnswer(data)
	if err != nil || a.Caller != all.caller { // after a malformed answer, the call times out
		return
	}
	for _, k := range all.waiting {
		if k.sends > 0 && k.number == a.Number && k.answer == nil {
			k.answer = &a
		}
	}
	all.release()
}

// noteFrame notes a frame of shared state, and whether it has brought the copy up to date.
func (all *matchCalls) noteFrame(applied bool) {
	if all != nil {
		all.behind = !applied
		all.release()
	}
}

func (all *matchCalls) release() {
	if all.behind {
		return
	}
	for _, k := range slices.Clone(all.waiting) {
		if k.answer != nil {
			all.finish(k, nil)
		}
	}
}

// end fails the unanswered calls.
func (all *matchCalls) end(why error) {
	for all != nil && len(all.waiting) > 0 {
		all.giveUp(all.waiting[0], fault.Of(why))
	}
}

func (all *matchCalls) giveUp(k *matchCall, why *fault.Error) {
	e := *why
	e.Message = fmt.Sprintf("the call %q has failed: %s", k.name, why.Message)
	if k.request != nil && k.request.err != nil {
		e.Message += "; the last reply was " + k.request.err.Error()
	}
	e.Unknown = k.sends > 0
	all.finish(k, &e)
}

func (all *matchCalls) finish(k *matchCall, err error) {
	i := slices.Index(all.waiting, k)
	if i < 0 {
		return
	}
	all.waiting = slices.Delete(all.waiting, i, i+1)
	k.err = err
	close(k.done)
}
