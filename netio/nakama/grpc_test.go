package nakama

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/rate"
	"github.com/thronggrid/throng/grid/fault"
	api "github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/script/function"
	"github.com/thronggrid/throng/netio"
)

// grpcWorld is a test server behind a real client port, with a grpc-go client.
type grpcWorld struct {
	*world
	api  *service
	conn *grpc.ClientConn
}

// newGRPCWorld starts a server. The callbacks can change its options.
func newGRPCWorld(t *testing.T, changes ...func(*Options)) *grpcWorld {
	w := &grpcWorld{world: newWorld(t), api: readService()}
	for _, change := range changes {
		change(&w.options)
		w.Server = must(New(w.options))
	}
	w.startEdge(t)
	return w
}

// startEdge starts an edge and connects to it.
func (w *grpcWorld) startEdge(t *testing.T) {
	edge := must(netio.Start(netio.Options{Addr: "127.0.0.1:0", Loops: 1, Shards: w.shards, Calls: w.calls,
		HTTP: w.Server, HTTPBodyBytesMax: w.options.BodyBytesMax, ConnectionsMax: 9,
		Limits: &netio.Limits{Proxies: []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}}}))
	conn := must(grpc.NewClient(edge.Addr().String(), grpc.WithTransportCredentials(insecure.NewCredentials())))
	w.conn = conn
	t.Cleanup(func() {
		conn.Close()
		edge.Shutdown(context.Background())
	})
}

// invoke sends an encoded message. The metadata is alternating names and values.
func (w *grpcWorld) invoke(method string, b []byte, md []string, o ...grpc.CallOption) ([]byte, *status.Status) {
	var request, reply emptypb.Empty
	request.ProtoReflect().SetUnknown(b)
	ctx := metadata.AppendToOutgoingContext(w.Context(), md...)
	err := w.conn.Invoke(ctx, "/nakama.api.Nakama/"+method, &request, &reply, o...)
	return reply.ProtoReflect().GetUnknown(), status.Convert(err)
}

// encode converts a method's request from JSON to protobuf.
func (s *service) encode(method, request string) []byte {
	return must(s.Bytes(s.byName[method].request, []byte(request)))
}

// overGRPC calls a method with a request in JSON, and returns the reply or error as REST would.
func (w *grpcWorld) overGRPC(method, auth, request string) object {
	b, got := w.invoke(method, w.api.encode(method, request), []string{"authorization", auth})
	if got.Code() != codes.OK {
		return object{"code": float64(got.Code()), "message": got.Message()}
	}
	return parseObject(must(w.api.JSON(w.api.byName[method].reply, b)))
}

// player returns the metadata of a new player's calls.
func (w *grpcWorld) player() []string {
	token, _ := w.login("custom-ann", "ann")
	return []string{"authorization", "Bearer " + token}
}

// padding returns a message of n bytes, at least 20,000, that has only an unknown field.
func padding(n int) []byte {
	return protowire.AppendBytes(protowire.AppendTag(nil, 15, protowire.BytesType), make([]byte, n-4))
}

func TestGRPCBadInput(t *testing.T) {
	const limit = 2 * BodyBytesMax
	w := newGRPCWorld(t, func(o *Options) { o.BodyBytesMax = limit })
	md := w.player()
	for _, c := range []struct {
		method  string
		request []byte
		code    codes.Code
		says    string
	}{
		{"Missing", nil, codes.Unimplemented, "unknown method Missing"},
		{"CreateGroup", []byte("\x0a\x09cut"), codes.InvalidArgument, "unexpected EOF"},
		{"CreateGroup", []byte("\x0a\x01\xff"), codes.InvalidArgument, "not UTF-8"},
		{"LinkCustom", []byte("\x0a\x09custom\uFFFD"), codes.InvalidArgument, "not valid Unicode"},
		{"UpdateAccount", []byte("\x12\x05\x0a\x03\uFFFD"), codes.OK, ""},
		{"WriteLeaderboardRecord", []byte("\x12\x02\x20\x09"), codes.InvalidArgument, "unknown value 9"},
		{"Event", []byte("\x1a\x07\x08\xff\xff\xff\xff\xff\x7f"), codes.InvalidArgument, "timestamp"},
		{"WriteStorageObjects", bytes.Repeat([]byte{0x0a, 0}, limit/2), codes.InvalidArgument, "field 1: more than"},
		{"GetUsers", bytes.Repeat([]byte("\x12\x01a"), 20_000), codes.InvalidArgument, "20000"},
		{"ReadStorageObjects", padding(limit + 1), codes.ResourceExhausted, "larger than max"},
		{"ReadStorageObjects", padding(8 * limit), codes.ResourceExhausted, "larger than max"},
		{"ReadStorageObjects", padding(limit), codes.OK, ""},
		{"RpcFunc", nil, codes.InvalidArgument, "RPC ID must be set"},
	} {
		for _, compression := range []string{"identity", "gzip"} {
			_, got := w.invoke(c.method, c.request, md, grpc.UseCompressor(compression))
			if got.Code() != c.code || !strings.Contains(got.Message(), c.says) {
				t.Errorf("%s, %s: got %v, want %v: %s", c.method, compression, got, c.code, c.says)
			}
		}
	}
	want(t, w.ask("POST /v2/storage", strings.Repeat(" ", limit), md...), 200, object{})
	want(t, w.ask("POST /v2/storage", strings.Repeat(" ", limit+1), md...), 400, failed(3, "*"))
}

func TestGRPCRefused(t *testing.T) {
	w := newGRPCWorld(t, func(o *Options) {
		o.Refuse = func() error { return fault.New(fault.Unauthenticated, "off") }
	})
	if got := w.overGRPC("AuthenticateCustom", basic(apiKey), "{}"); !same(got, failed(16, "off")) {
		t.Error(got)
	}
}

func TestGRPCRates(t *testing.T) {
	w := newGRPCWorld(t)
	md, once := w.player(), rate.Every(time.Hour, 1, "a_rate")
	w.calls.SetRates(call.Rates{User: once, Logins: once, Exempt: func(netip.Addr) bool { return false }})
	w.ask("GET /v2/account", "", md...)
	var trailer metadata.MD
	_, got := w.invoke("GetAccount", nil, md, grpc.Trailer(&trailer))
	if got.Code() != codes.ResourceExhausted || trailer["retry-after"] == nil {
		t.Errorf("after a REST request: %v, %v", got, trailer)
	}
	login := w.api.encode("AuthenticateCustom", `{"account":{"id":"custom-ann"}}`)
	for i, from := range []string{"192.0.2.7", "192.0.2.7", "192.0.2.8"} {
		_, got := w.invoke("AuthenticateCustom", login,
			[]string{"authorization", basic(apiKey), "x-forwarded-for", from})
		if (got.Code() == codes.ResourceExhausted) != (i == 1) {
			t.Errorf("login %d: %v", i, got)
		}
	}
}

func TestGRPCHooks(t *testing.T) {
	w := newGRPCWorld(t)
	auth, after := w.player()[1], make(chan string, 1)
	w.overGRPC("WriteStorageObjects", auth,
		`{"objects":[{"collection":"new","key":"k","value":"{}","permission_read":2}]}`)
	err := w.calls.SetHooks(call.Hooks{Named: map[string]*call.Hook{
		"ListStorageObjects": {
			Before: func(_ context.Context, _ *grid.Caller, request []byte) ([]byte, error) {
				return bytes.ReplaceAll(request, []byte("old"), []byte("new")), nil
			},
			After: func(_ context.Context, _ *grid.Caller, _, reply []byte) { after <- string(reply) },
		},
		"GetAccount": {Before: func(context.Context, *grid.Caller, []byte) ([]byte, error) { panic("a bug") }},
		"GetUsers": {Before: func(context.Context, *grid.Caller, []byte) ([]byte, error) {
			return nil, fault.New(fault.Internal, "a secret")
		}},
	}})
	if err != nil {
		t.Fatal(err)
	}
	got := w.overGRPC("ListStorageObjects", auth, `{"collection":"old"}`)
	if got["objects"] == nil || !strings.Contains(<-after, `"key":"k"`) {
		t.Errorf("the hooks did not run: %v", got)
	}
	for method, code := range map[string]int{"GetAccount": 10, "GetUsers": 13} {
		got := w.overGRPC(method, auth, "{}")
		if !same(got, failed(code, "Internal server error. See the server log.")) {
			t.Errorf("%s: %v", method, got)
		}
	}
}

// TestGRPCFunction checks which caller, headers and arguments an RPC function receives.
func TestGRPCFunction(t *testing.T) {
	describe := func(_ context.Context, c *grid.Caller, in *pack.Cursor, _ int, _ []byte) ([]byte, error) {
		h := c.Peer.Header
		return nil, fault.New(fault.Aborted, "server=%v auth=%d %s %s %s %s %s", c.Server, len(h["authorization"]),
			c.Peer.Addr, h["x-order"], in.String(), in.String(), in.String())
	}
	w := newGRPCWorld(t)
	token := w.player()[1]
	w.SetHTTPKeys([]string{"secret"})
	w.options.Calls = call.New(call.Options{Now: w.calls.Now, Ops: func(*grid.Services) []grid.Op {
		return []grid.Op{{Kind: function.KindCall, Name: "function.call", Serve: describe}}
	}})
	w.startEdge(t) // nothing orders that change before the goroutines of the running edge
	for _, c := range []struct{ auth, key, want string }{
		{"", "secret", "server=true auth=0 192.0.2.7:0 [7] f héllo page=2"},
		{basic("secret"), "", "server=true auth=0"},
		{basic(apiKey), "secret", "server=true auth=0"},
		{token, "secret", "server=false auth=1"},
		{"", "wrong", "HTTP key invalid"},
	} {
		request := w.api.encode("RpcFunc", fmt.Sprintf(`{"id":"f","payload":"héllo","http_key":%q}`, c.key))
		_, got := w.invoke("RpcFunc", request,
			[]string{"authorization", c.auth, "x-order", "7", "q_page", "2", "x-forwarded-for", "192.0.2.7"})
		if !strings.HasPrefix(got.Message(), c.want) {
			t.Errorf("got %v, want %s", got, c.want)
		}
	}
}

// FuzzGRPC checks that any message for any method gets a status, and causes no panic or internal error.
func FuzzGRPC(f *testing.F) {
	s := readService()
	for i, m := range api.Methods {
		if c, found := s.byName[m.Name]; found {
			f.Add(uint8(i), s.encode(m.Name, c.body))
		}
	}
	f.Fuzz(func(t *testing.T, method uint8, message []byte) {
		w, m := newWorld(t), api.Methods[int(method)%len(api.Methods)]
		auth := basic(apiKey)
		if token, _ := w.login("custom-ann", "ann"); !m.Login {
			auth = "Bearer " + token
		}
		body := append(binary.BigEndian.AppendUint32([]byte{0}, uint32(len(message))), message...)
		r := httptest.NewRequest(http.MethodPost, "/nakama.api.Nakama/"+m.Name, bytes.NewReader(body))
		r.ProtoMajor, r.Header = 2, http.Header{"Content-Type": {"application/grpc"}, "Authorization": {auth}}
		h := w.answered(r).Header()
		if h.Get("Grpc-Status") == "" || strings.Contains(h.Get("Grpc-Message"), "server log") {
			t.Errorf("%s: %v", m.Name, h)
		}
	})
}
