package deploy_test

import (
	"fmt"
	"testing"

	"github.com/thronggrid/throng/grid/fault"
)

func TestRollback(t *testing.T) {
	inCluster(t, func(c *cluster) {
		c.level = 5
		n := c.start(1, says("1"))
		for version := 2; version <= 15; version++ { // reloads of the same files displace nothing
			n.write(says(fmt.Sprint(min(version, 7))))
			if err := n.Reload(c.Context()); err != nil {
				c.Fatal(err)
			}
		}
		if _, err := n.Rollback(c.Context(), 1); fault.CodeOf(err) != fault.NotFound {
			c.Errorf("a version that is no longer kept: %v", err)
		}
		for _, step := range [][2]uint64{{0, 6}, {5, 5}, {2, 2}} {
			if _, err := n.Rollback(c.Context(), step[0]); err != nil {
				c.Fatal(err)
			}
			if _, err := n.Rollback(c.Context(), 0); fault.CodeOf(err) != fault.FailedPrecondition {
				c.Errorf("a repeated rollback: %v", err)
			}
			c.allSay(fmt.Sprint(step[1]), n)
		}
		n.stop()
		c.allSay("2", c.start(1, says("7")), c.start(2, ""))
	})
}
