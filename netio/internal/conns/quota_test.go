package conns

import "testing"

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
		if q.usage() != 0 || len(q.held) != 0 {
			t.Errorf("%s: %d is still used, by %v", name, q.usage(), q.held)
		}
	}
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
