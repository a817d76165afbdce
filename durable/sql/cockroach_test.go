package sql

import (
	"bytes"
	"cmp"
	"errors"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/thronggrid/throng/durable/internal/conform"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// disguised is a store that takes PostgreSQL for CockroachDB.
type disguised struct {
	*Store
	relay *postgres.Cockroach
	url   string
	mu    sync.Mutex
	sent  []string
}

func disguise(t *testing.T, url string, tables ...*record.Table) *disguised {
	d := new(disguised)
	d.relay, d.url = postgres.AsCockroach(t, url)
	d.relay.Watch = func(trips [][]string) {
		d.mu.Lock()
		defer d.mu.Unlock()
		d.sent = append(d.sent, trips[len(trips)-1]...)
	}
	d.relay.Up(t)
	t.Cleanup(d.relay.ExpectReviewed)
	d.Store = mustOpen(t, d.url, testLevel, tables...)
	return d
}

// wantSent checks the matches of a pattern in the statements since the last call.
func (d *disguised) wantSent(t *testing.T, pattern, want string) {
	t.Helper()
	d.mu.Lock()
	defer d.mu.Unlock()
	got := strings.Join(regexp.MustCompile(pattern).FindAllString(strings.Join(d.sent, "\n"), -1), ", ")
	if d.sent = nil; got != want {
		t.Errorf("sent %s, want %s", got, want)
	}
}

func textRow(n uint64, text string) *record.Row {
	r := hotRow(n)
	r.Doc = pack.AppendString(pack.AppendString(pack.AppendMap(nil, 1), "x"), text)
	return r
}

func TestConformsAsOnCockroach(t *testing.T) {
	server := postgres.StartPostgreSQL(t)
	conform.Run(t, func(t *testing.T, tables ...*record.Table) record.Store {
		d := disguise(t, server.Empty(t), tables...)
		d.relay.Faults.Store(20)
		return d.Store
	})
}

func TestAsOnCockroach(t *testing.T) {
	server := postgres.StartPostgreSQL(t)
	for name, test := range map[string]func(*testing.T, *disguised){"Ambiguous": testAmbiguousCommits,
		"Messages": testMessageSize, "Pages": testPagesOfLargeRows, "RowLocks": testRowLocks} {
		t.Run(name, func(t *testing.T) { test(t, disguise(t, server.Empty(t), hot, indexed)) })
	}
	t.Run("Pooler", func(t *testing.T) {
		d := disguise(t, postgres.StartOwn(t).Bouncer(t).Empty(t), hot)
		d.wantSent(t, `ddl = off\nCREATE TABLE.*"hot"`, "ddl = off\n"+`CREATE TABLE IF NOT EXISTS "hot"`)
		exercise(t, d.Store)
		mark, readErr := d.ReadMark(t.Context(), 1)
		_, commitsErr := d.HasCommits(t.Context(), d.RecentCommits())
		servers, err := d.Survey(t.Context())
		if len(servers) != 1 || !servers[0].Ours {
			t.Errorf("the survey finds %+v", servers)
		}
		must(t, errors.Join(readErr, commitsErr, d.ReplaceMark(t.Context(), 1, mark, Mark{Number: 1})))
		must(t, errors.Join(err, check(t, d.url), d.sweepCommits(t.Context())))
	})
}

func testAmbiguousCommits(t *testing.T, d *disguised) {
	must(t, putHot(d.Store, 0))
	d.relay.Faults.Store(3)
	for n := range uint64(60) {
		must(t, d.Update(t.Context(), func(tx record.Tx) error {
			row, err := tx.Get(hot, key(0)...)
			if err == nil && row.Columns[0].Uint() != n {
				t.Fatalf("after %d updates, the count is %v", n, row.Columns[0])
			}
			return cmp.Or(err, tx.Put(hot, &record.Row{Key: key(0), Columns: key(n + 1)}))
		}))
	}
	if d.relay.Injected.Load() == 0 {
		t.Error("no fault was injected")
	}
}

func testMessageSize(t *testing.T, d *disguised) {
	for text, size := range map[string]int{"\t": record.DocumentBytesMax - 99, "\x01": record.DocumentBytesMax - 99,
		"\x02": 1 << 20} {
		text = strings.Repeat(text, size)
		must(t, d.Update(t.Context(), func(tx record.Tx) error {
			return cmp.Or(tx.Put(hot, textRow(1, text)), tx.Put(hot, textRow(2, text)), tx.Put(hot, textRow(3, text)))
		}))
		must(t, d.View(t.Context(), func(r record.Reader) error {
			row, err := r.Get(hot, key(3)...)
			if err == nil && !bytes.Equal(row.Doc, textRow(3, text).Doc) {
				t.Errorf("a document of %q has changed", text[0])
			}
			return err
		}))
	}
}

func testPagesOfLargeRows(t *testing.T, d *disguised) {
	for n := range uint64(30) {
		row := textRow(n, strings.Repeat("x", 100_000))
		must(t, d.Update(t.Context(), func(tx record.Tx) error { return tx.Put(hot, row) }))
	}
	s, err := d.NewSnapshot(t.Context())
	must(t, cmp.Or(err, s.Take()))
	defer s.Close()
	r := record.Range{Limit: record.RowsMax}
	for range 3 {
		page, err := s.Scan(hot, r)
		if r.After = page.Next; err != nil || len(page.Rows) != 10 {
			t.Errorf("a page has %d rows: %v", len(page.Rows), err)
		}
	}
	d.wantSent(t, `BEGIN AS OF|LIMIT \d+`, "BEGIN AS OF, LIMIT 33, LIMIT 21, LIMIT 21")
}

func testRowLocks(t *testing.T, d *disguised) {
	var p record.Plan
	p.Get(indexed, append(key(1), key(1)...)...)
	p.Get(hot, key(1)...)
	p.Share(hot, key(2)...)
	must(t, d.run(t.Context(), new(needs), func(x *tx) error { return x.Prefetch(&p) }))
	d.wantSent(t, `JOIN "\w+"|FOR UPDATE`, `JOIN "hot", FOR UPDATE, JOIN "hot", JOIN "indexed", FOR UPDATE`)
	must(t, d.View(t.Context(), func(r record.Reader) error { _, err := r.Get(hot, key(1)...); return err }))
	d.wantSent(t, `FOR UPDATE`, "")
}
