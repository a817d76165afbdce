package sessions

import (
	"context"
	"crypto/rand"
	"errors"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/telemetry"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/credential"
	"github.com/thronggrid/throng/netio/internal/conns"
	"github.com/thronggrid/throng/netio/wire"
)

// Hello serves the first frame of a connection.
func (l *Loop) Hello(k *Client, f wire.Frame) {
	q := l.NewRequest(k, &f)
	if f.Kind != wire.KindHello {
		l.refuse(k, q, wire.HelloExpected,
			fault.New(fault.Unauthenticated, "say hello first"))
		return
	}
	var h wire.Hello
	in := pack.NewCursor(f.Body)
	err := h.Decode(&in)
	if err == nil {
		err = h.Check()
	}
	if err != nil {
		l.refuse(k, q, wire.BadHello, err)
		return
	}
	if h.VersionMin > wire.Version || h.VersionMax < wire.Version {
		l.refuse(k, q, wire.UnsupportedVersion, fault.New(fault.FailedPrecondition,
			"the client speaks versions %d to %d of the protocol, this server %d: update the older",
			h.VersionMin, h.VersionMax, wire.Version))
		return
	}
	k.Greet(h.AnswersPings)
	o := &opening{Request: *q, nonce: h.Nonce, resume: h.Resume, comesBack: h.ComesBack,
		rejoins: h.Rejoins}
	if h.Resume != nil && h.Resume.Session == 0 {
		o.resume = nil // ignore the unusable token and open a new session
	}
	rand.Read(o.secret[:]) // never fails
	k.opening = o
	if h.GameVersion != "" {
		l.versions[k] = h.GameVersion
	}
	k.CanMove = h.CanMove && h.Provider != wire.ProviderServer && l.server.moves != nil
	if h.Moves {
		l.arrive(k)
		return
	}
	l.authenticate(k, &h)
}

// authenticated continues the handshake after the credential check.
func (l *Loop) authenticated(k *Client, id identity, err error) {
	if k.State != conns.Greeting {
		k.opening = nil
		return
	}
	o := k.opening
	id, err = o.allowExpired(id, err)
	if err != nil {
		l.refuseHello(k, err)
		return
	}
	k.Mark(conns.IsServer, id.server)
	o.spend, o.spendUntil = id.spend, id.spendUntil
	o.known, o.login, o.grant = id.known, id.login, id.grant
	if id.grant.Login != (grid.ID{}) && k.Protocol() == nil {
		l.logins[k] = id.grant.Login
	}
	if k.expires = id.token.expires; len(id.token.vars) > 0 {
		l.vars[k] = id.token.vars
	}
	// A login may be linked to another account, so authenticate has checked it.
	if rules := l.server.options.Gate.Rules(); rules != nil && !id.server &&
		id.known != session.ByIdentity {
		if err := rules.Check(id.user, l.versionOf(k)); err != nil {
			l.refuseHello(k, err)
			return
		}
	}
	l.admit(k, id.user)
}

// welcome completes the handshake by replying to hello, and starts serving requests.
func (l *Loop) welcome(k *Client, o *opening, streams []string) {
	l.recheck.sessions.Put(k.Row(), grid.SlotOf(k.User[:]))
	k.Welcome()
	l.Hellos.Add(1)
	l.Replied(&o.Request, fault.OK)
	w := wire.Welcome{
		Version:       wire.Version,
		User:          k.User,
		RequestsMax:   uint32(l.server.options.PendingMax),
		FrameBytesMax: uint32(k.FrameMax()),
		Agent:         l.server.options.Agent,
		Session:       k.Session,
		Resume:        wire.ResumeToken{Session: k.Session, Secret: o.secret},
		Resumed:       o.resume != nil,
		Streams:       streams,
		Trace:         traceOf(l.server.options.Origin, k.Number()),
		SetBackAt:     l.server.options.RolledBackAt,
	}
	if o.spend != (grid.ID{}) && !w.Resumed {
		w.Tokens = l.nextTokens(k)
	}
	k.End(w.Append(k.Head(wire.KindHello, wire.Reply, o.ID)))
	if k.State == conns.Gone {
		return
	}
	if !k.Is(conns.IsServer) {
		l.server.options.Tasks.Active(k.User)
	}
	if c := l.watch(k); c != nil && o.move == nil {
		l.server.options.Sockets(c, true)
	}
	for _, key := range streams {
		l.Enter(&k.Member, []byte(key))
	}
	if o.renamed {
		l.renamed(k)
	}
	if o.move != nil { // finishMove decides about the notice, and the token is not new
		k.ServeParked()
		return
	}
	l.announce(k, l.gate.rules.Notice())
	k.ServeParked() // serve the frames that arrived during the handshake
	// Only frames sent after the welcome can acknowledge the new tokens.
	k.Mark(unconfirmed, w.Resumed || w.Tokens != nil)
}

// watch makes EndClient report k to Options.Sockets. It returns k's caller, or nil if k is not
// reported.
func (l *Loop) watch(k *Client) *grid.Caller {
	if l.server.options.Sockets == nil || k.Is(conns.IsServer) {
		return nil
	}
	c := *l.Caller(k)
	c.Peer = l.Peer(k)
	l.watched[k] = &c
	return &c
}

// nextTokens issues the replacement for a used refresh token. On failure it returns nil, and the
// old token stays valid.
func (l *Loop) nextTokens(k *Client) *wire.Tokens {
	t, err := l.server.options.Tokens.Issue(l.Caller(k), l.logins[k], l.vars[k])
	if err != nil {
		l.server.options.Logger.Error("failed to issue tokens for a welcome", "error", err)
		return nil
	}
	return &t
}

// refuseHello rejects a hello after an authentication or session error.
func (l *Loop) refuseHello(k *Client, err error) {
	f := *fault.Of(l.server.options.Calls.NoteError(err))
	r := wire.ReasonOf(f.Code)
	if g, is := l.gateGoodbye(err); is {
		r, f.Retry = g.Reason, g.After
	}
	if r.Reconnect() && f.Retry == 0 {
		f.Retry = l.server.options.ReconnectAfter
	}
	q := k.opening.Request
	k.opening = nil
	l.refuse(k, &q, r, &f)
}

// refuse answers the first frame with an error and a goodbye.
func (l *Loop) refuse(k *Client, q *telemetry.Request, r wire.Reason, err error) {
	l.Counts.Refused.Add(1)
	l.Fail(k, q, err)
	if k.State == conns.Gone {
		return
	}
	g := wire.Goodbye{Reason: r}
	if k.Protocol() != nil { // clients of other protocols never see the error reply
		g.Text = fault.Of(err).Message
	}
	if r == wire.Maintenance {
		g.After = fault.Of(err).Retry
	}
	k.GoodbyeWith(g)
}

// TokenIssuer returns a function that answers k's request for tokens. That function blocks, because
// a session stays open after a logout, so it must ask the user's slot.
func (l *Loop) TokenIssuer(k *Client) func(context.Context) (reply []byte, _ error) {
	s, c, g := l.server, *l.Caller(k), l.grant(k)
	vars := l.vars[k]
	return func(ctx context.Context) ([]byte, error) {
		if s.options.Tokens == nil {
			return nil, fault.New(fault.Unimplemented,
				"this server does not issue tokens: use the original credential")
		}
		ctx, cancel := context.WithTimeout(ctx, accountTimeout)
		defer cancel()
		t, err := s.options.Tokens.Issue(&c, g.Login, vars)
		tooLarge := errors.Is(err, credential.ErrVarsTooLarge)
		if tooLarge {
			t, err = s.options.Tokens.Issue(&c, g.Login, nil)
		}
		if err != nil {
			return nil, err
		}
		x, err := s.accounts.Authorize(ctx, c.User, g)
		switch {
		case err != nil:
			return nil, err
		case tooLarge && x.HasGameLogin(): // a provider's variables must not get lost
			return nil, credential.ErrVarsTooLarge
		}
		return t.Append(nil), nil
	}
}
