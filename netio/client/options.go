package client

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/netio/wire"
)

// RetryFor is the longest that a call is retried, unless its context or Options.Patience ends it
// sooner. It is half the time for which servers remember request ids.
const RetryFor = 5 * time.Minute

// Credential authenticates a client. Create one with Custom, Device, Email, JWT, ServerKey or one
// of the token functions.
type Credential struct {
	provider string
	secret   string
	apiKey   string // used only by Email, which logs in over HTTP
}

func shown(provider, secret string) Credential {
	return Credential{provider: provider, secret: secret}
}

// trim removes the line end and byte-order mark of a key or token that was read from a file.
func trim(secret string) string { return strings.Trim(secret, " \t\r\n\ufeff") }

// Device authenticates a player by a device id of 10 to 128 bytes of UTF-8. Anyone who knows the id
// can log in as the player.
func Device(id string) Credential { return shown(wire.ProviderDevice, id) }

// SessionToken authenticates a player by a session token from Client.Tokens. The token is reusable
// until it expires.
func SessionToken(token string) Credential { return shown(wire.ProviderToken, trim(token)) }

// RefreshToken authenticates a player by a refresh token from Client.Tokens. The token opens only
// one session. The client then switches to its replacement and passes that to Options.Renewed.
func RefreshToken(token string) Credential { return shown(wire.ProviderRefresh, trim(token)) }

// LoginToken authenticates a player by a session token from Nakama's HTTP API. The token is valid
// until it expires or the player logs out.
func LoginToken(token string) Credential { return shown(wire.ProviderLogin, trim(token)) }

// JWT authenticates a player by a token signed by your backend.
func JWT(token string) Credential { return shown(wire.ProviderJWT, trim(token)) }

// Custom authenticates a player by a game-defined id of 6 to 128 bytes of UTF-8. Anyone who knows
// the id can log in as the player.
func Custom(id string) Credential { return shown(wire.ProviderCustom, id) }

// ServerKey authenticates a backend, which may act for any user.
func ServerKey(key string) Credential { return shown(wire.ProviderServer, trim(key)) }

// Options configures Dial. Only Credential or NewCredential is required.
type Options struct {
	Credential Credential
	// NewCredential is called when the client has no credential that the server accepts, for
	// example after a token expires. It must return a credential for the same user.
	//
	// If it fails, it is called again after a delay. However, a *fault.Error that is not Retryable
	// stops the client until SetCredential is called. The callback's context ends with Dial's
	// context or when the client closes.
	NewCredential func(context.Context) (Credential, error)
	Agent         string        // names the program, at most 128 bytes; default "throng-go"
	Nonce         []byte        // the namespace of the request ids; default: 16 random bytes
	HelloIn       time.Duration // timeout for connecting, and again for logging in; default 5 s
	// PingEvery is the idle time before a ping, and the ping timeout; default 10 s. In a match,
	// both are a fifth of it, but are not shortened below 2 s.
	PingEvery  time.Duration
	BackoffMin time.Duration // initial reconnect delay; default 20 ms
	BackoffMax time.Duration // maximum reconnect delay; default 2 s
	// Patience is how long a call is retried while no node accepts it. The call then fails with
	// fault.Unavailable if no node is reachable or the shard has no leader, or with
	// fault.ResourceExhausted if disk or memory is full. The default is 15 s and the maximum is
	// RetryFor.
	Patience time.Duration
	// Renewed receives the tokens that replace a used refresh token. Store them, because the old
	// token becomes invalid when Renewed returns. Calls are serialised and must not use the client.
	Renewed func(wire.Tokens)
	// Resume holds the result of Client.State or Client.Suspend from an earlier run of the program.
	// If the session is resumed, Stats().Resumed is 1 after Dial. The session is still on its
	// streams, but the client has no Stream values for them: join them again, and leave any you no
	// longer need. If the session has ended, or the data is corrupt or from another SDK version,
	// Dial opens a new session.
	Resume []byte
	// Disconnected is called when the connection is lost. If the client later gives up
	// reconnecting, Disconnected is called again with an error that is not Retryable. Reconnected
	// is called after reconnecting, and reports whether the session was resumed. Callbacks run one
	// at a time, in order, and may use the client.
	Disconnected func(c *Client, why error)
	Reconnected  func(c *Client, resumed bool)
	// Notified receives the notifications that arrive while the client is connected. It runs in the
	// same callback queue as Disconnected and Reconnected. Use Client.Notifications to list stored
	// notifications.
	Notified func(c *Client, n []notification.Notification)
	// GameVersion is the version of the game's build, such as "1.4.2". An operator can refuse older
	// builds.
	GameVersion string
	// First is one of the addresses, to which the first connection goes unless that fails. It suits
	// a backend that runs beside a node, or a load test. Leave it empty in a game, so that the
	// players spread over the nodes.
	First string
	// Dial opens a connection to addr, for example through a proxy. The default is plain TCP. It
	// may be called concurrently. With a Dial of its own, the client does not move to the node of
	// its match.
	Dial func(ctx context.Context, addr string) (net.Conn, error)
	// TLS enables TLS if set. new(tls.Config) is enough for a certificate that the system trusts.
	TLS *tls.Config

	reconnecting bool // this is an automatic reconnect
	canMove      bool // the client follows offers to move
	moves        bool // this hello accepts one
}

// Validate returns an error if the options are invalid.
func (o *Options) Validate() error {
	if o.Credential == (Credential{}) && o.NewCredential == nil {
		return fault.New(fault.InvalidArgument,
			"no credential: set Options.Credential, for example to Custom(id)")
	}
	if min(o.HelloIn, o.PingEvery, o.BackoffMin, o.BackoffMax, o.Patience) < 0 {
		return fault.New(fault.InvalidArgument,
			"a duration in the options is negative: leave it 0 for the default")
	}
	if o.Patience > RetryFor {
		return fault.New(fault.InvalidArgument,
			"a patience of %v exceeds the maximum of %v", o.Patience, RetryFor)
	}
	h := o.hello(nil)
	return h.Check()
}

func (o *Options) hello(resume *wire.ResumeToken) wire.Hello {
	return wire.Hello{
		VersionMin: wire.Version,
		VersionMax: wire.Version,
		Provider:   o.Credential.provider,
		Credential: o.Credential.secret,
		Nonce:      o.Nonce,
		Agent:      o.Agent,
		Resume:     resume,

		GameVersion:  o.GameVersion,
		AnswersPings: true,
		ComesBack:    o.reconnecting,
		CanMove:      o.canMove,
		Moves:        o.moves,
	}
}

func (o *Options) defaults() {
	o.Agent = cmp.Or(o.Agent, "throng-go")
	if o.Dial == nil {
		o.Dial = dialTCP
	}
	if o.TLS != nil {
		o.Dial = overTLS(o.Dial, o.TLS)
	}
	o.HelloIn = cmp.Or(o.HelloIn, 5*time.Second)
	o.PingEvery = cmp.Or(o.PingEvery, 10*time.Second)
	o.BackoffMin = cmp.Or(o.BackoffMin, 20*time.Millisecond)
	o.BackoffMax = cmp.Or(o.BackoffMax, 2*time.Second)
	o.Patience = cmp.Or(o.Patience, 15*time.Second)
}

func dialTCP(ctx context.Context, addr string) (net.Conn, error) {
	var d net.Dialer
	return d.DialContext(ctx, "tcp", addr)
}

// overTLS wraps dial with a TLS handshake. config.ServerName defaults to the address's host.
func overTLS(
	dial func(context.Context, string) (net.Conn, error), config *tls.Config,
) func(context.Context, string) (net.Conn, error) {
	return func(ctx context.Context, addr string) (net.Conn, error) {
		c, err := dial(ctx, addr)
		if err != nil {
			return nil, err
		}
		own := config.Clone()
		if own.ServerName == "" {
			own.ServerName, _, _ = net.SplitHostPort(addr)
		}
		secured := tls.Client(c, own)
		if err := secured.HandshakeContext(ctx); err != nil {
			c.Close()
			if errors.As(err, new(tls.RecordHeaderError)) {
				return nil, fmt.Errorf(
					"TLS handshake with %s: the server does not use TLS; connect without it", addr)
			}
			return nil, fmt.Errorf("TLS handshake with %s: %w", addr, err)
		}
		return secured, nil
	}
}
