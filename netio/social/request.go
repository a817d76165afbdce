package social

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"github.com/thronggrid/throng/grid/account/signin"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/provider"
)

const (
	// ReplyBytesMax is the maximum size of a login provider's reply.
	ReplyBytesMax = 1 << 20
	// requestsMax limits the concurrent requests to one provider.
	requestsMax    = 256
	requestTimeout = 4 * time.Second
)

type request = provider.Request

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
	err = b.Do(ctx, func() error {
		got, outage := provider.Send(ctx, c.options.HTTP, q, ReplyBytesMax)
		if outage != nil {
			e := c.unavailable("%s", outage.Cause)
			e.Retry = cmp.Or(outage.Retry, e.Retry)
			return e
		}
		r = reply{got.Status, got.Body}
		return nil
	})
	if err != nil && fault.CodeOf(err) != fault.Unavailable {
		err = c.unavailable("too many requests are waiting for it")
	}
	return r, err
}

// getJSON makes a request whose only expected reply is JSON with status 200.
func (c check) getJSON(ctx context.Context, address string, into any) error {
	r, err := c.send(ctx, request{URL: address})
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
