package authoritative_test

import (
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/share"
)

func (c *counter) Shares() (int, bool) { return share.Exact, c.module == "shares" }

func (c *counter) Share(p *share.Parts) error {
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
