package budget

import (
	"context"
	"net/netip"
	"sync/atomic"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/rate"
)

// request is a context that describes the request on whose behalf calls are made.
type request struct {
	context.Context
	owner   grid.ID
	changed *atomic.Bool // set once the request may have had side effects
	own     atomic.Bool  // changed points here, unless several contexts share a flag
}

type requestKey struct{}

func (r *request) Value(key any) any {
	if key == (requestKey{}) {
		return r
	}
	return r.Context.Value(key)
}

func requestOf(ctx context.Context) *request {
	r, _ := ctx.Value(requestKey{}).(*request)
	return r
}

// For returns a context whose calls count towards the owner's share of each budget. If ctx already
// has an owner it is returned unchanged, so a script's calls count for the player who called it.
func For(ctx context.Context, owner grid.ID) context.Context { return ForStep(ctx, owner, nil) }

// ForStep sets the owner as For does, for one step of a request that uses several contexts. Pass
// the same flag for all steps, so that MarkChanged on one step applies to all of them.
func ForStep(ctx context.Context, owner grid.ID, changed *atomic.Bool) context.Context {
	if HasOwner(ctx) {
		return ctx
	}
	r := &request{Context: ctx, owner: owner, changed: changed}
	if changed == nil {
		r.changed = &r.own
	}
	return r
}

// HasOwner reports whether ctx belongs to a request, as opposed to the node's background work.
func HasOwner(ctx context.Context) bool { return requestOf(ctx) != nil }

// OwnerOf returns the owner of the request that ctx belongs to, or zero if there is none.
func OwnerOf(ctx context.Context) (owner grid.ID) {
	if r := requestOf(ctx); r != nil {
		owner = r.owner
	}
	return owner
}

// Owner identifies a client for fair sharing: by user, or before login by network address. The peer
// may be nil.
func Owner(user grid.ID, peer *grid.Peer) grid.ID {
	if user != (grid.ID{}) || peer == nil {
		return user
	}
	from, _ := netip.ParseAddrPort(peer.Addr) // invalid addresses share one owner
	return grid.ID(rate.Network(from.Addr()))
}

// MarkChanged records that the request of ctx may have had side effects. Budgets then queue its
// further calls even under overload, so that it is not left half done.
func MarkChanged(ctx context.Context) {
	if r := requestOf(ctx); r != nil {
		r.changed.Store(true)
	}
}

// Unchanged reports whether ctx belongs to a request for which MarkChanged has not been called.
func Unchanged(ctx context.Context) bool {
	r := requestOf(ctx)
	return r != nil && !r.changed.Load()
}
