package account

import (
	"context"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

// deletionsMax limits concurrent user deletions per node. Each deletion queries every slot,
// and blocks one of the node's request workers while it does.
const deletionsMax = 8

var (
	errDeletions = &fault.Error{Code: fault.ResourceExhausted, Retry: time.Second,
		Message: "too many users are being deleted; retry shortly"}
	errDeletionPending = &fault.Error{Code: fault.Unavailable, Retry: time.Second,
		Message: "the deletion is still in progress; retry to wait for it"}
)

// handlers implements the account operations.
type handlers struct {
	*Client
	services  grid.Services
	deletions chan struct{} // semaphore for user deletions
}

func (k handlers) find(
	ctx context.Context, c *grid.Caller, r *FindRequest,
) (reply FindReply, err error) {
	var x *Account
	switch {
	case !c.Server && (r.Name != "" || r.Identity != Identity{}):
		return reply, fault.New(fault.PermissionDenied,
			"players can look up only their own account: other accounts require a server key")
	case r.Name != "":
		x, err = k.Named(ctx, r.Name)
	case r.Identity != Identity{}:
		x, err = k.lookUp(ctx, r.Identity)
	default:
		var user grid.ID
		if user, err = c.Whom(r.User); err == nil {
			x, err = k.Get(ctx, user)
		}
	}
	if err != nil {
		return reply, err
	}
	reply = FindReply{User: x.User, Names: x.Names, Created: x.Created * 1_000_000,
		Banned: x.Banned, Identities: x.Identities, MutedUntil: x.MutedUntil,
		Verified: x.Verified * 1_000_000}
	if c.Server {
		reply.Shadowed, reply.BanReason, reply.BanUntil = x.Shadowed, x.BanReason, x.BanUntil
	}
	return reply, nil
}

// delete deletes a user. Once started, the deletion continues even if ctx is cancelled.
func (k handlers) delete(
	ctx context.Context, c *grid.Caller, r *DeleteRequest,
) (done Done, err error) {
	user, err := c.Whom(r.User)
	if err != nil {
		return done, err
	}
	select {
	case k.deletions <- struct{}{}:
	default:
		return done, errDeletions
	}
	ended := make(chan error, 1)
	go func() {
		defer func() { <-k.deletions }()
		ended <- k.deleteAll(context.WithoutCancel(ctx), user)
	}()
	select {
	case err = <-ended:
		return done, err
	case <-ctx.Done():
		return done, errDeletionPending
	}
}

// deleteAll deletes a user's data and then the account. The account is deleted second so that,
// after a failure, the player can still log in and retry. A final pass deletes any data that was
// written in the meantime.
func (k handlers) deleteAll(ctx context.Context, user grid.ID) error {
	if err := k.services.DeleteUser(ctx, user); err != nil {
		return err
	}
	if err := k.Delete(ctx, user); err != nil && fault.CodeOf(err) != fault.NotFound {
		return err
	}
	return k.services.DeleteUser(ctx, user)
}

func (k handlers) logout(
	ctx context.Context, c *grid.Caller, r *LogoutRequest,
) (done Done, err error) {
	user, err := c.Whom(r.User)
	if err != nil {
		return done, err
	}
	return done, k.Logout(ctx, user, grid.ID{}, false, 0)
}

// shadow sets or lifts a shadow ban. It waits for the user's gateways to acknowledge the change,
// and then updates the user's existing data, so that later reads reflect the change. It is
// idempotent.
func (k handlers) shadow(
	ctx context.Context, c *grid.Caller, r *ShadowRequest,
) (done Done, err error) {
	user, err := c.Whom(r.User)
	if err != nil {
		return done, err
	}
	if err := k.Shadow(ctx, user, r.Shadowed); err != nil {
		return done, err
	}
	k.awaitGateways(ctx, user)
	return done, k.services.ShadowUser(ctx, user, r.Shadowed)
}
