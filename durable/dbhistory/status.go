package dbhistory

import (
	"context"
	"slices"
	"time"

	"github.com/thronggrid/throng/durable/sql"
	"github.com/thronggrid/throng/grid/core/clock"
)

// surveyEvery is how often a node with a list of hosts looks for a second primary.
const surveyEvery = 5 * time.Second

// Status describes a node's use of the database.
type Status struct {
	Serving  bool     // transactions are admitted, and the last heartbeat was written
	Checked  bool     // the last search for lost commits has succeeded, or is hopeless
	Unmarked bool     // the database answers, but marks keep failing
	Obstacle Obstacle // why the node does not move to a server that it reaches
}

// Status returns the result of the node's last step.
func (k *Keeper) Status() Status {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.status
}

// Admitted reports whether the node has checked the chosen server, and sends transactions there.
func (k *Keeper) Admitted() bool { return k.admitted.Load() != nil }

// Servers returns the name of the chosen server, and of the others that accept this node's writes.
func (k *Keeper) Servers() (chosen string, others []string) {
	k.mu.Lock()
	defer k.mu.Unlock()
	seen := []string{k.state.Choice.Server}
	chosen = k.state.Choice.Name
	for _, server := range k.servers {
		if server.ID == k.state.Choice.Server {
			chosen = server.Name // the choice may have been made with another URL
		}
		if !slices.Contains(seen, server.ID) {
			seen = append(seen, server.ID)
			others = append(others, server.Name)
		}
	}
	return chosen, others
}

// Hosts returns the hosts of this node's URL that last led to the chosen server. Do not modify the
// result.
func (k *Keeper) Hosts() []string {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.hosts
}

// survey returns the servers that this node reaches, and records them for Servers and Hosts.
func (k *Keeper) survey(ctx context.Context) []sql.Server {
	choice := k.choice()
	servers, err := k.options.Store.Survey(ctx)
	if err != nil { // normal for a standby, and requests log an outage
		k.log.Debug("a host of the database accepts no writes", "error", err)
	}
	var hosts []string
	for _, server := range servers {
		if server.ID == choice.Server {
			hosts = append(hosts, server.Host)
		}
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.state.Choice.Server != choice.Server { // a slow survey must not undo a move
		return servers
	}
	k.servers = servers
	if hosts != nil {
		k.hosts = hosts
	}
	return servers
}

// keepSurveying keeps Servers current while the node is serving. A single host is surveyed only
// until it leads to the chosen server again.
func (k *Keeper) keepSurveying(ctx context.Context) {
	hasList := len(k.options.Store.Hosts()) > 1
	for clock.Wait(k.clock, surveyEvery, ctx.Done()) {
		_, others := k.Servers()
		if hasList || len(others) > 0 {
			k.survey(ctx)
		}
	}
}
