package adminclient

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"time"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/netio/admin"
)

const replyBytesMax = 64 << 20

// slowCallDelay is how long a call may take before the user is shown the reason for the delay.
const slowCallDelay = time.Second

// Call runs an operation through the admin API, with the same rights as the backend.
func Call[Q grid.Request, R any](
	ctx context.Context, t *Client, op grid.Operation[Q, R], q Q,
) (reply R, err error) {
	body := q.Append(pack.AppendArray(nil, q.Fields()))
	if len(body) > admin.BodyBytesMax {
		return reply, exit.Usagef("the request is %d bytes, and the limit is %d",
			len(body), admin.BodyBytesMax)
	}
	if op.Write {
		var stop func()
		ctx, stop = cli.UntilSignal(ctx)
		defer stop()
	}
	// The node times the call out sooner than this, so this deadline only expires if the node
	// hangs.
	ctx, cancel := context.WithTimeout(ctx, admin.AnswerTimeout)
	defer cancel()
	defer t.explainDelay(ctx)()
	said, err := t.order(ctx, http.MethodPost,
		"/admin/call?operation="+url.QueryEscape(op.Name), body)
	if err != nil {
		return reply, t.explain(ctx, err, op.Write)
	}
	defer said.Close()
	text, err := io.ReadAll(io.LimitReader(said, replyBytesMax))
	if err == nil {
		in := pack.NewCursor(text)
		reply, err = op.Decode(&in)
	}
	if err != nil {
		err = fmt.Errorf("decode the reply to %s: %w", op.Name, err)
	}
	return reply, err
}

// explainDelay prints the reason for the delay if stop is not called within slowCallDelay.
func (t *Client) explainDelay(ctx context.Context) (stop func() bool) {
	return time.AfterFunc(slowCallDelay, func() {
		if t.say == nil {
			return
		}
		if why := t.leaderless(ctx); why != "" {
			fmt.Fprintf(t.say, "waiting up to %v: %s\n", admin.CallTimeout, why)
		}
	}).Stop
}

// errNoRoute replaces admin.ErrNoRoute, because a command asks only for routes of its own release.
var errNoRoute = errors.New("the node's version is too old for this command: upgrade it, or " +
	"choose another node with --http-addr")

// explain adds a cause or a remedy to the error of a request. It returns nil for nil.
func (t *Client) explain(ctx context.Context, err error, write bool) error {
	switch {
	case errors.Is(err, admin.ErrNoRoute):
		return errNoRoute
	case fault.CodeOf(err) == fault.InvalidArgument:
		return exit.AsUsage(err) // a bad argument is the user's command-line mistake
	case fault.CodeOf(err) == fault.Unavailable:
		if why := t.leaderless(ctx); why != "" {
			err = fmt.Errorf("%w: %s", err, why)
		}
		return err
	case err != nil && write:
		return withUnknownOutcome(ctx, err, "")
	}
	return err
}

// leaderless describes the shards that have no leader. It returns "" if there are none or the
// status is unavailable.
func (t *Client) leaderless(ctx context.Context) string {
	said, err := t.AdminRequest(ctx, http.MethodGet, "/admin/cluster")
	if err != nil {
		return ""
	}
	defer said.Close()
	var c admin.Cluster
	if json.NewDecoder(said).Decode(&c) == nil {
		for _, p := range c.Problems {
			if p.Check == "leaders" {
				return p.Text
			}
		}
	}
	return ""
}
