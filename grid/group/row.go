package group

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record"
)

// stored is a Group together with its private counts of join requests and bans.
//
//codec:generate row order=uncapped,Name,Open,Creator,Texts,Most,requests,banned
type stored struct {
	Group
	requests int `doc:"requests"`
	banned   int `doc:"banned"`
	// the group was imported with a limit above MembersMax, and keeps it
	uncapped bool `doc:"uncapped,omitempty"`
}

// capacity returns how many members the group may have.
func (g *stored) capacity() int {
	if g.uncapped {
		return g.Most
	}
	return min(g.Most, MembersMax)
}

// load returns a group, nil if there is none.
func load(r record.Reader, id grid.ID) (*stored, error) {
	row, err := r.Get(Groups, record.UUID(id))
	if row == nil || err != nil {
		return nil, err
	}
	g, err := parseStored(row)
	return &g, err
}

func openValue(open bool) record.Value {
	if open {
		return record.Uint(1)
	}
	return record.Uint(0)
}

//codec:generate row
type takenName struct {
	name  string  `key:"name"`
	group grid.ID `column:"group_id"`
}

// membership is a user's state in a group. It has a row in the Members table unless the state is
// None.
//
//codec:generate row order=group
type membership struct {
	Standing
	group grid.ID `key:"group_id"`
}

func stateValue(s State) record.Value { return record.Uint(uint64(s.Number())) }

func parseState(v record.Value) State { return State(v.Uint() + 1) }

// find loads a user's membership in a group. Its State is None if there is no row.
func find(r record.Reader, group, user grid.ID) (membership, error) {
	s := membership{Standing{User: user}, group}
	row, err := r.Get(Members, s.key()...)
	if row == nil || err != nil {
		return s, err
	}
	return membershipOf(row), nil
}
