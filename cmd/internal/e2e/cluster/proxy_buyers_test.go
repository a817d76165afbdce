package cluster_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gobwas/ws"
	"github.com/gobwas/ws/wsutil"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/netio/client"
)

const buyersKey = "key-of-the-buyers"

// buyers are players who call functions through a proxy. Any failed call fails the test.
type buyers struct {
	t       *testing.T
	proxy   proxyAddrs
	all     []*buyer
	deaf    []*buyer
	stopped atomic.Bool
	running sync.WaitGroup

	reconnects atomic.Int64 // Nakama sockets that were sent away
	crossed    atomic.Int64 // messages that were on their way when their socket was sent away
}

type buyer struct {
	protocol, function, token string
	calls                     atomic.Int64
}

func startBuyers(t *testing.T, proxy proxyAddrs) *buyers {
	b := &buyers{t: t, proxy: proxy}
	t.Cleanup(func() { b.stopped.Store(true); b.running.Wait() })
	for protocol, connect := range map[string]func(token string) func(function string) error{
		"REST": b.overREST, "gRPC": b.overGRPC, "Nakama socket": b.overSocket, "binary socket": b.overSDK} {
		for _, function := range []string{"buy", "buy", "buy", "buy", "buy", "buy", "goods", "goods"} {
			p := &buyer{protocol: protocol, function: function, token: b.login()}
			b.all = append(b.all, p)
			call := connect(p.token)
			b.running.Go(func() {
				for !b.stopped.Load() {
					time.Sleep(rand.N(100 * time.Millisecond)) // the player thinks
					if err := call(function); err != nil {
						t.Errorf("%s %s over %s: %v", time.Now().Format(time.StampMilli), function, protocol, err)
						return
					}
					p.calls.Add(1)
				}
			})
		}
	}
	return b
}

// post sends a request once. Go's client would repeat it on a stale connection if it could rewind the body.
func (b *buyers) post(path, token, body string) (string, error) {
	q, _ := http.NewRequest("POST", "http://"+b.proxy.http+path, io.MultiReader(strings.NewReader(body)))
	if q.SetBasicAuth(buyersKey, ""); token != "" {
		q.Header.Set("Authorization", "Bearer "+token)
	}
	r, err := http.DefaultClient.Do(q)
	if err != nil {
		return "", err
	}
	defer r.Body.Close()
	text, err := io.ReadAll(r.Body)
	if r.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s", r.Status, text)
	}
	return string(text), err
}

func (b *buyers) login() string {
	text, err := b.post("/v2/account/authenticate/device", "", fmt.Sprintf(`{"id":"buyer-%020d"}`, rand.Uint64()))
	var reply struct{ Token string }
	program.Must(b.t, err, json.Unmarshal([]byte(text), &reply))
	return reply.Token
}

func (b *buyers) overREST(token string) func(string) error {
	return func(function string) error {
		_, err := b.post("/v2/rpc/"+function+"?unwrap", token, "{}")
		return err
	}
}

func (b *buyers) overGRPC(token string) func(string) error {
	c, err := grpc.NewClient(b.proxy.grpc, grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithDisableRetry())
	program.Must(b.t, err)
	b.t.Cleanup(func() { b.stopped.Store(true); b.running.Wait(); c.Close() })
	ctx := metadata.AppendToOutgoingContext(context.Background(), "authorization", "Bearer "+token)
	return func(function string) error { // field 1 of Nakama's Rpc message is the function
		return c.Invoke(ctx, "/nakama.api.Nakama/RpcFunc", wrapperspb.String(function), new(wrapperspb.StringValue))
	}
}

func (b *buyers) dialSocket(token string) (net.Conn, error) {
	return program.DialWebSocket(context.Background(), "ws://"+b.proxy.http+"/ws?token="+token)
}

func socketCall(function string) []byte {
	return fmt.Appendf(nil, `{"cid":"1","rpc":{"id":%q}}`, function)
}

// overSocket reconnects when the node asks for it, as a game must. A message that crossed the node's close frame is
// sent again. If the node had run it, the player would end up with too many swords.
func (b *buyers) overSocket(token string) func(string) error {
	var c net.Conn
	var replies chan error
	return func(function string) (err error) {
		for {
			if c == nil {
				if c, err = b.dialSocket(token); err != nil {
					return err
				}
				replies = make(chan error, 2)
				go readReplies(c, replies)
			}
			sent := len(replies) == 0
			if sent {
				_ = wsutil.WriteClientText(c, socketCall(function)) // the reader reports the cause of a failure
			}
			err := <-replies
			if closed, is := errors.AsType[wsutil.ClosedError](err); !is || closed.Code != ws.StatusGoingAway {
				return err
			}
			if b.reconnects.Add(1); sent {
				b.crossed.Add(1)
			}
			c = nil
		}
	}
}

// readReplies reports each reply on a Nakama socket, and finally the reason why the socket ended.
func readReplies(c net.Conn, replies chan<- error) {
	defer c.Close()
	for {
		text, err := wsutil.ReadServerText(c)
		switch {
		case err != nil:
			replies <- err
			return
		case strings.Contains(string(text), `"error"`):
			replies <- errors.New(string(text))
		case strings.Contains(string(text), `"rpc"`):
			replies <- nil
		}
	}
}

func (b *buyers) overSDK(token string) func(string) error {
	c, err := program.Dial(b.t.Context(), b.proxy.http, client.Options{Credential: client.LoginToken(token),
		Dial: func(ctx context.Context, addr string) (net.Conn, error) {
			c, err := program.DialWebSocket(ctx, "ws://"+addr+"/")
			return &framesOverWebSocket{Conn: c}, err
		}})
	program.Must(b.t, err)
	b.t.Cleanup(func() { b.stopped.Store(true); b.running.Wait(); c.Close() })
	return func(function string) error {
		_, err := c.CallFunction(context.Background(), function, "")
		return err
	}
}

// framesOverWebSocket carries the binary protocol through an HTTP proxy.
type framesOverWebSocket struct {
	net.Conn
	unread []byte
}

func (c *framesOverWebSocket) Read(b []byte) (n int, err error) {
	if len(c.unread) == 0 {
		c.unread, err = wsutil.ReadServerBinary(c.Conn)
	}
	n = copy(b, c.unread)
	c.unread = c.unread[n:]
	return n, err
}

func (c *framesOverWebSocket) Write(b []byte) (int, error) {
	return len(b), wsutil.WriteClientBinary(c.Conn, b)
}

// addDeafSocket adds a player who buys once and asks for large replies, but never reads, like a phone that fell asleep.
func (b *buyers) addDeafSocket() {
	p := &buyer{protocol: "socket that never reads", function: "buy", token: b.login()}
	c, err := b.dialSocket(p.token)
	program.Must(b.t, err, wsutil.WriteClientText(c, socketCall("buy")))
	b.t.Cleanup(func() { c.Close() })
	for range 100 {
		program.Must(b.t, wsutil.WriteClientText(c, socketCall("catalog")))
	}
	p.calls.Add(1)
	b.deaf = append(b.deaf, p)
}

// awaitPurchases waits until every player has completed another call.
func (b *buyers) awaitPurchases() {
	var before []int64
	for _, p := range b.all {
		before = append(before, p.calls.Load())
	}
	for i, p := range b.all {
		program.Eventually(b.t, "players are served", func() bool { return b.t.Failed() || p.calls.Load() > before[i] })
	}
}

// stopAndCount checks that each player has paid for exactly the swords that were confirmed, and owns them.
func (b *buyers) stopAndCount() {
	b.stopped.Store(true)
	b.running.Wait()
	calls, swords := map[string]int64{}, map[string]int64{}
	for _, p := range append(b.all, b.deaf...) {
		n := p.calls.Load()
		if calls[p.protocol] += n; p.function != "buy" {
			continue
		}
		swords[p.protocol] += n
		got, err := b.post("/v2/rpc/goods?unwrap", p.token, "{}")
		if want := fmt.Sprint(10*n, " ", n); err != nil || got != want {
			b.t.Errorf("%s: coins spent and swords are %q, %v; want %q", p.protocol, got, err, want)
		}
	}
	if b.reconnects.Load() == 0 {
		b.t.Error("no socket was sent away")
	}
	b.t.Logf("calls: %v", calls)
	b.t.Logf("swords bought: %v", swords)
	b.t.Logf("Nakama sockets reconnected %d times; %d messages crossed a close frame and were sent again",
		b.reconnects.Load(), b.crossed.Load())
}
