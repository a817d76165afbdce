package envelope

import (
	"fmt"
	"slices"

	"github.com/thronggrid/throng/grid"
	api "github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/presence/follow"
	"github.com/thronggrid/throng/grid/profile"
	"github.com/thronggrid/throng/grid/session"
)

const (
	// usersMax limits the user ids in one status_follow or status_unfollow message.
	usersMax = session.FollowedMax
	// callsAtOnce limits one message's concurrent calls, to leave room for other messages.
	callsAtOnce = 8
)

// calls is a message's queue of shard calls.
type calls struct {
	todo []*call
	open int // calls in flight
}

// more dequeues the next shard calls to send, keeping at most callsAtOnce in flight.
func (q *calls) more() (next []*call) {
	n := min(callsAtOnce-q.open, len(q.todo))
	next, q.todo = q.todo[:n:n], q.todo[n:]
	q.open += n
	return next
}

// done records a reply. It returns the next calls to send and reports whether all calls have
// finished.
func (q *calls) done() (next []*call, all bool) {
	q.open--
	next = q.more()
	return next, q.open == 0
}

// statusUpdate sets the user's status. A nil Status makes the user appear offline.
type statusUpdate struct {
	basicMessage
	api.StatusUpdate
}

func (m *statusUpdate) begin(s *Socket) (*call, *failure) {
	if m.Status != nil && len(*m.Status) > presence.StatusBytesMax {
		return nil, badInput(fmt.Sprintf("Status must be %d characters or less",
			presence.StatusBytesMax))
	}
	r := session.TrackRequest{Key: string(grid.StatusKey(nil, s.User)), Hidden: m.Status == nil}
	if m.Status != nil {
		r.Status = *m.Status
	}
	return &call{kind: session.KindTrack, writes: true, again: true, fields: &r}, nil
}

// usersOf parses the user ids in a client message. It fails if there are more than usersMax.
func usersOf(ids []string) ([]grid.ID, *failure) {
	if len(ids) > usersMax {
		return nil, badInput(fmt.Sprintf("Too many users: name up to %d at a time.", usersMax))
	}
	all := make([]grid.ID, len(ids))
	for i, id := range ids {
		user, err := readID(id)
		if err != nil {
			return nil, badInput("Invalid user identifier")
		}
		all[i] = user
	}
	return all, nil
}

// others removes duplicates and the zero id from a list of users, in place. It also removes the
// socket's own user, so that players do not follow or unfollow themselves.
func (s *Socket) others(users []grid.ID) follow.Users {
	kept := users[:0]
	for _, user := range users {
		if user != s.User && user != (grid.ID{}) && !slices.Contains(kept, user) {
			kept = append(kept, user)
		}
	}
	return kept
}

// statusFollow subscribes to users' statuses through the node's follow.Tracker, and returns the
// users who are online.
type statusFollow struct {
	basicMessage
	api.StatusFollow

	users []grid.ID
	found bool // users is complete: Names is empty or has been looked up
}

func (m *statusFollow) begin(s *Socket) (_ *call, f *failure) {
	if m.users, f = usersOf(m.Users); f != nil {
		return nil, f
	}
	m.Users = nil
	if m.found = len(m.Names) == 0; m.found {
		return m.follow(s), nil
	}
	return &call{kind: profile.KindGet, fields: &profile.GetRequest{Names: m.Names}}, nil
}

// follow returns the first call to make once all user ids are known.
func (m *statusFollow) follow(s *Socket) *call {
	m.users = s.others(m.users)
	return &call{kind: follow.KindFollow, fields: follow.Users(m.users)}
}

// readStatuses converts the reply to follow.KindFollow.
func readStatuses(in *pack.Cursor) (*api.Status, error) {
	n := in.Array()
	online := make([]api.StatusPresence, 0, min(n, usersMax))
	for range n {
		page, err := presence.DecodeListReply(in)
		if err != nil {
			return nil, err
		}
		for _, m := range page.Members {
			online = append(online, statusPresence(&m))
		}
	}
	return &api.Status{Presences: online}, in.Err()
}

func (m *statusFollow) answered(s *Socket, in *pack.Cursor, r *reply) (_ []*call, _ bool, e error) {
	switch {
	case !m.found:
		found, err := profile.Get.Decode(in)
		if err != nil {
			return nil, false, err
		}
		for _, u := range found.Users {
			m.users = append(m.users, u.ID)
		}
		m.found = true
		return []*call{m.follow(s)}, false, nil
	case s.writesDirectly():
		r.direct = func(b []byte) ([]byte, error) { return appendStatuses(b, in) }
		return nil, true, nil
	}
	r.Status, e = readStatuses(in)
	return nil, true, e
}

// statusUnfollow unsubscribes from users' statuses.
type statusUnfollow struct {
	basicMessage
	api.StatusUnfollow

	unfollowed bool // follow.KindUnfollow has been answered
	calls
}

func (m *statusUnfollow) begin(s *Socket) (*call, *failure) {
	users, f := usersOf(m.Users)
	if f != nil {
		return nil, f
	}
	m.Users = nil
	m.open = 1
	return &call{kind: follow.KindUnfollow, fields: s.others(users)}, nil
}

func (m *statusUnfollow) answered(_ *Socket, in *pack.Cursor, _ *reply) ([]*call, bool, error) {
	if !m.unfollowed {
		m.unfollowed = true
		// The session may also be on some of the users' status streams, which it must leave.
		joined, err := follow.DecodeUsers(in)
		if err != nil {
			return nil, false, err
		}
		for _, user := range joined {
			m.todo = append(m.todo, leave(string(grid.StatusKey(nil, user))))
		}
	}
	next, all := m.done()
	return next, all, nil
}
