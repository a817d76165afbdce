package nakama

import (
	"net/url"
	"strconv"
	"strings"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/maintenance"
	"github.com/thronggrid/throng/netio/credential"
	"github.com/thronggrid/throng/netio/internal/conns"
	"github.com/thronggrid/throng/netio/nakama/envelope"
	"github.com/thronggrid/throng/netio/websocket"
	"github.com/thronggrid/throng/netio/wire"
)

const socketPath = "/ws"

// langBytesMax is the maximum length of a socket's lang parameter. Longer values are ignored.
const langBytesMax = 35

var (
	errSocketToken = fault.New(fault.Unauthenticated, "Missing or invalid token")
	errFormat      = fault.New(fault.InvalidArgument, "Invalid format parameter")
	errNoUpgrade   = fault.New(fault.InvalidArgument,
		"This is a WebSocket. Does a proxy drop the headers Upgrade and Connection?")
)

// formats maps the values of a socket's format parameter to encodings.
var formats = map[string]envelope.Format{
	"": envelope.JSON, "json": envelope.JSON, "protobuf": envelope.Protobuf}

// Logins returns the verifier for the tokens that this server issues.
func (s *Server) Logins() *credential.Logins { return s.logins }

// Detect returns a translator and a hello if a WebSocket upgrade is for Nakama's realtime socket,
// and nil otherwise. Nakama's SDKs send a token with the upgrade and do not offer Throng's
// subprotocol.
func (s *Server) Detect(r *websocket.Request) (conns.Translator, *wire.Hello, error) {
	u, err := url.ParseRequestURI(r.Target)
	if err != nil || u.Path != socketPath || r.Offers {
		return nil, nil, nil
	}
	query := u.Query()
	if len(query) == 0 && r.Authorization == "" {
		return nil, nil, nil
	}
	if err := s.options.Refuse(); err != nil {
		return nil, nil, err
	}
	format, is := formats[query.Get("format")]
	if !is {
		return nil, nil, errFormat
	}
	token := query.Get("token")
	if bearer, is := strings.CutPrefix(r.Authorization, "Bearer "); is {
		token = bearer
	}
	// SDKs expect status 401 for a bad token, so verify the token before the upgrade. Opening the
	// session verifies it again, which costs a few microseconds per connection.
	login, err := s.logins.Session(token)
	if err != nil {
		return nil, nil, errSocketToken
	}
	err = s.options.Gate.Rules().Check(login.User, login.Vars[maintenance.VersionVariable])
	if err != nil {
		return nil, nil, err
	}
	socket := new(s.socket)
	socket.Format, socket.User, socket.Username = format, login.User, login.Username
	if lang := query.Get("lang"); lang != "en" && len(lang) <= langBytesMax {
		socket.Language = strings.Clone(lang) // a substring would keep the whole request in memory
	}
	socket.Shown, _ = strconv.ParseBool(query.Get("status"))
	return socket, &wire.Hello{VersionMin: wire.Version, VersionMax: wire.Version,
		Provider: wire.ProviderLogin, Credential: token, Agent: "nakama", AnswersPings: true}, nil
}
