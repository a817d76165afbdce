package party

import (
	"bytes"
	"math"
	"reflect"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

const sessions = 5

// model is the expected state of a party. It identifies members and requesters by test session index.
type model struct {
	Settings
	leader            int
	members, requests []int
}

// TestPartiesAgainstModel runs a random mix of requests and snapshot restores, while the users' slots reply with random
// delays. The parties must always match the model. Once all messages are delivered, each party's stream must hold its
// members and nobody else.
func TestPartiesAgainstModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w, all := newWorld(), map[int]*model{}
		var frozen *Parties
		var was []byte
		for range rapid.IntRange(1, 80).Draw(t, "steps") {
			who := rapid.IntRange(0, sessions-1).Draw(t, "who")
			switch rapid.IntRange(0, 13).Draw(t, "dice") {
			case 0:
				frozen, was = w.Clone(), gridtest.Encode(w.Parties)
			case 1:
				w.Parties = gridtest.Recode(t, DecodeState, w.Parties)
			case 2, 3, 4:
				w.answer(sessionOf(who), false)
			case 5, 6, 7:
				w.hear()
			case 8:
				w.tick()
			default:
				i := rapid.IntRange(0, 1).Draw(t, "party")
				step(t, w, all, i, who)
			}
			compare(t, w, all)
		}
		if frozen != nil && !bytes.Equal(gridtest.Encode(frozen), was) {
			t.Fatal("a clone has changed")
		}
		settle(w)
		compare(t, w, all)
		present(t, w, all)
		// An ended session loses all its memberships and join requests.
		gone := rapid.IntRange(0, sessions-1).Draw(t, "gone")
		w.end(sessionOf(gone))
		w.tick()
		settle(w)
		for i, m := range all {
			m.drop(gone)
			if len(m.members) == 0 {
				delete(all, i)
			}
		}
		compare(t, w, all)
		present(t, w, all)
	})
}

// settle delivers all pending messages between the parties and the users' slots.
func settle(w *world) {
	for range 1000 {
		for i := range sessions {
			w.answer(sessionOf(i), false)
		}
		w.hear()
	}
}

// step applies one random request to a party and to the model.
func step(t *rapid.T, w *world, all map[int]*model, i, who int) {
	m := all[i]
	target := rapid.IntRange(0, sessions-1).Draw(t, "target")
	to := Settings{Open: rapid.Bool().Draw(t, "open"), Hidden: rapid.Bool().Draw(t, "hidden"),
		Size: rapid.IntRange(0, 4).Draw(t, "size"), Label: "größe"}
	one, about := &Request{partyID(i)}, &MemberRequest{partyID(i), sessionOf(target)}
	settings := &SettingsRequest{partyID(i), to}
	kind := rapid.SampledFrom([]grid.Kind{KindCreate, KindJoin, KindJoin, KindJoin, KindLeave, KindLeave,
		KindAccept, KindRemove, KindPromote, KindUpdate, KindClose}).Draw(t, "kind")
	r := map[grid.Kind]grid.Request{KindCreate: settings, KindUpdate: settings,
		KindAccept: about, KindRemove: about, KindPromote: about}[kind]
	if r == nil {
		r = one
	}
	if kind == KindCreate && (m != nil || w.busy(Key(partyID(i)))) {
		return // party ids are never reused
	}
	before := gridtest.Encode(w.Parties)
	_, err := w.do(caller(who), kind, r)
	if got, want := fault.CodeOf(err), do(all, i, kind, who, target, to); got != want {
		t.Fatalf("%#x by %d about %d: %v, want %v", uint16(kind), who, target, err, want)
	}
	if err != nil && !bytes.Equal(gridtest.Encode(w.Parties), before) {
		t.Fatalf("%#x has changed something: %v", uint16(kind), err)
	}
}

// busy reports whether a message about the stream is in flight.
func (w *world) busy(key string) bool {
	is := func(m message) bool { return m.key == key }
	for _, all := range w.asked {
		if slices.ContainsFunc(all, is) {
			return true
		}
	}
	return slices.ContainsFunc(w.told, is)
}

// do applies a request to the model and returns the expected result code.
func do(all map[int]*model, i int, kind grid.Kind, who, target int, to Settings) fault.Code {
	m := all[i]
	switch {
	case kind == KindCreate:
		all[i] = &model{to, who, []int{who}, nil}
		return fault.OK
	case m == nil && kind == KindLeave:
		return fault.OK
	case m == nil:
		return fault.NotFound
	}
	defer func() {
		if len(m.members) == 0 {
			delete(all, i)
		}
	}()
	in, asks := slices.Contains(m.members, target), slices.Contains(m.requests, target)
	switch kind {
	case KindJoin:
		switch {
		case slices.Contains(m.members, who):
		case !m.Open && slices.Contains(m.requests, who): // a repeated request
		case len(m.members) >= m.Size:
			return fault.ResourceExhausted
		case m.Open:
			m.drop(who)
			m.members = append(m.members, who)
		default:
			m.requests = append(m.requests, who)
		}
		return fault.OK
	case KindLeave:
		m.drop(who)
		return fault.OK
	}
	if m.leader != who {
		return fault.PermissionDenied
	}
	switch kind {
	case KindUpdate:
		to.Size = m.Size
		m.Settings = to
	case KindClose:
		m.members = nil
	case KindAccept:
		switch {
		case len(m.members) >= m.Size:
			return fault.ResourceExhausted
		case !asks:
			return fault.FailedPrecondition
		}
		m.drop(target)
		m.members = append(m.members, target)
	case KindRemove:
		switch {
		case !in && !asks:
			return fault.FailedPrecondition
		case target == who:
			return fault.InvalidArgument
		}
		m.drop(target)
	case KindPromote:
		if !in {
			return fault.FailedPrecondition
		}
		m.leader = target
	}
	return fault.OK
}

// drop removes a session's membership or join request.
func (m *model) drop(who int) {
	is := func(x int) bool { return x == who }
	m.members, m.requests = slices.DeleteFunc(m.members, is), slices.DeleteFunc(m.requests, is)
	if m.leader == who && len(m.members) > 0 {
		m.leader = m.members[0]
	}
}

// compare checks all parties and their directory entries against the model.
func compare(t *rapid.T, w *world, all map[int]*model) {
	listed := lists{directory.New()}
	for i, m := range all {
		if !m.Hidden {
			directory.Put(&grid.Turn{Outbox: listed}, []byte(Key(partyID(i))),
				directory.Entry{Open: m.Open, Size: m.Size, Label: m.Label})
		}
	}
	if !bytes.Equal(gridtest.Encode(w.lists), gridtest.Encode(listed)) {
		t.Fatalf("lists have %x, want %x", gridtest.Encode(w.lists), gridtest.Encode(listed))
	}
	asked := false
	for i := range 2 {
		got, is := w.get(i)
		m := all[i]
		if is != (m != nil) {
			t.Fatalf("party %d is there: %v", i, is)
		}
		if !is {
			continue
		}
		want := Party{ID: partyID(i), Settings: m.Settings, Leader: sessionOf(m.leader),
			Members: seen(m.members), Requests: seen(m.requests)}
		if !reflect.DeepEqual(got, want) {
			t.Fatalf("party %d:\ngot  %+v\nwant %+v", i, got, want)
		}
		asked = asked || len(m.requests) > 0
	}
	if due := w.Due(); asked != (due < math.MaxInt64) {
		t.Fatalf("somebody asks to join: %v, and something is due at %d", asked, due)
	}
}

func seen(all []int) []Member {
	out := make([]Member, 0, len(all))
	for _, i := range all {
		by := caller(i)
		out = append(out, Member{by.Session, by.User, by.Names})
	}
	return out
}

// present checks that each party's stream holds its members and nobody else.
func present(t *rapid.T, w *world, all map[int]*model) {
	for i := range 2 {
		for who := range sessions {
			want := all[i] != nil && slices.Contains(all[i].members, who)
			at := Key(partyID(i)) + string(pack.AppendUint(nil, uint64(sessionOf(who))))
			if w.on[at] != want {
				t.Fatalf("session %d is on the stream of party %d: %v", who, i, !want)
			}
		}
	}
}
