package leaderboard

import (
	"fmt"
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

// lastRelease is the feature level of a cluster whose upgrade is not finalised.
const lastRelease = holdLevel - 1

func playerNumber(n int) grid.Caller {
	return grid.Caller{User: person(n), Username: fmt.Sprint("p", n)}
}

// expect checks a period's records in rank order, each as "username score/subscore".
func (s *league) expect(end int64, want ...string) {
	s.Helper()
	var got []string
	for _, r := range s.page(end) {
		got = append(got, fmt.Sprintf("%s %d/%d", r.Username, r.Score, r.Subscore))
	}
	same(s, "records", got, want, nil, fault.OK)
}

func TestPeriodsAreKeptByDefault(t *testing.T) {
	for _, rules := range []*Rules{nil, {Duration: 60}} {
		s := newLeague(t, lastRelease, CreateRequest{Tournament: rules})
		kind := KindWrite
		if rules != nil {
			kind = KindAttempt
		}
		s.send(playerNumber(1), kind, &WriteRequest{Board: "b", Score: 5})
		s.pass(400 * 86_400)
		s.expect(noon+60, "p1 5/0")
	}
}

// Earlier releases stored boards that keep no period at all.
func TestBoardWithoutKeepWaitsForItsCallback(t *testing.T) {
	s := newLeague(t, lastRelease, CreateRequest{})
	s.send(server, KindDelete, &DeleteRequest{"b"})
	home := grid.SlotOf("b")
	body := s.create.Append(pack.AppendArray(nil, s.create.Fields()))
	if _, err := s.at(home).Apply(s.turn(home, s.stamp), KindCreate, body, nil); err != nil {
		t.Fatal(err)
	}
	s.send(playerNumber(1), KindSubmit, &SubmitRequest{Board: "b", Score: 5})
	s.level = holdLevel
	s.send(server, KindCreate, &s.create) // a backend repeats this at each start
	s.pass(3600)
	s.expect(noon+60, "p1 5/0")
	s.succeed(0)
	s.expect(noon + 60)
}

func TestHeldPeriodsExceedTheLimit(t *testing.T) {
	s := newLeague(t, holdLevel, CreateRequest{Keep: KeepMax})
	for range PeriodsMax + 2 {
		s.send(playerNumber(1), KindSubmit, &SubmitRequest{Board: "b", Score: 5})
		s.pass(60)
	}
	for len(s.queued) > 1 {
		s.succeed(1)
	}
	home := grid.SlotOf("b")
	s.boards[home] = gridtest.Recode(t, Decode, s.at(home))
	s.expect(noon+60, "p1 5/0")
	s.expect(noon + 120)
	s.succeed(0)
	s.expect(noon + 60)
}

func TestHoldFollowsAMovedEnd(t *testing.T) {
	s := newLeague(t, holdLevel, CreateRequest{Keep: time.Second, Tournament: &Rules{Duration: 10, End: noon + 50}})
	s.send(playerNumber(1), KindSubmitAttempt, &WriteRequest{Board: "b", Score: 5})
	s.pass(20)
	s.send(server, KindEdit, &EditRequest{Board: "b", End: noon + 3600})
	s.pass(45)
	s.succeed(1) // the reset's callback, but not the end's
	s.expect(noon+60, "p1 5/0")
	s.succeed(0)
	s.expect(noon + 60)
}

// The stripes are down from before an edit until after the new end. The edit arrives before or after the callback.
func TestStripesTakeALateEnd(t *testing.T) {
	const end = noon + 120
	for _, editFirst := range []bool{true, false} {
		s := &league{slots: newSlots(), TB: t, stamp: noon * second}
		s.level = closingLevel
		s.send(server, KindCreate,
			&CreateRequest{Board: "b", Stripes: 4, Tournament: &Rules{Duration: 3600, End: noon + 3600}})
		for n := range players {
			by := grid.Caller{User: person(n), Username: "p"}
			s.send(by, KindSubmitAttempt, &WriteRequest{Board: "b", Score: int64(n + 1)})
		}
		if _, err := s.write(&server, KindEdit, s.stamp+1, &EditRequest{Board: "b", End: end}); err != nil {
			t.Fatal(err)
		}
		edits := s.messages
		s.messages = nil
		deliver := func() {
			for _, m := range edits {
				_, _ = s.at(m.to).Apply(s.turn(m.to, s.stamp), m.kind, m.body, nil) // the outbox ignores a refusal
			}
		}
		s.pass(200)
		if editFirst {
			deliver()
		}
		if !s.mayStart(job.Job{Subject: "b", At: end}) {
			t.Fatal("the callback waits")
		}
		seen := len(s.page(end))
		if !editFirst {
			deliver()
		}
		s.pass(4000)
		if later := len(s.page(end)); seen != players || later != players {
			t.Errorf("of %d records, the callback sees %d, and %d remain", players, seen, later)
		}
		for _, b := range s.boards {
			restored(t, b)
		}
	}
}

// The edits reach the stripes late, and no callback runs. A tournament without stripes shows what must happen.
func TestStripesFollowLateEdits(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		create := CreateRequest{Board: "b", Tournament: &Rules{Duration: 3600}}
		create.Schedule = rapid.SampledFrom([]string{"", "*/5 * * * *"}).Draw(t, "schedule")
		ends := rapid.Map(rapid.Int64Range(2, 20), func(n int64) int64 { return noon + 60*n })
		if rapid.Bool().Draw(t, "has an end") {
			create.Tournament.End = ends.Draw(t, "end")
		}
		edits := rapid.SliceOfN(ends, 1, 3).Draw(t, "edits")
		delays := rapid.SliceOfN(rapid.Int64Range(0, 900), len(edits), len(edits)).Draw(t, "delays")
		isBanned := rapid.Bool().Draw(t, "shadow ban")

		run := func(stripes int) (seen []string) {
			s := &league{slots: newSlots(), TB: t, stamp: noon * second}
			s.level = stripeEndLevel
			create.Stripes = stripes
			s.send(server, KindCreate, &create)
			play := func(score int64) {
				for n := range players {
					by := playerNumber(n)
					by.Shadowed = isBanned && n%2 == 0
					s.stamp++
					_, err := s.write(&by, KindSubmitAttempt, s.stamp, &WriteRequest{Board: "b", Score: score})
					seen = append(seen, fault.CodeOf(err).String())
				}
			}
			play(1)
			for _, end := range edits {
				s.stamp++
				if _, err := s.write(&server, KindEdit, s.stamp, &EditRequest{Board: "b", End: end}); err != nil {
					t.Fatal(err)
				}
			}
			// The outbox keeps its order, so the root's holds wait too.
			for i, delay := range delays {
				s.stamp += delay * second
				s.tick(s.stamp)
				for left := stripes - 1; left > 0; left-- {
					at := slices.IndexFunc(s.messages, func(m message) bool { return m.kind == KindEdit })
					if at < 0 {
						break
					}
					m := s.messages[at]
					s.messages = slices.Delete(s.messages, at, at+1)
					if _, err := s.at(m.to).Apply(s.turn(m.to, s.stamp), m.kind, m.body, nil); err != nil {
						t.Fatalf("edit %d: %v", i, err)
					}
				}
				for _, b := range s.boards {
					gridtest.Recode(t, Decode, b)
				}
			}
			play(2)
			s.pass(3600)
			for end := int64(noon + 60); end <= noon+3600; end += 60 {
				for _, r := range s.page(end) {
					seen = append(seen, fmt.Sprint(end-noon, r.Username, r.Score))
				}
			}
			return seen
		}
		same(t, "outcomes and records", run(4), run(0), nil, fault.OK)
	})
}

func TestEntrantsOfAnOlderRoundRankLast(t *testing.T) {
	for _, c := range []struct {
		name    string
		stripes int
		then    func(*league)
	}{
		{"a score", 0, func(s *league) { s.send(playerNumber(2), KindAttempt, &WriteRequest{Board: "b", Score: 99}) }},
		{"the end", 0, func(s *league) { s.pass(40) }},
		{"the end, with stripes", 4, func(s *league) { s.pass(40) }},
		{"the reset, with stripes", 4, func(s *league) { s.pass(60) }},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newLeague(t, lastRelease, CreateRequest{Sort: Ascending, Stripes: c.stripes,
				Tournament: &Rules{Duration: 40, JoinRequired: true}})
			for n := range 4 {
				s.send(playerNumber(n), KindJoin, &JoinRequest{Board: "b"})
			}
			s.send(playerNumber(2), KindAttempt, &WriteRequest{Board: "b", Score: 60})
			s.send(playerNumber(3), KindAttempt, &WriteRequest{Board: "b", Score: 0})
			s.expect(noon+60, "p0 0/0", "p1 0/0", "p3 0/0", "p2 60/0")
			s.level = entrantsLastLevel
			c.then(s)
			s.expect(noon+60, "p3 0/0", "p2 60/0", "p0 0/0", "p1 0/0")
		})
	}
}

func TestCallbackOfAnOlderRoundOvertakesTheHolds(t *testing.T) {
	s := newLeague(t, lastRelease, CreateRequest{Sort: Ascending, Stripes: 4,
		Tournament: &Rules{Duration: 40, JoinRequired: true}})
	for n := range 4 {
		s.send(playerNumber(n), KindJoin, &JoinRequest{Board: "b"})
	}
	s.send(playerNumber(2), KindAttempt, &WriteRequest{Board: "b", Score: 60})
	s.level = closingLevel
	s.stamp += 40 * second
	s.tick(s.stamp)
	if !s.mayStart(s.queued[0]) {
		t.Fatal("the callback waits")
	}
	s.expect(noon+60, "p2 60/0", "p0 0/0", "p1 0/0", "p3 0/0")
}

func TestCallbackFromAWrongClockDoesNotWaitForStripes(t *testing.T) {
	s := newLeague(t, closingLevel, CreateRequest{Stripes: 4})
	s.pass(60)
	s.stamp -= 30 * second
	for slot, b := range s.boards {
		b.Rewind(s.turn(slot, s.stamp), 0)
	}
	if !s.mayStart(s.queued[0]) {
		t.Error("the callback waits")
	}
}

func TestCorrectingAnEntrant(t *testing.T) {
	s := newLeague(t, entrantsLastLevel, CreateRequest{Sort: Ascending,
		Tournament: &Rules{Duration: 40, JoinRequired: true}})
	s.send(playerNumber(0), KindJoin, &JoinRequest{Board: "b"})
	s.send(playerNumber(1), KindJoin, &JoinRequest{Board: "b"})
	home := grid.SlotOf("b")
	s.at(home).Export(noon, func(*ImportedBoard) {}, func(r *ImportedRecord, _ bool) {
		if r.Score != 0 || r.Subscore != 0 || r.Writes != 0 {
			t.Errorf("an entrant is exported as %+v", r)
		}
	})
	c := Correction{Board: "b", Owner: person(1), End: noon + 60, Score: 70, Old: &OldScore{}}
	old, err := s.at(home).Apply(s.turn(home, s.stamp), kindCorrect, c.encode(), nil)
	same(t, "the old scores", old, []byte{0x92, 0, 0}, err, fault.OK)
	s.expect(0, "p1 70/0", "p0 0/0")
}

// A game that changes from Write to Submit must not be left with the order of its players' ids.
func TestSubmitOrdersWrittenRecordsByTime(t *testing.T) {
	for _, stripes := range []int{0, 4} {
		s := newLeague(t, lastRelease, CreateRequest{Stripes: stripes})
		for n := range 6 {
			s.send(playerNumber(n), KindWrite, &WriteRequest{Board: "b", Score: 1})
		}
		s.level = submitRecordLevel
		for n := range 6 {
			s.send(playerNumber(n), KindSubmit, &SubmitRequest{Board: "b", Score: 9})
		}
		for slot, b := range s.boards {
			s.boards[slot] = gridtest.Recode(t, Decode, b)
		}
		s.expect(0, "p0 9/0", "p1 9/0", "p2 9/0", "p3 9/0", "p4 9/0", "p5 9/0")
	}
}

func TestRewindKeepsTheRulesOfSubmit(t *testing.T) {
	s := newLeague(t, submitRecordLevel, CreateRequest{Tournament: &Rules{Duration: 60}})
	for n := range 4 {
		s.send(playerNumber(n), KindSubmitAttempt, &WriteRequest{Board: "b", Score: 500, Subscore: 1})
	}
	s.pass(60)
	for n := range 4 {
		s.send(playerNumber(n), KindSubmitAttempt, &WriteRequest{Board: "b", Score: 5, Subscore: 99})
	}
	home := grid.SlotOf("b")
	s.at(home).Rewind(s.turn(home, (noon+30)*second), 0)
	s.boards[home] = gridtest.Recode(t, Decode, s.at(home))
	s.expect(0, "p0 500/1", "p1 500/1", "p2 500/1", "p3 500/1")
}
