package profile

import (
	"context"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// GetRequest asks for players, by user ids and by names.
//
//codec:generate request
type GetRequest struct {
	Users []grid.ID `nakama:"ids"`
	// usernames; Users and Names together may have at most UsersMax entries
	Names []string `nakama:"usernames"`
}

func readGet(in *pack.Cursor, n int) (*GetRequest, error) {
	r := new(GetRequest)
	if err := grid.CheckFields(n, 1); err != nil {
		return nil, err
	}
	users := in.Array()
	if err := checkCount(users); err != nil {
		return nil, err
	}
	for range users {
		user, err := grid.ReadUser(in)
		if err != nil {
			return nil, err
		}
		r.Users = append(r.Users, user)
	}
	if n == 1 {
		return r, in.Err()
	}
	names := in.Array()
	if err := checkCount(users + names); err != nil {
		return nil, err
	}
	for range names {
		r.Names = append(r.Names, string(in.String()))
	}
	return r, in.Err()
}

func checkCount(users int) error {
	if users > UsersMax {
		return fault.OverLimit("%d users: ask for up to %d at a time", users, UsersMax)
	}
	return nil
}

// GetReply lists the requested players that exist, without duplicates. Encoding: [[user, …]], each
// [id, name, created, display name, avatar URL, language, location, time zone, metadata, updated].
// For a player with a social login, the fields of account.SocialIDs follow as one more array.
//
//codec:generate append=appendGetReply decode=decodeGetReply
type GetReply struct{ Users []User }

// reader looks up players' accounts and profiles for profile.get.
type reader struct {
	records  record.Store
	accounts *account.Client
}

func (s reader) get(
	ctx context.Context, _ *grid.Caller, r *GetRequest,
) (reply GetReply, err error) {
	accounts, err := s.accounts.CachedMany(ctx, r.Users, r.Names)
	if err != nil {
		return reply, err
	}
	if slices.Contains(r.Users, grid.SystemUser) {
		accounts = append(accounts, &account.Account{User: grid.SystemUser})
	}
	ids := make([]grid.ID, len(accounts))
	for i, x := range accounts {
		ids[i] = x.User
	}
	rows, err := tables.OfUsers(ctx, s.records, Table, ids...)
	switch {
	case err == record.ErrNone:
		rows = make([]*record.Row, len(ids))
	case err != nil:
		return reply, err
	}
	reply.Users = slices.Grow(reply.Users, len(accounts))
	for i, x := range accounts {
		p, err := parseProfile(rows[i])
		if err != nil {
			return GetReply{}, err
		}
		reply.Users = append(reply.Users, p.Of(x))
	}
	return reply, nil
}
