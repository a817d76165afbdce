package party

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
)

var (
	errExists = fault.Define(fault.AlreadyExists, "party.exists",
		"a party with this id already exists: choose another id")
	errNotFound = fault.Define(fault.NotFound, "party.not_found",
		"the party does not exist or has ended")
	errNotLeader = fault.New(fault.PermissionDenied, "only the party's leader may do that")
	errFull      = fault.Define(fault.ResourceExhausted, "party.full",
		"the party is full")
	errNoMember = fault.Define(fault.FailedPrecondition, "party.not_member",
		"this session is not in the party and has not asked to join: see party.get")
	errNoRequest = fault.New(fault.FailedPrecondition,
		"this session does not ask to join the party: see party.get")
	errSelf = fault.Define(fault.InvalidArgument, "party.removes_leader",
		"the party's leader cannot be removed: use party.leave or party.close")
)

var commands = grid.Handlers[*Parties]{
	KindCreate:  grid.Action((*Parties).create),
	KindUpdate:  grid.Action((*Parties).update),
	KindTake:    grid.Command((*Parties).take),
	KindLetIn:   grid.Action((*Parties).letIn),
	KindRemove:  grid.Action((*Parties).reject),
	KindPromote: grid.Action((*Parties).promote),
	KindLeave:   grid.Action((*Parties).leave),
	KindClose:   grid.Action((*Parties).close),

	presence.KindPartyAway:       grid.Action((*Parties).setAway),
	session.KindRequesterRenamed: grid.Action((*Parties).renameRequester),
}

// Apply executes a command and appends its reply, one array, to out. On error it returns a
// *fault.Error and leaves the state and out unchanged. It does not retain body.
func (s *Parties) Apply(t *grid.Turn, kind grid.Kind, body, out []byte) ([]byte, error) {
	return commands.Run(s, unknownCommandPrefix, t, kind, body, out)
}

func (s *Parties) create(t *grid.Turn, r settingsCommand) error {
	switch _, found := s.byKey.Get(pack.View(r.key)); {
	case found:
		return errExists
	case s.byKey.Len() >= PartiesPerSlotMax:
		return fault.New(fault.ResourceExhausted,
			"this party's slot has %d parties, the most it may: draw another id", PartiesPerSlotMax)
	}
	s.admit(t, &r.command, &party{Settings: r.to, leader: r.by.at.Session}, r.by)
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
func (s *Parties) take(t *grid.Turn, r command) (reply JoinReply, _ error) {
	p, found := s.byKey.Get(pack.View(r.key))
	if !found {
		return reply, errNotFound
	}
	switch free, own := p.seatFor(t, r.by.user); {
	case find(p.members, r.by.at.Session) >= 0:
		return JoinReply{In: true}, nil
	case !p.Open && !own && find(p.requests, r.by.at.Session) >= 0:
		return JoinReply{Before: true}, nil
	case p.isFull() && free == 0:
		return reply, errFull
	case p.Open || own:
		s.seat(t, &r, p, r.by)
		return JoinReply{In: true}, nil
	case len(p.requests) >= RequestsMax:
		return reply, fault.New(fault.ResourceExhausted,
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
	return JoinReply{}, nil
}

func (p *party) isFull() bool { return len(p.members) >= p.Size || len(p.leaving) >= LeavingMax }

// withoutRequest returns a copy of p without the join request at the given index.
func (p *party) withoutRequest(at int) *party {
	next := *p
	next.requests = without(p.requests, at)
	return &next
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

// letIn approves a join request.
func (s *Parties) letIn(t *grid.Turn, r memberCommand) error {
	p, err := s.asLeader(&r.command)
	if err != nil {
		return err
	}
	asks, free := find(p.requests, r.target), grid.SessionID(0)
	if asks >= 0 {
		free, _ = p.seatFor(t, p.requests[asks].user)
	}
	switch {
	case p.isFull() && free == 0:
		return errFull
	case asks < 0:
		return errNoRequest
	}
	s.seat(t, &r.command, p, p.requests[asks])
	return nil
}

// reject declines a join request, or removes a member.
func (s *Parties) reject(t *grid.Turn, r memberCommand) error {
	p, err := s.asLeader(&r.command)
	if err != nil {
		return err
	}
	switch at, asks := find(p.members, r.target), find(p.requests, r.target); {
	case asks >= 0:
		s.put(t, r.key, p.withoutRequest(asks))
		pushEnded(t, r.key, &p.requests[asks], Declined)
	case at < 0:
		return errNoMember
	case r.target == p.leader:
		return errSelf
	default:
		s.dismiss(t, r.key, p, at, session.PartyRemoved)
		pushEnded(t, r.key, &p.members[at], Removed)
	}
	return nil
}

func (s *Parties) promote(t *grid.Turn, r memberCommand) error {
	p, err := s.asLeader(&r.command)
	if err != nil {
		return err
	}
	if find(p.members, r.target) < 0 {
		return errNoMember
	}
	next := *p
	next.leader, next.lender = r.target, 0
	s.put(t, r.key, &next)
	next.pushLeader(t, r.key)
	return nil
}

// dismiss removes a member, and asks the user's slot to remove the session from the stream.
func (s *Parties) dismiss(t *grid.Turn, key []byte, p *party, at int, why session.Cause) {
	next, m := *p, &p.members[at]
	// The session has left and rejoined the party, and is not back on the stream yet. Cancel its
	// pending return to the stream.
	if i := p.leaverIndex(m.at.Session); i >= 0 {
		next.leaving = slices.Clone(p.leaving)
		next.leaving[i].streams = 0
	} else {
		next.leaving = with(p.leaving, leaver{session: m.at.Session})
		sendDismissed(t, key, m, why)
	}
	s.remove(t, key, &next, at)
}

func sendDismissed(t *grid.Turn, key []byte, m *member, why session.Cause) {
	session.Dismiss(t, m.user, m.at.Session, key, session.Ending{Cause: why})
}

// remove removes a member. If that member was the leader, the longest-standing member takes over.
func (s *Parties) remove(t *grid.Turn, key []byte, p *party, at int) {
	next := *p
	next.members = without(p.members, at)
	leads := len(next.members) > 0 && p.members[at].at.Session == p.leader
	if leads {
		next.leader = next.members[max(0, next.firstPresent())].at.Session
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
func (s *Parties) leave(t *grid.Turn, r command) error {
	p, found := s.byKey.Get(pack.View(r.key))
	if !found {
		return nil
	}
	if at := find(p.members, r.by.at.Session); at >= 0 {
		s.dismiss(t, r.key, p, at, 0)
	} else if at = find(p.requests, r.by.at.Session); at >= 0 {
		s.put(t, r.key, p.withoutRequest(at))
	}
	return nil
}

func (s *Parties) update(t *grid.Turn, r settingsCommand) error {
	p, err := s.asLeader(&r.command)
	if err != nil {
		return err
	}
	next := *p
	next.Settings = r.to
	next.Size = p.Size
	s.put(t, r.key, &next)
	next.pushUpdated(t, r.key)
	return nil
}

func (s *Parties) close(t *grid.Turn, r command) error {
	p, err := s.asLeader(&r)
	if err != nil {
		return err
	}
	s.put(t, r.key, &party{})
	p.pushOver(t, r.key)
	for i := range p.members {
		pushEnded(t, r.key, &p.members[i], Ended)
		sendDismissed(t, r.key, &p.members[i], session.PartyEnded)
	}
	return nil
}
