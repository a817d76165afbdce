package node

import (
	"strings"
	"testing"

	"github.com/golang-jwt/jwt/v5"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/grid"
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
	n.Reload(c)
	use("second", 401)
}

func TestNakamasDefaultKeysAreRefused(t *testing.T) {
	for _, key := range []string{"defaultencryptionkey", "defaultrefreshencryptionkey\n"} {
		file := writeSocialFile(t, t.TempDir(), "key", key)
		for _, tokens := range []config.Tokens{{NakamaSessionKeyFile: file}, {NakamaRefreshKeyFile: file}} {
			c := config.Default()
			c.Tokens = tokens
			if new(Node).loadNakamaKeys(c) == nil || len(CheckSecrets(c)) != 1 {
				t.Errorf("%q is accepted in %+v", key, tokens)
			}
		}
	}
}
