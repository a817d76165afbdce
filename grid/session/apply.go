package session

import (
	"cmp"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
)

var (
	errNotBound = fault.Define(fault.FailedPrecondition, "session.not_bound",
		"the session has ended or moved to another connection: reconnect, with the resume token "+
			"if you have one")
	errNotHidden = fault.New(fault.FailedPrecondition, "presences can be hidden once the upgrade "+
		"is ended: throng admin finalise")
)

var commands = grid.Handlers[*Sessions]{
	KindOpen:      (*Sessions).open,
	KindResume:    (*Sessions).resume,
	KindConfirm:   grid.Action((*Sessions).confirm),
	KindDetach:    grid.Command((*Sessions).detachOne),
	KindEnd:       grid.Command((*Sessions).endOne),
	KindRelease:   grid.Action((*Sessions).release),
	KindTrack:     grid.Command((*Sessions).track),
	KindUntrack:   grid.Command((*Sessions).untrack),
	KindJoin:      grid.Command((*Sessions).join),
	KindLeave:     grid.Command((*Sessions).leaveFor),
	KindAdmit:     grid.Action((*Sessions).admit),
	KindSeek:      grid.Action((*Sessions).seek),
	KindKnows:     grid.Action((*Sessions).knows),
	KindOnceKnown: grid.Action((*Sessions).onceKnown),

	kindDismiss:          grid.Action((*Sessions).dismiss),
	kindDisconnect:       grid.Action((*Sessions).disconnect),
	presence.KindDropped: grid.Action((*Sessions).dropped),
	presence.KindCopied:  grid.Action((*Sessions).copied),
}

// Apply executes one session command. On failure it returns the out buffer unchanged. It does not
// retain body and needs exclusive access to s. It implements grid.State.
func (s *Sessions) Apply(t *grid.Turn, kind grid.Kind, body, out []byte) ([]byte, error) {
	return commands.Run(s, unknownCommandPrefix, t, kind, body, out)
}

// bound returns the caller's session. It fails if the session has ended or is no longer attached to
// the caller's connection.
func (s *Sessions) bound(by *ConfirmRequest) (entry, error) {
	e, ok := s.find(&by.User, by.Session)
	if !ok || !e.isBound(by.Origin, by.Conn) {
		return e, errNotBound
	}
	return e, nil
}

func (s *Sessions) track(t *grid.Turn, r trackBody) (reply TrackReply, _ error) {
	e, err := s.bound(&r.ConfirmRequest)
	if err = cmp.Or(t.CheckStream(r.key), presence.CheckStatus(t, r.status), err); err != nil {
		return reply, err
	}
	if err := e.mayEnter(t, r.key, r.hidden, cmp.Or(r.most, StreamsMax)); err != nil {
		return reply, err
	}
	if err := s.mayEnterHosted(t, e.user, r.key, r.hidden); err != nil {
		return reply, err
	}
	s.addStream(t, e, r.key, r.status, r.hidden)
	return TrackReply{pack.View(r.key)}, nil
}

func (s *Sessions) untrack(t *grid.Turn, r untrackBody) (reply TrackReply, _ error) {
	e, err := s.bound(&r.ConfirmRequest)
	if err = cmp.Or(t.CheckStream(r.key), err); err != nil {
		return reply, err
	}
	s.removeStream(t, e, r.key)
	return TrackReply{pack.View(r.key)}, nil
}

// mayEnter enforces the session's stream limit, and rejects hidden presences below feature level 2.
func (e entry) mayEnter(t *grid.Turn, key []byte, hidden bool, most int) error {
	if hidden && t.FeatureLevel < 2 {
		return errNotHidden
	}
	if e.streams.find(key) >= 0 {
		return nil
	}
	n := e.streams.count()
	// Following a user means being on that user's status stream. If the session cannot resume,
	// these streams count against a separate, higher limit. A resumable session cannot have that
	// many: on resuming, the client receives a list of all its streams, and accepts at most
	// StreamsMax entries.
	if t.FeatureLevel >= 2 && !e.resumable() {
		followed := e.streams.followed(e.user)
		switch {
		case !isFollowed(key, e.user):
			n -= followed
		case followed >= FollowedMax:
			return fault.New(fault.ResourceExhausted,
				"the session follows %d users, the most it may: unfollow some", followed)
		default:
			return nil
		}
		if most == StreamsMax && t.FeatureLevel >= 4 { // the setting cannot raise this limit
			if n < SocketStreamsMax {
				return nil
			}
			return fault.New(fault.ResourceExhausted,
				"the socket has reached the limit of %d streams: leave some first", n)
		}
	}
	if n >= most {
		return grid.StreamsPerSessionBound.Exceeded(fault.ResourceExhausted, n, most)
	}
	return nil
}

// addStream puts a session on a stream or updates its status. It reports whether the session was
// added.
func (s *Sessions) addStream(
	t *grid.Turn, e entry, key, status []byte, hidden bool,
) (added bool) {
	if e.rejoins && isAuthoritative(key) {
		e.rejoins = false
		s.put(e)
	}
	if added = e.streams.find(key) < 0; added {
		e = s.leaveOthers(t, e, key)
		s.replaceAway(t, e, key)
		s.forgetEnding(e.id, key)
		var room [rowRoom]byte
		next := e
		next.streams = e.streams.with(room[:0], key)
		s.put(next)
	}
	r := presence.EnterRequest{Key: key, Status: status, HasStatus: true, Hidden: hidden}
	if t.FeatureLevel >= grid.StatusLevel && !e.resumable() && isListed(key) {
		r.Mode = presence.Listing
	}
	s.enter(t, e, r)
	return added
}

// isListed reports whether Nakama's protocol answers a join of the stream with its presences.
func isListed(key []byte) bool {
	kind := grid.StreamKind(key[0])
	return kind >= grid.StreamRoom && kind <= grid.StreamMatch && grid.MatchSort(key) == 0
}

// removeStream takes a session off a stream. It returns false if the session was not on the stream.
func (s *Sessions) removeStream(t *grid.Turn, e entry, key []byte) bool {
	at := e.streams.find(key)
	if at < 0 {
		return false
	}
	var room [rowRoom]byte
	next := e
	next.streams = e.streams.without(room[:0], at)
	s.put(next)
	s.leave(t, e, key)
	s.forgetSeat(e.user, key)
	return true
}

// dropped handles a stream's rejection of a join, by taking the session off that stream. It also
// sends the stream a LeaveRequest, in case the session has joined successfully since the rejection.
func (s *Sessions) dropped(t *grid.Turn, r presence.DroppedRequest) error {
	e, ok := s.find(&r.User, r.Session)
	if ok && s.removeStream(t, e, r.Key) {
		pushRefused(t, e, r.Key, &fault.Error{Code: r.Code, Message: r.Message})
	}
	return nil
}

func (s *Sessions) endOne(t *grid.Turn, r endBody) (EndReply, error) {
	if r.by != 0 {
		by, ok := s.find(&r.user, r.by)
		// If a session ends itself and then retries the request, the calling session no longer
		// exists. Do not treat that as an error.
		if gone := !ok && r.by == r.session; !gone && (!ok || !by.isBound(r.origin, r.conn)) {
			return EndReply{}, errNotBound
		}
	}
	e, ok := s.find(&r.user, r.session)
	if ok {
		s.end(t, e, Ended, Closed)
	}
	return EndReply{ok}, nil
}

// end deletes a session, removes it from all its streams, and tells its gateway to close the
// connection. The cause is for its matches, which keep the seat unless that is Closed.
func (s *Sessions) end(t *grid.Turn, e entry, why Reason, cause Cause) {
	s.remove(e)
	seen(t, e.user)
	for key := range e.streams.all {
		s.leave(t, e, key)
		s.keepSeat(t, e, key, cause)
	}
	s.withdrawRequests(t, e)
	if t.Tickets != nil {
		t.Tickets.Ended(t, e.user, e.id)
	}
	pushEnded(t, e, why)
	t.Events().Add(sessionEnded, event.ID(e.user), e.id.InEvent(), event.Time(e.id.Opened()),
		event.Text(reasonWords[why]))
}

// enter sends an EnterRequest for the session to the stream's slot.
func (s *Sessions) enter(t *grid.Turn, e entry, r presence.EnterRequest) {
	r.Session, r.User, r.Origin, r.Conn = e.id, e.user, e.origin, e.conn
	r.Away = e.isAwayFrom(r.Key) && t.FeatureLevel >= grid.AwayLevel
	if t.Users != nil && r.Mode != presence.Copying {
		r.Names = t.Users.Names(e.user)
	}
	t.Scratch = r.Append(pack.AppendArray(t.Scratch[:0], r.Fields()))
	s.send(t, e, r.Key, presence.KindEnter)
}

// leave sends a LeaveRequest for the session to the stream's slot.
func (s *Sessions) leave(t *grid.Turn, e entry, key []byte) {
	s.leaveFormer(t, e, key)
	r := presence.LeaveRequest{Key: key, Session: e.id}
	t.Scratch = r.Append(pack.AppendArray(t.Scratch[:0], r.Fields()))
	s.send(t, e, key, presence.KindLeave)
}

// pushEnded asks a gateway to close the connection of a session.
func pushEnded(t *grid.Turn, e entry, why Reason) {
	if t.Effects != nil {
		t.Effects.Push(e.address(), KindEnded, appendClosing(t.Effects.Begin(), closing{why}))
	}
}

// closeReasons maps each cause of ending a user's sessions to the reason sent to their gateways.
var closeReasons = [...]Reason{
	grid.LoggedOut: Ended, grid.LoggedInElsewhere: Elsewhere, grid.Banned: Banned,
}

// EndAll ends all of a user's sessions. It implements grid.Sessions.
func (s *Sessions) EndAll(t *grid.Turn, user grid.ID, why grid.Ending) {
	cause := Closed
	if why == grid.LoggedInElsewhere {
		cause = Superseded
	}
	for _, e := range s.ofUser(user) {
		s.end(t, e, closeReasons[why], cause)
	}
	// Also forget the matches and parties that the user could rejoin. The account may have been
	// deleted, and then none of its data may remain. Slots without sessions share one empty state,
	// which must not be written to.
	if why != grid.LoggedInElsewhere && len(s.lostSeats)+len(s.endings) > 0 {
		own := func(l link) bool { return l.user == user }
		s.lostSeats, s.endings = s.lostSeats.without(own), s.endings.without(own)
	}
	if len(s.unfollows) > 0 {
		s.unfollows = s.unfollows.without(func(u keptUnfollow) bool { return u.User == user })
	}
}
