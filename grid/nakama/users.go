package nakama

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/presence/follow"
	"github.com/thronggrid/throng/grid/profile"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/session"
)

var userMethods = []Method{{Name: "GetUsers", Route: "GET /v2/user", Handler: Handle(getUsers)}}

// User is a player's public profile.
type User struct {
	ID           string    `json:"id" pb:"1"`
	Username     string    `json:"username,omitempty" pb:"2"`
	DisplayName  string    `json:"display_name,omitempty" pb:"3"`
	AvatarURL    string    `json:"avatar_url,omitempty" pb:"4"`
	LangTag      string    `json:"lang_tag,omitempty" pb:"5"`
	Location     string    `json:"location,omitempty" pb:"6"`
	Timezone     string    `json:"timezone,omitempty" pb:"7"`
	Metadata     JSON      `json:"metadata" pb:"8"`
	FacebookID   string    `json:"facebook_id,omitempty" pb:"9"`
	GoogleID     string    `json:"google_id,omitempty" pb:"10"`
	GameCenterID string    `json:"gamecenter_id,omitempty" pb:"11"`
	SteamID      string    `json:"steam_id,omitempty" pb:"12"`
	Online       bool      `json:"online,omitempty" pb:"13"`
	EdgeCount    int       `json:"edge_count,omitempty" pb:"14"` // friends, invitations and blocks
	CreateTime   time.Time `json:"create_time,omitzero" pb:"15"`
	UpdateTime   time.Time `json:"update_time,omitzero" pb:"16"`

	FacebookInstantGameID string `json:"facebook_instant_game_id,omitempty" pb:"17"`
	AppleID               string `json:"apple_id,omitempty" pb:"18"`
}

// NewUser converts a profile to Nakama's form. It leaves Online and EdgeCount unset, because those
// fields need separate lookups.
func NewUser(u *profile.User) User {
	if u.ID == grid.SystemUser {
		return User{ID: grid.ID{}.String(), LangTag: "en", Metadata: JSON(cmp.Or(u.Metadata, "{}")),
			AvatarURL: u.AvatarURL, CreateTime: exactTime(0), UpdateTime: exactTime(u.Updated)}
	}
	return User{
		ID: u.ID.String(), Username: u.Username, DisplayName: u.DisplayName, AvatarURL: u.AvatarURL,
		LangTag: u.Language, Location: u.Location, Timezone: u.Timezone,
		Metadata: JSON(cmp.Or(u.Metadata, "{}")), CreateTime: fromMicros(u.Created),
		UpdateTime: fromMicros(max(u.Created, u.Updated)),
		AppleID:    u.Social.Apple, FacebookID: u.Social.Facebook, GoogleID: u.Social.Google,
		FacebookInstantGameID: u.Social.FacebookInstant, GameCenterID: u.Social.GameCenter,
		SteamID: u.Social.Steam}
}

// usersMax is the maximum number of users in one GetUsers request.
const usersMax = 1000

type usersRequest struct {
	IDs       []string `json:"ids" pb:"1"`
	Usernames []string `json:"usernames" pb:"2"`
}

type getUsersRequest struct {
	usersRequest
	FacebookIDs []string `json:"facebook_ids" pb:"3"`
}

type userList struct {
	Users []User `json:"users,omitempty" pb:"1"`
}

func getUsers(c *Call, q *getUsersRequest) (out userList, err error) {
	if n := len(q.IDs) + len(q.Usernames) + len(q.FacebookIDs); n > usersMax {
		return out, fault.OverLimit("%d users requested: the maximum is %d.", n, usersMax)
	}
	ids, err := parseIDs(q.IDs, "ID '{id}' is not a valid system ID.")
	if err != nil {
		return out, err
	}
	if len(ids) < len(q.IDs) {
		ids = append(ids, grid.SystemUser)
	}
	linked, err := c.Accounts.UsersOf(c.Context(), account.Facebook, q.FacebookIDs)
	if err != nil {
		return out, err
	}
	users, _, err := c.loadUsers(ReadingUsers(c.Context()), append(ids, linked...), q.Usernames,
		withEdgeCounts)
	return userList{append(out.Users, users...)}, err
}

// These constants tell LoadUsers whether to count the entries in each user's friend list.
const withEdgeCounts, withoutEdgeCounts = true, false

// ReadingUsers returns a context in which a list of users, LoadUsers and the users' rows of any
// further tables share one database round trip. Use it only for reads.
func ReadingUsers(ctx context.Context, more ...*record.Table) context.Context {
	return tables.WithUserRows(ctx, append(more, profile.Table, friend.Counts)...)
}

// LoadUsers looks up users by ID and by username, with their online status. It omits duplicates and
// unknown users, and also returns each user's position.
func LoadUsers(
	ctx context.Context, calls grid.Calls, by grid.Caller, ids []grid.ID, names []string,
	countEdges bool,
) (users []User, index map[grid.ID]int, err error) {
	return userLoader{calls: calls, by: by, countEdges: countEdges}.load(ctx, ids, names)
}

// userLoader holds the options of a lookup of users.
type userLoader struct {
	calls      grid.Calls
	by         grid.Caller
	countEdges bool
	statuses   *follow.Tracker // if set, it is asked before the users' slots
}

func (l userLoader) load(
	ctx context.Context, ids []grid.ID, names []string,
) (users []User, index map[grid.ID]int, err error) {
	var online []grid.ID
	if len(names) == 0 && l.statuses == nil && call.AccountsOf(l.calls) != nil {
		// In a cluster, ask the users' leaders during the round trip to the database.
		err = call.Each(2, func(i int) (err error) {
			if i == 0 {
				users, index, err = l.profiles(ctx, ids, nil)
			} else {
				online, err = l.online(ctx, ids)
			}
			return err
		})
	} else if users, index, err = l.profiles(ctx, ids, names); err == nil {
		found := make([]grid.ID, len(users))
		for id, at := range index {
			found[at] = id
		}
		online, err = l.online(ctx, found)
	}
	if err != nil {
		return nil, nil, err
	}
	for _, id := range online {
		if at, found := index[id]; found {
			users[at].Online = true
		}
	}
	return users, index, nil
}

// online returns the users who are online.
func (l *userLoader) online(ctx context.Context, ids []grid.ID) (online []grid.ID, _ error) {
	if l.statuses != nil {
		online, ids = l.statuses.Online(ids)
	}
	for chunk := range slices.Chunk(ids, session.OnlineMax) {
		r, err := call.Do(ctx, l.calls, l.by, session.Online, &session.OnlineRequest{Users: chunk})
		if online = append(online, r.Users...); err != nil {
			return nil, err
		}
	}
	return online, nil
}

// profiles returns the users without their online status.
func (l *userLoader) profiles(
	ctx context.Context, ids []grid.ID, names []string,
) (users []User, index map[grid.ID]int, _ error) {
	n := len(ids) + len(names)
	users, index = make([]User, 0, n), make(map[grid.ID]int, n)
	found := make([]grid.ID, 0, n)
	for len(ids)+len(names) > 0 {
		r := &profile.GetRequest{Users: ids[:min(len(ids), profile.UsersMax)]}
		r.Names = names[:min(len(names), profile.UsersMax-len(r.Users))]
		ids, names = ids[len(r.Users):], names[len(r.Names):]
		reply, err := call.Do(ctx, l.calls, l.by, profile.Get, r)
		if err != nil {
			return nil, nil, err
		}
		for i := range reply.Users {
			u := &reply.Users[i]
			if _, again := index[u.ID]; !again {
				index[u.ID] = len(users)
				users, found = append(users, NewUser(u)), append(found, u.ID)
			}
		}
	}
	if !l.countEdges {
		return users, index, nil
	}
	for chunk := range slices.Chunk(found, friend.UsersMax) {
		reply, err := call.Do(ctx, l.calls, l.by, friend.Count, &friend.CountRequest{Users: chunk})
		// FailedPrecondition means that there are no record tables, and therefore no friends.
		if err != nil && fault.CodeOf(err) != fault.FailedPrecondition {
			return nil, nil, err
		}
		for i, n := range reply.Counts {
			users[index[chunk[i]]].EdgeCount = n
		}
	}
	return users, index, nil
}

// loadUsers is LoadUsers for a client, which receives normalized metadata.
func (c *Call) loadUsers(
	ctx context.Context, ids []grid.ID, names []string, countEdges bool,
) ([]User, map[grid.ID]int, error) {
	return normalized(LoadUsers(ctx, c.Calls, c.Caller, ids, names, countEdges))
}

func normalized(users []User, index map[grid.ID]int, err error) ([]User, map[grid.ID]int, error) {
	for i := range users {
		users[i].Metadata = normalize(users[i].Metadata)
	}
	return users, index, err
}

// joinUsers loads the user that each entry refers to, and passes the entry and the user to the
// conversion function. It skips entries whose account has just been deleted.
func joinUsers[T, U any](
	ctx context.Context, c *Call, entries []T, convert func(*T, User) U, countEdges bool,
	userID func(*T) grid.ID,
) (out []U, err error) {
	ids := convertAll(entries, userID)
	// The profiles came with the entries, so asking the users' leaders would add a round trip.
	l := userLoader{c.Calls, c.Caller, countEdges, c.Statuses.Load()}
	users, index, err := normalized(l.load(ctx, ids, nil))
	out = slices.Grow(out, len(users))
	for i, id := range ids {
		if at, found := index[id]; found {
			out = append(out, convert(&entries[i], users[at]))
		}
	}
	return out, err
}
