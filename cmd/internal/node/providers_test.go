package node

import (
	"strings"
	"testing"

	"github.com/golang-jwt/jwt/v5"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/account/signin"
	mock "github.com/thronggrid/throng/netio/social/socialtest"
)

func TestSecretInPlaceOfAFileNameIsNotQuoted(t *testing.T) {
	c, n := config.Default(), new(Node)
	for file, load := range map[*string]func(*config.Config) error{
		&c.Purchases.GoogleCredentialsFile: n.configureStores,
		&c.Purchases.AppleSecretFile:       n.configureStores,
		&c.Social.GoogleCredentialsFile:    n.configureSocial,
		&c.Social.SteamKeyFile:             n.configureSocial,
		&c.Tokens.NakamaSessionKeyFile:     n.loadNakamaKeys,
	} {
		*file = "hush"
		if err := load(c); err == nil || strings.Contains(err.Error(), "hush") {
			t.Errorf("got %v, want an error without the secret", err)
		}
		*file = ""
	}
}

func TestNakamaKeysReload(t *testing.T) {
	c, dir := testConfig(t), t.TempDir()
	n := startNode(t, c)
	socialPlayer{t: t, node: n}.login("custom", mock.Object{"id": "player"})
	use := func(key string, status int) {
		t.Helper()
		token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, jwt.MapClaims{"exp": 4e9,
			"uid": grid.UserID("custom", "player").String()}).SignedString([]byte(key))
		program.Must(t, err)
		socialPlayer{t, n, token}.expect("account", nil, status)
	}
	for _, key := range []string{"first", "second"} {
		use(key, 401)
		next := *c
		next.Tokens.NakamaSessionKeyFile = writeSocialFile(t, dir, "key", key)
		n.Reload(&next)
		use(key, 200)
	}
	use("first", 401)
	if n.secrets.nakamaKeysAt(2).Session != nil {
		t.Error("Nakama's tokens are accepted below feature level 3")
	}
	n.Reload(c)
	use("second", 401)
}

func TestSocialLoginNeedsLevel3(t *testing.T) {
	n := startNode(t, socialConfig(t, mock.New(t)))
	c := signin.Client{Providers: n.social, Accounts: &account.Client{Calls: n.calls}, Level: 2, Context: t.Context}
	proof := signin.Credential{Provider: account.Facebook, Token: "480:ann"}
	_, err := c.Login(proof, signin.LoginOptions{Create: true})
	for _, err := range []error{err, c.Link(grid.ID{1}, proof, signin.Imports{}),
		c.ImportFriends(grid.ID{1}, proof, false)} {
		if err == nil || !strings.Contains(err.Error(), "throng admin finalise") {
			t.Errorf("got %v, want a refusal that names the remedy", err)
		}
	}
}
