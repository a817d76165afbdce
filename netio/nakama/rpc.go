package nakama

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/jsonscan"
	"github.com/thronggrid/throng/grid/fault"
	api "github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/script/function"
)

// RPC functions are called by players with a session token, and by backends with a key.

var (
	errAnyKeyRequired = fault.New(fault.Unauthenticated, "Auth token or HTTP key required")
	errHTTPKeyInvalid = fault.New(fault.Unauthenticated, "HTTP key invalid")
	errRPCBody        = fault.New(fault.InvalidArgument,
		"The body must be a JSON string, unless the unwrap query parameter is set.")
)

// rpcReply is the result of an RPC function.
type rpcReply struct{ payload string }

func (r rpcReply) AppendJSON(b []byte) []byte {
	return append(api.AppendString(append(b, `{"payload":`...), r.payload), '}')
}

// rpcFailure is the body of an RPC error response. Its Error field normally repeats the error
// message. If the RPC function threw the error, the field is an empty object.
type rpcFailure struct {
	failure
	Error any `json:"error"`
}

// serveRPC calls a module's RPC function.
func (s *Server) serveRPC(w http.ResponseWriter, r *http.Request) {
	if r.Method != http.MethodPost && r.Method != http.MethodGet {
		s.fail(w, r, errMethod)
		return
	}
	q := s.newRequest(w, r)
	var query url.Values
	if r.URL.RawQuery != "" {
		query = r.URL.Query()
	}
	err := s.authorizeRPC(q, query.Get("http_key"))
	var payload string
	if err == nil && r.Method == http.MethodPost {
		payload, err = q.payload(query.Has("unwrap"))
	}
	if err == nil {
		payload, err = s.callRPC(q, r.PathValue("id"), payload, query)
	}
	switch {
	case err != nil:
		s.failRPC(w, r, err)
	case query.Has("unwrap"):
		contentType := cmp.Or(r.Header.Get("Content-Type"), "text/plain") // as in Nakama
		buffer := buffers.Get().(*[bufferBytes]byte)
		defer buffers.Put(buffer)
		send(w, r, http.StatusOK, []string{contentType}, append(buffer[:0], payload...))
	default:
		s.answer(w, r, http.StatusOK, rpcReply{payload})
	}
}

// callRPC runs an RPC function for an authorized request, and returns its result.
func (s *Server) callRPC(q *request, name, payload string, query url.Values) (string, error) {
	query.Del("http_key")
	r := &function.Request{Name: name, Payload: payload, Query: query.Encode()}
	if q.namedKey != "" {
		return s.callWithKey(q, r)
	}
	return s.callFunction(q, r)
}

func (s *Server) callFunction(q *request, r *function.Request) (string, error) {
	return s.abandoned.run(s.callContext(), q, r, func(ctx context.Context) (string, error) {
		reply, err := call.Do(ctx, s.options.Calls, q.CallerWithPeer(), function.Call, r)
		return reply.Payload, err
	})
}

// authorizeRPC authenticates a backend or a player, and sets q.Caller. The key is the request's
// http_key, if any. A named key is only saved here, and callRPC checks it.
func (s *Server) authorizeRPC(q *request, key string) error {
	given := key != "" // an SDK may send an empty key beside a token
	if user, _, basic := q.BasicAuth(); basic && !given {
		key, given = user, true
	}
	if given {
		q.Caller.Server = s.serverKeys.Has(key) || s.httpKeys.Has(key)
		if !q.Caller.Server && function.IsBuiltIn(q.PathValue("id")) && s.apiKeys.Has(key) {
			// This is a player who cannot log in, and so has no version; see grid.Guest.
			if r := q.Rules; r != nil && r.Closed {
				return r.Check(grid.ID{}, r.Minimum.Version)
			}
			return s.admitLogin(q)
		}
		if !q.Caller.Server && !s.takeNamedKey(q, key) {
			return errHTTPKeyInvalid
		}
		q.Header.Del("Authorization") // hide the key, as functions may log or forward headers
		return nil
	}
	if q.Header.Get("Authorization") == "" {
		return errAnyKeyRequired
	}
	return s.hasToken(q)
}

// payload returns the function's argument: the JSON string in the body or, if raw is set, the body
// itself.
func (q *request) payload(raw bool) (text string, err error) {
	b, err := q.body()
	if err != nil || raw || len(b) == 0 {
		return string(b), err
	}
	if b = bytes.Trim(b, " \t\r\n"); !json.Valid(b) || b[0] != '"' && string(b) != "null" {
		return "", errRPCBody
	}
	if !utf8.Valid(b) {
		// Replace invalid UTF-8, as encoding/json does.
		b = bytes.Map(func(r rune) rune { return r }, b)
	}
	return jsonscan.Text(b)
}

// failRPC writes an error response in the format that Nakama uses for RPCs.
func (s *Server) failRPC(w http.ResponseWriter, r *http.Request, err error) {
	e := fault.Of(err)
	a := rpcFailure{failureOf(e), e.Message}
	if e.Thrown {
		a.Error = api.Empty{}
	}
	setRetryAfter(w, e)
	s.answer(w, r, e.Code.HTTP(), a)
}
