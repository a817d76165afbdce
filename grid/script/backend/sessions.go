package backend

import (
	"context"
	"encoding/binary"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/session"
)

// usersInSlot returns a slot's online users and their sessions. Sessions are indexed only by user,
// so finding a session by ID requires this scan. A slot holds about 1/4,096 of all sessions.
func (a *API) usersInSlot(ctx context.Context, slot grid.Slot) (all []session.User, err error) {
	err = session.EachUsers(ctx, a.Calls, slot, func(page []session.User) error {
		all = append(all, page...)
		return nil
	})
	return all, err
}

// sessions returns all of a user's sessions. Only the user that backends share can have more than a
// page of them, up to session.SessionsOfServersMax.
func (a *API) sessions(ctx context.Context, user grid.ID) ([]session.Session, error) {
	var all []session.Session
	r := session.ListRequest{User: user}
	for {
		page, err := Do(ctx, a.Client, session.List, &r)
		if err != nil {
			return nil, err
		}
		all = append(all, page.Sessions...)
		if len(page.Sessions) < session.ListMax {
			return all, nil
		}
		r.After = all[len(all)-1].ID
	}
}

// Disconnect ends the session with the given Nakama ID, if it exists.
func (a *API) Disconnect(ctx context.Context, name grid.ID) error {
	id := grid.SessionID(binary.BigEndian.Uint64(name[8:]))
	users, err := a.usersInSlot(ctx, id.Slot())
	for i := 0; i < len(users) && err == nil; i++ {
		var r session.ListReply
		user := users[i].ID
		r, err = Do(ctx, a.Client, session.List, &session.ListRequest{User: user, After: id - 1})
		if len(r.Sessions) > 0 && r.Sessions[0].ID == id && user != (grid.ID{}) {
			return run(ctx, a, session.End, &session.EndRequest{Session: id, User: user})
		}
	}
	return err
}

// Follow subscribes a session to users' status streams, or unsubscribes it. It does nothing if the
// session is not connected.
func (a *API) Follow(ctx context.Context, id grid.SessionID, users []grid.ID, follow bool) error {
	if id == 0 || len(users) == 0 {
		return nil
	}
	online, err := a.usersInSlot(ctx, id.Slot())
	s := Seat{Session: id}
	for _, u := range online {
		if slices.ContainsFunc(u.At, func(at grid.Address) bool { return at.Session == id }) {
			s.User = u.ID
		}
	}
	for i := 0; i < len(users) && err == nil && s.User != (grid.ID{}); i++ {
		switch key := grid.StatusKey(nil, users[i]); {
		// Following joins the stream as a hidden member, which on the user's own status stream
		// would make the user appear offline.
		case users[i] == s.User:
		case follow:
			err = IgnoreMissing(run(ctx, a, session.Join, // the session may have ended
				&session.JoinRequest{User: s.User, Session: id, Key: string(key), Hidden: true}))
		default:
			err = a.leave(ctx, s, key)
		}
	}
	return err
}
