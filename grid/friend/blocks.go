package friend

import (
	"context"
	"errors"
	"iter"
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

// lookupsMax is how many of a stream's members MayJoin looks up in the database. In a larger
// stream, it is cheaper to read the caller's blocks.
const lookupsMax = 1000

// MayJoin returns ErrApart if there is a block between the caller and any user on the stream.
// Blocks are ignored if the caller already has a place in the match; see MayJoinWith.
func MayJoin(ctx context.Context, s *grid.Services, c *grid.Caller, key []byte) error {
	there, err := candidates(ctx, s, c.User, key)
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

// candidates returns the users on a stream who may have a block with a player.
func candidates(
	ctx context.Context, s *grid.Services, who grid.ID, key []byte,
) (users []grid.ID, _ error) {
	var blocks map[grid.ID]bool // nil until the stream turns out to be large
	for user, err := range members(ctx, s, key) {
		if err != nil {
			return nil, err
		}
		if blocks == nil && len(users) == lookupsMax {
			blocks, err = blocksOf(ctx, s.Records, who)
			if err != nil || len(blocks) == 0 {
				return nil, err
			}
			users = slices.DeleteFunc(users, func(user grid.ID) bool { return !blocks[user] })
		}
		if blocks == nil || blocks[user] {
			users = append(users, user)
		}
	}
	return users, nil
}

// members yields the users on a stream, excluding hidden presences. An error ends the sequence.
func members(ctx context.Context, s *grid.Services, key []byte) iter.Seq2[grid.ID, error] {
	return func(yield func(grid.ID, error) bool) {
		r := presence.ListRequest{Key: key, Limit: presence.PageMembersMax}
		for {
			page, err := call.Do(ctx, s.Calls, grid.Caller{Server: true}, presence.List, &r)
			if err != nil {
				yield(grid.ID{}, err)
				return
			}
			for _, m := range page.Members {
				if !yield(m.User, nil) {
					return
				}
			}
			if page.Next == 0 {
				return
			}
			r.After = page.Next
		}
	}
}

// blocksOf returns the users who have blocked a player, or are blocked by the player.
func blocksOf(ctx context.Context, s record.Store, who grid.ID) (map[grid.ID]bool, error) {
	blocks := make(map[grid.ID]bool)
	rows := record.Range{Index: byState, Prefix: []record.Value{record.UUID(who)},
		From: []record.Value{record.Uint(uint64(Blocked))}, Limit: record.RowsMax}
	for {
		page, err := tables.Scan(ctx, s, Table, rows)
		if errors.Is(err, record.ErrNone) { // without a database, nobody can block
			return nil, nil
		}
		if err != nil {
			return nil, err
		}
		for _, row := range page.Rows {
			blocks[sideOf(row).other] = true
		}
		if page.Next == nil {
			return blocks, nil
		}
		rows.After = page.Next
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
