package conns

import (
	"net"
	"sync"
)

// quota shares a limited resource among clients. It is safe for concurrent use.
//
// Usage is tracked per HTTP route and per client IP network. With no other load, one route can take
// half of the total, one network a quarter, and one network on one route an eighth. These shares
// shrink as the quota fills, which leaves room for newcomers.
type quota struct {
	total int
	small int // claims above this amount may not use the last quarter of the total

	mu   sync.Mutex
	used int
	held map[holder]int // the sum of each holder's claims
}

// holder is a key by which quota usage is tracked: a client IP network, an HTTP route, or both.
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

// holders yields each holder that c is charged to: its route, its network, and the two combined.
// Each holder may use at most 1/parts of the quota.
func (c *claim) holders(yield func(h holder, parts int) bool) {
	if c.route != "" && !yield(holder{route: c.route}, 2) {
		return
	}
	if c.network != 0 && yield(holder{network: c.network}, 4) && c.route != "" {
		yield(holder{c.network, c.route}, 8)
	}
}

// replace releases the claim in held, and reserves want in its place. If want is larger and exceeds
// the quota, replace leaves held empty and returns false.
func (q *quota) replace(held *claim, want claim) bool {
	if held.amount == 0 && want.amount == 0 {
		return true
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	q.add(held, -held.amount)
	fits := want.amount <= held.amount || q.fits(&want)
	if *held = (claim{}); fits {
		*held = want
		q.add(held, held.amount)
	}
	return fits
}

// release returns the claim in held to the quota, and leaves held empty.
func (q *quota) release(held *claim) { q.replace(held, claim{}) }

func (q *quota) fits(c *claim) bool {
	free, reserved := q.total-q.used, 0
	if c.amount > q.small {
		reserved = q.total / 4
	}
	for h, parts := range c.holders {
		if q.held[h]*(parts-1) >= free {
			return false
		}
	}
	return c.amount <= free-reserved
}

func (q *quota) add(c *claim, amount int) {
	if q.used += amount; q.held == nil {
		q.held = make(map[holder]int)
	}
	for h := range c.holders {
		if sum := q.held[h] + amount; sum != 0 {
			q.held[h] = sum
		} else {
			delete(q.held, h)
		}
	}
}

// usage returns the sum of all claims.
func (q *quota) usage() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.used
}

// limitedNetwork returns the client's network, or 0 if it is exempt from per-address limits.
func (s *Server) limitedNetwork(client net.Addr) network {
	if n, a := networkOf(client); s.limits.Load().applyTo(a) {
		return n
	}
	return 0
}
