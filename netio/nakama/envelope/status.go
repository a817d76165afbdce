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
	"github.com/thronggrid/throng/netio/wire"
)

// A socket follows users through the node's follow.Tracker. If the socket was opened below feature
// level 3, it joins their status streams as a hidden presence instead.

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

// statusKeys returns the keys of the users' status streams.
func statusKeys(users []grid.ID) (keys []string) {
	for _, user := range users {
		keys = append(keys, string(grid.StatusKey(nil, user)))
	}
	return keys
}

// statusFollow subscribes to users' statuses and returns the users who are online.
type statusFollow struct {
	basicMessage
	api.StatusFollow

	users []grid.ID
	found bool // users is complete: Names is empty or has been looked up

	// The remaining fields are used only without Socket.Tracked. The socket then joins all status
	// streams before it lists their presences, so no change is missed.
	keys []string // status stream keys
	calls
	awaited []string // the keys of the streams that the session is not on yet
	listed  bool     // all streams are joined, and their presences are being listed
	online  []api.StatusPresence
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
	if m.users = s.others(m.users); s.Tracked {
		return &call{kind: follow.KindFollow, fields: follow.Users(m.users)}
	}
	return &call{kind: wire.KindPing}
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
	case s.Tracked && s.writesDirectly():
		r.direct = func(b []byte) ([]byte, error) { return appendStatuses(b, in) }
		return nil, true, nil
	case s.Tracked:
		r.Status, e = readStatuses(in)
		return nil, true, e
	case m.keys == nil:
		return m.enter(r)
	case !m.listed:
		next, _ := m.done()
		return append(next, m.list()...), false, nil
	}
	page, err := presence.DecodeListReply(in)
	m.online = append(m.online, statuses(page.Members)...)
	r.Status = &api.Status{Presences: m.online}
	next, all := m.done()
	return next, all, err
}

// enter queues a call for each status stream, to join it as a hidden presence. It returns the calls
// that may be sent now.
func (m *statusFollow) enter(r *reply) ([]*call, bool, error) {
	m.online = []api.StatusPresence{}
	r.Status = &api.Status{Presences: m.online}
	m.keys = statusKeys(m.users)
	m.awaited = slices.Clone(m.keys)
	for _, key := range m.keys {
		m.todo = append(m.todo, &call{kind: session.KindTrack, writes: true, again: true,
			fields: &session.TrackRequest{Key: key, Hidden: true}})
	}
	return m.more(), len(m.keys) == 0, nil
}

// list starts listing presences once every stream is joined. It returns the calls that may be sent
// now.
func (m *statusFollow) list() []*call {
	if m.listed || m.open > 0 || len(m.awaited) > 0 {
		return nil
	}
	m.listed = true
	for _, key := range m.keys {
		m.todo = append(m.todo, &call{kind: presence.KindList,
			fields: &presence.ListRequest{Key: []byte(key)}})
	}
	return m.more()
}

func (m *statusFollow) awaits() []string { return m.awaited }

func (m *statusFollow) arrived(key string) []*call {
	m.awaited = slices.DeleteFunc(m.awaited, func(k string) bool { return k == key })
	return m.list()
}

// statusUnfollow unsubscribes from users' statuses.
type statusUnfollow struct {
	basicMessage
	api.StatusUnfollow

	asked bool // the next reply is for follow.KindUnfollow
	calls
}

func (m *statusUnfollow) begin(s *Socket) (*call, *failure) {
	users, f := usersOf(m.Users)
	if f != nil {
		return nil, f
	}
	m.Users, m.open = nil, 1
	if m.asked = s.Tracked; m.asked {
		return &call{kind: follow.KindUnfollow, fields: s.others(users)}, nil
	}
	m.leave(s.others(users))
	return &call{kind: wire.KindPing}, nil
}

// leave queues the calls that take the session off the users' status streams.
func (m *statusUnfollow) leave(users []grid.ID) {
	for _, key := range statusKeys(users) {
		m.todo = append(m.todo, leave(key))
	}
}

func (m *statusUnfollow) answered(_ *Socket, in *pack.Cursor, _ *reply) ([]*call, bool, error) {
	if m.asked {
		joined, err := follow.DecodeUsers(in)
		if m.asked = false; err != nil {
			return nil, false, err
		}
		m.leave(joined)
	}
	next, all := m.done()
	return next, all, nil
}
