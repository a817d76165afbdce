package hosted

import (
	"context"
	"errors"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/lobby"
)

// admit lets a player into a match that exists, unless there is a block with its host.
func admit(ctx context.Context, s grid.Services, c *grid.Caller, key []byte) error {
	v, err := inspectKey(ctx, s.Calls, key)
	if err != nil {
		return err
	}
	if slices.ContainsFunc(v.seats, func(x seat) bool { return x.session == c.Session }) {
		return nil
	}
	return checkBlocks(ctx, &s, c.User, key, &v)
}

// holdSeat reserves a seat for a session while it joins the stream, through any API. The host can
// neither see nor remove a reservation, so none may outlast a join that has failed (I7).
func holdSeat(
	ctx context.Context, s grid.Services, c *grid.Caller, key []byte, join func() error,
) error {
	cmd := reserveCommand{key: key, user: c.User, session: c.Session}
	err := reserveSeat(ctx, &s, cmd)
	isRefused := errors.Is(err, lobby.ErrFull) || errors.Is(err, ErrClosed)
	if isRefused || errors.Is(err, lobby.ErrUnknownCode) {
		return err
	}
	if err == nil {
		err = join()
	}
	if err != nil {
		releaseSeat(ctx, &s, cmd)
	}
	return err
}

// reserveSeat waits briefly if the match is full, but one of its seats may be about to become free.
func reserveSeat(ctx context.Context, s *grid.Services, cmd reserveCommand) error {
	reserve := func() error {
		body := cmd.Codec().Append(nil, cmd)
		_, err := s.Calls.Repeat(ctx, grid.SlotOf(cmd.key), kindReserve, body)
		return err
	}
	mayFreeSeat := func() (bool, error) {
		v, err := inspectKey(ctx, s.Calls, cmd.key)
		if err != nil || v.listing.isOpen() || v.isGuestJoining() {
			return true, err
		}
		return isAnyLeaving(ctx, s.Calls, cmd.key, v.seats)
	}
	return retryDuringLeaves(ctx, s, reserve, lobby.ErrFull, mayFreeSeat)
}

// isGuestJoining reports whether a guest has a reservation, whose join can still fail.
func (v *view) isGuestJoining() bool {
	isJoining := func(x seat) bool { return x.state == reserved && x.session != v.host }
	return slices.ContainsFunc(v.seats, isJoining)
}

// releaseSeat gives a reservation up, even if the caller has disconnected. That is also safe if the
// join's outcome is unknown, because Seat does not need a reservation.
func releaseSeat(ctx context.Context, s *grid.Services, cmd reserveCommand) {
	ctx = context.WithoutCancel(ctx)
	if s.Clock != nil {
		limited, cancel := clock.WithTimeout(ctx, s.Clock, reservationLife)
		defer cancel()
		ctx = limited
	}
	// If this fails, the reservation expires.
	_, _ = s.Calls.Repeat(ctx, grid.SlotOf(cmd.key), kindRelease, cmd.Codec().Append(nil, cmd))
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
