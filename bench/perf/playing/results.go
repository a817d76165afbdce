package playing

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/bench/internal/population"
	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/report"
)

// profileSecondsMax limits the length of each profile.
const profileSecondsMax = 15

var perPlayer = []struct{ name, counter, unit string }{
	{transactions, transactions, "1/s"},
	{databaseLog, databaseLog, "B/s"},
	{"log commands", "throng_entry_commands_sum", "1/s"},
	{"messages between nodes", population.PeerMessages, "1/s"},
	{"bytes between nodes", "throng_peer_sent_bytes_total", "B/s"},
}

func (t *trial) metric(name string, value float64, unit string) {
	if t.peer != nil {
		t.peer.Metric(name, value, unit)
	} else {
		t.Metric(t.name+": "+name, value, unit)
	}
}

func (t *trial) reportSearch(f *search) {
	if f.passed == nil {
		t.Note("%s: no population passed, so the figures are not a capacity", t.name)
	} else {
		t.metric("capacity", float64(f.passed.players), "players")
	}
	if f.failed == nil {
		t.Note("%s: the open file limit ended the search; raise it with ulimit -n", t.name)
	} else {
		t.noteFailure(f.failed)
	}
}

func (t *trial) noteFailure(s *step) {
	if !s.passed() {
		t.Note("%s: failed with %s", t.name, s)
		t.noteLateLoad(s)
	}
}

func (t *trial) noteLateLoad(s *step) {
	if s.loadWasLate() {
		t.Note("%s: the load generator was a limit at %d players: it sent %v late at p99, "+
			"so the server may do better on cores of its own",
			t.name, s.players, s.Of(lateness).Percentile(99))
	}
}

func (t *trial) reportStep(s *step) {
	players := float64(s.players)
	t.metric("players", players, "")
	t.metric("players in a match", 100*s.playing(), "%")
	t.metric("players per core", s.playersPerCore(), "")
	for _, name := range []string{population.ServerCPU, databaseCPU, population.LoadCPU} {
		t.metric(name, s.rates[name], "cores")
	}
	t.metric("RSS without players", t.emptyRSS/(1<<20), "MiB")
	t.metric("RSS per added player", (s.rss-t.emptyRSS)/players, "B")
	for _, c := range perPlayer {
		if rate, found := s.rates[c.counter]; found {
			t.metric(c.name+" per player", rate/players, c.unit)
		}
	}
	t.metric("requests", s.Rate(actions...), "1/s")
	t.metric("finish scripts", s.Rate("finish"), "1/s")
	t.metric("deliveries", s.Rate(matchData...), "1/s")
	t.metric("CPU time per delivery", s.cpuPerDelivery(), "µs")
	if t.nodes > 1 {
		t.reportCluster(s)
	}
	t.metric(string(tooLate), float64(s.Of(tooLate).Ended), "")
	t.reportFailures("", s.Tally)
	for _, k := range slices.Concat(judged, []kind{waiting, lateness}) {
		for _, p := range []int{50, 99} {
			if took := s.Of(k).Percentile(p); took > 0 {
				t.metric(fmt.Sprintf("%s, p%d", k, p), report.Millis(took), "ms")
			}
		}
	}
	var slowest time.Duration
	var few []string
	for _, k := range t.expected() {
		slowest = max(slowest, s.Of(k).Percentile(99))
		if n := s.Of(k).Due; n < 100 {
			few = append(few, fmt.Sprintf("%s %d", k, n))
		}
	}
	if few != nil {
		t.Note("%s: with under 100 samples, a p99 is the slowest of them; raise --seconds (%s)",
			t.name, strings.Join(few, ", "))
	}
	if t.nodes == 0 {
		return
	}
	id := "T29 " + t.name
	t.AtMost(id+": latency", report.Millis(slowest), report.Millis(latencyMax),
		"ms at p99 for the slowest kind of action or match data")
	t.AtMost(id+": errors", float64(s.Errors.Total()+s.Merged(matchData...).Missing()), 0,
		"errors and lost deliveries")
	t.AtLeast(id+": playing", 100*s.playing(), 100*playingMin, "% of the players in a match")
}

// reportCluster shows how well a cluster keeps matches on one node, and spreads its players.
func (t *trial) reportCluster(s *step) {
	const name = "messages between nodes per input"
	t.metric(name, s.rates[population.PeerMessages]/s.inputs(), "")
	added := max(0, s.rates[population.PeerMessages]-t.emptyRates[population.PeerMessages])
	t.metric(name+", without idle traffic", added/s.inputs(), "")
	// A player in a match has one connection, once the idle HTTP connections are left out.
	var players []float64
	var all float64
	for _, metrics := range s.metrics {
		n := metrics["throng_connections"] - metrics["throng_connections_http_idle"]
		players = append(players, n)
		all += n
	}
	for i, n := range players {
		t.metric(fmt.Sprintf("players on node %d", i+1), 100*n/all, "%")
	}
	even := all / float64(t.nodes)
	t.metric("players on the fullest node", slices.Max(players)/even, "× an even share")
}

func (t *trial) reportFailures(prefix string, seen *population.Tally) {
	t.metric(prefix+"deliveries lost", float64(seen.Merged(matchData...).Missing()), "")
	t.metric(prefix+"refusals", float64(seen.Refusals), "")
	t.metric(prefix+"errors", float64(seen.Errors.Total()), "")
}

// saveProfiles profiles all of Throng's nodes at the reported population. The profiles are taken
// one after the other and outside any measurement, because each costs CPU time.
func (t *trial) saveProfiles(ctx context.Context) error {
	if t.ReportDir == "" || t.nodes == 0 {
		return nil
	}
	t.Logf("%s: profiling %d players", t.name, t.result.players)
	t.settle(ctx, t.result.players)
	save := func(name string, take func(*process.Throng, context.Context, int) ([]byte, error)) {
		err := load.Each(ctx, t.nodes, t.nodes, func(i int) error {
			profile, err := take(t.Servers[i], ctx, min(t.Seconds, profileSecondsMax))
			if err != nil {
				return err
			}
			file := fmt.Sprintf("%s-node-%d-of-%d.pprof", name, i+1, t.nodes)
			return os.WriteFile(filepath.Join(t.ReportDir, file), profile, 0o644)
		})
		if err != nil {
			t.Note("%s: no %s profile: %v", t.name, name, err)
		}
	}
	save("cpu", (*process.Throng).ProfileCPU)
	save("mutex", (*process.Throng).ProfileMutex)
	return ctx.Err()
}

func (o *Options) writeReport(r *report.Report) error {
	if o.ReportDir == "" {
		return nil
	}
	var text bytes.Buffer
	err := r.WriteJSON(&text)
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(o.ReportDir, "report.json"), text.Bytes(), 0o644)
}
