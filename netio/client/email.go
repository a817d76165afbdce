package client

import (
	"context"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
)

// Email authenticates a player by e-mail address and password. Like Nakama's SDKs, the client logs
// in over HTTP on the same port, using the server's api_key. The first login creates the account.
// Reconnects use tokens, and send the password again only after those expire.
func Email(address, password, apiKey string) Credential {
	body, _ := json.Marshal(map[string]string{"email": address, "password": password})
	return Credential{account.Email, string(body), apiKey}
}

// loginURL is the e-mail login endpoint. The host is ignored because Options.Dial makes the
// connection.
const loginURL = "http://throng/v2/account/authenticate/email"

// loginBytesMax limits the size of the HTTP login response.
const loginBytesMax = 16 << 10

// logIn exchanges an e-mail address and password for a login token.
func logIn(ctx context.Context, addr string, o *Options) (token Credential, err error) {
	ctx, cancel := context.WithTimeout(ctx, o.HelloIn)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, http.MethodPost,
		loginURL+"?game_version="+url.QueryEscape(o.GameVersion),
		strings.NewReader(o.Credential.secret))
	if err != nil {
		return token, err
	}
	r.SetBasicAuth(o.Credential.apiKey, "")
	over := http.Transport{DisableKeepAlives: true,
		DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
			return o.Dial(ctx, addr)
		}}
	answer, err := over.RoundTrip(r)
	if err != nil {
		return token, retryable(fault.New(fault.Unavailable, "log in over HTTP: %v", err))
	}
	defer answer.Body.Close()
	var said struct {
		Token           string
		Code            fault.Code
		Message, Reason string
	}
	err = json.NewDecoder(io.LimitReader(answer.Body, loginBytesMax)).Decode(&said)
	switch {
	case err == nil && said.Token != "":
		return LoginToken(said.Token), nil
	case err != nil || said.Code == fault.OK:
		return token, refusal{fault.New(fault.Internal,
			"the server does not let players log in over HTTP: %s"+wrongPortHint, answer.Status)}
	}
	refused := fault.New(said.Code, "%s", said.Message)
	refused.Reason = said.Reason
	if wait, err := strconv.Atoi(answer.Header.Get("Retry-After")); err == nil {
		refused.Retry = time.Duration(wait) * time.Second
	}
	if Retryable(refused) {
		return token, refused
	}
	return token, refusal{refused}
}
