package presence

import (
	"bytes"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

var commands = grid.Handlers[*Streams]{
	KindEnter: grid.Action((*Streams).enter),
	KindLeave: grid.Action((*Streams).leave),
	KindCopy:  grid.Action((*Streams).copy),
}

// Apply executes a join or leave sent by a user's slot, and replies with an empty array. It does
// not retain body and needs exclusive access to s. It implements grid.State.
func (s *Streams) Apply(t *grid.Turn, kind grid.Kind, body, out []byte) ([]byte, error) {
	return commands.Run(s, unknownCommandPrefix, t, kind, body, out)
}

func (s *Streams) enter(t *grid.Turn, r EnterRequest) error {
	if t.FeatureLevel < 2 {
		r.Names = grid.Names{} // older replicas store no usernames or display names
	}
	x := s.get(r.Key)
	old := s.find(r.Key, x, r.Session)
	if old.session == 0 {
		s.join(t, x, &r)
		return nil
	}
	if r.Mode == Copying {
		return nil
	}
	if old.user != r.User {
		return fault.New(fault.InvalidArgument,
			"session %d is present as user %v: it cannot be so as %v", r.Session, old.user, r.User)
	}
	// Ignore the error. A party rejects an existing member only after removing that member, who is
	// then about to leave the stream anyway.
	_ = came(t, &r, old.text.away())
	seat(t, &r) // a member has a seat, unless the match has ended
	var room [valueRoom]byte
	text := old.text.after(room[:0], t, &r)
	count := x.seen - old.text.seen() + text.seen()
	if r.HasStatus || old.origin != r.Origin {
		// Confirm the join again. The session may have missed the first confirmation, or may have
		// moved to another gateway and missed the pushes sent to the old one.
		pushEntered(t, &r, count)
	}
	if text == old.text && old.origin == r.Origin {
		return nil
	}
	m := member{old.session, old.user, r.Origin, text}
	s.rebind(t, r.Key, x, old, m)
	pushNews(t, r.Key, old.text, &m, count)
	return nil
}

// rebind replaces a stream's member with its updated version. If this changes the set of nodes that
// have members on the stream, rebind notifies the stream's gateways.
func (s *Streams) rebind(t *grid.Turn, key []byte, x stream, old, m member) {
	fresh := !x.on(m.origin)
	s.replace(key, x, old, m)
	if old.origin == m.origin || x.len == 1 {
		return // no gateway needs notifying: the member did not move, or is the only member
	}
	if fresh || !s.get(key).on(old.origin) {
		s.pushNodes(t, key, old.origin)
	}
}

// join adds a new presence to a stream.
//
// A request without a status can only update an existing presence, so join ignores it. Such a
// request gets here if the stream rejected the session's original join, and the user's slot has not
// received the rejection yet.
func (s *Streams) join(t *grid.Turn, x stream, r *EnterRequest) {
	if !r.HasStatus {
		return
	}
	err := s.full(x)
	if err == nil {
		err = came(t, r, false)
	}
	if err != nil {
		d := DroppedRequest{r.User, r.Session, r.Key, err.Code, err.Message}
		t.Outbox.Send(grid.SlotOf(r.User[:]), KindDropped, appendDroppedRequest(nil, d))
		return
	}
	if !seat(t, r) {
		return
	}
	var room [valueRoom]byte
	m := member{r.Session, r.User, r.Origin, text("").after(room[:0], t, r)}
	count := x.seen + m.text.seen()
	fresh := !x.on(m.origin)
	s.replace(r.Key, x, member{}, m)
	m.emitEvent(t, r.Key, matchJoined)
	if fresh && x.len > 0 {
		s.pushNodes(t, r.Key, 0)
	}
	switch r.Mode {
	case Copying: // the other members know this presence
		if pushStatusChange(t, r.Key, &m); m.text == unseen && !bytes.Equal(r.Key[1:], r.User[:]) {
			pushEntered(t, r, count) // a follower may have missed changes, as after a reconnect
		}
		return
	case Listing:
		s.pushFirstPage(t, r)
	}
	pushEntered(t, r, count)
	pushNews(t, r.Key, unseen, &m, count)
}

// came notifies a party that a session is entering the party's stream. It returns an error if the
// party rejects the session.
func came(t *grid.Turn, r *EnterRequest, wasAway bool) *fault.Error {
	if t.Parties == nil || grid.StreamKind(r.Key[0]) != grid.StreamParty {
		return nil
	}
	if r.Away != wasAway {
		t.Local.Execute(t, KindPartyAway, r.Append(pack.AppendArray(nil, r.Fields())))
	}
	if e := t.Effects; e != nil && r.Mode == Moving {
		// The party would send the member its state again.
		before := len(e.Pushes)
		defer func() { e.Pushes = e.Pushes[:before] }()
	}
	at := grid.Address{Session: r.Session, Origin: r.Origin, Conn: r.Conn}
	if err := t.Parties.Came(t, r.Key, r.User, at, r.Names); err != nil {
		return fault.Of(err)
	}
	return nil
}

// seat notifies a hosted match of a session's join or new connection, and reports whether the
// session may be on the stream.
func seat(t *grid.Turn, r *EnterRequest) bool {
	if t.Hosted == nil || !t.IsHosted(r.Key) {
		return true
	}
	at := grid.Address{Session: r.Session, Origin: r.Origin, Conn: r.Conn}
	return t.Hosted.Seat(t, r.Key, r.User, at, r.Away)
}

// pushEntered sends a session the confirmation that it is on the stream. The count argument is the
// number of visible members.
func pushEntered(t *grid.Turn, r *EnterRequest, count int) {
	if t.Effects == nil || r.Mode == Opening || r.Mode == Moving {
		return
	}
	event := EnteredEvent{Key: r.Key, Count: count}
	if t.Channels != nil {
		event.Last, event.Change = t.Channels.Last(r.Key)
		if t.Channels.MayBeEvicted(r.Key) {
			event.Since = t.Stamp
		}
	}
	to := grid.Address{Session: r.Session, Origin: r.Origin, Conn: r.Conn}
	t.Effects.Push(to, KindEntered, event.append(t.Effects.Begin()))
}

// pushFirstPage saves the gateway of a new member a request for the list of members.
func (s *Streams) pushFirstPage(t *grid.Turn, r *EnterRequest) {
	if t.Effects != nil {
		b := pack.AppendBytes(pack.AppendArray(t.Effects.Begin(), 2), r.Key)
		q := listQuery{key: r.Key, limit: PageMembersMax}
		b = shownPart.appendPage(b, s, q, pushedPageBytes)
		to := grid.Address{Session: r.Session, Origin: r.Origin, Conn: r.Conn}
		t.Effects.Push(to, KindFirstPage, b)
	}
}

// full returns an error if the stream x or its slot has no room for another presence.
func (s *Streams) full(x stream) *fault.Error {
	switch {
	case x.len >= MembersMax:
		return fault.New(fault.ResourceExhausted,
			"%d sessions are on this stream, the most there may be: use several", MembersMax)
	case x.len == 0 && s.streams >= StreamsPerSlotMax:
		return fault.New(fault.ResourceExhausted,
			"this stream's slot has %d streams, the most it may: leave some, or use another name",
			StreamsPerSlotMax)
	case s.members.Len() >= MembersPerSlotMax:
		return fault.New(fault.ResourceExhausted,
			"%d sessions are on the streams of this one's slot, the most there may be: "+
				"leave some, or use another name", MembersPerSlotMax)
	}
	return nil
}

func (s *Streams) leave(t *grid.Turn, r LeaveRequest) error {
	s.removeMember(t, &r)
	if t.Hosted != nil && t.IsHosted(r.Key) { // members learn of the leave, and then of a new host
		t.Hosted.Unseat(t, r.Key, r.Session)
	}
	return nil
}

func (s *Streams) removeMember(t *grid.Turn, r *LeaveRequest) {
	x := s.get(r.Key)
	m := s.find(r.Key, x, r.Session)
	// When a party has ended, all members leave and need no notifications about each other.
	tell := t.Parties == nil || grid.StreamKind(r.Key[0]) != grid.StreamParty ||
		t.Parties.Gone(t, r.Key, r.Session)
	if m.session == 0 {
		return
	}
	count := x.seen - m.text.seen()
	m.emitEvent(t, r.Key, matchLeft)
	s.replace(r.Key, x, m, member{})
	if tell && !r.Silent {
		pushNews(t, r.Key, m.text, &member{session: m.session, user: m.user, text: unseen}, count)
	}
	if x.len > 1 && !s.get(r.Key).on(m.origin) {
		s.pushNodes(t, r.Key, m.origin)
	}
}

// pushNews broadcasts a member's join, leave or update, if the change is visible to other members.
// The had argument holds the member's previous username, display name and status. For a new member,
// pass the hidden-presence marker, unseen. For a relayed match, pushNews also updates the player
// count in the match directory.
func pushNews(t *grid.Turn, key []byte, had text, m *member, count int) {
	if grid.StreamKind(key[0]) == grid.StreamMatch && grid.MatchSort(key) == 0 {
		directory.Resize(t, key, count+had.seen()-m.text.seen(), count)
	}
	if isStatus(key) && m.text != had {
		pushStatusChange(t, key, m)
	}
	was := ""
	if m.text == unseen || isStatus(key) {
		// To limit traffic, the previous status is sent only for leaves and on status streams.
		_, was = had.cut()
	}
	switch {
	case m.text == had:
		if had == unseen {
			pushHiddenChange(t, key)
		}
	case had == unseen:
		pushChange(t, key, joined, count, m, "")
	case m.text == unseen:
		gone := member{session: m.session, user: m.user, text: had.left()}
		pushChange(t, key, left, count, &gone, was)
	default:
		pushChange(t, key, updated, count, m, was)
	}
}

// pushChange broadcasts one presence change to the stream's gateways, along with the new member
// count and the member's previous status.
func pushChange(t *grid.Turn, key []byte, what what, count int, m *member, was string) {
	if t.Effects != nil {
		c := change{what, uint64(count), m.public()}
		c.Was = was
		t.Effects.Broadcast(t, key, KindChange, appendChange(t.Effects.Begin(), c))
	}
}
