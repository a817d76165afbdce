package nakama

import (
	"encoding/json"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/core/call"
)

// reader is a player who pages through a chat room's history.
type reader struct {
	*world
	token string
}

// page fetches a page of chat history. It returns the messages' contents, and the reply with its cursors.
func (r *reader) page(t *rapid.T, limit int, forward bool, cursor string) (all []string, p history) {
	q := url.Values{"limit": {fmt.Sprint(limit)}, "forward": {fmt.Sprint(forward)}, "cursor": {cursor}}
	got := r.ask("GET /v2/channel/2...lobby?"+q.Encode(), "", "Authorization", "Bearer "+r.token)
	if err := json.Unmarshal(got.Body.Bytes(), &p); err != nil || got.Code != 200 {
		t.Fatalf("%s: %d %s", q.Encode(), got.Code, got.Body)
	}
	for _, m := range p.Messages {
		all = append(all, m.(object)["content"].(string))
	}
	return all, p
}

// TestHistoryIsWhole checks that pagination returns each message once and in order, despite concurrent sends and
// removals. Paging back returns the previous page.
func TestHistoryIsWhole(test *testing.T) {
	const channel = "lobby"
	rapid.Check(test, func(t *rapid.T) {
		w := newWorld(test)
		token, _ := w.login("custom-ann", "ann")
		r := &reader{w, token}
		server := grid.Caller{User: grid.ID{1}, Server: true, Session: 1}
		key := string(grid.AppendKey(nil, grid.StreamRoom, channel))
		var there []string // each message's content, or "" once removed
		say := func(n int) {
			for range n {
				there = append(there, fmt.Sprintf(`{"n": %d}`, len(there)+1))
				_, err := call.Do(t.Context(), w.calls, server, chat.Send,
					&chat.SendRequest{Key: key, Content: there[len(there)-1]})
				if err != nil {
					t.Fatal(err)
				}
			}
		}
		remove := func() {
			if len(there) == 0 {
				return
			}
			i := rapid.IntRange(0, len(there)-1).Draw(t, "removed")
			there[i] = ""
			_, err := call.Do(t.Context(), w.calls, server, chat.Remove,
				&chat.RemoveRequest{Key: key, Seq: uint64(i) + 1})
			if err != nil {
				t.Fatal(err)
			}
		}
		say(rapid.IntRange(0, 12).Draw(t, "messages"))
		forward, limit := rapid.Bool().Draw(t, "forward"), rapid.IntRange(1, 5).Draw(t, "limit")
		var read []string
		cursor, from := "", len(there)
		for {
			all, p := r.page(t, limit, forward, cursor)
			if p.Prev != "" && len(read) >= limit {
				back, _ := r.page(t, limit, forward, p.Prev)
				if want := still(read[len(read)-limit:], there); !endsWith(back, want) {
					t.Fatalf("before %v is %v, want %v", all, back, want)
				}
			}
			read = append(read, all...)
			if cursor = p.Next; cursor == "" {
				break
			}
			if rapid.Bool().Draw(t, "one is removed") {
				remove()
			}
			say(rapid.IntRange(0, 1).Draw(t, "more"))
		}
		want := slices.Clone(there)
		if !forward {
			want = want[:from]
			slices.Reverse(want)
		}
		if got := still(read, there); !slices.Equal(got, still(want, there)) {
			t.Fatalf("read %v, want %v", got, still(want, there))
		}
	})
}

// still returns the messages in the first list that have not been removed from the second.
func still(some, there []string) (all []string) {
	for _, text := range some {
		if text != "" && slices.Contains(there, text) {
			all = append(all, text)
		}
	}
	return all
}

func endsWith(all, end []string) bool {
	return strings.HasSuffix(strings.Join(all, " "), strings.Join(end, " "))
}

type history struct {
	Messages  []any  `json:"messages,omitempty"`
	Next      string `json:"next_cursor,omitempty"`
	Prev      string `json:"prev_cursor,omitempty"`
	Cacheable string `json:"cacheable_cursor,omitempty"`
}
