package touch

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/thronggrid/throng/durable/recordtest/stores"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/tombstone"
)

// world is a store, and a clock that advances by a microsecond whenever it is read.
type world struct {
	testing.TB
	clock.Clock
	s    grid.Services
	now  int64
	runs uint64
}

func (w *world) Micros() int64 {
	w.now++
	return w.now
}

func newWorld(t testing.TB) *world {
	w := &world{TB: t, Clock: clock.Real(), now: 1e15}
	store, err := stores.New(slices.Concat(Feature.Tables, tombstone.Feature.Tables)...)
	w.must(err)
	w.s = grid.Services{Records: store, Clock: w}
	return w
}

func (w *world) must(err error) {
	w.Helper()
	if err != nil {
		w.Fatal(err)
	}
}

func (w *world) start() *Recorder {
	w.runs++
	r := NewRecorder(&w.s, grid.OriginOf(1, w.runs))
	w.must(r.store(w.Context(), running))
	return r
}

func (w *world) touches(owner grid.ID, want int) []Touch {
	w.Helper()
	all, err := Of(w.Context(), w.s.Records, owner)
	if err != nil || len(all) != want {
		w.Fatalf("got %d touches, %v, want %d", len(all), err, want)
	}
	return all
}

// gaps flushes r, unless it is nil, and checks the causes of the gaps.
func (w *world) gaps(r *Recorder, want ...Cause) []Gap {
	w.Helper()
	now := w.Micros()
	if r != nil {
		w.must(r.store(w.Context(), running))
	}
	gaps, err := Gaps(w.Context(), w.s.Records, now)
	if err != nil || !slices.EqualFunc(gaps, want, func(g Gap, c Cause) bool { return g.Cause == c }) {
		w.Fatalf("got the gaps %v, %v, want %v", gaps, err, want)
	}
	return gaps
}

var ann = grid.ID{1}

func save(key string, version uint64) *Write {
	return &Write{Owner: ann, Collection: "saves", Key: key,
		Function: "save", Version: version}
}

func TestRepeatedWritesShareARow(t *testing.T) {
	w := newWorld(t)
	r := w.start()
	r.Note(save("a", 2))
	first := w.now
	w.must(r.store(t.Context(), ""))
	w.touches(ann, 1)
	r.Note(save("a", 2))
	last := w.now
	w.gaps(r, NotKept)
	if got := w.touches(ann, 1)[0]; got.First != first || got.Last != last || got.Key != "a" {
		t.Errorf("got %+v, want the times %d and %d", got, first, last)
	}
	r.Note(save("a", 3))
	w.gaps(r, NotKept)
	w.touches(ann, 2)
}

func TestRestoreCoversOnlyEarlierWrites(t *testing.T) {
	w := newWorld(t)
	r := w.start()
	good := w.Micros()
	r.Note(save("a", 2))
	repaired := func() bool {
		w.gaps(r, NotKept)
		return w.touches(ann, 1)[0].Repaired(&grid.Writes{})
	}
	if repaired() {
		t.Error("repaired without a restore")
	}
	restored := map[Target]Outcome{w.touches(ann, 1)[0].Target: {}}
	w.must(MarkRestored(t.Context(), w.s.Records, w.touches(ann, 1), restored, w.Micros(), w.Micros()))
	if repaired() {
		t.Error("repaired by a damaged backup")
	}
	w.must(MarkRestored(t.Context(), w.s.Records, w.touches(ann, 1), restored, good, w.Micros()))
	if !repaired() {
		t.Error("not repaired by a good backup")
	}
	r.Note(save("a", 2))
	if repaired() {
		t.Error("still repaired after another write")
	}
}

func TestCrashIsAGapButStopIsNot(t *testing.T) {
	w := newWorld(t)
	r := w.start()
	r.Note(save("a", 2))
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	w.must(r.store(t.Context(), stopped))
	r.Run(ended, slog.New(slog.DiscardHandler))
	w.touches(ann, 1)
	w.gaps(nil, NotKept)

	w.start().Note(save("b", 2))
	lost := w.now
	w.gaps(nil, NotKept, Silent)
	if g := w.gaps(w.start(), NotKept, Crashed)[1]; g.From > lost || g.To < lost {
		t.Errorf("%+v does not include %d", g, lost)
	}
}

type failing struct{ record.Store }

func (failing) Update(context.Context, func(record.Tx) error) error { return errors.New("down") }

func TestOutageLosesOnlyWhatDoesNotFit(t *testing.T) {
	w := newWorld(t)
	r := w.start()
	store := w.s.Records
	w.s.Records = failing{store}
	r.Note(save("early", 2))
	if r.store(t.Context(), "") == nil {
		t.Fatal("the store has not failed")
	}
	for i := range partNotesMax {
		r.Note(save(strconv.Itoa(i), 2))
	}
	lost := w.now
	w.s.Records = store
	if g := w.gaps(r, NotKept, Dropped)[1]; g.From != lost || g.To != lost {
		t.Errorf("got %+v, want the time %d", g, lost)
	}
	w.touches(ann, partNotesMax)
}

func TestExpiry(t *testing.T) {
	w := newWorld(t)
	r := w.start()
	r.Note(save("a", 2))
	noted := w.now
	w.gaps(r, NotKept)
	w.must(Feature.Expire(t.Context(), w.s.Records, noted+KeptFor.Microseconds()))
	w.touches(ann, 1)
	w.now += (KeptFor + 24*time.Hour).Microseconds()
	if g := w.gaps(r, NotKept)[0]; g.To < noted {
		t.Errorf("%+v does not include %d", g, noted)
	}
	w.must(Feature.Expire(t.Context(), w.s.Records, w.now))
	w.touches(ann, 0)
}

func TestDeletedPlayerLeavesNothing(t *testing.T) {
	w := newWorld(t)
	r := w.start()
	r.Note(save("stored", 2))
	w.gaps(r, NotKept)
	r.Note(save("in memory", 2))
	w.must(w.s.Records.Update(t.Context(), func(tx record.Tx) error {
		return tx.Put(tombstone.Feature.Tables[0], &record.Row{Key: []record.Value{record.UUID(ann)},
			Columns: []record.Value{record.Int(w.Micros() + tombstone.KeptFor.Microseconds()), record.Int(1)}})
	}))
	w.must(Feature.DeleteUser(t.Context(), w.s.Records, ann))
	w.gaps(r, NotKept)
	w.touches(ann, 0)
}

func BenchmarkNote(b *testing.B) {
	r := NewRecorder(&grid.Services{Clock: clock.Real()}, 1)
	write := save("a", 2)
	b.ReportAllocs()
	for b.Loop() {
		r.Note(write)
	}
}
