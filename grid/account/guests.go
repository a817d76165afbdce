package account

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
)

// A login over HTTP reaches the slot a few seconds late, and a purchase never does, so a single
// check could remove a guest who has just returned. The removal therefore takes three steps:
//
//	MarkGuest  From now on, a login, a token or a purchase first writes to the slot.
//	LockGuest  Follows once earlier logins and purchases have arrived. The slot checks again.
//	Delete     Is the usual deletion. Until it succeeds, IdleGuests keeps listing the account.
//
// After a restore, UnlockGuest takes the place of the last step.

// removal is how far the removal of a guest has come. Its values are stored.
type removal uint8

const (
	kept removal = iota
	marked
	locked
)

const (
	kindIdleGuests  grid.Kind = 0x05c2
	kindMarkGuest   grid.Kind = 0x05c3
	kindLockGuest   grid.Kind = 0x05c4
	kindUnlockGuest grid.Kind = 0x05c5

	unlockLevel = 7

	// idleScanMax is how many accounts one kindIdleGuests examines.
	idleScanMax = 500
)

var errRemoving = fault.New(fault.Aborted,
	"this guest account was idle for too long and is being deleted: log in again shortly")

// isGuest reports whether the account's only login is one device id.
func (x *Account) isGuest() bool {
	return len(x.Identities) == 1 && x.Identities[0].Provider == Device
}

// Idle selects guests by their last day of play. The zero value selects none.
type Idle struct {
	Before int64 // guests who last played before this day are idle; see DayOf
	// Unknown is the day that is assumed for an account without one. If it is 0, no such account is
	// idle.
	Unknown int64
}

func (a *Accounts) isIdle(user grid.ID, idle Idle) bool {
	day := a.day(user)
	if day == 0 {
		day = idle.Unknown
	}
	return day != 0 && day < idle.Before
}

// isRemovable reports whether x is an idle guest. A guest with a sanction stays, because the device
// could otherwise create a new account without it.
func (a *Accounts) isRemovable(x *Account, idle Idle) bool {
	return x.isGuest() && x.Sanctions() == Sanctions{} && a.isIdle(x.User, idle)
}

// guestCommand is the body of the commands and the query in this file.
//
//codec:generate command
type guestCommand struct {
	user grid.ID `codec:"user,nil"` // for the query, the last account of the previous page
	idle Idle    `codec:"inline"`
}

// GuestPage lists the idle guests among some of a slot's accounts.
//
//codec:generate reply
type GuestPage struct {
	Idle   []grid.ID `codec:"users=idleScanMax"` // they may have purchases or sessions
	Locked []grid.ID `codec:"users=idleScanMax"` // their deletion was interrupted
	Next   grid.ID   `codec:"user,nil"`          // zero after the slot's last account
}

// IdleGuests returns a page of a slot's idle guests. Pass the zero id for the first page.
func (c *Client) IdleGuests(
	ctx context.Context, slot grid.Slot, after grid.ID, idle Idle,
) (GuestPage, error) {
	return call.Query[GuestPage](ctx, c.Calls, slot, kindIdleGuests, guestCommand{after, idle})
}

func (a *Accounts) idleGuests(q guestCommand) (page GuestPage, _ error) {
	scanned := 0
	a.users.from(string(q.user[:])+afterAll, func(row string) bool {
		x := a.account(userOf(row))
		if x.removal == locked {
			page.Locked = append(page.Locked, x.User)
		} else if a.isRemovable(x, q.idle) {
			page.Idle = append(page.Idle, x.User)
		}
		scanned++
		if scanned == idleScanMax {
			page.Next = x.User
		}
		return scanned < idleScanMax
	})
	return page, nil
}

// MarkGuest announces the removal of an idle guest. It does nothing to any other user.
func (c *Client) MarkGuest(ctx context.Context, user grid.ID, idle Idle) error {
	command := appendGuestCommand(nil, guestCommand{user, idle})
	_, err := c.Calls.Repeat(ctx, grid.SlotOf(user[:]), kindMarkGuest, command)
	return err
}

func (a *Accounts) markGuest(t *grid.Turn, r guestCommand) error {
	x := a.account(r.user)
	if x != nil && x.removal == kept && a.isRemovable(x, r.idle) {
		a.setRemoval(t, x, marked)
	}
	return nil
}

// LockGuest locks out a marked guest who is still idle, and reports whether the guest is locked.
// The caller must then delete the account. Any other user loses the mark.
func (c *Client) LockGuest(ctx context.Context, user grid.ID, idle Idle) (bool, error) {
	command := appendGuestCommand(nil, guestCommand{user, idle})
	reply, err := call.Reply[call.BoolReply](
		c.Calls.Repeat(ctx, grid.SlotOf(user[:]), kindLockGuest, command))
	return reply.Yes, err
}

func (a *Accounts) lockGuest(t *grid.Turn, r guestCommand) (call.BoolReply, error) {
	x := a.account(r.user)
	switch {
	case x == nil:
		return call.BoolReply{}, nil
	case x.removal != marked:
	case a.isRemovable(x, r.idle) && !t.Sessions.Attached(x.User):
		x.lockOut(t, grid.LoggedOut)
		a.setRemoval(t, x, locked)
	default:
		a.setRemoval(t, x, kept)
	}
	return call.BoolReply{Yes: x.removal == locked}, nil
}

// UnlockGuest cancels a guest's removal, even if the deletion has begun.
func (c *Client) UnlockGuest(ctx context.Context, user grid.ID) error {
	command := appendGuestCommand(nil, guestCommand{user: user})
	_, err := c.Calls.Repeat(ctx, grid.SlotOf(user[:]), kindUnlockGuest, command)
	return err
}

func (a *Accounts) unlockGuest(t *grid.Turn, r guestCommand) error {
	if x := a.account(r.user); x != nil {
		a.setRemoval(t, x, kept)
	}
	return nil
}

// setRemoval avoids setAccount, which would count as a use of the account.
func (a *Accounts) setRemoval(t *grid.Turn, x *Account, to removal) {
	if x.removal != to {
		x.removal = to
		a.setRow(t, x.User, string(x.encode()))
	}
}
