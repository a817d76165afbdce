package audit

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
	"unicode/utf8"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// local serves the log's commands and queries without a node.
type local struct {
	grid.Calls
	log     *log
	queries int
	mu      sync.Mutex
}

func (l *local) Repeat(_ context.Context, _ grid.Slot, kind grid.Kind, body []byte) ([]byte, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.log.Apply(nil, kind, body, nil)
}

func (l *local) Query(_ context.Context, _ grid.Slot, kind grid.Kind, body []byte) ([]byte, error) {
	l.queries++
	return l.log.Query(kind, body, nil)
}

func entryAt(n int, target, result string) *Entry {
	at := time.UnixMicro(int64(n)).UTC()
	return &Entry{ID: NewID(at, "x"), Time: at, Target: target, Result: result}
}

func snapshot(l *log) *bytes.Buffer {
	var b bytes.Buffer
	e := pack.NewEncoder(&b)
	l.Clone().Encode(e)
	e.Flush()
	return &b
}

// Paged searches of a restored log return the same entries as a filter over a map.
func TestModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		l, model := &local{log: &log{}}, map[string]Entry{}
		for range rapid.IntRange(0, 40).Draw(t, "writes") {
			e := entryAt(rapid.IntRange(1, 20).Draw(t, "time"),
				rapid.SampledFrom([]string{"Änn", "bob"}).Draw(t, "target"),
				rapid.SampledFrom([]string{OK, Failed, Unknown}).Draw(t, "result"))
			if err := Store(t.Context(), l, Class(rapid.IntRange(0, 4).Draw(t, "class")), e); err != nil {
				t.Fatal(err)
			}
			if old, found := model[e.ID]; !found || old.Result == Unknown {
				model[e.ID] = *e
			}
		}
		restored, err := decodeLog(pack.NewDecoder(snapshot(l.log)))
		if err != nil || restored.bytes != l.log.bytes {
			t.Fatalf("restored sizes %v, want %v: %v", restored.bytes, l.log.bytes, err)
		}
		l.log = restored
		q := Query{Text: "äNN", From: NewID(time.UnixMicro(5), ""), Limit: rapid.IntRange(1, 5).Draw(t, "limit")}
		var got, want []Entry
		for _, id := range slices.Backward(slices.Sorted(maps.Keys(model))) {
			if e := model[id]; e.Target == "Änn" && e.Time.UnixMicro() >= 5 {
				want = append(want, e)
			}
		}
		for more := true; more; more = q.Before != "" {
			var page []Entry
			if page, q.Before, err = Search(t.Context(), l, q); err != nil || len(page) > q.Limit {
				t.Fatal(page, err)
			}
			got = append(got, page...)
		}
		if !slices.Equal(got, want) {
			t.Fatalf("got %v, want %v", got, want)
		}
	})
}

func TestFloodEvictsOnlyItsOwnClass(t *testing.T) {
	l := &local{log: &log{}}
	Store(t.Context(), l, Changes, entryAt(1, "cheater", OK))
	for n := range 30_000 {
		Store(t.Context(), l, Anonymous, entryAt(2+n, "", Refused))
	}
	if size, _ := l.log.Sizes(); size.Bytes > classBytes[Anonymous]+1000 {
		t.Errorf("the log holds %v", size)
	}
	found, next, err := Search(t.Context(), l, Query{Text: "cheater", Limit: 10})
	if len(found) != 1 || next != "" || err != nil || l.queries < 2 {
		t.Errorf("found %v with cursor %q in %d queries: %v", found, next, l.queries, err)
	}
}

func TestListedPlayersAreFoundOnce(t *testing.T) {
	var users []grid.ID
	for i := range 2*partPlayers + 9 {
		users = append(users, grid.UserID("test", fmt.Sprint(i)))
	}
	l := &local{log: &log{}}
	for _, result := range []string{Unknown, OK} {
		e := entryAt(1, "prize/"+users[1].String(), result)
		e.SetPlayers(users[1:])
		Store(t.Context(), l, Changes, e)
	}
	l.log, _ = decodeLog(pack.NewDecoder(snapshot(l.log)))
	for i, user := range append(users[:200], grid.ID{}) {
		text := strings.TrimPrefix(user.String(), grid.ID{}.String()) + " prize"
		found, _, err := Search(t.Context(), l, Query{Text: text, Limit: 9})
		if err != nil || len(found) != min(i, 1) || i > 0 && found[0].Result != OK {
			t.Fatalf("%s: found %v: %v", text, found, err)
		}
	}
}

func TestTruncatedEntryFits(t *testing.T) {
	e := entryAt(1, "", "")
	for _, text := range e.Texts() {
		*text = strings.Repeat("é\xff", 1000)
	}
	e.Truncate()
	if err := Store(t.Context(), &local{log: &log{}}, Changes, e); err != nil || !utf8.ValidString(e.Target) {
		t.Errorf("%q: %v", e.Target, err)
	}
}

func FuzzLog(f *testing.F) {
	f.Add(appendEntry(nil, Changes, entryAt(1, "ann", OK)))
	f.Add(snapshot(&log{}).Bytes())
	f.Fuzz(func(t *testing.T, b []byte) {
		decodeLog(pack.NewDecoder(bytes.NewReader(b)))
		l := &log{}
		l.Apply(nil, kindStore, b, nil)
		l.Query(kindSearch, b, nil)
		if _, err := decodeLog(pack.NewDecoder(snapshot(l))); err != nil {
			t.Error(err)
		}
	})
}
