package nakama

import (
	"cmp"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/profile"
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
	return User{
		ID: u.ID.String(), Username: u.Username, DisplayName: u.DisplayName, AvatarURL: u.AvatarURL,
		LangTag: u.Language, Location: u.Location, Timezone: u.Timezone,
		Metadata: JSON(cmp.Or(u.Metadata, "{}")), CreateTime: fromMicros(u.Created),
		UpdateTime: fromMicros(max(u.Created, u.Updated)),
		AppleID:    u.Social.Apple, FacebookID: u.Social.Facebook, GoogleID: u.Social.Google,
		FacebookInstantGameID: u.Social.FacebookInstant, GameCenterID: u.Social.GameCenter,
		SteamID: u.Social.Steam}
}

// SystemUser returns the user with the zero ID, which represents the server itself in Nakama.
func SystemUser() User {
	return User{ID: grid.ID{}.String(), LangTag: "en", Metadata: "{}",
		CreateTime: exactTime(0), UpdateTime: exactTime(0)}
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
	if !c.hasAccounts() {
		return out, errNoAccounts
	}
	if n := len(q.IDs) + len(q.Usernames) + len(q.FacebookIDs); n > usersMax {
		return out, invalid("%d users requested: the maximum is %d.", n, usersMax)
	}
	ids, err := parseIDs(q.IDs, "ID '{id}' is not a valid system ID.")
	if err != nil {
		return out, err
	}
	if len(ids) < len(q.IDs) {
		out.Users = []User{SystemUser()}
	}
	linked, err := c.Accounts.UsersOf(c.Context(), account.Facebook, q.FacebookIDs)
	if err != nil {
		return out, err
	}
	users, err := loadUsers(c, append(ids, linked...), q.Usernames, withEdgeCounts)
	for _, id := range users.ids {
		u, _ := users.get(id)
		out.Users = append(out.Users, u)
	}
	return out, err
}

// These constants tell loadUsers whether to count the entries in each user's friend list.
const withEdgeCounts, withoutEdgeCounts = true, false

// loadedUsers is the result of loadUsers.
type loadedUsers struct {
	ids   []grid.ID // the users that were found, without duplicates
	users []loadedUser
	index map[grid.ID]int // a user's position in ids and users
}

type loadedUser struct {
	profile *profile.User
	online  bool
	edges   int
}

// get returns a user in Nakama's form, and reports whether the user was found.
func (l *loadedUsers) get(id grid.ID) (u User, found bool) {
	i, found := l.index[id]
	if found {
		u = NewUser(l.users[i].profile)
		u.Metadata = normalize(u.Metadata)
		u.Online, u.EdgeCount = l.users[i].online, l.users[i].edges
	}
	return u, found
}

// loadUsers looks up users by ID and by username, with their online status.
func loadUsers(c *Call, ids []grid.ID, names []string, countEdges bool) (loadedUsers, error) {
	var requests []profile.GetRequest
	for chunk := range slices.Chunk(ids, profile.UsersMax) {
		requests = append(requests, profile.GetRequest{Users: chunk})
	}
	for chunk := range slices.Chunk(names, profile.UsersMax) {
		requests = append(requests, profile.GetRequest{Names: chunk})
	}
	n := len(ids) + len(names)
	l := loadedUsers{make([]grid.ID, 0, n), make([]loadedUser, 0, n), make(map[grid.ID]int, n)}
	for i := range requests {
		reply, err := do(c, profile.Get, &requests[i])
		if err != nil {
			return loadedUsers{}, err
		}
		for j := range reply.Users {
			u := &reply.Users[j]
			if _, again := l.index[u.ID]; !again {
				l.index[u.ID] = len(l.ids)
				l.ids, l.users = append(l.ids, u.ID), append(l.users, loadedUser{profile: u})
			}
		}
	}
	for chunk := range slices.Chunk(l.ids, session.OnlineMax) {
		online, err := do(c, session.Online, &session.OnlineRequest{Users: chunk})
		if err != nil {
			return loadedUsers{}, err
		}
		for _, id := range online.Users {
			l.users[l.index[id]].online = true
		}
	}
	if !countEdges {
		return l, nil
	}
	for chunk := range slices.Chunk(l.ids, friend.UsersMax) {
		reply, err := do(c, friend.Count, &friend.CountRequest{Users: chunk})
		// FailedPrecondition means that there are no record tables, and therefore no friends.
		if err != nil && fault.CodeOf(err) != fault.FailedPrecondition {
			return loadedUsers{}, err
		}
		for i, n := range reply.Counts {
			l.users[l.index[chunk[i]]].edges = n
		}
	}
	return l, nil
}

// joinUsers loads the user that each entry refers to, and passes the entry and the user to the
// conversion function. It skips entries whose account has just been deleted.
func joinUsers[T, U any](
	c *Call, entries []T, convert func(*T, User) U, countEdges bool, userID func(*T) grid.ID,
) (out []U, err error) {
	ids := convertAll(entries, userID)
	users, err := loadUsers(c, ids, nil, countEdges)
	out = slices.Grow(out, len(users.ids))
	for i, id := range ids {
		if u, found := users.get(id); found {
			out = append(out, convert(&entries[i], u))
		}
	}
	return out, err
}
