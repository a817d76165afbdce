package history_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/durable/recordtest/stores"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/chat/history"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

func open(t rapid.TB) *history.Archive {
	s, err := stores.New(history.Table, history.Revisions)
	if err != nil {
		t.Fatal(err)
	}
	return history.New(s).(*history.Archive)
}

// row builds an archive row. A time of 0 makes the row an edit of an already archived message, and empty content makes
// it a removal.
func row(key string, seq uint64, time int64, revision uint64, content string) grid.ArchiveRow {
	var sender grid.ID
	var session grid.SessionID
	if time != 0 {
		sender, session = grid.UserID("custom", key), grid.SessionIDOf(int64(seq), 7)
	}
	b := pack.AppendUint(pack.AppendArray(nil, 6), seq)
	b = pack.AppendUint(pack.AppendInt(b, time), revision)
	b = grid.AppendSession(pack.AppendBytes(b, sender[:]), session)
	if content == "" {
		b = pack.AppendNil(b)
	} else {
		b = pack.AppendString(b, content)
	}
	return grid.ArchiveRow{Key: key, Seq: seq, Revision: revision, Message: b}
}

// shelf is a map-based reference model of the archive.
type shelf map[string]map[uint64][]byte

func (s shelf) store(t rapid.TB, rows []grid.ArchiveRow) {
	for _, r := range rows {
		if s[r.Key] == nil {
			s[r.Key] = map[uint64][]byte{}
		}
		merged, changed, err := chat.Merge(s[r.Key][r.Seq], r.Message)
		if err != nil {
			t.Fatal(err)
		}
		if changed {
			s[r.Key][r.Seq] = merged
		}
	}
}

func (s shelf) read(key string, r grid.ArchiveRange) (out []string) {
	for seq, message := range s[key] {
		if seq >= r.From && seq <= r.To {
			out = append(out, fmt.Sprintf("%020d %x", seq, message))
		}
	}
	slices.Sort(out)
	if r.Backward {
		slices.Reverse(out)
	}
	return out[:min(r.Limit, len(out))]
}

func read(t rapid.TB, a *history.Archive, key string, r grid.ArchiveRange) (out []string) {
	err := a.Read(key, r, func(seq uint64, message []byte) bool {
		out = append(out, fmt.Sprintf("%020d %x", seq, message))
		return true
	})
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// The test stores random messages and edits, including duplicates. The archive must match a reference map that merges
// each of them with chat.Merge.
func TestArchiveIsAMap(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		a, want := open(t), shelf{}
		keys := rapid.SampledFrom([]string{"\x02lobby", "\x02lobby\x00", "\x02größe", "\x01"})
		seqs := rapid.Uint64Range(1, 12)
		t.Repeat(map[string]func(*rapid.T){
			"store": func(t *rapid.T) {
				var rows []grid.ArchiveRow
				for range rapid.IntRange(0, 8).Draw(t, "rows") {
					content := rapid.SampledFrom([]string{"", "hello", "a\x00b", "grüße"}).Draw(t, "content")
					rows = append(rows, row(keys.Draw(t, "key"), seqs.Draw(t, "seq"),
						rapid.Int64Range(0, 2).Draw(t, "time"), rapid.Uint64Range(0, 3).Draw(t, "revision"), content))
				}
				want.store(t, rows)
				if err := a.Store(rows); err != nil {
					t.Fatal(err)
				}
			},
			"read": func(t *rapid.T) {
				key := keys.Draw(t, "key")
				r := grid.ArchiveRange{
					From:     rapid.Uint64Range(0, 14).Draw(t, "from"),
					To:       rapid.SampledFrom([]uint64{0, 1, 5, 12, math.MaxInt64, math.MaxUint64}).Draw(t, "to"),
					Limit:    rapid.IntRange(1, 14).Draw(t, "limit"),
					Backward: rapid.Bool().Draw(t, "backward"),
				}
				if got, want := read(t, a, key, r), want.read(key, r); !slices.Equal(got, want) {
					t.Fatalf("%q %+v gives %q, want %q", key, r, got, want)
				}
			},
		})
	})
}

// A batch of messages that is too large for one transaction must still be stored and read back completely.
func TestManyRows(t *testing.T) {
	a, want := open(t), shelf{}
	var rows []grid.ArchiveRow
	for seq := range uint64(3*record.RowsMax + 17) {
		rows = append(rows, row("\x02many", seq+1, 1, 0, strings.Repeat("x", int(seq)%chat.ContentBytesMax+1)))
	}
	want.store(t, rows)
	if err := a.Store(rows); err != nil {
		t.Fatal(err)
	}
	all := grid.ArchiveRange{From: 1, To: math.MaxUint64, Limit: 1 << 20}
	for _, all.Backward = range []bool{false, true} {
		if got := read(t, a, "\x02many", all); !slices.Equal(got, want.read("\x02many", all)) {
			t.Errorf("backward %v: %d rows come back", all.Backward, len(got))
		}
	}
	n := 0
	if err := a.Read("\x02many", all, func(uint64, []byte) bool { n++; return n < 5 }); err != nil || n != 5 {
		t.Errorf("%d rows for who wanted 5, %v", n, err)
	}
	for _, r := range []grid.ArchiveRange{
		{From: 2, To: 1, Limit: 9}, {From: math.MaxUint64, To: math.MaxUint64, Limit: 9}} {
		if got := read(t, a, "\x02many", r); got != nil {
			t.Errorf("%+v gives %d rows", r, len(got))
		}
	}
}

func TestInvalidRowsAreRejected(t *testing.T) {
	a := open(t)
	good := row("\x02x", 1, 1, 0, "hello")
	for what, bad := range map[string]grid.ArchiveRow{
		"no message":               {Key: "\x02x", Seq: 2, Message: []byte{0xc1}},
		"a message without fields": {Key: "\x02x", Seq: 2, Message: []byte{0x90}},
		"a long key":               row(strings.Repeat("k", 2000), 1, 1, 0, "hello"),
	} {
		if err := a.Store([]grid.ArchiveRow{good, bad}); err == nil {
			t.Errorf("%s is stored", what)
		}
	}
	if got := read(t, a, "\x02x", grid.ArchiveRange{From: 1, To: 9, Limit: 9}); got != nil {
		t.Errorf("beside a bad row, %q was stored", got)
	}
}

// everyone is a fake grid.Members in which all sessions are on every stream.
type everyone struct{}

func (everyone) Present([]byte, grid.SessionID) bool { return true }

func (everyone) Nodes(_ []byte, out []uint32) []uint32 { return append(out, 1) }

// run prepares and executes a request, and completes it from the archive if necessary.
func run(t *testing.T, c *chat.Channels, a grid.Archive, kind grid.Kind, fields []byte, n int) []byte {
	t.Helper()
	for _, op := range chat.Ops(a) {
		if op.Kind != kind {
			continue
		}
		in := pack.NewCursor(fields)
		who := grid.Caller{User: grid.UserID("custom", "x"), Session: 1}
		_, body, err := op.Prepare(&who, &in, n, nil)
		if err != nil {
			t.Fatal(err)
		}
		if op.Write {
			body, err = c.Apply(&grid.Turn{Stamp: 1_000, Members: everyone{}}, kind, body, nil)
		} else if out, err2 := c.Query(kind, body, nil); errors.Is(err2, grid.ErrPartial) {
			body, err = op.Complete(body, out, nil)
		} else {
			body, err = out, err2
		}
		if err != nil {
			t.Fatal(err)
		}
		return body
	}
	t.Fatalf("no request of kind %v", kind)
	return nil
}

// A channel's history has no gap between its archived and in-memory messages.
func TestAChannelWithItsArchive(t *testing.T) {
	a, c := open(t), chat.New()
	stream := grid.AppendStream(nil, grid.AppendKey(nil, grid.StreamRoom, "lobby"))
	const messages = 1000
	for i := range messages {
		run(t, c, a, chat.KindSend, pack.AppendString(bytes.Clone(stream), fmt.Sprintf("message %d", i+1)), 2)
	}
	for c.Pending() {
		rows, done := c.Backlog(1 << 14)
		if err := a.Store(rows); err != nil {
			t.Fatal(err)
		}
		for _, r := range done {
			body := r.Append(pack.AppendArray(nil, r.Fields()))
			if _, err := c.Apply(&grid.Turn{Stamp: 1, Members: everyone{}}, chat.KindArchived, body, nil); err != nil {
				t.Fatal(err)
			}
		}
	}
	next := uint64(1)
	for next <= messages {
		fields := pack.AppendUint(pack.AppendUint(bytes.Clone(stream), next), 100)
		in := pack.NewCursor(run(t, c, a, chat.KindHistory, pack.AppendBool(fields, false), 4))
		reply, err := chat.DecodeHistoryReply(&in)
		if err != nil || len(reply.Messages) == 0 {
			t.Fatalf("from %d: %+v, %v", next, reply, err)
		}
		for _, m := range reply.Messages {
			if m.Seq != next || m.Content != fmt.Sprintf("message %d", next) {
				t.Fatalf("message %d is %+v", next, m)
			}
			next++
		}
	}
}

// inMemory is a fake grid.Calls that answers chat.info. It maps each room's encoded stream to the number of the room's
// oldest in-memory message.
type inMemory struct {
	grid.Calls
	first map[string]uint64
}

func (m inMemory) Call(_ context.Context, _ grid.Caller, _ grid.Kind, q grid.Request) ([]byte, error) {
	return pack.AppendUint(pack.AppendUint(pack.AppendArray(nil, 2), m.first[string(q.Append(nil))]), 9), nil
}

// TestOnlyStored checks that OnlyStored finds a room that has messages only in the archive, whatever bytes the room's
// name contains.
func TestOnlyStored(t *testing.T) {
	store, err := stores.New(history.Table, history.Revisions)
	if err != nil {
		t.Fatal(err)
	}
	names := []string{"\x00", "\x00\x00", "a", "a\x00b", "b", "ÿ"}
	m := inMemory{first: make(map[string]uint64)}
	s := grid.Services{Records: store, Calls: m}
	check := func(want string) {
		t.Helper()
		if what, err := history.OnlyStored(t.Context(), s); err != nil || what != want {
			t.Errorf("%q, %v, want %q", what, err, want)
		}
	}
	check("")
	var rows []grid.ArchiveRow
	for i, name := range names {
		key := string(grid.AppendKey(nil, grid.StreamRoom, name))
		for seq := range uint64(3) {
			rows = append(rows, row(key, uint64(i)+5-seq, 1, 0, "hello"))
		}
		m.first[string(grid.AppendStream(nil, key))] = uint64(i) + 3
	}
	if err := history.New(store).Store(rows); err != nil {
		t.Fatal(err)
	}
	check("")
	for _, name := range names {
		stream := string(grid.AppendStream(nil, grid.AppendKey(nil, grid.StreamRoom, name)))
		first := m.first[stream]
		for _, less := range []uint64{first + 1, 0} {
			m.first[stream] = less
			check(fmt.Sprintf("messages of room %q", name))
		}
		m.first[stream] = first
	}
}
