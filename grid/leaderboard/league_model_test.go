package leaderboard

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/script/job"
)

// league is a board or tournament that resets every minute, with its callbacks and the expected records.
type league struct {
	*slots
	rapid.TB
	create CreateRequest
	stamp  int64

	queued  []job.Job         // callbacks that wait for their outcome
	failed  []job.Job         // callbacks that have failed, and that nobody has released
	periods map[int64][]entry // by end

	// lag is how far the time of the other slots is behind stamp, which is then only the root's. The league's Calls
	// use it, and implement only what StripesClosed needs.
	lag int64
	grid.Calls
}

// entry is a record of the model.
type entry struct {
	owner      grid.ID
	scored     bool
	score, sub int64
	stamp      int64
	attempts   int
}

func newLeague(t rapid.TB, level uint64, create CreateRequest) *league {
	s := &league{slots: newSlots(), TB: t, create: create, stamp: noon * second, periods: map[int64][]entry{}}
	s.create.Board, s.create.Schedule = "b", "* * * * *"
	s.level = level
	s.onJob = func(body []byte) {
		in := pack.NewCursor(body)
		in.Array()
		s.queued = append(s.queued, job.Job{Handler: string(in.String()), Subject: string(in.String()), At: in.Int()})
	}
	s.send(server, KindCreate, &s.create)
	return s
}

func (s *league) send(by grid.Caller, kind grid.Kind, r request) []byte {
	s.Helper()
	s.stamp++
	out, err := s.write(&by, kind, s.stamp, r)
	if err != nil {
		s.Fatalf("%#04x %+v: %v", kind, r, err)
	}
	s.pass(0)
	return out
}

// pass lets time go by at once, as if the server had been down. Stripes reset before they hear from the root.
func (s *league) pass(seconds int64) {
	s.stamp += 1 + seconds*second
	s.tick(s.stamp)
	for ; len(s.messages) > 0; s.messages = s.messages[1:] {
		m := s.messages[0]
		if _, err := s.at(m.to).Apply(s.turn(m.to, s.stamp), m.kind, m.body, nil); err != nil {
			s.Fatal(err)
		}
	}
	s.tick(s.stamp)
}

func (s *league) AtLevel(level uint64) bool { return s.level >= level }

func (s *league) Query(_ context.Context, slot grid.Slot, kind grid.Kind, body []byte) ([]byte, error) {
	return s.query(slot, kind, body, nil)
}

func (s *league) Repeat(_ context.Context, slot grid.Slot, kind grid.Kind, body []byte) ([]byte, error) {
	stamp := s.stamp
	if slot != grid.SlotOf("b") {
		stamp -= s.lag
	}
	return s.at(slot).Apply(s.turn(slot, stamp), kind, body, nil)
}

// mayStart reports whether a callback would start now.
func (s *league) mayStart(j job.Job) bool {
	s.Helper()
	closed, err := StripesClosed(context.Background(), s, j.Subject, j.At)
	if err != nil {
		s.Fatal(err)
	}
	return closed
}

// closeLate lets the root close the period or round a second before the other stripes, which take scores meanwhile. If
// the callback may start by then, it must see the same standings as after those scores.
func (s *league) closeLate(t *rapid.T) {
	end := s.end()
	closes := end
	if rules := s.create.Tournament; rules != nil {
		closes += rules.Duration - 60
	}
	early := closes - 1 - s.stamp/second
	if early <= 0 {
		return
	}
	s.pass(early)
	late, home := s.stamp, grid.SlotOf("b")
	s.stamp = closes * second
	s.lag = s.stamp - late
	s.at(home).Tick(s.turn(home, s.stamp))
	started := s.mayStart(s.queued[len(s.queued)-1])
	seen := s.page(end)

	s.stamp = late
	s.lag = 0
	for n := range players {
		// The test now runs on the late stripes' clock, so the root's players must not play.
		owner := person(n)
		isLate := s.create.Stripes > 0 && stripeOf(&owner, s.create.Stripes) != 0
		if isLate && rapid.Bool().Draw(t, "plays late") {
			s.playAs(t, n)
		}
	}
	if started {
		same(s, "the standings that the callback has seen", seen, s.page(end), nil, fault.OK)
	}
	s.stamp = closes * second
	s.pass(0)
}

func (s *league) succeed(i int) {
	j := s.queued[i]
	if !s.mayStart(j) {
		s.Fatalf("%+v waits, although all stripes have closed", j)
	}
	s.queued = slices.Delete(s.queued, i, i+1)
	s.Send(grid.SlotOf("b"), kindReceipt, j.Append(pack.AppendArray(nil, j.Fields())))
	s.pass(0)
}

func (s *league) end() int64 { return s.stamp/second/60*60 + 60 }

func (s *league) page(end int64) []Record {
	s.Helper()
	var all []Record
	for r := (PageRequest{Board: "b", Period: end, Limit: 3}); ; {
		page, err := ask(s, &player, KindPage, &r, DecodePageReply)
		if err != nil {
			s.Fatal(err)
		}
		all = append(all, page.Records...)
		if r.Cursor = page.Next; r.Cursor == nil {
			return all
		}
	}
}

// order compares two records of the model by rank.
func (s *league) order(a, b entry) int {
	if a.scored != b.scored {
		if a.scored {
			return -1
		}
		return 1
	}
	byScore := cmp.Or(cmp.Compare(a.score, b.score), cmp.Compare(a.sub, b.sub))
	if s.create.Sort == Descending {
		byScore = -byScore
	}
	return cmp.Or(byScore, cmp.Compare(a.stamp, b.stamp))
}

const players = 9

func (s *league) playAs(t *rapid.T, n int) {
	rules, end := s.create.Tournament, s.end()
	if rules != nil && s.stamp/second%60 >= rules.Duration {
		return
	}
	by := grid.Caller{User: person(n), Username: "p", Shadowed: n == 0}
	i := slices.IndexFunc(s.periods[end], func(e entry) bool { return e.owner == by.User })
	if i < 0 {
		i = len(s.periods[end])
		s.periods[end] = append(s.periods[end], entry{owner: by.User, stamp: s.stamp})
		if rules != nil {
			s.send(by, KindJoin, &JoinRequest{Board: "b"})
			return
		}
	}
	r := WriteRequest{Board: "b", Score: rapid.Int64Range(-1, 1).Draw(t, "score"),
		Subscore: rapid.Int64Range(0, 1).Draw(t, "subscore")}
	e := &s.periods[end][i]
	next := entry{by.User, true, r.Score, r.Subscore, s.stamp, e.attempts}
	if s.create.Operator == Incr {
		next.score, next.sub = next.score+e.score, next.sub+e.sub
	}
	differs := next.score != e.score || next.sub != e.sub
	if !e.scored || differs && (s.create.Operator != Best || s.order(next, *e) < 0) {
		*e = next
	}
	switch {
	case rules != nil:
		e.attempts++
		got := gridtest.Whole(s.send(by, KindSubmitAttempt, &r), DecodeWriteReply).Record
		if got.Score != e.score || got.Subscore != e.sub || got.Writes != e.attempts {
			t.Fatalf("the reply has %+v, want %+v", got, *e)
		}
	case by.Shadowed || rapid.Bool().Draw(t, "by the player"):
		s.send(by, KindSubmit, &SubmitRequest{Board: "b", Score: r.Score, Subscore: r.Subscore})
	default:
		r.Owner = by.User
		s.send(server, KindSubmitRecord, &r)
	}
}

func (s *league) step(t *rapid.T) {
	periodOf := func(j job.Job) int64 { return (j.At + 59) / 60 * 60 }
	switch dice := rapid.IntRange(0, 19).Draw(t, "dice"); {
	case dice < 2:
		s.pass(rapid.SampledFrom([]int64{20, 60, 200}).Draw(t, "seconds"))
	case dice < 5 && len(s.queued) > 0:
		s.succeed(rapid.IntRange(0, len(s.queued)-1).Draw(t, "job"))
	case dice < 6 && len(s.queued) > 0:
		s.failed, s.queued = append(s.failed, s.queued[0]), s.queued[1:]
	case dice < 7 && len(s.failed) > 0:
		end := periodOf(s.failed[0])
		s.send(server, KindRelease, &ReleaseRequest{"b", end})
		isReleased := func(j job.Job) bool { return periodOf(j) == end }
		s.failed, s.queued = slices.DeleteFunc(s.failed, isReleased), slices.DeleteFunc(s.queued, isReleased)
	case dice < 8:
		s.create.Keep = rapid.SampledFrom([]time.Duration{time.Second, 90 * time.Second}).Draw(t, "keep")
		s.send(server, KindKeep, &KeepRequest{"b", int64(s.create.Keep / time.Second)})
	case dice < 9:
		for slot, b := range s.boards {
			s.boards[slot] = restored(t, b)
		}
	case dice < 10:
		for _, b := range s.boards {
			b.Swap(new(gridtest.Disk))
		}
	case dice < 11:
		s.closeLate(t)
	default:
		s.playAs(t, rapid.IntRange(0, players-1).Draw(t, "player"))
	}
	maps.DeleteFunc(s.periods, func(end int64, _ []entry) bool {
		isHeld := slices.ContainsFunc(slices.Concat(s.queued, s.failed),
			func(j job.Job) bool { return periodOf(j) == end })
		return !isHeld && s.create.Keep != 0 && s.stamp/second >= end+int64(s.create.Keep/time.Second)
	})
}

// check compares all periods with the model, and checks that no other records are left.
func (s *league) check() {
	records := 0
	for _, b := range s.boards {
		records += b.records
	}
	for end, entries := range s.periods {
		records -= len(entries)
		var want, got []string
		for _, e := range slices.SortedFunc(slices.Values(entries), s.order) {
			if e.owner != person(0) { // the shadow-banned player
				want = append(want, fmt.Sprint(len(want)+1, e.owner, e.score, e.sub))
			}
		}
		for _, r := range s.page(end) {
			got = append(got, fmt.Sprint(r.Rank, r.Owner, r.Score, r.Subscore))
			around, err := ask(s, &player, KindAround, &AroundRequest{"b", r.Owner, 1, end, false}, DecodePageReply)
			same(s, "around", around.Records, []Record{r}, err, fault.OK)
			owners, err := ask(s, &player, KindOwners, &OwnersRequest{"b", []grid.ID{r.Owner}, end}, DecodePageReply)
			same(s, "owners", owners.Records, []Record{r}, err, fault.OK)
		}
		same(s, fmt.Sprint("the period that ends at ", end-noon), got, want, nil, fault.OK)
	}
	if records != 0 {
		s.Fatalf("the slots have %d more records than the model", records)
	}
}

// TestLeagueAgainstModel checks that the earlier score wins a tie, that entrants without a score rank last, that a
// callback sees the final standings, and that a period stays exactly as long as its callbacks or its retention time
// need it.
func TestLeagueAgainstModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		r := CreateRequest{
			Sort:     Sort(rapid.IntRange(0, 1).Draw(t, "sort")),
			Operator: rapid.SampledFrom([]Operator{Best, Set, Incr}).Draw(t, "operator"),
			Stripes:  rapid.SampledFrom([]int{0, 3}).Draw(t, "stripes"),
			Keep:     rapid.SampledFrom([]time.Duration{0, time.Second, 90 * time.Second}).Draw(t, "keep"),
		}
		if duration := rapid.SampledFrom([]int64{0, 40, 60}).Draw(t, "duration"); duration > 0 {
			r.Tournament = &Rules{Duration: duration, JoinRequired: true}
		}
		s := newLeague(t, holdLevel, r)
		for range 60 {
			root := s.at(grid.SlotOf("b"))
			clone, was := root.Clone(), gridtest.Encode(root)
			s.step(t)
			s.check()
			if !bytes.Equal(gridtest.Encode(clone), was) {
				t.Fatal("a clone has changed")
			}
		}
	})
}
