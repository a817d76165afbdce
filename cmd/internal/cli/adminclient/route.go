package adminclient

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/netio/admin/route"
)

// Send calls a route of the admin API and returns its reply.
func Send[Q, R any](
	ctx context.Context, t *Client, to route.Typed[Q, R], q *Q,
) (reply R, err error) {
	path, request, err := to.Encode(q)
	if err != nil {
		return reply, fmt.Errorf("encode the request for %s: %w", to.Name, err)
	}
	return SendEncoded[R](ctx, t, to.Route, path, request)
}

// SendEncoded is like Send, for a request whose path, query and body are already encoded.
func SendEncoded[R any](
	ctx context.Context, t *Client, to *route.Route, path string, request []byte,
) (reply R, err error) {
	if to.Changes {
		var stop func()
		ctx, stop = cli.UntilSignal(ctx)
		defer stop()
	}
	timeout := admin.AnswerTimeout
	if to.Slow {
		timeout = admin.WriteTimeout
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	defer t.explainDelay(ctx)()
	body, err := t.open(ctx, to, path, request)
	if err != nil {
		return reply, err
	}
	return decodeReply[R](to, body)
}

// Upload is like Send, for a route that has its request in the query and a file in the body. It has
// no time limit.
func Upload[Q, R any](
	ctx context.Context, t *Client, to route.Typed[Q, R], q *Q, file *io.SectionReader,
) (reply R, err error) {
	path, _, err := to.Encode(q)
	if err != nil {
		return reply, fmt.Errorf("encode the request for %s: %w", to.Name, err)
	}
	answer, err := t.exchange(ctx, to.Method(), path, file)
	if err != nil {
		return reply, t.explain(ctx, err, to.Changes)
	}
	return decodeReply[R](to.Route, answer.Body)
}

// decodeReply reads and closes the body of a response.
func decodeReply[R any](to *route.Route, body io.ReadCloser) (reply R, err error) {
	defer body.Close()
	if err := json.NewDecoder(io.LimitReader(body, replyBytesMax)).Decode(&reply); err != nil {
		return reply, fmt.Errorf("decode the reply to %s: %w", to.Name, err)
	}
	return reply, nil
}

// Open calls a route and returns the response's body, such as a download. The caller must close it.
func Open[Q, R any](
	ctx context.Context, t *Client, to route.Typed[Q, R], q *Q,
) (io.ReadCloser, error) {
	path, request, err := to.Encode(q)
	if err != nil {
		return nil, fmt.Errorf("encode the request for %s: %w", to.Name, err)
	}
	return t.open(ctx, to.Route, path, request)
}

func (t *Client) open(
	ctx context.Context, to *route.Route, path string, request []byte,
) (io.ReadCloser, error) {
	if limit := cmp.Or(to.BodyBytes, admin.BodyBytesMax); int64(len(request)) > limit {
		return nil, exit.Usagef("the request is %d bytes, and the limit is %d", len(request), limit)
	}
	body, err := t.order(ctx, to.Method(), path, request)
	return body, t.explain(ctx, err, to.Changes)
}
