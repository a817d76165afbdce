package cluster_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/secret"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/client"
	"github.com/thronggrid/throng/netio/purchase/storetest"
	"github.com/thronggrid/throng/netio/social/socialtest"
)

// trip holds the statements of one round trip.
type trip = []string

// tripLog collects the round trips that requests cause.
type tripLog struct {
	mu    sync.Mutex
	trips []trip
}

var (
	// tableUse matches a record table in a statement. The store's own tables have unquoted names.
	tableUse = regexp.MustCompile(`(?i)(?:FROM|JOIN|INTO|UPDATE|COPY) "(\w+)"`)
	// backgroundUse matches the uses of tables for which no request waits.
	backgroundUse = regexp.MustCompile(`"(outbox|iap_(tasks|marks)|checkpoint\w*|chat_\w+)"|` +
		`FROM "(iap_unacknowledged|recovery_mails)"`)
)

func tablesOf(statements ...string) (tables []string) {
	for _, m := range tableUse.FindAllStringSubmatch(strings.Join(statements, "; "), -1) {
		tables = append(tables, m[1])
	}
	return slices.Compact(tables)
}

func usesPlayersData(statements trip) bool {
	uses := tableUse.FindAllString(strings.Join(statements, "; "), -1)
	return slices.ContainsFunc(uses, func(use string) bool { return !backgroundUse.MatchString(use) })
}

// storesTouches reports whether a transaction's first round trip belongs to the background record of the modules'
// writes. It reads that table by key, while the deletion of a player scans it.
func storesTouches(statements trip) bool {
	return slices.ContainsFunc(statements, func(s string) bool {
		return slices.Contains(tablesOf(s), "touches") && !strings.Contains(s, "ORDER BY")
	})
}

// watch implements postgres.Proxy.Watch. It logs all round trips of the transactions that use players' data, except
// rollbacks, for which no request waits. That leaves out pings, the setup of connections and background tasks.
func (l *tripLog) watch(transaction []trip) {
	if storesTouches(transaction[0]) {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	last := len(transaction) - 1
	switch first := slices.IndexFunc(transaction, usesPlayersData); {
	case first == last:
		l.trips = append(l.trips, transaction...)
	case first >= 0 && transaction[last][0] != "ROLLBACK":
		l.trips = append(l.trips, transaction[last])
	}
}

// take returns the round trips since the previous call.
func (l *tripLog) take() []trip {
	l.mu.Lock()
	defer l.mu.Unlock()
	trips := l.trips
	l.trips = nil
	return trips
}

// changeOf matches a statement that writes a record table, and captures the table's name.
var changeOf = regexp.MustCompile(`(?i)(?:INSERT INTO|DELETE FROM|UPDATE|COPY) "(\w+)"`)

// changesData reports whether the round trips write more than the outcome of a request.
func changesData(trips []trip) bool {
	writes := changeOf.FindAllStringSubmatch(strings.Join(slices.Concat(trips...), "; "), -1)
	return slices.ContainsFunc(writes, func(m []string) bool { return !strings.HasPrefix(m[1], "client_") })
}

// describeTrips lists the statements of each round trip, shortened to their verbs and tables where they have any.
func describeTrips(trips []trip) string {
	var b strings.Builder
	for i, statements := range trips {
		fmt.Fprintf(&b, "\n  %d:", i+1)
		for _, s := range statements {
			if tables := tablesOf(s); tables != nil {
				verb := strings.Fields(s)[0]
				if strings.Contains(s, "ORDER BY") {
					verb = "scan"
				}
				s = verb + " " + strings.Join(tables, " ")
			}
			fmt.Fprintf(&b, " %.50s;", s)
		}
	}
	return b.String()
}

// tripNode is a node whose database is behind a counting proxy.
type tripNode struct {
	tripLog
	addr, key string
	stores    *storetest.Server
	backend   *client.Client
	fixtures  int
}

func startTripNode(t *testing.T, cases []tripCase) *tripNode {
	n := &tripNode{stores: storetest.New(t)}
	proxy, through := postgres.NewProxy(t, postgres.Start(t).Empty(t))
	proxy.Watch = n.watch
	proxy.Up(t)
	module := tripModule
	for i, c := range cases {
		module += fmt.Sprintf("define('given%d', function() %s end)\n", i, c.given)
		if code, ok := c.call.(string); ok && strings.HasPrefix(code, "nk.") {
			module += fmt.Sprintf("define('call%d', function() %s end)\n", i, code)
		}
	}
	dir, modules := t.TempDir(), t.TempDir()
	program.Must(t, os.WriteFile(filepath.Join(modules, "main.lua"), []byte(module), 0o600))
	n.addr = program.Serve(t, dir, append(n.providerFlags(t), "--database-url", through, "--script-dir", modules,
		"--script-timeout", "60s", "--shards", "1", "--log-level", "error")...)
	var err error
	n.key, err = secret.Server.Read(filepath.Join(dir, secret.Server.Base))
	program.Must(t, err)
	n.backend = program.DialBackend(t, n.addr, dir)
	return n
}

// providerFlags connects a node to mocks of the stores and of the social networks, which must share one URL.
func (n *tripNode) providerFlags(t *testing.T) []string {
	social, err := url.Parse(socialtest.New(t).URL)
	program.Must(t, err)
	mux, networks := http.NewServeMux(), httputil.NewSingleHostReverseProxy(social)
	mux.Handle("/", n.stores)
	mux.Handle("/graph.facebook.com/", networks)
	mux.Handle("/partner.steam-api.com/", networks)
	both := httptest.NewServer(mux)
	t.Cleanup(both.Close)
	key := filepath.Join(t.TempDir(), "secret")
	program.Must(t, os.WriteFile(key, []byte(socialtest.Secret), 0o600))
	return append(n.stores.Flags(t), "--provider-mock-url", both.URL, "--facebook-app-ids", socialtest.App,
		"--facebook-app-secret-file", key, "--steam-app-id", socialtest.App, "--steam-publisher-key-file", key)
}

// tripModule passes a fixture's variables to Lua code as upvalues, and returns their new values.
const tripModule = `
local nk = require("nakama")
local function sell(_, order)
  return {{transaction_id = order.id, original_transaction_id = order.id, product_id = "gems", expiry_time = 4e9}}
end
nk.register_purchase_provider({name = "shop", code = 100, validate_purchase = sell, validate_subscription = sell})
local v, a, b, c, g, id, name
local function define(rpc, f)
  nk.register_rpc(function(_, payload)
    v = nk.json_decode(payload)
    a, b, c, g, id, name = v.a, v.b, v.c, v.g, v.id, v.name
    f()
    v.g, v.id = g, id
    return nk.json_encode(v)
  end, rpc)
end
local function save(user, key)
  return {collection = name, key = key or "k", user_id = user, value = {at = nk.uuid_v4()}, permission_read = 2}
end
local function befriend(x, y)
  nk.friends_add(x, "x", {y})
  nk.friends_add(y, "y", {x})
end
-- Gives b the login "f0", which the mock lists as everyone's friend.
local function acquaint(network)
  local link = "link_" .. network
  local holder = nk.localcache_get(link)
  if holder then nk["un" .. link](holder) end
  nk[link](b, "b", "480:f0:" .. name, false)
  nk.localcache_put(link, b)
end
local function found(user, open)
  g = nk.group_create(user, name, nil, "en", nil, nil, open).id
end
`

// fixture is the data for one run of an operation: three new players, and whatever the case has added.
type fixture struct {
	*tripNode
	t       *testing.T
	ctx     context.Context
	vars    map[string]string
	token   string         // of player a
	player  *client.Client // player a; only for calls of the Go SDK
	a, b, g grid.ID
}

func (n *tripNode) newFixture(t *testing.T) *fixture {
	n.fixtures++
	name := fmt.Sprintf("fixture-%05d", n.fixtures)
	f := &fixture{tripNode: n, t: t, ctx: t.Context(), vars: map[string]string{"name": name}}
	for _, player := range []string{"c", "b", "a"} {
		var session struct{ Token string }
		reply := f.send("POST /v2/account/authenticate/custom?username=$name-"+player+` {"id":"$name-`+player+`"}`, "")
		program.Must(t, json.Unmarshal(reply, &session))
		f.token, f.vars[player] = session.Token, grid.UserID("custom", name+"-"+player).String()
	}
	f.a, f.b = grid.UserID("custom", name+"-a"), grid.UserID("custom", name+"-b")
	return f
}

// sell makes the stores know a purchase or a subscription, if the code uses the variable for its receipt.
func (f *fixture) sell(code string) {
	name, s := f.vars["name"], f.stores
	for variable, receipt := range map[string]func() string{
		"apple":     func() string { return s.Transaction(name) },
		"apple_sub": func() string { return s.Transaction(name+"-sub", storetest.Object{"expiresDate": 4e12}) },
		"facebook":  func() string { return storetest.FacebookReceipt(storetest.Secret, name) },
		"samsung":   func() string { return s.SellSamsung(name) },
		"google":    func() string { return s.SellGoogle(name) },
		"google_sub": func() string {
			s.Set(storetest.Google+"subscriptionsv2/tokens/"+name, `{"subscriptionState": "SUBSCRIPTION_STATE_ACTIVE",
				"startTime": "2020-01-01T00:00:00Z", "acknowledgementState": "ACKNOWLEDGEMENT_STATE_PENDING",
				"lineItems": [{"productId": "gems", "expiryTime": "2090-01-01T00:00:00Z"}]}`)
			s.Set(storetest.Google+"subscriptions/gems/tokens/"+name+":acknowledge", http.StatusNoContent)
			return storetest.GoogleReceipt(name)
		},
		"huawei": func() (receipt string) {
			receipt, f.vars["signature"] = s.SellHuawei(name)
			return receipt
		},
		"refund": func() string { return s.Notification("REFUND", s.Transaction(name)) },
	} {
		if regexp.MustCompile(`(\$|v\.)` + variable + `\b`).MatchString(code) {
			f.vars[variable] = receipt()
		}
	}
}

// send sends a request of the form "METHOD path body", which must succeed. It expands variables such as $a.
// Without a token, it sends the API key.
func (f *fixture) send(request, token string) []byte {
	f.t.Helper()
	parts := append(strings.SplitN(request, " ", 3), "")
	body := os.Expand(parts[2], func(name string) string {
		if parts[2] == "$"+name {
			return f.vars[name]
		}
		quoted := storetest.JSON(f.vars[name])
		return quoted[1 : len(quoted)-1]
	})
	path := os.Expand(parts[1], func(name string) string { return f.vars[name] })
	c := program.API(f.addr, token)
	c.KeepAlive = true
	reply, err := c.Call(f.ctx, parts[0], path, body)
	program.Must(f.t, err)
	return []byte(reply)
}

// lua runs one of the module's RPCs.
func (f *fixture) lua(rpc string) {
	f.t.Helper()
	f.vars["all"] = storetest.JSON(f.vars)
	reply := f.send("POST /v2/rpc/"+rpc+"?unwrap $all", f.token)
	delete(f.vars, "all")
	program.Must(f.t, json.Unmarshal(reply, &f.vars))
	f.g, _ = grid.ParseID(f.vars["g"])
}

// measure runs the case with the given index on new data, and returns the round trips that began before its reply.
func (n *tripNode) measure(t *testing.T, index int, c tripCase) []trip {
	f := n.newFixture(t)
	request, _ := c.call.(string)
	f.sell(c.given + " " + request)
	if c.given != "" {
		f.lua(fmt.Sprint("given", index))
	}
	if request == "" {
		var err error
		f.player, err = program.Dial(f.ctx, n.addr, client.Options{Credential: client.Custom(f.vars["name"] + "-a")})
		program.Must(t, err)
		defer f.player.Close()
	}
	n.take()
	switch op, _, _ := strings.Cut(c.name, ","); {
	case request == "":
		program.Must(t, c.call.(func(*fixture) error)(f))
	case strings.HasPrefix(request, "nk."):
		f.lua(fmt.Sprint("call", index))
	case strings.HasPrefix(request, "{"):
		f.send("POST /v2/op/"+op+" "+request, n.key)
	case strings.Contains(request, "/authenticate/"):
		f.send(request, "")
	default:
		f.send(request, f.token)
	}
	// Each node polls for new gifts in the background.
	return slices.DeleteFunc(n.take(), func(x trip) bool { return strings.Contains(fmt.Sprint(x), "gift_version") })
}
