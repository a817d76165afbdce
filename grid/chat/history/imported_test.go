package history_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/chat/history"
	"github.com/thronggrid/throng/grid/core/bulk"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
)

func (l *leader) Query(_ context.Context, _ grid.Slot, kind grid.Kind, body []byte) ([]byte, error) {
	return l.c.Query(kind, body, nil)
}

// oldMessage returns message n of an import. Three consecutive messages share one time.
func oldMessage(n int, content string) *chat.Message {
	return &chat.Message{Time: int64(1 + n/3), ImportedID: grid.ID{1, byte(n >> 8), byte(n)},
		Sender: ada.User, Content: content}
}

// bring imports the lobby's messages with the given numbers, and checks that they read back.
// An empty content deletes them.
func (l *leader) bring(store record.Store, content string, numbers ...int) error {
	var items []bulk.Item
	var keys, values [][]byte
	for _, n := range numbers {
		key, value, _ := history.ImportedItem(lobby, oldMessage(n, content))
		if content == "" {
			value = nil
		}
		items, keys, values = append(items, bulk.Item{Key: key, Value: value}), append(keys, key), append(values, value)
	}
	s := &grid.Services{Calls: l, Records: store}
	if err := history.Imported.Write(context.Background(), s, items); err != nil {
		return err
	}
	got, err := history.Imported.Read(context.Background(), s, keys)
	if err == nil && !slices.EqualFunc(got, values, bytes.Equal) {
		l.t.Fatalf("messages %v read back as %x", numbers, got)
	}
	return err
}

// listed returns the contents of the lobby's messages. It checks their numbers, order and ids.
func (l *leader) listed() (contents []string) {
	for last := (chat.Message{}); ; {
		reply, err := l.do(ada, chat.KindHistory, &chat.HistoryRequest{Key: lobby, From: last.Seq + 1})
		l.must(err)
		page := gridtest.Whole(reply, chat.DecodeHistoryReply)
		if len(page.Messages) == 0 {
			return contents
		}
		for _, m := range page.Messages {
			if m.Seq != last.Seq+1 || chat.Compare(&last, &m) > 0 {
				l.t.Fatalf("%+v follows %+v", m, last)
			}
			if last = m; m.Removed {
				continue
			}
			seq, err := l.archive.Find(context.Background(), lobby, m.ImportedID)
			if l.must(err); m.ImportedID != (grid.ID{}) && seq != m.Seq {
				l.t.Fatalf("found %+v at number %d", m, seq)
			}
			contents = append(contents, m.Content)
		}
	}
}

func TestRepeatedImportsMatchModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		l, model, sent := newLeader(t), map[int]string{}, 1000
		l.now, l.occupied = 1000, rapid.Bool().Draw(t, "occupied")
		for run := range 8 {
			numbers := rapid.SliceOfNDistinct(rapid.IntRange(0, 20), 1, 6, rapid.ID).Draw(t, "numbers")
			content := rapid.SampledFrom([]string{fmt.Sprint(run), ""}).Draw(t, "content")
			slices.Sort(numbers)
			l.must(l.bring(l.store, content, numbers...))
			for _, n := range numbers {
				if model[n] = content; content == "" {
					delete(model, n)
				}
			}
			if rapid.Bool().Draw(t, "send") {
				l.send(ada, lobby)
				l.flush()
				model[sent], sent = "hello", sent+1
			}
			var want []string
			for _, n := range slices.Sorted(maps.Keys(model)) {
				want = append(want, model[n])
			}
			if l.c = gridtest.Recode(t, chat.Decode, l.c); !slices.Equal(l.listed(), want) {
				t.Fatalf("got %q, want %q", l.listed(), want)
			}
		}
	})
}

// interrupted is a store that fails after a number of updates.
type interrupted struct {
	record.Store
	updates int
}

func (s *interrupted) Update(ctx context.Context, f func(record.Tx) error) error {
	if s.updates--; s.updates < 0 {
		return errors.New("interrupted")
	}
	return s.Store.Update(ctx, f)
}

func TestInterruptedRenumberingLosesNothing(t *testing.T) {
	l, numbers := newLeader(t), make([]int, record.RowsMax+200)
	for i := range numbers {
		numbers[i] = 1 + 2*i
	}
	for some := range slices.Chunk(numbers, bulk.BatchItemsMax) {
		l.must(l.bring(l.store, "old", some...))
	}
	if err := l.bring(&interrupted{l.store, 2}, "late", 0, 2, 2000); err == nil || len(l.listed()) != len(numbers)+1 {
		t.Fatalf("%d messages after the interruption (%v)", len(l.listed()), err)
	}
	l.must(l.bring(l.store, "late", 0, 2, 2000))
	if got := l.listed(); len(got) != len(numbers)+3 || fmt.Sprint(got[:4]) != "[late old late old]" {
		t.Errorf("%d messages, starting with %q", len(got), got[:4])
	}
}

func TestImportWaitsForUnarchivedMessages(t *testing.T) {
	l, large := newLeader(t), strings.Repeat("x", chat.ImportedBytesMax)
	l.now = 1000
	l.must(l.bring(l.store, large, 1))
	if seq := l.send(ada, lobby); seq != 2 {
		t.Errorf("the first new message has number %d", seq)
	}
	if err := l.bring(l.store, "late", 2); fault.CodeOf(err) != fault.Unavailable {
		t.Fatalf("importing into a channel with an unarchived message: %v", err)
	}
	l.flush()
	l.must(l.bring(l.store, "late", 2))
	if got := l.listed(); !slices.Equal(got, []string{large, "late", "hello"}) {
		t.Errorf("got %.10q", got)
	}
	if l.must(l.archive.DeleteUser(t.Context(), ada.User)); len(l.listed()) > 0 {
		t.Error("messages remain after their sender was deleted")
	}
}

func FuzzImportedItem(f *testing.F) {
	key, value, _ := history.ImportedItem(lobby, oldMessage(1, "{}"))
	f.Add(key, value)
	f.Fuzz(func(t *testing.T, key, value []byte) {
		l := newLeader(t)
		s := &grid.Services{Calls: l, Records: l.store}
		_ = history.Imported.Write(t.Context(), s, []bulk.Item{{Key: key, Value: value}})
		l.listed()
	})
}
