package player

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

const (
	// APIKey is the default key of Nakama's SDKs, which Throng accepts from local clients.
	APIKey = "defaultkey"
	atOnce = 16
)

type session struct {
	token   string
	user    grid.ID
	expires time.Time
}

func login(ctx context.Context, c *http.Client, at, key, id string) (s session, err error) {
	answer, err := post(ctx, c, at+"/v2/account/authenticate/custom",
		"Basic "+base64.StdEncoding.EncodeToString([]byte(key+":")), `{"id":"`+id+`"}`)
	if err != nil {
		e := *fault.Of(err)
		if e.Unknown {
			e.Unknown, e.Retry = false, again // safe to retry: logins are idempotent
		}
		return s, &e
	}
	var said struct{ Token string }
	if err := json.Unmarshal(answer, &said); err != nil {
		return s, fmt.Errorf("decode the login response: %w", err)
	}
	return readToken(said.Token)
}

// readToken extracts the user and expiry from a session token, as Nakama's SDKs do.
func readToken(token string) (s session, err error) {
	parts := strings.Split(token, ".")
	if len(parts) != 3 {
		return s, fmt.Errorf("a session token has %d parts, want 3", len(parts))
	}
	text, err := base64.RawURLEncoding.DecodeString(parts[1])
	var claims struct {
		UID string
		Exp int64
	}
	if err == nil {
		err = json.Unmarshal(text, &claims)
	}
	if err == nil {
		s.user, err = grid.ParseID(claims.UID)
	}
	if err != nil {
		return s, fmt.Errorf("read a session token: %w", err)
	}
	s.token, s.expires = token, time.Unix(claims.Exp, 0)
	return s, nil
}

const (
	answerBytesMax = 16 << 10
	// again is the pause before a retry.
	again = 200 * time.Millisecond
)

// post calls the HTTP API. A failed request returns a *fault.Error, which tells whether the request
// can be retried and whether it may have been applied.
func post(
	ctx context.Context, c *http.Client, url, authorization, body string,
) (answer []byte, err error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, url, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	r.Header.Set("Authorization", authorization)
	return roundTrip(c, r)
}

// CallOnce sends an operation to a node as the backend, in JSON and with an idempotency key.
func (c *Crowd) CallOnce(ctx context.Context, node int, op, key, body string) error {
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, c.url(node)+"/v2/op/"+op,
		strings.NewReader(body))
	if err != nil {
		return err
	}
	r.Header.Set("Authorization", "Bearer "+c.serverKey)
	r.Header.Set("Idempotency-Key", key)
	_, err = roundTrip(&c.web, r)
	return err
}

// roundTrip sends an HTTP request, and returns the response body or a *fault.Error.
func roundTrip(c *http.Client, r *http.Request) (answer []byte, err error) {
	a, err := c.Do(r)
	if err != nil {
		return nil, noAnswer(err)
	}
	defer a.Body.Close()
	if answer, err = io.ReadAll(io.LimitReader(a.Body, answerBytesMax)); err != nil {
		return nil, noAnswer(err)
	}
	if a.StatusCode == http.StatusOK {
		return answer, nil
	}
	return nil, responseError(a, answer)
}

// noAnswer converts an HTTP transport error to a *fault.Error. Unless dialing failed, the request
// may have been applied, so its outcome is marked as unknown.
func noAnswer(err error) error {
	e := fault.New(fault.Unavailable, "no answer over HTTP: %v", err)
	var op *net.OpError
	if errors.As(err, &op) && op.Op == "dial" {
		e.Retry = again
	} else {
		e.Unknown = true
	}
	return e
}

func responseError(a *http.Response, text []byte) error {
	var said struct {
		Code    fault.Code
		Message string
	}
	if json.Unmarshal(text, &said) != nil || said.Code == fault.OK {
		if a.StatusCode != http.StatusServiceUnavailable {
			return fault.New(fault.Internal, "%s: %.200s", a.Status, text)
		}
		// A 503 without a JSON error means that the server rejected the connection.
		said.Code, said.Message = fault.Unavailable, string(text)
	}
	e := fault.New(said.Code, "%s", said.Message)
	switch said.Code {
	case fault.Aborted: // the HTTP API reports unknown outcomes as ABORTED, never UNAVAILABLE
		e.Unknown = true
	case fault.ResourceExhausted, fault.Unavailable:
		e.Retry = again
	}
	return e
}

// Login logs a player in over HTTP, creating the account if needed, and returns the session token.
func (c *Crowd) Login(ctx context.Context, node int, id string) (string, error) {
	s, err := login(ctx, &c.web, c.url(node), c.APIKey, id)
	return s.token, err
}

// Logins calls Login for n players, spread over the nodes, whose IDs start with name. It leaves no
// idle connections open.
func (c *Crowd) Logins(ctx context.Context, name string, n int) ([]string, error) {
	defer c.web.CloseIdleConnections()
	tokens := make([]string, n)
	return tokens, load.Each(ctx, n, atOnce, func(i int) (err error) {
		if tokens[i], err = c.Login(ctx, i, fmt.Sprintf("%s-%06d", name, i)); err != nil {
			return fmt.Errorf("log player %d in over HTTP: %w", i+1, err)
		}
		return nil
	})
}
