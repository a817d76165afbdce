package admin

import (
	"context"
	"log/slog"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/audit"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin/access"
	"github.com/thronggrid/throng/netio/admin/auditlog"
	"github.com/thronggrid/throng/netio/admin/route"
	"github.com/thronggrid/throng/netio/internal/proxy"
)

// Guard identifies the senders of requests and records their actions in the audit log. The admin
// port uses it for every request, and the client port for named keys. It is safe for concurrent
// use.
type Guard struct {
	env      func() route.Env
	proxies  func() []netip.Prefix
	url      string
	access   *access.Service
	recorder *auditlog.Recorder
	log      *slog.Logger
}

// GuardOptions configures NewGuard. Env and Logger are required.
type GuardOptions struct {
	// Env returns the node's services. It is called for each request.
	Env    func() route.Env
	Access access.Options
	// Proxies returns the proxies whose X-Forwarded-For headers the admin port trusts.
	Proxies func() []netip.Prefix
	// BacklogFile holds the audit entries that could not be stored yet.
	BacklogFile string
	Logger      *slog.Logger
}

// NewGuard returns a Guard. The caller must call Run.
func NewGuard(o GuardOptions) *Guard {
	return &Guard{env: o.Env, proxies: o.Proxies, url: o.Access.URL, access: access.New(o.Access),
		recorder: auditlog.NewRecorder(o.Env, o.BacklogFile, o.Logger), log: o.Logger}
}

// Run stores delayed audit entries until ctx ends.
func (g *Guard) Run(ctx context.Context) { g.recorder.Run(ctx) }

// HasDelayed reports whether an audit entry that matches has yet to be stored.
func (g *Guard) HasDelayed(matches func(*audit.Entry) bool) bool {
	return g.recorder.Waits(matches)
}

// RecordSystem adds an audit entry for something that the cluster did by itself.
func (g *Guard) RecordSystem(action, target, details string) {
	e := route.NewEntry()
	e.Actor, e.Action, e.Target, e.Result = "system", action, target, audit.OK
	e.Details = details
	g.recorder.End(audit.Changes, e)
}

func (g *Guard) newCall(ctx context.Context, r *http.Request, action string) *route.Call {
	c := &route.Call{Context: ctx, Env: g.env(), Action: action, Request: r, Recorder: g.recorder}
	c.Services = append(slices.Clip(c.Services), g.access)
	return c
}

// WithKey serves a request to the client port that carries a named key. If the key is valid, it
// calls serve, which must pass its operation to allow before running it. The action names the
// request in the audit log if the key is refused.
func (g *Guard) WithKey(
	ctx context.Context, r *http.Request, key, action string,
	serve func(allow func(*grid.Op, grid.Request) error) error,
) error {
	c := g.newCall(ctx, r, action)
	c.Backend = true
	err := access.IdentifyKey(c, key)
	if err == nil {
		err = serve(c.AllowRequest)
	}
	c.Finish(err)
	return err
}

// clientAddr returns the address of a request's sender, which may be behind a trusted proxy.
func (g *Guard) clientAddr(r *http.Request) string {
	peer, err := netip.ParseAddrPort(r.RemoteAddr)
	if err != nil || g.proxies == nil {
		return r.RemoteAddr
	}
	trusted := proxy.Networks(g.proxies())
	if !trusted.Has(peer.Addr()) {
		return r.RemoteAddr
	}
	client := trusted.Client(peer.Addr(), proxy.ForwardingOf(r.Header), g.log)
	if client.IsValid() {
		return netip.AddrPortFrom(client, 0).String()
	}
	return r.RemoteAddr
}

// checkHost refuses a host name that the operator has not configured. Otherwise a web page could
// point its own name at this port (DNS rebinding), and the browser would treat it as our origin.
func (g *Guard) checkHost(r *http.Request) error {
	host := strings.ToLower((&url.URL{Host: r.Host}).Hostname())
	if _, err := netip.ParseAddr(host); err == nil || host == "localhost" {
		return nil
	}
	if own, err := url.Parse(g.url); err == nil && g.url != "" && own.Hostname() == host {
		return nil
	}
	return fault.New(fault.PermissionDenied, "the console is not served under the host name "+
		"%.100q: set console_url, or use an IP address or localhost", host)
}

// checkOrigin refuses a request that a browser sent on behalf of another origin. If linkable is
// set, the user may follow a link from another site to this URL.
func (g *Guard) checkOrigin(r *http.Request, linkable bool) error {
	origin, site := r.Header.Get("Origin"), r.Header.Get("Sec-Fetch-Site")
	if linkable && r.Header.Get("Sec-Fetch-Dest") == "document" {
		return nil
	}
	if slices.Contains([]string{"", g.url, "http://" + r.Host, "https://" + r.Host}, origin) &&
		slices.Contains([]string{"", "same-origin", "none"}, site) {
		return nil
	}
	return fault.New(fault.PermissionDenied, "requests from other origins are refused: if the "+
		"console is behind a proxy, set console_url to the proxy's URL")
}
