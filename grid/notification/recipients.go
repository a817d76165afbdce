package notification

import (
	"context"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/record"
)

// This file finds out which users have a stored broadcast.

// recipients looks up a broadcast in each user's inbox. It returns one entry per user who has it.
func (s reader) recipients(
	ctx context.Context, id grid.ID, users []grid.ID,
) (found []Kept, err error) {
	created := make([]int64, len(users))
	err = call.Each(len(users), func(i int) (err error) {
		created[i], err = accountCreated(ctx, s.calls, users[i])
		return err
	})
	if err != nil {
		return nil, err
	}
	err = s.records.View(ctx, func(v record.Reader) error {
		found = nil
		r, err := loadRoster(v)
		at := r.active(id)
		for i := 0; err == nil && at >= 0 && i < len(users); i++ {
			var x *inbox
			if x, err = r.inboxOf(v, users[i]); err == nil && x.has(at, created[i]) {
				var read map[int]Notification
				read, err = x.read(v, at)
				found = append(found, Kept{users[i], read[at]})
			}
		}
		return err
	})
	return found, err
}

// findBroadcast looks up a broadcast in a user's inbox. If user is zero, the game must have only
// one account. The last player who has not deleted a broadcast need not be the one that is meant.
func (s reader) findBroadcast(ctx context.Context, user, id grid.ID) ([]Kept, error) {
	if user != (grid.ID{}) {
		return s.recipients(ctx, id, []grid.ID{user})
	}
	users, err := (&account.Client{Calls: s.calls}).After(ctx, user, 2)
	if err != nil {
		return nil, err
	}
	if len(users) > 1 {
		return nil, errAmbiguous(id)
	}
	return s.recipients(ctx, id, users)
}

// withoutBroadcast returns the users who do not have a broadcast with the given id.
func (s reader) withoutBroadcast(
	ctx context.Context, id grid.ID, users []grid.ID,
) ([]grid.ID, error) {
	have, err := s.recipients(ctx, id, users)
	return slices.DeleteFunc(slices.Clone(users), func(user grid.ID) bool {
		return slices.ContainsFunc(have, func(k Kept) bool { return k.User == user })
	}), err
}
