package conns

import (
	"net"
	"sync"
	"sync/atomic"

	"github.com/cespare/xxhash/v2"
)

// quota shares a limited resource among clients. It is safe for concurrent use.
//
// Usage is tracked per HTTP route and per client IP network. With no other load, one route can take
// half of the total, one network a quarter, and one network on one route an eighth. These shares
// shrink as the quota fills, which leaves room for newcomers.
type quota struct {
	total int
	small int // claims above this amount may not use the last quarter of the total

	used atomic.Int64
	// routes is indexed by a hash, because clients choose their routes. Two routes rarely collide,
	// and then share one half.
	routes   [1024]atomic.Int64
	networks [networkStripes]struct {
		sync.Mutex
		held map[holder]int // the sum of each holder's claims
	}
}

// holder is a client IP network, on one HTTP route or on all.
type holder struct {
	network network
	route   string
}

// claim is an amount taken from a quota. The zero claim holds nothing.
type claim struct {
	amount  int
	network network // 0 if the client is exempt from per-address limits
	route   string  // empty if the claim is not limited by route
}

// holders yields the network that c is charged to, and that network on its route. Each holder may
// use at most 1/parts of the quota.
func (c *claim) holders(yield func(h holder, parts int) bool) {
	if yield(holder{network: c.network}, 4) && c.route != "" {
		yield(holder{c.network, c.route}, 8)
	}
}

// replace releases the claim in held, and reserves want in its place. If want is larger and exceeds
// the quota, replace leaves held empty and returns false.
func (q *quota) replace(held *claim, want claim) bool {
	if held.amount == 0 && want.amount == 0 {
		return true
	}
	released := *held
	*held = claim{}
	q.charge(&released, -released.amount)
	if want.amount <= released.amount {
		q.used.Add(int64(want.amount - released.amount))
	} else if !q.reserve(&want, released.amount) {
		q.used.Add(int64(-released.amount))
		return false
	}
	q.charge(&want, want.amount)
	*held = want
	return true
}

// release returns the claim in held to the quota, and leaves held empty.
func (q *quota) release(held *claim) { q.replace(held, claim{}) }

// reserve adds a claim to the total if it fits. The claim replaces a released amount. Concurrent
// claims can exceed a share a little, but never the total.
func (q *quota) reserve(c *claim, released int) bool {
	for {
		used := q.used.Load()
		others := int(used) - released
		if !q.fits(c, q.total-others) {
			return false
		}
		if q.used.CompareAndSwap(used, int64(others+c.amount)) {
			return true
		}
	}
}

func (q *quota) fits(c *claim, free int) bool {
	reserved := 0
	if c.amount > q.small {
		reserved = q.total / 4
	}
	if c.amount > free-reserved {
		return false
	}
	if c.route != "" && int(q.route(c).Load()) >= free {
		return false
	}
	if c.network == 0 {
		return true
	}
	stripe := &q.networks[c.network.stripe()]
	stripe.Lock()
	defer stripe.Unlock()
	for h, parts := range c.holders {
		if stripe.held[h]*(parts-1) >= free {
			return false
		}
	}
	return true
}

func (q *quota) route(c *claim) *atomic.Int64 {
	return &q.routes[xxhash.Sum64String(c.route)%uint64(len(q.routes))]
}

// charge adds an amount to the usage of a claim's route and network.
func (q *quota) charge(c *claim, amount int) {
	if amount == 0 {
		return
	}
	if c.route != "" {
		q.route(c).Add(int64(amount))
	}
	if c.network == 0 {
		return
	}
	stripe := &q.networks[c.network.stripe()]
	stripe.Lock()
	defer stripe.Unlock()
	if stripe.held == nil {
		stripe.held = make(map[holder]int)
	}
	for h := range c.holders {
		stripe.held[h] += amount
		if stripe.held[h] == 0 {
			delete(stripe.held, h)
		}
	}
}

// usage returns the sum of all claims.
func (q *quota) usage() int { return int(q.used.Load()) }

// limitedNetwork returns the client's network, or 0 if it is exempt from per-address limits.
func (s *Server) limitedNetwork(client net.Addr) network {
	if n, a := networkOf(client); s.limits.Load().applyTo(a) {
		return n
	}
	return 0
}
