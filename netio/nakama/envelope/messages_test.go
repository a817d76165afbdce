package envelope

import (
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/netio/wire"
)

// A hook must not change a message's priority.
func TestHookCallCarriesThePriority(t *testing.T) {
	for name := range messages {
		want := grid.Ordinary
		for _, end := range []string{"ping", "_data_send", "_leave", "_unfollow", "_close", "matchmaker_remove"} {
			if strings.HasSuffix(name, end) {
				want = grid.Essential
			}
		}
		if strings.HasSuffix(name, "matchmaker_add") {
			want = grid.NewMatch
		}
		call := (&hooking{id: 1, name: name}).appendCall(nil, nil)
		f, _, _ := wire.Next(call, len(call))
		in := pack.NewCursor(f.Body)
		in.Array()
		_ = in.String()
		in.Bytes()
		in.Nil()
		if got := grid.Priority(in.Uint()); got != want || in.Err() != nil {
			t.Errorf("%s has priority %d, want %d (%v)", name, got, want, in.Err())
		}
	}
}
