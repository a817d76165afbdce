package friend

import (
	"context"
	"errors"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/record/outbox"
)

// The stream on which two players talk.

// errTarget is the error for who may not talk to another, with Nakama's words. It is the same for a
// block as for one who is not there: so nobody learns of a block.
var errTarget = fault.New(fault.InvalidArgument, "User ID not found: Invalid channel target")

// admit lets a player onto the stream on which two talk: the feature's Admit.
func admit(ctx context.Context, s grid.Services, c *grid.Caller, key []byte) error {
	one, two := grid.ID(key[1:17]), grid.ID(key[17:])
	if c.User == two {
		one, two = two, one
	}
	if c.User != one {
		return errTarget
	}
	accounts := account.Client{Calls: s.Calls}
	if _, err := accounts.Get(ctx, two); fault.CodeOf(err) == fault.NotFound {
		return errTarget
	} else if err != nil {
		return err
	}
	err := recall(&s, one, two, MayMeet(ctx, &s, one, two))
	if errors.Is(err, ErrApart) {
		return errTarget
	}
	return err
}

// entered tells the other of two players that one wants to talk, if the other is not there: the
// feature's Entered.
func entered(ctx context.Context, s grid.Services, c *grid.Caller, key []byte) error {
	other := grid.ID(key[1:17])
	if other == c.User {
		other = grid.ID(key[17:])
	}
	there, err := members(ctx, &s, key)
	if err != nil || other == c.User || c.Shadowed || slices.Contains(there, other) {
		return err
	}
	return outbox.Update(ctx, &s, func(tx *outbox.Tx) error {
		return notification.Add(tx, notification.Chat(c.User, c.Username), other)
	})
}
