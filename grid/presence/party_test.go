package presence

import (
	"slices"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

// guests is a fake grid.Parties. Its single party admits only the invited sessions.
type guests struct {
	invited, here []grid.SessionID
	over          bool
}

func (g *guests) Came(_ *grid.Turn, _ []byte, _ grid.ID, at grid.Address, _ grid.Names) error {
	if !slices.Contains(g.invited, at.Session) {
		return fault.New(fault.NotFound, "no place")
	}
	g.here = append(g.here, at.Session)
	return nil
}

func (g *guests) Gone(_ *grid.Turn, _ []byte, s grid.SessionID) bool {
	g.here = slices.DeleteFunc(g.here, func(is grid.SessionID) bool { return is == s })
	return !g.over
}

// TestParty checks that a party can reject joins to its stream, and is notified of joins and leaves. Once the party has
// ended, leaves must no longer be broadcast.
func TestParty(t *testing.T) {
	id := person(99)
	key := grid.AppendKey(nil, grid.StreamParty, id[:])
	g := &guests{invited: []grid.SessionID{session(1), session(2)}}
	s := New()
	do := func(kind grid.Kind, r request) *turn {
		t.Helper()
		turn := newTurn()
		turn.Members, turn.Parties = s, g
		if _, err := s.Apply(&turn.Turn, kind, bodyOf(r), nil); err != nil {
			t.Fatal(err)
		}
		return turn
	}
	come := func(i int) *turn {
		return do(KindEnter, &EnterRequest{Key: key, Session: session(i), User: person(i), HasStatus: true})
	}
	told := func(t *turn) bool {
		return slices.ContainsFunc(t.Effects.Pushes, func(p grid.Push) bool { return p.Kind == KindChange })
	}
	if in := come(1); len(in.sent) > 0 || !told(in) || !told(come(2)) {
		t.Error("who is invited does not come")
	}
	if out := come(3); len(out.sent) != 1 || out.sent[0].kind != KindDropped || told(out) {
		t.Errorf("who is not invited: %+v", out.sent)
	}
	if !told(do(KindLeave,
		&LeaveRequest{key, session(1), false})) || !slices.Equal(g.here, []grid.SessionID{session(2)}) {
		t.Errorf("one has left, and here are %v", g.here)
	}
	g.over = true
	if told(do(KindLeave, &LeaveRequest{key, session(2), false})) || len(g.here) > 0 {
		t.Error("the party is over, and somebody hears who leaves")
	}
}
