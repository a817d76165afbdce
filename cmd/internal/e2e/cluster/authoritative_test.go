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
	"time"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/client"
)

// adding is a Lua match module that broadcasts how many distinct op codes it has received. Match data can be lost while
// a match moves to another node, so players resend each op code until the match echoes it. The payload of each message
// is the number of the send attempt.
const adding = `local function same(_, _, _, state) return state end
return {
  checkpoint_seconds = %s,
  match_init = function() return {count = 0, last = 0}, 30, "" end,
  match_join_attempt = function(_, _, _, state) return state, true end,
  match_loop = function(_, dispatcher, _, state, messages)
    for _, m in ipairs(messages) do
      if m.op_code > state.last then
        assert(m.op_code > 1 or m.data == "1" or state.moved, "the first thing that a player said was lost")
        state.count, state.last = state.count + 1, m.op_code
      end
      dispatcher.broadcast_message(m.op_code, tostring(state.count))
    end
    return state
  end,
  match_signal = function(_, _, _, state) return state, tostring(state.count) end,
  match_restore = function(_, _, _, state) state.moved = true return state end,
  match_join = same, match_leave = same, match_terminate = same,
}`

// TestAuthoritative checks that authoritative matches on three nodes receive a player's first message. When a node
// stops cleanly, its matches must move to other nodes with their state. When a node is killed, its matches must resume
// if they have a checkpoint, and end otherwise.
func TestAuthoritative(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	modules := []string{"plain", "saved"}
	for i, seconds := range []string{"nil", "0.1"} {
		program.Must(t, os.WriteFile(filepath.Join(dir, modules[i]+".lua"), fmt.Appendf(nil, adding, seconds), 0o600))
	}
	moved, flags := watchMoves(t)
	// three shards, so each node leads one
	o := startCluster(t, append(flags, "--script-dir", dir, "--shards", "3")...)
	ctx, stop := context.WithTimeout(t.Context(), 2*program.Patience)
	defer stop()
	backend, err := o.Dial(ctx, 0, client.Options{})
	program.Must(t, err)
	defer backend.Close()
	player, err := o.Dial(ctx, 0, client.Options{Credential: client.Custom("a-player")})
	program.Must(t, err)
	defer player.Close()

	all := make([]*client.Match, 48)
	for i := range all {
		id, err := backend.StartMatch(ctx, authoritative.CreateRequest{Module: modules[i%2]})
		program.Must(t, err)
		all[i], err = player.JoinMatch(ctx, id)
		program.Must(t, err)
		plays(ctx, t, all[i], 1)
	}

	program.Must(t, o.Nodes[1].Process().Stop(ctx))
	for i, m := range all {
		count, err := backend.SignalMatch(ctx, m.ID(), "")
		if count != "1" {
			t.Fatalf("after a stop match %d has got %q: %v", i, count, err)
		}
	}
	program.Eventually(t, "an event says that a match has moved", moved.Load)
	o.reviveAll()

	program.Eventually(t, "every node has got its share", func() bool {
		for _, n := range o.Nodes {
			if metrics, _ := n.Metrics(ctx); metrics["throng_matches_running"] == 0 {
				return false
			}
		}
		return true
	})
	// A match answers signals only once it has moved to its new node, so this loop waits for all moves.
	for _, m := range all {
		_, err := backend.SignalMatch(ctx, m.ID(), "")
		program.Must(t, err)
	}
	o.Nodes[2].Kill()
	lost, resumed := 0, 0
	for i, m := range all {
		_, err := backend.SignalMatch(ctx, m.ID(), "")
		for err != nil && fault.Of(err).Unknown {
			_, err = backend.SignalMatch(ctx, m.ID(), "")
		}
		if i%2 == 0 && fault.CodeOf(err) == fault.NotFound {
			lost++
			continue
		}
		program.Must(t, err)
		count, again := plays(ctx, t, m, 2)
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

// plays sends an op code to the match until it is echoed. It returns the number of distinct op codes that the match has
// seen, and whether the match announced that it had resumed.
func plays(ctx context.Context, t *testing.T, m *client.Match, thing int64) (count int, resumed bool) {
	t.Helper()
	for try := 1; ; try++ {
		program.Must(t, m.Send(ctx, thing, []byte(strconv.Itoa(try))))
		brief, stop := context.WithTimeout(ctx, time.Second)
		e, err := m.Next(brief)
		for ; err == nil && e.Data.OpCode != thing; e, err = m.Next(brief) {
			resumed = resumed || e.Data.OpCode == authoritative.OpResumed
		}
		if stop(); err == nil {
			count, _ = strconv.Atoi(string(e.Data.Data))
			return count, resumed
		}
	}
}

// watchMoves starts a webhook receiver that sets moved when a match.moved event arrives. The returned flags make a node
// send its events to that receiver.
func watchMoves(t *testing.T) (moved *atomic.Bool, flags []string) {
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
