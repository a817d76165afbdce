package backend

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
)

// Stream is a Nakama stream, with its key in the grid.
type Stream struct {
	alias.Stream
	key []byte
}

// NewStream validates a stream.
func NewStream(s alias.Stream) (Stream, error) {
	key, err := s.Key()
	return Stream{s, key}, err
}

// Seat identifies one session of a user.
type Seat struct {
	User    grid.ID
	Session grid.SessionID
}

// Presence is a session on a stream.
type Presence struct {
	Seat
	Username, Status   string
	Hidden, Persistent bool
}

func presenceOf(m *presence.Member, hidden bool) *Presence {
	p := &Presence{Seat{m.User, m.Session}, m.Username, m.Status, hidden, true}
	if m.Status == presence.NotKept {
		p.Status, p.Persistent = "", false
	}
	return p
}

// ErrNoSession is returned by Track for a session that does not exist.
var ErrNoSession = fault.New(fault.NotFound, "session id does not exist")

// Track adds a session to a stream, or changes its presence there. It ignores p.Username.
func (a *API) Track(ctx context.Context, s Stream, p Presence) error {
	r := session.JoinRequest{User: p.User, Session: p.Session, Key: string(s.key),
		Hidden: p.Hidden, Status: p.Status}
	if !p.Persistent && r.Status == "" {
		r.Status = presence.NotKept
	}
	if p.Session == 0 { // session.Join would treat 0 as all sessions
		return ErrNoSession
	}
	if err := run(ctx, a, session.Join, &r); err != nil {
		return cmp.Or[error](IgnoreMissing(err), ErrNoSession)
	}
	want := presence.Standing{Present: true, Hidden: r.Hidden}
	if !r.Hidden {
		want.Status = r.Status
	}
	a.awaitStream(ctx, s.key, want, p.Seat)
	return nil
}

// IsMember reports whether a session is on a stream, even if it is hidden.
func (a *API) IsMember(ctx context.Context, s Stream, seat Seat) (bool, error) {
	sessions, err := a.sessions(ctx, seat.User)
	return slices.ContainsFunc(sessions, func(x session.Session) bool {
		return x.ID == seat.Session && slices.Contains(x.Keys, string(s.key))
	}), err
}

// Untrack removes sessions from a stream, and waits until the stream's slot has applied that.
func (a *API) Untrack(ctx context.Context, s Stream, all ...Seat) error {
	for _, seat := range all {
		if err := a.leave(ctx, seat, s.key); err != nil {
			return err
		}
	}
	a.awaitStream(ctx, s.key, presence.Standing{}, all...)
	return nil
}

func (a *API) leave(ctx context.Context, s Seat, key []byte) error {
	if s.Session == 0 {
		return nil
	}
	return IgnoreMissing(run(ctx, a, session.Leave,
		&session.LeaveRequest{User: s.User, Session: s.Session, Key: string(key)}))
}

// CloseStream removes a stream's members.
func (a *API) CloseStream(ctx context.Context, s Stream) error {
	var all []Seat
	add := func(p *Presence) { all = append(all, p.Seat) }
	if err := a.Presences(ctx, s, true, true, add); err != nil {
		return err
	}
	return a.Untrack(ctx, s, all...)
}

// streamWaitMax is how long a module waits for a join or leave to show up in a stream's member
// list. The change may never show up, because a concurrent join or leave can undo it.
const streamWaitMax = time.Second

// awaitStream waits until a join or leave has reached the stream's slot, so that the module's next
// send, count or list reflects it. The user's slot acknowledges such a change before the stream's
// slot has applied it. If a lookup fails, awaitStream stops waiting for that session without an
// error, because the change is already durable.
func (a *API) awaitStream(ctx context.Context, key []byte, want presence.Standing, all ...Seat) {
	ctx, cancel := context.WithTimeout(ctx, streamWaitMax)
	defer cancel()
	a.vm.Wait(func() {
		pause := 200 * time.Microsecond
		for len(all) > 0 && ctx.Err() == nil {
			got, err := presence.Lookup(ctx, a.node.Calls, key, all[0].Session)
			if err != nil || got == want {
				all = all[1:]
				continue
			}
			clock.Wait(a.node.Clock, pause, nil)
			pause = min(2*pause, 10*time.Millisecond)
		}
	})
}

// Presence returns a session's presence on a stream, or nil. For a hidden presence it has neither
// the username nor the status.
func (a *API) Presence(ctx context.Context, s Stream, seat Seat) (*Presence, error) {
	r, err := Do(ctx, a.Client, presence.List,
		&presence.ListRequest{Key: s.key, After: seat.Session - 1, Limit: 1})
	if err != nil {
		return nil, err
	}
	if all := r.Members; len(all) > 0 && (Seat{all[0].User, all[0].Session}) == seat {
		return presenceOf(&all[0], false), nil
	}
	if is, err := a.IsMember(ctx, s, seat); !is {
		return nil, err
	}
	return &Presence{Seat: seat, Hidden: true, Persistent: true}, nil
}

// Presences calls visit for a stream's visible members, and then for its hidden ones.
func (a *API) Presences(
	ctx context.Context, s Stream, hidden, visible bool, visit func(*Presence),
) (err error) {
	// Nakama hides the presences on a notification stream.
	if hides := s.Mode == alias.ModeNotifications; hides && hidden || !hides && visible {
		err = a.eachVisible(ctx, s, func(m *presence.Member) { visit(presenceOf(m, hides)) })
	}
	if err == nil && hidden {
		err = a.eachHidden(ctx, s, func(m *presence.Member) { visit(presenceOf(m, true)) })
	}
	return err
}

// CountPresences counts a stream's members.
func (a *API) CountPresences(ctx context.Context, s Stream) (n int, err error) {
	if s.Mode == alias.ModeNotifications {
		err = a.eachVisible(ctx, s, func(*presence.Member) { n++ })
		return n, err
	}
	visible, err := Do(ctx, a.Client, presence.Count, &presence.CountRequest{Key: s.key})
	if err != nil {
		return 0, err
	}
	hidden, err := a.hiddenPage(ctx, s, 0, 1)
	return visible.Count + hidden.Count, err
}

func (a *API) eachVisible(ctx context.Context, s Stream, visit func(*presence.Member)) error {
	if s.Mode == alias.ModeNotifications && s.Subject != (grid.ID{}) {
		sessions, err := a.sessions(ctx, s.Subject)
		for _, x := range sessions {
			if x.Attached {
				visit(&presence.Member{User: s.Subject, Session: x.ID})
			}
		}
		return err
	}
	for r := (presence.ListRequest{Key: s.key}); ; {
		page, err := Do(ctx, a.Client, presence.List, &r)
		a.vm.Spend(len(page.Members))
		for i := range page.Members {
			visit(&page.Members[i])
		}
		if r.After = page.Next; err != nil || r.After == 0 {
			return err
		}
	}
}

// hiddenPage returns a page of a stream's hidden members. It returns none for a status stream,
// whose hidden members are followers and offline users, which Nakama does not list.
func (a *API) hiddenPage(
	ctx context.Context, s Stream, after grid.SessionID, limit int,
) (presence.ListReply, error) {
	if s.Mode == alias.ModeNotifications || grid.StreamKind(s.key[0]) == grid.StreamStatus {
		return presence.ListReply{}, nil
	}
	r := presence.ListRequest{Key: s.key, After: after, Limit: limit}
	return presence.ListHidden(ctx, a.Calls, r)
}

// eachHidden calls visit for each hidden member of a stream. Streams do not store the names of such
// members, so it reads them from the accounts.
func (a *API) eachHidden(ctx context.Context, s Stream, visit func(*presence.Member)) error {
	for after := grid.SessionID(0); ; {
		page, err := a.hiddenPage(ctx, s, after, presence.PageMembersMax)
		if err != nil || len(page.Members) == 0 {
			return err
		}
		a.vm.Spend(len(page.Members))
		var users []grid.ID
		for _, m := range page.Members {
			users = append(users, m.User)
		}
		var found []*account.Account
		accounts := account.Client{Calls: a.node.Calls}
		if a.vm.Wait(func() { found, err = accounts.Many(ctx, users, nil) }); err != nil {
			return err
		}
		names := make(map[grid.ID]grid.Names)
		for _, x := range found {
			names[x.User] = x.Names
		}
		for _, m := range page.Members {
			m.Names = names[m.User]
			visit(&m)
		}
		if after = page.Next; after == 0 {
			return nil
		}
	}
}
