package group

import (
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// State is a user's role or membership status in a group.
type State uint8

// The membership states. Only Superadmin, Admin and Member count as being in the group.
const (
	None       State = iota // not in the group; in a request, means "not specified"
	Superadmin              // may do everything; a group always has one
	Admin                   // manages the group, its members and other admins
	Member
	Request // wants to join a closed group
	Banned  // was banned from the group and cannot rejoin
)

// Words returns the names of the states, indexed by value.
func (State) Words() []string {
	return []string{"none", "superadmin", "admin", "member", "request", "banned"}
}

// In reports whether a user in this state belongs to the group.
func (s State) In() bool { return s >= Superadmin && s <= Member }

// Number returns Nakama's number for the state, starting at 0 for Superadmin. None has no valid
// number.
func (s State) Number() int { return int(s) - 1 }

var errState = fault.New(fault.InvalidArgument, "Invalid state - state must be between 0 and 4.")

// StateOf converts Nakama's state number to a State.
func StateOf(n int64) (State, error) {
	if n < 0 || n > int64(Banned.Number()) {
		return None, errState
	}
	return State(n + 1), nil
}

// appendState encodes a membership state as Nakama's number for it, or as nil for None.
//
//protocol:wire number?=superadmin,admin,member,request,banned
func appendState(b []byte, s State) []byte {
	if s == None {
		return pack.AppendNil(b)
	}
	return pack.AppendUint(b, uint64(s.Number()))
}

func readState(in *pack.Cursor) (State, error) {
	if in.Nil() {
		return None, nil
	}
	n := in.Int()
	if err := in.Err(); err != nil {
		return None, err
	}
	return StateOf(n)
}
