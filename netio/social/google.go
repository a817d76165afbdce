package social

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"time"

	"github.com/thronggrid/throng/grid/account/signin"
	"github.com/thronggrid/throng/grid/fault"
)

var googleSigner = signer{[]string{"https://accounts.google.com", "accounts.google.com"},
	"https://www.googleapis.com/oauth2/v3/certs", "google_client_ids"}

// GoogleClient is the game server's OAuth client at Google.
type GoogleClient struct {
	ID           string   `json:"client_id"`
	Secret       string   `json:"client_secret"`
	RedirectURIs []string `json:"redirect_uris"`
}

// ParseGoogleClient parses the JSON file that the Google Cloud console offers for an OAuth client.
func ParseGoogleClient(data []byte) (GoogleClient, error) {
	var file struct{ Web, Installed *GoogleClient }
	err := json.Unmarshal(data, &file)
	if c := cmp.Or(file.Web, file.Installed); err == nil && c != nil && c.ID != "" &&
		c.Secret != "" {
		return *c, nil
	}
	return GoogleClient{},
		errors.New("want the JSON of an OAuth client, with web.client_id and web.client_secret")
}

// grantsMax is how many redeemed Play Games codes a node remembers.
const grantsMax = 4096

// grant is the access token for which a Play Games code was exchanged.
type grant struct {
	token  string
	issued time.Time
}

// google verifies an ID token or a Play Games server authorization code.
func (c check) google(ctx context.Context) (p signin.Player, err error) {
	if isJWT(c.Token) {
		audiences := append([]string{c.GoogleClient.ID}, c.GoogleClientIDs...)
		p, _, err = c.idToken(ctx, googleSigner, audiences)
		return p, err
	}
	if c.GoogleClient.ID == "" {
		return p, refuse("the token is not an ID token, and Play Games codes need " +
			"google_credentials_file")
	}
	token, err := c.exchangeCode(ctx)
	if err != nil {
		return p, err
	}
	var me struct {
		PlayerID, OriginalPlayerID, DisplayName, AvatarImageURL string

		Error struct{ Errors []struct{ Domain string } }
	}
	r, err := c.send(ctx, request{URL: "https://www.googleapis.com/games/v1/players/me",
		Authorization: "Bearer " + token})
	switch {
	case err != nil:
		return p, err
	case r.decode(&me) && me.PlayerID != "":
		return signin.Player{ID: me.PlayerID, PreviousID: me.OriginalPlayerID,
			Name: me.DisplayName, Picture: me.AvatarImageURL}, nil
	case len(me.Error.Errors) > 0 && me.Error.Errors[0].Domain == "usageLimits":
		return p, c.unavailable("the Play Games API is over its quota or disabled")
	case r.status == http.StatusUnauthorized || r.status == http.StatusForbidden:
		return p, refuse("the code does not grant access to a Play Games profile")
	}
	return p, c.unexpected(r)
}

// exchangeCode returns an access token for a Play Games code. Google accepts a code only once, so
// the token is kept in case the client retries.
func (c check) exchangeCode(ctx context.Context) (string, error) {
	key, now := sha256.Sum256([]byte(c.Token)), c.options.Now()
	if g, found := c.grants.Get(key); found && now.Sub(g.(grant).issued) < c.RetryWindow {
		return g.(grant).token, nil
	}
	form := url.Values{"grant_type": {"authorization_code"}, "code": {c.Token},
		"client_id": {c.GoogleClient.ID}, "client_secret": {c.GoogleClient.Secret},
		"redirect_uri": {""}}
	if uris := c.GoogleClient.RedirectURIs; len(uris) > 0 {
		form.Set("redirect_uri", uris[0])
	}
	var out struct {
		Token string `json:"access_token"`
		Error string
	}
	r, err := c.send(ctx, request{URL: "https://oauth2.googleapis.com/token", Form: form})
	if err != nil {
		return "", err
	}
	if r.decode(&out) && out.Token != "" {
		c.grants.Add(key, grant{out.Token, now})
		return out.Token, nil
	}
	switch out.Error {
	case "invalid_grant", "invalid_request", "unauthorized_client":
		return "", refuse("the code is invalid, expired, already used or for another app")
	case "invalid_client", "deleted_client", "redirect_uri_mismatch":
		return "", fault.New(fault.FailedPrecondition,
			"Google rejected the server's google_credentials_file (%s).", out.Error)
	}
	return "", c.unexpected(r)
}
