package nakama

import (
	"errors"
	"log/slog"
	"net/http"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account/signin"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/maintenance"
	api "github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/netio/credential"
)

// BodyBytesMax is the default for Options.BodyBytesMax.
const BodyBytesMax = 256 << 10

// Options configures New. Calls, Keys and APIKey are required.
type Options struct {
	Calls *call.Client
	// Keys sign players' tokens. The node may also use them for other tokens.
	Keys credential.Keys
	// NakamaKeys, if set, returns the current keys that verify tokens issued by Nakama.
	NakamaKeys func() credential.NakamaKeys
	// Lifetimes are the token lifetimes, by default credential.DefaultLifetimes. SDKs refresh a
	// token before each call once it has less than five minutes left.
	Lifetimes credential.Lifetimes
	// APIKey is what Nakama calls the server key. It is built into the game, so it is not secret.
	APIKey string
	// ServerKey authenticates backends that call functions or operations, like Nakama's HTTP key.
	// If it is empty, no key is accepted.
	ServerKey string
	// NamedKeys checks named API keys. If it is nil, they are not accepted.
	NamedKeys NamedKeys
	// Gateways deliver the messages that backends send to streams. If nil, the messages are
	// dropped.
	Gateways grid.Gateways
	// Social verifies the credentials of social login providers. It may be nil.
	Social signin.Providers
	// GameLogins verifies the credentials of the game's own login providers. It may be nil.
	GameLogins signin.GameProviders
	// BackendJWT verifies tokens from the game's own account service. If nil, they are not
	// accepted.
	BackendJWT *credential.BackendJWT
	// BodyBytesMax is the maximum size of a request body, both before and after decompression.
	BodyBytesMax int
	// ScriptTimeout is the time limit of scripts, for which requests leave time.
	ScriptTimeout time.Duration
	// Headers are added to each REST response. They replace only Cache-Control.
	Headers http.Header
	// SingleSession makes a login end the player's earlier sessions.
	SingleSession bool
	// Unranked lists boards whose replies have no ranks.
	Unranked api.Unranked
	// Refuse, if set, is called before each request. If it returns an error, the request fails with
	// that error. It must be safe for concurrent use.
	Refuse func() error
	// Ready, if set, makes health checks fail with status 503 while it returns false. Other
	// requests are unaffected. It runs on event loops, so it must not block.
	Ready  func() bool
	Logger *slog.Logger     // if nil, nothing is logged
	Now    func() time.Time // default: time.Now
	// Stores verifies receipts. If it is nil, no app store is configured.
	Stores purchase.Stores
	// Tasks are told of each player who logs in or sends a request.
	Tasks grid.Tasks
	// Gate refuses players during maintenance. It may be nil.
	Gate *maintenance.Gate
	// Custom, if set, returns the game's own handler for a request, or nil.
	Custom func(*http.Request) http.Handler

	// StoreNotifications, if set, serves the notifications that app stores send to /v2/console/.
	StoreNotifications http.Handler
}

func (o *Options) validate() error {
	switch {
	case o.Calls == nil:
		return errors.New("no client to call operations with")
	case o.APIKey == "":
		return errors.New("no API key: games could not log in")
	}
	return nil
}
