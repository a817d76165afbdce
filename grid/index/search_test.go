package index

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/internal/query"
	"github.com/thronggrid/throng/grid/storage"
)

var things = Definition{Collection: "things", Fields: []string{"a", "b", "c", "day", "name"}}

var epoch = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

func callerOf(r *FindRequest) *grid.Caller {
	return &grid.Caller{User: r.Reader, Server: r.Reader == grid.ID{}}
}

func parse(t testing.TB, text string) *query.Query {
	q, err := query.Parse(text)
	if err != nil {
		t.Fatal(text, err)
	}
	return q
}

// pages returns the keys on all pages of a query, and the most postings that one page visited.
func pages(t *testing.T, root *node, r FindRequest) (keys []string, visited int) {
	for q := parse(t, r.Query); len(keys) <= root.count; {
		s := newSearch(root, q, callerOf(&r), r.Order)
		from, hits, err := s.page(&r)
		if err != nil {
			t.Fatal(err)
		}
		for _, h := range hits[:min(len(hits), r.Limit)] {
			keys = append(keys, h.Key)
		}
		if visited = max(visited, s.visited); len(hits) <= r.Limit {
			break
		}
		r.Cursor = nextCursor(&r, from, hits[:r.Limit])
	}
	return keys, visited
}

// scanned is an object in the reference implementation, with all its fields in one document.
type scanned struct {
	storage.Object
	document query.Document
	score    float64
}

func newScanned(o storage.Object) scanned {
	var value any
	_ = json.Unmarshal([]byte(o.Value), &value)
	text := func(micros int64) string { return time.UnixMicro(micros).UTC().Format(time.RFC3339Nano) }
	return scanned{Object: o, document: query.Of(map[string]any{"value": value, "collection": things.Collection,
		"key": o.Key, "user_id": o.Owner.String(), "version": o.Version, "read": float64(o.Read.Number()),
		"write": float64(o.Write.Number()), "create_time": text(o.Created), "update_time": text(o.Updated)})}
}

// scanAll answers a query by matching and sorting every object.
func scanAll(t *testing.T, all map[string]scanned, r FindRequest) (keys []string) {
	q, found := parse(t, r.Query), []*scanned(nil)
	for _, o := range all {
		var is bool
		if o.score, is = q.Match(o.document); is && o.ReadBy(callerOf(&r)) {
			found = append(found, &o)
		}
	}
	if len(r.Order) == 0 {
		r.Order = []string{"-_score"}
	}
	slices.SortFunc(found, func(a, b *scanned) int {
		for _, name := range r.Order {
			name, backward := strings.CutPrefix(name, "-")
			x, y := a.document.First(name), b.document.First(name)
			if name == "_score" {
				x, y = query.Value{Number: a.score}, query.Value{Number: b.score}
			}
			if c := x.Compare(y); c != 0 && backward && max(x.Kind, y.Kind) != query.Missing {
				return -c
			} else if c != 0 {
				return c
			}
		}
		return cmp.Or(cmp.Compare(b.Updated, a.Updated), cmp.Compare(b.Owner[0], a.Owner[0]), cmp.Compare(b.Key, a.Key))
	})
	for _, o := range found {
		keys = append(keys, o.Key)
	}
	return keys
}

// dice generates random objects and queries from a small set of values, so that they often match.
type dice struct{ *rand.Rand }

func (d dice) pick(words string) string {
	all := strings.Fields(words)
	return all[d.IntN(len(all))]
}

func (d dice) value() string {
	switch d.IntN(8) {
	case 0:
		return "[" + d.value() + "," + d.value() + "]"
	case 1, 2, 3:
		return d.pick(`"ab" "abc" "AB" "ac" "é" "" "4" "2026-x" true false null -0.0 4.5 {"x":4} "2026-01-02"
			"2026-01-02T00:00:00Z" "2026-01-31T23:00:00-23:00" "2026-02-01T00:00:00+23:00" "2026-03-15"`)
	}
	return fmt.Sprint(d.IntN(12) - 2)
}

func (d dice) object() storage.Object {
	n := d.IntN(400)
	micros := func() int64 { return epoch.UnixMicro() + 250_000*d.Int64N(100) }
	o := storage.Object{Key: fmt.Sprint(n), Owner: grid.ID{byte(n % 5 * 50)}, Read: storage.Access(d.IntN(3)),
		Version: d.pick("4 ab cd"), Created: micros(), Updated: micros(),
		Value: fmt.Sprintf(`{"a":%s,"b":%d,"c":%s}`, d.value(), d.IntN(10), d.pick("1 2 null"))}
	if n < 40 {
		o.Key = epoch.AddDate(0, 0, n).Format(time.DateOnly)
	}
	if n > 390 {
		o.Value = `{"a":"` + strings.Repeat("a", longCursorBytes) + `"}`
	}
	return o
}

func (d dice) term() string {
	switch d.IntN(4) {
	case 0:
		return "value.a:" + d.pick(`4 "4" 0 ab T false "" a* ab* a?c *c é* * 2* 2026-01* 2026-02-01T* 2026-01-02
			/ab.*/ /ab?/ /ab|ac/ /ab|4/ /(?i)ab/ >"2026-01-02" >="2026-01-02" <="2026-01-02" <"2026-02-01"`)
	case 1:
		return d.pick(`* ab 4 things key:1* key:77 key:2* key:>"2026-01-20" user_id:c8* version:4 read:>=1 write:1
			collection:things value.a.x:4 value.c:1 none:1 create_time:<"2026-01-01T00:00:09Z"
			update_time:>="2026-01-01T00:00:09.25Z" update_time:"2026-01-01T00:00:03Z" create_time:2026*`)
	}
	return fmt.Sprint(d.pick("value.a: value.b:"), d.pick("> >= < <="), d.IntN(10))
}

func (d dice) request() (r FindRequest) {
	for range d.IntN(4) + d.IntN(20)/19*10 {
		r.Query += strings.Trim(d.pick("+ + + _ _ _ _ -")+d.term()+d.pick("_ _ ^0.1 ^2 ^0"), "_") + " "
	}
	for range d.IntN(4) {
		r.Order = append(r.Order, strings.Trim(d.pick("- _"), "_")+d.pick(
			"value.a value.a value.b value.c _score key user_id read collection create_time update_time none"))
	}
	r.Limit, r.Reader = 1+d.IntN(30), grid.ID{byte(d.IntN(4) / 3 * 50)}
	return r
}

// TestSameResultsAsAScan compares all pages of random queries with a full scan, while the index grows and shrinks. Each
// snapshot is queried only after later changes, which must not affect it.
func TestSameResultsAsAScan(t *testing.T) {
	d, index, model := dice{rand.New(rand.NewPCG(1, 2))}, newEntries(), map[string]scanned{}
	for round := range 20 {
		root, requests, want := index.snapshot(), make([]FindRequest, 100), make([][]string, 100)
		for i := range requests {
			requests[i] = d.request()
			want[i] = scanAll(t, model, requests[i])
		}
		for range 300 + round%10/9*3000 {
			if o := d.object(); round%10 == 9 || d.IntN(5) == 0 {
				index.remove(o.ID())
				delete(model, o.Key)
			} else {
				index.put(entryOf(&things, &o), 1000)
				model[o.Key] = newScanned(o)
			}
		}
		for i, r := range requests {
			if got, _ := pages(t, root, r); !slices.Equal(got, want[i]) {
				t.Fatalf("round %d: %+v finds\n%v, want\n%v", round, r, got, want[i])
			}
		}
	}
}

// filled returns an index of generated objects. Field "a" increases with the update time. Fields "b", "day" and "name"
// are shuffled, and field "c" has only three distinct values.
func filled(d *Definition, objects int) *entries {
	index := newEntries()
	for i, b := range rand.New(rand.NewPCG(1, 2)).Perm(objects) {
		at := epoch.Add(time.Duration(i) * time.Second).UnixMicro()
		index.put(entryOf(d, &storage.Object{Key: fmt.Sprintf("k%05d", i), Owner: grid.ID{byte(b), byte(b >> 8)},
			Created: at, Updated: at, Version: fmt.Sprintf("%032x", b),
			Value: fmt.Sprintf(`{"a":%d,"b":%d,"c":"c%d","day":%q,"name":"n%05[2]d"}`, i, b, b%3,
				epoch.AddDate(0, 0, b).Format(time.DateOnly))}), objects)
	}
	return index
}

// TestPagesVisitFewEntries checks that every page of a query, however deep, visits a small part of the index.
func TestPagesVisitFewEntries(t *testing.T) {
	const objects, limit = 20_000, 20
	root := filled(&things, objects).snapshot()
	for _, c := range []struct {
		query, order   string
		found, visited int
	}{
		{"+value.b:>=5000 +value.b:<5010", "", 10, 10},
		{"+value.b:>30000", "key", 0, 0},
		{"value.b:<5 value.a:>=19995", "", 10, 10},
		{`+value.day:>="2030-01-01" +value.day:<"2030-01-11"`, "-value.a", 10, 10},
		{`+create_time:<"2026-01-01T00:00:10Z"`, "", 10, 10},
		{"+value.name:n0123*", "", 10, 10},
		{"+value.name:/n0123[0-4]/", "", 5, 10},
		{"+value.day:2030-01-1*", "", 10, 14},
		{"key:k0123? -value.a:1230", "", 9, 10},
		{"+value.c:c1 +value.b:<9", "", 3, 9},
		{"", "", objects, 25},
		{"*", "key", objects, 50},
		{"+value.b:<10000", "-value.b", 10_000, 50},
		{"+value.b:>=10000", "value.b", 10_000, 50},
		{"+value.name:n1*", "-value.name", 10_000, 50},
		{"+value.b:<10000", "value.a", 10_000, 200},
		{"+value.b:<10000", "", 10_000, 200},
		{"+value.a:<10000", "", 10_000, 200},
		{"+value.a:<10000", "-update_time", 10_000, 200},
		{"+value.c:c1", "", 6667, 200},
		{"", "value.c", objects, 600},
		{"", "-value.c value.b", objects, 600},
		{"+value.b:<10000 value.c:c1", "", 10_000, 800},
	} {
		r := FindRequest{Query: c.query, Order: strings.Fields(c.order), Limit: limit}
		if keys, visited := pages(t, root, r); len(keys) != c.found || visited > c.visited {
			t.Errorf("%+v: found %d objects, and one page visited %d", c, len(keys), visited)
		}
	}
	own := FindRequest{Reader: grid.ID{7}, Limit: limit}
	if keys, visited := pages(t, root, own); len(keys) != 1 || visited != 1 {
		t.Errorf("a player found %v among private objects, and visited %d", keys, visited)
	}
}

// TestBytesPerObject measures the memory of an indexed object with two short fields. It must be close to the estimate
// that is used to enforce BytesMax.
func TestBytesPerObject(t *testing.T) {
	const objects = 20_000
	heap := func() int {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return int(m.HeapAlloc)
	}
	index := filled(&Definition{Fields: []string{"b", "c"}}, objects)
	with, estimate := heap(), index.bytes/objects
	*index = entries{}
	used := (with - heap()) / objects
	if t.Logf("%d bytes per object, estimated as %d", used, estimate); used > 750 || used > estimate*11/10 {
		t.Fail()
	}
}

// FuzzCursor checks that a search survives any position in a cursor.
func FuzzCursor(f *testing.F) {
	root := filled(&things, 100).snapshot()
	r := FindRequest{Query: "value.b:>5 value.c:c1", Order: []string{"_score", "-value.c"}, Limit: 2}
	f.Add(cursor{after: &hit{root.newest, make([]query.Value, 2)}}.encode(&r)[len(r.hash()):])
	f.Fuzz(func(t *testing.T, b []byte) {
		r.Cursor = append(r.hash(), b...)
		_, hits, err := newSearch(root, parse(t, r.Query), callerOf(&r), r.Order).page(&r)
		if err != nil && err != error(errCursor) || len(hits) > r.Limit+1 {
			t.Errorf("%d results: %v", len(hits), err)
		}
	})
}
