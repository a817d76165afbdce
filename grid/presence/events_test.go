package presence

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// changeOf encodes one test user's join, leave or status update, as it is pushed to gateways.
func changeOf(w what, count, who int, text string) []byte {
	m := member1(who, text)
	b := pack.AppendUint(pack.AppendArray(nil, 5+m.Names.Fields()), uint64(w))
	return encodeMember(pack.AppendUint(b, uint64(count)), m)
}

// push encodes the changes collected in e, and decodes the event as a client would.
func push(t rapid.TB, e *Events) ChangedEvent {
	t.Helper()
	in := pack.NewCursor(e.Append(nil, room("hall")))
	out, err := DecodeChangedEvent(&in)
	if err != nil || in.Done() != nil || string(out.Key) != string(room("hall")) {
		t.Fatalf("%+v, %v, %v", out, err, in.Done())
	}
	return out
}

// add adds a change to e, then zeroes the body to check that Events.Add did not retain it.
func add(t rapid.TB, e *Events, body []byte) {
	t.Helper()
	if err := e.Add(body); err != nil {
		t.Fatal(err)
	}
	clear(body)
}

// member1 returns a test member. Every third member has no username, and half of the rest have a display name.
func member1(who int, text string) Member {
	m := Member{Session: session(who), User: person(who), Status: text}
	if who%3 > 0 {
		m.Username = fmt.Sprint("person ", who)
		m.DisplayName = strings.Repeat("王", who%2)
	}
	return m
}

// TestEventsSumUp checks how one session's changes are merged. In the test cases, + is a join, - is a leave and = is a
// status update.
func TestEventsSumUp(t *testing.T) {
	for story, want := range map[string]string{
		"": "", "+": "joined", "-": "left", "=": "updated",
		"+-": "", "-+": "updated", "+=": "joined", "=-": "left", "==": "updated",
		"+-+": "joined", "-+-": "left", "+=-": "", "-+=": "updated", "+-+-": "", "+-+=-": "",
		// The following sequences, such as two joins in a row, occur only if pushes are lost.
		"++": "joined", "--": "left", "-=": "updated", "+--": "left", "=+": "updated",
	} {
		var e Events
		var text string
		for i, c := range story {
			w := what(strings.IndexRune("+-=", c))
			text = fmt.Sprint("status ", i)
			if w == left {
				text = ""
			}
			add(t, &e, changeOf(w, 5, 1, text))
		}
		got := push(t, &e)
		expect := ChangedEvent{
			Key: got.Key, Count: got.Count,
			Joined: []Member{}, Left: []Member{}, Updated: []Member{},
		}
		switch want {
		case "joined":
			expect.Joined, expect.Joins = []Member{member1(1, text)}, 1
		case "left":
			expect.Left, expect.Leaves = []Member{member1(1, "")}, 1
		case "updated":
			expect.Updated, expect.Updates = []Member{member1(1, text)}, 1
		}
		if !reflect.DeepEqual(got, expect) || e.Empty() != (want == "") {
			t.Errorf("%q: %+v, want %+v; empty %v", story, got, expect, e.Empty())
		}
	}
}

// TestEventsSayWhatWas checks that when several changes are merged, Member.Was holds the status from before the first
// change.
func TestEventsSayWhatWas(t *testing.T) {
	s, key := New(), status(1)
	enter(s, key, 1, "away")
	enter(s, key, 2, "")
	var e Events
	for _, r := range []EnterRequest{{Session: session(1), User: person(1), Status: []byte("here")},
		{Session: session(1), User: person(1), Status: []byte("there")},
		{Session: session(2), User: person(2), Hidden: true}, {Session: session(3), User: person(3)}} {
		turn := newTurn()
		r.Key, r.Origin, r.HasStatus = key, grid.OriginOf(1, 1), true
		if _, err := s.Apply(&turn.Turn, KindEnter, bodyOf(&r), nil); err != nil {
			t.Fatal(err)
		}
		for _, p := range turn.Effects.Pushes {
			if p.Kind == KindChange {
				add(t, &e, slices.Clone(turn.Effects.Of(p.Body)))
			}
		}
	}
	got := push(t, &e)
	if got.Count != 2 || len(got.Updated) != 1 || got.Updated[0].Status != "there" || got.Updated[0].Was != "away" ||
		len(got.Left) != 1 || got.Left[0].Was != "" || len(got.Joined) != 1 {
		t.Errorf("%+v", got)
	}
}

// TestEventsAgainstModel compares events with a model under random joins and leaves. With few sessions, an event must
// list every change. With many, its counts and listed entries must still be correct.
func TestEventsAgainstModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		people := rapid.SampledFrom([]int{3, EventNamesMax, 60, 300}).Draw(t, "people")
		there := map[int]string{}
		var e Events
		for range rapid.IntRange(1, 5).Draw(t, "ticks") {
			before := maps.Clone(there)
			for range rapid.IntRange(0, 3*people).Draw(t, "changes") {
				add(t, &e, happen(t, there, people))
			}
			checkTrue(t, &e, before, there)
			if people <= EventNamesMax {
				checkExact(t, &e, before, there)
			}
			e.Reset()
			if !e.Empty() {
				t.Fatal("not empty when reset")
			}
		}
	})
}

// happen applies a random join, leave or status update to the model. It returns the encoded change.
func happen(t *rapid.T, there map[int]string, people int) []byte {
	who := rapid.IntRange(0, people-1).Draw(t, "who")
	text := rapid.SampledFrom([]string{"", "a", "bb"}).Draw(t, "text")
	_, present := there[who]
	switch {
	case !present:
		there[who] = text
		return changeOf(joined, len(there), who, text)
	case rapid.Bool().Draw(t, "leaves"):
		delete(there, who)
		return changeOf(left, len(there), who, "")
	}
	there[who] += text
	return changeOf(updated, len(there), who, there[who])
}

// checkTrue checks an event's counts and listed members against the model. These must be correct even if there were too
// many changes to list them all.
func checkTrue(t *rapid.T, e *Events, before, there map[int]string) {
	got := push(t, e)
	if e.Empty() {
		if !slices.Equal(slices.Sorted(maps.Keys(before)), slices.Sorted(maps.Keys(there))) {
			t.Fatal("empty, though people came or went")
		}
		return
	}
	if got.Count != len(there) || got.Joins-got.Leaves != len(there)-len(before) {
		t.Fatalf("%+v, but there were %d and are %d", got, len(before), len(there))
	}
	named := map[grid.SessionID]bool{}
	for i, list := range [][]Member{got.Joined, got.Left, got.Updated} {
		n := []int{got.Joins, got.Leaves, got.Updates}[i]
		if len(list) > EventNamesMax || len(list) > n {
			t.Fatalf("%d names for %d", len(list), n)
		}
		for _, m := range list {
			if named[m.Session] {
				t.Fatalf("%+v is named twice", m)
			}
			named[m.Session] = true
			who := slices.IndexFunc(sessions[:], func(s grid.SessionID) bool { return s == m.Session })
			if text, ok := there[who]; ok != (i != 1) || text != m.Status {
				t.Fatalf("%+v in list %d, but it is %q, %v", m, i, text, ok)
			}
		}
	}
}

// sessions holds the session ids of the first 300 test users.
var sessions = func() (out [300]grid.SessionID) {
	for i := range out {
		out[i] = session(i)
	}
	return out
}()

// checkExact checks that an event lists exactly the sessions that changed. It applies only when few enough sessions
// changed to fit in the event.
func checkExact(t *rapid.T, e *Events, before, there map[int]string) {
	got := push(t, e)
	var joins, leaves int
	for who := range there {
		if _, was := before[who]; !was {
			joins++
		}
	}
	for who := range before {
		if _, is := there[who]; !is {
			leaves++
		}
	}
	if got.Joins != joins || got.Leaves != leaves || got.Updates != len(got.Updated) ||
		len(got.Joined) != joins || len(got.Left) != leaves {
		t.Fatalf("%+v, want %d joins and %d leaves", got, joins, leaves)
	}
	for _, m := range got.Updated {
		if _, was := before[slices.Index(sessions[:], m.Session)]; !was {
			t.Fatalf("%+v is updated, but was not there", m)
		}
	}
}

// TestEventsInAStorm checks that an Events value uses bounded memory, however many presence changes it receives. After
// warming up, it must not allocate.
func TestEventsInAStorm(t *testing.T) {
	const storm = 100_000
	var e Events
	text := strings.Repeat("s", StatusBytesMax)
	for i := range storm {
		add(t, &e, changeOf(joined, i+1, i, text))
	}
	for i := range 1000 {
		add(t, &e, changeOf(updated, storm, i, text))
	}
	for i := range 1000 {
		add(t, &e, changeOf(left, storm-1-i, storm-1-i, ""))
	}
	got := push(t, &e)
	if got.Count != storm-1000 || got.Joins != storm || got.Leaves != 1000 || got.Updates != 1000-EventNamesMax {
		t.Errorf("count %d, joins %d, leaves %d, updates %d", got.Count, got.Joins, got.Leaves, got.Updates)
	}
	for i, list := range [][]Member{got.Joined, got.Left, got.Updated} {
		if len(list) != EventNamesMax {
			t.Errorf("list %d has %d names", i, len(list))
		}
	}
	size := cap(e.named) * 64
	for _, m := range e.named[:cap(e.named)] {
		size += cap(m.status)
	}
	if size > 80<<10 {
		t.Errorf("holds %d bytes", size)
	}
	bodies := [][]byte{changeOf(joined, 1, 1, text), changeOf(updated, 1, 1, text), changeOf(left, 0, 1, text),
		changeOf(left, 1, 2, ""), changeOf(joined, 1, 3, "")}
	buf, key := make([]byte, 0, 64<<10), room("hall")
	if n := testing.AllocsPerRun(100, func() {
		e.Reset()
		for _, b := range bodies {
			_ = e.Add(b)
		}
		buf = e.Append(buf[:0], key)
	}); n > 0 {
		t.Errorf("%v allocations", n)
	}
}

// TestEventsKnowOnlySoMany has many sessions leave and rejoin. The number of sessions that Events stores must stay
// bounded.
func TestEventsKnowOnlySoMany(t *testing.T) {
	var e Events
	for i := range 1000 {
		for _, w := range []what{left, joined} {
			add(t, &e, changeOf(w, 1, i, "x"))
		}
	}
	if len(e.named) > namedMax {
		t.Errorf("knows %d sessions", len(e.named))
	}
	if got := push(t, &e); len(got.Updated) != EventNamesMax || got.Joins != got.Leaves {
		t.Errorf("%d names, %d joins, %d leaves", len(got.Updated), got.Joins, got.Leaves)
	}
}

func TestEventsRefuse(t *testing.T) {
	good := changeOf(updated, 3, 1, "x")
	var e Events
	if err := e.Add(good); err != nil {
		t.Fatal(err)
	}
	want := e.Append(nil, room("hall"))
	for name, body := range map[string][]byte{
		"nothing":       {},
		"no array":      {5},
		"cut":           good[:len(good)-1],
		"few fields":    {0x92, 0, 1},
		"another sort":  append([]byte{0x95, 3}, good[2:]...),
		"session short": append([]byte{0x95, 2, 3, 0xc4, 1, 9}, good[13:]...),
		"no text":       changeOf(updated, 3, 1, "\xff"),
		"long text":     changeOf(updated, 3, 1, strings.Repeat("x", StatusBytesCeiling+1)),
	} {
		if err := e.Add(body); fault.CodeOf(err) != fault.InvalidArgument {
			t.Errorf("%s: %v", name, err)
		}
	}
	if err := e.Add(append(append([]byte{0x99}, good[1:]...), 0xa0, 0xc2, 0xc0)); err != nil {
		t.Errorf("a later field: %v", err)
	}
	if got := e.Append(nil, room("hall")); !slices.Equal(got, want) {
		t.Errorf("%x, want %x", got, want)
	}
}
