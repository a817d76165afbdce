package authoritative_test

import (
	"math"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/share"
)

func (c *counter) Shares() (int, bool) { return share.Exact, strings.HasPrefix(c.module, "shares") }

func (c *counter) ShareRate() int {
	if c.module == "shares rarely" {
		return 2
	}
	return 0
}

func (c *counter) Share(p *share.Parts) error {
	if c.module == "shares NaN" {
		_ = p.All("x", func(w *share.Writer) { w.Number(math.NaN()) })
	}
	return p.All("count", func(w *share.Writer) { w.Number(float64(c.count)) })
}

func TestSharing(t *testing.T) {
	// The last frame after each input: a kicked player gets none, and a failed match sends none.
	for input, want := range map[string]string{"hi": `{"count":1}`, "end": `{"count":1}`, "kick": "", "fail": ""} {
		inWorld(t, func(w *world) {
			id := w.create("shares")
			ada := w.joined("ada", id)
			time.Sleep(time.Second)
			w.pushed.take()
			request := match.DataEvent{Kind: grid.StreamMatch, ID: id, Session: ada.Session, Sender: ada.User,
				OpCode: share.OpJSON} // the handler must not count it
			w.hosts[2].Send(grid.SlotOf(match.Key(id)), request.Append(nil))
			w.send(ada, id, input)
			time.Sleep(time.Second)
			if got := w.pushed.take(); !strings.Contains(got, want) || want == "" && got != "" {
				t.Errorf("after %q, the player got %s", input, got)
			}
		})
	}
}

func TestNaNIsLoggedOnce(t *testing.T) {
	inWorld(t, func(w *world) {
		id := w.create("shares NaN")
		w.send(w.joined("ada", id), id, "hi")
		time.Sleep(time.Second)
		w.want("pushed", w.pushed.take(), `"count":1`)
		if logs := w.logs.take(); strings.Count(logs, "x is NaN") != 1 {
			t.Errorf("the log has %s", logs)
		}
	})
}

func TestShareRate(t *testing.T) {
	inWorld(t, func(w *world) {
		id := w.create("shares rarely")
		ada := w.joined("ada", id)
		time.Sleep(time.Second)
		w.pushed.take()
		for range 20 {
			w.send(ada, id, "hi")
			time.Sleep(100 * time.Millisecond)
		}
		if pushed := w.pushed.take(); strings.Count(pushed, "count") != 4 {
			t.Errorf("two seconds brought %s", pushed)
		}
		w.send(ada, id, "end")
		time.Sleep(2 * tick)
		w.want("the last state", w.pushed.take(), `"count":21`)
	})
}

func TestPacedPlayerNeverGetsJSON(t *testing.T) {
	inWorld(t, func(w *world) {
		id := w.create("shares")
		_, err := call.Do(w.Context(), w.calls, w.player("ada"), authoritative.Join,
			&authoritative.JoinRequest{ID: id, Metadata: map[string]string{"word": "please"}, Paced: true})
		for _, host := range []uint32{1, 2} {
			w.lead(host)
			time.Sleep(3 * tick)
			pushed := w.pushed.take()
			if err != nil || !strings.HasPrefix(pushed, "-3 ") || strings.Contains(pushed, "parts") {
				t.Errorf("node %d sent %q: %v", host, pushed, err)
			}
		}
	})
}

func TestMatchesTickTogether(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create("slow")
		time.Sleep(30 * time.Millisecond)
		id := w.create("plain")
		for _, want := range []string{"tick 1, count 0", "tick 2, count 0"} { // at 100 and 200 ms
			time.Sleep(90 * time.Millisecond)
			if got, err := w.signal(id, ""); got != want {
				t.Errorf("got %q and %v, want %q", got, err, want)
			}
		}
	})
}
