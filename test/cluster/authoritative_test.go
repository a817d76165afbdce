package cluster_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/client"
	"github.com/thronggrid/throng/test/program"
)

// adding is the module of a match that tells all how many messages it has got.
const adding = `local function same(_, _, _, state) return state end
return {
  checkpoint_seconds = %s,
  match_init = function() return {count = 0}, 30, "" end,
  match_join_attempt = function(_, _, _, state) return state, true end,
  match_loop = function(_, dispatcher, _, state, messages)
    for _ in ipairs(messages) do
      state.count = state.count + 1
      dispatcher.broadcast_message(1, tostring(state.count))
    end
    return state
  end,
  match_signal = function(_, _, _, state) return state, tostring(state.count) end,
  match_join = same, match_leave = same, match_terminate = same,
}`

// TestAuthoritative: matches on three nodes get the first thing that a player says. When a node stops, its matches
// go on as they are. When one is killed, those with checkpoints go on, and the others end.
func TestAuthoritative(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	modules := []string{"plain", "saved"}
	for i, seconds := range []string{"nil", "0.1"} {
		program.Must(t, os.WriteFile(filepath.Join(dir, modules[i]+".lua"), fmt.Appendf(nil, adding, seconds), 0o600))
	}
	moved, flags := hearsOfMoves(t)
	o := operate(t, 0, nil, append(flags, "--lua-dir", dir)...)
	ctx, stop := context.WithTimeout(t.Context(), 2*program.Patience)
	defer stop()
	studio, err := o.Dial(ctx, 0, client.Options{})
	program.Must(t, err)
	defer studio.Close()
	player, err := o.Dial(ctx, 0, client.Options{Credential: client.Custom("a-player")})
	program.Must(t, err)
	defer player.Close()

	// plays sends something, and returns how much the match has got, and whether it has said that it was resumed.
	plays := func(m *client.Match) (count int, resumed bool) {
		program.Must(t, m.Send(ctx, 1, nil))
		for {
			e, err := m.Next(ctx)
			program.Must(t, err)
			if resumed = resumed || e.Data.OpCode == authoritative.OpResumed; e.Data.OpCode == 1 {
				count, _ = strconv.Atoi(string(e.Data.Data))
				return count, resumed
			}
		}
	}
	all := make([]*client.Match, 48)
	for i := range all {
		id, err := studio.StartMatch(ctx, authoritative.CreateRequest{Module: modules[i%2]})
		program.Must(t, err)
		all[i], err = player.JoinMatch(ctx, id)
		program.Must(t, err)
		plays(all[i])
	}

	program.Must(t, o.Nodes[1].Process().Stop(ctx))
	for i, m := range all {
		count, err := studio.SignalMatch(ctx, m.ID(), "")
		if count != "1" {
			t.Fatalf("after a stop match %d has got %q: %v", i, count, err)
		}
	}
	program.Soon(t, "an event says that a match has moved", moved.Load)
	o.reviveAll()

	o.Nodes[2].Kill()
	lost, resumed := 0, 0
	for i, m := range all {
		_, err := studio.SignalMatch(ctx, m.ID(), "")
		for err != nil && fault.Of(err).Unknown {
			_, err = studio.SignalMatch(ctx, m.ID(), "")
		}
		if i%2 == 0 && fault.CodeOf(err) == fault.NotFound {
			lost++
			continue
		}
		program.Must(t, err)
		count, again := plays(m)
		if count != 2 {
			t.Errorf("after a kill match %d has got %d", i, count)
		}
		if again {
			resumed++
		}
	}
	if lost == 0 || lost == len(all)/2 || resumed == 0 {
		t.Errorf("%d were lost, and %d resumed", lost, resumed)
	}
}

// hearsOfMoves starts a receiver of events, and returns the flags by which nodes post to it.
func hearsOfMoves(t *testing.T) (moved *atomic.Bool, flags []string) {
	moved = new(atomic.Bool)
	hears := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if events, _ := io.ReadAll(r.Body); bytes.Contains(events, []byte(`"match.moved"`)) {
			moved.Store(true)
		}
	}))
	t.Cleanup(hears.Close)
	secret := filepath.Join(t.TempDir(), "secret")
	program.Must(t, os.WriteFile(secret, []byte("whsec_"+strings.Repeat("abcd", 8)), 0o600))
	return moved, []string{"--events-url", hears.URL, "--events-secret-file", secret}
}
