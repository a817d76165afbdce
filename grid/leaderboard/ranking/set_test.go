package ranking

import (
	"encoding/binary"
	"errors"
	"math"
	"math/rand/v2"
	"slices"
	"sort"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
)

// owner returns the id of test owner i.
func owner(i int) (id grid.ID) {
	binary.BigEndian.PutUint64(id[:], uint64(i)*0x9e3779b97f4a7c15)
	binary.BigEndian.PutUint64(id[8:], uint64(i))
	return id
}

// model is the reference implementation of Set: a slice sorted by rank.
type model []Record

func (m model) find(id grid.ID) int {
	return slices.IndexFunc(m, func(r Record) bool { return r.Owner == id })
}

func (m *model) insert(r Record) {
	i := sort.Search(len(*m), func(i int) bool { return r.Before(&(*m)[i]) })
	*m = slices.Insert(*m, i, r)
}

func (m *model) remove(i int) { *m = slices.Delete(*m, i, i+1) }

// compare checks the set's records and ranks against the model.
func compare(t rapid.TB, s *Set, m model, frozen bool) {
	t.Helper()
	check(t, s, frozen)
	got := records(t, s, 0, len(m)+1)
	if !slices.Equal(got, m) || s.Len() != len(m) {
		t.Fatalf("%d records, Len %d, want %d, or not the same", len(got), s.Len(), len(m))
	}
	for i := range m {
		seek(t, s, m, m[i])
		near := m[i]
		near.Stamp++
		seek(t, s, m, near)
	}
	seek(t, s, m, Record{Score: math.MinInt64})
	seek(t, s, m, Record{Score: math.MaxInt64})
	if frozen {
		return
	}
	for i := range m {
		o, ok := s.Find(&m[i].Owner)
		if !ok || s.At(o) != m[i] || s.Rank(o) != i {
			t.Fatalf("owner of rank %d: found %v", i, ok)
		}
	}
	prefetch(t, s, m[:min(len(m), PrefetchBatch-1)])
}

// prefetch calls Prefetch for the given records and one unknown owner.
func prefetch(t rapid.TB, s *Set, some model) {
	t.Helper()
	owners := []grid.ID{{0xff}}
	for i := range some {
		owners = append(owners, some[i].Owner)
	}
	s.Prefetch(owners, func(i int, from Record, found bool) (Record, bool) {
		if found != (i > 0) || found && from != some[i-1] {
			t.Fatalf("owner %d is said to have %+v", i, from)
		}
		return Record{Owner: owners[i], Score: math.MaxInt64 * int64(i%3-1)}, true
	})
}

// seek checks Seek against the model. k need not be in the set.
func seek(t rapid.TB, s *Set, m model, k Record) {
	t.Helper()
	want := sort.Search(len(m), func(i int) bool { return !m[i].Before(&k) })
	there := want < len(m) && m[want] == k
	if got, found := s.Seek(&k); got != want || found != there {
		t.Fatalf("%+v is at %d, there %v, want %d, %v", k, got, found, want, there)
	}
}

// records reads a range of records and checks their optional fields.
func records(t rapid.TB, s *Set, from, limit int) []Record {
	t.Helper()
	lines := make([]Line, limit)
	lines = lines[:s.Read(from, lines)]
	out := make([]Record, len(lines))
	for i := range lines {
		r := lines[i].Record
		out[i] = r
		if want, got := detailOf(&r), lines[i].Detail; got == nil && want.Writes != 0 || got != nil && *got != want {
			t.Fatalf("%+v has the detail %+v, want %+v", r, got, want)
		}
	}
	return out
}

// detailOf derives a test record's optional fields from its other fields. Some records get no optional fields.
func detailOf(r *Record) Detail {
	if r.Stamp%3 != 0 {
		return Detail{}
	}
	return Detail{Username: r.Owner.String(), Created: uint32(r.Score), Writes: uint32(r.Stamp + 1)}
}

// lineOf returns a test record with its optional fields, for Builder.Add.
func lineOf(r Record) *Line {
	l := Line{Record: r}
	if d := detailOf(&r); d.Writes > 0 {
		l.Detail = &d
	}
	return &l
}

// frozen is a set that was forked, with the contents that it must keep.
type frozen struct {
	set  *Set
	want model
}

// scores lists the score distributions to test.
var scores = []func(*rand.Rand) int64{
	func(*rand.Rand) int64 { return 0 },
	func(r *rand.Rand) int64 { return r.Int64N(4) },
	func(r *rand.Rand) int64 { return r.Int64N(1 << 40) },
	// Scores so far apart that their differences overflow an int64.
	func(r *rand.Rand) int64 { return int64(r.Uint64()) },
	// Tight clusters of scores, which a leaf's 16-bit approximations cannot tell apart.
	func(r *rand.Rand) int64 { return int64(r.Uint64()<<58) + r.Int64N(50) },
}

func TestSetAgainstSortedSlice(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		owners := rapid.SampledFrom([]int{3, 200, 3000}).Draw(t, "owners")
		score := scores[rapid.IntRange(0, len(scores)-1).Draw(t, "scores")]
		subs := rapid.SampledFrom([]int64{1, 300}).Draw(t, "records to one with a subscore")
		chance := rand.New(rand.NewPCG(rapid.Uint64().Draw(t, "seed"), 0))
		s, m := New(1), model{}
		var kept []frozen
		for gen := uint64(2); gen < 8; gen++ {
			grows := rapid.IntRange(1, 9).Draw(t, "inserts of ten")
			for range rapid.IntRange(0, 2*owners).Draw(t, "changes") {
				change(s, &m, owner(chance.IntN(owners)), chance.IntN(10) < grows, Record{
					Score: score(chance), Sub: chance.Int64N(3) * ((chance.Int64N(subs) + 1) / subs),
					Stamp: int64(len(m)/3) + chance.Int64N(2),
				})
			}
			check(t, s, false)
			kept = append(kept, frozen{s, slices.Clone(m)})
			s = s.Fork(gen)
		}
		compare(t, s, m, false)
		for _, f := range kept {
			compare(t, f.set, f.want, true)
		}
	})
}

// change applies one update to both the set and the model. It inserts or moves the owner's record if put is true, and
// otherwise deletes the record.
func change(s *Set, m *model, id grid.ID, put bool, r Record) {
	r.Owner = id
	o, found := s.Find(&id)
	if found {
		m.remove(m.find(id))
	}
	switch {
	case put && found:
		s.Move(o, r.Score, r.Sub, r.Stamp)
		s.SetDetail(o, detailOf(&r))
	case put:
		if o, d := s.Insert(&r), detailOf(&r); d.Writes > 0 {
			s.SetDetail(o, d)
		}
	case found:
		s.Delete(o)
	}
	if put {
		m.insert(r)
	}
}

func TestOrdinalsAreUsedAgainWithoutHarmToAFork(t *testing.T) {
	s, m := New(1), model{}
	for i := range 1000 {
		change(s, &m, owner(i), true, Record{Score: int64(i * 7 % 100), Stamp: int64(i)})
	}
	before, want := s, slices.Clone(m)
	s = s.Fork(2)
	for i := range 1000 {
		change(s, &m, owner(i), false, Record{})
	}
	if s.Len() != 0 || len(s.table.free) != 1000 {
		t.Fatalf("%d records, %d free places", s.Len(), len(s.table.free))
	}
	for i := range 1000 {
		change(s, &m, owner(5000+i), true, Record{Score: int64(i), Stamp: int64(2000 + i)})
	}
	if s.table.next != 1000 {
		t.Fatalf("%d places for 1000 records", s.table.next)
	}
	compare(t, s, m, false)
	compare(t, before, want, true)
}

func TestReadStartsAndEndsAnywhere(t *testing.T) {
	for _, size := range []int{0, 1, leafGood, 10_000} {
		b := NewBuilder(1, size)
		for i := range size {
			if err := b.Add(lineOf(Record{Owner: owner(i), Score: int64(i / 3), Stamp: int64(i)})); err != nil {
				t.Fatal(err)
			}
		}
		s, err := b.Set()
		if err != nil {
			t.Fatal(err)
		}
		for _, from := range []int{0, 1, leafGood - 1, leafGood, 5000, 9999, 10_000, 1 << 40} {
			for _, limit := range []int{0, 1, leafGood, 200, 6000} {
				got := records(t, s, from, limit)
				n := len(got)
				if want := max(0, min(limit, size-from)); n != want {
					t.Fatalf("%d from %d of %d: got %d, want %d", limit, from, size, n, want)
				}
				for i, r := range got {
					if r.Stamp != int64(from+i) {
						t.Fatalf("%d from %d of %d: %v at %d", limit, from, size, r, i)
					}
				}
			}
		}
	}
}

func TestBuilderMakesSetsThatGoOn(t *testing.T) {
	for _, n := range []int{0, 1, leafGood, leafGood + 1, 2*leafGood + 3, 60 * leafGood, 70_001} {
		b, m := NewBuilder(1, n), model{}
		for i := range n {
			r := Record{Owner: owner(i), Score: int64(i / 5), Stamp: int64(i)}
			if err := b.Add(lineOf(r)); err != nil {
				t.Fatal(err)
			}
			m = append(m, r)
		}
		s, err := b.Set()
		if err != nil {
			t.Fatal(err)
		}
		compare(t, s, m, n > 5000) // skip the per-owner rank checks on large sets, where they are too slow
		chance := rand.New(rand.NewPCG(1, 2))
		for i := range 300 {
			r := Record{Score: chance.Int64N(int64(n/5 + 1)), Stamp: int64(n + i)}
			change(s, &m, owner(chance.IntN(n+100)), i%3 > 0, r)
		}
		compare(t, s, m, n > 5000)
	}
}

// builderWith returns a builder that has received n records.
func builderWith(t *testing.T, n, expected int, afterEach func(*Builder)) *Builder {
	b := NewBuilder(1, expected)
	for i := range n {
		if err := b.Add(lineOf(Record{Owner: owner(i), Score: int64(i)})); err != nil {
			t.Fatal(err)
		}
		afterEach(b)
	}
	return b
}

func TestBuilderWorksInSmallSteps(t *testing.T) {
	const branch = leafGood * branchGood
	sizes := []int{branch, branch + 1, 2*branch - leafGood, 2*branch - 1, 2*branch + 1, 2*branchGood*branch + 1}
	for _, n := range sizes {
		indexed, parts := 0, 0
		checkStep := func(b *Builder) {
			if b.index.n-indexed > 2*leafGood || len(b.index.parts)-parts > 1 || len(b.levels[0]) > 2*branchGood {
				t.Fatalf("record %d of %d: %d more are indexed, in %d more parts, and %d leaves have no parent",
					b.set.n, n, b.index.n-indexed, len(b.index.parts)-parts, len(b.levels[0]))
			}
			indexed, parts = b.index.n, len(b.index.parts)
		}
		b := builderWith(t, n, n, checkStep)
		s, err := b.Set()
		if err != nil {
			t.Fatal(err)
		}
		checkStep(b)
		check(t, s, false)
	}
}

func TestBuilderAcceptsAWrongCount(t *testing.T) {
	const n = 5000
	for _, expected := range []int{0, 1000, n - 1, n + 1, RecordsMax} {
		b := builderWith(t, n, expected, func(*Builder) {})
		if parts := len(b.index.parts); parts > 2*n/partRecords+1 {
			t.Errorf("expecting %d records: %d parts", expected, parts)
		}
		s, err := b.Set()
		if err != nil {
			t.Fatal(err)
		}
		check(t, s, false)
	}
}

func TestBuilderRefusesDisorder(t *testing.T) {
	first := Record{Owner: owner(1), Score: 5, Sub: 5, Stamp: 5}
	for name, c := range map[string]struct {
		next Record
		want error
	}{
		"score":    {Record{Owner: owner(2), Score: 4, Sub: 9, Stamp: 9}, ErrOrder},
		"subscore": {Record{Owner: owner(2), Score: 5, Sub: 4, Stamp: 9}, ErrOrder},
		"stamp":    {Record{Owner: owner(2), Score: 5, Sub: 5, Stamp: 4}, ErrOrder},
		"owner":    {Record{Owner: owner(1), Score: 9, Sub: 9, Stamp: 9}, ErrOwner},
		"none":     {Record{Owner: owner(2), Score: 5, Sub: 5, Stamp: 6}, nil},
	} {
		b := NewBuilder(1, 2)
		if err := b.Add(lineOf(first)); err != nil {
			t.Fatal(err)
		}
		err := b.Add(lineOf(c.next))
		if err == nil {
			_, err = b.Set()
		}
		if !errors.Is(err, c.want) {
			t.Errorf("%s: %v, want %v", name, err, c.want)
		}
	}
}
