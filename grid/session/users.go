package session

import (
	"context"
	"math"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
)

// KindUsers queries a page of the users who have sessions in a slot. The body is a call.PageQuery,
// and the reply is a usersPage.
const KindUsers grid.Kind = 0x028b

// usersMax is the maximum number of users in one KindUsers reply. A shorter page is the last.
const usersMax = 100

// User is a user with at least one session.
type User struct {
	ID grid.ID        `codec:"user"`
	At []grid.Address `codec:"cap=SessionsPerUserMax"` // connections of the attached sessions
}

// usersPage is the reply to KindUsers.
//
//codec:generate reply
type usersPage struct{ users []User }

// EachUsers lists the users who have sessions in a slot, and calls f with each page of users.
func EachUsers(
	ctx context.Context, calls grid.Calls, slot grid.Slot, f func([]User) error,
) error {
	var q call.PageQuery
	for {
		body := call.AppendPageQuery(nil, q)
		page, err := call.Reply[usersPage](calls.Query(ctx, slot, KindUsers, body))
		users := page.users
		if err == nil && len(users) > 0 {
			q.After = users[len(users)-1].ID
			err = f(users)
		}
		if err != nil || len(users) < usersMax {
			return err
		}
	}
}

func (s *Sessions) queryUsers(q call.PageQuery) (usersPage, error) {
	var users []User
	s.ascend(&q.After, math.MaxUint64, func(e entry) bool {
		if len(users) == 0 || e.user != users[len(users)-1].ID {
			if len(users) == usersMax {
				return false
			}
			users = append(users, User{ID: e.user})
		}
		if u := &users[len(users)-1]; e.ends == 0 {
			u.At = append(u.At, e.address())
		}
		return true
	})
	return usersPage{users}, nil
}
