package checkpoint

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"reflect"
	"slices"
	"strconv"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// fakeSlot is a slot with three sections. Like a clone, a copy does not see later changes.
type fakeSlot struct {
	version  pack.Version
	sections [3]struct{ version, rows uint64 }
}

func (s *fakeSlot) set(section int, rows uint64) {
	s.version.Owner = cmp.Or(s.version.Owner, new(pack.Identity))
	s.version.Number += 2
	s.sections[section].version, s.sections[section].rows = s.version.Number-1, rows
}

func (s fakeSlot) Version() pack.Version { return s.version }

func (s fakeSlot) Encode(e *pack.Encoder) {
	e.End(pack.AppendString(e.Begin(), "head"))
	for _, x := range s.sections {
		e.Section(pack.Version{Owner: s.version.Owner, Number: x.version}, func() {
			for i := range x.rows { // sections have equal rows, and so share chunks
				e.End(pack.AppendString(e.Begin(), "a row of a usual length "+strconv.FormatUint(i, 10)))
			}
		})
	}
}

// fakeCluster has two nodes, which lead alternate slots. A slot without a version is unused.
type fakeCluster struct {
	writers [2]*Writer
	slots   [4]fakeSlot
	shift   int // increment to swap the slots' leaders
}

func newFakeCluster(store record.Store) *fakeCluster {
	return &fakeCluster{writers: [2]*Writer{NewWriter(store, clock.Real()), NewWriter(store, clock.Real())}}
}

func (c *fakeCluster) write(j Job) (*Part, error) {
	all := new(Part)
	for node, w := range c.writers {
		slots := map[grid.Slot]State{}
		for at := (node + c.shift) % 2; at < len(c.slots); at += 2 {
			if slots[grid.Slot(at)] = nil; c.slots[at].version.Owner != nil {
				slots[grid.Slot(at)] = c.slots[at]
			}
		}
		part, err := w.Write(context.Background(), j, uint32(node+1), slots)
		if err == nil {
			err = all.Merge(part.Encode())
		}
		if err != nil {
			return nil, err
		}
	}
	return all, nil
}

func (c *fakeCluster) save(s *Saver) (Saved, error) {
	return s.SaveCut(context.Background(), &Cut{Level: testLevel, Write: c.write}, 1<<50)
}

// values is a pack.SectionWriter that collects all encoded bytes, even of unchanged sections.
type values struct{ bytes.Buffer }

func (v *values) Section(_ pack.Version, encode func()) { encode() }

func (v *values) Value(b []byte) error {
	_, err := v.Write(b)
	return err
}

// checkSlots compares a checkpoint with the given slots, and returns how many chunks it uses.
func checkSlots(t rapid.TB, r *Reader, slots [4]fakeSlot) int {
	used := map[sum]bool{}
	for at, s := range slots {
		var got, want values
		if s.version.Owner != nil {
			s.Encode(pack.NewSectionEncoder(&want))
		}
		index, leaves, err := r.all.roots[at].expand(context.Background(), r.store, grid.Slot(at))
		err = cmp.Or(err, slotChunks(context.Background(), r.store, grid.Slot(at), leaves, got.Value))
		if err != nil || got.String() != want.String() {
			t.Fatalf("slot %d has %d bytes, want %d: %v", at, got.Len(), want.Len(), err)
		}
		for _, k := range slices.Concat(index, leaves) {
			used[k] = true
		}
	}
	return len(used)
}

// TestSlotCheckpointsSurviveFailures starts from the shard format, and then changes slots, leaders and coordinators
// while transactions fail. The latest checkpoint must always be whole, and no unused chunk may stay.
func TestSlotCheckpointsSurviveFailures(t *testing.T) {
	if testing.Short() {
		t.Skip("takes several seconds")
	}
	rapid.Check(t, func(r *rapid.T) {
		store := &breaking{mustOpen(t), 1e9}
		c, savers := newFakeCluster(store), []*Saver{saver(store, 1000), saver(store, 2000)}
		if err := saveByShard(t.Context(), store); err != nil {
			r.Fatal(err)
		}
		number, saved, used := uint64(1), c.slots, 0
		for left := rapid.IntRange(1, 10).Draw(r, "checkpoints"); left >= 0; left-- {
			s := &c.slots[rapid.IntRange(0, 3).Draw(r, "slot")]
			s.set(rapid.IntRange(0, 2).Draw(r, "section"), rapid.SampledFrom([]uint64{200, 2, 0, 3000}).Draw(r, "rows"))
			if rapid.IntRange(0, 9).Draw(r, "unused") == 9 {
				*s = fakeSlot{}
			}
			c.shift = rapid.IntRange(0, 1).Draw(r, "leaders")
			if store.left = rapid.IntRange(0, 20).Draw(r, "breaks"); left == 0 {
				store.left = 1e9
			}
			_, failed := c.save(savers[rapid.IntRange(0, 1).Draw(r, "coordinator")])
			from, err := Open(t.Context(), store)
			if err != nil || !errors.Is(failed, errBroken) && (failed != nil || from.Number != number+1) {
				r.Fatalf("save: %v; open: %v", failed, err)
			}
			if from.Number > number {
				number, saved = from.Number, c.slots
			}
			if number == 1 {
				checkByShard(r, from)
			} else {
				used = checkSlots(r, from, saved)
			}
		}
		for table, want := range map[*record.Table]int{chunksTable: used, looseTable: 0, pagesTable: 1} {
			_ = store.View(t.Context(), func(from record.Reader) error {
				if page, err := from.Scan(table, record.Range{Limit: record.RowsMax}); len(page.Rows) != want {
					r.Errorf("%s has %d rows, want %d: %v", table.Name, len(page.Rows), want, err)
				}
				return nil
			})
		}
	})
}

func TestWorkFollowsChanges(t *testing.T) {
	store := mustOpen(t)
	c, s := newFakeCluster(store), saver(store, 0)
	step := func(name string, encodedMax, storedMax [2]int64) {
		t.Helper()
		if _, err := c.save(s); err != nil {
			t.Fatal(err)
		}
		for i, w := range c.writers {
			encoded, stored := w.encoded.Swap(0), w.stored.Swap(0)
			if encoded > encodedMax[i] || encoded < encodedMax[i]/2 || stored > storedMax[i] {
				t.Errorf("%s: node %d encoded %d bytes and stored %d", name, i+1, encoded, stored)
			}
		}
	}
	for i := range c.slots {
		c.slots[i].set(0, 20_000)
	}
	half, none := [2]int64{1_250_000, 1_250_000}, [2]int64{}
	step("first", half, half)
	step("unchanged", none, none)
	c.slots[1].set(1, 10)
	step("a small section changed", [2]int64{0, 300}, [2]int64{0, 8000})
	c.shift++
	step("new leaders", half, none)
}

// A node that is still writing for an abandoned attempt must not add or drop chunks.
func TestLateWriterIsRejected(t *testing.T) {
	store := mustOpen(t)
	c, s := newFakeCluster(store), saver(store, 0)
	_, first := c.save(s)
	late := &upload{ctx: t.Context(), store: store, run: s.run, number: 2, node: 1}
	_, second := c.save(s)
	late.drop(sum{1})
	if late.flush(); first != nil || second != nil || !errors.Is(late.err, errOtherWriter) {
		t.Errorf("saves: %v, %v; late write: %v", first, second, late.err)
	}
}

func FuzzMetadata(f *testing.F) {
	f.Add((&Part{roots: [grid.Slots]root{7: {sum{1}, 2}}}).Encode())
	f.Add((&last{level: testLevel}).encode())
	f.Fuzz(func(t *testing.T, b []byte) {
		_ = (&last{number: 1}).decode(b)
		var p, again Part
		if p.Merge(b) == nil && (again.Merge(p.Encode()) != nil || !reflect.DeepEqual(again, p)) {
			t.Error("a part changed in a round trip")
		}
	})
}
