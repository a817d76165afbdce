package aged

import (
	"fmt"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process"
)

// A step must not end while replicas are still being copied.
func TestCheckReplicas(t *testing.T) {
	on := func(nodes ...int) string {
		var all []string
		for _, n := range nodes {
			all = append(all, fmt.Sprintf(`{"node":%d,"voter":%t,"reachable":%t}`, n, n != 8, n != 9))
		}
		return `{"replicas":[` + strings.Join(all, ",") + `]}`
	}
	for _, c := range []struct{ shards, problem, want string }{
		{on(1, 2, 3) + "," + on(1, 2, 4), "warning", ""},
		{on(1, 2, 3) + "," + on(1, 2, 4), "degraded", "a replica lags"},
		{on(1, 2, 3) + "," + on(1, 2, 3), "warning", "not spread evenly"},
		{on(1, 2, 3) + "," + on(1, 2, 3) + "," + on(1, 2, 4), "warning", "not spread evenly"},
		{on(1, 2, 3, 4), "warning", "has 4 replicas"},
		{on(1, 2, 3) + "," + on(1, 2, 8), "warning", "node 8 has no working replica"},
		{on(1, 2, 3) + "," + on(1, 2, 9), "warning", "node 9 has no working replica"},
	} {
		text := fmt.Appendf(nil, `{"shards":[%s],"problems":[{"status":%q,"check":"lag","text":"a replica lags"}]}`,
			c.shards, c.problem)
		status, err := process.Decode[process.Status](text, nil)
		if err == nil {
			err = checkReplicas(&status, 4)
		}
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %q", text, err, c.want)
		}
	}
}
