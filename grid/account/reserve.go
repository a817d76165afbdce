package account

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/invariant"
	"github.com/thronggrid/throng/grid/session"
)

// holdReply holds the logical time at which a new reservation expires.
//
//codec:generate reply
type holdReply struct{ until int64 }

// hold reserves a username or identity for a user. It succeeds even if this user is already the
// owner or already has a reservation.
func (a *Accounts) hold(t *grid.Turn, r claim) (holdReply, error) {
	if err := r.identity.checkLevel(t); err != nil {
		return holdReply{}, err
	}
	if err := a.checkFree(&r.body); err != nil {
		return holdReply{}, err
	}
	until := t.Stamp + ReservedFor.Microseconds()
	ends := until
	if _, reserved := a.reservation(r.handle); reserved {
		// The same user has another request in flight, so both need this reservation. A finishing
		// request normally removes its reservation, which it identifies by the expiry. Store an
		// expiry that matches neither request, so that the first to finish cannot remove it.
		// KindAsk cleans up after the reservation expires.
		ends++
	}
	a.reserve(r.handle, reservation{ends, ends, r.user})
	return holdReply{until}, nil
}

// checkFree returns an error if another user owns or has reserved the username or identity. A
// player who deleted an account may reuse its username for a new account.
func (a *Accounts) checkFree(r *body) error {
	owner, _ := a.owner(r.handle)
	was, reserved := a.reservation(r.handle)
	mine := was.user == r.user || r.identity.Provider != "" && was.user == r.identity.heir()
	switch {
	case owner != nobody && owner != r.user || reserved && !mine:
		if r.handle[0] == aName {
			return errNameTaken
		}
		return errTaken
	case owner == nobody && !reserved && a.owners.rows.Len()+a.reserved.rows.Len() >= RowsMax:
		return errFull
	}
	return nil
}

// take gives the user the username or identity h. It runs in the user's slot, and notifies the slot
// that h hashes to. The until argument is the expiry of the user's reservation of h. No reservation
// is needed (until is 0) if h is free and hashes to the user's own slot.
func (a *Accounts) take(t *grid.Turn, user grid.ID, h handle, until int64) error {
	if until == 0 && h.slot() == t.Slot {
		if err := a.checkFree(&body{user: user, handle: h}); err != nil {
			return err
		}
		a.setOwner(h, user)
		return nil
	}
	if t.Stamp >= until {
		return errLate
	}
	send(t, h.slot(), KindSettle, &body{user: user, handle: h, until: until, flag: true})
	return nil
}

// release gives up an account's username or identity (h), by notifying the slot that h hashes to.
// Normally other users can then take h immediately.
//
// If the user is connected, a username stays reserved, because a connection may still be using it.
// After a rename, it is reserved for the same user. After an account deletion, it is reserved for
// the login identity in the heir argument.
func release(t *grid.Turn, user grid.ID, h handle, heir Identity) {
	r := body{user: user, handle: h, identity: heir}
	if h[0] != aName || t.Sessions != nil && !t.Sessions.Attached(user) {
		r.until = free
	}
	send(t, h.slot(), KindSettle, &r)
}

// free is a special reservation expiry (body.until). It makes a released username or identity
// available immediately, instead of keeping it reserved.
const free = -1

// settle applies KindSettle: it records whether the user now owns a username or identity. It also
// removes the reservation whose expiry equals r.until, if there is one.
func (a *Accounts) settle(t *grid.Turn, r claim) error {
	owner, _ := a.owner(r.handle)
	own, _ := r.handle.user()
	switch {
	case r.flag && own == r.user && a.account(own) == nil:
		// The account was deleted while this message was in flight. Do not record it as the owner,
		// because its user id must never be reused.
	case r.flag:
		invariant.Check(owner == nobody || owner == r.user, "%q has two owners", r.handle)
		a.setOwner(r.handle, r.user)
	case owner == r.user && r.until <= 0:
		a.setOwner(r.handle, nobody)
		if r.until != free {
			until, by := t.Stamp+ReservedFor.Microseconds(), r.user
			if r.identity.Provider != "" {
				by = r.identity.heir()
			}
			a.reserve(r.handle, reservation{until, until, by})
		}
	}
	if was, found := a.reservation(r.handle); found && was.until == r.until {
		a.reserve(r.handle, reservation{})
	}
	return nil
}

// answer tells another slot whether the user has claimed a reserved username or identity. If this
// slot's clock lags, the user may still have time to claim it. In that case nothing is sent, and
// the other slot asks again later.
func (a *Accounts) answer(t *grid.Turn, r claim) error {
	x := a.account(r.user)
	r.flag = x != nil && x.has(r.handle)
	switch {
	case !r.flag && t.Stamp < r.until:
	case r.flag || r.handle[0] != aName:
		send(t, r.handle.slot(), KindSettle, &r.body)
	default: // free the username only after all of the user's gateways have stopped using it
		session.SendOnceKnown(t, r.user, r.handle.slot(), KindSettle, r.append(nil))
	}
	return nil
}
