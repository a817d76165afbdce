package grid

// Priority determines when a node that is short of CPU time refuses a player's request. Operations
// and the routes of Nakama's API declare it, and all transports apply it in the same way.
type Priority uint8

// The priorities, from the last to be refused to the first. Zero selects a default. Package
// conns compares them by that order. Op.Frees is about disk and memory, and implies no priority.
const (
	// Essential requests are never refused. They keep a running match or a session going, or end
	// one.
	Essential Priority = 1 + iota
	// Ordinary requests are refused once more are in progress than the node can finish promptly.
	Ordinary
	// NewMatch requests are also refused while running matches need all of the CPU time, because
	// each would add minutes of match data.
	NewMatch
	// NewPlayer requests are logins. They wait while the node is late, and are refused when
	// NewMatch requests are.
	NewPlayer
)

// EffectivePriority returns o.Priority or its default. A read from memory is essential, because it
// costs little more than its refusal. So is relayed data, which belongs to a running match.
func (o *Op) EffectivePriority() Priority {
	switch {
	case o.Priority != 0:
		return o.Priority
	case o.Write || o.Serve != nil:
		return Ordinary
	}
	return Essential
}
