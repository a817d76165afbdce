package stores_test

import (
	"os"
	"os/exec"
	"testing"

	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/durable/recordtest/stores"
)

// TestFeaturesOnADatabase reruns the feature tests on a database with injected conflicts, disconnects and delays.
func TestFeaturesOnADatabase(t *testing.T) {
	proxy, through := postgres.NewProxy(t, postgres.Start(t).Empty(t))
	proxy.Cuts.Store(1000)
	proxy.Conflicts.Store(100)
	proxy.Delays.Store(1000)
	proxy.Up(t)
	const skip = "-skip=^TestCluster$" // those tests start a database of their own
	for _, args := range [][]string{
		{"./grid/profile", "./grid/notification/blackbox", "./grid/purchase", "./grid/group",
			"./grid/account/blackbox"},
		{"./grid/storage", "./grid/index", "./grid/wallet", "./grid/friend/blackbox",
			"./grid/group/blackbox", "./grid/chat/history", "./grid/record/commit",
			"-rapid.checks=5", "-rapid.nofailfile"},
	} {
		c := exec.Command("go", append([]string{"test", "-count=1", "-vet=off", "-p=1", skip}, args...)...)
		c.Dir, c.Env = "../../..", append(os.Environ(), stores.Variable+"="+through)
		if out, err := c.CombinedOutput(); err != nil {
			t.Errorf("%v\n%s", err, out)
		}
	}
}
