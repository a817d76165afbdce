package hosted

import (
	"slices"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
)

type discard struct{}

func (discard) Send(grid.Slot, grid.Kind, []byte) {}

func turnAt(stamp int64) *grid.Turn {
	return &grid.Turn{Stamp: stamp, FeatureLevel: grid.HostedLevel, Outbox: discard{}, Effects: new(grid.Effects)}
}

var (
	sampleID  = match.NewID(match.Hosted, grid.ID{1})
	sampleKey = match.Key(sampleID)
)

func sampleStart() startCommand {
	return startCommand{id: sampleID, user: grid.ID{1}, session: 1,
		settings: settings{code: "A", label: "größe", limit: 4, wait: 100, public: true, handover: true}}
}

// sample returns a match whose host, session 1, is away. Session 2 is present, 3 is away and 4 has a reservation.
func sample() *Matches {
	s, t := New(), turnAt(1)
	_, _ = s.start(t, sampleStart())
	for _, id := range []grid.SessionID{1, 2, 3} {
		s.Seat(t, sampleKey, grid.ID{byte(id)}, grid.Address{Session: id}, id != 2)
		_ = s.approve(t, command{key: sampleKey, by: 1, target: id})
	}
	_ = s.reserve(t, reserveCommand{sampleKey, grid.ID{4}, 4})
	_ = s.store(t, command{key: sampleKey, by: 1, term: 1, data: []byte("world")})
	return s
}

func TestEveryMemberIsToldOfAHandover(t *testing.T) {
	s := sample()
	want := Host{Key: string(sampleKey), Session: 2, Term: 2}
	check := func(turn *grid.Turn, to grid.SessionID) {
		t.Helper()
		pushes := turn.Effects.Pushes
		if len(pushes) != 1 || pushes[0].To.Session != to ||
			gridtest.Whole(turn.Effects.Of(pushes[0].Body), DecodeHost) != want {
			t.Fatalf("the pushes are %v", pushes)
		}
	}
	handover, resume, election := turnAt(s.Due()), turnAt(200), turnAt(201)
	s.Tick(handover)
	check(handover, 0)
	s.Seat(resume, sampleKey, grid.ID{3}, grid.Address{Session: 3}, false)
	check(resume, 3)
	s.Announce(election, sampleKey, []uint32{1})
	check(election, 0)
}

func TestRemovedGuestCannotBecomeHost(t *testing.T) {
	s := sample()
	err := s.remove(turnAt(2), command{key: sampleKey, by: 1, target: 2})
	s.Seat(turnAt(3), sampleKey, grid.ID{2}, grid.Address{Session: 2}, false) // its leave has yet to arrive
	s.Unseat(turnAt(4), sampleKey, 1)
	if host := s.get(sampleKey).host; host != 0 || err != nil {
		t.Fatalf("the host is %v: %v", host, err)
	}
}

func TestRewindShortensTimers(t *testing.T) {
	const future = 1 << 50
	s := sample()
	s.Seat(turnAt(2), sampleKey, grid.ID{1}, grid.Address{Session: 1}, false)
	s.Seat(turnAt(future), sampleKey, grid.ID{1}, grid.Address{Session: 1}, true)
	s.Rewind(turnAt(5), future)
	if s.Due() != 105 {
		t.Fatalf("due at %d", s.Due())
	}
}

// An older replica would drop the fields, and its state would differ.
func TestStartIgnoresNewFieldsBelowTheirLevel(t *testing.T) {
	plain, shadowed := New(), New()
	cmd := sampleStart()
	cmd.settings.setPublic(false, false)
	_, _ = plain.start(turnAt(1), cmd)
	cmd.settings.setPublic(true, true)
	cmd.settings.awaitsGuest = true
	_, _ = shadowed.start(turnAt(1), cmd)
	if !slices.Equal(gridtest.Encode(plain), gridtest.Encode(shadowed)) || plain.get(sampleKey).revision != 0 {
		t.Fatalf("the match is %+v", shadowed.get(sampleKey))
	}
}

func TestEveryMemberIsToldOfNewSettings(t *testing.T) {
	s := sample()
	cmd := updateCommand{key: sampleKey, by: 1, request: UpdateRequest{Term: 1, Open: new(false)}}
	want := Host{Key: string(sampleKey), Session: 1, Term: 1, Revision: 1, Public: true, Label: "größe", Limit: 4}
	for _, pushes := range []int{1, 0} { // the repetition changes nothing
		turn := turnAt(2)
		got, err := s.changeSettings(turn, cmd)
		if got != want || err != nil || len(turn.Effects.Pushes) != pushes {
			t.Fatalf("got %+v and the pushes %v: %v", got, turn.Effects.Pushes, err)
		}
	}
}

func TestListDropsEntriesThatLagBehind(t *testing.T) {
	entry := directory.Entry{Open: true, Label: "größe"}
	search := ListRequest{Query: "größe", Open: true}
	for want, changes := range map[bool][]UpdateRequest{
		true:  {{}},
		false: {{Open: new(false)}, {Public: new(false)}, {Label: new("other")}, {Limit: new(4)}},
	} {
		for _, change := range changes {
			s := sample()
			for _, r := range []UpdateRequest{{Limit: new(5)}, change} {
				_, _ = s.changeSettings(turnAt(2), updateCommand{key: sampleKey, isBackend: true, request: r})
			}
			v, err := s.inspect(inspectQuery{key: sampleKey})
			if err != nil || search.stillSelects(&entry, &v) != want {
				t.Errorf("%+v is selected: %t (%v)", v, !want, err)
			}
		}
	}
}

// use checks that a state's timers end, and that it survives a snapshot.
func use(t *testing.T, s *Matches) {
	const end = 1 << 61
	for _, m := range s.byKey.Values() {
		s.Seat(turnAt(2), m.key(), grid.ID{9}, grid.Address{Session: 9}, false)
	}
	for range 2 * (s.seats + 1) {
		s.Tick(turnAt(end))
	}
	if s.Due() < end {
		t.Fatalf("a timer is still due at %d", s.Due())
	}
	gridtest.Recode(t, Decode, s)
}

func FuzzDecode(f *testing.F) { gridtest.FuzzDecode(f, Decode, use, New(), sample()) }

// FuzzApply applies arbitrary commands and queries.
func FuzzApply(f *testing.F) {
	f.Add(uint16(kindStart), appendStartCommand(nil, sampleStart()))
	f.Add(uint16(kindReserve), appendReserveCommand(nil, reserveCommand{sampleKey, grid.ID{3}, 5}))
	f.Add(uint16(KindUpdate), appendUpdateCommand(nil, updateCommand{key: sampleKey, by: 1,
		request: UpdateRequest{Term: 1, Open: new(false), Label: new("a"), Limit: new(1)}}))
	f.Add(uint16(kindInspect), appendInspectQuery(nil, inspectQuery{code: "A"}))
	for _, kind := range []grid.Kind{KindGet, KindStore, KindLoad, KindApprove, KindRemove, KindClose} {
		f.Add(uint16(kind), appendCommand(nil, command{key: sampleKey, by: 1, target: 2, term: 1}))
	}
	f.Fuzz(func(t *testing.T, kind uint16, body []byte) {
		s := sample()
		before := gridtest.Encode(s)
		frozen := s.Clone()
		_, _ = s.Query(grid.Kind(kind), body, nil)
		_, err := s.Apply(turnAt(2), grid.Kind(kind), body, nil)
		if err != nil && !slices.Equal(gridtest.Encode(s), before) {
			t.Fatalf("the state has changed despite %v", err)
		}
		use(t, s)
		if !slices.Equal(gridtest.Encode(frozen), before) {
			t.Fatal("a clone has changed")
		}
	})
}

// FuzzMessages decodes arbitrary requests and replies.
func FuzzMessages(f *testing.F) {
	for _, r := range []grid.Request{
		&CreateRequest{Limit: 2, Code: "A", WaitMs: 5}, &ListRequest{Query: "*"}, &StoreRequest{Data: []byte{1}},
		&UpdateRequest{Open: new(true), Limit: new(2)},
	} {
		f.Add(r.Append(pack.AppendArray(nil, r.Fields())))
	}
	f.Add(appendPage(nil, Page{Matches: []Listing{{Code: "A"}}}))
	f.Add(appendHost(nil, Host{Key: string(sampleKey), Session: 1, Term: 1, Revision: 1, Label: "a", Limit: 2}))
	f.Fuzz(func(t *testing.T, body []byte) {
		fields := func() (*pack.Cursor, int) {
			in := new(pack.NewCursor(body))
			return in, in.Array()
		}
		r, err := readCreate(fields())
		if err == nil && (r.Limit < 1 || r.Limit > PlayersMax || r.WaitMs < 0) {
			t.Fatalf("accepted %+v", r)
		}
		_, _ = readFind(fields())
		_, _ = readList(fields())
		_ = new(Request).read(fields())
		_ = new(StoreRequest).read(fields())
		_ = new(ApproveRequest).read(fields())
		_ = new(RemoveRequest).read(fields())
		_ = new(UpdateRequest).read(fields())
		_, _ = decodePage(new(pack.NewCursor(body)))
		_, _ = decodeView(new(pack.NewCursor(body)))
		_, _ = decodeSnapshot(new(pack.NewCursor(body)))
		_, _ = DecodeHost(new(pack.NewCursor(body)))
	})
}
