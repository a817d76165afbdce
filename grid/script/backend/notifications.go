package backend

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/notification"
)

// Recipients remembers, during one call of a module, whose notifications the module means.
//
// On Nakama each recipient's copy of a notification has its own ID, so modules name no user. Here
// the copies share an ID. A module then means the user whose notifications it has listed during
// the call, or else the calling player. A Recipients is safe for concurrent use.
type Recipients struct {
	Player grid.ID // the calling player, or zero

	mu     sync.Mutex
	listed map[grid.ID]grid.ID // by notification; zero if it was listed for several users
}

// listedMax bounds Recipients for a call that never ends, such as a Go match.
const listedMax = 100_000

func (r *Recipients) note(user grid.ID, all []notification.Notification) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.listed == nil || len(r.listed) > listedMax {
		r.listed = make(map[grid.ID]grid.ID)
	}
	for i := range all {
		if other, found := r.listed[all[i].ID]; found && other != user {
			r.listed[all[i].ID] = grid.ID{}
		} else {
			r.listed[all[i].ID] = user
		}
	}
}

func (r *Recipients) of(id grid.ID) grid.ID {
	r.mu.Lock()
	defer r.mu.Unlock()
	if user, listed := r.listed[id]; listed {
		return user
	}
	return r.Player
}

// Notifications returns up to r.Limit of a user's stored notifications, oldest first. As on
// Nakama, the last page has no cursor.
func (a *API) Notifications(
	ctx context.Context, to *Recipients, r notification.ListRequest,
) (all []notification.Notification, next []byte, _ error) {
	limit := r.Limit
	for more := true; more && len(all) < limit; {
		r.Limit = min(limit-len(all), notification.PageMax)
		page, err := Do(ctx, a.Client, notification.List, &r)
		if err != nil {
			return nil, nil, err
		}
		all = append(all, page.Notifications...)
		r.Cursor, more = page.Next, len(page.Notifications) >= r.Limit
	}
	if to.note(r.User, all); len(all) < limit {
		return all, nil, nil
	}
	r.Limit = 1
	page, err := Do(ctx, a.Client, notification.List, &r)
	if len(page.Notifications) == 0 {
		r.Cursor = nil
	}
	return all, r.Cursor, err
}

// findNotification looks up a notification for which the module has named no user.
func (a *API) findNotification(
	ctx context.Context, to *Recipients, id grid.ID,
) ([]notification.Kept, error) {
	r := notification.GetRequest{IDs: []grid.ID{id}}
	reply, err := Do(ctx, a.Client, notification.Get, &r)
	if r.User = to.of(id); errors.Is(err, notification.ErrAmbiguous) && r.User != (grid.ID{}) {
		reply, err = Do(ctx, a.Client, notification.Get, &r)
	}
	return reply.Notifications, err
}

// FindNotifications looks up stored notifications by ID. The user may be zero.
func (a *API) FindNotifications(
	ctx context.Context, to *Recipients, user grid.ID, ids []grid.ID,
) (all []notification.Kept, _ error) {
	for chunk := range slices.Chunk(ids, notification.PageMax) {
		r, err := Do(ctx, a.Client, notification.Get,
			&notification.GetRequest{User: user, IDs: chunk})
		if errors.Is(err, notification.ErrAmbiguous) {
			r, err = notification.GetReply{}, nil
			for i := 0; i < len(chunk) && err == nil; i++ {
				var found []notification.Kept
				found, err = a.findNotification(ctx, to, chunk[i])
				r.Notifications = append(r.Notifications, found...)
			}
		}
		if err != nil {
			return nil, err
		}
		for _, n := range r.Notifications {
			a.vm.Spend(len(n.Content) / 16)
			all = append(all, n)
		}
	}
	return all, nil
}

// DeleteNotifications deletes notifications by ID. The user may be zero.
func (a *API) DeleteNotifications(
	ctx context.Context, to *Recipients, user grid.ID, ids []grid.ID,
) error {
	if user != (grid.ID{}) {
		return a.deleteOfUser(ctx, user, ids)
	}
	all, err := a.FindNotifications(ctx, to, user, ids)
	for i := 0; i < len(all) && err == nil; i++ {
		err = a.deleteOfUser(ctx, all[i].User, []grid.ID{all[i].ID})
	}
	return err
}

// NotificationID identifies one user's copy of a notification.
type NotificationID struct{ User, ID grid.ID }

// DeleteCopies deletes notifications in batches per user, in the order of the list.
func (a *API) DeleteCopies(ctx context.Context, all []NotificationID) (err error) {
	ids := make(map[grid.ID][]grid.ID)
	for _, n := range all {
		ids[n.User] = append(ids[n.User], n.ID)
	}
	for i := 0; i < len(all) && err == nil; i++ {
		err = a.deleteOfUser(ctx, all[i].User, ids[all[i].User])
		delete(ids, all[i].User)
	}
	return err
}

func (a *API) deleteOfUser(ctx context.Context, user grid.ID, ids []grid.ID) error {
	for chunk := range slices.Chunk(ids, notification.DeletedMax) {
		r := notification.DeleteRequest{User: user, IDs: chunk}
		if err := run(ctx, a, notification.Delete, &r); err != nil {
			return err
		}
	}
	return nil
}

// UpdateNotifications changes stored notifications, in batches of notification.PageMax.
func (a *API) UpdateNotifications(
	ctx context.Context, to *Recipients, all []notification.Change,
) error {
	for chunk := range slices.Chunk(all, notification.PageMax) {
		err := run(ctx, a, notification.Edit, &notification.EditRequest{Changes: chunk})
		if errors.Is(err, notification.ErrAmbiguous) {
			if chunk, err = a.withRecipients(ctx, to, chunk); err == nil {
				err = run(ctx, a, notification.Edit, &notification.EditRequest{Changes: chunk})
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// withRecipients fills in the users of changes, and drops changes to missing notifications.
func (a *API) withRecipients(
	ctx context.Context, to *Recipients, all []notification.Change,
) (out []notification.Change, _ error) {
	for _, change := range all {
		if change.User == (grid.ID{}) {
			found, err := a.findNotification(ctx, to, change.ID)
			if err != nil {
				return nil, err
			} else if len(found) == 0 {
				continue
			}
			change.User = found[0].User
		}
		out = append(out, change)
	}
	return out, nil
}
