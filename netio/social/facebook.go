package social

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid/account/signin"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/netio/provider"
)

const (
	// Facebook serves a request for an expired version with its oldest remaining one.
	graphURL, gamingGraphURL = "https://graph.facebook.com/v22.0/", "https://graph.fb.gg/v22.0/"
	// friendPagesMax is enough for Facebook's limit of 5,000 friends at its default page size.
	friendPagesMax = 201
)

var facebookSigner = signer{[]string{"https://www.facebook.com", "https://facebook.com"},
	"https://limited.facebook.com/.well-known/oauth/openid/jwks/", "facebook_app_ids"}

// graphTemporary lists the Graph API's error codes for outages and rate limits.
var graphTemporary = []int{1, 2, 4, 17, 32, 341, 368, 613}

var errNoFriendsPermission = fault.New(fault.FailedPrecondition,
	"The Facebook token does not have the user_friends permission.")

// facebook verifies a Limited Login token or an access token.
func (c check) facebook(ctx context.Context) (p signin.Player, err error) {
	if isJWT(c.Token) {
		return c.limitedLogin(ctx)
	}
	var app, me struct {
		ID, Name, Email string
		Picture         struct{ Data struct{ URL string } }
	}
	if err := c.graph(ctx, "app", url.Values{"fields": {"id"}}, &app); err != nil {
		return p, err
	}
	if app.ID != "" && !slices.Contains(c.FacebookAppIDs, app.ID) {
		return p, refuse("the token's app %.32q is not in facebook_app_ids", app.ID)
	}
	err = c.graph(ctx, "me", url.Values{"fields": {"id,name,email,picture"}}, &me)
	if err == nil && (app.ID == "" || me.ID == "") {
		err = c.unavailable("its reply has no ID")
	}
	return signin.Player{ID: me.ID, Name: me.Name, Email: me.Email, Picture: me.Picture.Data.URL,
		Use: c.use(c.Token, 60*opaqueLife), Friends: c.facebookFriends}, err
}

// limitedLogin verifies an ID token. Such a token cannot call the Graph API, so it contains the
// friend list itself.
func (c check) limitedLogin(ctx context.Context) (signin.Player, error) {
	p, claims, err := c.idToken(ctx, facebookSigner, c.FacebookAppIDs)
	p.Email, _ = claims["email"].(string) // Facebook has no email_verified claim
	p.Friends = func(context.Context) (ids []string, err error) {
		list, granted := claims["user_friends"].([]any)
		if !granted {
			return nil, errNoFriendsPermission
		}
		for _, item := range list {
			if id, ok := item.(string); ok {
				ids = append(ids, id)
			}
		}
		return ids, nil
	}
	return p, err
}

// graph calls the Graph API with the player's access token.
func (c check) graph(ctx context.Context, path string, query url.Values, into any) error {
	query.Set("access_token", c.Token)
	if c.FacebookSecret != "" {
		mac := hmac.New(sha256.New, []byte(c.FacebookSecret))
		mac.Write([]byte(c.Token))
		query.Set("appsecret_proof", hex.EncodeToString(mac.Sum(nil)))
	}
	base := graphURL
	if strings.HasPrefix(c.Token, "GG") { // a token of Facebook Login for Gaming
		base = gamingGraphURL
	}
	r, err := c.send(ctx, request{URL: base + path + "?" + query.Encode()})
	if err != nil {
		return err
	}
	var failure struct {
		Error struct {
			Code      int
			Message   string
			Subcode   int  `json:"error_subcode"`
			Transient bool `json:"is_transient"`
		}
	}
	r.decode(&failure)
	switch e := failure.Error; {
	case e.Code == 0 && r.decode(into):
		return nil
	case e.Code == 0:
		return c.unexpected(r)
	case e.Transient || slices.Contains(graphTemporary, e.Code):
		return c.unavailable("Graph API error %d", e.Code)
	case e.Subcode == 463:
		return refuse("the token has expired")
	case strings.Contains(e.Message, "appsecret_proof"):
		return refuse("facebook_app_secret_file does not hold the secret of the token's app")
	case path == "me/friends" && (e.Code == 10 || e.Code/100 == 2):
		return errNoFriendsPermission
	default:
		return refuse("the token is invalid (Graph API error %d)", e.Code)
	}
}

func (c check) facebookFriends(ctx context.Context) (ids []string, err error) {
	query := url.Values{"fields": {"id"}, "limit": {"1000"}}
	for n := 0; n < friendPagesMax && len(ids) <= friend.RelationsMax; n++ {
		var page struct {
			Data   []struct{ ID string }
			Paging struct{ Next string }
		}
		if err := c.graph(ctx, "me/friends", query, &page); err != nil {
			return nil, err
		}
		next, err := url.Parse(page.Paging.Next)
		if err != nil || page.Data == nil {
			return nil, c.unavailable("its friend list is malformed")
		}
		for _, f := range page.Data {
			ids = append(ids, f.ID)
		}
		if page.Paging.Next == "" {
			return ids, nil
		}
		query = next.Query() // ignore the rest of the URL, so that no other host gets the token
	}
	return nil, fault.New(fault.ResourceExhausted, "The Facebook friend list is too long.")
}

// instant verifies the signed player info of Facebook Instant Games.
func (c check) instant(context.Context) (p signin.Player, err error) {
	payload, ok := provider.FacebookPayload(c.Token, c.InstantSecrets)
	if !ok {
		return p, errSignature
	}
	var info struct {
		Player string `json:"player_id"`
		Issued int64  `json:"issued_at"`
	}
	if json.Unmarshal(payload, &info) != nil {
		return p, refuse("the player info is malformed")
	}
	return signin.Player{ID: info.Player, Use: c.use(string(payload), c.SignatureAgeMax)},
		c.checkAge(time.Unix(info.Issued, 0))
}
