package session

import (
	"cmp"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/lobby"
	"github.com/thronggrid/throng/grid/pack"
)

// A client can miss the push that removes it from a match or party. The user's slot therefore
// remembers the cause for seatLife, even if the session ends, and the client asks with GetEnding.

// Cause is why a session was removed from a match or party. Its values are stored.
type Cause uint8

// The causes. Zero means that the session left, or that the cause is unknown.
const (
	Finished Cause = iota + 1
	Failed
	Terminated
	Kicked
	Superseded
	Expired
	PartyEnded
	PartyRemoved
	PartyDeclined
	SeatTaken
	Stopped
	JoinFailed // the Ending's Result is the handler's error
	Reseated
	HostLeft
	NoSeat
	Closed // the session was ended on purpose
)

var causes = [...]*fault.Error{
	0:        errLeft,
	Finished: fault.Define(fault.PermissionDenied, "match.finished", "the match has finished"),
	Failed: fault.Define(fault.PermissionDenied, "match.failed",
		"the match's handler has failed, or its server was lost: see the server's log"),
	Terminated: fault.Define(fault.PermissionDenied, "match.terminated",
		"the match was ended because its server is stopping"),
	Kicked: fault.Define(fault.PermissionDenied, "match.kicked",
		"the player was removed from the match"),
	Superseded: fault.Define(fault.PermissionDenied, "session.replaced",
		"another connection of the player has taken this one's place"),
	Expired: fault.Define(fault.Aborted, "session.expired",
		"the session expired while the player was offline"),
	PartyEnded: fault.Define(fault.NotFound, "party.ended", "the party has ended"),
	PartyRemoved: fault.Define(fault.PermissionDenied, "party.removed",
		"the party's leader has removed this player"),
	PartyDeclined: fault.Define(fault.PermissionDenied, "party.declined",
		"the party's leader has declined the request"),
	SeatTaken: fault.Define(fault.PermissionDenied, "party.seat_taken",
		"the party was full, and another player has taken the seat while this one was away"),
	Stopped: fault.Define(fault.PermissionDenied, "match.stopped",
		"an operator has ended the match"),
	JoinFailed: fault.Define(fault.PermissionDenied, "match.join_failed",
		"the match's handler could not add the player"),
	Reseated: fault.Define(fault.PermissionDenied, "match.reseated",
		"the player was waiting alone, and now has a seat with others: call play again"),
	HostLeft: fault.Define(fault.PermissionDenied, "hosted.host_left",
		"the match has ended, because its host has left or was away for too long"),
	NoSeat: lobby.ErrFull,
	Closed: ErrEnded,
}

// ErrEnded is how the SDKs report a connection that was closed because its session had ended.
var ErrEnded = fault.Define(fault.FailedPrecondition, "session.ended",
	"the session was ended by a logout, a ban, server code or an operator")

// Err returns the error that reports the cause, for use with errors.Is.
func (c Cause) Err() *fault.Error {
	if int(c) >= len(causes) {
		return errLeft
	}
	return causes[c]
}

// Ending says why a session is removed from a match or party.
type Ending struct {
	Cause  Cause  `codec:"omitempty"`
	Result string `codec:"omitempty"` // set by a match's handler; up to ResultBytesMax
}

func (e Ending) refusal(key []byte) Refused {
	err := e.Cause.Err()
	if e.Cause == JoinFailed {
		return Refused{pack.View(key), err.Code, cmp.Or(e.Result, err.Message), err.Reason, ""}
	}
	return Refused{pack.View(key), err.Code, err.Message, err.Reason, e.Result}
}

//codec:generate command
type dismissBody struct {
	leaveBody `codec:"inline"`
	Ending    `codec:"inline"`
}

// Dismiss asks a user's slot to remove a session from a stream.
func Dismiss(t *grid.Turn, user grid.ID, id grid.SessionID, key []byte, why Ending) {
	r, to := leaveBody{user, id, key}, grid.SlotOf(user[:])
	if t.FeatureLevel < grid.AwayLevel || why.Cause == 0 {
		t.Outbox.Send(to, KindLeave, appendLeaveBody(nil, r))
	} else {
		t.Outbox.Send(to, kindDismiss, appendDismissBody(nil, dismissBody{r, why}))
	}
}

func (s *Sessions) dismiss(t *grid.Turn, r dismissBody) error {
	if e, found := s.find(&r.user, r.session); found {
		s.takeOff(t, e, r.key, r.Ending)
	} else if has, _ := s.queryHasSeat(r.leaveBody); has.Yes { // a deleted user has no seat
		s.keepEnding(t, r.leaveBody, r.Ending)
	}
	return nil
}

func (s *Sessions) keepEnding(t *grid.Turn, r leaveBody, why Ending) {
	if why.Cause == 0 || t.FeatureLevel < grid.AwayLevel {
		return
	}
	s.endings = s.endings.with(
		link{r.user, r.session, string(r.key), t.Stamp + seatLife.Microseconds(), why})
	for s.endings.resultBytes() > resultBytesPerSlotMax {
		s.endings = slices.Delete(s.endings, 0, 1) // with has made a copy
	}
}

func (all links) resultBytes() (n int) {
	for i := range all {
		n += len(all[i].Result)
	}
	return n
}

func (s *Sessions) forgetEnding(id grid.SessionID, key []byte) {
	if hasSeats(key) {
		s.endings = s.endings.without(
			func(l link) bool { return l.session == id && l.key == string(key) })
	}
}

// EndingRequest asks why one of the caller's sessions was removed from a match or party.
//
//codec:generate request read=.read
type EndingRequest struct {
	Key     string         `is:"stream"` // the stream key
	Session grid.SessionID `codec:"nil"` // 0 means the one that was removed last
}

func prepareEnding(c *grid.Caller, r EndingRequest) (leaveBody, error) {
	return leaveBody{c.User, r.Session, []byte(r.Key)}, nil
}

func (s *Sessions) queryEnding(r leaveBody) (Refused, error) {
	for _, l := range slices.Backward(s.endings) {
		if l.user == r.user && l.key == string(r.key) && cmp.Or(r.session, l.session) == l.session {
			return l.refusal(r.key), nil
		}
	}
	return Refused{}, fault.New(fault.NotFound, "the player was not removed from it recently")
}
