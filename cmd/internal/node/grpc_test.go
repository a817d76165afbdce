package node

import (
	"encoding/base64"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/netio/purchase/storetest"
	mock "github.com/thronggrid/throng/netio/social/socialtest"
)

// protoMessage encodes a message whose fields are numbered from 1. Each is an int64, a string or an encoded message.
func protoMessage(fields ...any) string {
	var b []byte
	for i, field := range fields {
		switch number := protowire.Number(i + 1); v := field.(type) {
		case string:
			b = protowire.AppendString(protowire.AppendTag(b, number, protowire.BytesType), v)
		case int64:
			b = protowire.AppendVarint(protowire.AppendTag(b, number, protowire.VarintType), uint64(v))
		}
	}
	return string(b)
}

// invoke calls a method with grpc-go, and checks that it succeeds with an encoded reply that contains want.
func (p socialPlayer) invoke(method, want string, fields ...any) {
	p.t.Helper()
	conn, err := grpc.NewClient(p.node.ClientAddr(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	program.Must(p.t, err)
	defer conn.Close()
	auth := "Bearer " + p.Token
	if p.Token == "" {
		auth = "Basic " + base64.StdEncoding.EncodeToString([]byte(DefaultAPIKey+":"))
	}
	var request, reply emptypb.Empty
	request.ProtoReflect().SetUnknown([]byte(protoMessage(fields...)))
	ctx := metadata.AppendToOutgoingContext(p.t.Context(), "authorization", auth)
	err = conn.Invoke(ctx, "/nakama.api.Nakama/"+method, &request, &reply)
	if got := string(reply.ProtoReflect().GetUnknown()); err != nil || !strings.Contains(got, want) {
		p.t.Errorf("%s: got %.300q, %v; want %q", method, got, err, want)
	}
}

func TestSocialOverGRPC(t *testing.T) {
	s := mock.New(t)
	guest := socialPlayer{t: t, node: startNode(t, socialConfig(t, s))}
	bob := guest.login("custom", mock.Object{"id": "player"})
	for _, name := range []string{"Apple", "Google", "Facebook", "Steam", "GameCenter", "FacebookInstantGame"} {
		proof := func(player string) (fields []any) {
			if name == "GameCenter" {
				p := s.GameCenter(player, time.Now())
				return []any{player, p.BundleID, p.Timestamp, p.Salt, p.Signature, p.KeyURL}
			}
			for _, token := range socialProof(s, strings.ToLower(name), player) {
				fields = append(fields, token)
			}
			return fields
		}
		guest.invoke("Authenticate"+name, "eyJ", protoMessage(proof("f0")...), nil, "friend-"+name)
		link := proof("id-" + name)
		if name == "Facebook" || name == "Steam" {
			link = []any{protoMessage(link...)}
			bob.invoke("Import"+name+"Friends", "", link...)
			bob.invoke("ListFriends", "friend-"+name)
		}
		bob.invoke("Link"+name, "", link...)
		bob.invoke("GetAccount", "id-"+name)
		bob.invoke("Unlink"+name, "")
		bob.expect("account", nil, 200, "!id-"+name)
	}
}

func TestPurchasesOverGRPC(t *testing.T) {
	s, c, flags := storetest.New(t), testConfig(t), pflag.NewFlagSet("serve", pflag.ContinueOnError)
	keys := config.AddFlags(flags)
	program.Must(t, flags.Parse(s.Flags(t)))
	mocked, err := config.Load(keys.Sources(nil))
	program.Must(t, err)
	c.Providers, c.Purchases = mocked.Providers, mocked.Purchases
	ann := socialPlayer{t: t, node: startNode(t, c)}.login("custom", mock.Object{"id": "player"})
	huawei, signature := s.SellHuawei("h")
	for store, receipt := range map[string][]any{"Apple": {s.Transaction("a")}, "Google": {s.SellGoogle("g")},
		"Huawei": {huawei, signature}, "Samsung": {s.SellSamsung("x")},
		"FacebookInstant": {storetest.FacebookReceipt(storetest.Secret, "f")}} {
		const productionAndSeenBefore = "\x50\x02\x58\x01"
		ann.invoke("ValidatePurchase"+store, "gems", receipt...)
		ann.invoke("ValidatePurchase"+store, productionAndSeenBefore, receipt...)
	}
	s.Set(storetest.Google+"subscriptionsv2/tokens/v",
		`{"lineItems":[{"productId":"vip","expiryTime":"2099-01-01T00:00:00Z"}]}`)
	ann.invoke("ValidateSubscriptionGoogle", "vip", storetest.GoogleReceipt("v"))
	ann.invoke("ValidateSubscriptionApple", "gems", s.Transaction("s", mock.Object{"expiresDate": 4e12}))
	ann.invoke("ListSubscriptions", "vip")
	ann.invoke("GetSubscription", "vip", "vip")
}

func TestRPCPayloadFollowsRequestLimit(t *testing.T) {
	c := testConfig(t)
	c.Limits.RequestBytesMax, c.Scripts.Dir = 16<<20, t.TempDir()
	writeSocialFile(t, c.Scripts.Dir, "m.lua",
		`require("nakama").register_rpc(function(_, text) return tostring(#text) end, "lua")`)
	writeSocialFile(t, c.Scripts.Dir, "index.js", `function InitModule(ctx, logger, nk, init) {
		init.registerRpc("js", (ctx, logger, nk, text) => String(text.length));
	}`)
	ann := socialPlayer{t: t, node: startNode(t, c)}.login("custom", mock.Object{"id": "player"})
	payload := strings.Repeat("x", 5_000_000)
	ann.expect("rpc/lua", payload, 200, "5000000")
	ann.invoke("RpcFunc", "5000000", "js", payload)
}
