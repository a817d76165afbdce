package authoritative

import (
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/named"
)

// A client numbers its calls, and sends each one again until it has the answer. The match passes
// them to the handler once and in order, and keeps their outcomes. These are saved with the
// handler's state, so a checkpoint has either both a call's effect and its outcome, or neither.

// The limits of what a match remembers of calls.
const (
	CallersPerUserMax = 4              // clients of one user, such as reloaded pages
	CallersMax        = 2 * PlayersMax // clients in one match, including those that have left
	AnswersBytesMax   = 256 << 10      // answers that may have to be sent again
)

// callerLife is how long a client is remembered. It stops repeating a call after half that time.
const callerLife = 10 * time.Minute

// repeatEvery limits how often one answer is sent again, because no script limit covers that, and
// it may be far larger than the call. The SDKs wait twice as long.
const repeatEvery = 500 * time.Millisecond

// calls remembers a match's calls and their answers.
type calls struct {
	callers     []caller // the least recently used one first
	answerBytes int
	outcomes    map[int]named.Outcome // that the running Loop has set, by input
	answers     []match.DataEvent     // to send after the tick's frames; Session is the recipient
}

// caller is one client of a user.
type caller struct {
	user   grid.ID
	name   string
	next   uint64     // the number of its next new call
	past   []pastCall // the calls for which it may still wait, in order
	usedAt int64      `codec:"-"`
}

type pastCall struct {
	number      uint64
	fingerprint uint64
	outcome     *named.Outcome // nil until the handler has run
	repeatedAt  int64          `codec:"-"`
}

var (
	reusedOutcome  = named.Failure("this call's number was used for another call")
	tooManyOutcome = named.Failure("too many calls have no answer yet")
	droppedOutcome = named.Outcome{Unknown: true,
		Error: "the call has run before, and its answer was not kept"}
	pendingOutcome = named.Outcome{Unknown: true,
		Error: "the message's function did not finish within its tick"}
)

func (x *calls) setOutcome(input int, o named.Outcome) {
	if x.outcomes == nil {
		x.outcomes = make(map[int]named.Outcome)
	}
	x.outcomes[input] = o
}

// admit reports whether a call is new and its turn has come. It answers a repeated one.
func (x *calls) admit(in *Input, now int64) bool {
	call, err := named.ParseCall(in.Data)
	if err != nil {
		x.answers = append(x.answers, match.DataEvent{Session: in.Session, OpCode: named.OpCode,
			Data: named.Rejection("", err.Error())})
		return false
	}
	c := x.useCaller(in.Sender, call.Caller, now)
	x.forgetCalls(c, call.Oldest)
	switch {
	case call.Number > c.next: // an earlier call was lost, so the client sends both again
	case call.Number < c.next:
		if o := c.repeat(call, c.usedAt); o != nil {
			x.queueAnswer(in, call, *o)
		}
	case len(c.past) >= named.CallsMax:
		x.queueAnswer(in, call, tooManyOutcome)
	default:
		c.past = append(c.past, pastCall{number: call.Number, fingerprint: call.Fingerprint()})
		c.next++
		return true
	}
	return false
}

func (c *caller) find(number uint64) *pastCall {
	i := slices.IndexFunc(c.past, func(p pastCall) bool { return p.number == number })
	if i < 0 {
		return nil
	}
	return &c.past[i]
}

// repeat returns the outcome of a repeated call. It is nil if the first one is in the same tick, or
// if the outcome has just been repeated.
func (c *caller) repeat(call named.Call, now int64) *named.Outcome {
	past := c.find(call.Number)
	switch {
	case past == nil:
		return &droppedOutcome
	case past.fingerprint != call.Fingerprint():
		return &reusedOutcome
	case past.outcome == nil || now-past.repeatedAt < repeatEvery.Microseconds():
		return nil
	}
	past.repeatedAt = now
	return past.outcome
}

func (x *calls) findCaller(user grid.ID, name string) int {
	for i := len(x.callers) - 1; i >= 0; i-- {
		if c := &x.callers[i]; c.user == user && c.name == name {
			return i
		}
	}
	return -1
}

// useCaller finds or adds a caller. The result is valid until the next use.
func (x *calls) useCaller(user grid.ID, name string, now int64) *caller {
	c := caller{user: user, name: name}
	if i := x.findCaller(user, name); i >= 0 {
		c = x.callers[i]
		x.callers = slices.Delete(x.callers, i, i+1)
	} else {
		x.makeRoomForCaller(user, now)
	}
	c.usedAt = now
	x.callers = append(x.callers, c)
	return &x.callers[len(x.callers)-1]
}

// makeRoomForCaller evicts the user's own clients first, so that one user cannot make the match
// forget the calls of others.
func (x *calls) makeRoomForCaller(user grid.ID, now int64) {
	var own []int
	for i := range x.callers {
		if x.callers[i].user == user {
			own = append(own, i)
		}
	}
	if len(own) >= CallersPerUserMax {
		x.dropCaller(own[0])
	}
	for len(x.callers) > 0 {
		hasExpired := now-x.callers[0].usedAt > callerLife.Microseconds()
		if !hasExpired && len(x.callers) < CallersMax {
			break
		}
		x.dropCaller(0)
	}
}

func (x *calls) dropCaller(i int) {
	c := &x.callers[i]
	x.forgetCalls(c, c.next)
	x.callers = slices.Delete(x.callers, i, i+1)
}

// forgetCalls drops a caller's calls before the oldest one for which it waits. Those that have not
// arrived yet will not run.
func (x *calls) forgetCalls(c *caller, oldest uint64) {
	c.next = max(c.next, oldest)
	for len(c.past) > 0 && c.past[0].number < oldest {
		x.answerBytes -= c.past[0].size()
		c.past = c.past[1:]
	}
}

func (p *pastCall) size() int {
	if p.outcome == nil || p.outcome.Unknown {
		return 0
	}
	return len(p.outcome.Value) + len(p.outcome.Error)
}

// finish keeps and queues the outcomes of the calls among a tick's inputs.
func (x *calls) finish(inputs []Input, isCutShort bool) {
	for i := range inputs {
		in := &inputs[i]
		if in.OpCode != named.OpCall {
			continue
		}
		outcome, isAnswered := x.outcomes[i]
		if !isAnswered && isCutShort {
			continue // the client learns that the match has ended or moved
		}
		if !isAnswered {
			outcome = pendingOutcome
		}
		call, _ := named.ParseCall(in.Data) // admit has checked it
		x.keepOutcome(in.Sender, call, outcome)
		x.queueAnswer(in, call, outcome)
	}
	clear(x.outcomes)
}

func (x *calls) keepOutcome(user grid.ID, call named.Call, o named.Outcome) {
	i := x.findCaller(user, call.Caller)
	if i < 0 {
		return
	}
	past := x.callers[i].find(call.Number)
	if past == nil { // a later call of the same tick has given it up
		return
	}
	past.outcome = &o
	x.answerBytes += past.size()
	x.trimAnswers()
}

// trimAnswers drops the answers that have most probably arrived, until the rest fits.
func (x *calls) trimAnswers() {
	for _, c := range x.callers {
		for i := range c.past {
			if x.answerBytes <= AnswersBytesMax {
				return
			}
			if size := c.past[i].size(); size > 0 {
				x.answerBytes -= size
				c.past[i].outcome = &droppedOutcome
			}
		}
	}
}

func (x *calls) queueAnswer(in *Input, call named.Call, o named.Outcome) {
	x.answers = append(x.answers,
		match.DataEvent{Session: in.Session, OpCode: named.OpCall, Data: call.Answer(o)})
}

// sendAnswers keeps the answers of a session on a slow link until the session has its frames.
func (x *calls) sendAnswers(out *output, isBehind func(grid.SessionID) bool) {
	if len(x.answers) == 0 {
		return
	}
	counts := map[grid.SessionID]int{}
	for _, a := range x.answers {
		counts[a.Session]++
	}
	var kept []match.DataEvent
	for _, a := range x.answers {
		// Repeated calls must not pile up.
		if isBehind(a.Session) && counts[a.Session] <= named.CallsMax {
			kept = append(kept, a)
			continue
		}
		e := match.DataEvent{OpCode: a.OpCode, Data: a.Data, Reliable: true}
		out.send(e, []grid.SessionID{a.Session})
	}
	x.answers = kept
}

// restore gives each caller a full life again, because the nodes' clocks may differ.
func (x *calls) restore(saved []caller, now int64) {
	x.callers = saved
	for i := range saved {
		saved[i].usedAt = now
		for _, past := range saved[i].past {
			x.answerBytes += past.size()
		}
	}
}
