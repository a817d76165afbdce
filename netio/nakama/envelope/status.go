package envelope

import (
	"fmt"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/profile"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/wire"
)

// A follower is a hidden presence on the followed user's status stream.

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

// status is the reply to status_follow. It lists the users who are online.
type status struct {
	// One SDK requires this field even if the list is empty.
	Presences []statusPresence `json:"presences" pb:"1"`
}

// statusUpdate sets the user's status. A nil Status makes the user appear offline.
type statusUpdate struct {
	basicMessage
	Status *string `json:"status" pb:"1,value"`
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

// statusKeys returns the keys of the users' status streams, without duplicates. It omits the user
// in the second argument, so that players do not follow or unfollow themselves.
func statusKeys(users []grid.ID, but grid.ID) (keys []string) {
	for _, user := range users {
		key := string(grid.StatusKey(nil, user))
		if user != but && !slices.Contains(keys, key) {
			keys = append(keys, key)
		}
	}
	return keys
}

// statusFollow subscribes to users' statuses and returns the users who are online. It joins all
// their streams before listing presences, so no change is missed.
type statusFollow struct {
	basicMessage
	Users []string `json:"user_ids" pb:"1"`
	Names []string `json:"usernames" pb:"2"`

	users []grid.ID
	found bool     // Names is empty, so no user ids need to be looked up
	keys  []string // status stream keys
	calls
	awaited []string // the keys of the streams that the session is not on yet
	listed  bool     // all streams are joined, and their presences are being listed
	online  []statusPresence
}

func (m *statusFollow) begin(*Socket) (_ *call, f *failure) {
	if m.users, f = usersOf(m.Users); f != nil {
		return nil, f
	}
	m.Users = nil
	if m.found = len(m.Names) == 0; m.found {
		return &call{kind: wire.KindPing}, nil
	}
	return &call{kind: profile.KindGet, fields: &profile.GetRequest{Names: m.Names}}, nil
}

func (m *statusFollow) answered(s *Socket, in *pack.Cursor, r *reply) ([]*call, bool, error) {
	switch {
	case m.keys == nil:
		return m.enter(s, in, r)
	case !m.listed:
		next, _ := m.done()
		return append(next, m.list()...), false, nil
	}
	page, err := presence.DecodeListReply(in)
	m.online = append(m.online, statuses(page.Members)...)
	r.Status = &status{m.online}
	next, all := m.done()
	return next, all, err
}

// enter queues a call for each status stream, to join it as a hidden presence. It returns the calls
// that may be sent now.
func (m *statusFollow) enter(s *Socket, in *pack.Cursor, r *reply) ([]*call, bool, error) {
	if !m.found {
		found, err := profile.Get.Decode(in)
		if err != nil {
			return nil, false, err
		}
		for _, u := range found.Users {
			m.users = append(m.users, u.ID)
		}
	}
	m.online = []statusPresence{}
	r.Status = &status{m.online}
	m.keys = statusKeys(m.users, s.User)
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
	Users []string `json:"user_ids" pb:"1"`

	calls
}

func (m *statusUnfollow) begin(s *Socket) (*call, *failure) {
	users, f := usersOf(m.Users)
	if f != nil {
		return nil, f
	}
	m.Users = nil
	for _, key := range statusKeys(users, s.User) {
		m.todo = append(m.todo, leave(key))
	}
	m.open = 1
	return &call{kind: wire.KindPing}, nil
}

func (m *statusUnfollow) answered(*Socket, *pack.Cursor, *reply) ([]*call, bool, error) {
	next, all := m.done()
	return next, all, nil
}
