package friend

import (
	"context"
	"errors"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/outbox"
)

// errTarget is Nakama's error for an invalid direct message target. It is the same for a block as
// for an unknown user, so that it does not reveal the block.
var errTarget = fault.New(fault.InvalidArgument, "User ID not found: Invalid channel target")

// admit lets a player join a direct message stream if the player is one of its two users, the other
// user exists, and neither has blocked the other. It implements grid.Feature.Admit.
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
	err := MayMeet(ctx, &s, one, two)
	if errors.Is(err, ErrApart) {
		return errTarget
	}
	return err
}

// entered runs after a player joins a direct message stream. It sends a chat request to the other
// player, unless that player is already on the stream. It implements grid.Feature.Entered.
func entered(ctx context.Context, s grid.Services, c *grid.Caller, key []byte) error {
	other := grid.ID(key[1:17])
	if other == c.User {
		other = grid.ID(key[17:])
	}
	if other == c.User || c.Shadowed || c.MutedUntil != 0 {
		return nil
	}
	for user, err := range members(ctx, &s, key) {
		if err != nil || user == other {
			return err
		}
	}
	n, p := notification.Chat(c.User, c.Username), new(record.Plan)
	notification.Plan(p, other, n.ID)
	return outbox.Update(ctx, &s, p,
		func(tx *outbox.Tx) error { return notification.Add(tx, n, other) })
}
