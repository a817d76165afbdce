package social

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid/account/signin"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/fault"
)

const (
	// ReplyBytesMax is the maximum size of a login provider's reply.
	ReplyBytesMax = 1 << 20
	// requestsMax limits the concurrent requests to one provider.
	requestsMax    = 256
	requestTimeout = 4 * time.Second
)

// request is an HTTP request to a provider. It is a POST if it has a form.
type request struct {
	url    string
	form   url.Values
	bearer string
}

type reply struct {
	status int
	body   []byte
}

// decode reports whether the reply has status 200 and valid JSON. It also decodes error replies.
func (r reply) decode(into any) bool {
	return json.Unmarshal(r.body, into) == nil && r.status == http.StatusOK
}

// send makes a request within the provider's budget. Server errors and rate limits are returned as
// UNAVAILABLE. The caller interprets all other statuses.
func (c check) send(ctx context.Context, q request) (r reply, err error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	b := c.options.Budgets.Get(budget.Options{Name: "login " + c.Provider, Running: requestsMax,
		Wait: time.Second, Stall: requestTimeout, Typical: 200 * time.Millisecond})
	err = b.Do(ctx, func() (err error) {
		r, err = c.roundTrip(ctx, q)
		return err
	})
	if err != nil && fault.CodeOf(err) != fault.Unavailable {
		err = c.unavailable("%s", networkCause(err))
	}
	return r, err
}

func (c check) roundTrip(ctx context.Context, q request) (r reply, err error) {
	out, err := http.NewRequestWithContext(ctx, "GET", q.url, strings.NewReader(q.form.Encode()))
	if err != nil {
		return r, c.unavailable("invalid URL")
	}
	if q.form != nil {
		out.Method = "POST"
		out.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	if q.bearer != "" {
		out.Header.Set("Authorization", "Bearer "+q.bearer)
	}
	in, err := c.options.HTTP.Do(out)
	if err != nil {
		return r, c.unavailable("%s", networkCause(err))
	}
	defer in.Body.Close()
	r.status = in.StatusCode
	r.body, err = io.ReadAll(io.LimitReader(in.Body, ReplyBytesMax+1))
	switch {
	case r.status >= 500 || r.status == http.StatusTooManyRequests:
		e := c.unavailable("HTTP status %d", r.status)
		if seconds, _ := strconv.Atoi(in.Header.Get("Retry-After")); seconds > 0 {
			e.Retry = time.Duration(min(seconds, 300)) * time.Second
		}
		return r, e
	case err != nil:
		return r, c.unavailable("%s", networkCause(err))
	case len(r.body) > ReplyBytesMax:
		return r, c.unavailable("the reply is larger than %d bytes", ReplyBytesMax)
	}
	return r, nil
}

// networkCause describes a failed request without the error's text, which contains the URL.
func networkCause(err error) string {
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return "the request timed out"
	case errors.As(err, new(*net.DNSError)):
		return "the DNS lookup failed"
	case errors.As(err, new(*tls.CertificateVerificationError)):
		return "its TLS certificate is not trusted"
	}
	return "the connection failed"
}

// getJSON makes a request whose only expected reply is JSON with status 200.
func (c check) getJSON(ctx context.Context, address string, into any) error {
	r, err := c.send(ctx, request{url: address})
	if err == nil && !r.decode(into) {
		return c.unexpected(r)
	}
	return err
}

func (c check) unexpected(r reply) error {
	return c.unavailable("unexpected reply with HTTP status %d", r.status)
}

func (c check) unavailable(cause string, args ...any) *fault.Error {
	return &fault.Error{Code: fault.Unavailable, Retry: throttleInterval, Message: fmt.Sprintf(
		"%s is unavailable (%s); retry later.",
		signin.Label(c.Provider), fmt.Sprintf(cause, args...))}
}
