package sdk_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/share/sharetest"
	"github.com/thronggrid/throng/netio/client"
	"github.com/thronggrid/throng/netio/wire"
)

var (
	sharedSeed  = flag.Uint64("shared.seed", 1, "the seed of TestSharedState")
	sharedKills = flag.Int("shared.kills", 1, "the nodes that it kills in turn")
)

// canonical returns JSON in one spelling.
func canonical(text string) string {
	var v any
	if json.Unmarshal([]byte(text), &v) != nil {
		return "invalid: " + text
	}
	b, _ := json.Marshal(v)
	return string(b)
}

// viewer is a player with its own relay to each node.
type viewer struct {
	*player
	relays []*relay
	views  []string // what it was given in each step
	drop   atomic.Int32

	mu       sync.Mutex
	received []byte
	dropped  int
}

// pass records the server's bytes, and drops a small frame of match data if one is due.
func (v *viewer) pass(b []byte) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.received = append(v.received, b...)
	for _, header := range []int{0, 2, 4} { // of a WebSocket message
		f, n, _ := wire.Next(b[min(header, len(b)):], wire.FrameBytesMax)
		if f.Kind == match.KindData && header+n == len(b) && v.drop.Swap(0) > 0 {
			v.dropped++
			return false
		}
	}
	return true
}

// table is a match with one player of each SDK.
type table struct {
	id      grid.ID
	viewers []*viewer
	values  [3]any // the world, and the plans of two teams
	teams   [5]int // team 0 has no plan
	signal  string
}

// change makes the next step. Each plan gets a marker that no other step has.
func (m *table) change(r *rand.Rand, step int) {
	m.teams[r.IntN(len(m.teams))] = r.IntN(3)
	var parts []part
	views := []map[string]any{{}, {}, {}, {}, {}}
	for team := range m.values {
		m.values[team] = sharetest.Change(r, m.values[team], 3)
		marker := fmt.Sprintf("secret-%d-%d!", team, step)
		p := part{Name: []string{"world", "plan", "plan"}[team]}
		value := map[string]any{"v": m.values[team], marker: marker}
		if team == 0 && step%20 >= 17 {
			large := map[string]any{}
			for _, key := range r.Perm(11_000)[:10_000] {
				large[fmt.Sprint("k", key)] = key%7 == 0
			}
			value["large"] = large
		}
		for i, v := range m.viewers {
			if team == 0 || m.teams[i] == team {
				p.To, views[i][p.Name] = append(p.To, v.user), value
			}
		}
		p.Value = sharetest.JSON(r, value)
		parts = append(parts, p)
	}
	for i, v := range m.viewers {
		text, _ := json.Marshal(views[i])
		v.views = append(v.views, string(text))
	}
	m.signal = string(sharetest.JSON(r, parts))
}

// settle waits until each player has the latest step. A failover can undo the signal, so it is repeated.
func (m *table) settle(t *testing.T, backend *client.Client) {
	for _, v := range m.viewers {
		v.await(func() bool {
			if canonical(v.do("shared")) == v.views[len(v.views)-1] {
				return true
			}
			_, _ = backend.SignalMatch(t.Context(), m.id, m.signal)
			time.Sleep(100 * time.Millisecond)
			return false
		}, func() string { return v.d.name + " does not have the latest state" })
	}
}

// startWithGoModule starts a cluster whose nodes are this test binary, which contains the Go module.
func startWithGoModule(t *testing.T, modules string) *process.Cluster {
	t.Helper()
	self, err := os.Executable()
	program.Must(t, err)
	return program.StartCluster(t, program.Options{Binary: self, Modules: modules,
		Flags: []string{"--script-timeout", "1m"}})
}

// TestSharedState has a match in each server language share random values with changing teams. Meanwhile frames are
// dropped, connections are cut, and nodes are killed. Every copy that an SDK reports must be one that its player was
// given, and no connection may carry another team's marker.
func TestSharedState(t *testing.T) { testSharedState(t, sdks) }

func testSharedState(t *testing.T, with []sdk) {
	t.Parallel()
	ctx, r := t.Context(), rand.New(rand.NewPCG(*sharedSeed, 0))
	cluster := startWithGoModule(t, "testdata/shared")
	backend, err := cluster.Dial(ctx, 0, client.Options{Patience: program.Patience})
	program.Must(t, err)
	defer backend.Close()
	languages, tables := []string{"js", "lua", "go"}, []*table{{}, {}, {}}
	for i, m := range tables {
		m.id, err = backend.StartMatch(ctx, authoritative.CreateRequest{Module: languages[i]})
		program.Must(t, err)
	}
	for _, s := range with {
		d := s.start(t)
		for _, m := range tables {
			v, addrs := &viewer{views: []string{"{}"}}, []string{}
			for _, node := range r.Perm(3) {
				via := newFilter(t, cluster.Addrs()[node], v.pass)
				v.relays, addrs = append(v.relays, via), append(addrs, via.addr)
			}
			v.player, m.viewers = d.connect(t, addrs...), append(m.viewers, v)
			v.do("join", "match", m.id.String(), "")
		}
	}
	for step := range 40 * *sharedKills {
		for _, m := range tables {
			m.change(r, step)
			_, _ = backend.SignalMatch(ctx, m.id, m.signal) // a lost step does no harm
			if v, fault := m.viewers[r.IntN(len(m.viewers))], r.IntN(8); fault == 0 {
				v.drop.Store(1)
			} else if fault <= 3 {
				v.relays[fault-1].cut()
			}
		}
		time.Sleep(60 * time.Millisecond)
		if step%40 == 25 {
			killAHost(t, cluster, step/40)
		}
		for _, m := range tables {
			if step%10 == 9 {
				m.settle(t, backend)
			}
		}
	}
	for i, m := range tables {
		for _, v := range m.viewers {
			v.check(t, languages[i]+" to "+v.d.name)
		}
	}
}

func killAHost(t *testing.T, cluster *process.Cluster, first int) {
	program.Eventually(t, "a node runs a match", func() bool {
		first++
		m, _ := cluster.Nodes[first%3].Metrics(t.Context())
		return m["throng_matches_running"] > 0 && cluster.Replicated(t.Context()) == nil
	})
	cluster.Nodes[first%3].Kill()
	program.Must(t, cluster.Nodes[first%3].Start(t.Context()), cluster.Ready(t.Context()))
}

func (v *viewer) check(t *testing.T, name string) {
	for _, never := range []string{"match close", "match data -2", "match data -3"} {
		v.sees(never)
	}
	copies := v.events("shared ")
	for _, text := range copies {
		if !slices.Contains(v.views, canonical(text)) {
			t.Errorf("%s: the player was never given %.1000s", name, text)
		}
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	markers, given := regexp.MustCompile(`secret-\d+-\d+!`).FindAllString(string(v.received), -1), fmt.Sprint(v.views)
	for _, marker := range markers {
		if !strings.Contains(given, marker) {
			t.Errorf("%s: the player received %s", name, marker)
		}
	}
	if len(markers) == 0 || len(copies) < 4 {
		t.Errorf("%s: nothing was checked", name)
	}
	t.Logf("%s: %d right copies, %d frames dropped, %d reconnects, %d markers in %d bytes, all its own", name,
		len(copies), v.dropped, len(v.events("state connected")), len(markers), len(v.received))
}
