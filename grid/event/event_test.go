package event_test

import (
	"context"
	"encoding/json"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/record"
)

var (
	scored = event.NewType("board.scored", "board owner score changed at more", "")
	said   = event.NewType("chat.sent", "text", "")
)

// stream returns a Stream that appends its events to the given string.
func stream(lines *string, patterns ...string) *event.Stream {
	return event.NewStream(event.Options{Types: []*event.Type{scored, said}, Patterns: patterns,
		Take: func(b []byte) { *lines += string(b) }, Clock: clock.Real(), Random: func([]byte) {}})
}

func ids(t *testing.T, lines string) (all []string) {
	for line := range strings.Lines(lines) {
		var e struct{ ID string }
		if err := json.Unmarshal([]byte(line), &e); err != nil {
			t.Fatal(err)
		}
		all = append(all, e.ID)
	}
	return all
}

func TestBytes(t *testing.T) {
	var got string
	b := stream(&got).NewBatch().At(7, time.Date(2026, 1, 2, 3, 4, 5, 6000, time.UTC).UnixMicro())
	b.Add(scored, event.Text("a\"b"), event.ID([16]byte{0: 0xab, 15: 1}), event.Int(-3), event.Bool(true),
		event.Time(0), event.Map(map[string]int64{"b": 2, "a": 1}))
	b.Flush()
	want := `{"specversion":"1.0","id":"1767323045000006-7-1","source":"/throng","type":"board.scored",` +
		`"time":"2026-01-02T03:04:05.000006Z","subject":"a\"b","data":{"board":"a\"b",` +
		`"owner":"ab000000-0000-0000-0000-000000000001","score":-3,"changed":true,"at":null,` +
		`"more":{"a":1,"b":2}}}` + "\n"
	if got != want {
		t.Errorf("got  %swant %s", got, want)
	}
}

func TestIDs(t *testing.T) {
	var got string
	s := stream(&got)
	b := s.NewBatch()
	for _, at := range [][2]int{{1, 5}, {1, 5}, {2, 5}, {1, 6}} {
		b.At(at[0], int64(at[1])).Add(said, event.Text(""))
	}
	b.Flush()
	for range 2 {
		b := s.NewBatch()
		b.Add(said, event.Text(""))
		b.Flush()
	}
	const start = "00000000000000000000"
	if got := strings.Join(ids(t, got), " "); got != "5-1-1 5-1-2 5-2-1 6-1-1 "+start+"-1-1 "+start+"-2-1" {
		t.Error(got)
	}
}

func TestPatterns(t *testing.T) {
	for pattern, want := range map[string]bool{
		"chat.sent": true, "chat.*": true, "chat": false, "cha.*": false, "board.*": false, "*": false} {
		if got := stream(nil, pattern).NewBatch().Wants(said); got != want {
			t.Errorf("%s: %v", pattern, got)
		}
	}
}

// twice is a record.Store that runs each transaction twice, as a database may do on a conflict. It can also make the
// commit fail.
type twice struct {
	record.Store
	tx  record.Tx
	end error
}

func (s twice) Update(_ context.Context, f func(record.Tx) error) error {
	return errors.Join(f(s.tx), f(s.tx), s.end)
}

type farTx struct{ record.Tx }

func (farTx) Prefetch(*record.Plan) error { return nil }

func (farTx) CanAppend() bool             { return false }
func (farTx) Append(*record.Append) error { return nil }

func TestOnlyWhatIsCommitted(t *testing.T) {
	for _, c := range []struct {
		store twice
		want  int
	}{{twice{}, 1}, {twice{tx: farTx{}}, 1}, {twice{end: errors.New("lost")}, 0}} {
		var got string
		_ = stream(&got).Over(c.store).Update(t.Context(), func(tx record.Tx) error {
			if _, prefetcher := tx.(record.Prefetcher); prefetcher != (c.store.tx != nil) {
				t.Error("a database is not known as one, or another store is")
			}
			event.Of(tx).Add(said, event.Text("once"))
			return nil
		})
		if len(ids(t, got)) != c.want {
			t.Errorf("%+v: %q", c, got)
		}
	}
}

func add(b *event.Batch, stamp int64) {
	b.At(7, stamp).Add(scored, event.Text("weekly"), event.ID([16]byte{1}), event.Int(stamp),
		event.Bool(true), event.Time(0), event.Int(0))
	b.Flush()
}

func discarding() *event.Batch {
	return event.NewStream(event.Options{Types: []*event.Type{scored}, Take: func([]byte) {},
		Clock: clock.Real(), Random: func([]byte) {}}).NewBatch()
}

func TestNoGarbage(t *testing.T) {
	for _, b := range []*event.Batch{(*event.Stream)(nil).NewBatch(), discarding()} {
		if n := testing.AllocsPerRun(100, func() { add(b, 1e15) }); n > 0 {
			t.Errorf("%g allocations, with a stream: %v", n, b != nil)
		}
	}
}

func BenchmarkAdd(b *testing.B) {
	for batch := discarding(); b.Loop(); {
		add(batch, 1e15)
	}
}

// FuzzText checks that an event with arbitrary text is encoded as one line of valid JSON that preserves the text.
func FuzzText(f *testing.F) {
	f.Add("a\"\\\n\x00é\u2028")
	f.Add("\xff\"}}\n{")
	f.Fuzz(func(t *testing.T, text string) {
		var got string
		b := stream(&got).NewBatch()
		b.Add(said, event.Text(text))
		b.Flush()
		var e struct{ Data struct{ Text string } }
		err := json.Unmarshal([]byte(got), &e)
		if err != nil || e.Data.Text != string([]rune(text)) || strings.Count(got, "\n") != 1 {
			t.Errorf("%q: %v", got, err)
		}
	})
}
