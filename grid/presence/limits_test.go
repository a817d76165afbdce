package presence

import (
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// crowd adds a stream with n presences. Its key must sort after the other streams' keys.
func crowd(s *Streams, key []byte, n int) *Streams {
	var keys, values [valueRoom]byte
	for i := range n {
		m := member{session: grid.SessionID(i + 1), user: person(i)}
		s.members.Append(memberKey(keys[:0], key, shownPart, m.session), m.value(values[:0], key))
	}
	s.streams++
	s.setCounts(key, stream{len: n, seen: n}, addShare(make([]byte, sharesAt), 0, n))
	return s
}

// scatter returns n streams with one presence each.
func scatter(n int) *Streams {
	s := New()
	for i := range n {
		s.replace(status(i), stream{}, member{}, member{session: grid.SessionID(i + 1), user: person(i)})
	}
	return s
}

// TestFullStreamOrSlot checks that a join has no effect except to send a rejection to the user's slot. Existing members
// must still be able to update their status and leave.
func TestFullStreamOrSlot(t *testing.T) {
	hall := room("hall")
	crowded, scattered := crowd(New(), hall, MembersMax), scatter(StreamsPerSlotMax)
	packed := crowd(crowded.Clone(), room("wing"), MembersPerSlotMax-MembersMax)
	for name, c := range map[string]struct {
		s          *Streams
		there, key []byte // keys of a stream that session 1 is on, and of a stream that rejects joins
		say        string
	}{
		"stream":              {crowded, hall, hall, "use several"},
		"streams of a slot":   {scattered, status(0), hall, "use another name"},
		"presences of a slot": {packed, hall, room("side"), "use another name"},
	} {
		const late = 2_000_000
		r := EnterRequest{Key: c.key, Session: session(late), User: person(late), HasStatus: true}
		turn := newTurn()
		streams, members := c.s.Len()
		if _, err := c.s.Apply(&turn.Turn, KindEnter, bodyOf(&r), nil); err != nil {
			t.Fatal(err)
		}
		if turn.pushes() != nil || len(turn.sent) != 1 || c.s.Present(c.key, r.Session) {
			t.Fatalf("%s: %v, %v", name, turn.pushes(), turn.sent)
		}
		checkDropped(t, turn, &r, c.say)
		if a, b := c.s.Len(); a != streams || b != members {
			t.Errorf("%s: %d and %d, were %d and %d", name, a, b, streams, members)
		}
		again := EnterRequest{Key: c.there, Session: 1, User: person(0), HasStatus: true, Status: []byte("new")}
		if pushes, sent, err := do(c.s, KindEnter, &again); len(pushes) != 2 || sent != nil || err != nil {
			t.Errorf("%s: another status: %v, %v, %v", name, pushes, sent, err)
		}
		r.HasStatus = false
		if pushes, sent, err := do(c.s, KindEnter, &r); pushes != nil || sent != nil || err != nil {
			t.Errorf("%s: bound again: %v, %v, %v", name, pushes, sent, err)
		}
		r.HasStatus = true
		if _, _, err := do(c.s, KindLeave, &LeaveRequest{c.there, 1, false}); err != nil {
			t.Fatal(err)
		}
		if pushes, sent, err := do(c.s, KindEnter, &r); len(pushes) != 2 || sent != nil || err != nil {
			t.Errorf("%s: with room: %v, %v, %v", name, pushes, sent, err)
		}
	}
}

func checkDropped(t *testing.T, turn *turn, r *EnterRequest, say string) {
	t.Helper()
	in := pack.NewCursor(turn.sent[0].body)
	var d DroppedRequest
	err := d.decode(&in)
	if err != nil || in.Done() != nil || d.User != r.User || d.Session != r.Session ||
		string(d.Key) != string(r.Key) || d.Code != fault.ResourceExhausted ||
		!strings.Contains(d.Message, say) {
		t.Errorf("%+v, %v, %v", d, err, in.Done())
	}
	if turn.sent[0].kind != KindDropped || turn.sent[0].to != grid.SlotOf(r.User[:]) {
		t.Errorf("%#04x to slot %d", uint16(turn.sent[0].kind), turn.sent[0].to)
	}
}
