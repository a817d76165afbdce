package session

import (
	"cmp"
	"context"
	"math"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// KindUsers queries a page of the users who have sessions in a slot. The body is [last user of the
// previous page, or nil], and the reply is a usersPage.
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
//codec:generate append=appendUsersPage decode=decodeUsersPage
type usersPage struct{ users []User }

// EachUsers lists the users who have sessions in a slot, and calls f with each page of users.
func EachUsers(
	ctx context.Context, calls grid.Calls, slot grid.Slot, f func([]User) error,
) error {
	var last grid.ID
	for {
		reply, err := calls.Query(ctx, slot, KindUsers,
			grid.AppendWhom(pack.AppendArray(nil, 1), last))
		if err != nil {
			return err
		}
		in := pack.NewCursor(reply)
		page, err := decodeUsersPage(&in)
		users := page.users
		if err == nil && len(users) > 0 {
			last = users[len(users)-1].ID
			err = f(users)
		}
		if err != nil || len(users) < usersMax {
			return err
		}
	}
}

func (s *Sessions) queryUsers(in *pack.Cursor, n int, out []byte) ([]byte, error) {
	last, err := grid.ReadWhom(in)
	if err = cmp.Or(grid.CheckFields(n, 1), err); err != nil {
		return out, fault.Of(err)
	}
	var users []User
	s.ascend(&last, math.MaxUint64, func(e entry) bool {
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
	return appendUsersPage(out, usersPage{users}), nil
}
