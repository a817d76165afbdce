package purchase

import (
	"context"
	"net/http"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/netio/provider"
)

// cachedTokens is how many accounts the cache holds. Scripts can pass credentials of their own.
const cachedTokens = 64

// tokenCache holds the server's OAuth access token for each account at a store.
type tokenCache struct {
	mu  sync.Mutex
	all map[purchase.Credentials]*accessToken
}

type accessToken struct {
	lock    chan struct{} // held while the token is read or fetched, so that callers share a fetch
	value   string
	expires time.Time
}

func (c *tokenCache) entry(account purchase.Credentials) *accessToken {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.all[account] == nil {
		if c.all == nil || len(c.all) == cachedTokens {
			c.all = make(map[purchase.Credentials]*accessToken)
		}
		c.all[account] = &accessToken{lock: make(chan struct{}, 1)}
	}
	return c.all[account]
}

// login describes how the server authenticates to a store.
type login struct {
	account purchase.Credentials
	request func() (request, error)   // builds the request for an access token
	header  func(token string) string // builds the Authorization header
}

// sendAs sends a request with an access token. If the store rejects the token, sendAs retries once
// with a new one.
func (s session) sendAs(ctx context.Context, l login, q request) (r response, err error) {
	token := ""
	for range 2 {
		if token, err = s.token(ctx, l, token); err != nil {
			return r, err
		}
		q.Authorization = l.header(token)
		if r, err = s.send(ctx, q); r.status != http.StatusUnauthorized {
			return r, err
		}
	}
	return r, s.badCredentials(r.status)
}

// token returns the cached access token, or a new one if that has expired or was rejected.
func (s session) token(ctx context.Context, l login, rejected string) (string, error) {
	t := s.tokens.entry(l.account)
	select {
	case t.lock <- struct{}{}:
		defer func() { <-t.lock }()
	case <-ctx.Done():
		return "", s.outage("%s", provider.Cause(ctx.Err()))
	}
	if t.value != rejected && time.Now().Before(t.expires) {
		return t.value, nil
	}
	q, err := l.request()
	if err != nil {
		return "", err
	}
	r, err := s.send(ctx, q)
	if err != nil {
		return "", err
	}
	var reply struct {
		Token   string `json:"access_token"`
		Seconds int32  `json:"expires_in"`
	}
	if s.decode(r, &reply) != nil || reply.Token == "" {
		return "", s.badCredentials(r.status)
	}
	t.value = reply.Token
	t.expires = time.Now().Add(time.Duration(reply.Seconds)*time.Second - time.Minute)
	return t.value, nil
}

// badCredentials is retryable, so that clients keep their receipts until an operator has acted.
func (s session) badCredentials(status int) error {
	return s.outage("it rejects the server's credentials with status %d", status)
}
