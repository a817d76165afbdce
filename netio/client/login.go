package client

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/netio/wire"
)

// login holds a client's credentials. It is guarded by Client.mu.
type login struct {
	given    Credential   // the application's credential, or its rotated refresh token
	own      *wire.Tokens // fallback for when the application's credential expires; may be nil
	token    Credential   // the token from a password login, if any
	askAt    time.Time    // when to request new tokens; zero for never
	received *wire.Tokens // new tokens that the reader goroutine has yet to store
}

// tokensEvery is the token renewal interval: half the minimum lifetime of a refresh token.
const tokensEvery = 30 * time.Minute

// SetCredential sets the credential for the next login. It must belong to the same user. A client
// that stopped because its credential was rejected reconnects, resumes its session if possible and
// rejoins its streams.
func (c *Client) SetCredential(next Credential) error {
	if err := c.check(next); err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.life.Err() != nil || c.isClosing() {
		return errClosed
	}
	c.mu.login = login{given: next, askAt: c.mu.login.askAt}
	if c.mu.refused != nil {
		last := c.mu.refused
		c.mu.err, c.mu.refused, c.ended = nil, nil, make(chan struct{})
		go c.run(last, false, c.ended)
	}
	return nil
}

// check validates a replacement credential.
func (c *Client) check(next Credential) error {
	o := c.options
	o.Credential, o.NewCredential = next, nil
	return o.Validate()
}

// enter connects, trying each credential from c.credentials until the server accepts one. The
// application's credential comes first, unless it is a password. Even an expired credential can
// resume a session, although it cannot open a new one. If the server rejects them all, enter gets
// another from Options.NewCredential, if that is set.
func (c *Client) enter(ctx context.Context, resume *wire.ResumeToken) (*link, error) {
	var refused error
	for _, credential := range c.credentials() {
		l, err := c.enterWith(ctx, credential, resume)
		if fault.CodeOf(err) != fault.Unauthenticated {
			return l, err
		}
		refused = err
	}
	if c.options.NewCredential == nil || c.isClosing() {
		return nil, refused
	}
	credential, err := c.newCredential(ctx)
	if err != nil {
		return nil, err
	}
	c.mu.Lock()
	c.mu.login.given = credential
	c.mu.Unlock()
	return c.enterWith(ctx, credential, resume)
}

func (c *Client) given() Credential {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.mu.login.given
}

// credentials returns the available credentials in the order to try them.
func (c *Client) credentials() (all []Credential) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if own := c.mu.login.own; own != nil {
		all = append(all, SessionToken(own.Session), RefreshToken(own.Refresh))
	}
	switch given := c.mu.login.given; given.provider {
	case "": // no credential was given
	case account.Email: // prefer tokens, so a reconnect does not count as a login
		if c.mu.login.token != (Credential{}) {
			all = append(all, c.mu.login.token)
		}
		all = append(all, given)
	default:
		all = slices.Insert(all, 0, given)
	}
	return all
}

func (c *Client) enterWith(
	ctx context.Context, credential Credential, resume *wire.ResumeToken,
) (*link, error) {
	o := c.options
	o.Credential, o.reconnecting = credential, c.user != grid.ID{}
	l, err := c.nodes.dial(ctx, &o, resume, c.stagger())
	if err != nil {
		return nil, err
	}
	if c.user != (grid.ID{}) && c.user != l.welcome.User {
		l.conn.Close()
		return nil, refusal{fault.New(fault.Unauthenticated, "the new credential belongs to "+
			"another user: this client is for %s, so dial a new client", c.user)}
	}
	if l.shown != credential {
		c.mu.Lock()
		c.mu.login.token = l.shown
		c.mu.Unlock()
	}
	if t := l.welcome.Tokens; t != nil { // these tokens replace the used refresh token
		c.keep(*t, credential)
	}
	return l, nil
}

// newCredential calls Options.NewCredential and validates the result.
func (c *Client) newCredential(ctx context.Context) (Credential, error) {
	type answer struct {
		credential Credential
		err        error
	}
	answered := make(chan answer, 1)
	go func() { // do not block on a callback that ignores its context
		credential, err := c.options.NewCredential(ctx)
		answered <- answer{credential, err}
	}()
	var a answer
	select {
	case a = <-answered:
	case <-ctx.Done():
		a.err = ctx.Err()
	}
	if a.err == nil {
		a.err = c.check(a.credential)
	}
	var f *fault.Error
	switch {
	case a.err == nil:
		return a.credential, nil
	case errors.As(a.err, &f) && !Retryable(f):
		return Credential{}, refusal{f}
	}
	return Credential{}, retryable(fault.New(fault.Unavailable, "no new credential: %v", a.err))
}

// keep stores newly issued tokens. If the login used the application's refresh token, the new
// refresh token replaces it. Otherwise the tokens become a fallback credential. Call keep before
// sending another frame, because the server invalidates the old refresh token when that frame
// arrives.
func (c *Client) keep(t wire.Tokens, used Credential) {
	c.mu.Lock()
	mine := used != c.mu.login.given || used.provider != wire.ProviderRefresh
	if mine {
		c.mu.login.own = &t
	} else {
		c.mu.login.given = RefreshToken(t.Refresh)
	}
	c.mu.Unlock()
	if !mine && c.options.Renewed != nil {
		c.options.Renewed(t)
	}
}

// planTokens schedules a token request if the credential can expire and the application cannot
// supply a new one. The caller holds mu.
func (c *Client) planTokens(now time.Time) {
	switch g := &c.mu.login; {
	case g.given.provider == account.Email:
		g.askAt = now
	case c.options.NewCredential != nil:
		g.askAt = time.Time{}
	case g.given.provider == wire.ProviderRefresh: // a refresh token will not expire soon
		g.askAt = now.Add(tokensEvery)
	case g.given.provider == wire.ProviderJWT, g.given.provider == wire.ProviderToken,
		g.given.provider == wire.ProviderLogin:
		g.askAt = now
	default:
		g.askAt = time.Time{}
	}
}

// requestTokens requests new tokens if they are due. The caller holds mu.
func (c *Client) requestTokens(now time.Time) {
	g := &c.mu.login
	if g.askAt.IsZero() || now.Before(g.askAt) {
		return
	}
	g.askAt = now.Add(tokensEvery)
	k := c.begin(&grid.Op{Kind: wire.KindToken}, 0)
	k.hook = func(err error) {
		in := pack.NewCursor(k.reply)
		t := new(wire.Tokens)
		switch code := fault.CodeOf(err); {
		case code == fault.Unimplemented, // this server does not issue tokens
			code == fault.Unauthenticated: // the player has logged out
			g.askAt = time.Time{}
		case err == nil && t.Decode(&in) == nil:
			g.received = t
		default: // retry soon, because the credential may be about to expire
			g.askAt = time.Now().Add(c.options.BackoffMax)
		}
	}
	c.enqueue(k)
}

// takeTokens stores any newly received tokens.
func (c *Client) takeTokens() {
	c.mu.Lock()
	t, given := c.mu.login.received, c.mu.login.given
	c.mu.login.received = nil
	c.mu.Unlock()
	if t != nil {
		c.keep(*t, given)
	}
}

// Tokens requests tokens for logging in later with SessionToken or RefreshToken. Only players have
// tokens.
func (c *Client) Tokens(ctx context.Context) (wire.Tokens, error) {
	k := c.begin(&grid.Op{Kind: wire.KindToken}, 0)
	return finish(ctx, c, k, func(in *pack.Cursor) (t wire.Tokens, err error) {
		err = t.Decode(in)
		return t, err
	})
}
