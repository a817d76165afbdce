package sdk_test

import (
	"encoding/pem"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/netio/social/socialtest"
)

func TestSocialLogins(t *testing.T) { testSocialLogins(t, gameSDKs) }

func testSocialLogins(t *testing.T, with []sdk) {
	const app = socialtest.App
	providers, dir := socialtest.New(t), t.TempDir()
	secret := writeFile(t, dir, "secret", socialtest.Secret)
	root := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: providers.Root.Raw})
	modules := t.TempDir()
	writeFile(t, modules, "login.lua", `require("nakama").register_authenticate_provider(
		function(_, payload) return {provider_user_id = payload.id} end, "mock")`)
	addr := program.Serve(t, t.TempDir(), "--log-level", "error", "--provider-mock-url", providers.URL,
		"--script-dir", modules,
		"--provider-roots-file", writeFile(t, dir, "roots", string(root)),
		"--apple-client-ids", app, "--google-client-ids", app, "--gamecenter-bundle-ids", app,
		"--facebook-app-ids", app, "--facebook-app-secret-file", secret, "--facebook-instant-secret-file", secret,
		"--steam-app-id", app, "--steam-publisher-key-file", secret, "--oidc-issuers", "x "+socialtest.Issuer+" "+app)

	idToken := func(issuer string) func(string) string {
		return func(player string) string { return providers.IDToken(issuer, player, nil) }
	}
	ticket := func(player string) string { return app + ":" + player + ":" + unique() }
	credentials := map[string]func(player string) string{
		"apple": idToken("https://appleid.apple.com"), "google": idToken("https://accounts.google.com"),
		"oidc": idToken(socialtest.Issuer), "facebook": ticket, "steam": ticket,
		"provider":        func(player string) string { return player },
		"facebookInstant": func(player string) string { return socialtest.PlayerInfo(player, time.Now()) },
		"gameCenter": func(player string) string {
			p := providers.GameCenter(player, time.Now())
			return fmt.Sprintln(p.PlayerID, p.BundleID, p.Timestamp, p.Salt, p.Signature, p.KeyURL, "")
		},
	}
	each(t, with, func(t *testing.T, d *driver) {
		for provider, credential := range credentials {
			t.Run(provider, func(t *testing.T) {
				p, name := d.logIn(t, login{apiKey: "defaultkey"}, addr), unique()
				user := func() string {
					return d.logIn(t, login{provider: provider, secret: credential(name)}, addr).user
				}
				p.do("link", provider, credential(name))
				if got := user(); got != p.user {
					t.Errorf("the linked login gave the user %s, want %s", got, p.user)
				}
				p.do("unlink", provider, credential(name))
				if user() == p.user {
					t.Error("the login still works after unlinking")
				}
			})
		}
		for _, provider := range []string{"facebook", "steam"} {
			friend := d.logIn(t, login{provider: provider, secret: ticket("f1")}, addr)
			p := d.logIn(t, login{apiKey: "defaultkey"}, addr)
			p.do("importFriends", provider, ticket(unique()))
			if got := p.do("op", "friend.list", "{}"); !strings.Contains(got, friend.user) {
				t.Errorf("the friends from %s are %s, want %s", provider, got, friend.user)
			}
		}
	})
}

// A client that stays connected renews its tokens by itself, after a login and after a start with stored tokens.
func TestTokensAreRenewed(t *testing.T) { testTokensAreRenewed(t, gameSDKs) }

func testTokensAreRenewed(t *testing.T, with []sdk) {
	addr := program.Serve(t, t.TempDir(), "--log-level", "error", "--session-token-life", "1m")
	each(t, with, func(t *testing.T, d *driver) {
		first := d.logIn(t, login{apiKey: "defaultkey"}, addr)
		token, refresh, _ := strings.Cut(first.do("tokens"), " ")
		for _, p := range []*player{first, d.logIn(t, login{provider: "token", secret: token, second: refresh}, addr)} {
			p.await(func() bool { return len(p.events("token ")) > 0 }, func() string { return "no new token" })
			if renewed := p.events("token "); renewed[0] == token {
				t.Error("the token is the same")
			}
			p.sees("state ")
		}
	})
}
