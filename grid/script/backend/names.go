package backend

import (
	"context"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/job"
)

// Names are stored in slots, and so cannot be part of a transaction that pays for them. Whatever
// can refuse a name therefore comes before the transaction, and the names change after it.

const (
	// renameTime is how long names that have been paid for are retried. It outlasts a failover, and
	// ends before the reservations do.
	renameTime  = account.ReservedFor / 2
	renamePause = 200 * time.Millisecond
	// cancelTime limits the wait for freeing names, which happens by itself a minute later.
	cancelTime = time.Second
)

func (c *AccountChange) changesUsername() bool { return c.Username != nil && *c.Username != "" }

func (c *AccountChange) changesNames() bool { return c.changesUsername() || c.DisplayName != nil }

func (c *AccountChange) checkDisplayName() error {
	if c.DisplayName == nil {
		return nil
	}
	return grid.Names{DisplayName: *c.DisplayName}.Check()
}

// withNames reserves the names in changes, calls commit, and sets the names if that has succeeded.
func (a *API) withNames(ctx context.Context, changes []AccountChange, commit func() error) error {
	reserved, err := a.reserveNames(ctx, changes)
	if err == nil {
		err = commit()
	}
	if err != nil {
		a.cancelNames(ctx, reserved)
		return err
	}
	for i := range changes {
		if !changes[i].changesNames() {
			continue
		}
		if err := a.finishRename(ctx, &changes[i]); err != nil {
			return &fault.Error{Code: fault.Aborted, Unknown: true,
				Message: "the transaction was applied, but the names may not have changed: " +
					fault.Of(err).Message}
		}
	}
	return nil
}

// reserveNames returns the reservations that it has made, also after an error.
func (a *API) reserveNames(
	ctx context.Context, changes []AccountChange,
) (reserved []account.Reservation, _ error) {
	for i := range changes {
		c := &changes[i]
		if !c.changesNames() {
			continue
		}
		if err := c.checkDisplayName(); err != nil {
			return reserved, err
		}
		x, err := a.Accounts().Get(ctx, c.User)
		if err != nil {
			return reserved, err
		}
		if !c.changesUsername() || x.Username == *c.Username {
			continue
		}
		r, err := a.Accounts().ReserveName(job.AsRead(ctx), c.User, *c.Username)
		if err != nil {
			return reserved, err
		}
		reserved = append(reserved, r)
	}
	return reserved, nil
}

func (a *API) cancelNames(ctx context.Context, reserved []account.Reservation) {
	if len(reserved) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), cancelTime)
	defer cancel()
	for _, r := range reserved {
		_ = a.Accounts().Cancel(job.AsRead(ctx), r)
	}
}

// finishRename sets names that have been paid for, even if the script runs out of time meanwhile.
func (a *API) finishRename(ctx context.Context, c *AccountChange) error {
	if job.Recorded(ctx) { // its calls are retried already
		return IgnoreMissing(a.rename(ctx, c))
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), renameTime)
	defer cancel()
	for {
		err := IgnoreMissing(a.rename(ctx, c))
		if err == nil || !fault.Of(err).IsTransient() {
			return err
		}
		a.vm.Wait(func() { _ = clock.Sleep(ctx, a.node.Clock, renamePause) })
		if ctx.Err() != nil {
			return err
		}
	}
}

func (a *API) rename(ctx context.Context, c *AccountChange) (err error) {
	if c.changesUsername() {
		err = run(ctx, a, account.Rename, &account.RenameRequest{User: c.User, Name: *c.Username})
	}
	if err == nil && c.DisplayName != nil {
		r := account.RenameRequest{User: c.User, Name: *c.DisplayName}
		err = run(ctx, a, account.DisplayName, &r)
	}
	return err
}
