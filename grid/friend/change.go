package friend

import (
	"cmp"
	"context"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record/outbox"
)

// These error messages match Nakama's.
var (
	errAddSelf    = fault.New(fault.InvalidArgument, "Cannot add self as friend.")
	errRemoveSelf = fault.New(fault.InvalidArgument, "Cannot delete self.")
	errBlockSelf  = fault.New(fault.InvalidArgument, "Cannot block self.")
	errNoName     = fault.New(fault.InvalidArgument, "Username must not be empty.")
	errNone       = fault.New(fault.InvalidArgument, "No valid ID or username was provided.")
)

// changer serves the requests that add, remove or block friends.
type changer struct {
	services *grid.Services
	accounts *account.Client
}

func (s changer) add(
	ctx context.Context, c *grid.Caller, r *ChangeRequest,
) (reply ChangeReply, err error) {
	if r.Note {
		return reply, s.change(ctx, c, r, keepStates, errAddSelf)
	}
	if r.Provider != "" {
		return reply, s.change(ctx, c, r, addImported, errAddSelf)
	}
	return reply, s.change(ctx, c, r, add, errAddSelf)
}

func (s changer) block(
	ctx context.Context, c *grid.Caller, r *ChangeRequest,
) (reply ChangeReply, err error) {
	return reply, s.change(ctx, c, r, block, errBlockSelf)
}

// remove serves Remove. It ignores unknown usernames, but accepts the ids of deleted accounts. Such
// an account can be in a friend list if it was added during its deletion.
func (s changer) remove(
	ctx context.Context, c *grid.Caller, r *ChangeRequest,
) (reply ChangeReply, err error) {
	do := remove
	if r.Provider != "" {
		do = removeSilently
	}
	err = s.change(ctx, c, r, do, errRemoveSelf, r.Users...)
	if err == errNone {
		err = nil
	}
	return reply, err
}

// change applies a state transition to the user's relationship with each target player. The targets
// are the ids in others, followed by the users that r names. If one exceeds a limit, the changes
// before it are made.
func (s changer) change(
	ctx context.Context, c *grid.Caller, r *ChangeRequest, do change, errSelf error,
	others ...grid.ID,
) error {
	user, err := c.Whom(r.For)
	switch err = cmp.Or(checkMetadata(c, r), err); {
	case err != nil:
		return err
	case r.Provider != "" && !c.Server:
		return errProvider
	case slices.Contains(r.Users, user):
		return errSelf
	case slices.Contains(r.Names, ""):
		return errNoName
	}
	all, err := s.accounts.CachedMany(ctx, r.Users, r.Names)
	if err != nil {
		return err
	}
	if len(all) == 0 && len(r.Users) == 0 && len(r.Names) > 0 {
		return errNone
	}
	others = slices.Clip(others)
	for _, x := range all {
		if x.User == user {
			return errSelf
		}
		others = append(others, x.User)
	}
	by := requester{user: user, name: c.Username, metadata: r.Metadata, provider: r.Provider}
	if to, _, _ := do(Friend, Friend); to == Blocked { // a deleted player may be restored
		by.absent = map[grid.ID]bool{}
		for _, id := range r.Users {
			if !slices.Contains(others, id) {
				others, by.absent[id] = append(others, id), true
			}
		}
	}
	if by.name == "" || c.User != user {
		x, err := s.accounts.Get(ctx, user)
		if err != nil {
			return err
		}
		by.name = x.Username
	}
	id := grid.StepRequest(ctx)
	err = s.apply(ctx, id.Part(0), by, others, do)
	if len(others) > 1 && fault.CodeOf(err) == fault.ResourceExhausted && fault.Of(err).Retry == 0 {
		// A limit was reached. Make the changes that come before the one that exceeds it.
		for i := range others {
			err = s.apply(ctx, id.Part(uint32(1+i)), by, others[i:i+1], do)
			if err != nil {
				break
			}
		}
	}
	return err
}

// apply changes a user's relationships with other players in one transaction.
func (s changer) apply(
	ctx context.Context, id grid.RequestID, by requester, others []grid.ID, do change,
) error {
	return outbox.Once(ctx, s.services, id, planChanges(by, others, do), func(tx *outbox.Tx) error {
		for _, other := range others {
			if err := apply(tx, by, other, do); err != nil {
				return err
			}
			tx.Now++ // lists are ordered by time
		}
		return nil
	})
}
