package friend

import (
	"context"
	"errors"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/record"
)

// ErrApart means that one of two players has blocked the other. It does not reveal who blocked.
var ErrApart = fault.New(fault.PermissionDenied, "these players may not meet")

// MayMeet returns ErrApart if the player has blocked any of the others, or is blocked by one.
func MayMeet(ctx context.Context, s *grid.Services, who grid.ID, others ...grid.ID) error {
	err := s.Records.View(ctx, func(r record.Reader) error {
		fine, err := Unblocked(r, who, others...)
		if err == nil && len(fine) < len(others) {
			return ErrApart
		}
		return err
	})
	if errors.Is(err, record.ErrNone) {
		return nil
	}
	return err
}

// PlanUnblocked declares what Unblocked reads.
func PlanUnblocked(p *record.Plan, who, other grid.ID) {
	p.Get(Table, record.UUID(who), record.UUID(other))
}

// Unblocked filters a list of users. It drops any who have blocked the player, or are blocked by
// the player.
func Unblocked(r record.Reader, who grid.ID, others ...grid.ID) (fine []grid.ID, _ error) {
	for some := range slices.Chunk(others, record.RowsMax) {
		keys := tables.Keys(some, record.UUID(who))
		record.Preload(r, record.Read{Table: Table, Keys: keys})
		rows, err := r.GetMany(Table, keys...)
		if err != nil {
			return nil, err
		}
		for i, row := range rows {
			if row == nil || sideOf(row).state < Blocked {
				fine = append(fine, some[i])
			}
		}
	}
	return fine, nil
}

// membersMax is the number of stream members that MayJoin checks for blocks.
const membersMax = 1000

// MayJoin returns ErrApart if there is a block between the caller and any user on the stream.
// Blocks are ignored if the caller already has a place in the match; see MayJoinWith.
func MayJoin(ctx context.Context, s *grid.Services, c *grid.Caller, key []byte) error {
	there, err := members(ctx, s, key)
	if err != nil || len(there) == 0 {
		return err
	}
	return MayJoinWith(ctx, s, c.User, key, there)
}

// MayJoinWith returns ErrApart if there is a block, in either direction, between a joining user and
// any player of a match or party. Blocks are ignored if the user already has a place in the match,
// for example from the matchmaker (see grid.Feature.HasSeat). Without this exception, a player
// could win by blocking the opponent.
func MayJoinWith(
	ctx context.Context, s *grid.Services, who grid.ID, key []byte, players []grid.ID,
) error {
	refusal := MayMeet(ctx, s, who, players...)
	if errors.Is(refusal, ErrApart) && s.HasSeat != nil {
		if has, err := s.HasSeat(ctx, who, key); has || err != nil {
			return err
		}
	}
	return refusal
}

// members returns the users on a stream, excluding hidden presences.
func members(ctx context.Context, s *grid.Services, key []byte) (all []grid.ID, err error) {
	r := presence.ListRequest{Key: key, Limit: presence.PageMembersMax}
	for {
		page, err := call.Do(ctx, s.Calls, grid.Caller{Server: true}, presence.List, &r)
		if err != nil {
			return nil, err
		}
		for _, m := range page.Members {
			all = append(all, m.User)
		}
		if r.After = page.Next; r.After == 0 || len(all) >= membersMax {
			return all, nil
		}
	}
}

// Apart returns the pairs in which either player has blocked the other. It reads the database in
// batches.
func Apart(
	ctx context.Context, s record.Store, pairs [][2]grid.ID,
) (apart map[[2]grid.ID]bool, err error) {
	err = s.View(ctx, func(r record.Reader) error {
		apart = make(map[[2]grid.ID]bool)
		for some := range slices.Chunk(pairs, record.RowsMax) {
			keys := make([][]record.Value, len(some))
			for i, p := range some {
				keys[i] = (&side{user: p[0], other: p[1]}).key()
			}
			record.Preload(r, record.Read{Table: Table, Keys: keys})
			rows, err := r.GetMany(Table, keys...)
			if err != nil {
				return err
			}
			for i, row := range rows {
				if row != nil && sideOf(row).state >= Blocked {
					apart[some[i]] = true
				}
			}
		}
		return nil
	})
	return apart, err
}
