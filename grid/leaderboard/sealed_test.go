package leaderboard

import (
	"bytes"
	"cmp"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// history returns a board that keeps all its periods, with the given number of finished minutes.
func history(t testing.TB, periods, players int) *Boards {
	b := atLevel{New(), keepLevel}
	_, err := b.write(&server, KindCreate, minute(0),
		&CreateRequest{Board: "b", Schedule: "* * * * *", Keep: KeepForever})
	for p := range periods {
		for i := 0; i < players && err == nil; i++ {
			c := grid.Caller{User: person(i), Username: fmt.Sprint("player", i)}
			r := WriteRequest{Board: "b", Score: int64(i * (p + 3) % 500)}
			if i%7 == 0 {
				r.Metadata = fmt.Sprintf(`{"n":%d}`, i)
			}
			_, err = b.write(&c, KindWrite, minute(p), &r)
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	tick(b.Boards, minute(periods))
	return b.Boards
}

const week = int64(rewriteDelayMax / time.Second)

func admitAll(string, int64, int64) bool { return true }

func noPause() error { return nil }

// sealAll runs the jobs that are due while no segment is old.
func sealAll(t testing.TB, b *Boards, store segment.Store) {
	for job := b.NextSeal(0, admitAll); job != nil; job = b.NextSeal(0, admitAll) {
		finish(t, job, store)
	}
}

func finish(t testing.TB, job segment.Job, store segment.Store) {
	if err := job.Write(store, noPause); err != nil {
		t.Fatal(err)
	}
	job.Commit()
}

// recode encodes and decodes boards, as a replica's own snapshot if refer is set, and returns the size.
func recode(t testing.TB, b *Boards, store segment.Store, refer bool) (*Boards, int) {
	var out bytes.Buffer
	e := pack.NewEncoder(&out)
	if refer {
		e.Refer = func(segment.File) {}
	}
	b.Clone().Encode(e)
	if err := e.Flush(); err != nil {
		t.Fatal(err)
	}
	size := out.Len()
	d := pack.NewDecoder(&out)
	d.Segments = store
	restored, err := Decode(d)
	if err = cmp.Or(err, d.Done()); err != nil {
		t.Fatal(err)
	}
	return restored, size
}

// TestSealedPeriodsChangeNoResult runs the same reads and changes on two boards, of which one seals its periods,
// writes them again while they change, and restarts from its snapshots.
func TestSealedPeriodsChangeNoResult(t *testing.T) {
	const periods, players = 5, 2600
	warm, cold, disk := history(t, periods, players), history(t, periods, players), new(gridtest.Segments)
	job := cold.NextSeal(0, admitAll) // the first changes overlap it
	clone, before := cold.Clone(), digest(cold)
	random, cursor := rand.New(rand.NewPCG(1, 2)), []byte(nil)
	turn := &grid.Turn{Stamp: minute(periods), FeatureLevel: keepLevel, Outbox: nowhere{}}
	for step := range 1500 {
		// A few players are used often, so that their changes build on each other.
		owner, end := person(random.IntN([]int{12, players + 5}[step%2])), minute(1+random.IntN(periods))/second
		by := grid.Caller{User: person(random.IntN(12)), Shadowed: random.IntN(2) == 0}
		correction := Correction{Board: "b", Owner: owner, End: end, Remove: random.IntN(4) == 0,
			Score: random.Int64N(600), Metadata: []string{"", `{"by":"staff"}`}[random.IntN(2)],
			Old: []*OldScore{nil, nil, {Score: 1}}[step%3]}
		kind, r := KindInfo, request(&InfoRequest{Board: "b"})
		change := func(*Boards) {}
		switch random.IntN(10) {
		case 0:
			kind, r = KindPage, &PageRequest{Board: "b", Period: end, Rank: 1 + random.IntN(players), Limit: 1 +
				random.IntN(600)}
		case 1:
			kind, r = KindPage, &PageRequest{Board: "b", Cursor: cursor, Limit: 300}
		case 2:
			kind, r = KindAround, &AroundRequest{Board: "b", Period: end, Owner: owner, Limit: 40}
		case 3:
			kind, r = KindOwners, &OwnersRequest{Board: "b", Period: end, Owners: []grid.ID{owner, by.User, person(77)}}
		case 4:
			change = func(b *Boards) { _, _ = b.Apply(turn, kindCorrect, correction.encode(), nil) }
		case 5:
			change = func(b *Boards) { _ = b.place(turn, placeCommand{owner, by.Shadowed}) }
		case 6:
			if step%2 == 1 {
				change = func(b *Boards) { b.DeleteUser(turn, owner) }
			}
		case 8:
			to := grid.Names{Username: fmt.Sprint("renamed", step)}
			change = func(b *Boards) { _ = b.rename(turn, renames{[]Renaming{{Owner: owner, Names: to}}}) }
		case 7:
			if job == nil {
				job = cold.NextSeal(int64(step%2)*week, admitAll)
			}
		case 9:
			if step >= 60 && job != nil {
				finish(t, job, disk)
				job = nil
			} else if step >= 60 && step%2 == 0 {
				cold, _ = recode(t, cold, disk, step%8 != 0)
			}
		}
		change(warm)
		change(cold)
		_, body, _ := prepare(&by, kind, r)
		blocks := cold.Missing(kind, body) != nil
		disk.Reads.Store(0)
		got, err := cold.Query(kind, body, nil)
		if reads := disk.Reads.Load(); reads > 0 && !blocks || reads > 20 {
			t.Fatalf("step %d: %+v read the disk %d times; announced: %v", step, r, reads, blocks)
		}
		if want, wanted := warm.Query(kind, body, nil); !bytes.Equal(got, want) ||
			fault.CodeOf(err) != fault.CodeOf(wanted) {
			t.Fatalf("step %d: the replies to %+v differ: %v, %v", step, r, err, wanted)
		}
		if kind == KindPage && err == nil {
			page := gridtest.Whole(got, DecodePageReply)
			cursor = [][]byte{page.Next, page.Previous}[step%2]
		}
		a, _ := warm.owned(ownedQuery{User: owner})
		if b, _ := cold.owned(ownedQuery{User: owner}); fmt.Sprint(a) != fmt.Sprint(b) {
			t.Fatalf("step %d: the records of %v differ", step, owner)
		}
	}
	if len(disk.Files) <= periods || digest(clone) != before {
		t.Errorf("only %d segments were written, or a clone has changed", len(disk.Files))
	}
	compareBoards(t, warm, cold)
}

func compareBoards(t *testing.T, warm, cold *Boards) {
	again, err := gridtest.Restore(Decode, gridtest.Encode(cold))
	if err != nil || digest(again) != digest(warm) || digest(cold) != digest(warm) {
		t.Fatal("the snapshots differ", err)
	}
	if cold.records != warm.records || cold.extraBytes != warm.extraBytes || again.extraBytes != warm.extraBytes {
		t.Error("the counts differ")
	}
	var exported [2]int64
	for i, b := range []*Boards{warm, cold} {
		b.Export(0, func(*ImportedBoard) {}, func(r *ImportedRecord, _ bool) { exported[i] += r.Score + r.End })
	}
	if exported[0] != exported[1] {
		t.Error("the exports differ")
	}
}

func TestOldPeriodsLeaveMemory(t *testing.T) {
	const periods, players = 20, 5000
	empty := gridtest.Heap()
	b, disk := history(t, periods, players), new(gridtest.Segments)
	all := gridtest.Heap() - empty
	sealAll(t, b, disk)
	disk.Files = nil
	left := gridtest.Heap() - empty
	t.Logf("a record takes %.0f bytes, and %.1f on disk", all/periods/players, left/periods/players)
	if _, size := b.Sizes(); left > all/50 || float64(size.Bytes) > all/50 || size.Count != periods*players {
		t.Errorf("%.0f of %.0f bytes stay; the reported size is %+v", left, all, size)
	}
}

func TestRestartReadsNoSegment(t *testing.T) {
	b, disk := history(t, 12, 1000), new(gridtest.Segments)
	want := digest(b)
	sealAll(t, b, disk)
	restored, size := recode(t, b, disk, true)
	if size > 12*80 || disk.Reads.Load() != 0 || restored.NextSeal(week, admitAll) != nil {
		t.Errorf("the snapshot has %d bytes, and the disk was read %d times", size, disk.Reads.Load())
	}
	if digest(restored) != want {
		t.Error("the restored board differs")
	}
}

// A deleted player's record must leave the disk too, although one edit is not worth a new file.
func TestEditedPeriodsAreRewrittenWhenOld(t *testing.T) {
	b, disk := history(t, 12, 1000), new(gridtest.Segments)
	sealAll(t, b, disk)
	user := person(5)
	b.DeleteUser(new(grid.Turn), user)
	if b.NextSeal(int64(rewriteDelayMin/time.Second)-1, admitAll) != nil {
		t.Fatal("one deletion rewrites new files")
	}
	finish(t, b.NextSeal(week, admitAll), disk)
	files := b.Segments(nil)
	for _, f := range files {
		if bytes.Contains(disk.Files[f.Info().Name], append([]byte{0xc4, 16}, user[:]...)) {
			t.Error("a segment still has the deleted player")
		}
	}
	if len(files) != 12 {
		t.Errorf("%d segments", len(files))
	}
}

// The deadline counts from the edit, even across a restart, unless the clock is set back.
func TestRestartMovesNoDeadline(t *testing.T) {
	const edited = 50 * week
	b, disk := history(t, 12, 1000), new(gridtest.Segments)
	sealAll(t, b, disk)
	b.NextSeal(edited, admitAll)
	b.DeleteUser(new(grid.Turn), person(5))
	for now, want := range map[int64]int{edited + 1: 0, edited + week: 12, edited - week: 12} {
		b, _ = recode(t, b, disk, true)
		due := 0
		b.NextSeal(now, func(string, int64, int64) bool { due++; return false })
		if due != want {
			t.Errorf("%d s after the edit, %d periods are due, want %d", now-edited, due, want)
		}
	}
}

func TestFullDiskKeepsDecodedPeriodsInMemory(t *testing.T) {
	b := history(t, 2, 12_000)
	for _, room := range []int{1, 300 << 10} { // before and after the first write
		disk := &gridtest.Segments{Room: room}
		restored, _ := recode(t, b, disk, false)
		if len(restored.Segments(nil)) != 0 || digest(restored) != digest(b) {
			t.Fatalf("with room for %d bytes, the board differs or is on disk", room)
		}
		if restored.NextSeal(0, admitAll).Write(disk, noPause) == nil {
			t.Error("a job ignores the full disk")
		}
		disk.Room = 0
		sealAll(t, restored, disk)
		if len(restored.Segments(nil)) != 2 || digest(restored) != digest(b) {
			t.Error("the periods do not reach the disk once it has room")
		}
	}
}

func FuzzFileTable(f *testing.F) {
	b, disk := history(f, 12, 1000), new(gridtest.Segments)
	sealAll(f, b, disk)
	x, _ := b.get("b")
	file := x.past[0].sealed.file
	f.Add(segment.Read(file, file.tableAt))
	f.Fuzz(func(t *testing.T, data []byte) {
		if table, err := decodeFileTable(data); err == nil && len(table.chunks) == 0 {
			t.Error("a table without chunks was accepted")
		}
	})
}

func TestKeepCanChange(t *testing.T) {
	const periods = 3 * PeriodsMax
	b := history(t, periods, 1)
	tick(b, minute(periods)+int64(2*KeepMax/time.Microsecond))
	if b = gridtest.Recode(t, Decode, b); b.records != periods {
		t.Fatalf("%d periods are left", b.records)
	}
	b = history(t, periods, 1)
	for _, c := range []struct {
		r       KeepRequest
		deleted int
		code    fault.Code
	}{
		{KeepRequest{"b", 0}, 0, fault.InvalidArgument},
		{KeepRequest{"none", 600}, 0, fault.NotFound},
		{KeepRequest{"b", 600}, periods - 10, fault.OK},
		{KeepRequest{"b", -1}, 0, fault.OK},
	} {
		got, err := do(atLevel{b, keepLevel}, &server, KindKeep, minute(periods), &c.r, decodeKeepReply)
		if got.Records != c.deleted || fault.CodeOf(err) != c.code {
			t.Errorf("%+v: %+v, %v", c, got, err)
		}
	}
	if tick(b, minute(10*periods)); b.records != 10 || info(t, b, "b").Keep != KeepForever {
		t.Errorf("%d periods are left", b.records)
	}
	r := &CreateRequest{Board: "b", Schedule: "* * * * *", Keep: time.Hour}
	if _, err := (atLevel{b, keepLevel}).write(&server, KindCreate, minute(0), r); err != nil {
		t.Error("the board cannot be created again:", err)
	}
	r = &CreateRequest{Board: "c", Schedule: "@daily", Keep: KeepForever}
	if _, err := (atLevel{b, keepLevel - 1}).write(&server, KindCreate, minute(0), r); err == nil {
		t.Error("a board keeps all periods while older replicas would refuse it")
	}
}

func BenchmarkSealedPeriods(b *testing.B) {
	boards, disk := history(b, 8000, 1), new(gridtest.Segments)
	sealAll(b, boards, disk)
	b.Run("restore 8000 periods", func(b *testing.B) {
		for b.Loop() {
			recode(b, boards, disk, true)
		}
	})
	boards = history(b, 2, 20_000)
	sealAll(b, boards, disk)
	owners := OwnersRequest{Board: "b", Period: minute(1) / second}
	for i := range OwnersMax {
		owners.Owners = append(owners.Owners, person(20*i+20))
	}
	for name, kind := range map[string]grid.Kind{"1000 owners": KindOwners, "a page": KindPage} {
		r := map[grid.Kind]request{KindOwners: &owners, KindPage: &PageRequest{Board: "b", Period: owners.Period}}[kind]
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				if _, err := boards.read(&player, kind, r); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
