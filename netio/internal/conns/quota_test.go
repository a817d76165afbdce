package conns

import (
	"sync"
	"testing"
)

func TestQuotaShares(t *testing.T) {
	type step struct {
		claim
		granted int // how often the claim is granted before it is refused
	}
	for name, steps := range map[string][]step{
		"routes":       {{claim{1, 0, "a"}, 512}, {claim{1, 0, "b"}, 256}, {claim{1, 0, "c"}, 128}},
		"networks":     {{claim{1, 1, ""}, 256}, {claim{1, 2, ""}, 192}},
		"large claims": {{claim{2, 0, ""}, 384}, {claim{1, 0, ""}, 256}},
		"a network beside its callers of a slow route": {
			{claim{1, 1, "slow"}, 128}, {claim{1, 0, "slow"}, 384}, {claim{1, 1, "login"}, 32}},
	} {
		q := quota{total: 1024, small: 1}
		var all []claim
		for _, s := range steps {
			n := 0
			for held := (claim{}); q.replace(&held, s.claim); held = (claim{}) {
				all, n = append(all, held), n+1
			}
			if n != s.granted {
				t.Errorf("%s: %+v was granted %d times", name, s, n)
			}
		}
		for i := range all {
			q.release(&all[i])
		}
		checkUnused(t, &q)
	}
}

func checkUnused(t *testing.T, q *quota) {
	t.Helper()
	if q.usage() != 0 {
		t.Errorf("%d is still used", q.usage())
	}
	for i := range q.routes {
		if n := q.routes[i].Load(); n != 0 {
			t.Errorf("a route still uses %d", n)
		}
	}
	for i := range q.networks {
		if held := q.networks[i].held; len(held) > 0 {
			t.Errorf("networks still use %v", held)
		}
	}
}

func TestConcurrentClaimsKeepTheTotal(t *testing.T) {
	q := quota{total: 100, small: 100}
	var all sync.WaitGroup
	for n := range 8 {
		all.Go(func() {
			var held claim
			for i := range 2000 {
				q.replace(&held, claim{amount: i * 7 % 60, network: network(n % 3), route: "ab"[:n%3]})
				if used := q.usage(); used > q.total {
					t.Errorf("%d of %d are used", used, q.total)
				}
			}
			q.release(&held)
		})
	}
	all.Wait()
	checkUnused(t, &q)
}

func TestRouteOf(t *testing.T) {
	for path, want := range map[string]string{
		"/": "/", "/v2/rpc/Buy": "/v2/rpc/buy", "/v2/storage/saves/ann/x": "/v2/storage/saves",
		"/v2/account/authenticate/email/x": "/v2/account/authenticate/email",
	} {
		if got := routeOf(path); got != want {
			t.Errorf("%s: %s", path, got)
		}
	}
}
