package netio

import (
	"bytes"
	"context"
	"crypto/tls"
	"io"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
	grpcgo "google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/emptypb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/thronggrid/throng/netio/grpc"
	"github.com/thronggrid/throng/netio/internal/conns"
	"github.com/thronggrid/throng/netio/internal/httpserver"
)

// serveGRPC is like serveHTTP, and adds a gRPC port and gRPC methods. Slow waits for s.release.
func serveGRPC(t *testing.T, secured bool, change func(*Options)) *httpServer {
	released, release := context.WithCancel(t.Context())
	large := func(*grpc.Call) ([]byte, error) { return proto.Marshal(wrapperspb.Bytes(make([]byte, largeBytes))) }
	service := grpc.New(grpc.Options{Service: "nakama.api.Nakama", Logger: slog.Default(), MessageBytesMax: 1 << 20,
		Methods: map[string]grpc.Method{"Echo": (*grpc.Call).Message, "GetLarge": large, "WriteLarge": large,
			"Function": func(c *grpc.Call) ([]byte, error) {
				return nil, httpserver.Reroute(c.Request, "/nakama.api.Nakama/Slow")
			},
			"Slow": func(*grpc.Call) ([]byte, error) {
				<-released.Done()
				return nil, nil
			}}})
	s := serveHTTP(t, secured, func(o *Options) {
		mux := http.NewServeMux()
		mux.Handle("/", o.HTTP)
		mux.Handle("/nakama.api.Nakama/", service)
		if o.HTTP, o.GRPCAddr = mux, "127.0.0.1:0"; change != nil {
			change(o)
		}
	})
	s.release = release
	return s
}

func (s *httpServer) dialGRPC(addr net.Addr) *grpcgo.ClientConn {
	security := insecure.NewCredentials()
	if s.client != nil {
		security = credentials.NewTLS(s.client)
	}
	c, err := grpcgo.NewClient(addr.String(), grpcgo.WithTransportCredentials(security))
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { c.Close() })
	return c
}

// expectCode calls a method on behalf of the client 192.0.2.host.
func (s *httpServer) expectCode(c *grpcgo.ClientConn, host, method string, want codes.Code) {
	s.t.Helper()
	ctx := metadata.AppendToOutgoingContext(s.t.Context(), "x-forwarded-for", "192.0.2."+host)
	err := c.Invoke(ctx, "/nakama.api.Nakama/"+method, new(emptypb.Empty), new(emptypb.Empty),
		grpcgo.MaxCallRecvMsgSize(2*largeBytes))
	if status.Code(err) != want {
		s.t.Errorf("%s: got %v, want %v", method, err, want)
	}
}

// rawHTTP2 is a client that sends single frames.
type rawHTTP2 struct {
	*http2.Framer
	net.Conn
	streams uint32
}

// dialHTTP2 opens a connection. The prefix is a PROXY header or empty.
func (s *httpServer) dialHTTP2(prefix string) *rawHTTP2 {
	const emptySettings = "\x00\x00\x00\x04\x00\x00\x00\x00\x00"
	c := s.send(prefix + http2.ClientPreface + emptySettings)
	return &rawHTTP2{Framer: http2.NewFramer(c, c), Conn: c}
}

// open starts a gRPC call without a message, and returns its stream ID.
func (c *rawHTTP2) open(method string, complete bool) uint32 {
	var block bytes.Buffer
	for _, h := range [][2]string{{":method", "POST"}, {":scheme", "http"}, {":path", "/nakama.api.Nakama/" + method},
		{"content-type", "application/grpc"}, {"grpc-timeout", "1m"}} {
		hpack.NewEncoder(&block).WriteField(hpack.HeaderField{Name: h[0], Value: h[1], Sensitive: true})
	}
	c.streams++
	id := 2*c.streams - 1
	c.WriteHeaders(http2.HeadersFrameParam{StreamID: id, BlockFragment: block.Bytes(),
		EndHeaders: true, EndStream: complete})
	return id
}

// await skips frames until one has the type F.
func await[F http2.Frame](t *testing.T, c *rawHTTP2) F {
	t.Helper()
	for {
		frame, err := c.ReadFrame()
		f, is := frame.(F)
		if err != nil {
			t.Fatalf("waiting for a %T: %v", f, err)
		}
		if is {
			return f
		}
	}
}

func TestGRPCOnBothPorts(t *testing.T) {
	withAndWithoutTLS(t, func(t *testing.T, secured bool) {
		s := serveGRPC(t, secured, func(o *Options) { o.Loops = 2 })
		for _, addr := range []net.Addr{s.Addr(), s.GRPCAddr()} {
			c := s.dialGRPC(addr)
			for _, size := range []int{0, 1, 300_000} {
				sent, got := wrapperspb.String(strings.Repeat("abc", size)), new(wrapperspb.StringValue)
				err := c.Invoke(t.Context(), "/nakama.api.Nakama/Echo", sent, got)
				if err != nil || !proto.Equal(sent, got) {
					t.Errorf("sent %d bytes, got %d, %v", len(sent.Value), len(got.Value), err)
				}
			}
			s.expectCode(c, "1", "GetLarge", codes.OK)
			c.Close()
		}
		s.expectEmpty()
	})
}

// TestALPN checks the protocol of a client that offers both, as browsers do. REST works with either.
func TestALPN(t *testing.T) {
	s := serveGRPC(t, true, nil)
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: s.client.RootCAs}, ForceAttemptHTTP2: true}
	defer transport.CloseIdleConnections()
	for want, addr := range map[string]net.Addr{"HTTP/1.1": s.Addr(), "HTTP/2.0": s.GRPCAddr()} {
		r, err := (&http.Client{Transport: transport}).Get("https://" + addr.String() + "/v2/")
		if err != nil || r.Proto != want || r.StatusCode != 200 {
			t.Fatalf("got %+v, %v, want %s", r, err, want)
		}
		r.Body.Close()
	}
}

// TestGRPCRequestQuota checks that calls count until they end, even if they time out and the client disconnects.
func TestGRPCRequestQuota(t *testing.T) {
	const share = conns.HTTPRequestsMax / 8
	s := serveGRPC(t, false, behindProxy)
	for started := 0; started < share; {
		c := s.dialHTTP2(proxyLine("1"))
		for range conns.HTTP2StreamsMax {
			c.open("Slow", true)
			started++
		}
		s.until("the calls run", func() bool { return s.Stats().HTTPRequests == started })
		c.open("Slow", true)
		await[*http2.RSTStreamFrame](t, c)
		c.Close()
	}
	c := s.dialGRPC(s.Addr())
	s.expectCode(c, "1", "Slow", codes.Unavailable)
	s.expectCode(c, "1", "Function", codes.Unavailable)
	s.expectCode(c, "1", "Echo", codes.OK)
	s.expectCode(c, "2", "Function", codes.OK)
	s.release()
	c.Close()
	s.expectEmpty()
}

func TestGRPCInputQuota(t *testing.T) {
	s := serveGRPC(t, false, behindProxy)
	var all []*rawHTTP2
	for range conns.HTTPInputBytesMax / 4 / httpserver.StreamBytes / conns.HTTP2StreamsMax {
		c := s.dialHTTP2(proxyLine("1"))
		for range conns.HTTP2StreamsMax {
			c.open("Echo", false)
		}
		all = append(all, c)
	}
	s.until("calls are refused", func() bool { return s.metric("throng_http_requests_shed_total") > 0 })
	other := s.dialGRPC(s.Addr())
	s.expectCode(other, "2", "Echo", codes.OK)
	other.Close()
	for _, c := range all {
		c.Close()
	}
	s.expectEmpty()
}

func TestGRPCOutputQuota(t *testing.T) {
	s := serveGRPC(t, false, behindProxy)
	unread := s.dialHTTP2(proxyLine("1"))
	unread.WriteSettings(http2.Setting{ID: http2.SettingInitialWindowSize, Val: 1 << 30})
	unread.WriteWindowUpdate(0, 1<<30)
	for held := 0; held < conns.HTTPOutputBytesMax/4; held += largeBytes {
		unread.open("GetLarge", true)
		s.until("the response waits", func() bool { return s.Stats().HTTPBytes >= held+largeBytes })
	}
	c := s.dialGRPC(s.Addr())
	s.expectCode(c, "1", "GetLarge", codes.ResourceExhausted)
	s.expectCode(c, "1", "WriteLarge", codes.Aborted)
	s.expectCode(c, "1", "Echo", codes.OK)
	s.expectCode(c, "2", "GetLarge", codes.OK)
	for n := 0; n < largeBytes; { // the server resumes once the client reads
		n += len(await[*http2.DataFrame](t, unread).Data())
	}
	c.Close()
	unread.Close()
	s.expectEmpty()
}

func TestHTTP2ConnectionLimit(t *testing.T) {
	s := serveGRPC(t, false, func(o *Options) { o.ConnectionsMax = 1 })
	busy := s.dialHTTP2("")
	busy.open("Slow", true)
	s.until("the call runs", func() bool { v := s.Stats(); return v.HTTPRequests == 1 && v.HTTPIdle == 0 })
	rejected := s.dialGRPC(s.Addr())
	s.expectCode(rejected, "1", "Echo", codes.Unavailable)
	rejected.Close()
	s.release()
	s.until("the connection is idle", func() bool { v := s.Stats(); return v.HTTPIdle == 1 && v.Connections == 1 })
	s.idle().Close() // evicts the HTTP/2 connection
	s.expectEmpty()
}

func TestHTTP2Pings(t *testing.T) {
	c := serveGRPC(t, false, nil).dialHTTP2("")
	defer c.Close()
	for range 100 {
		c.WritePing(false, [8]byte{})
		await[*http2.PingFrame](t, c)
	}
}

func TestHTTP2IdleTimeout(t *testing.T) {
	t.Parallel() // net/http waits a second after GOAWAY
	s := serveGRPC(t, false, func(o *Options) { o.HTTPIdleTimeout = 20 * time.Millisecond })
	c := s.dialHTTP2("")
	await[*http2.GoAwayFrame](t, c)
	if _, err := io.ReadAll(c.Conn); err != nil {
		t.Error(err)
	}
	c.Close()
	s.expectEmpty()
}

// TestHTTP2Drain checks that a client is told to leave, and still receives the reply to its running call.
func TestHTTP2Drain(t *testing.T) {
	stop := func(s *Server) { s.conns.Leave(); s.conns.CloseIdle() }
	for _, drain := range []func(*Server){func(s *Server) { s.Isolate(true) }, stop} {
		s := serveGRPC(t, true, nil)
		c := s.dialHTTP2("")
		id := c.open("Slow", true)
		s.until("the call runs", func() bool { return s.Stats().HTTPRequests == 1 })
		drain(s.Server)
		if f := await[*http2.GoAwayFrame](t, c); f.LastStreamID != id || f.ErrCode != http2.ErrCodeNo {
			t.Errorf("got %+v", f)
		}
		s.release()
		await[*http2.DataFrame](t, c)
		c.Close()
		s.expectEmpty()
	}
}
