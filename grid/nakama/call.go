package nakama

import (
	"context"
	"maps"
	"reflect"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/account/signin"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/jsonscan"
	"github.com/thronggrid/throng/grid/core/rate"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/maintenance"
	"github.com/thronggrid/throng/grid/presence/follow"
	"github.com/thronggrid/throng/grid/purchase"
)

// Service holds the dependencies and state that all calls on a node share.
type Service struct {
	Accounts account.Client
	Tokens   Tokens
	// VerifyExternal verifies a token from the game's own account service. If it is nil, such
	// tokens are not accepted.
	VerifyExternal func(token string) (account.Identity, error)
	// Social verifies the credentials of social login providers. It may be nil.
	Social signin.Providers
	// GameLogins verifies the credentials of the game's own login providers. It may be nil.
	GameLogins signin.GameProviders
	// SingleSession makes a login end the player's earlier sessions.
	SingleSession bool
	Unranked      Unranked
	// HookResultBytesMax limits the size of a request that a before hook returns.
	HookResultBytesMax int
	// Context returns the context for one operation. A call may run several operations, and each
	// has its own timeout.
	Context func() context.Context
	// Now returns the time of a monotonic clock, in nanoseconds.
	Now func() int64
	// WallClock returns the current date and time.
	WallClock func() time.Time
	// Stores verifies receipts. If it is nil, no app store is configured.
	Stores purchase.Stores
	// Tasks are told of each player who logs in or sends a request.
	Tasks grid.Tasks
	// Statuses is the node's copy of other nodes' statuses. It holds nil on a single node.
	Statuses atomic.Pointer[follow.Tracker]

	passwordAttempts rate.Buckets
}

// Call is the state of one API request.
type Call struct {
	*Service
	Calls grid.Calls
	// Caller is the player who sent the request. During a login, it is set once the player is
	// identified.
	Caller grid.Caller
	// Account is the caller's account. It is nil during a login.
	Account *account.Account
	// Peer describes the client. The transport sets its address and headers.
	Peer grid.Peer
	// ASCIITokens is set for clients that cannot decode tokens that contain UTF-8.
	ASCIITokens bool
	// Rules is the state of the maintenance gate. GameVersion overrides the session's variable.
	Rules       *maintenance.Rules
	GameVersion string

	changed atomic.Bool // the request may have had side effects; see budget.MarkChanged
}

// Context returns the context for one operation of this request.
func (c *Call) Context() context.Context {
	return budget.ForStep(c.Service.Context(), budget.Owner(c.Caller.User, &c.Peer), &c.changed)
}

func (c *Call) setAccount(x *account.Account) {
	c.Account, c.Caller.Names, c.Caller.Shadowed = x, x.Names, x.Shadowed
	c.Caller.MutedUntil = x.MutedUntil
}

// CallerWithPeer returns the caller with the client details that scripts see in their context.
func (c *Call) CallerWithPeer() grid.Caller {
	caller := c.Caller
	caller.Peer = new(c.Peer)
	caller.Peer.Header = maps.Clone(c.Peer.Header) // a script may keep it; the transport reuses it
	return caller
}

// Serve handles a client's request and runs its before and after hooks. The hook may be nil.
//
// The request is passed both as a struct and as a JSON object, which is the form that hooks
// receive. If there is a before hook, Serve ignores the struct and decodes the hook's result
// instead. A hook can therefore repair invalid values.
func (m *Method) Serve(
	c *Call, hook *call.Hook, request any, encoded []byte,
) (reply any, err error) {
	c.Caller.Heard = true // the handler's operations must not run hooks again
	c.Caller.Nakama = true
	if hook == nil {
		return m.Handle(c, request)
	}
	if err := hook.Admit(new(c.CallerWithPeer())); err != nil {
		return nil, err
	}
	if hook.Before != nil {
		hadLoneSurrogate := jsonscan.HasLoneSurrogate(encoded)
		if encoded, err = hook.Before(c.Context(), new(c.CallerWithPeer()), encoded); err != nil {
			return nil, err
		}
		if m.Body != "" && len(encoded) > c.HookResultBytesMax {
			return nil, ErrTooLarge
		}
		if request, err = m.decodeHookResult(encoded, hadLoneSurrogate); err != nil {
			return nil, err
		}
	}
	if reply, err = m.Handle(c, request); err == nil && hook.After != nil {
		b, _ := EncodeJSON(nil, reply) // the transport encodes it again and reports any error
		hook.After(c.Context(), new(c.CallerWithPeer()), encoded, b)
	}
	return reply, err
}

// DecodeRequest returns a pointer to a request struct, decoded from a JSON object with all its
// fields.
func (m *Method) DecodeRequest(encoded []byte) (any, error) {
	request := m.NewRequest()
	return request, decode(encoded, m.Fields, reflect.ValueOf(request).Elem(), m.Body)
}

// do runs an operation with the caller's rights.
func do[Q grid.Request, R any](c *Call, op grid.Operation[Q, R], r Q) (R, error) {
	return call.Do(c.Context(), c.Calls, c.Caller, op, r)
}

// write runs an operation that is not safe to repeat, with the caller's rights. An internal error
// is marked as having an unknown outcome, so that SDKs do not retry the request.
func write[Q grid.Request, R any](c *Call, op grid.Operation[Q, R], r Q) (R, error) {
	reply, err := do(c, op, r)
	if fault.CodeOf(err) == fault.Internal {
		e := *fault.Of(err)
		e.Unknown, err = true, &e
	}
	return reply, err
}

// noReply discards an operation's reply.
func noReply[R any](_ R, err error) (Empty, error) { return Empty{}, err }
