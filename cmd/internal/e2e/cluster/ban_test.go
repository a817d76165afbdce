package cluster_test

import (
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/client"
)

// bans checks that a ban issued on one node closes the player's connections to the other two nodes. Logins must then
// fail until the ban is lifted.
func (o *testCluster) bans() {
	o.Helper()
	const id = "cheater-0001"
	works := func(c *client.Client) error {
		_, err := c.FindAccount(o.Context(), account.FindRequest{})
		return err
	}
	var connected []*client.Client
	for node := range 2 {
		c, err := o.enter(node, id)
		program.Must(o.T, err)
		defer c.Close()
		program.Must(o.T, works(c))
		connected = append(connected, c)
	}
	o.says(2, "is banned", "user", "ban", "custom:"+id)
	for _, c := range connected {
		program.Eventually(o.T, "the session has ended", func() bool {
			return fault.CodeOf(works(c)) == fault.FailedPrecondition
		})
	}
	_, err := o.enter(1, id)
	if fault.CodeOf(err) != fault.PermissionDenied {
		o.Errorf("a banned player logs in: %v", err)
	}
	o.says(0, "may log in again", "user", "unban", "custom:"+id)
	c, err := o.enter(1, id)
	program.Must(o.T, err)
	defer c.Close()
	program.Must(o.T, works(c))
}

// enter logs a player in on a node.
func (o *testCluster) enter(node int, id string) (*client.Client, error) {
	return program.Dial(o.Context(), o.Nodes[node].Place.Client, client.Options{Credential: client.Custom(id)})
}
