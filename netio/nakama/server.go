package nakama

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/telemetry"
	api "github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/presence/follow"
	"github.com/thronggrid/throng/netio/credential"
	"github.com/thronggrid/throng/netio/grpc"
	"github.com/thronggrid/throng/netio/internal/deadline"
	"github.com/thronggrid/throng/netio/internal/httpserver"
	"github.com/thronggrid/throng/netio/nakama/envelope"
	"github.com/thronggrid/throng/netio/operations"
)

// Server serves Nakama's API over REST and gRPC. It is safe for concurrent use.
type Server struct {
	options    Options
	routes     *http.ServeMux
	grpc       *grpc.Server
	service    api.Service
	operations *operations.Server
	recorder   *telemetry.Recorder // records login metrics

	logins  *credential.Logins
	matches *credential.Matches
	socket  envelope.Socket // the fields that all sockets share

	apiKeys, httpKeys, serverKeys credential.Accepted

	abandoned     abandoned
	deadlines     deadline.Shared
	largeReplies  *budget.Budget // limits how many large replies are built at once
	objectReplies *budget.Budget // the same for reads of one storage object
}

var _ http.Handler = (*Server)(nil)

// New returns a Server, or an error if the options are invalid.
func New(o Options) (*Server, error) {
	if err := o.validate(); err != nil {
		return nil, err
	}
	if o.BodyBytesMax == 0 {
		o.BodyBytesMax = BodyBytesMax
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	if o.Refuse == nil {
		o.Refuse = func() error { return nil }
	}
	logins, err := credential.NewLogins(credential.Options{
		Keys: o.Keys, NakamaKeys: o.NakamaKeys, Lifetimes: o.Lifetimes, Now: o.Now})
	if err != nil {
		return nil, fmt.Errorf("configure player tokens: %w", err)
	}
	s := &Server{options: o, logins: logins, matches: credential.NewMatches(o.Keys, o.Now),
		recorder:     newLoginRecorder(o.Calls.Telemetry),
		largeReplies: o.Calls.Budgets().Get(call.DatabaseBudget("storage reads", largeRepliesMax))}
	s.objectReplies = o.Calls.Budgets().Get(call.DatabaseBudget("object reads", objectRepliesMax))
	s.socket = envelope.Socket{Match: s.matches.Match, Token: s.matchToken, Hooks: o.Calls}
	s.service = api.Service{Accounts: account.Client{Calls: o.Calls}, Tokens: tokens{s},
		SingleSession: o.SingleSession, HookResultBytesMax: o.BodyBytesMax,
		Social: o.Social, Context: s.callContext, Now: o.Calls.Now,
		WallClock: o.Now, Stores: o.Stores, Tasks: o.Tasks, Unranked: o.Unranked,
		GameLogins: o.GameLogins}
	if o.BackendJWT != nil {
		s.service.VerifyExternal = o.BackendJWT.Verify
	}
	s.SetAPIKeys(o.APIKey)
	s.SetServerKeys(o.ServerKey)
	if s.operations, err = operations.New(o.Calls, o.Gateways); err != nil {
		return nil, err
	}
	s.routes = s.newRoutes(api.Methods)
	methods, err := s.grpcMethods(api.Methods)
	if err != nil {
		return nil, err
	}
	s.grpc = grpc.New(grpc.Options{
		Service: grpcService, Methods: methods, MessageBytesMax: o.BodyBytesMax, Logger: o.Logger})
	return s, nil
}

// callContext returns the context for one of the operations that a request runs.
func (s *Server) callContext() context.Context {
	return s.deadlines.Context(context.Background(), deadline.ForRequests(s.options.ScriptTimeout))
}

// ServeHTTP implements http.Handler.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if httpserver.IsGRPC(r) {
		s.grpc.ServeHTTP(w, r)
		return
	}
	w.Header()["Cache-Control"] = neverCached
	maps.Copy(w.Header(), s.options.Headers)
	if answered := allowOrigin(w, r); answered {
		return
	}
	if httpserver.IsHealthCheck(r) {
		s.serveHealth(w, r)
		return
	}
	if s.options.Custom != nil && !strings.HasPrefix(r.URL.Path, apiPath+"rpc/") {
		if h := s.options.Custom(r); h != nil {
			h.ServeHTTP(w, r)
			return
		}
	}
	if err := s.options.Refuse(); err != nil {
		s.fail(w, r, err)
		return
	}
	if !isClean(r.URL) {
		s.fail(w, r, errNotFound) // the mux would redirect, which no SDK follows with a POST
		return
	}
	if method := r.Header[overrideHeader]; method != nil && method[0] != "" && isForm(r) &&
		!strings.HasPrefix(r.URL.Path, apiPath+"rpc/") {
		s.serveForm(w, r, strings.ToUpper(method[0]))
		return
	}
	s.routes.ServeHTTP(w, r)
}

// UseStatuses lets lists of users take their online flags from the node's copy of all statuses.
func (s *Server) UseStatuses(t *follow.Tracker) { s.service.Statuses.Store(t) }
