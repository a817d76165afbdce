package leaderboard

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/script/job"
)

// noon is a Unix time on an hour boundary.
const noon = 1_700_049_600

func TestRounds(t *testing.T) {
	for _, c := range []struct {
		rules    Rules
		schedule string
		at       int64
		want     Round
	}{
		{Rules{Start: 50, Duration: 10}, "", 0, Round{50, 60, 0}},
		{Rules{Start: 50, Duration: 100, End: 70}, "", 999, Round{50, 70, 70}},
		{Rules{Start: 0, Duration: 600}, "@hourly", 3600, Round{3600, 4200, 7200}},
		{Rules{Start: 0, Duration: 9999}, "@hourly", 3599, Round{0, 3600, 3600}},
		// The tournament starts one second before a scheduled round closes.
		{Rules{Start: 599, Duration: 600}, "@hourly", 0, Round{599, 600, 3600}},
		{Rules{Start: 600, Duration: 600}, "@hourly", 700, Round{3600, 4200, 7200}},
		{Rules{Start: 0, Duration: 600, End: 3700}, "@hourly", 9000, Round{3600, 3700, 3700}},
		{Rules{Start: 0, Duration: 600, End: 3600}, "@hourly", 9000, Round{0, 600, 3600}},
	} {
		if c.rules.Start += noon; c.rules.End != 0 {
			c.rules.End += noon
		}
		got := c.rules.Round(c.schedule, noon+c.at)
		if got = (Round{got.Opens - noon, got.Closes - noon, max(0, got.Reset-noon)}); got != c.want {
			t.Errorf("%+v %q at %d: %+v, want %+v", c.rules, c.schedule, c.at, got, c.want)
		}
	}
}

func TestRulesAreChecked(t *testing.T) {
	long := string(make([]byte, DescriptionBytesMax+1))
	for _, r := range []Rules{{}, {Duration: 1, Start: -1}, {Duration: 1, Start: 9, End: 9}, {Duration: 1 << 62},
		{Duration: 1, MaxSize: -1}, {Duration: 1, MaxAttempts: -1}, {Duration: 1, Category: CategoryMax + 1},
		{Duration: 1, Title: "\xff"}, {Duration: 1, Description: long}, {Duration: 1, MaxSize: 5}} {
		_, _, err := prepare(&server, KindCreate, &CreateRequest{Board: "cup", Stripes: 2, Tournament: &r})
		if fault.CodeOf(err) != fault.InvalidArgument {
			t.Errorf("%.80v: %v", r, err)
		}
	}
	r := &CreateRequest{Board: "cup", Tournament: &Rules{Duration: 1}}
	if _, err := (atLevel{New(), 1}).write(&server, KindCreate, 1, r); err == nil {
		t.Error("a tournament was made though replicas of the last release may be there")
	}
}

// contest is a tournament under test, with its expected state. A round opens every minute and lasts 40 seconds.
type contest struct {
	*testing.T
	b     *Boards
	rules Rules
	stamp int64
	jobs  []string

	minute   int64 // the minute (round) that the entrants map describes
	entrants map[grid.ID]*entrant
	played   map[int64]bool // the minutes in which a score was accepted
}

type entrant struct{ best, used, allowed int64 }

// Send records the jobs that the tournament queues. It implements grid.Outbox.
func (c *contest) Send(_ grid.Slot, kind grid.Kind, body []byte) {
	if kind&0xff00 == job.Feature.Kinds {
		in := pack.NewCursor(body)
		in.Array()
		c.jobs = append(c.jobs, fmt.Sprint(string(in.String()), " ", string(in.String()), " ", in.Int()))
	}
}

func (c *contest) turn() *grid.Turn {
	c.stamp++
	return &grid.Turn{Stamp: c.stamp, FeatureLevel: 2, Outbox: c}
}

// send executes a request and checks its error. A failed request must leave the state unchanged.
func (c *contest) send(by grid.Caller, kind grid.Kind, r request, want error) []byte {
	c.Helper()
	_, body, err := prepare(&by, kind, r)
	if err != nil {
		c.Fatal(err)
	}
	before := gridtest.Encode(c.b)
	out, err := c.b.Apply(c.turn(), kind, body, nil)
	if fmt.Sprint(err) != fmt.Sprint(want) || err != nil && !bytes.Equal(before, gridtest.Encode(c.b)) {
		c.Fatalf("at %d, %#04x %+v under %+v: %v, want %v", c.stamp/second-noon, kind, r, c.rules, err, want)
	}
	return out
}

// late returns the error that a write should get if the tournament is closed now, and otherwise nil.
func (c *contest) late(score bool) error {
	switch now := c.stamp / second; {
	case now >= c.rules.End:
		return ErrEnded
	case now < c.rules.Start && !score:
		return nil
	case now < c.rules.Start || now%60 >= 40:
		return ErrClosed
	}
	return nil
}

// admit adds an entrant to the model, or returns the expected error.
func (c *contest) admit(owner grid.ID, score bool) error {
	if err := c.late(score); err != nil {
		return err
	}
	if score && c.rules.JoinRequired {
		return ErrNotJoined
	}
	if c.rules.MaxSize > 0 && len(c.entrants) == c.rules.MaxSize {
		return ErrFull
	}
	c.entrants[owner] = &entrant{allowed: int64(c.rules.MaxAttempts)}
	return nil
}

func (c *contest) step(dice *rand.Rand) {
	c.stamp += dice.Int64N(3 * second)
	now := c.stamp / second
	if minute := max(now, c.rules.Start) / 60; minute != c.minute || now >= c.rules.End {
		c.minute, c.entrants = minute, map[grid.ID]*entrant{}
	}
	n := dice.IntN(5)
	owner := person(n)
	by := grid.Caller{User: owner, Username: "p", Shadowed: n == 0}
	e, counted := c.entrants[owner], c.rules.MaxAttempts > 0
	var want error
	switch dice.IntN(10) {
	case 0, 1:
		if e == nil && c.rules.JoinRequired {
			want = c.admit(owner, false)
		}
		c.send(by, KindJoin, &JoinRequest{Board: "cup"}, want)
	case 2:
		count := dice.Int64N(5) - 2
		if want = c.late(false); want == nil && e != nil && counted {
			e.allowed = max(0, e.allowed+count)
		}
		c.send(server, KindAddAttempts, &AttemptsRequest{"cup", owner, count}, want)
	case 3:
		if dice.IntN(2) == 0 {
			by = server
		}
		if e != nil && counted && !by.Server && (e.used > 0 || e.allowed < int64(c.rules.MaxAttempts)) {
			want = ErrAttemptsUsed
		} else {
			delete(c.entrants, owner)
		}
		c.send(by, KindWithdraw, &RemoveRequest{"cup", owner}, want)
	case 4:
		want = (&board{name: "cup", rules: &c.rules}).errWrongBoardType()
		c.send(by, KindSubmit, &SubmitRequest{Board: "cup"}, want)
		c.send(server, KindWrite, &WriteRequest{Board: "cup", Owner: owner}, want)
		c.send(by, KindRemove, &RemoveRequest{Board: "cup"}, want)
	default:
		c.attempt(by, 1+dice.Int64N(99))
	}
}

func (c *contest) attempt(by grid.Caller, score int64) {
	want := c.late(true)
	if want == nil && c.entrants[by.User] == nil {
		want = c.admit(by.User, true)
	}
	e := c.entrants[by.User]
	if want == nil && c.rules.MaxAttempts > 0 && e.used >= e.allowed {
		want = ErrNoAttempts
	}
	out := c.send(by, KindAttempt, &WriteRequest{Board: "cup", Score: score}, want)
	if want != nil {
		return
	}
	if e.used++; e.used == 1 || score < e.best {
		e.best = score
	}
	c.played[c.minute] = true
	r := gridtest.Whole(out, DecodeWriteReply)
	got := entrant{r.Record.Score, int64(r.Record.Writes), int64(c.rules.MaxAttempts + r.Record.ExtraAttempts)}
	if got != *e || r.End != min(c.minute*60+60, c.rules.End) {
		c.Fatalf("%+v, want %+v in minute %d", r, *e, c.minute)
	}
}

// TestTournamentModel compares a tournament with a reference model, while timers fire late and the state is cloned and
// restored.
func TestTournamentModel(t *testing.T) {
	for seed := range uint64(64) {
		dice := rand.New(rand.NewPCG(seed, 1))
		c := &contest{T: t, b: New(), stamp: noon * second, played: map[int64]bool{}, rules: Rules{
			Start: noon + dice.Int64N(2)*60 + dice.Int64N(30), End: noon + 250 + dice.Int64N(60), Duration: 40,
			MaxSize: dice.IntN(2) * 3, MaxAttempts: dice.IntN(3), JoinRequired: dice.IntN(2) == 0}}
		create := &CreateRequest{Board: "cup", Sort: Ascending, Schedule: "* * * * *", Keep: roundsKept,
			Tournament: &c.rules}
		c.send(server, KindCreate, create, nil)
		for c.stamp < (c.rules.End+20)*second {
			clone, was := c.b.Clone(), gridtest.Encode(c.b)
			for range 5 {
				c.step(dice)
			}
			for dice.IntN(3) > 0 && c.b.Due() <= c.stamp {
				c.b.Tick(c.turn())
			}
			if !bytes.Equal(gridtest.Encode(clone), was) {
				t.Fatal("a clone has changed")
			}
			if dice.IntN(4) == 0 {
				c.b = restored(t, c.b)
			} else if seed%2 == 0 {
				c.b.Swap(new(gridtest.Disk))
			}
		}
		c.b.Tick(c.turn())
		if gridtest.Whole(c.send(server, KindCreate, create, nil), DecodeCreateReply).Created {
			t.Fatal("it was made again")
		}
		c.checkJobs()
	}
}

// checkJobs checks that no job was queued twice. Each round with a score must have queued an end-of-round job, followed
// by a reset job.
func (c *contest) checkJobs() {
	if len(slices.Compact(slices.Sorted(slices.Values(c.jobs)))) != len(c.jobs) {
		c.Fatalf("a job was left twice: %q", c.jobs)
	}
	for minute := range c.played {
		end := slices.Index(c.jobs, fmt.Sprint(job.TournamentEnd, " cup ", min(minute*60+40, c.rules.End)))
		reset := slices.Index(c.jobs, fmt.Sprint(job.TournamentReset, " cup ", min(minute*60+60, c.rules.End)))
		if end < 0 || reset < end {
			c.Fatalf("the jobs of the round from %d on are not in %q", minute*60, c.jobs)
		}
	}
}
