package leaderboard

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/closed"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/grid/core/walk"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// replica is a slot's boards with their own disk.
type replica struct {
	*Boards
	disk *gridtest.Segments
}

const gapPeriods, gapPlayers = 5, 2600

// sealedHistory returns a replica of an imported board, so that every command applies to it.
func sealedHistory(t *testing.T) *replica {
	r := &replica{history(t, gapPeriods, gapPlayers), new(gridtest.Segments)}
	board := ImportedBoard{Schedule: "* * * * *", Created: 1}
	batch := importBatch{[]importItem{{[]byte("b"), board.append(nil)}}}
	if err := r.importBoards(gapTurn(0), batch); err != nil {
		t.Fatal(err)
	}
	sealAll(t, r.Boards, r.disk)
	return r
}

func gapTurn(step int) *grid.Turn {
	return &grid.Turn{Stamp: minute(gapPeriods) + int64(step)*1000, FeatureLevel: abandonLevel, Outbox: nowhere{}}
}

func periodOf(n int) PeriodID { return PeriodID{"b", minute(1+n) / second} }

// damage flips a byte of a period's file, or deletes it. It returns the file's name and its true content.
func (r *replica) damage(id PeriodID, random *rand.Rand) (name segment.Name, intact []byte) {
	x, _ := r.get(id.Key)
	p := x.period(id.End)
	if p == nil || !p.isOnDisk() || p.gap != nil {
		return name, nil
	}
	name = p.sealed.file.Info().Name
	intact = r.disk.Files[name]
	damaged := slices.Clone(intact)
	if len(damaged) > 0 {
		damaged[random.IntN(len(damaged))] ^= 1
	}
	r.disk.Files[name] = damaged[:len(damaged)*random.IntN(2)]
	return name, intact
}

// copyOf encodes a period as a backup has it.
func (r *replica) copyOf(t *testing.T, id PeriodID, stamp int64) []byte {
	var out bytes.Buffer
	e := pack.NewEncoder(&out)
	r.Copy(closed.ID(id), stamp, stamp/second).Encode(e)
	if err := e.Flush(); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

// prepare starts a repair from an encoded copy, or from the period's own file if that is nil.
func (r *replica) prepare(id PeriodID, encoded []byte, acceptOlder bool) (closed.Repair, error) {
	repair, err := r.Repair(closed.ID(id))
	if err != nil {
		return nil, err
	}
	if encoded == nil {
		return repair, repair.UseOwnFile(noPause)
	}
	d := pack.NewDecoder(bytes.NewReader(encoded))
	d.Segments = r.disk
	return repair, repair.UseCopy(d, acceptOlder, noPause)
}

// randomCommand returns a command that can change closed periods, or a score for the current one.
func randomCommand(random *rand.Rand, step int) func(*Boards) {
	owner := person(random.IntN([]int{6, gapPlayers + 5}[random.IntN(2)]))
	end := periodOf(random.IntN(gapPeriods)).End
	apply := func(kind grid.Kind, body []byte) func(*Boards) {
		return func(b *Boards) { _, _ = b.Apply(gapTurn(step), kind, body, nil) }
	}
	switch n := random.IntN(40); {
	case n < 8:
		c := Correction{Board: "b", Owner: owner, End: end, Remove: n == 0, Score: random.Int64N(600)}
		return apply(kindCorrect, c.encode())
	case n < 20:
		return apply(kindPlace, appendPlaceCommand(nil, placeCommand{owner, n%2 == 0}))
	case n < 28:
		r := Renaming{Owner: owner, Was: []string{"", "name0", "name1"}[random.IntN(3)],
			Username: fmt.Sprint("name", n%3)}
		return apply(kindRename, appendRenames(nil, renames{[]Renaming{r}}))
	case n < 31:
		return func(b *Boards) { b.DeleteUser(gapTurn(step), owner) }
	case n == 31:
		r := ImportedRecord{Board: "b", End: end, Owner: owner, Score: 7, Created: 1, Updated: 1, Writes: 1,
			Attempts: UnlimitedAttempts}
		key, value, _ := r.Item()
		item := importItem{key[slotKeyBytes:], value}
		return apply(kindImportRecords, (&importBatch{[]importItem{item}}).append(nil))
	case n == 32:
		return apply(KindKeep, appendKeepRequest(nil, KeepRequest{"b", []int64{-1, 86400}[step%2]}))
	}
	_, body, _ := prepare(&grid.Caller{User: owner}, KindSubmit, &SubmitRequest{Board: "b", Score: int64(step)})
	return apply(KindSubmit, body)
}

// TestGapsChangeNoResult runs the same commands on two replicas, of which one has its files damaged, restarts from
// snapshots with gaps, and is repaired in every way. The present must be equal throughout, and everything at the end.
func TestGapsChangeNoResult(t *testing.T) {
	repaired := map[string]int{}
	for seed := range uint64(6) {
		random := rand.New(rand.NewPCG(seed, 50))
		intact, damaged := sealedHistory(t), sealedHistory(t)
		step := 0
		run := func(commands int) {
			for range commands {
				step++
				command := randomCommand(random, step)
				command(intact.Boards)
				command(damaged.Boards)
				comparePresent(t, intact, damaged)
			}
		}
		for range 8 {
			sealAll(t, damaged.Boards, damaged.disk)
			id := periodOf(random.IntN(gapPeriods))
			run(random.IntN(8))
			copies := map[string][]byte{"own file": nil, "earlier": intact.copyOf(t, id, gapTurn(step).Stamp)}
			run(random.IntN(8))
			name, content := damaged.damage(id, random)
			if content == nil {
				continue
			}
			run(random.IntN(20))
			damaged.Suspend(gapTurn(step).Stamp, func(n segment.Name) bool { return n == name })
			if len(damaged.Gaps(nil)) == 0 {
				t.Fatalf("seed %d: there is no gap", seed)
			}
			run(random.IntN(10))
			copies["later"] = intact.copyOf(t, id, gapTurn(step).Stamp)
			run(random.IntN(10))
			damaged.Boards, _ = recode(t, damaged.Boards, damaged.disk, true)

			way := []string{"own file", "earlier", "later"}[random.IntN(3)]
			if way == "own file" {
				damaged.disk.Files[name] = content
			}
			repair, err := damaged.prepare(id, copies[way], false)
			run(random.IntN(5))
			if err == nil {
				err = damaged.Commit(repair, gapTurn(step).Stamp)
			}
			if err != nil {
				t.Fatalf("seed %d, step %d, %s: %v", seed, step, way, err)
			}
			repaired[way]++
			if digest(damaged.Boards) != digest(intact.Boards) || damaged.Due() != intact.Due() {
				t.Fatalf("seed %d, step %d: the replicas differ after a repair from the %s copy", seed, step, way)
			}
		}
		compareBoards(t, intact.Boards, damaged.Boards)
	}
	if len(repaired) != 3 {
		t.Errorf("the repairs were %v", repaired)
	}
}

func comparePresent(t *testing.T, a, b *replica) {
	for reader := range 3 {
		_, body, _ := prepare(&grid.Caller{User: person(reader), Shadowed: true}, KindPage, &PageRequest{Board: "b"})
		want, _ := a.Query(KindPage, body, nil)
		got, err := b.Query(KindPage, body, nil)
		if err != nil || !bytes.Equal(got, want) {
			t.Fatalf("the current period differs: %v", err)
		}
	}
}

// withGap returns a replica whose first period is suspended.
func withGap(t *testing.T) *replica {
	r := sealedHistory(t)
	name, _ := r.damage(periodOf(0), rand.New(rand.NewPCG(1, 1)))
	r.Suspend(gapTurn(10).Stamp, func(n segment.Name) bool { return n == name })
	return r
}

func TestGapFailsOnlyWhatNeedsIt(t *testing.T) {
	r := withGap(t)
	query := func(kind grid.Kind, body []byte) (err error) {
		defer segment.Catch(&err)
		_, err = r.Query(kind, body, nil)
		return err
	}
	page := func(id PeriodID) []byte {
		_, body, _ := prepare(&player, KindPage, &PageRequest{Board: "b", Period: id.End})
		return body
	}
	owner := walk.Request{User: person(1)}
	for name, c := range map[string]struct {
		err  error
		want fault.Code
	}{
		"its page":            {query(KindPage, page(periodOf(0))), fault.DataLoss},
		"another page":        {query(KindPage, page(periodOf(1))), fault.OK},
		"all records":         {query(kindOwned, appendOwnedQuery(nil, ownedQuery{owner, 0})), fault.DataLoss},
		"the running records": {query(kindOwned, appendOwnedQuery(nil, ownedQuery{owner, periodOf(9).End})), fault.OK},
	} {
		if fault.CodeOf(c.err) != c.want {
			t.Errorf("%s: %v", name, c.err)
		}
	}
	if !r.HasUser(person(gapPlayers + 1)) {
		t.Error("a deletion would not reach the gap")
	}
	if restored, _ := recode(t, r.Boards, nil, false); !slices.Equal(restored.Gaps(nil), r.Gaps(nil)) {
		t.Errorf("a backup has the gaps %v", restored.Gaps(nil))
	}
}

func TestDeferredChangesAreLimited(t *testing.T) {
	r := withGap(t)
	_, p := r.findGap(periodOf(0))
	p.gap.changes = make([]change, deferredMax)
	if canRead(func() { r.HasUser(person(1)) }) {
		t.Error("another deletion is accepted")
	}
}

// A copy from before the file was written can have players who were deleted since.
func TestOlderCopyNeedsConsent(t *testing.T) {
	r := sealedHistory(t)
	backup := r.copyOf(t, periodOf(0), gapTurn(0).Stamp)
	for i := range 200 {
		r.DeleteUser(gapTurn(1), person(i))
	}
	sealAll(t, r.Boards, r.disk)
	name, _ := r.damage(periodOf(0), rand.New(rand.NewPCG(1, 1)))
	r.Suspend(gapTurn(10).Stamp, func(n segment.Name) bool { return n == name })
	r.DeleteUser(gapTurn(11), person(300))

	if _, err := r.prepare(periodOf(0), backup, false); !errors.Is(err, closed.ErrOlderCopy) {
		t.Fatalf("the older copy gives %v", err)
	}
	repair, err := r.prepare(periodOf(0), backup, true)
	if err == nil {
		err = r.Commit(repair, gapTurn(11).Stamp)
	}
	x, _ := r.get("b")
	if err != nil || x.past[0].len() != gapPlayers-1 {
		t.Errorf("with consent, the period has %d records: %v", x.past[0].len(), err)
	}
}

func TestNewerCopyWaitsForTheReplica(t *testing.T) {
	r := withGap(t)
	repair, err := r.prepare(periodOf(0), sealedHistory(t).copyOf(t, periodOf(0), gapTurn(20).Stamp), false)
	if err != nil {
		t.Fatal(err)
	}
	early, late := r.Commit(repair, gapTurn(19).Stamp), r.Commit(repair, gapTurn(20).Stamp)
	if !errors.Is(early, closed.ErrNewerCopy) || late != nil {
		t.Errorf("before the copy's time: %v; then: %v", early, late)
	}
}

func TestAbandonGivesEqualReplicas(t *testing.T) {
	intact, damaged := sealedHistory(t), withGap(t)
	for _, r := range []*replica{intact, damaged} {
		_ = r.place(gapTurn(11), placeCommand{person(1), true})
		body := appendAbandonCommand(nil, abandonCommand{"b", periodOf(0).End})
		if _, err := r.Apply(gapTurn(12), kindAbandon, body, nil); err != nil {
			t.Fatal(err)
		}
	}
	compareBoards(t, intact.Boards, damaged.Boards)
	if damaged.records != (gapPeriods-1)*gapPlayers {
		t.Errorf("%d records are left", damaged.records)
	}
}

func gapPair(t *testing.T, setUp func(*replica)) (intact, damaged *replica) {
	intact, damaged = sealedHistory(t), sealedHistory(t)
	setUp(intact)
	setUp(damaged)
	name, _ := damaged.damage(periodOf(0), rand.New(rand.NewPCG(1, 1)))
	damaged.Suspend(gapTurn(10).Stamp, func(n segment.Name) bool { return n == name })
	return intact, damaged
}

// An imported record pins its period, so a gap must not expire on its replica alone.
func TestDeferredImportPinsTheGap(t *testing.T) {
	intact, damaged := gapPair(t, func(r *replica) {
		if _, err := r.setKeep(gapTurn(1), KeepRequest{"b", 3600}); err != nil {
			t.Fatal(err)
		}
	})
	record := ImportedRecord{Board: "b", End: periodOf(0).End, Owner: person(1), Score: 7, Created: 1, Updated: 1,
		Writes: 1, Attempts: UnlimitedAttempts}
	key, value, _ := record.Item()
	for _, r := range []*replica{intact, damaged} {
		if err := r.importRecords(gapTurn(11), importBatch{[]importItem{{key[slotKeyBytes:], value}}}); err != nil {
			t.Fatal(err)
		}
		tick(r.Boards, minute(120))
	}
	if intact.records != damaged.records {
		t.Errorf("the replicas have %d and %d records", intact.records, damaged.records)
	}
}

// The public period is dropped as the oldest of PeriodsMax, and a gap takes its hidden records along.
func TestHiddenRecordsLeaveWithTheirPeriod(t *testing.T) {
	intact, damaged := gapPair(t, func(r *replica) {
		_, _ = r.setKeep(gapTurn(1), KeepRequest{"b", 86400})
		_ = r.place(gapTurn(2), placeCommand{person(1), true})
	})
	for _, r := range []*replica{intact, damaged} {
		for m := gapPeriods + 1; m < gapPeriods+PeriodsMax; m++ {
			r.Tick(&grid.Turn{Stamp: minute(m), FeatureLevel: evictHiddenLevel, Outbox: nowhere{}})
			_, err := atLevel{r.Boards, abandonLevel}.write(&grid.Caller{User: person(2)}, KindSubmit, minute(m)+1,
				&SubmitRequest{Board: "b", Score: 1})
			if err != nil {
				t.Fatal(err)
			}
		}
	}
	if intact.records != damaged.records {
		t.Errorf("the replicas have %d and %d records", intact.records, damaged.records)
	}
}

// A new command must be deferrable and in randomCommand, or else be listed here.
func TestEveryCommandIsReadyForGaps(t *testing.T) {
	readsNoClosedPeriod := []grid.Kind{KindCreate, KindDelete, KindRanks, KindEdit, kindAbandon, kindStripe,
		kindUnstripe, kindUnstriped, KindRelease, kindReceipt, kindHold, kindReleaseStripe, kindConfirmClose}
	halts := []grid.Kind{kindImportBoards}
	for kind := range commands {
		if !slices.Contains(slices.Concat(deferrable, readsNoClosedPeriod, halts), kind) {
			t.Errorf("the command %#x may need a damaged period: see deferrable", kind)
		}
	}
	r, random := withGap(t), rand.New(rand.NewPCG(1, 1))
	for step := range 1000 {
		randomCommand(random, 11+step)(r.Boards)
	}
	_, p := r.findGap(periodOf(0))
	for _, kind := range deferrable {
		if !slices.ContainsFunc(p.gap.changes, func(c change) bool { return c.kind == kind }) {
			t.Errorf("randomCommand never defers the command %#x", kind)
		}
	}
}

func FuzzCopy(f *testing.F) {
	b, disk := history(f, 12, 1000), new(gridtest.Segments)
	sealAll(f, b, disk)
	var seed bytes.Buffer
	e := pack.NewEncoder(&seed)
	history(f, 1, 3).Copy(closed.ID(periodOf(0)), 0, 0).Encode(e)
	_ = e.Flush()
	f.Add(seed.Bytes())
	b.Suspend(1, func(segment.Name) bool { return true })
	f.Fuzz(func(_ *testing.T, encoded []byte) {
		_, _ = (&replica{b, disk}).prepare(periodOf(0), append([]byte{}, encoded...), true)
	})
}
