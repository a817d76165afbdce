package index_test

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/durable/recordtest/stores"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/index"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/storage"
)

// tester is a testing.TB or a *rapid.T.
type tester interface {
	Fatal(...any)
	Cleanup(func())
}

// world is a record store shared by several simulated nodes, with a fake clock. The clock advances whenever it is read.
// It never fires timers, so indexes are updated only when queried.
type world struct {
	t     tester
	store record.Store
	now   atomic.Int64
}

func newWorld(t tester) *world {
	store, err := stores.New(storage.Feature.Tables...)
	if err != nil {
		t.Fatal(err)
	}
	w := &world{t: t, store: store}
	w.now.Store(1_700_000_000_000_000)
	return w
}

func (w *world) Micros() int64                               { return w.now.Add(1000) }
func (w *world) AfterFunc(time.Duration, func()) clock.Timer { return never{} }

type never struct{}

func (never) Stop() bool               { return true }
func (never) Reset(time.Duration) bool { return true }

func (w *world) must(err error) {
	if err != nil {
		w.t.Fatal(err)
	}
}

func (w *world) node(all ...index.Definition) *index.Indexes {
	x := index.New(index.Options{Records: w.store, Clock: w, Log: slog.New(slog.DiscardHandler)})
	w.t.Cleanup(x.Close)
	w.must(x.Set(all))
	return x
}

// commit executes a write as a backend.
func (w *world) commit(kind grid.Kind, q grid.Request, now int64) error {
	ops := storage.Feature.Ops(grid.Services{Records: w.store})
	op := ops[slices.IndexFunc(ops, func(op grid.Op) bool { return op.Kind == kind })]
	in := pack.NewCursor(q.Append(nil))
	_, body, err := op.Accept(&grid.Caller{Server: true}, &in, q.Fields(), nil)
	if err != nil {
		return err
	}
	return w.store.Update(context.Background(), func(tx record.Tx) error {
		_, err := op.Commit(tx, now, body, nil)
		return err
	})
}

func (w *world) write(all ...storage.Object) {
	w.must(w.commit(storage.KindWrite, &storage.WriteRequest{Objects: all}, w.Micros()))
}

func find(ctx context.Context, x *index.Indexes, r index.FindRequest) (storage.ListReply, error) {
	in := pack.NewCursor(r.Append(nil))
	b, err := x.Serve(ctx, &grid.Caller{Server: true}, &in, r.Fields(), nil)
	if err != nil {
		return storage.ListReply{}, err
	}
	in = pack.NewCursor(b)
	return index.Find.Decode(&in)
}

// keys runs a query on the index "heroes", and returns the object keys from all result pages.
func (w *world) keys(x *index.Indexes, r index.FindRequest) string {
	var all []string
	for r.Index = "heroes"; ; {
		page, err := find(context.Background(), x, r)
		w.must(err)
		for _, o := range page.Objects {
			all = append(all, o.Key)
		}
		if r.Cursor = page.Next; r.Cursor == nil {
			return strings.Join(all, " ")
		}
	}
}

func (w *world) want(x *index.Indexes, query, want string, order ...string) {
	if got := w.keys(x, index.FindRequest{Query: query, Order: order}); got != want {
		w.t.Fatal(fmt.Sprintf("%q by %v finds %q, want %q", query, order, got, want))
	}
}

// rows returns the total row count of all tables.
func (w *world) rows() (n int) {
	w.must(w.store.View(context.Background(), func(r record.Reader) error {
		n = 0
		for _, table := range storage.Feature.Tables {
			page, err := r.Scan(table, record.Range{Limit: record.RowsMax})
			if n += len(page.Rows); err != nil {
				return err
			}
		}
		return nil
	}))
	return n
}

func heroes(entries int) index.Definition {
	return index.Definition{Name: "heroes", Collection: "heroes", Fields: []string{"class", "level"}, Entries: entries}
}

func hero(key, value string) storage.Object {
	return storage.Object{Collection: "heroes", Key: key, Value: value}
}

// TestModel checks that every node's index matches a reference map, regardless of when the node started and which node
// wrote the objects.
func TestModel(t *testing.T) {
	type kept struct {
		storage.Object
		class, level int
	}
	rapid.Check(t, func(t *rapid.T) {
		w, model := newWorld(t), map[string]kept{}
		var nodes [2]*index.Indexes
		upTo := func(n int) int { return rapid.IntRange(0, n).Draw(t, "n") }
		some := func() kept {
			user := upTo(2)
			o := kept{hero(fmt.Sprint(user, "-", upTo(3)), ""), upTo(2), upTo(5)}
			o.Owner, o.Read = grid.ID{byte(1 + user)}, storage.Access(upTo(2))
			o.Value = fmt.Sprintf(`{"class": "c%d", "level": %d}`, o.class, o.level)
			return o
		}
		t.Repeat(map[string]func(*rapid.T){
			"write": func(*rapid.T) {
				a, b, other := some(), some(), some()
				other.Collection = "others"
				w.write(a.Object, other.Object, b.Object)
				model[a.Key] = a
				model[b.Key] = b
			},
			"delete": func(*rapid.T) {
				if o, is := model[some().Key]; is {
					w.must(w.commit(storage.KindDelete,
						&storage.DeleteRequest{Objects: []storage.ObjectID{o.ID()}}, w.Micros()))
					delete(model, o.Key)
				}
			},
			"delete a user": func(*rapid.T) {
				user := some().Owner
				w.must(storage.DeleteUser(context.Background(), w.store, user))
				maps.DeleteFunc(model, func(_ string, o kept) bool { return o.Owner == user })
			},
			"restart": func(*rapid.T) { nodes[upTo(1)] = nil },
			"find": func(*rapid.T) {
				n, like := upTo(1), some()
				if nodes[n] == nil {
					d := heroes(100)
					d.Only = n == 1
					nodes[n] = w.node(d)
				}
				r := index.FindRequest{Query: fmt.Sprintf("+value.level:>=%d", like.level), Limit: 1 + upTo(4),
					Order: []string{"-value.level", "key"}}
				anyClass := upTo(1) == 0
				if !anyClass {
					r.Query += fmt.Sprintf(" +value.class:c%d +collection:heroes", like.class)
				}
				if upTo(1) == 0 {
					r.Reader = like.Owner
				}
				var want []string
				for key, o := range model {
					if o.level >= like.level && (anyClass || o.class == like.class) &&
						o.ReadBy(&grid.Caller{User: r.Reader, Server: r.Reader == grid.ID{}}) {
						want = append(want, key)
					}
				}
				slices.SortFunc(want, func(a, b string) int {
					return cmp.Or(model[b].level-model[a].level, strings.Compare(a, b))
				})
				if got := w.keys(nodes[n], r); got != strings.Join(want, " ") {
					t.Fatalf("%+v finds %q, want %q", r, got, want)
				}
			},
		})
	})
}

func TestQueriesAndOrders(t *testing.T) {
	w := newWorld(t)
	w.write(hero("a", `{"class": "mage", "level": 4}`))
	w.write(hero("b", `{"class": ["mage", "thief"], "level": "4"}`))
	w.write(hero("c", `{"class": {"of": "thief"}, "level": 10}`))
	w.write(hero("d", `{"class": true}`), hero("none", `{"other": 1}`))
	long := strings.Repeat("x", 2000)
	w.write(hero("huge", `{"class": {"`+long+`": [1`+strings.Repeat(",1", 1000)+`]}}`))
	x := w.node(heroes(10))
	w.want(x, "", "d c b a")
	w.want(x, "value.level:4", "b a")
	w.want(x, "+value.level:4.0", "a")
	w.want(x, `+value.level:"4"`, "b a")
	w.want(x, "+value.class:T", "d")
	w.want(x, "+value.class.of:thief", "c")
	w.want(x, "value.class:mage value.class:thief value.level:10^5", "c b a")
	w.want(x, "value.class:mage value.level:10^5", "b a c", "_score")
	w.want(x, "", "a c b d", "value.level")
	w.want(x, "", "b c a d", "-value.level")
	w.want(x, `+update_time:>"2020-01-01"`, "a b c d", "create_time")
}

func TestTheOldestGo(t *testing.T) {
	w := newWorld(t)
	x := w.node(heroes(3))
	for key := range strings.FieldsSeq("a b c a d") {
		w.write(hero(key, `{"level": 1}`))
		w.keys(x, index.FindRequest{})
	}
	w.want(x, "", "d a c")
	w.want(w.node(heroes(3)), "", "d a c")
	w.write(hero("b", `{"level": 1}`))
	w.want(x, "+value.level:1", "b d a")
}

// TestANodeThatIsLeftBehind checks that a node's index is correct even after the node has missed more changes than the
// change journal retains.
func TestANodeThatIsLeftBehind(t *testing.T) {
	w := newWorld(t)
	x := w.node(heroes(10))
	w.write(hero("gone", `{"level": 1}`))
	w.want(x, "", "gone")
	now := w.Micros() // reusing one timestamp puts all changes in the same journal ring buffer
	w.must(w.commit(storage.KindDelete,
		&storage.DeleteRequest{Objects: []storage.ObjectID{{Collection: "heroes", Key: "gone"}}}, now))
	many := &storage.WriteRequest{Objects: slices.Repeat([]storage.Object{hero("a", `{"level": 2}`)}, 128)}
	for range 4096 / 128 {
		w.must(w.commit(storage.KindWrite, many, now))
	}
	w.want(x, "", "a")
}

// A database that goes back in time loses an object without a trace in the journal.
func TestRebuild(t *testing.T) {
	w := newWorld(t)
	d := heroes(10)
	d.Only = true
	x := w.node(d)
	w.write(hero("a", `{"level": 1}`), hero("b", `{"level": 1}`))
	w.want(x, "", "b a")
	w.must(w.store.Update(t.Context(), func(tx record.Tx) error {
		page, err := tx.Scan(storage.Feature.Tables[0], record.Range{Limit: 1})
		if err != nil { // a conflict, after which the transaction runs again
			return err
		}
		return tx.Delete(storage.Feature.Tables[0], page.Rows[0].Key...)
	}))
	w.want(x, "", "b a")
	x.Rebuild()
	w.want(x, "", "b")
}

// TestWritersAtTheSameTime writes objects concurrently while an index is first being built. Each writer's queries must
// find its own writes.
func TestWritersAtTheSameTime(t *testing.T) {
	w := newWorld(t)
	for n := range 11 { // write more objects than the index loads in one page
		var old []storage.Object
		for i := range 100 {
			old = append(old, hero(fmt.Sprint("old", n, "-", i), `{"class": "old"}`))
		}
		w.write(old...)
	}
	nodes := []*index.Indexes{w.node(heroes(2000)), w.node(heroes(2000))}
	var writers sync.WaitGroup
	for n := range 4 {
		writers.Go(func() {
			for level := range 10 {
				o := hero(fmt.Sprint("new", n), fmt.Sprintf(`{"level": %d}`, level))
				err := w.commit(storage.KindWrite, &storage.WriteRequest{Objects: []storage.Object{o}}, w.Micros())
				page, failed := find(t.Context(), nodes[level%2],
					index.FindRequest{Index: "heroes", Query: fmt.Sprintf("+key:%s +value.level:%d", o.Key, level)})
				if err != nil || failed != nil || len(page.Objects) != 1 {
					t.Errorf("%+v is found as %+v: %v, %v", o, page, err, failed)
				}
			}
		})
	}
	writers.Wait()
	for _, x := range nodes {
		if n := len(strings.Fields(w.keys(x, index.FindRequest{Limit: 600}))); n != 1104 {
			t.Errorf("%d objects are found", n)
		}
	}
}

func TestAJournalThatNobodyNeedsGoes(t *testing.T) {
	w := newWorld(t)
	x := w.node(heroes(10))
	w.want(x, "", "")
	w.write(hero("a", `{"level": 1}`))
	with := w.rows()
	w.write(storage.Object{Collection: "others", Key: "a", Value: "{}"})
	for _, needed := range [][]string{{"heroes"}, nil} {
		if got := w.rows(); got != with+1 {
			t.Fatalf("%d rows, want %d", got, with+1)
		}
		w.now.Add(storage.JournalUnusedMax.Microseconds())
		w.must(storage.KeepJournals(t.Context(), w.store, needed, w.Micros()))
	}
	w.write(hero("b", `{"level": 1}`))
	if got := w.rows(); got != 3 {
		t.Fatalf("%d rows for three objects", got)
	}
	// The index's change journal was dropped, so this query must make the node recreate the journal.
	w.want(x, "", "b a")
}

func TestSetReplacesIndexes(t *testing.T) {
	w := newWorld(t)
	w.write(hero("a", `{"level": 1}`), hero("b", `{"level": 2}`))
	slow, asked := heroes(10), make(chan bool, 2)
	slow.Filter = func(ctx context.Context, _ *storage.Object) bool { asked <- true; <-ctx.Done(); return false }
	x := w.node(slow)
	<-asked
	over, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := find(over, x, index.FindRequest{Index: "heroes"}); fault.CodeOf(err) != fault.Unavailable {
		t.Errorf("who cannot wait gets %v", err)
	}
	waited := make(chan int)
	go func() {
		page, _ := find(t.Context(), x, index.FindRequest{Index: "heroes"})
		waited <- len(page.Objects)
	}()
	one := heroes(10)
	one.Key = "b"
	w.must(x.Set([]index.Definition{one}))
	if n := <-waited; n != 1 {
		t.Errorf("who has waited finds %d", n)
	}
	if x.Set([]index.Definition{one, one}) == nil {
		t.Error("two indexes have one name")
	}
	w.want(x, "", "b")
	w.must(x.Set(nil))
	if _, err := find(t.Context(), x, index.FindRequest{Index: "heroes"}); fault.CodeOf(err) != fault.NotFound {
		t.Errorf("an index that is gone: %v", err)
	}
}

// withBlockedFilter returns an index without wizards, whose loading stops at the object "a" until release is closed.
func withBlockedFilter(release chan struct{}) index.Definition {
	d := heroes(10)
	d.Filter = func(ctx context.Context, o *storage.Object) bool {
		if o.Key == "a" {
			select {
			case <-release:
			case <-ctx.Done():
			}
		}
		return !strings.Contains(o.Value, "wizard")
	}
	return d
}

func TestIndexAnswersDuringDeploys(t *testing.T) {
	w := newWorld(t)
	w.write(hero("a", `{"level":1,"class":"wizard"}`), hero("b", `{"level":2,"pet":{"kind":"owl"}}`))
	x := w.node(heroes(10))
	w.want(x, "", "a b", "key")

	release := make(chan struct{})
	w.must(x.Set([]index.Definition{withBlockedFilter(release)}))
	w.write(hero("c", `{"level":3}`), hero("d", `{"level":4,"class":"wizard"}`))
	w.want(x, "", "a b c", "key") // new writes pass the new filter

	wider := withBlockedFilter(release)
	wider.Fields = append(wider.Fields, "pet")
	w.must(x.Set([]index.Definition{wider}))
	w.want(x, "+value.level:>1", "b c", "key")
	for _, r := range []index.FindRequest{
		{Query: "+value.pet.kind:owl"}, {Query: "owl"}, {Order: []string{"-value.pet"}},
	} {
		r.Index = "heroes"
		soon, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
		defer cancel()
		if page, err := find(soon, x, r); fault.CodeOf(err) != fault.Unavailable {
			t.Errorf("%+v needs the new field, but gives %v, %v", r, page, err)
		}
	}
	close(release)
	w.want(x, "+value.pet.kind:owl", "b")
	w.want(x, "", "b c", "key")
}

func TestLargeAnswersAndQueries(t *testing.T) {
	w := newWorld(t)
	for i := range 20 {
		w.write(hero(fmt.Sprint(i), `{"class": "`+strings.Repeat("x", 250_000)+`"}`))
	}
	x := w.node(heroes(100))
	page, err := find(t.Context(), x, index.FindRequest{Index: "heroes"})
	if err != nil || len(page.Objects) != storage.ReplyBytesMax/250_000 || page.Next == nil {
		t.Errorf("the first page has %d objects: %v", len(page.Objects), err)
	}
	_, err = find(t.Context(), x, index.FindRequest{Index: "heroes", Query: "+key:/a{400}/"})
	if fault.CodeOf(err) != fault.ResourceExhausted {
		t.Errorf("a query that takes long: %v", err)
	}
}

// FuzzFind checks that arbitrary requests are answered or rejected cleanly.
func FuzzFind(f *testing.F) {
	f.Add((&index.FindRequest{Index: "heroes", Query: "+value.level:1", Order: []string{"-key"}, Limit: 1}).Append(nil))
	f.Add((&index.FindRequest{Index: "heroes", Reader: grid.ID{1}, Cursor: []byte("twelve bytes")}).Append(nil))
	w := newWorld(f)
	w.write(hero("a", `{"level": 1}`), hero("b", `{"level": 1}`))
	x := w.node(heroes(10))
	f.Fuzz(func(t *testing.T, b []byte) {
		in := pack.NewCursor(b)
		if _, err := x.Serve(t.Context(), new(grid.Caller), &in, 6, nil); fault.CodeOf(err) == fault.Internal {
			t.Error(err)
		}
	})
}

// BenchmarkFind measures queries for the top 10 among 100,000 objects. The objects are spread over 100 values of the
// field "class".
func BenchmarkFind(b *testing.B) {
	w := newWorld(b)
	for from := 0; from < 100_000; from += 100 {
		var all []storage.Object
		for i := range 100 {
			all = append(all, hero(fmt.Sprint(from+i), fmt.Sprintf(`{"class": "c%d", "level": %d}`, i, from)))
		}
		w.write(all...)
	}
	x := w.node(heroes(100_000))
	w.want(x, "+key:7", "7")
	for _, query := range []string{"+key:7", "+value.class:c7", "+value.level:<50000"} {
		b.Run(query, func(b *testing.B) {
			for b.Loop() {
				_, err := find(b.Context(), x,
					index.FindRequest{Index: "heroes", Query: query, Limit: 10, Order: []string{"-value.level"}})
				w.must(err)
			}
		})
	}
}
