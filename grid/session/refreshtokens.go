package session

import (
	"cmp"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

var (
	errSpent = fault.Define(fault.Unauthenticated, "session.token_used",
		"the refresh token was used before: log in with other credentials, and keep the newest "+
			"token")
	errExpired = fault.New(fault.Unauthenticated,
		"the refresh token has expired: log in with other credentials")
	errSpentUser = fault.New(fault.Unauthenticated,
		"this user has used %d refresh tokens that have not expired yet: "+
			"log in with other credentials", SpentPerUserMax)
	errSpentSlot = &fault.Error{Code: fault.ResourceExhausted, Retry: time.Minute,
		Message: "too many refresh tokens were used lately: " +
			"log in with other credentials, or ask again in a minute"}
)

// spent is the set of refresh tokens that have been used to open a session. Each token is
// remembered until it expires.
type spent struct {
	byUser tree[token] // sorted by user, then expiry
	// firsts holds each user's earliest token expiry, sorted by time. It is derived from byUser, so
	// clones omit it and Decode rebuilds it.
	firsts tree[first]
}

// token is a used refresh token.
type token struct {
	user  grid.ID
	until int64 // logical time at which the token expires
	id    grid.ID
	// opened is the session that was opened with this token. It is reset to 0 once the client
	// confirms that it received the session. Until then the token can be reused, as long as the
	// session exists.
	opened grid.SessionID
}

type first struct {
	until int64
	user  grid.ID
}

func tokenLess(a, b token) bool {
	return cmp.Or(compareIDs(&a.user, &b.user), cmp.Compare(a.until, b.until),
		compareIDs(&a.id, &b.id)) < 0
}

func firstLess(a, b first) bool {
	return cmp.Or(cmp.Compare(a.until, b.until), compareIDs(&a.user, &b.user)) < 0
}

// due returns the logical time at which the next token expires.
func (p *spent) due() int64 {
	if f, ok := p.firsts.Min(); ok {
		return f.until
	}
	return never
}

// first returns the user's token with the earliest expiry.
func (p *spent) first(user *grid.ID) (t token, ok bool) {
	return p.find(user, func(token) bool { return true })
}

// each calls f for each of a user's used refresh tokens, until f returns false.
func (p *spent) each(user *grid.ID, f func(token) bool) {
	p.byUser.Ascend(token{user: *user, until: -never - 1}, func(t token) bool {
		return t.user == *user && f(t)
	})
}

// find returns the user's first token that satisfies the predicate.
func (p *spent) find(user *grid.ID, is func(token) bool) (t token, ok bool) {
	p.each(user, func(x token) bool {
		if is(x) {
			t, ok = x, true
		}
		return !ok
	})
	return t, ok
}

// room returns an error if no more used refresh tokens can be recorded for the user or the slot.
// The user's expired tokens do not count towards the limits.
func (p *spent) room(user *grid.ID, stamp int64) error {
	count, expired := 0, 0
	p.each(user, func(x token) bool {
		count++
		if x.until <= stamp {
			expired++
		}
		return true
	})
	switch {
	case count-expired >= SpentPerUserMax:
		return errSpentUser
	case p.byUser.Len()-expired >= SpentPerSlotMax:
		return errSpentSlot
	}
	return nil
}

// use records a refresh token as used, and drops the same user's expired tokens.
func (p *spent) use(t token, stamp int64) {
	for p.drop(&t.user, stamp) {
		continue
	}
	if old, again := p.find(&t.user, func(x token) bool { return x.id == t.id }); again {
		t.until = old.until
	}
	p.add(t)
}

// confirm prevents any reuse of the refresh token that opened a session. It is called once the
// client is known to have received the session's welcome message.
func (p *spent) confirm(user *grid.ID, opened grid.SessionID) {
	t, ok := p.find(user, func(x token) bool { return x.opened != 0 && x.opened == opened })
	if ok {
		t.opened = 0
		p.byUser.Set(t)
	}
}

func (p *spent) add(t token) {
	old, some := p.first(&t.user)
	p.byUser.Set(t)
	if some && old.until <= t.until {
		return
	}
	if some {
		p.firsts.Delete(first{old.until, old.user})
	}
	p.firsts.Set(first{t.until, t.user})
}

// drop removes the user's earliest token if it has expired, and reports whether it did.
func (p *spent) drop(user *grid.ID, stamp int64) bool {
	old, some := p.first(user)
	if !some || old.until > stamp {
		return false
	}
	p.byUser.Delete(old)
	p.firsts.Delete(first{old.until, old.user})
	if next, some := p.first(user); some {
		p.firsts.Set(first{next.until, next.user})
	}
	return true
}

// expire drops expired tokens. The budget argument limits how many.
func (p *spent) expire(stamp int64, budget int) {
	for ; budget > 0; budget-- {
		f, some := p.firsts.Min()
		if !some || !p.drop(&f.user, stamp) {
			return
		}
	}
}
