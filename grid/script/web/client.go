// Package web makes HTTP requests for scripts, restricted to an allowlist of hosts.
//
//	W1  Every request, including each redirect, goes to an allowed host.
//	W2  Every connection goes to a public address, checked after DNS resolution, unless the
//	    address itself is on the allowlist or private addresses are enabled.
//	W3  A response is limited by HeaderBytesMax, BodyBytesMax and the context's deadline.
//	W4  Each host has its own budget of concurrent requests.
//
// A Client is safe for concurrent use, and keeps a few idle connections for each host.
package web

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/fault"
)

const (
	// BodyBytesMax is the maximum size of a decompressed response body.
	BodyBytesMax = 16 << 20
	// HeaderBytesMax is the maximum size of a response's headers.
	HeaderBytesMax = 256 << 10
	// RequestsMax is how many requests to one host and port may be in progress on a node.
	RequestsMax = 2048
	// budgetsMax is how many host:port pairs get their own concurrency limit. After that, new ports
	// of a host share one limit.
	budgetsMax = 256

	connectTimeout = 10 * time.Second
	idleTimeout    = 30 * time.Second // how long an idle connection is kept
	idleMax        = 64               // how many idle connections are kept
)

// Options configures New.
type Options struct {
	Hosts   []string // the allowed host names and IP addresses, without ports
	Private bool     // lets allowed names resolve to private addresses
	// Transport, if set, answers all requests instead of the network. Script tests use it.
	Transport http.RoundTripper
}

// Client is an HTTP client that enforces the allowlist.
type Client struct {
	hosts   map[string]bool
	private bool
	// The strict client verifies TLS certificates, and the lax client does not.
	strict, lax http.Client

	all     *budget.Set
	budgets sync.Map // host and port → *budget.Budget; written under mu

	mu    sync.Mutex
	count int // of budgets
}

// New returns a Client. The client registers each host's concurrency limit in the given set.
func New(o Options, budgets *budget.Set) *Client {
	c := &Client{hosts: make(map[string]bool), private: o.Private, all: budgets}
	for _, host := range o.Hosts {
		c.hosts[plain(host)] = true
	}
	c.strict.Transport = listed{c, c.transport(false)}
	c.lax.Transport = listed{c, c.transport(true)}
	if o.Transport != nil {
		c.strict.Transport, c.lax.Transport = o.Transport, o.Transport
	}
	return c
}

func (c *Client) transport(insecure bool) *http.Transport {
	dialer := net.Dialer{Timeout: connectTimeout, Control: c.control}
	return &http.Transport{ // use no proxy, which would bypass the destination address check
		DialContext: dialer.DialContext, TLSClientConfig: &tls.Config{InsecureSkipVerify: insecure},
		TLSHandshakeTimeout: connectTimeout, ForceAttemptHTTP2: true,
		MaxResponseHeaderBytes: HeaderBytesMax,
		MaxIdleConns:           idleMax, MaxIdleConnsPerHost: idleMax, IdleConnTimeout: idleTimeout,
	}
}

// plain normalizes a host name or IP address for comparison.
func plain(host string) string {
	if ip, err := netip.ParseAddr(strings.Trim(host, "[]")); err == nil {
		return ip.Unmap().String()
	}
	return strings.TrimSuffix(strings.ToLower(host), ".")
}

// listed is a transport that rejects requests and redirects to hosts outside the allowlist.
type listed struct {
	*Client
	to http.RoundTripper
}

// RoundTrip implements http.RoundTripper.
func (t listed) RoundTrip(r *http.Request) (*http.Response, error) {
	if host := r.URL.Hostname(); !t.hosts[plain(host)] {
		if r.Body != nil {
			r.Body.Close()
		}
		return nil, fmt.Errorf("the host %s is not allowed: script_http_hosts does not list it",
			host)
	}
	return t.to.RoundTrip(r)
}

// control runs before each resolved IP address is dialled. It rejects non-public addresses unless
// the options allow them.
func (c *Client) control(_, address string, _ syscall.RawConn) error {
	to, err := netip.ParseAddrPort(address)
	if err != nil {
		return err
	}
	ip := to.Addr().Unmap()
	if c.private || isPublic(ip) || c.hosts[ip.String()] {
		return nil
	}
	return fmt.Errorf("%s is not a public address: list it in script_http_hosts, or set "+
		"script_http_private", ip)
}

// Response is an HTTP response with its whole body.
type Response struct {
	Code   int
	Header http.Header
	Body   []byte
}

// budgetOf returns the budget of the host and port in u. The host must be on the allowlist.
func (c *Client) budgetOf(u *url.URL) *budget.Budget {
	host := plain(u.Hostname())
	name := host
	if u.Port() != "" {
		name = net.JoinHostPort(host, u.Port())
	}
	if known, found := c.budgets.Load(name); found {
		return known.(*budget.Budget)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.count >= budgetsMax {
		name = host
	}
	b := c.all.Get(budget.Options{Name: "host " + name, Running: RequestsMax,
		Wait: time.Second, Stall: 500 * time.Millisecond})
	_, known := c.budgets.LoadOrStore(name, b)
	if !known {
		c.count++
	}
	return b
}

// Do sends a request and follows redirects. The insecure flag disables TLS certificate
// verification.
func (c *Client) Do(ctx context.Context, r *http.Request, insecure bool) (*Response, error) {
	if c.hosts[plain(r.URL.Hostname())] { // the transport rejects other hosts
		place, err := c.budgetOf(r.URL).Enter(ctx)
		if err != nil {
			return nil, err
		}
		defer func() { place.Leave(ctx.Err() == context.DeadlineExceeded) }()
		budget.MarkChanged(ctx)
		// The other service may charge the player, who must then get the goods.
		if r.Method != http.MethodGet && r.Method != http.MethodHead {
			if err := budget.BeginWrite(ctx); err != nil {
				return nil, err
			}
		}
	}
	client := &c.strict
	if insecure {
		client = &c.lax
	}
	got, err := client.Do(r.WithContext(ctx))
	if err != nil {
		return nil, err
	}
	defer got.Body.Close()
	body, err := io.ReadAll(io.LimitReader(got.Body, BodyBytesMax+1))
	if err != nil {
		return nil, fmt.Errorf("the body: %w", err)
	}
	if len(body) > BodyBytesMax {
		return nil, fault.OverLimit("the body has more than %d bytes", BodyBytesMax)
	}
	return &Response{got.StatusCode, got.Header, body}, nil
}
