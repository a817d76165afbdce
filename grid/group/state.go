package group

import (
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// State says how a user stands to a group.
type State uint8

// The states. Superadmins, admins and members are in the group.
const (
	None       State = iota // a stranger; in requests: not said
	Superadmin              // may do everything; a group always has one
	Admin                   // looks after the group, its members and the other admins
	Member
	Request // wants to join a closed group
	Banned  // cannot join
)

// Words returns what the states are called, by their numbers.
func (State) Words() []string {
	return []string{"none", "superadmin", "admin", "member", "request", "banned"}
}

// In says whether who is in this state is in the group.
func (s State) In() bool { return s >= Superadmin && s <= Member }

// Number returns the number that Nakama has for a state, from 0 for a superadmin; None has none.
func (s State) Number() int { return int(s) - 1 }

var errState = fault.New(fault.InvalidArgument, "Invalid state - state must be between 0 and 4.")

// StateOf returns the state that Nakama has a number for.
func StateOf(n int64) (State, error) {
	if n < 0 || n > int64(Banned.Number()) {
		return None, errState
	}
	return State(n + 1), nil
}

// appendState appends the number of a state, nil for None.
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
