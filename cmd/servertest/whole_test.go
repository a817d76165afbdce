package servertest_test

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/heroiclabs/nakama-common/runtime"

	"github.com/thronggrid/throng/cmd/servertest"
)

// These tests check that a request happens whole and once. Each language has the same functions.

const wholeLua = `local nk = require("nakama")
nk.register_rpc(function(c, name)
  nk.multi_update({{user_id = c.user_id, username = name}}, {}, {}, {{user_id = c.user_id, changeset = {gems = -1}}})
end, "lua_rename")
nk.register_rpc(function(c, other)
  local prize = {gems = 1}
  return tostring(#nk.wallets_update({{user_id = other, changeset = prize}, {user_id = c.user_id, changeset = prize}}))
end, "lua_prizes")
nk.register_rpc(function(c, url)
  pcall(nk.http_request, url, "GET", {})
  nk.wallet_update(c.user_id, {gems = 1})
end, "lua_late")
nk.register_rpc(function(c, url)
  nk.wallet_update(c.user_id, {gems = 1})
  nk.http_request(url, "GET", {})
  return "paid"
end, "lua_early")
nk.register_purchase_provider({name = "shop", code = 100, validate_purchase = function(_, order)
  return {{transaction_id = order.id, product_id = "gem", quantity = 2},
    {transaction_id = order.id, product_id = "gem"}}
end})
nk.register_rpc(function(c, id)
  local p = nk.purchase_validate("shop", c.user_id, {id = id}).validated_purchases[1]
  nk.purchase_grant(p, {gems = p.quantity})
end, "lua_buy")`

const wholeJavaScript = `function InitModule(ctx, logger, nk, initializer) {
  initializer.registerRpc("js_rename", ({ userId }, logger, nk, username) => {
    nk.multiUpdate([{ userId, username }], [], [], [{ userId, changeset: { gems: -1 } }]);
  });
  initializer.registerRpc("js_prizes", (c, logger, nk, other) =>
    String(nk.walletsUpdate([other, c.userId].map((userId) => ({ userId, changeset: { gems: 1 } }))).length));
  initializer.registerRpc("js_late", (c, logger, nk, url) => {
    try { nk.httpRequest(url, "get"); } catch {}
    nk.walletUpdate(c.userId, { gems: 1 });
  });
  initializer.registerRpc("js_early", (c, logger, nk, url) => {
    nk.walletUpdate(c.userId, { gems: 1 });
    nk.httpRequest(url, "get");
    return "paid";
  });
  initializer.registerRpc("js_buy", (c, logger, nk, id) => {
    const [p] = nk.purchaseValidate("shop", c.userId, { id }).validatedPurchases;
    nk.purchaseGrant(p, { gems: p.quantity });
  });
}`

func wholeGo(_ context.Context, _ runtime.Logger, _ *sql.DB, nk runtime.NakamaModule, i runtime.Initializer) error {
	gems := func(user string, n int64) *runtime.WalletUpdate {
		return &runtime.WalletUpdate{UserID: user, Changeset: map[string]int64{"gems": n}}
	}
	pay := func(ctx context.Context, users ...string) (string, error) {
		var all []*runtime.WalletUpdate
		for _, user := range users {
			all = append(all, gems(user, 1))
		}
		paid, err := nk.WalletsUpdate(ctx, all, true)
		return fmt.Sprint(len(paid)), err
	}
	ask := func(ctx context.Context, url string) error {
		q, _ := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
		r, err := http.DefaultClient.Do(q)
		if err != nil {
			return err
		}
		return r.Body.Close()
	}
	for name, f := range map[string]func(ctx context.Context, user, payload string) (string, error){
		"go_rename": func(ctx context.Context, user, name string) (string, error) {
			_, _, err := nk.MultiUpdate(ctx, []*runtime.AccountUpdate{{UserID: user, Username: name}}, nil, nil,
				[]*runtime.WalletUpdate{gems(user, -1)}, true)
			return "", err
		},
		"go_prizes": func(ctx context.Context, user, other string) (string, error) { return pay(ctx, other, user) },
		"go_late": func(ctx context.Context, user, url string) (string, error) {
			_ = ask(ctx, url)
			return pay(ctx, user)
		},
		"go_early": func(ctx context.Context, user, url string) (string, error) {
			if _, err := pay(ctx, user); err != nil {
				return "", err
			}
			return "paid", ask(ctx, url)
		},
	} {
		err := i.RegisterRpc(name,
			func(ctx context.Context, _ runtime.Logger, _ *sql.DB, _ runtime.NakamaModule, p string) (string, error) {
				return f(ctx, ctx.Value(runtime.RUNTIME_CTX_USER_ID).(string), p)
			})
		if err != nil {
			return err
		}
	}
	return nil
}

// customer is a player who calls the functions of one language over HTTP.
type customer struct {
	*testing.T
	server              *servertest.Server
	language, id, token string
}

func newCustomer(t *testing.T, s *servertest.Server, language string) customer {
	name := language + "-" + filepath.Base(t.Name())
	id, _, _, err := s.Nakama.AuthenticateCustom(t.Context(), name, name, true)
	if err != nil {
		t.Fatal(err)
	}
	token, _, err := s.Nakama.AuthenticateTokenGenerate(id, name, 0, nil)
	if err != nil {
		t.Fatal(err)
	}
	return customer{t, s, language, id, token}
}

func (c customer) call(ctx context.Context, function, payload string) (reply string, succeeded bool) {
	url := "http://" + c.server.Addr + "/v2/rpc/" + c.language + "_" + function + "?unwrap"
	q, _ := http.NewRequestWithContext(ctx, http.MethodPost, url, strings.NewReader(payload))
	q.Header.Set("Authorization", "Bearer "+c.token)
	r, err := http.DefaultClient.Do(q)
	if err != nil {
		return err.Error(), false
	}
	defer r.Body.Close()
	body, _ := io.ReadAll(r.Body)
	return string(body), r.StatusCode == http.StatusOK
}

func (c customer) expect(function, payload string, success bool, gems int) {
	c.Helper()
	if reply, succeeded := c.call(c.Context(), function, payload); succeeded != success {
		c.Errorf("%s(%q) succeeded: %v: %s", function, payload, succeeded, reply)
	}
	account, err := c.server.Nakama.AccountGetId(c.Context(), c.id)
	var wallet struct{ Gems int }
	if err != nil || json.Unmarshal([]byte(account.Wallet), &wallet) != nil || wallet.Gems != gems {
		c.Errorf("after %s(%q), the player has %d gems, want %d: %v", function, payload, wallet.Gems, gems, err)
	}
}

const deletedPlayer = "11111111-1111-4111-8111-111111111111"

func TestRequestHappensWholeAndOnce(t *testing.T) {
	dir := t.TempDir()
	for name, code := range map[string]string{"whole.lua": wholeLua, "main.js": wholeJavaScript} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(code), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	s := servertest.Start(t, wholeGo, "--script-dir", dir, "--script-http-hosts", "127.0.0.1", "--script-timeout", "1m")
	s.Player(t, "taken")
	for _, language := range []string{"lua", "js", "go"} {
		for name, test := range map[string]func(customer){"names": checkNames, "receipt": checkReceipt,
			"late": checkLatePayment, "early": checkEarlyPayment} {
			t.Run(language+"/"+name, func(t *testing.T) { test(newCustomer(t, s, language)) })
		}
	}
}

func checkNames(c customer) {
	tooDear := c.language + "-dear"
	c.expect("rename", tooDear, false, 0)
	c.server.Player(c, tooDear) // the name is free again
	c.expect("prizes", deletedPlayer, true, 1)
	c.expect("rename", "taken", false, 1)
	c.expect("rename", "line\nbreak", false, 1)
	c.expect("rename", c.language+"-free", true, 0)
}

func checkReceipt(c customer) {
	if c.language == "go" {
		c.Skip("this version of nakama-common has no providers")
	}
	c.expect("buy", c.language, true, 3)
	c.expect("buy", c.language, true, 3)
}

// abandon calls a function, and leaves while it waits for a service. The service holds that first request until it
// is cancelled, or until release is called.
func (c customer) abandon(function string) (url string, cancelled <-chan struct{}, release func()) {
	ctx, leave := context.WithCancel(c.Context())
	ended, released := make(chan struct{}), make(chan struct{})
	service := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if ctx.Err() != nil {
			return
		}
		leave()
		select {
		case <-r.Context().Done():
			close(ended)
		case <-released:
		}
	}))
	c.Cleanup(service.Close)
	c.call(ctx, function, service.URL)
	return service.URL, ended, func() { close(released) }
}

func checkLatePayment(c customer) {
	url, cancelled, _ := c.abandon("late")
	<-cancelled
	c.expect("late", url, true, 1)
}

func checkEarlyPayment(c customer) {
	url, _, release := c.abandon("early")
	// A later call that the server has stopped shows that it has also seen the first connection close.
	_, cancelled, _ := c.abandon("late")
	<-cancelled
	release()
	c.expect("early", url, true, 1)
	c.expect("early", url, true, 2)
}
