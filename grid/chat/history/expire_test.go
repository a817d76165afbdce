package history_test

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/chat/history"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/record"
)

// expire removes the messages from before a time, as package retention does. It returns their number in the archive.
func (l *leader) expire(before int64) (messages int64) {
	ctx := context.Background()
	for at, more := (history.Position{}), true; more; more = at != (history.Position{}) {
		e, err := history.FindExpired(ctx, l.store, at, before)
		l.must(err)
		l.must(e.Remove(ctx, l.store, l))
		messages += e.Messages
		at = e.Next
	}
	for after, more := "", true; more; more = after != "" {
		page, err := chat.Expiring(ctx, l, 0, after, before)
		l.must(err)
		for _, x := range page.Channels {
			l.must(chat.Expire(ctx, l, x.Key, before, 0))
		}
		after = page.Next
	}
	return messages
}

// texts returns the number and the content of each message that a reader gets, without placeholders.
func (l *leader) texts(key string, since int64) (all []string) {
	for from := uint64(1); ; {
		reply, err := l.do(backend, chat.KindHistory, &chat.HistoryRequest{Key: key, From: from, Limit: 100})
		l.must(err)
		page := gridtest.Whole(reply, chat.DecodeHistoryReply)
		if len(page.Messages) == 0 {
			return all
		}
		for _, m := range page.Messages {
			if m.Time >= since && m.Sender != (grid.ID{}) {
				all = append(all, fmt.Sprint(m.Seq, " ", m.Content))
			}
			from = m.Seq + 1
		}
	}
}

// TestExpiryModel compares a slot whose messages expire with one that keeps all. Messages may be unarchived, edited,
// evicted or being loaded.
func TestExpiryModel(t *testing.T) {
	keys := []string{lobby, lobby + "x", grid.DirectKey(ada.User, bob.User)}
	rapid.Check(t, func(t *rapid.T) {
		l, model := newLeader(t), newLeader(t)
		var late []grid.Done
		var before int64
		for step := range 30 {
			key := rapid.SampledFrom(keys).Draw(t, "key")
			model.now = l.now
			switch rapid.IntRange(0, 6).Draw(t, "action") {
			case 0, 1:
				for range rapid.SampledFrom([]int{1, 2, 20, 270}).Draw(t, "messages") {
					if got, want := l.send(ada, key), model.send(ada, key); got != want {
						t.Fatalf("a message got the number %d, want %d", got, want)
					}
				}
			case 2:
				l.occupied = rapid.Bool().Draw(t, "occupied")
				l.evict()
			case 3:
				last, _ := model.c.Last([]byte(key))
				edit := &chat.UpdateRequest{Key: key, Content: fmt.Sprint("edit ", step),
					Seq: rapid.Uint64Range(0, last).Draw(t, "seq")}
				_, _ = l.do(backend, chat.KindUpdate, edit) // fails if the message has expired
				_, _ = model.do(backend, chat.KindUpdate, edit)
			case 4:
				late = append(late, l.startLoad(key)...)
			case 5:
				l.flush()
			case 6:
				before = rapid.Int64Range(before, l.now+1).Draw(t, "before")
				settled := !l.c.Pending()
				l.expire(before)
				l.apply(late...)
				if got, want := l.texts(key, 0), model.texts(key, before); settled && !slices.Equal(got, want) {
					t.Fatalf("got %q, want %q", got, want)
				}
			}
			l.c = gridtest.Recode(t, chat.Decode, l.c)
		}
		l.flush()
		l.expire(before)
		for _, key := range keys {
			if got, want := l.texts(key, 0), model.texts(key, before); !slices.Equal(got, want) {
				t.Fatalf("in the end: got %q, want %q", got, want)
			}
		}

		l.expire(l.now + 1)
		l.flush()
		page, err := tables.Scan(context.Background(), l.store, history.Table, record.Range{Limit: 10})
		l.must(err)
		if len(page.Rows) != model.c.Len() || l.c.HasUser(ada.User) || l.expire(l.now+1) != 0 {
			t.Fatalf("%d channels leave %d rows, or a sender", model.c.Len(), len(page.Rows))
		}
		if rows, _, err := l.archive.Sent(context.Background(), ada.User, nil); err != nil || len(rows) > 0 {
			t.Fatalf("%d messages keep their sender: %v", len(rows), err)
		}
	})
}

func TestExpiryMovesTheStartOfAChannel(t *testing.T) {
	l := newLeader(t)
	for range 600 {
		l.send(ada, lobby)
	}
	l.flush()
	if n := l.expire(101); n != 100 {
		t.Errorf("%d messages expired, want 100", n)
	}
	reply, err := l.do(backend, chat.KindInfo, &chat.InfoRequest{Key: lobby})
	l.must(err)
	if got := gridtest.Whole(reply, chat.DecodeInfoReply); got != (chat.InfoReply{First: 101, Last: 600}) {
		t.Errorf("the channel has the messages %+v", got)
	}
}
