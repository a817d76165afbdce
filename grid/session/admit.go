package session

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// A party decides who may join it, but only a user's slot can put that user's session on the
// party's stream. The party therefore sends KindAdmit to the user's slot. The slot reports any
// failure, so the party never waits for a member who cannot join.

// PartiesMax is the maximum number of parties per session.
const PartiesMax = 8

// AdmitCommand returns a KindAdmit body, which asks the user's slot to put a session on a stream.
// The streams argument is the maximum number of streams per session. If the command fails, the
// stream receives a presence.LeaveRequest and the session receives the error.
func AdmitCommand(user grid.ID, session grid.SessionID, key string, streams int) []byte {
	return appendJoinBody(nil, joinBody{leaveBody: leaveBody{user, session, []byte(key)},
		most: streams, hasRemovals: true, removals: uncounted})
}

func (s *Sessions) admit(t *grid.Turn, r joinBody) (err error) {
	e, found := s.find(&r.user, r.session)
	if found {
		err = e.mayEnter(t, r.key, r.hidden, r.most)
	}
	if found && err == nil {
		err = e.mayJoinParty(r.key)
	}
	switch {
	case !found || err != nil:
		s.leave(t, entry{id: r.session}, r.key)
	case s.addStream(t, e, r.key, r.status, r.hidden):
		pushMoved(t, e, r.key, true)
	}
	if err != nil {
		pushRefused(t, e, r.key, fault.Of(err))
	}
	return nil
}

// mayJoinParty returns an error if joining would put the session in more than PartiesMax parties.
func (e entry) mayJoinParty(key []byte) error {
	parties := 0
	for k := range e.streams.all {
		if grid.StreamKind(k[0]) == grid.StreamParty {
			parties++
		}
	}
	if grid.StreamKind(key[0]) != grid.StreamParty || parties < PartiesMax ||
		e.streams.find(key) >= 0 {
		return nil
	}
	return fault.New(fault.ResourceExhausted,
		"the session is in %d parties, the most there may be: leave one first", PartiesMax)
}

// pushRefused tells a session that it is not on a stream, and why.
func pushRefused(t *grid.Turn, e entry, key []byte, why *fault.Error) {
	Refused{pack.View(key), why.Code, why.Message, why.Reason, ""}.push(t, e)
}

func (r Refused) push(t *grid.Turn, to entry) {
	if t.Effects != nil {
		t.Effects.Push(to.address(), KindRefused, appendRefused(t.Effects.Begin(), r))
	}
}
