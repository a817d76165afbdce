package social

import (
	"context"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/thronggrid/throng/grid/account/signin"
	"github.com/thronggrid/throng/grid/fault"
)

const steamURL = "https://partner.steam-api.com/"

// steam verifies a session ticket in hexadecimal.
func (c check) steam(ctx context.Context) (p signin.Player, err error) {
	query := url.Values{"key": {c.SteamKey}, "ticket": {c.Token},
		"appid": {strconv.FormatInt(c.SteamAppID, 10)}}
	if c.SteamIdentity != "" {
		query.Set("identity", c.SteamIdentity)
	}
	r, err := c.send(ctx,
		request{URL: steamURL + "ISteamUserAuth/AuthenticateUserTicket/v1/?" + query.Encode()})
	if err != nil {
		return p, err
	}
	var out struct {
		Response struct {
			Params struct{ Result, SteamID string }
			Error  struct{ ErrorCode int }
		}
	}
	ok := r.decode(&out)
	switch user, code := out.Response.Params, out.Response.Error.ErrorCode; {
	case r.status == http.StatusUnauthorized || r.status == http.StatusForbidden:
		return p, fault.New(fault.FailedPrecondition,
			"Steam rejected the server's steam_publisher_key_file or steam_app_id.")
	case code == 102:
		return p, refuse("the ticket is for another app")
	case code == 3 || code >= 100: // 3 is an invalid parameter; ticket errors start at 100
		return p, refuse("the ticket is invalid or expired (Steam error %d)", code)
	case code != 0:
		return p, c.unavailable("Steam error %d", code)
	case r.status == http.StatusBadRequest || r.status == http.StatusRequestURITooLong:
		return p, refuse("the ticket is malformed")
	case !ok || user.Result != "OK":
		return p, c.unexpected(r)
	}
	id := out.Response.Params.SteamID
	// Games often send their whole ticket buffer, with zeros after the ticket.
	ticket := strings.TrimRight(strings.ToLower(c.Token), "0")
	friends := func(ctx context.Context) ([]string, error) { return c.steamFriends(ctx, id) }
	return signin.Player{ID: id, Use: c.use(id+ticket, opaqueLife), Friends: friends}, nil
}

func (c check) steamFriends(ctx context.Context, id string) (ids []string, err error) {
	query := url.Values{"key": {c.SteamKey}, "steamid": {id}, "relationship": {"friend"}}
	r, err := c.send(ctx, request{URL: steamURL + "ISteamUser/GetFriendList/v1/?" + query.Encode()})
	var out struct {
		FriendsList *struct{ Friends []struct{ SteamID string } }
	}
	switch {
	case err != nil:
		return nil, err
	case r.status != http.StatusUnauthorized && !r.decode(&out):
		return nil, c.unexpected(r)
	case out.FriendsList == nil:
		return nil, fault.New(fault.FailedPrecondition, "The Steam friend list is private.")
	}
	for _, f := range out.FriendsList.Friends {
		ids = append(ids, f.SteamID)
	}
	return ids, nil
}
