package leaderboard

import (
	"bytes"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/core/swap/paged"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard/ranking"
	"github.com/thronggrid/throng/grid/pack"
)

// sample returns several small boards, and the logical time of their last change. One board has a past period and is
// about to reset.
func sample(t testing.TB) (*Boards, int64) {
	t.Helper()
	b, stamp := New(), int64(1_700_000_000_000_000)
	for i, name := range []string{"arena", "rüben", "season"} {
		stamp++
		r := CreateRequest{Board: name, Sort: Sort(i % 2), Operator: Operator(2 * (i % 2))}
		if i == 2 {
			r.Schedule, r.Keep, r.Metadata = "* * * * *", time.Hour, "{}"
		}
		if _, err := do(b, &server, KindCreate, stamp, &r, DecodeCreateReply); err != nil {
			t.Fatal(err)
		}
		for p := range 5 {
			stamp++
			r := SubmitRequest{Board: name, Owner: person(p), Score: int64(100 - p%3), Subscore: int64(-p)}
			if i == 2 {
				stamp += int64(p) * 15 * second
				r.Metadata = "note"
			}
			if _, err := do(b, &server, KindSubmit, stamp, &r, DecodeSubmitReply); err != nil {
				t.Fatal(err)
			}
		}
	}
	stamp++
	written := WriteRequest{Board: "rüben", Owner: person(7), Score: 99,
		Username: "ann", DisplayName: "Ann"}
	if _, err := do(b, &server, KindWrite, stamp, &written, DecodeWriteReply); err != nil {
		t.Fatal(err)
	}
	// Add a tournament with one entrant, who has an extra attempt.
	for _, c := range []struct {
		kind grid.Kind
		r    request
	}{
		{KindCreate, &CreateRequest{Board: "cup", Schedule: "@daily", Keep: roundsKept, Tournament: &Rules{
			Duration: 86_000, End: 1_800_000_000, MaxSize: 2, MaxAttempts: 1, JoinRequired: true, Title: "Cup"}}},
		{KindJoin, &JoinRequest{Board: "cup", Owner: person(1)}},
		{KindAddAttempts, &AttemptsRequest{"cup", person(1), 1}},
	} {
		stamp++
		if _, err := (atLevel{b, 2}).write(&server, c.kind, stamp, c.r); err != nil {
			t.Fatal(err)
		}
	}
	b.hashCursors = false
	// Add a striped board, one of its stripes, and a striped board that is being deleted.
	o := &slots{}
	for _, c := range []struct {
		kind grid.Kind
		r    request
	}{
		{KindCreate, &CreateRequest{Board: "big", Stripes: 3, Schedule: "@hourly"}},
		{KindCreate, &CreateRequest{Board: "gone", Stripes: 2}},
		{KindDelete, &DeleteRequest{"gone"}},
	} {
		body := c.r.Append(pack.AppendArray(nil, c.r.Fields()))
		if _, err := b.Apply(o.turn(7, stamp+1), c.kind, body, nil); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := b.Apply(o.turn(7, stamp+2), kindStripe, o.messages[0].body, nil); err != nil {
		t.Fatal(err)
	}
	return b, stamp + 2
}

// stripes returns the keys of all stripes of the striped boards in b.
func stripes(b *Boards) (keys []string) {
	b.byName.Ascend("", paged.Any, func(item boardItem) bool {
		x := item.Value()
		for number := range max(x.stripes, 0) {
			s := x.stripe(number)
			keys = append(keys, s.key())
		}
		return true
	})
	return keys
}

// aCursor is a sample cursor positioned after player 1, on a board that never resets.
var aCursor = (&cursor{at: ranking.Record{
	Owner: person(1), Score: 99, Sub: -1, Stamp: 1_700_000_000_000_003}}).append(nil, Ascending)

// requests returns one valid request of every kind.
func requests() map[grid.Kind]request {
	return map[grid.Kind]request{
		KindCreate: &CreateRequest{Board: "new", Sort: Ascending, Operator: Decr,
			Authoritative: true, Schedule: "0 0 * * MON", Keep: time.Hour, Metadata: "{}"},
		KindKeep:   &KeepRequest{Board: "none", Seconds: 60},
		KindRanks:  &RanksRequest{Board: "arena"},
		KindEdit:   &EditRequest{Board: "cup", Title: new("Cup")},
		KindDelete: &DeleteRequest{"season"},
		KindSubmit: &SubmitRequest{"arena", person(2), 7, -1 << 40, "a note"},
		KindRemove: &RemoveRequest{"rüben", person(1)},
		KindWrite: &WriteRequest{Board: "arena", Owner: person(2), Score: 7, Subscore: 3, Metadata: "a note",
			Override: true, Operator: Incr, Username: "ann", DisplayName: "Ann"},
		KindJoin:        &JoinRequest{"cup", person(2), grid.Names{Username: "bo"}},
		KindAttempt:     &WriteRequest{Board: "cup", Owner: person(1), Score: 7},
		KindAddAttempts: &AttemptsRequest{"cup", person(1), -1},
		KindWithdraw:    &RemoveRequest{"cup", person(1)},
		KindRelease:     &ReleaseRequest{"season", 1_700_000_040},
		KindInfo:        &InfoRequest{"arena"},
		KindPage: &PageRequest{Board: "arena", Rank: 2, Limit: 1000, Period: 5,
			Cursor: aCursor},
		KindAround: &AroundRequest{"rüben", person(3), 3, 0, false},
		KindOwners: &OwnersRequest{"season", []grid.ID{person(4), person(9)}, 1_700_000_040},

		KindSubmitRecord:  &WriteRequest{Board: "rüben", Owner: person(7), Score: 7, Username: "ann"},
		KindSubmitAttempt: &WriteRequest{Board: "cup", Owner: person(1), Score: 7},
	}
}

// seed adds valid and truncated requests to the fuzz corpus. It adds write requests if the write argument is true, and
// otherwise read requests.
func seed(f *testing.F, write bool) {
	for _, op := range Ops() {
		if op.Write == write {
			r := requests()[op.Kind]
			data := r.Append(pack.AppendArray(nil, r.Fields()))
			f.Add(uint16(op.Kind), data)
			f.Add(uint16(op.Kind), data[:len(data)/2])
		}
	}
	f.Add(uint16(0x0177), []byte{0x90})
	list := ListRequest{Prefix: "b", After: "arena", Limit: 2}
	f.Add(uint16(kindListed), pack.AppendString(list.Append([]byte{0x94}), "season"))
	b, _ := sample(f)
	for _, key := range stripes(b) {
		name := pack.AppendString([]byte{0x91}, key)
		f.Add(uint16(kindUnstripe), name)
		f.Add(uint16(kindUnstriped), name)
		f.Add(uint16(KindInfo), name)
		write := SubmitRequest{Board: key, Owner: person(1), Score: 5}
		f.Add(uint16(KindSubmit), write.appendBody(nil, sender{server: true, fresh: true}))
		f.Add(uint16(KindSubmit), write.appendBody(nil, sender{Username: "ann", DisplayName: "Ann"}))
		f.Add(uint16(KindSubmit), write.appendBody(nil, sender{nameless: true, asked: true}))
		tally := tallyRequest{key: key, places: []ranking.Record{{Owner: person(1)}, {Score: 9}}}
		f.Add(uint16(kindTally), tally.Append([]byte{0x93}))
	}
	f.Add(uint16(KindJoin), (&WriteRequest{Board: "cup", Owner: person(2)}).appendBody(nil, sender{}))
	o := &slots{}
	x := board{name: "other", born: 77, stripes: 2}
	x.createStripes(o)
	f.Add(uint16(kindStripe), o.messages[0].body)
}

// decodeReply decodes the reply to each kind of request.
func decodeReply(kind grid.Kind, in *pack.Cursor) (err error) {
	switch kind {
	case KindCreate:
		_, err = DecodeCreateReply(in)
	case KindDelete:
		_, err = DecodeDeleteReply(in)
	case KindSubmit:
		_, err = DecodeSubmitReply(in)
	case KindJoin:
		_, err = decodeJoinReply(in)
	case KindRelease:
		_, err = decodeReleaseReply(in)
	case KindRanks:
		_, err = decodeRanksReply(in)
	case KindEdit:
		_, err = decodeEditReply(in)
	case KindAddAttempts:
		_, err = decodeAttemptsReply(in)
	case KindRemove, KindWithdraw:
		_, err = DecodeRemoveReply(in)
	case KindWrite, KindAttempt, KindSubmitRecord, KindSubmitAttempt:
		_, err = DecodeWriteReply(in)
	case KindInfo:
		_, err = DecodeInfoReply(in)
	case KindList:
		_, err = DecodeListReply(in)
	case kindListed:
		_, err = decodeSlotListing(in)
	case kindStripe, kindUnstripe, kindUnstriped, kindTally:
		in.Skip()
		err = in.Err()
	default:
		_, err = DecodePageReply(in)
	}
	return err
}

func checkReply(t *testing.T, kind grid.Kind, out []byte, err error) {
	t.Helper()
	if e, ok := err.(*grid.Redirect); ok {
		if e.Slot != grid.SlotOf(keyOf(e.Body)) || string(out) != gridtest.Before {
			t.Fatalf("%+v, and output %q", e, out)
		}
		return
	}
	gridtest.CheckReply(t, out, err, func(in *pack.Cursor) error { return decodeReply(kind, in) })
}

func FuzzApply(f *testing.F) {
	seed(f, true)
	f.Fuzz(func(t *testing.T, kind uint16, body []byte) {
		b, stamp := sample(t)
		frozen, before := b.Clone(), gridtest.Encode(b)
		out, err := b.Apply((&slots{}).turn(7, stamp+1), grid.Kind(kind), body, []byte("before"))
		checkReply(t, grid.Kind(kind), out, err)
		after := gridtest.Encode(b)
		if err != nil && !bytes.Equal(before, after) {
			t.Fatalf("a command that failed with %v has changed something", err)
		}
		if !bytes.Equal(gridtest.Encode(frozen), before) {
			t.Fatal("the clone has changed")
		}
		again := gridtest.Recode(t, Decode, b)
		if !bytes.Equal(gridtest.Encode(again), after) || again.Due() != b.Due() {
			t.Fatal("what it left cannot be restored")
		}
		b.Tick(&grid.Turn{Stamp: stamp + 61*second})
		again.Tick(&grid.Turn{Stamp: stamp + 61*second})
		if !bytes.Equal(gridtest.Encode(again), gridtest.Encode(b)) {
			t.Fatal("the time does something else after a restore")
		}
	})
}

func FuzzQuery(f *testing.F) {
	seed(f, false)
	b, _ := sample(f)
	before := gridtest.Encode(b)
	f.Fuzz(func(t *testing.T, kind uint16, body []byte) {
		out, err := b.Query(grid.Kind(kind), body, []byte("before"))
		checkReply(t, grid.Kind(kind), out, err)
		if !bytes.Equal(gridtest.Encode(b), before) {
			t.Fatal("a query has changed something")
		}
	})
}

// FuzzPrepare fuzzes the conversion of client requests to command and query bodies. The slot must be able to decode
// each body, and converting a body again must not change it.
func FuzzPrepare(f *testing.F) {
	seed(f, true)
	seed(f, false)
	f.Fuzz(func(t *testing.T, kind uint16, data []byte) {
		for _, op := range Ops() {
			if uint16(op.Kind) != kind {
				continue
			}
			for _, caller := range []grid.Caller{server, player} {
				in := pack.NewCursor(data)
				n := in.Array()
				key, body, err := op.Prepare(&caller, &in, n, []byte("before"))
				if err != nil {
					if code := fault.CodeOf(err); code == fault.Internal || string(body) != "before" {
						t.Fatalf("%v, and body %q", err, body)
					}
					continue
				}
				checkBody(t, &op, &caller, key, body[len("before"):])
			}
		}
	})
}

func checkBody(t *testing.T, op *grid.Op, c *grid.Caller, key, body []byte) {
	t.Helper()
	b, stamp := sample(t)
	run := func() (err error) {
		if op.Write {
			_, err = b.Apply((&slots{}).turn(7, stamp+1), op.Kind, body, nil)
		} else {
			_, err = b.Query(op.Kind, body, nil)
		}
		return err
	}
	if err := run(); fault.CodeOf(err) == fault.InvalidArgument {
		t.Fatalf("the state refuses what Prepare made: %v", err)
	}
	if op.Kind == KindJoin || op.Kind == KindAddAttempts {
		return // Prepare converts these kinds to a WriteRequest, so it cannot parse its own output.
	}
	in := pack.NewCursor(body)
	again, same, err := op.Prepare(c, &in, in.Array(), nil)
	if err != nil || !bytes.Equal(again, key) || !bytes.Equal(same, body) {
		t.Fatalf("%q, then %q for key %q, then %q: %v", body, same, key, again, err)
	}
}

// FuzzGather reads a striped board whose slots return arbitrary replies.
func FuzzGather(f *testing.F) {
	s, _ := spread(f, 3, 40, func(i int) int64 { return int64(i) })
	for kind, r := range map[grid.Kind]request{
		KindInfo:   &InfoRequest{Board: "big"},
		KindPage:   &PageRequest{Board: "big", Rank: 5, Limit: 9},
		KindAround: &AroundRequest{Board: "big", Owner: person(7), Limit: 9},
		KindOwners: &OwnersRequest{Board: "big", Owners: []grid.ID{person(7), person(8)}},
	} {
		body := r.Append(pack.AppendArray(nil, r.Fields()))
		part, _ := s.at(grid.SlotOf("big")).Query(kind, body, nil)
		whole, err := s.read(&player, kind, r)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(uint16(kind), body, part, whole, uint64(5))
	}
	far := PageRequest{Board: "big", Rank: 100_000, Limit: 9}
	f.Add(uint16(KindPage), far.Append([]byte{0x93}), []byte("\x94\x05\x03\x00\x00"),
		[]byte("\x92\xce\x00\x10\x00\x00\x91\x05"), uint64(0))
	f.Fuzz(func(t *testing.T, kind uint16, body, part, reply []byte, absent uint64) {
		s := scatter{&routes{}, KindInfo + grid.Kind(kind)%4}
		reads := 0
		read := func(_ grid.Slot, _ grid.Kind, _, out []byte) ([]byte, error) {
			if reads++; absent>>(reads%64)&1 != 0 {
				return out, noBoard("big")
			}
			return append(out, reply...), nil
		}
		out, err := s.Gather(body, part, read, []byte("before"))
		if reads > 2*StripesMax*(roundsMax+2)+2*PageRecordsMax+4*1024 {
			t.Fatalf("%d reads", reads)
		}
		if err != nil && string(out) != "before" {
			t.Fatalf("%v, and output %q", err, out)
		}
		if err == nil {
			checkReply(t, s.kind, out, nil)
		}
	})
}

func FuzzReplies(f *testing.F) {
	b, stamp := sample(f)
	for _, op := range Ops() {
		_, body, err := prepare(&server, op.Kind, requests()[op.Kind])
		if err != nil {
			f.Fatal(err)
		}
		var out []byte
		if op.Write {
			out, err = b.Apply((&slots{}).turn(7, stamp+1), op.Kind, body, nil)
		} else {
			out, err = b.Query(op.Kind, body, nil)
		}
		if err != nil && fault.CodeOf(err) != fault.NotFound {
			f.Fatal(err)
		}
		f.Add(uint16(op.Kind), out)
	}
	f.Add(uint16(KindList), appendList(nil, ListReply{Boards: []Listed{{Board: "a", Stripes: 1}}, Next: "a"}))
	f.Fuzz(func(t *testing.T, kind uint16, data []byte) {
		in := pack.NewCursor(data)
		if err := decodeReply(grid.Kind(kind), &in); err == nil && in.Err() != nil {
			t.Fatalf("no error from a cursor that met %v", in.Err())
		}
	})
}

func FuzzDecode(f *testing.F) {
	b, _ := sample(f)
	gridtest.FuzzDecode(f, Decode, func(t *testing.T, b *Boards) {
		for i := range 20 {
			b.Tick(&grid.Turn{Stamp: b.Due()})
			for kind, r := range requests() {
				_, body, err := prepare(&server, kind, r)
				if err != nil {
					t.Fatal(err)
				}
				out, err := b.Apply((&slots{}).turn(7, int64(i)), kind, body, []byte("before"))
				if fault.CodeOf(err) == fault.Unimplemented {
					out, err = b.Query(kind, body, []byte("before"))
				}
				checkReply(t, kind, out, err)
			}
		}
	}, b, New())
}
