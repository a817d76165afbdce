package leaderboard

import (
	"bytes"
	"fmt"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// shadows is the number of shadow-banned test players. Players 0 to shadows-1 are banned.
const shadows = 2

// scene holds the boards under test, and reference copies that show what each player should see:
//
//   - scene.all is under test, and receives every player's writes.
//   - scene.others receives only the writes of players without a shadow ban.
//   - scene.own[i] also receives banned player i's writes, as if that player were not banned.
type scene struct {
	all    host
	others host
	own    [shadows]host
	stamp  int64
	cursor []byte // a cursor from an earlier page
}

// seenBy returns the reference copy of the boards that shows what player i should see.
func (s *scene) seenBy(i int) host {
	if i < shadows {
		return s.own[i]
	}
	return s.others
}

// actor returns the caller for player i, and the same caller without a shadow ban.
func actor(i int) (c, plain grid.Caller) {
	plain = grid.Caller{User: person(i), Username: fmt.Sprint("player ", i)}
	c = plain
	c.Shadowed = i < shadows
	return c, plain
}

// same fails the test if a reply from the boards under test differs from the reference reply.
func (s *scene) same(t *rapid.T, what string, got, want []byte, err, wanted error) {
	if fault.CodeOf(err) != fault.CodeOf(wanted) || !bytes.Equal(got, want) {
		t.Fatalf("%s:\ngot  %x, %v\nwant %x, %v", what, got, err, want, wanted)
	}
}

// write applies a player's write to every copy of the boards in which the player is visible.
func (s *scene) write(t *rapid.T, i int, kind grid.Kind, r request) {
	c, plain := actor(i)
	got, err := s.all.write(&c, kind, s.stamp, r)
	want, wanted := s.seenBy(i).write(&plain, kind, s.stamp, r)
	s.same(t, fmt.Sprintf("player %d: %+v", i, r), got, want, err, wanted)
	for x := range s.own {
		if i >= shadows {
			_, _ = s.own[x].write(&plain, kind, s.stamp, r)
		}
	}
}

func (s *scene) read(t *rapid.T, i int, kind grid.Kind, r request) {
	c, plain := actor(i)
	got, err := s.all.read(&c, kind, r)
	want, wanted := s.seenBy(i).read(&plain, kind, r)
	s.same(t, fmt.Sprintf("player %d: %+v", i, r), got, want, err, wanted)
	if in := pack.NewCursor(got); kind == KindPage && err == nil {
		if page, err := DecodePageReply(&in); err == nil && page.Next != nil {
			s.cursor = page.Next
		}
	}
}

func (s *scene) each(f func(h host)) {
	f(s.all)
	f(s.others)
	for _, h := range s.own {
		f(h)
	}
}

func newScene(t *rapid.T) *scene {
	s := &scene{stamp: 1_700_000_000_000_000}
	r := CreateRequest{Board: "b", Sort: Sort(rapid.IntRange(0, 1).Draw(t, "sort")),
		Operator: Operator(rapid.IntRange(0, 3).Draw(t, "operator"))}
	if r.Schedule = rapid.SampledFrom([]string{"", "* * * * *"}).Draw(t, "schedule"); r.Schedule != "" {
		r.Keep = 3 * time.Minute
	}
	r.Stripes = rapid.SampledFrom([]int{0, 0, 2, 8}).Draw(t, "stripes")
	open := func() host {
		if r.Stripes == 0 {
			return &atLevel{New(), 2}
		}
		w := newSlots()
		w.level = 2
		return w
	}
	s.all, s.others = open(), open()
	for i := range s.own {
		s.own[i] = open()
	}
	s.each(func(h host) {
		if _, err := h.write(&server, KindCreate, s.stamp, &r); err != nil {
			t.Fatal(err)
		}
		if w, is := h.(*slots); is {
			w.deliver(s.stamp)
		}
	})
	return s
}

// tick runs the due timers on the boards under test and on all reference copies. Otherwise a shadow-banned player's
// write would reset only the copies that receive the write. If restore is set, tick also reloads the single-slot copies
// from a snapshot.
func (s *scene) tick(t *rapid.T, restore bool) {
	s.each(func(h host) {
		if w, is := h.(*slots); is {
			w.tick(s.stamp)
			return
		}
		at := h.(*atLevel)
		for at.Due() <= s.stamp {
			at.Tick(&grid.Turn{Stamp: s.stamp})
		}
		if restore {
			at.Clone()
			at.Boards = restored(t, at.Boards)
		}
		if h == s.all && s.stamp/second%3 == 0 {
			at.Swap(new(gridtest.Disk))
		}
	})
}

// TestNobodySeesShadows checks that a shadow-banned player's scores are invisible to everyone else. Other players must
// get the same replies as if those scores had never been written.
func TestNobodySeesShadows(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := newScene(t)
		players := rapid.SampledFrom([]int{4, 40}).Draw(t, "players")
		small := rapid.Int64Range(-3, 3)
		for range rapid.IntRange(1, 5*players).Draw(t, "steps") {
			s.stamp += second
			s.tick(t, false)
			i, other := rapid.IntRange(0, players-1).Draw(t, "who"), rapid.IntRange(0, players-1).Draw(t, "other")
			if rapid.IntRange(0, 3).Draw(t, "a shadow") == 0 {
				i = rapid.IntRange(0, shadows-1).Draw(t, "which")
			}
			limit := rapid.IntRange(1, 9).Draw(t, "limit")
			minute := s.stamp / second / 60 * 60
			end := rapid.SampledFrom([]int64{0, minute + 60, minute}).Draw(t, "period")
			switch rapid.SampledFrom([]string{"submit", "submit", "submit", "write", "write", "remove", "restore",
				"page", "page", "on", "around", "owners", "info"}).Draw(t, "step") {
			case "submit":
				s.write(t, i, KindSubmit, &SubmitRequest{Board: "b", Score: small.Draw(t, "score"),
					Subscore: small.Draw(t, "subscore"), Metadata: rapid.SampledFrom(texts[:5]).Draw(t, "metadata")})
			case "write":
				s.write(t, i, KindWrite, &WriteRequest{Board: "b", Score: small.Draw(t, "score")})
			case "remove":
				s.write(t, i, KindRemove, &RemoveRequest{Board: "b"})
			case "restore":
				s.tick(t, true)
			case "page":
				s.read(t, i, KindPage, &PageRequest{Board: "b", Rank: rapid.IntRange(1, players).Draw(t, "rank"),
					Limit: limit, Period: end})
			case "on":
				if s.cursor != nil {
					s.read(t, i, KindPage, &PageRequest{Board: "b", Rank: 1, Limit: limit, Cursor: s.cursor})
				}
			case "around":
				s.read(t, i, KindAround, &AroundRequest{"b", person(other), limit, end, false})
			case "owners":
				s.read(t, i, KindOwners, &OwnersRequest{"b", []grid.ID{person(other), person(i), person(0)}, end})
			case "info":
				s.read(t, i, KindInfo, &InfoRequest{Board: "b"})
			}
		}
	})
}

// TestWritesFollowShadowBan checks how writes affect a record's visibility. A player's own write hides or shows the
// record according to the player's current shadow ban. A backend's write leaves an existing record's visibility
// unchanged, but hides a new record if the owner is banned.
func TestWritesFollowShadowBan(t *testing.T) {
	ada, eve, zoe := grid.UserID("custom", "ada"), grid.UserID("custom", "eve"), grid.UserID("custom", "zoe")
	for _, stripes := range []int{0, 8} {
		s := newSlots()
		s.level, s.users = 2, register{shadowed: map[grid.ID]bool{eve: true, zoe: true},
			names: map[grid.ID]grid.Names{ada: {Username: "ada"}, eve: {Username: "eve"}}}
		_, err := s.write(&server, KindCreate, 1, &CreateRequest{Board: "b", Operator: Incr, Stripes: stripes})
		if err != nil {
			t.Fatal(err)
		}
		s.deliver(2)
		free := grid.Caller{User: ada, Username: "ada"}
		shadowed := free
		shadowed.Shadowed = true
		for i, x := range []struct {
			by    *grid.Caller
			owner grid.ID
			score int64 // the expected score after the write
			seen  bool  // whether other players see the record
		}{
			{&free, ada, 1, true}, {&shadowed, ada, 2, false}, {&server, ada, 3, false}, {&shadowed, ada, 4, false},
			{&free, ada, 5, true}, {&server, ada, 6, true}, {&server, eve, 1, false}, {&server, eve, 2, false},
		} {
			r := SubmitRequest{Board: "b", Owner: x.owner, Score: 1, Metadata: fmt.Sprint("note ", i)}
			reply, err := do(s, x.by, KindSubmit, int64(10+i), &r, DecodeSubmitReply)
			if err != nil || reply.Score != x.score {
				t.Fatalf("%d stripes, write %d: %+v, %v, want %d", stripes, i, reply, err, x.score)
			}
			q := OwnersRequest{Board: "b", Owners: []grid.ID{x.owner}}
			others, err := ask(s, &player, KindOwners, &q, DecodePageReply)
			if err != nil || (len(others.Records) == 1) != x.seen {
				t.Errorf("%d stripes, write %d: others see %+v, %v", stripes, i, others, err)
			}
			around := AroundRequest{Board: "b", Owner: x.owner, Limit: 1}
			near, err := ask(s, &server, KindAround, &around, DecodePageReply)
			if err != nil || len(near.Records) != 1 || near.Records[0].Score != x.score {
				t.Errorf("%d stripes, write %d: the backend sees %+v, %v", stripes, i, near, err)
			}
			own, err := ask(s, &grid.Caller{User: x.owner, Shadowed: !x.seen}, KindOwners, &q, DecodePageReply)
			if err != nil || len(own.Records) != 1 || own.Records[0].Score != x.score ||
				own.Records[0].Metadata != r.Metadata || own.Records[0].Username != s.users.Names(x.owner).Username {
				t.Errorf("%d stripes, write %d: the owner sees %+v, %v", stripes, i, own, err)
			}
		}
		named := WriteRequest{Board: "b", Owner: zoe, Score: 1, Username: "zoe"}
		if _, err := s.write(&server, KindWrite, 30, &named); err != nil {
			t.Fatal(err)
		}
		info, err := ask(s, &player, KindInfo, &InfoRequest{Board: "b"}, DecodeInfoReply)
		total := 0
		for _, b := range s.boards {
			total += b.records
		}
		if err != nil || info.Records != 1 || total != 3 {
			t.Errorf("%d stripes: others see %d records of %d, %v; want 1 of 3", stripes, info.Records, total, err)
		}
	}
}

// TestPlace checks that a shadow ban hides a player's records in all periods. Lifting the ban must restore the boards
// to their previous state.
func TestPlace(t *testing.T) {
	at := &atLevel{New(), 2}
	stamp := int64(1_700_000_000_000_000)
	write := func(c *grid.Caller, kind grid.Kind, r request) {
		t.Helper()
		if _, err := at.write(c, kind, stamp, r); err != nil {
			t.Fatal(err)
		}
	}
	write(&server, KindCreate, &CreateRequest{Board: "b", Schedule: "* * * * *", Keep: time.Hour})
	for range 3 {
		for i := range 3 {
			_, c := actor(i)
			write(&c, KindSubmit, &SubmitRequest{Board: "b", Score: int64(i), Metadata: "{}"})
		}
		stamp += 60 * second
	}
	_, alone := actor(7) // the only player with a record in the current period
	write(&alone, KindSubmit, &SubmitRequest{Board: "b", Score: 7})
	place := func(who grid.ID, shadowed, some bool) {
		t.Helper()
		body := pack.AppendBool(pack.AppendBytes(pack.AppendArray(nil, 2), who[:]), shadowed)
		out, err := at.Query(kindMisplaced, body, nil)
		if err != nil || out[1] == 0xc3 != some {
			t.Errorf("misplaced: %x, %v, want %v", out, err, some)
		}
		turn := &grid.Turn{Stamp: stamp, FeatureLevel: 2, Outbox: nowhere{}}
		if _, err = at.Apply(turn, kindPlace, body, nil); err != nil {
			t.Fatal(err)
		}
	}
	seen := func(who grid.ID) (n int) {
		x, _ := at.get("b")
		for _, end := range append(at.ends(x, &grid.ID{}), 0) {
			if p := at.view(x, end, &grid.ID{}); p.period != nil {
				if _, _, has := p.find(&who); has {
					n++
				}
			}
		}
		return n
	}
	clone, before := at.Clone(), digest(at.Boards)
	records, extraBytes, due := at.records, at.extraBytes, at.Due()
	for i, periods := range map[int]int{1: 3, 7: 1} {
		place(person(i), true, true)
		if n := seen(person(i)); n != 0 {
			t.Errorf("player %d is seen in %d periods", i, n)
		}
		at.Boards = gridtest.Recode(t, Decode, at.Boards)
		place(person(i), true, false)
		place(person(i), false, true)
		if n := seen(person(i)); n != periods {
			t.Errorf("player %d is seen in %d periods, want %d", i, n, periods)
		}
	}
	if digest(at.Boards) != before || digest(clone) != before {
		t.Error("the boards, or a clone, are not as they were")
	}
	if at.records != records || at.extraBytes != extraBytes || at.Due() != due || at.shadows != 0 {
		t.Errorf("%d records, %d bytes, due at %d, %d shadow boards; want %d, %d, %d and none",
			at.records, at.extraBytes, at.Due(), at.shadows, records, extraBytes, due)
	}
}
