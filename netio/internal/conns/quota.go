package conns

import (
	"net"
	"sync"
)

// quota shares a limited resource among clients. It is safe for concurrent use.
//
// A route gets more only while it holds less than the free amount, and a network only while it
// holds less than a third of the free amount. One route can therefore take half of the total, and
// one network a quarter. The shares shrink as the quota fills, which leaves room for newcomers.
type quota struct {
	total int
	small int // claims above this amount may not use the last quarter of the total

	mu       sync.Mutex
	used     int
	networks holdings[network]
	routes   holdings[string]
}

// claim is an amount taken from a quota. The zero claim holds nothing.
type claim struct {
	amount  int
	network network // 0 if the client is exempt from per-address limits
	route   string  // empty if the claim is not limited by route
}

// holdings maps each holder to the sum of its claims. The zero key is not tracked.
type holdings[K comparable] map[K]int

func (h *holdings[K]) add(key K, amount int) {
	var untracked K
	if key == untracked {
		return
	}
	if *h == nil {
		*h = make(holdings[K])
	}
	if sum := (*h)[key] + amount; sum != 0 {
		(*h)[key] = sum
	} else {
		delete(*h, key)
	}
}

// replace exchanges the claim in held for the wanted one. If that is larger and does not fit, it
// leaves held empty and returns false.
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
	return c.amount <= free-reserved && q.routes[c.route] < free && 3*q.networks[c.network] < free
}

func (q *quota) add(c *claim, amount int) {
	q.used += amount
	q.networks.add(c.network, amount)
	q.routes.add(c.route, amount)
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
