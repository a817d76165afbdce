package node

import (
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	mock "github.com/thronggrid/throng/netio/social/socialtest"
)

// Each provider returns the result that its payload has.
var providerModules = map[string]string{
	"login.lua": `local nk = require("nakama")
nk.register_authenticate_provider(function(_, p)
  if p.fail then error({"the code is wrong", 16}) end
  return {provider_user_id = p.id, username = p.name, vars = p.vars, friends = p.friends}
end, "A-Provider-With-A-Long-Name")
nk.register_authenticate_provider(function(_, p) return {provider_user_id = p.id} end, "device")
nk.register_req_before(function(_, q) return q end, "Authenticate")
nk.register_rpc(function(c)
  local user = nk.authenticate("device", {id = "by-script"})
  nk.link(user, "", "a-provider-with-a-long-name", {id = "linked"})
  nk.unlink(user, "device")
  return nk.json_encode({nk.account_get_id(user).providers[1].provider_user_id, c.vars.rank, c.vars.mine})
end, "about")`,
	"index.js": `function InitModule(ctx, logger, nk, initializer) {
  initializer.registerAuthenticateProvider("A-Provider-With-A-Long-Name", (ctx, logger, nk, p) => {
    if (p.fail) throw {message: "the code is wrong", code: 16};
    return {providerUserId: p.id, username: p.name, vars: p.vars, friends: p.friends};
  });
  initializer.registerAuthenticateProvider("device", (ctx, logger, nk, p) => ({providerUserId: p.id}));
  initializer.registerBeforeAuthenticateProvider((ctx, logger, nk, q) => q);
  initializer.registerRpc("about", (ctx, logger, nk) => {
    const {userId} = nk.authenticate("device", {id: "by-script"});
    nk.link(userId, "", "a-provider-with-a-long-name", {id: "linked"});
    nk.unlink(userId, "device");
    return JSON.stringify([nk.accountGetId(userId).providers[0].providerUserId, ctx.vars.rank, ctx.vars.mine]);
  });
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
