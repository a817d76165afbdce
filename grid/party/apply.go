package party

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
)

var (
	errNotFound = fault.New(fault.NotFound,
		"there is no such party: it has ended, or its id is another one")
	errNotLeader = fault.New(fault.PermissionDenied, "only the party's leader may do that")
	errFull      = fault.Define(fault.ResourceExhausted, "party.full",
		"the party is full").
		Formerly("the party is full: the most members are what it was made with")
	errNoMember = fault.New(fault.FailedPrecondition,
		"this session is not in the party, and does not ask to be: see party.get")
	errNoRequest = fault.New(fault.FailedPrecondition,
		"this session does not ask to join the party: see party.get")
	errSelf = fault.New(fault.InvalidArgument,
		"this is the party's leader, who can leave it, or end it: party.leave, party.close")
)

// Apply executes a command and appends its reply, one array, to out. On error it returns a
// *fault.Error and leaves the state and out unchanged. It does not retain body.
func (s *Parties) Apply(t *grid.Turn, kind grid.Kind, body, out []byte) ([]byte, error) {
	in := pack.NewCursor(body)
	n := in.Array()
	reply, err := out, in.Err()
	if err == nil {
		reply, err = s.apply(t, kind, &in, n, out)
	}
	if err != nil {
		return out, fault.Of(err)
	}
	return reply, nil
}

func (s *Parties) apply(
	t *grid.Turn, kind grid.Kind, in *pack.Cursor, n int, out []byte,
) (_ []byte, err error) {
	var r command
	switch kind {
	case KindCreate, KindUpdate:
		var to Settings
		if err = r.decode(in, n, settingsFields); err == nil {
			err = to.read(in)
		}
		if err == nil && kind == KindCreate {
			err = s.create(t, &r, to)
		} else if err == nil {
			err = s.update(t, &r, to)
		}
	case KindLetIn, KindRemove, KindPromote:
		var target grid.SessionID
		if err = r.decode(in, n, 1); err == nil {
			target, err = grid.ReadSession(in)
		}
		if err == nil {
			err = s.decide(t, kind, &r, target)
		}
	case KindTake:
		if err = r.decode(in, n, 0); err == nil {
			return s.take(t, &r, out)
		}
	case KindLeave:
		if err = r.decode(in, n, 0); err == nil {
			s.leave(t, &r)
		}
	case KindClose:
		if err = r.decode(in, n, 0); err == nil {
			err = s.close(t, &r)
		}
	case session.KindRequesterRenamed:
		err = s.renameRequester(t, in)
	default:
		err = grid.NoCommand(unknownCommandPrefix, kind)
	}
	if err != nil {
		return out, err
	}
	return pack.AppendArray(out, 0), nil
}

func (s *Parties) create(t *grid.Turn, r *command, to Settings) error {
	switch _, found := s.byKey.Get(pack.View(r.key)); {
	case found:
		return fault.New(fault.AlreadyExists, "there is a party with this id: draw another one")
	case s.byKey.Len() >= PartiesPerSlotMax:
		return fault.New(fault.ResourceExhausted,
			"this party's slot has %d parties, the most it may: draw another id", PartiesPerSlotMax)
	}
	s.admit(t, r, &party{Settings: to, leader: r.by.at.Session}, r.by)
	return nil
}

// admit makes a session a member, and asks the user's slot to add the session to the party's
// stream.
func (s *Parties) admit(t *grid.Turn, r *command, p *party, m member) {
	next := *p
	m.names = m.names.Clone()
	next.members = with(p.members, m)
	if at := p.leaverIndex(m.at.Session); at >= 0 {
		next.leaving = slices.Clone(p.leaving)
		next.leaving[at].streams = max(r.streams, 1)
	} else {
		sendAdmitted(t, r.key, &m, r.streams)
	}
	s.put(t, r.key, &next)
}

func sendAdmitted(t *grid.Turn, key []byte, m *member, streams int) {
	t.Outbox.Send(grid.SlotOf(m.user[:]), session.KindAdmit,
		session.AdmitCommand(m.user, m.at.Session, string(key), streams))
}

// take adds the caller to an open party, or creates a join request for a closed one.
func (s *Parties) take(t *grid.Turn, r *command, out []byte) ([]byte, error) {
	p, found := s.byKey.Get(pack.View(r.key))
	switch {
	case !found:
		return out, errNotFound
	case find(p.members, r.by.at.Session) >= 0:
		return appendJoinReply(out, JoinReply{In: true}), nil
	case !p.Open && find(p.requests, r.by.at.Session) >= 0:
		return appendJoinReply(out, JoinReply{Before: true}), nil
	case len(p.members) >= p.Size, len(p.leaving) >= LeavingMax:
		return out, errFull
	case p.Open:
		// Drop the join request that the session made while the party was closed.
		if i := find(p.requests, r.by.at.Session); i >= 0 {
			next := *p
			next.requests = without(p.requests, i)
			p = &next
		}
		s.admit(t, r, p, r.by)
		return appendJoinReply(out, JoinReply{In: true}), nil
	case len(p.requests) >= RequestsMax:
		return out, fault.New(fault.ResourceExhausted,
			"%d sessions ask to join the party, the most that may", RequestsMax)
	}
	next, m := *p, r.by
	m.names = m.names.Clone()
	if next.requests = with(p.requests, m); len(p.requests) == 0 {
		next.due = t.Stamp + pollInterval.Microseconds()
	}
	s.put(t, r.key, &next)
	pushMember(t, r.key, &p.members[find(p.members, p.leader)], KindAsked, &m)
	if t.FeatureLevel >= 3 {
		sendSeek(t, r.key, &m)
	}
	return appendJoinReply(out, JoinReply{}), nil
}

// asLeader returns the party that r addresses. It fails unless the caller is the party's leader or
// a backend.
func (s *Parties) asLeader(r *command) (*party, error) {
	p, found := s.byKey.Get(pack.View(r.key))
	switch {
	case !found:
		return nil, errNotFound
	case !r.server && r.by.at.Session != p.leader:
		return nil, errNotLeader
	}
	return p, nil
}

// decide executes a leader's command to accept, remove or promote a session.
func (s *Parties) decide(
	t *grid.Turn, kind grid.Kind, r *command, target grid.SessionID,
) error {
	p, err := s.asLeader(r)
	if err != nil {
		return err
	}
	at, asks := find(p.members, target), find(p.requests, target)
	next := *p
	if asks >= 0 {
		next.requests = without(p.requests, asks)
	}
	switch {
	case kind == KindLetIn && (len(p.members) >= p.Size || len(p.leaving) >= LeavingMax):
		return errFull
	case kind == KindLetIn && asks < 0:
		return errNoRequest
	case kind == KindLetIn:
		s.admit(t, r, &next, p.requests[asks])
	case kind == KindRemove && asks >= 0:
		s.put(t, r.key, &next)
		pushEnded(t, r.key, &p.requests[asks], Declined)
	case at < 0:
		return errNoMember
	case kind == KindPromote:
		next.leader = target
		s.put(t, r.key, &next)
		next.pushLeader(t, r.key)
	case target == p.leader:
		return errSelf
	default:
		s.dismiss(t, r.key, p, at)
		pushEnded(t, r.key, &p.members[at], Removed)
	}
	return nil
}

// dismiss removes a member, and asks the user's slot to remove the session from the stream.
func (s *Parties) dismiss(t *grid.Turn, key []byte, p *party, at int) {
	next, m := *p, &p.members[at]
	// The session has left and rejoined the party, and is not back on the stream yet. Cancel its
	// pending return to the stream.
	if i := p.leaverIndex(m.at.Session); i >= 0 {
		next.leaving = slices.Clone(p.leaving)
		next.leaving[i].streams = 0
	} else {
		next.leaving = with(p.leaving, leaver{session: m.at.Session})
		sendDismissed(t, key, m)
	}
	s.remove(t, key, &next, at)
}

func sendDismissed(t *grid.Turn, key []byte, m *member) {
	t.Outbox.Send(grid.SlotOf(m.user[:]), session.KindLeave,
		session.LeaveCommand(m.user, m.at.Session, string(key)))
}

// remove removes a member. If that member was the leader, the longest-standing member takes over.
func (s *Parties) remove(t *grid.Turn, key []byte, p *party, at int) {
	next := *p
	next.members = without(p.members, at)
	leads := len(next.members) > 0 && p.members[at].at.Session == p.leader
	if leads {
		next.leader = next.members[0].at.Session
	}
	s.put(t, key, &next)
	switch {
	case leads:
		next.pushLeader(t, key)
	case len(next.members) == 0:
		next.pushOver(t, key)
	}
}

// leave removes the caller's membership or join request, if any.
func (s *Parties) leave(t *grid.Turn, r *command) {
	p, found := s.byKey.Get(pack.View(r.key))
	if !found {
		return
	}
	if at := find(p.members, r.by.at.Session); at >= 0 {
		s.dismiss(t, r.key, p, at)
	} else if at = find(p.requests, r.by.at.Session); at >= 0 {
		next := *p
		next.requests = without(p.requests, at)
		s.put(t, r.key, &next)
	}
}

func (s *Parties) update(t *grid.Turn, r *command, to Settings) error {
	p, err := s.asLeader(r)
	if err != nil {
		return err
	}
	next := *p
	to.Size = p.Size
	next.Settings = to
	s.put(t, r.key, &next)
	next.pushUpdated(t, r.key)
	return nil
}

func (s *Parties) close(t *grid.Turn, r *command) error {
	p, err := s.asLeader(r)
	if err != nil {
		return err
	}
	s.put(t, r.key, &party{})
	p.pushOver(t, r.key)
	for i := range p.members {
		pushEnded(t, r.key, &p.members[i], Ended)
		sendDismissed(t, r.key, &p.members[i])
	}
	return nil
}
