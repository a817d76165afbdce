package node

import (
	"crypto/rand"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/secret"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
	mock "github.com/thronggrid/throng/netio/social/socialtest"
)

func writeSocialFile(t *testing.T, dir, name, text string) string {
	program.Must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	return filepath.Join(dir, name)
}

// socialConfig configures all providers with a mock. Single-use credentials cannot be retried.
func socialConfig(t *testing.T, s *mock.Server) *config.Config {
	c, dir, app := testConfig(t), t.TempDir(), []string{mock.App}
	key := writeSocialFile(t, dir, "key", mock.Secret+"\n")
	c.Providers = config.Providers{MockURL: s.URL, RootsFile: writeSocialFile(t, dir, "roots",
		string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s.Root.Raw})))}
	c.Social = config.Social{AppleClientIDs: app, FacebookAppIDs: app, GameCenterBundleIDs: app, SteamAppID: 480,
		FacebookSecretFile: key, InstantSecretFile: key, SteamKeyFile: key, SignatureAgeMax: time.Hour,
		Issuers: []string{"x " + mock.Issuer + " 480"}, GoogleCredentialsFile: writeSocialFile(t, dir, "google",
			`{"web":{"client_id":"480","client_secret":"`+mock.Secret+`"}}`)}
	return c
}

// socialPlayer is a REST client. Without a token, it uses the API key.
type socialPlayer struct {
	t     *testing.T
	node  *Node
	Token string
}

// send makes a request, which is a GET if body is nil. It returns the status followed by the reply.
func (p socialPlayer) send(path string, body any) string {
	text, _ := json.Marshal(body)
	r, _ := http.NewRequest("POST", "http://"+p.node.ClientAddr()+"/v2/"+path, strings.NewReader(string(text)))
	if body == nil {
		r, _ = http.NewRequest("GET", r.URL.String(), nil)
	}
	if r.SetBasicAuth(DefaultAPIKey, ""); p.Token != "" {
		r.Header.Set("Authorization", "Bearer "+p.Token)
	}
	r.Close = true
	response, err := http.DefaultClient.Do(r)
	program.Must(p.t, err)
	defer response.Body.Close()
	text, _ = io.ReadAll(response.Body)
	return fmt.Sprintf("HTTP %d %s", response.StatusCode, text)
}

// expect checks a reply's status, and that it contains each text. A text that starts with ! must be absent.
func (p socialPlayer) expect(path string, body any, status int, texts ...string) string {
	p.t.Helper()
	got := p.send(path, body)
	for _, want := range append(texts, fmt.Sprint("HTTP ", status)) {
		if text, absent := strings.CutPrefix(want, "!"); strings.Contains(got, text) == absent {
			p.t.Fatalf("%s: got %s, want %s", path, got, want)
		}
	}
	return got[len("HTTP 200"):]
}

func (p socialPlayer) login(path string, body any) socialPlayer {
	p.t.Helper()
	reply := p.expect("account/authenticate/"+path, body, 200)
	program.Must(p.t, json.Unmarshal([]byte(reply), &p))
	return p
}

func ticket(player string) mock.Object {
	return mock.Object{"token": "480:" + player + ":" + rand.Text()}
}

// socialProof returns a new credential for a player.
func socialProof(s *mock.Server, route, player string) mock.Object {
	switch route {
	case "apple":
		return mock.Object{"token": s.IDToken("https://appleid.apple.com", player, nil)}
	case "custom":
		return mock.Object{"id": s.IDToken(mock.Issuer, player, nil)}
	case "facebookinstantgame":
		return mock.Object{"signed_player_info": mock.PlayerInfo(player, time.Now())}
	case "gamecenter":
		p := s.GameCenter(player, time.Now())
		return mock.Object{"player_id": player, "bundle_id": p.BundleID, "timestamp_seconds": fmt.Sprint(p.Timestamp),
			"salt": p.Salt, "signature": p.Signature, "public_key_url": p.KeyURL}
	}
	return ticket(player)
}

// onEachStore runs a test with a node on the embedded store, and with a node on PostgreSQL.
func onEachStore(t *testing.T, test func(*testing.T, *mock.Server, socialPlayer)) {
	for _, store := range []string{"embedded", "postgres"} {
		t.Run(store, func(t *testing.T) {
			s := mock.New(t)
			c := socialConfig(t, s)
			if store == "postgres" {
				if testing.Short() {
					t.Skip("starts a database")
				}
				c.Node.DatabaseURL = postgres.Start(t).Empty(t)
			}
			test(t, s, socialPlayer{t: t, node: startNode(t, c)})
		})
	}
}

func TestSocialLoginAndLink(t *testing.T) { onEachStore(t, testSocialLoginAndLink) }

func testSocialLoginAndLink(t *testing.T, s *mock.Server, guest socialPlayer) {
	for route, field := range map[string]string{"apple": "apple", "google": "google", "facebook": "facebook",
		"steam": "steam", "gamecenter": "gamecenter", "facebookinstantgame": "facebook_instant_game", "custom": ""} {
		proof := func(player string) mock.Object { return socialProof(s, route, player) }
		link := func(player string) mock.Object {
			if route == "steam" {
				return mock.Object{"account": proof(player)}
			}
			return proof(player)
		}
		find := "account/authenticate/" + route + "?create=false"
		guest.expect(find, proof("ann"), 404)
		ann := guest.login(route, proof("ann"))
		ann.expect("account/unlink/"+route, proof("ann"), 403, "last account identifier")
		bob := guest.login("device?username=bob-"+route, mock.Object{"id": rand.Text()})
		bob.expect("account/link/"+route, link("ann"), 409, "ID is already in use.")
		bob.expect("account/link/"+route, link("bob"), 200)
		program.Eventually(t, "the link is known", func() bool {
			return strings.HasPrefix(guest.send(find, proof("bob")), "HTTP 200")
		})
		guest.login(route, proof("bob")).expect("account", nil, 200, "bob-"+route, "!email")
		bob.expect("account/unlink/"+route, proof("ann"), 403)
		if field == "" {
			bob.expect("account/unlink/custom", proof("bob"), 200)
		} else {
			ann.expect("account", nil, 200, field+`_id":"ann"`)
			bob.expect("account/unlink/"+route, mock.Object{}, 200)
		}
		guest.expect(find, proof("bob"), 404)
	}
	ann := guest.login("facebook", ticket("ann"))
	ann.expect("account", nil, 200, "Name of ann", "a.png", "ann@example.com")
	ann.expect("user?facebook_ids=ann&facebook_ids=nobody", nil, 200, "Name of ann")
	program.Eventually(t, "the address is known, and accepts no password", func() bool {
		return strings.HasPrefix(guest.send("account/authenticate/email?create=false",
			mock.Object{"email": "ann@example.com", "password": "password"}), "HTTP 401")
	})
	taken := s.IDToken(mock.Issuer, "eve", mock.Object{"email": "ann@example.com", "email_verified": true})
	guest.login("custom", mock.Object{"id": taken}).expect("account", nil, 200, "!email")
	guest.login("google?username=moved", ticket("cat"))
	guest.login("google", ticket("new-cat")).expect("account", nil, 200, `"moved"`, `"google_id":"new-cat"`)

	c := guest.node.config
	program.Must(t, os.WriteFile(c.Social.SteamKeyFile, []byte("wrong"), 0o600))
	guest.node.Reload(c)
	guest.expect("account/authenticate/steam", ticket("ann"), 400, "steam_publisher_key_file")
	s.Override("*", mock.Reply(500, ""))
	guest.expect("account/authenticate/steam", ticket("ann"), 503, `"code":14`)
}

func TestSocialFriendImport(t *testing.T) { onEachStore(t, testSocialFriendImport) }

func testSocialFriendImport(_ *testing.T, _ *mock.Server, guest socialPlayer) {
	guest.login("device?username=stranger", mock.Object{"id": rand.Text()})
	for _, route := range []string{"facebook", "steam"} {
		last, first := guest.login(route, ticket("f2")), guest.login(route, ticket("f0"))
		first.expect("friend", nil, 200, "!user")
		guest.login(route+"?sync=true", ticket("private"))
		guest.login(route+"?sync=true", ticket("f0"))
		last.expect("friend?state=0", nil, 200, `_id":"f0"`, "provider")
		last.expect("notification?limit=10", nil, 200, `"code":-6`)
		linker := guest.login("device", mock.Object{"id": rand.Text()})
		linker.expect("account/link/"+route, mock.Object{"token": "480:ann", "account": ticket("ann")}, 200)
		linker.expect("friend?state=0", nil, 200, `"f0"`, `"f2"`)
		first.expect("friend?usernames=stranger", mock.Object{}, 200)
		first.expect("friend/"+route, ticket("f0"), 200)
		first.expect("friend/"+route+"?reset=true", ticket("private"), 400)
		first.expect("friend", nil, 200, "stranger", `"ann"`)
		first.expect("friend/"+route+"?reset=true", ticket("f0"), 200)
		first.expect("friend", nil, 200, `"f2"`, `!"f0"`, "!stranger", `!"ann"`)
	}
}

func TestSocialReplayOnAnotherNode(t *testing.T) {
	s := mock.New(t)
	first, second := socialConfig(t, s), socialConfig(t, s)
	first.Cluster.Bootstrap, first.Node.Shards, first.Social.RetryWindow = true, 1, time.Hour
	a := socialPlayer{t: t, node: startNode(t, first)}
	second.Cluster.Join = []string{a.node.mesh.Address()}
	second.Cluster.SecretFile = secret.Cluster.In("", first.Node.DataDir)
	b := socialPlayer{t: t, node: startNode(t, second)}
	for _, route := range defaultSingleUse {
		route = strings.Replace(route, "instant", "instantgame", 1)
		proof, path := socialProof(s, route, "ann"), "account/authenticate/"+route
		for range 2 { // a failed login does not use up the credential
			b.expect(path+"?create=false", proof, 404)
		}
		a.login(route, proof)
		a.login(route, proof) // only the first node has a retry window
		b.expect(path, proof, 401, "Could not authenticate", "already been used")
	}
	reusable := ticket("ann")
	a.login("facebook", reusable)
	b.login("facebook", reusable)
}

func TestSocialHooksAndFunctions(t *testing.T) {
	s := mock.New(t)
	c := socialConfig(t, s)
	c.Scripts.Dir = t.TempDir()
	writeSocialFile(t, c.Scripts.Dir, "m.lua", `local nk = require("nakama")
		nk.register_req_before(function(_, q) q.username = "hooked" return q end, "AuthenticateGameCenter")
		nk.register_req_before(function(_, q) error({"reset " .. tostring(q.reset), 7}) end, "ImportSteamFriends")
		nk.register_rpc(function(_, text)
			local p = nk.json_decode(text)
			local id, name, created = nk.authenticate_facebook("480:f0", false, "lua")
			nk.link_gamecenter(id, p.player_id, p.bundle_id, tonumber(p.timestamp_seconds), p.salt, p.signature,
				p.public_key_url)
			nk.link_steam(id, name, "480:lua")
			nk.unlink_steam(id)
			local export = {account = {user = {username = "copy", apple_id = "a1"}}}
			assert(nk.account_import_id(nk.json_encode(export)).user.apple_id == "a1")
			return nk.json_encode({created = created, users = nk.users_get_id({}, {"f0"})})
		end, "lua")`)
	writeSocialFile(t, c.Scripts.Dir, "index.js", `function InitModule(ctx, logger, nk, init) {
		init.registerAfterAuthenticateGameCenter((ctx, logger, nk, session, q) => {
			nk.accountUpdateId(ctx.userId, null, q.account.playerId + " " + session.created);
		});
		init.registerRpc("js", (ctx, logger, nk, text) => {
			const {userId} = nk.authenticateCustom(JSON.parse(text).id);
			nk.linkFacebook(userId, "", "480:js");
			return JSON.stringify(nk.friendsList(userId));
		});
	}`)
	ann := socialPlayer{t: t, node: startNode(t, c)}.login("gamecenter", socialProof(s, "gamecenter", "ann"))
	ann.expect("account", nil, 200, `"hooked"`, `"ann true"`)
	ann.expect("friend/steam?reset=true", ticket("ann"), 403, "reset true")
	ann.expect("rpc/lua?unwrap", socialProof(s, "gamecenter", "bob"), 200,
		`"created":true`, `"gamecenter_id":"bob"`, `"username":"lua"`, "!steam_id")
	ann.expect("rpc/js?unwrap", socialProof(s, "custom", "cat"), 200, `"facebookId":"f0"`)
}
