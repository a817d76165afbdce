package hosted

import (
	"context"
	"errors"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/lobby"
	"github.com/thronggrid/throng/grid/session"
)

// admit reserves a seat for a player who enters a match's stream, through any API.
func admit(ctx context.Context, s grid.Services, c *grid.Caller, key []byte) error {
	err := requireLevel(&s)
	if err != nil {
		return err
	}
	v, err := inspectKey(ctx, s.Calls, key)
	if err != nil {
		return err
	}
	if slices.ContainsFunc(v.seats, func(x seat) bool { return x.session == c.Session }) {
		return nil
	}
	err = checkBlocks(ctx, &s, c.User, key, &v)
	if err != nil {
		return err
	}
	// The user's slot checks this too, but by then the seat would be reserved. Another session of a
	// member adds no match to the user's count.
	isMember := func(x seat) bool { return x.user == c.User && x.isOnStream() }
	if !slices.ContainsFunc(v.seats, isMember) {
		err = session.MayEnterHosted(ctx, s.Calls, c.User)
		if err != nil {
			return err
		}
	}
	cmd := reserveCommand{key, c.User, c.Session}
	reserve := func() error {
		_, err := s.Calls.Repeat(ctx, grid.SlotOf(key), kindReserve, cmd.Codec().Append(nil, cmd))
		return err
	}
	mayFreeSeat := func() (bool, error) {
		v, err := inspectKey(ctx, s.Calls, key)
		if err != nil || v.listing.isOpen() {
			return true, err
		}
		return isAnyLeaving(ctx, s.Calls, key, v.seats)
	}
	return retryDuringLeaves(ctx, &s, reserve, lobby.ErrFull, mayFreeSeat)
}

// checkBlocks keeps a player out if there is a block with the host. Blocks with guests do not
// count, or any guest could keep others out. The error does not reveal the block.
func checkBlocks(ctx context.Context, s *grid.Services, user grid.ID, key []byte, v *view) error {
	i := slices.IndexFunc(v.seats, func(x seat) bool { return x.session == v.host })
	if i < 0 {
		return nil
	}
	err := friend.MayJoinWith(ctx, s, user, key, []grid.ID{v.seats[i].user})
	if errors.Is(err, friend.ErrApart) {
		return lobby.ErrFull
	}
	return err
}
