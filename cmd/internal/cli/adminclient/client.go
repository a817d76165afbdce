// Package adminclient is the command line's client for a node's admin API. It finds the address and
// the admin token in the same configuration as "throng serve". A node that rejects the token
// replies with the path of the correct token file. The client reads that file only if it belongs to
// the OS user who is listening on the node's port.
package adminclient

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"

	"github.com/spf13/pflag"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/secret"
	"github.com/thronggrid/throng/cmd/internal/spelling"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin/access"
	"github.com/thronggrid/throng/netio/credential"
)

const httpAddrDefault = "127.0.0.1:7401"

// Help is the help text that explains how a command finds the node and its admin token.
const Help = `The node's address comes from --http-addr, the environment or the file in
THRONG_CONFIG, and defaults to 127.0.0.1:7401. On Linux, the admin token of a
local node is found automatically if the token file belongs to the node's user
and you are that user or root. Otherwise, use --admin-token-file. That file
can also hold a named API key from 'throng admin key create'.`

// Client sends requests to a node's admin HTTP port.
type Client struct {
	Addr          string    // the node's host:port; if empty, Find reads it from the configuration
	InProject     bool      // Find also looks for config.ProjectFile
	tokenFile     string    // path of the admin token; if empty, Find takes the configured path
	tokenFromFlag bool      // tokenFile was set by a flag
	askFirst      bool      // call findToken if tokenFile cannot be read
	say           io.Writer // receives notices about slow calls; may be nil
	// foundToken holds the token (a string) from the file that the node named, so that later
	// requests are not sent twice.
	foundToken atomic.Value
}

// New returns a client for a known address and token file. It does not need Find.
func New(addr, tokenFile string) *Client {
	return &Client{Addr: addr, tokenFile: tokenFile, tokenFromFlag: true}
}

// AddFlags registers --http-addr and --admin-token-file.
func (t *Client) AddFlags(flags *pflag.FlagSet) {
	t.AddAddr(flags)
	flags.StringVar(&t.tokenFile, "admin-token-file", "",
		"`file` with the node's admin token or a named API key")
}

// AddAddr registers --http-addr.
func (t *Client) AddAddr(flags *pflag.FlagSet) {
	flags.StringVar(&t.Addr, "http-addr", "", "`host:port` of the node's HTTP port")
}

// Find takes the node's address and token file from the configuration, unless flags have set them.
// It then validates the address. It ignores an invalid configuration file, as a running node does.
// It may be called more than once.
func (t *Client) Find() error {
	sources := new(config.Flags).Sources(os.Environ())
	if t.InProject {
		sources = sources.OrProject(".")
	}
	c, err := config.Load(sources)
	if err != nil {
		c = config.Default()
		c.HTTP.Addr = cmp.Or(os.Getenv("THRONG_HTTP_ADDR"), httpAddrDefault)
	}
	t.Addr = cmp.Or(t.Addr, c.HTTP.Addr)
	if !t.askFirst { // after the first call, tokenFile may be the configured path
		t.tokenFromFlag = t.tokenFile != ""
	}
	t.askFirst = true
	t.tokenFile = cmp.Or(t.tokenFile, secret.Admin.In(c.HTTP.AdminTokenFile, c.Node.DataDir))
	if t.Addr == "" {
		return exit.Usagef("http_addr is empty, so the node has no HTTP port")
	}
	addr, err := config.LocalAddr(t.Addr)
	if err != nil {
		return exit.Usagef("--http-addr %q: %w", t.Addr, err)
	}
	t.Addr = addr
	return nil
}

// Request sends a request without a body and returns the response, whatever its status. A non-empty
// token is sent as a bearer token.
func (t *Client) Request(ctx context.Context, method, path, token string) (*http.Response, error) {
	return t.send(ctx, method, path, bodyOf(nil), token)
}

func bodyOf(b []byte) *io.SectionReader {
	return io.NewSectionReader(bytes.NewReader(b), 0, int64(len(b)))
}

// send reads the body from its start, so that a request can be repeated.
func (t *Client) send(
	ctx context.Context, method, path string, body *io.SectionReader, token string,
) (*http.Response, error) {
	url := "http://" + t.Addr + path
	q, err := http.NewRequestWithContext(ctx, method, url, http.NoBody)
	if err != nil {
		return nil, fmt.Errorf("build the request: %w", err)
	}
	if body.Size() > 0 {
		q.Body = io.NopCloser(io.NewSectionReader(body, 0, body.Size()))
		q.ContentLength = body.Size()
	}
	if token != "" {
		q.Header.Set("Authorization", "Bearer "+token)
	}
	direct := &http.Transport{DisableKeepAlives: true} // ignores proxy settings
	a, err := direct.RoundTrip(q)
	if err != nil {
		err = fmt.Errorf("contact the node at %s: %w; is it running? Use --http-addr for a "+
			"different address", t.Addr, err)
		if dial := new(net.OpError); !errors.As(err, &dial) || dial.Op != "dial" {
			err = unanswered{err}
		}
		return nil, err
	}
	return a, nil
}

// unanswered is the error for a request that may have reached the node but got no response.
type unanswered struct{ error }

// AdminRequest sends a request with the admin token and returns the response body. Any status other
// than 200 is an error.
func (t *Client) AdminRequest(ctx context.Context, method, path string) (io.ReadCloser, error) {
	return t.order(ctx, method, path, nil)
}

// Do sends a POST request to path and discards the response. The see argument names a command with
// which the user can check the outcome. The error suggests that command if the node may have
// executed the request without replying.
func (t *Client) Do(ctx context.Context, path, see string) error {
	ctx, stop := cli.UntilSignal(ctx)
	defer stop()
	done, err := t.AdminRequest(ctx, http.MethodPost, path)
	if err != nil {
		return withUnknownOutcome(ctx, err, see)
	}
	return done.Close()
}

// withUnknownOutcome adds "The outcome is unknown" to err if the write may have reached the node
// but got no response. The node may still have executed such a write.
func withUnknownOutcome(ctx context.Context, err error, see string) error {
	known := !errors.As(err, new(unanswered))
	if errors.Is(ctx.Err(), context.Canceled) {
		err = context.Cause(ctx)
	}
	if known {
		return err
	}
	err = fmt.Errorf("%w. The outcome is unknown", err)
	if see != "" {
		err = fmt.Errorf("%w: check with '%s'", err, see)
	}
	return err
}

func (t *Client) order(
	ctx context.Context, method, path string, body []byte,
) (io.ReadCloser, error) {
	a, err := t.Response(ctx, method, path, body)
	if err != nil {
		return nil, err
	}
	return a.Body, nil
}

// Response is like AdminRequest, but takes a body, which may be nil, and also returns the headers.
func (t *Client) Response(
	ctx context.Context, method, path string, body []byte,
) (*http.Response, error) {
	return t.exchange(ctx, method, path, bodyOf(body))
}

// exchange is like Response, for a body that need not be in memory.
func (t *Client) exchange(
	ctx context.Context, method, path string, body *io.SectionReader,
) (*http.Response, error) {
	token, err := readToken(t.tokenFile)
	if t.tokenFromFlag && err != nil {
		return nil, tokenError(err)
	}
	if found, ok := t.foundToken.Load().(string); ok {
		token = found
	} else if err != nil && t.askFirst {
		token = t.findToken(ctx)
	}
	a, err := t.send(ctx, method, path, body, token) // a 401 reply names the correct token file
	if err != nil {
		return nil, err
	}
	why := refusalOf(a)
	if why.TokenFile != "" {
		if token, err = t.tokenIn(ctx, why.TokenFile); err != nil {
			return nil, err
		}
		t.foundToken.Store(token)
		if a, err = t.send(ctx, method, path, body, token); err != nil {
			return nil, err
		}
		why = refusalOf(a)
	}
	switch {
	case why.fromClientPort():
		return nil, fmt.Errorf("%s looks like the node's client port: set --http-addr to its HTTP "+
			"port (http_addr, by default %s)", t.Addr, httpAddrDefault)
	case a.StatusCode == http.StatusUnauthorized:
		return nil, fmt.Errorf("the node refused: %w; use --admin-token-file for a different token",
			why.err())
	case why.Message != "":
		return nil, fmt.Errorf("the node refused: %w", why.err())
	}
	return a, nil
}

// HasNamedKey reports whether the client's token file holds a named API key.
func (t *Client) HasNamedKey() bool {
	key, _ := readToken(t.tokenFile) // the next request reports an error
	return strings.HasPrefix(key, credential.NamedKeyPrefix)
}

// readToken reads the admin token or a named key from a file.
func readToken(file string) (string, error) {
	if strings.HasPrefix(file, credential.NamedKeyPrefix) { // keep the key out of the error
		return "", errors.New("want the name of a file, not the key itself")
	}
	data, err := os.ReadFile(file)
	if err != nil {
		return secret.Admin.Read(file) // for its error, which hides a token given as the name
	}
	key := strings.TrimFunc(string(data), spelling.Blank)
	if strings.HasPrefix(key, credential.NamedKeyPrefix) {
		return strings.Fields(key)[0], nil
	}
	return secret.Admin.Parse(file, data)
}

// findToken asks the node for its token file, on the one route that does not record a request
// without a token as a refusal. If that fails, it returns "", and the real request reports why.
func (t *Client) findToken(ctx context.Context) string {
	a, err := t.Request(ctx, http.MethodGet, access.GetMe.Path(), "")
	if err != nil {
		return ""
	}
	defer a.Body.Close()
	token, err := t.tokenIn(ctx, refusalOf(a).TokenFile)
	if err == nil {
		t.foundToken.Store(token)
	}
	return token
}

// tokenIn reads the admin token from the file that the node named in its 401 response. It does so
// only if the file belongs to the OS user who is listening on the port. Otherwise an attacker could
// listen on a stopped node's port, name the file and receive the token.
func (t *Client) tokenIn(ctx context.Context, file string) (string, error) {
	if t.tokenFromFlag {
		return "", fmt.Errorf("the node at %s rejected the token in --admin-token-file %s: its "+
			"token is in %s on its machine", t.Addr, t.tokenFile, file)
	}
	err := errWrongOwner
	var data []byte
	if filepath.Base(file) == secret.Admin.Base &&
		!config.BeyondLoopback(t.Addr, config.Resolver(ctx)) {
		data, err = readIfListenerOwns(file, t.Addr)
	}
	switch {
	case errors.Is(err, errWrongOwner):
		return "", fmt.Errorf("the node at %s requires its admin token, which is in %s on its "+
			"machine: pass that file or a copy with --admin-token-file", t.Addr, file)
	case err != nil:
		return "", tokenError(fmt.Errorf("read the admin token: %w", err))
	}
	return secret.Admin.Parse(file, data)
}

// errWrongOwner means that the token file's owner could not be confirmed as the OS user who listens
// on the node's port.
var errWrongOwner = errors.New("the file's owner is not the user listening on the port")

func tokenError(err error) error {
	if errors.Is(err, fs.ErrPermission) {
		return fmt.Errorf("%w: run this as root or as the node's user, or pass a copy of the "+
			"token with --admin-token-file", err)
	}
	return fmt.Errorf("%w; set the file with --admin-token-file", err)
}

// refusal is an error response from the admin API. An empty Message means success.
type refusal struct {
	Code, Message, Reason string
	TokenFile             string `json:"token_file"` // path of the node's admin token
}

// err converts the error response to a Go error, which is a *fault.Error if the response has a
// known error code.
func (r *refusal) err() error {
	for code := fault.OK; code <= fault.Unauthenticated; code++ {
		if code.String() == r.Code {
			return fault.Define(code, r.Reason, "%s", r.Message)
		}
	}
	return errors.New(strings.TrimPrefix(r.Code+": "+r.Message, ": "))
}

// fromClientPort reports whether the response came from a node's client port. That port
// answers in the format of Nakama's API, or expects a WebSocket or TLS handshake.
func (r *refusal) fromClientPort() bool {
	has := func(text string) bool { return strings.Contains(r.Message, text) }
	return r.Code == "" && (has(`Not Found {"code":5,`) || has(`Unauthorized {"code":16,`) ||
		has("handshake error") || has("speaks WebSocket") || has("this port, client_addr"))
}

// refusalOf decodes and closes an error response. For status 200 it returns the zero value.
func refusalOf(answer *http.Response) refusal {
	if answer.StatusCode == http.StatusOK {
		return refusal{}
	}
	defer answer.Body.Close()
	text, _ := io.ReadAll(io.LimitReader(answer.Body, 1<<16))
	var said struct{ Error refusal }
	if json.Unmarshal(text, &said) == nil && said.Error.Message != "" {
		return said.Error
	}
	return refusal{Message: answer.Status + " " + strings.TrimSpace(string(text))}
}
