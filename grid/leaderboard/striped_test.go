package leaderboard

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/script/job"
)

// slots simulates many slots and two gateways (edges). Each gateway has its own routing cache.
type slots struct {
	boards    map[grid.Slot]*Boards
	messages  []message // undelivered outbox messages
	edges     [2]map[grid.Kind]grid.Op
	edge      int    // index of the gateway that receives requests
	reads     int    // counts slot reads
	redirects int    // counts redirected writes
	before    func() // called before each slot read
	level     uint64 // the feature level in force
	users     grid.Users
	onJob     func(body []byte) // if set, it receives the messages that queue jobs
}

type message struct {
	to   grid.Slot
	kind grid.Kind
	body []byte
}

func newSlots() *slots {
	s := &slots{boards: map[grid.Slot]*Boards{}, before: func() {}}
	for i := range s.edges {
		s.edges[i] = map[grid.Kind]grid.Op{}
		for _, op := range Ops() {
			s.edges[i][op.Kind] = op
		}
	}
	return s
}

func (s *slots) at(slot grid.Slot) *Boards {
	if s.boards[slot] == nil {
		s.boards[slot] = New()
	}
	return s.boards[slot]
}

// Send queues an outbox message for later delivery. It implements grid.Outbox.
func (s *slots) Send(to grid.Slot, kind grid.Kind, body []byte) {
	if kind&0xff00 == job.Feature.Kinds && s.onJob != nil {
		s.onJob(body)
	}
	if kind&0xff00 != Feature.Kinds {
		return // ignore messages for other features, such as reset jobs
	}
	s.messages = append(s.messages, message{to, kind, bytes.Clone(body)})
}

// deliver delivers all outbox messages, some of them twice.
func (s *slots) deliver(stamp int64) {
	for i := 0; i < len(s.messages); i++ {
		d := s.messages[i]
		for range 1 + i%2 {
			if _, err := s.at(d.to).Apply(s.turn(d.to, stamp), d.kind, d.body, nil); err != nil {
				panic(err)
			}
		}
		clear(d.body)
	}
	s.messages = nil
}

func (s *slots) turn(slot grid.Slot, stamp int64) *grid.Turn {
	return &grid.Turn{Slot: slot, Stamp: stamp, Outbox: s, FeatureLevel: s.level,
		Users: s.users}
}

func (s *slots) tick(stamp int64) {
	for slot, b := range s.boards {
		for b.Due() <= stamp {
			b.Tick(s.turn(slot, stamp))
		}
	}
}

// write executes a write as a gateway does, following redirects.
func (s *slots) write(c *grid.Caller, kind grid.Kind, stamp int64, r request) ([]byte, error) {
	op := s.edges[s.edge][kind]
	in := pack.NewCursor(r.Append(nil))
	key, body, err := op.Accept(c, &in, r.Fields(), nil)
	if err != nil {
		return nil, err
	}
	slot := grid.SlotOf(key)
	for range 4 {
		out, err := s.at(slot).Apply(s.turn(slot, stamp), kind, body, nil)
		clear(body)
		if f, ok := err.(*fault.Error); ok && f.Retry > 0 && len(s.messages) > 0 {
			s.deliver(stamp)
			return s.write(c, kind, stamp, r) // retry, as a client would
		}
		var e *grid.Redirect
		if !errors.As(err, &e) {
			return out, err
		}
		op.Scatter.Learn(e.Body)
		slot, body = e.Slot, bytes.Clone(e.Body)
		s.redirects++
	}
	return nil, errors.New("the write was redirected more than three times")
}

// read executes a query as a gateway does, merging the results from all stripes.
func (s *slots) read(c *grid.Caller, kind grid.Kind, r request) ([]byte, error) {
	op := s.edges[s.edge][kind]
	in := pack.NewCursor(r.Append(nil))
	key, body, err := op.Accept(c, &in, r.Fields(), nil)
	if err != nil {
		return nil, err
	}
	out, err := s.at(grid.SlotOf(key)).Query(kind, body, []byte("before"))
	if err == grid.ErrPartial {
		part := bytes.TrimPrefix(out, []byte("before"))
		out, err = op.Scatter.Gather(body, part, s.query, []byte("before"))
	}
	if err != nil && string(out) != "before" {
		return nil, fmt.Errorf("%v, and output %q", err, out)
	}
	return bytes.TrimPrefix(out, []byte("before")), err
}

func (s *slots) query(slot grid.Slot, kind grid.Kind, body, out []byte) ([]byte, error) {
	s.reads++
	s.before()
	return s.at(slot).Query(kind, body, out)
}

// TestStripedBoardsAgainstModel checks that without concurrent writes, striped boards behave like ordinary ones.
func TestStripedBoardsAgainstModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := newSlots()
		s.level = uint64(rapid.IntRange(1, 2).Draw(t, "level"))
		w := world{host: s, level: s.level, model: model{}, stamp: 1_700_000_000_000_000}
		w.people = rapid.SampledFrom([]int{4, 60, 300}).Draw(t, "people")
		w.scores = rapid.SampledFrom([]int64{2, 50, math.MaxInt64}).Draw(t, "scores")
		w.written = rapid.SampledFrom([]int{0, 30, 70}).Draw(t, "written")
		for range rapid.IntRange(1, 2*w.people).Draw(t, "steps") {
			w.spreadStep(t, s)
		}
		for slot := range s.boards {
			again := gridtest.Recode(t, Decode, s.boards[slot])
			if digest(again) != digest(s.boards[slot]) || again.stripes != s.boards[slot].stripes ||
				again.striped != s.boards[slot].striped || again.Due() != s.boards[slot].Due() {
				t.Fatal("a slot is not what it was after a restore")
			}
		}
	})
}

func (w *world) spreadStep(t *rapid.T, s *slots) {
	name := rapid.SampledFrom([]string{"a", "größe"}).Draw(t, "board")
	owner := person(rapid.IntRange(0, w.people-1).Draw(t, "owner"))
	s.edge = rapid.IntRange(0, 1).Draw(t, "edge")
	w.stamp += 5
	dice := rapid.IntRange(0, 99).Draw(t, "dice")
	if dice >= 2 && dice < 4 {
		w.stamp += rapid.Int64Range(0, 100*60).Draw(t, "seconds") * second
	}
	s.tick(w.stamp) // run due resets, so that all stripes are in the same period
	w.model.tick(w.stamp)
	leaves := slices.ContainsFunc(s.messages, func(d message) bool { return d.kind == kindUnstripe })
	if rapid.IntRange(0, 2).Draw(t, "deliver") == 0 || leaves && dice >= 2 {
		// Deliver pending stripe deletions before the next request, which could otherwise reach a deleted board's
		// stripe.
		s.deliver(w.stamp)
	}
	switch {
	case dice < 2:
		w.create(t, name)
	case dice < 3:
		w.delete(t, name)
	case dice < 8:
		slot := grid.SlotOf(name)
		s.boards[slot] = gridtest.Recode(t, Decode, s.at(slot))
	case dice < 15:
		w.remove(t, name, owner)
	case dice < 30:
		w.query(t, name, owner)
	case dice < 30+w.written:
		w.writes(t, name, owner)
	default:
		w.submit(t, name, owner)
	}
}

// spread creates a striped board with the given number of records. It returns the simulated slots, and the records in
// rank order.
func spread(t testing.TB, of, records int, score func(i int) int64) (*slots, []Record) {
	t.Helper()
	s := newSlots()
	r := CreateRequest{Board: "big", Operator: Set, Stripes: of}
	if _, err := do(s, &server, KindCreate, 1, &r, DecodeCreateReply); err != nil {
		t.Fatal(err)
	}
	s.deliver(2)
	all := make([]Record, records)
	for i := range all {
		all[i] = Record{Owner: person(i), Score: score(i), Stamp: int64(10 + i)}
		r := SubmitRequest{Board: "big", Owner: person(i), Score: all[i].Score}
		if _, err := do(s, &server, KindSubmit, all[i].Stamp, &r, DecodeSubmitReply); err != nil {
			t.Fatal(err)
		}
	}
	m := modelBoard{}
	slices.SortFunc(all, m.before)
	return s, all
}

// TestRanksOfALargeSpreadBoard reads pages at many ranks of a striped board. The board is so large that finding a rank
// takes several search iterations.
func TestRanksOfALargeSpreadBoard(t *testing.T) {
	const records = 8_000
	chance := rand.New(rand.NewPCG(7, 8))
	lopsided := func(of int) func(int) int64 { // gives each stripe its own range of scores
		return func(i int) int64 {
			owner := person(i)
			return int64(stripeOf(&owner, of))*1_000_000 + chance.Int64N(1000)
		}
	}
	for name, c := range map[string]struct {
		of    int
		score func(int) int64
		reads int // the maximum slot reads per page
	}{
		"even":          {8, func(int) int64 { return chance.Int64N(1 << 40) }, 8 * 12},
		"many stripes":  {64, func(int) int64 { return chance.Int64N(1 << 40) }, 64 * 14},
		"few scores":    {3, func(int) int64 { return chance.Int64N(3) }, 3 * 12},
		"all the same":  {5, func(int) int64 { return 7 }, 5 * 12},
		"lopsided":      {8, lopsided(8), 8 * 50},
		"very lopsided": {64, lopsided(64), 64 * 80},
	} {
		t.Run(name, func(t *testing.T) {
			s, all := spread(t, c.of, records, c.score)
			for range 60 {
				s.reads = 0
				from := chance.IntN(records + 100)
				r := PageRequest{Board: "big", Rank: from + 1, Limit: 1 + chance.IntN(50)}
				got, err := ask(s, &player, KindPage, &r, DecodePageReply)
				got.Next, got.Previous = nil, nil
				same(t, "page", got, page(all, from, r.Limit), err, fault.OK)
				if s.reads > c.reads {
					t.Errorf("%d reads for rank %d", s.reads, from+1)
				}
			}
		})
	}
}

// TestAWalkOverASpreadBoard pages through a whole striped board with cursors, forward and then backward.
func TestAWalkOverASpreadBoard(t *testing.T) {
	s, all := spread(t, 5, 3_000, func(i int) int64 { return int64(i % 100) })
	r := PageRequest{Board: "big", Rank: 1, Limit: 70}
	var on, back []Record
	for {
		p, err := ask(s, &player, KindPage, &r, DecodePageReply)
		if err != nil {
			t.Fatal(err)
		}
		on = append(on, p.Records...)
		if r.Cursor = p.Next; r.Cursor == nil {
			r.Cursor = p.Previous
			back = p.Records
			break
		}
	}
	for r.Cursor != nil {
		p, err := ask(s, &player, KindPage, &r, DecodePageReply)
		if err != nil {
			t.Fatal(err)
		}
		back = append(p.Records, back...)
		r.Cursor = p.Previous
	}
	want := page(all, 0, len(all)).Records
	for _, rank := range []int{len(all) + 1, 10 * len(all)} { // a page past the end still has a Previous cursor
		p, err := ask(s, &player, KindPage, &PageRequest{Board: "big", Rank: rank, Limit: 70}, DecodePageReply)
		if err == nil {
			r := PageRequest{Board: "big", Limit: 70, Cursor: p.Previous}
			p, err = ask(s, &player, KindPage, &r, DecodePageReply)
		}
		if err != nil || !slices.Equal(p.Records, want[len(all)-70:]) {
			t.Errorf("back from rank %d: %d records, %v", rank, len(p.Records), err)
		}
	}
	if !slices.Equal(on, want) || !slices.Equal(back, want) {
		t.Errorf("%d records on and %d back, want %d, or others", len(on), len(back), len(want))
	}
}

// TestReadsDuringWrites reads a striped board while scores change. Pages must still be sorted and full. A record may
// appear twice only if its rank changed during the read.
func TestReadsDuringWrites(t *testing.T) {
	const records = 5_000
	chance := rand.New(rand.NewPCG(9, 10))
	s, _ := spread(t, 8, records, func(int) int64 { return chance.Int64N(1000) })
	stamp := int64(1_000_000)
	busy := false
	s.before = func() {
		if busy {
			return
		}
		busy = true
		defer func() { busy = false }()
		for range 10 {
			stamp++
			r := SubmitRequest{Board: "big", Owner: person(chance.IntN(records)), Score: chance.Int64N(1000)}
			if _, err := do(s, &server, KindSubmit, stamp, &r, DecodeSubmitReply); err != nil {
				t.Fatal(err)
			}
		}
	}
	for range 60 {
		r := PageRequest{Board: "big", Rank: 1 + chance.IntN(records-100), Limit: 50}
		p, err := ask(s, &player, KindPage, &r, DecodePageReply)
		if fault.CodeOf(err) == fault.Unavailable {
			continue
		}
		sorted := slices.IsSortedFunc(p.Records, (&modelBoard{}).before)
		if err != nil || len(p.Records) != 50 || p.Total != records || p.Records[0].Rank != r.Rank || !sorted {
			t.Fatalf("%d of %d from rank %d, sorted %v: %v", len(p.Records), p.Total, r.Rank, sorted, err)
		}
		near := AroundRequest{Board: "big", Owner: person(chance.IntN(records)), Limit: 9}
		p, err = ask(s, &player, KindAround, &near, DecodePageReply)
		if err != nil || find(p.Records, near.Owner) < 0 {
			t.Fatalf("around %v: %+v, %v", near.Owner, p, err)
		}
	}
}

// TestEdgesLearnWhereStripesAre checks that a gateway caches a board's stripe layout, so that only the gateway's first
// write is redirected.
func TestEdgesLearnWhereStripesAre(t *testing.T) {
	s, _ := spread(t, 8, 0, nil)
	write := func(edge, who int) (redirects int) {
		s.edge, s.redirects = edge, 0
		r := SubmitRequest{Board: "big", Owner: person(who), Score: 1}
		if _, err := do(s, &server, KindSubmit, 100, &r, DecodeSubmitReply); err != nil {
			t.Fatal(err)
		}
		return s.redirects
	}
	far := 0 // find an owner who is not in stripe 0, whether the board has 8 stripes or 2
	for who := range 100 {
		if owner := person(who); stripeOf(&owner, 8) != 0 && stripeOf(&owner, 2) != 0 {
			far = who
		}
	}
	for i, want := range []int{1, 0, 0} {
		if got := write(0, far); got != want {
			t.Errorf("write %d was redirected %d times, want %d", i, got, want)
		}
	}
	// Use the second gateway to check that a read also fills the routing cache.
	s.edge = 1
	if _, err := ask(s, &player, KindInfo, &InfoRequest{Board: "big"}, DecodeInfoReply); err != nil {
		t.Fatal(err)
	}
	if got := write(1, far); got != 0 {
		t.Errorf("a write was redirected %d times after a read", got)
	}
	// Recreating the board with another stripe count makes the routing cache stale. A redirect must then correct the
	// cache.
	for _, of := range []int{2, 0} {
		if _, err := do(s, &server, KindDelete, 200, &DeleteRequest{"big"}, DecodeDeleteReply); err != nil {
			t.Fatal(err)
		}
		r := CreateRequest{Board: "big", Stripes: of}
		if _, err := do(s, &server, KindCreate, 201+int64(of), &r, DecodeCreateReply); err != nil {
			t.Fatal(err)
		}
		s.deliver(210)
		if got, want := write(0, far), min(2, of+1); got != want {
			t.Errorf("%d stripes: the first write was redirected %d times, want %d", of, got, want)
		}
		if got := write(0, far); got != 0 {
			t.Errorf("%d stripes: the second write was redirected %d times", of, got)
		}
	}
}

func TestAWriteWaitsForItsStripe(t *testing.T) {
	s := newSlots()
	r := CreateRequest{Board: "big", Stripes: 3}
	if _, err := do(s, &server, KindCreate, 1, &r, DecodeCreateReply); err != nil {
		t.Fatal(err)
	}
	late := s.messages
	s.messages = nil
	refused := 0
	for who := range 30 {
		r := SubmitRequest{Board: "big", Owner: person(who), Score: 1}
		_, err := do(s, &server, KindSubmit, 2, &r, DecodeSubmitReply)
		if err == nil {
			continue
		}
		refused++
		e := err.(*fault.Error)
		if e.Code != fault.Unavailable || e.Retry == 0 || e.Unknown || !strings.Contains(e.Message, "ask again") {
			t.Errorf("%+v", e)
		}
	}
	info, err := ask(s, &player, KindInfo, &InfoRequest{Board: "big"}, DecodeInfoReply)
	if err != nil || refused == 0 || info.Records != 30-refused || info.Stripes != 3 {
		t.Errorf("%d refused, %+v, %v", refused, info, err)
	}
	s.messages = late
	s.deliver(3)
	for who := range 30 {
		r := SubmitRequest{Board: "big", Owner: person(who), Score: 1}
		if _, err := do(s, &server, KindSubmit, 4, &r, DecodeSubmitReply); err != nil {
			t.Error(err)
		}
	}
}

// TestANameIsFreeOnceItsStripesAreGone checks that a deleted board's name cannot be reused until all its stripes are
// dropped. Otherwise a write to an old stripe could be mistaken for a write to the new board.
func TestANameIsFreeOnceItsStripesAreGone(t *testing.T) {
	s, _ := spread(t, 4, 100, func(i int) int64 { return int64(i) })
	root := s.at(grid.SlotOf("big"))
	if _, err := do(s, &server, KindDelete, 1000, &DeleteRequest{"big"}, DecodeDeleteReply); err != nil {
		t.Fatal(err)
	}
	info, err := ask(s, &player, KindInfo, &InfoRequest{Board: "big"}, DecodeInfoReply)
	if fault.CodeOf(err) != fault.NotFound {
		t.Errorf("%+v, %v", info, err)
	}
	create := CreateRequest{Board: "big", Stripes: 4}
	waits := func(t *testing.T) {
		body := create.Append(pack.AppendArray(nil, create.Fields()))
		_, err := root.Apply(s.turn(grid.SlotOf("big"), 1001), KindCreate, body, nil)
		if e, ok := err.(*fault.Error); !ok || e.Code != fault.Unavailable || e.Retry == 0 {
			t.Fatalf("create: %v", err)
		}
	}
	waits(t)
	slot := grid.SlotOf("big")
	s.boards[slot] = gridtest.Recode(t, Decode, root)
	root = s.boards[slot]
	for i, d := range s.messages[:len(s.messages):len(s.messages)] {
		waits(t)
		if _, err := s.at(d.to).Apply(s.turn(d.to, 1002), d.kind, d.body, nil); err != nil {
			t.Fatal(err)
		}
		answer := s.messages[3+i]
		if answer.kind != kindUnstriped || answer.to != slot {
			t.Fatalf("message %+v", answer)
		}
		for range 2 {
			if _, err := root.Apply(s.turn(slot, 1003), answer.kind, answer.body, nil); err != nil {
				t.Fatal(err)
			}
		}
	}
	if boards, records := root.Len(); boards != 0 || records != 0 || root.striped != 0 {
		t.Errorf("%d boards and %d records are left", boards, records)
	}
	s.messages = nil
	if _, err := do(s, &server, KindCreate, 1004, &create, DecodeCreateReply); err != nil {
		t.Error(err)
	}
}

// TestStripesResetEachByItself resets a board's stripes at different times. Reads must always use the period that is
// current in the first stripe.
func TestStripesResetEachByItself(t *testing.T) {
	s := newSlots()
	r := CreateRequest{Board: "s", Operator: Set, Schedule: "@hourly", Keep: time.Hour, Stripes: 4}
	if _, err := do(s, &server, KindCreate, minute(1), &r, DecodeCreateReply); err != nil {
		t.Fatal(err)
	}
	s.deliver(minute(1))
	submit := func(stamp int64, who int) {
		r := SubmitRequest{Board: "s", Owner: person(who), Score: int64(who)}
		if _, err := do(s, &server, KindSubmit, stamp, &r, DecodeSubmitReply); err != nil {
			t.Fatal(err)
		}
	}
	for who := range 40 {
		submit(minute(30), who)
	}
	root := s.at(grid.SlotOf("s"))
	check := func(what string, end int64, records, now, before int) {
		t.Helper()
		info, err := ask(s, &player, KindInfo, &InfoRequest{Board: "s"}, DecodeInfoReply)
		if err != nil || info.End != end || info.Records != records {
			t.Fatalf("%s: %+v, %v, want %d records until %d", what, info, err, records, end)
		}
		for period, want := range map[int64]int{0: now, hour + 3600: before} {
			r := PageRequest{Board: "s", Rank: 1, Limit: 100, Period: period}
			p, err := ask(s, &player, KindPage, &r, DecodePageReply)
			if err != nil || len(p.Records) != want || p.Total != want {
				t.Fatalf("%s: %d records of %d in period %d, want %d: %v",
					what, len(p.Records), p.Total, period, want, err)
			}
		}
	}
	check("before", hour+3600, 40, 40, 40)
	// Reset all stripes except the first (the root).
	for _, b := range s.boards {
		if b != root {
			tick(b, minute(60))
		}
	}
	check("root behind", hour+3600, 40, 40, 40)
	tick(root, minute(60))
	check("all", hour+7200, 0, 0, 40)
	// Reset only the first stripe, so that the others are one period behind.
	for who := range 40 {
		submit(minute(90), who)
	}
	tick(root, minute(120))
	info, err := ask(s, &player, KindInfo, &InfoRequest{Board: "s"}, DecodeInfoReply)
	want := []Period{{hour + 7200, 40}}
	if err != nil || info.Records != 0 || !slices.Equal(slices.DeleteFunc(info.Periods,
		func(p Period) bool { return p.End == hour+3600 }), want) {
		t.Errorf("%+v, %v", info, err)
	}
}

func TestStripedBoardsAreLimited(t *testing.T) {
	s := newSlots()
	root := s.at(1)
	var err error
	for i := range StripedPerSlotMax + 1 {
		r := CreateRequest{Board: fmt.Sprint("b", i), Stripes: 2}
		body := r.Append(pack.AppendArray(nil, r.Fields()))
		_, err = root.Apply(s.turn(1, int64(i)), KindCreate, body, nil)
	}
	if fault.CodeOf(err) != fault.ResourceExhausted || len(s.messages) != StripedPerSlotMax {
		t.Errorf("%v, and %d messages", err, len(s.messages))
	}
	for _, d := range s.messages {
		if d.kind != kindStripe || d.to == 1 {
			t.Errorf("%+v", d)
		}
	}
	_, _, err = prepare(&server, KindCreate, &CreateRequest{Board: "x", Stripes: StripesMax + 1})
	if fault.CodeOf(err) != fault.InvalidArgument || !strings.Contains(err.Error(), "1 to 64") {
		t.Errorf("too many stripes: %v", err)
	}
	big, _ := spread(t, StripesMax, 0, nil)
	owners := OwnersRequest{Board: "big", Owners: make([]grid.ID, talliesMax/StripesMax+1)}
	for i := range owners.Owners {
		owners.Owners[i] = person(i)
	}
	_, err = ask(big, &player, KindOwners, &owners, DecodePageReply)
	if fault.CodeOf(err) != fault.InvalidArgument || !strings.Contains(err.Error(), "at most 64") {
		t.Errorf("too many owners: %v", err)
	}
}
