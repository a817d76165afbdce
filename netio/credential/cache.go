package credential

import (
	"crypto/subtle"
	"hash/maphash"
	"sync/atomic"
	"time"
)

const (
	// recentMax is the cache size: two tokens for each allowed HTTP connection.
	recentMax = 8192
	// recentBytesMax is the length of the longest token that is cached. Longer tokens are rare.
	recentBytesMax = 768
)

// Recent caches verified session tokens until they expire or are evicted. Callers must still check
// the account for revocation on every request. It is safe for concurrent use.
type Recent struct {
	logins *Logins
	seed   maphash.Seed
	all    [recentMax]atomic.Pointer[recentToken]
}

type recentToken struct {
	token       []byte
	login       Login
	from, until time.Time // the period in which this cache entry is valid
	keys        *keySet   // the keys that verified the token
}

// Recent returns an empty token cache.
func (l *Logins) Recent() *Recent { return &Recent{logins: l, seed: maphash.MakeSeed()} }

// Session verifies a session token and returns its claims, from the cache if possible. The returned
// Vars map is shared and must not be modified.
func (r *Recent) Session(token string) (Login, error) {
	if len(token) > recentBytesMax {
		return r.logins.Session(token)
	}
	place, now := &r.all[maphash.String(r.seed, token)%recentMax], r.logins.options.Now()
	keys := r.logins.options.Keys.current()
	if t := place.Load(); t != nil && t.keys == keys && t.is(token) &&
		!now.Before(t.from) && now.Before(t.until) {
		return t.login, nil
	}
	c := new(loginClaims)
	g, err := c.readLogin(r.logins.session, token)
	if l := r.logins; err != nil { // Nakama's tokens are not cached
		return l.readNakama(l.session, l.options.NakamaKeys().Session, token, err)
	}
	// Round(0) strips the monotonic clock reading, because token times use the wall clock.
	place.Store(&recentToken{[]byte(token), g, now.Round(0), c.ExpiresAt.Time, keys})
	return g, nil
}

func (t *recentToken) is(token string) bool {
	var room [recentBytesMax]byte
	return subtle.ConstantTimeCompare(t.token, append(room[:0], token...)) == 1
}
