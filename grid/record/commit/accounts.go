package commit

import (
	"context"
	"errors"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
)

// Some writes must check that an account exists, and accounts are stored in slots. A group assumes
// that they all exist, and looks them up together before it commits. If one is missing, or takes
// longer than confirmTimeout, the transaction is rolled back and runs again with the results.

// confirmTimeout is how long an open transaction, which may hold locks, waits for slots.
const confirmTimeout = 5 * time.Millisecond

// An account lookup blocks its group, which may be the only one. The normal timeout is long enough
// for a leader election. After a failed lookup the short timeout applies for a while, so that one
// unavailable shard does not keep stalling all writes.
const (
	lookupTimeout      = 3 * time.Second
	lookupTimeoutShort = 50 * time.Millisecond
	shortLookupsFor    = time.Minute
)

var errLookUp = errors.New("accounts must be looked up first")

// accounts holds the pending and completed account lookups for one batch of writes.
type accounts struct {
	results map[grid.ID]error
	pending []grid.ID // assumed to exist, and not yet looked up
	running *lookup
	refuted bool // the transaction's last attempt was rolled back because of its assumptions
}

// open reports whether an account is still only assumed to exist.
func (a *accounts) open() bool { return len(a.pending) > 0 || a.running != nil }

// lookup is a search for accounts that runs in the background.
type lookup struct {
	users   []grid.ID
	timeout time.Duration
	errs    []error // one per user; valid once done is closed
	done    chan struct{}
}

// CheckAccount returns NOT_FOUND if a user has no account. An operation's grid.Commit function
// should make this check before changing any row.
func (x *trackedTx) CheckAccount(user grid.ID) error {
	a := x.accounts
	err, asked := a.results[user]
	if !asked {
		if a.results == nil {
			a.results = make(map[grid.ID]error)
		}
		a.results[user], a.pending = nil, append(a.pending, user)
	}
	return err
}

// confirm reports whether the group may commit, because all accounts that it assumed do exist.
func (g *group) confirm() bool {
	a := &g.accounts
	if a.open() {
		late := clock.Wait(g.committer.options.Clock, confirmTimeout, g.startLookup().done)
		a.refuted = late || !g.lookUp() || a.open()
	}
	return !a.refuted
}

// startLookup returns the running lookup. If there is none, it starts one for the pending users.
func (g *group) startLookup() *lookup {
	c, a := g.committer, &g.accounts
	if a.running != nil {
		return a.running
	}
	l := &lookup{a.pending, lookupTimeout, make([]error, len(a.pending)), make(chan struct{})}
	if g.now < c.shortLookupsUntil.Load() {
		l.timeout = lookupTimeoutShort
	}
	a.pending, a.running = nil, l
	go func() {
		defer close(l.done)
		ctx, cancel := context.WithTimeout(context.Background(), l.timeout)
		defer cancel()
		_ = call.Each(len(l.users), func(i int) error {
			if find := c.options.FindAccount; find != nil {
				l.errs[i] = find(ctx, l.users[i])
			}
			return nil
		})
	}()
	return l
}

// lookUp completes a lookup, stores its results, and reports whether it found all accounts.
func (g *group) lookUp() (found bool) {
	l := g.startLookup()
	<-l.done
	c, users := g.committer, l.users
	g.accounts.running, found = nil, true
	for i, err := range l.errs {
		switch fault.CodeOf(err) {
		case fault.OK:
		case fault.NotFound:
			g.accounts.results[users[i]] = fault.New(fault.NotFound, "user not found: %v", users[i])
		default:
			e := fault.New(fault.Unavailable, "look up the account of %v: %s; nothing was changed",
				users[i], fault.Of(err).Message)
			e.Retry = time.Second
			g.accounts.results[users[i]] = e
			// Switch to the short timeout for a while, but only if this lookup had the long one. If
			// failures with the short timeout extended that period, lookups on a slow but healthy
			// shard would fail forever.
			if l.timeout == lookupTimeout {
				c.shortLookupsUntil.Store(g.now + shortLookupsFor.Microseconds())
			}
		}
		found = found && g.accounts.results[users[i]] == nil
	}
	return found
}
