package dbhistory

import "slices"

// Status describes a node's use of the database.
type Status struct {
	Serving  bool     // transactions are admitted, and the last heartbeat was written
	Checked  bool     // the last search for lost commits has succeeded, or is hopeless
	Unmarked bool     // the database answers, but marks keep failing
	Replaced bool     // the URL leads to another server in place of the chosen one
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
