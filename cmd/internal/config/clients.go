package config

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"
	"unicode"

	"golang.org/x/net/http/httpguts"

	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/websocket"
)

// Clients configures the client port.
type Clients struct {
	Addr             string
	GRPCAddr         string        // empty disables the extra port
	SessionGrace     time.Duration // the default outlasts a phone's change of network
	SingleSession    bool
	SingleSocket     bool
	SingleMatch      bool
	SingleParty      bool
	PingAfter        time.Duration
	ResponseHeaders  []string // Name=value
	WebsocketOrigins []string
	TLSCertFile      string // empty disables TLS
	TLSKeyFile       string
	APIKey           string // empty selects the default key
	HTTPKeys         []string
	ExtraAPIKeys     []string
}

// SessionGraceMin and SessionGraceMax bound session_grace.
const (
	SessionGraceMin = time.Second
	SessionGraceMax = 24 * time.Hour
)

func (c *Clients) keys() []Key {
	return []Key{{
		Name:  "client_addr",
		Doc:   "`host:port` to serve clients on; an empty host means all interfaces",
		value: &text{at: &c.Addr, def: "127.0.0.1:7400", plain: plainAddr, check: checkAddr},
	}, {
		Name: "grpc_addr",
		Doc: "additional `host:port` for games that expect gRPC on its own port, such as " +
			"Nakama's 7349; client_addr serves gRPC too (default none)",
		value: &text{at: &c.GRPCAddr, plain: plainAddr, check: optional(checkAddr)},
	}, {
		Name:  "session_grace",
		Doc:   "`time` during which a disconnected session can be resumed",
		value: span(&c.SessionGrace, time.Minute, SessionGraceMin, SessionGraceMax, ""),
	}, {
		Name: "single_session",
		Doc: "whether a login closes the player's other connections and revokes earlier " +
			"tokens; must be the same on all nodes",
		value: &yesNo{at: &c.SingleSession},
	}, {
		Name: "single_socket",
		Doc: "whether a new connection closes the player's others, whose tokens stay valid; " +
			"must be the same on all nodes",
		value: &yesNo{at: &c.SingleSocket},
	}, {
		Name:  "single_match",
		Doc:   "whether a session that joins a match leaves its previous one",
		value: &yesNo{at: &c.SingleMatch},
	}, {
		Name:  "single_party",
		Doc:   "whether a session that joins a party leaves its previous one",
		value: &yesNo{at: &c.SingleParty},
	}, {
		Name: "ping_after",
		Doc: "`time` of silence after which a client is pinged; it is disconnected after twice " +
			"as long. Nakama's realtime socket gets half of both times",
		value: span(&c.PingAfter, 30*time.Second, 2*time.Second, time.Hour, ""),
	}, {
		Name: "response_headers",
		Doc: "`headers` to add to the responses of Nakama's REST API, each as Name=value; a " +
			"value with a comma needs a YAML or JSON list. They replace only Cache-Control",
		value: &list{at: &c.ResponseHeaders, check: checkHeader, commas: true},
	}, {
		Name: "websocket_origins",
		Doc: "`origins` of web pages that may connect, such as " +
			"https://game.example (default all)",
		value: &list{at: &c.WebsocketOrigins, plain: plainOrigin, check: checkOrigin},
	}, {
		Name: "tls_cert_file",
		Doc: "PEM `file` with the client port's certificate chain; if set, clients must use TLS; " +
			"reloaded when it changes",
		value: file(&c.TLSCertFile),
	}, {
		Name:   "tls_key_file",
		Doc:    "`file` with the private key for tls_cert_file",
		Secret: true,
		value:  file(&c.TLSKeyFile),
	}, {
		Name: "api_key",
		Doc: "`key` built into games that use Nakama's SDKs (Nakama's server key; not a secret). " +
			"If unset, Nakama's API on the client port accepts defaultkey when that port is " +
			"bound to a loopback address, and is disabled otherwise",
		Reloadable: true,
		value:      &text{at: &c.APIKey, check: checkAPIKey},
	}, {
		Name: "http_key",
		Doc: "`keys` that call RPCs over HTTP without a player, as Nakama's " +
			"runtime.http_key does, and allow nothing else; never shown (default none)",
		Reloadable: true,
		value:      &list{at: &c.HTTPKeys, check: checkHTTPKey, secret: true, opaque: true},
	}, {
		Name: "extra_api_keys",
		Doc: "`keys` that are accepted in addition to api_key, for older or newer builds of the " +
			"game (default none)",
		Reloadable: true,
		value:      &list{at: &c.ExtraAPIKeys, check: checkAPIKey},
	}}
}

// Only returns what each player may have only one of.
func (c *Clients) Only() (o session.Only) {
	return o.With(session.OnlySession, c.SingleSocket).With(session.OnlyMatch, c.SingleMatch).
		With(session.OnlyParty, c.SingleParty)
}

// Headers returns response_headers, or nil if there are none.
func (c *Clients) Headers() (h http.Header) {
	for _, item := range c.ResponseHeaders {
		if h == nil {
			h = http.Header{}
		}
		name, value, _ := strings.Cut(item, "=")
		h.Set(name, value)
	}
	return h
}

func checkHeader(item string) error {
	name, value, found := strings.Cut(item, "=")
	if !found || !httpguts.ValidHeaderFieldName(name) || !httpguts.ValidHeaderFieldValue(value) {
		return errors.New("want Name=value, such as X-Frame-Options=DENY")
	}
	switch http.CanonicalHeaderKey(name) {
	case "Connection", "Content-Encoding", "Content-Length", "Transfer-Encoding":
		return fmt.Errorf("%s describes each response, so the server sets it", name)
	}
	return nil
}

const apiKeyBytesMax = 1024

func checkAPIKey(key string) error {
	if strings.Contains(key, ":") {
		return errors.New("want no colon, because HTTP basic authentication ends the key there")
	}
	return checkHTTPKey(key)
}

func checkHTTPKey(key string) error {
	if len(key) > apiKeyBytesMax || strings.ContainsFunc(key, unicode.IsControl) ||
		key != strings.TrimSpace(key) {
		return fmt.Errorf("want up to %d bytes, without control characters or surrounding spaces",
			apiKeyBytesMax)
	}
	return nil
}

// check reports a mistake if only one of tls_cert_file and tls_key_file is set.
func (c *Clients) check(all *Config) Mistakes {
	if (c.TLSCertFile == "") == (c.TLSKeyFile == "") {
		return nil
	}
	return Mistakes{all.mistake("tls_cert_file", " and tls_key_file must be set together")}
}

// plainOrigin normalizes a web origin to the form that browsers send: lower case, without a
// trailing slash or default port.
func plainOrigin(origin string) string {
	origin = strings.TrimSuffix(strings.ToLower(origin), "/")
	for scheme, port := range map[string]string{"https://": ":443", "http://": ":80"} {
		if strings.HasPrefix(origin, scheme) {
			origin = strings.TrimSuffix(origin, port)
		}
	}
	return origin
}

func checkOrigin(origin string) error {
	switch {
	case origin == "*":
		return errors.New("list each origin, or leave the list empty to allow all")
	case strings.Contains(origin, "*"):
		return errors.New("list each origin: wildcards are not supported")
	case origin == "null":
		return errors.New("want an origin: null is what browsers send for pages that have none")
	case strings.ContainsFunc(origin, func(r rune) bool { return r > '~' }):
		return errors.New("want the origin in ASCII, as browsers send it (xn--…)")
	}
	_, err := websocket.NewPolicy([]string{origin})
	return err
}
