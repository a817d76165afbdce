package lobby

import (
	"errors"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
)

func TestCodesAreForgiving(t *testing.T) {
	for _, code := range []string{"kö4q", " k ö\t4q\r\n", "KÖ\u00a04Q", "\ufeffKö4q\u200b", "Ko\u03084Q", "KÖ-4Q",
		"ｋö４Ｑ", "KÖ－4Q", "KÖー4Q", "KÖｰ4Q", "K–Ö‐4−Q"} {
		if got, err := NormalCode(code); got != "KÖ4Q" || err != nil {
			t.Errorf("%q: %q, %v", code, got, err)
		}
	}
	for _, code := range []string{" ", "-", "\xff", string(make([]byte, 3)), string(slices.Repeat([]byte("x"), 65))} {
		if _, err := NormalCode(code); err == nil {
			t.Errorf("%q is a code", code)
		}
	}
}

// TestCodeOfLevel7StaysUsable checks that all nodes agree on a code with a hyphen, before and after the upgrade.
func TestCodeOfLevel7StaysUsable(t *testing.T) {
	for _, x := range []struct {
		level          uint64
		existing, want string
	}{{7, "", "A-B"}, {7, "A-B", "A-B"}, {7, "AB", "AB"}, {8, "", "AB"}, {8, "A-B", "A-B"}, {8, "AB", "AB"}} {
		s := grid.Services{FeatureLevel: func() uint64 { return x.level }}
		got, err := StoredCode(&s, "a-b", func(form string) error {
			if form != x.existing {
				return ErrUnknownCode
			}
			return nil
		})
		if got != x.want || err != nil {
			t.Errorf("%+v: got %q, %v", x, got, err)
		}
	}
}

func TestPublicKeysDiffer(t *testing.T) {
	seen := map[string]bool{}
	for _, options := range []map[string]string{nil, {"m": "a"}, {"n": "a"}, {"m": "a", "n": "b"}, {"m": "ab"},
		{"ma": "b"}, {"m": "a\x01b"}, {"m": "a\x00b"}, {"m\x00": "a"}, {"m": "a\"\x01\"n\"\x02\"b"}} {
		key := PublicKey("race", options)
		if seen[key] || HasCode(key) || len(optionsOf(key)) != len(options) {
			t.Errorf("%q has the key %q", options, key)
		}
		if joinKey(splitKey(key)) != key || slotOf(key) != grid.SlotOf("race\x00") {
			t.Errorf("the key %q is not in its handler's family", key)
		}
		seen[key] = true
	}
}

func TestSeatIsFoundUnderOtherOptions(t *testing.T) {
	type options = map[string]string
	for _, x := range []struct {
		seated, asked options
		isFound       bool
	}{
		{nil, options{"mode": "duel"}, true},
		{nil, options{"mode": ""}, true},
		{options{"mode": "duel"}, nil, true},
		{options{"mode": "duel"}, options{"map": "cave"}, true},
		{options{"mode": "duel"}, options{"mode": "duel", "map": "cave"}, true},
		{options{"mode": "duel"}, options{"mode": "race", "map": "cave"}, false},
		{options{"mode": "duel", "map": "cave"}, options{"mode": "race"}, false},
		{options{"mode": "duel"}, options{"mode": "race"}, false},
		{options{"mode": "duel"}, options{"mode": ""}, false},
	} {
		s, seated := New(), PublicKey("race", x.seated)
		id, ada, bo := grid.ID{7}, grid.ID{1}, grid.ID{2}
		_ = s.report(&grid.Turn{}, Report{Lobby: seated, Match: id, Size: size, Users: []grid.ID{ada}})
		finds := func(level uint64, module string, user grid.ID, skip ...grid.ID) bool {
			r := Request{Lobby: PublicKey(module, x.asked), Users: []grid.ID{user}, Skip: skip, Size: size}
			a, err := s.assign(&grid.Turn{FeatureLevel: level}, r)
			return err == nil && a.Match == id && a.Lobby == seated
		}
		if finds(familyLevel, "race", ada) != x.isFound {
			t.Errorf("%+v: the opposite has happened", x)
		}
		for what, isFound := range map[string]bool{
			"the earlier level": finds(familyLevel-1, "race", ada),
			"another handler":   finds(familyLevel, "rac", ada),
			"a stranger":        finds(familyLevel, "race", bo),
			"a skipped match":   finds(familyLevel, "race", ada, id),
		} {
			if isFound {
				t.Errorf("%+v: the seat was found for %s", x, what)
			}
		}
	}
}

// naive is the model of one match.
type naive struct {
	lobby           string
	locked, started bool
	expires         int64
	node            uint32
	seats           map[grid.ID]int64
}

const size = 4

func (m *naive) missing(users []grid.ID) (n int) {
	for _, user := range users {
		if _, has := m.seats[user]; !has {
			n++
		}
	}
	return n
}

func (m *naive) fits(users []grid.ID) bool {
	return m.missing(users) == 0 || !m.locked && len(m.seats)+m.missing(users) <= size
}

type model map[grid.ID]*naive

// allowed returns the matches that an assignment may choose, or its error.
func (all model) allowed(r Request) (ids []grid.ID, _ error) {
	var seated, open, any []grid.ID
	for id, m := range all {
		if m.lobby != r.Lobby {
			continue
		}
		any = append(any, id)
		if m.missing(r.Users) < len(r.Users) && !slices.Contains(r.Skip, id) {
			seated = append(seated, id)
		}
		if m.fits(r.Users) && !slices.Contains(r.Skip, id) {
			open = append(open, id)
		}
	}
	switch {
	case len(seated) > 1:
		return nil, ErrApart
	case len(seated) == 1 && all[seated[0]].fits(r.Users):
		return seated, nil
	case len(seated) == 1 && !HasCode(r.Lobby):
		return nil, ErrApart
	case len(seated) == 1, HasCode(r.Lobby) && len(any) > 0 && len(open) == 0:
		return nil, ErrFull
	case len(open) == 0:
		return []grid.ID{r.Candidate}, nil
	}
	fullest := slices.MaxFunc(open, func(a, b grid.ID) int { return len(all[a].seats) - len(all[b].seats) })
	open = slices.DeleteFunc(open, func(id grid.ID) bool { return len(all[id].seats) < len(all[fullest].seats) })
	near := slices.DeleteFunc(slices.Clone(open), func(id grid.ID) bool { return all[id].node != r.Node })
	if r.Node != 0 && len(near) > 0 {
		return near, nil
	}
	return open, nil
}

func (all model) drop(id grid.ID, selected func(user grid.ID, until int64) bool) {
	m := all[id]
	maps.DeleteFunc(m.seats, func(user grid.ID, until int64) bool { return until != 0 && selected(user, until) })
	if len(m.seats) == 0 && !m.started {
		delete(all, id)
	}
}

func (all model) assign(t *testing.T, s *Lobbies, turn *grid.Turn, r Request) {
	want, wantErr := all.allowed(r)
	got, err := s.assign(turn, r)
	if !errors.Is(err, wantErr) || err == nil && !slices.Contains(want, got.Match) {
		t.Fatalf("%+v: got %v and %v, want one of %v and %v", r, got, err, want, wantErr)
	}
	if err != nil {
		return
	}
	if all[got.Match] == nil {
		all[got.Match] = &naive{lobby: r.Lobby, seats: map[grid.ID]int64{}}
	}
	m, until := all[got.Match], turn.Stamp+pendingLife.Microseconds()
	m.expires = max(m.expires, until)
	for _, user := range r.Users {
		if before, has := m.seats[user]; !has || before != 0 {
			m.seats[user] = until
		}
	}
}

// report confirms some of a match's seats, and frees the other confirmed ones.
func (all model) report(s *Lobbies, turn *grid.Turn, id grid.ID, random *rand.Rand) {
	m := all[id]
	r := Report{Lobby: m.lobby, Match: id, Size: size, Locked: random.IntN(5) == 0, Node: random.Uint32N(3)}
	m.node = r.Node
	for _, x := range s.get(m.lobby, id).seats {
		if random.IntN(3) > 0 {
			r.Users = append(r.Users, x.user)
			m.seats[x.user] = 0
		} else if m.seats[x.user] == 0 {
			delete(m.seats, x.user)
		}
	}
	m.locked, m.started, m.expires = r.Locked, true, turn.Stamp+reportLife.Microseconds()
	_ = s.report(turn, r)
}

func TestAgainstModel(t *testing.T) {
	lobbies := []string{"a\x00", "a\x00X", "ab\x00",
		PublicKey("b", map[string]string{"mode": "x"}), PublicKey("b", map[string]string{"mode": "y"})}
	for seed := range uint64(20) {
		random := rand.New(rand.NewPCG(seed, 0))
		s, all, turn := New(), model{}, &grid.Turn{Stamp: 1, FeatureLevel: familyLevel}
		for step := range 1500 {
			turn.Stamp += random.Int64N(2e6)
			s.Tick(turn)
			for id, m := range all {
				if m.expires <= turn.Stamp {
					delete(all, id)
				} else {
					all.drop(id, func(_ grid.ID, until int64) bool { return until <= turn.Stamp })
				}
			}
			first := byte(random.IntN(30))
			users := []grid.ID{{first}, {first + 1}, {first + 2}}[:1+random.IntN(5)/2]
			var id grid.ID
			if keys := s.matches.Values(); len(keys) > 0 {
				id = keys[random.IntN(len(keys))].id
			}
			switch action := random.IntN(20); {
			case action < 10 || all[id] == nil:
				all.assign(t, s, turn, Request{Lobby: lobbies[random.IntN(len(lobbies))],
					Users: users, Size: size, Candidate: grid.ID{1, byte(step), byte(step >> 8)},
					Node: random.Uint32N(3)})
			case action < 16:
				all.report(s, turn, id, random)
			case action < 18:
				_ = s.release(turn, Refusal{Lobby: all[id].lobby, Match: id, Users: users})
				all.drop(id, func(user grid.ID, _ int64) bool { return slices.Contains(users, user) })
			case action < 19:
				_ = s.report(turn, Report{Lobby: all[id].lobby, Match: id})
				delete(all, id)
			default:
				s = gridtest.Recode(t, Decode, s)
			}
		}
		turn.Stamp += reportLife.Microseconds()
		s.Tick(turn)
		if n := s.matches.Len() + s.seats.Len() + s.open.Len() + s.due.Len(); n > 0 {
			t.Errorf("seed %d: %d entries remain", seed, n)
		}
	}
}

func TestSkippedMatchIsNotChosen(t *testing.T) {
	s, turn := New(), &grid.Turn{Stamp: 1}
	for key, want := range map[string]error{"a\x00": nil, "a\x00X": ErrFull} {
		r := Request{Lobby: key, Users: []grid.ID{{1}}, Size: size, Candidate: grid.ID{7}}
		_, _ = s.assign(turn, r)
		r.Skip, r.Candidate = []grid.ID{{7}}, grid.ID{8}
		if got, err := s.assign(turn, r); !errors.Is(err, want) || err == nil && got.Match != r.Candidate {
			t.Errorf("%q: %v, %v", key, got, err)
		}
	}
}

func FuzzDecode(f *testing.F) {
	s := New()
	r := Request{Lobby: "a\x00", Users: []grid.ID{{1}, {2}}, Size: size, Candidate: grid.ID{7}}
	_, _ = s.assign(&grid.Turn{Stamp: 1}, r)
	gridtest.FuzzDecode(f, Decode, func(_ *testing.T, s *Lobbies) {
		turn := &grid.Turn{Stamp: 5}
		_, _ = s.assign(turn, r)
		s.Rewind(turn, 0)
		s.Tick(turn)
	}, s)
}
