package node

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/script/callback"
	"github.com/thronggrid/throng/netio/client"
	mock "github.com/thronggrid/throng/netio/social/socialtest"
)

// Each provider returns the result that its payload has.
var providerModules = map[string]string{
	"login.lua": `local nk = require("nakama")
nk.register_authenticate_provider(function(_, p)
  if p.fail then error({"the code is wrong", 16}) end
  return {provider_user_id = p.id, username = p.name, vars = p.vars, friends = p.friends,
    reset_friends = p.reset}
end, "A-Provider-With-A-Long-Name")
nk.register_authenticate_provider(function(_, p) return {provider_user_id = p.id} end, "device")
nk.register_req_before(function(_, q) return q end, "Authenticate")
nk.register_rpc(function(c)
  local user = nk.authenticate("device", {id = "by-script"})
  nk.link(user, "", "a-provider-with-a-long-name", {id = "linked"})
  nk.unlink(user, "device")
  return nk.json_encode({nk.account_get_id(user).providers[1].provider_user_id, c.vars.rank, c.vars.mine})
end, "about")
nk.register_rpc(function(c) return nk.json_encode({c.vars.rank or "", c.vars.mine or ""}) end, "vars")`,
	"index.js": `function InitModule(ctx, logger, nk, initializer) {
  initializer.registerAuthenticateProvider("A-Provider-With-A-Long-Name", (ctx, logger, nk, p) => {
    if (p.fail) throw {message: "the code is wrong", code: 16};
    return {providerUserId: p.id, username: p.name, vars: p.vars, friends: p.friends, resetFriends: p.reset};
  });
  initializer.registerAuthenticateProvider("device", (ctx, logger, nk, p) => ({providerUserId: p.id}));
  initializer.registerBeforeAuthenticateProvider((ctx, logger, nk, q) => q);
  initializer.registerRpc("about", (ctx, logger, nk) => {
    const {userId} = nk.authenticate("device", {id: "by-script"});
    nk.link(userId, "", "a-provider-with-a-long-name", {id: "linked"});
    nk.unlink(userId, "device");
    return JSON.stringify([nk.accountGetId(userId).providers[0].providerUserId, ctx.vars.rank, ctx.vars.mine]);
  });
  initializer.registerRpc("vars", (ctx) => JSON.stringify([ctx.vars.rank || "", ctx.vars.mine || ""]));
}`,
}

const longProvider = "a-provider-with-a-long-name"

func providerProof(payload mock.Object) mock.Object {
	return mock.Object{"provider": longProvider, "payload": payload}
}

func (p socialPlayer) providerLogin(body mock.Object) socialPlayer {
	p.t.Helper()
	program.Must(p.t, json.Unmarshal([]byte(p.expect("account/authenticate", body, 200)), &p))
	return p
}

func TestLoginProviders(t *testing.T) {
	for file, source := range providerModules {
		t.Run(file, func(t *testing.T) {
			c := testConfig(t)
			c.Scripts.Dir = t.TempDir()
			writeSocialFile(t, c.Scripts.Dir, file, source)
			guest := socialPlayer{t: t, node: startNode(t, c)}
			testProviderLogin(guest)
			testProviderRefusals(guest)
			testSimultaneousFirstLogins(t, guest)
			t.Run("usernames", func(t *testing.T) { testProviderUsernames(socialPlayer{t: t, node: guest.node}) })
			t.Run("friends", func(t *testing.T) { testProviderFriends(socialPlayer{t: t, node: guest.node}) })
			t.Run("vars", func(t *testing.T) { testProviderVars(socialPlayer{t: t, node: guest.node}) })
			t.Run("binary", func(t *testing.T) { testVarsInBinaryTokens(socialPlayer{t: t, node: guest.node}) })
		})
	}
}

func testProviderLogin(guest socialPlayer) {
	const id = "100000000000000001"
	first := providerProof(mock.Object{"id": id, "name": "ann", "vars": mock.Object{"rank": "gold"}})
	first["vars"] = mock.Object{"rank": "forged", "mine": "kept"}
	guest.expect("account/authenticate?create=false", first, 404)
	ann := guest.providerLogin(first)
	ann.expect("account", nil, 200, `"username":"ann"`, "!devices", "!custom_id",
		`"providers":[{"provider":"`+longProvider+`","provider_user_id":"`+id+`"}]`)
	ann.expect("rpc/about", "", 200, `[\"linked\",\"gold\",\"kept\"]`)
	ann.expect("account/unlink", providerProof(nil), 403, "last account identifier")

	// The id is public, so it must open nothing else, even if a provider has the name of another login.
	guest.expect("account/authenticate/device?create=false", mock.Object{"id": id}, 404)
	guest.expect("account/authenticate/custom?create=false", mock.Object{"id": id}, 404)
	bob := guest.login("device?username=bob", mock.Object{"id": "device-of-bob"})
	guest.expect("account/authenticate?create=false",
		mock.Object{"provider": "device", "payload": mock.Object{"id": "device-of-bob"}}, 404)

	bob.expect("account/link", providerProof(mock.Object{"id": id}), 409, "already in use")
	bob.expect("account/link", providerProof(mock.Object{"id": "2", "friends": []string{id, "nobody"}}), 200)
	ann.expect("friend", nil, 200, `"username":"bob"`)
	bob.expect("account/unlink", providerProof(nil), 200)
	bob.expect("account", nil, 200, "!providers")
}

func testProviderRefusals(guest socialPlayer) {
	const login = "account/authenticate"
	guest.expect(login, mock.Object{"provider": "other"}, 404, "not registered")
	guest.expect(login, mock.Object{}, 400, "Provider name is required")
	guest.expect(login, mock.Object{"provider": longProvider, "payload": "text"}, 400)
	guest.expect(login, providerProof(mock.Object{"fail": true}), 401, "the code is wrong")
	for _, id := range []any{nil, "", 7, "two words", strings.Repeat("x", 129)} {
		guest.expect(login, providerProof(mock.Object{"id": id}), 500, "result is invalid")
	}
}

func testSimultaneousFirstLogins(t *testing.T, guest socialPlayer) {
	replies := make([]string, 8)
	var logins sync.WaitGroup
	for i := range replies {
		logins.Go(func() {
			replies[i] = guest.send("account/authenticate", providerProof(mock.Object{"id": "3", "name": "cy"}))
		})
	}
	logins.Wait()
	all := fmt.Sprint(replies)
	if strings.Count(all, "HTTP 200") != len(replies) || strings.Count(all, `"created":true`) != 1 {
		t.Errorf("want one new account, got %s", all)
	}
}

func testProviderUsernames(guest socialPlayer) {
	login := func(id string, offered any, fromClient string) socialPlayer {
		reply := guest.expect("account/authenticate?username="+fromClient,
			providerProof(mock.Object{"id": id, "name": offered}), 200)
		p := guest
		program.Must(p.t, json.Unmarshal([]byte(reply), &p))
		return p
	}
	login("owner", "taken", "unused").expect("account", nil, 200, `"username":"taken"`)
	for i, offered := range []any{"taken", "a\tb", strings.Repeat("x", 129), "half\ufffd", 7, []int{1}} {
		name := fmt.Sprint("client-", i)
		login("owner", offered, name).expect("account", nil, 200, `"username":"taken"`)
		login(fmt.Sprint("named-", i), offered, name).expect("account", nil, 200, `"username":"`+name)
		login(fmt.Sprint("unnamed-", i), offered, "")
	}
	login("both-taken", "taken", "client-0").expect("account", nil, 200, "!client-0")
	guest.expect("account/authenticate?username=taken", providerProof(mock.Object{"id": "no-offer"}), 409)
}

// A list that is unusable or cut short neither fails the login nor ends friendships.
func testProviderFriends(guest socialPlayer) {
	for _, id := range []string{"old", "new"} {
		guest.providerLogin(providerProof(mock.Object{"id": id, "name": id + "-friend"}))
	}
	login := func(friends any) socialPlayer {
		return guest.providerLogin(providerProof(mock.Object{"id": "popular", "friends": friends, "reset": true}))
	}
	login([]string{"old"})
	for _, friends := range []any{"old", mock.Object{"a": "b"}, []int{1}} {
		login(friends).expect("friend", nil, 200, "old-friend")
	}
	tooMany := append([]string{"new"}, slices.Repeat([]string{"x"}, callback.ProviderFriendsMax)...)
	login(tooMany).expect("friend", nil, 200, "old-friend", "new-friend")
	login([]string{}).expect("friend", nil, 200, "!-friend")
}

func (p socialPlayer) loginWithVars(provided, own any) (_ socialPlayer, refresh string) {
	body := providerProof(mock.Object{"id": "has-vars", "vars": provided})
	body["vars"] = own
	return p.session("account/authenticate", body)
}

func (p socialPlayer) session(path string, body mock.Object) (_ socialPlayer, refresh string) {
	p.t.Helper()
	var reply nakama.Session
	program.Must(p.t, json.Unmarshal([]byte(p.expect(path, body, 200)), &reply))
	p.Token = reply.Token
	return p, reply.Refresh
}

func testProviderVars(guest socialPlayer) {
	check := func(provided, own mock.Object, wantRank string) {
		guest.t.Helper()
		p, token := guest.loginWithVars(provided, own)
		p.expect("rpc/vars", "", 200, `[\"`+wantRank+`\",`)
		for _, step := range []struct {
			vars     mock.Object
			wantMine string
		}{{mock.Object{"rank": "forged", "mine": "a"}, "a"}, {nil, "a"}, {mock.Object{"game_version": "2"}, ""},
			{mock.Object{"rank": "", "mine": "b"}, "b"}} {
			p, token = guest.session("account/session/refresh", mock.Object{"token": token, "vars": step.vars})
			p.expect("rpc/vars", "", 200, `[\"`+wantRank+`\",\"`+step.wantMine+`\"]`)
		}
	}
	check(mock.Object{"rank": "gold"}, mock.Object{"mine": "first"}, "gold")
	check(mock.Object{"rank": 3, "vip": true}, nil, "3")
	// Variables that do not fit are left out, but the client can neither cause that nor fill the gap.
	long := strings.Repeat("x", 3000)
	check(mock.Object{"rank": long}, mock.Object{"mine": long}, long)
	check(mock.Object{"rank": "gold", "biography": long + long}, nil, "gold")
	check(mock.Object{"rank": long + long, "short": "x"}, mock.Object{"rank": "forged"}, "")

	// Without a provider's variables, the client's stay its own.
	_, token := guest.loginWithVars(nil, mock.Object{"mine": "first"})
	p, _ := guest.session("account/session/refresh", mock.Object{"token": token, "vars": mock.Object{"mine": "next"}})
	p.expect("rpc/vars", "", 200, "next")
}

func testVarsInBinaryTokens(guest socialPlayer) {
	t := guest.t
	connect := func(credential client.Credential) *client.Client {
		c, err := client.Dial(t.Context(), guest.node.ClientAddr(), client.Options{Credential: credential})
		program.Must(t, err)
		t.Cleanup(func() { c.Close() })
		return c
	}
	p, _ := guest.loginWithVars(mock.Object{"rank": "gold"}, mock.Object{"mine": "kept"})
	c := connect(client.LoginToken(p.Token))
	for _, refresh := range []bool{true, false} {
		tokens, err := c.Tokens(t.Context())
		program.Must(t, err)
		credential := client.SessionToken(tokens.Session)
		if refresh {
			credential = client.RefreshToken(tokens.Refresh)
		}
		c = connect(credential)
		if got, err := c.CallFunction(t.Context(), "vars", ""); got != `["gold","kept"]` {
			t.Errorf("refresh %v: the variables are %s, %v", refresh, got, err)
		}
	}

	long := mock.Object{"rank": strings.Repeat("x", 2400)}
	p, _ = guest.loginWithVars(long, nil)
	if _, err := connect(client.LoginToken(p.Token)).Tokens(t.Context()); fault.CodeOf(err) != fault.Unimplemented {
		t.Errorf("tokens without the provider's variables: %v", err)
	}
	p = guest.login("device", mock.Object{"id": "device-with-long-vars", "vars": long})
	_, err := connect(client.LoginToken(p.Token)).Tokens(t.Context())
	program.Must(t, err)
}

func TestInvalidDisplayNameKeepsTheAvatar(t *testing.T) {
	s := mock.New(t)
	guest := socialPlayer{t: t, node: startNode(t, socialConfig(t, s))}
	claims := mock.Object{"name": strings.Repeat("x", 256), "picture": "https://example.com/ann.png"}
	ann := guest.login("custom", mock.Object{"id": s.IDToken(mock.Issuer, "ann", claims)})
	ann.expect("account", nil, 200, "ann.png", "!display_name")
}

func TestImportEmail(t *testing.T) {
	s := mock.New(t)
	guest := socialPlayer{t: t, node: startNode(t, socialConfig(t, s))}
	apple := func(player, address string) mock.Object {
		claims := mock.Object{"email": address, "email_verified": true}
		return mock.Object{"token": s.IDToken("https://appleid.apple.com", player, claims)}
	}
	guest.login("apple?import_email=false", apple("ann", "ann@example.com")).expect("account", nil, 200, "!email")
	guest.login("apple", apple("bob", "bob@example.com")).expect("account", nil, 200, "bob@example.com")

	cy := guest.login("device", mock.Object{"id": "device-of-cy"})
	cy.expect("account/link/apple", apple("cy", "cy@example.com"), 200)
	cy.expect("account/link/apple?import_email=true", apple("cy", "bob@example.com"), 200)
	cy.expect("account", nil, 200, "!email")
	cy.expect("account/link/apple?import_email=true", apple("cy", "cy@example.com"), 200)
	cy.expect("account/link/apple?import_email=true", apple("cy", "other@example.com"), 200)
	cy.expect("account", nil, 200, "cy@example.com", "device-of-cy")
}
