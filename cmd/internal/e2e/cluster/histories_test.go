package cluster_test

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
)

var (
	historyFirst  = flag.Uint64("history.first", 1, "the first seed of TestDatabaseHistories")
	historySeeds  = flag.Uint64("history.seeds", 1, "the number of seeds of TestDatabaseHistories")
	historyRounds = flag.Int("history.rounds", 1, "how often TestDatabaseHistories takes each kind of step")
)

// histories is a cluster whose URL lists two hosts, and all the copies of its database.
type histories struct {
	*testCluster
	*spenders
	random  *rand.Rand
	config  string
	primary *postgres.Server
	second  *postgres.Server   // the URL's other host
	backups []*postgres.Server // stopped copies, from before the present
	left    []*postgres.Server // stopped servers that a restore has replaced
}

type historyStep struct {
	name  string
	take  func(*histories)
	clean bool // it must lose nothing, and raise no alarm
}

var historySteps = []historyStep{
	{"switchover", (*histories).switchOver, true},
	{"switchover, and the old primary returns", (*histories).returnPrimary, true},
	{"restart of the primary", (*histories).restartPrimary, true},
	{"restart of a node", (*histories).restartAnyNode, true},
	{"failover to a lagging standby", (*histories).failOver, false},
	{"the name moves, connections stay", (*histories).moveName, false},
	{"restore to an earlier copy", (*histories).restoreEarlier, false},
	{"restore to a later copy", (*histories).restoreLater, false},
}

// TestDatabaseHistories changes the database in a random order, while players spend on all nodes.
func TestDatabaseHistories(t *testing.T) {
	t.Parallel()
	for seed := *historyFirst; seed < *historyFirst+*historySeeds; seed++ {
		t.Run(fmt.Sprint("seed", seed), func(t *testing.T) {
			t.Parallel()
			h := startHistories(t, seed)
			steps := slices.Repeat(historySteps, *historyRounds)
			for _, i := range h.random.Perm(len(steps)) {
				h.take(steps[i])
			}
			h.checkServersTookTurns()
		})
	}
}

func startHistories(t *testing.T, seed uint64) *histories {
	h := &histories{random: rand.New(rand.NewPCG(seed, 0)), config: filepath.Join(t.TempDir(), "throng.yaml")}
	h.useServer(t, postgres.StartOwn(t))
	h.testCluster = startCluster(t, "--config", h.config, "--script-dir", spendingModule(t))
	h.awaitOK()
	h.spenders = startSpenders(t, h.Addrs(), h.primary)
	program.Must(t, os.RemoveAll(h.second.Dir), h.second.Process.CopyFrom(t.Context(), h.primary.Process))
	return h
}

// useServer makes a server the primary of the nodes' next start.
func (h *histories) useServer(t *testing.T, primary *postgres.Server) {
	h.primary = primary
	h.second = primary.Copy(t)
	h.useList(t)
}

// useList makes the nodes' next start use both hosts, in a random order.
func (h *histories) useList(t *testing.T) {
	url := postgres.ListURL(h.primary, h.second)
	if h.random.IntN(2) == 0 {
		url = postgres.ListURL(h.second, h.primary)
	}
	h.useURL(t, url)
}

func (h *histories) useURL(t *testing.T, url string) {
	program.Must(t, os.WriteFile(h.config, fmt.Appendf(nil, "database_url: %q\n", url), 0o600))
}

func (h *histories) take(step historyStep) {
	if len(h.backups) == 0 || h.random.IntN(3) == 0 {
		h.backups = append(h.backups, h.primary.Copy(h.T))
	}
	h.awaitSpending()
	lostBefore := h.lostSpends(h.primary)
	began := time.Now()
	step.take(h)
	h.awaitSpending()
	h.awaitOK()

	periods := h.lostPeriods()
	lost := h.lostSpends(h.primary)
	h.Logf("%-40s %3d spends lost, in the periods %v", step.name+":", len(lost), periods)
	for _, s := range lost {
		if !slices.ContainsFunc(periods, s.overlaps) {
			h.Fatalf("the spend of %v is lost, but the status reports only %v", s, periods)
		}
	}
	// The previous step's period may end a little later than that step.
	isNew := func(p period) bool { return p.until.After(began.Add(time.Second)) }
	if step.clean && (len(lost) != len(lostBefore) || slices.ContainsFunc(periods, isNew)) {
		h.Fatal("the step should lose nothing, and raise no alarm")
	}
}

func (h *histories) lostPeriods() (periods []period) {
	status, err := h.Nodes[0].Status(h.Context())
	program.Must(h.T, err)
	for _, p := range status.Problems {
		if p.Check != "database_rollback" {
			continue
		}
		words := strings.Fields(p.Text)
		from, fromErr := time.Parse(time.RFC3339, words[len(words)-3])
		until, untilErr := time.Parse(time.RFC3339, words[len(words)-1])
		program.Must(h.T, fromErr, untilErr)
		periods = append(periods, period{from, until})
	}
	return periods
}

// replaceSecond overwrites the second host's data with a copy of the primary.
func (h *histories) replaceSecond() {
	h.second.Process.Stop()
	h.inspect(h.second)
	program.Must(h.T, h.second.Process.CopyFrom(h.Context(), h.primary.Process))
}

// inspect records the spends of a stopped server, at an address that the nodes do not know.
func (h *histories) inspect(server *postgres.Server) {
	aside := server.MoveAside(h.T)
	program.Must(h.T, aside.Process.Start(h.Context()))
	h.readSpends(aside)
	aside.Process.Stop()
	program.Must(h.T, os.RemoveAll(aside.Dir))
}

func (h *histories) switchOver() {
	h.replaceSecond()
	h.second.Follow(h.T, h.primary)
	h.primary.Process.Stop()
	h.second.Promote(h.T)
	h.primary, h.second = h.second, h.primary
}

func (h *histories) returnPrimary() {
	h.switchOver()
	h.awaitSpending()
	program.Must(h.T, h.second.Process.Start(h.Context()))
	h.restartAnyNode()
	h.awaitNames(h.primary, h.second)
}

func (h *histories) restartPrimary() {
	h.primary.Process.Stop()
	time.Sleep(time.Duration(h.random.IntN(6)) * time.Second)
	program.Must(h.T, h.primary.Process.Start(h.Context()))
}

func (h *histories) failOver() {
	h.replaceSecond()
	h.awaitSpending()
	h.primary.Process.Stop()
	program.Must(h.T, h.second.Process.Start(h.Context()))
	h.primary, h.second = h.second, h.primary
}

// moveName gives the nodes a single host for a while, and moves it to a promoted standby. The old primary keeps running
// until the status names both servers.
func (h *histories) moveName() {
	name := postgres.NewRelay(h.T, h.primary.URL())
	h.useURL(h.T, name.URL())
	h.restartAllNodes()
	h.awaitSpending()
	h.awaitOK()

	h.replaceSecond()
	h.second.Follow(h.T, h.primary)
	h.second.Promote(h.T)
	name.LeadTo(h.second.URL())
	moved := time.Now()
	if text := h.awaitStatus("database_server"); !strings.Contains(text, "refuses writes") {
		h.Fatalf("after the name has moved, the status says %q", text)
	}
	h.Logf("the status named both servers after %v", time.Since(moved).Round(time.Second))

	h.primary.Process.Stop()
	h.primary, h.second = h.second, h.primary
	h.awaitSpending()
	h.useList(h.T)
	h.restartAllNodes()
	h.restartPrimary() // or the status would keep naming it by the relay's address
}

func (h *histories) restoreEarlier() { h.restore(&h.backups) }

func (h *histories) restoreLater() {
	if len(h.left) == 0 {
		h.restoreEarlier()
		h.awaitSpending()
	}
	h.restore(&h.left)
}

// restore starts one of the copies as a further server, and gives the nodes its address one by one. The old server
// keeps accepting writes meanwhile.
func (h *histories) restore(copies *[]*postgres.Server) {
	i := h.random.IntN(len(*copies))
	restored := (*copies)[i]
	*copies = slices.Delete(*copies, i, i+1)
	old, oldSecond := h.primary, h.second
	program.Must(h.T, restored.Process.Start(h.Context()))
	h.useServer(h.T, restored)
	for turn, node := range h.random.Perm(len(h.Nodes)) {
		h.restartNode(h.Nodes[node])
		if turn == 0 {
			h.awaitNames(old, restored)
		}
	}
	h.readSpends(old)
	old.Process.Stop()
	oldSecond.Process.Stop()
	h.inspect(oldSecond)
	h.left = append(h.left, old)
}

func (h *histories) restartAnyNode() { h.restartNode(h.Nodes[h.random.IntN(len(h.Nodes))]) }

func (h *histories) restartAllNodes() {
	for _, n := range h.Nodes {
		h.restartNode(n)
	}
}

func (h *histories) restartNode(n *process.Node) {
	ctx, cancel := context.WithTimeout(h.Context(), program.Patience)
	defer cancel()
	if h.random.IntN(2) == 0 {
		n.Kill()
	} else {
		program.Must(h.T, n.Stop(ctx))
	}
	program.Must(h.T, n.Start(ctx))
}

func (h *histories) awaitNames(a, b *postgres.Server) {
	program.Eventually(h.T, "the status names both servers", func() bool {
		text := h.awaitStatus("database_server")
		return strings.Contains(text, a.Dir) && strings.Contains(text, b.Dir)
	})
}

func (h *histories) checkServersTookTurns() {
	h.stopSpending()
	h.readSpends(h.primary)
	h.second.Process.Stop()
	h.inspect(h.second)
	turns := h.turns()
	for i := 1; i < len(turns); i++ {
		if turns[i].firstEnd.Before(turns[i-1].lastStart) {
			h.Errorf("two servers have acknowledged spends side by side: %+v and %+v", turns[i-1], turns[i])
		}
	}
	if len(turns) < len(historySteps) {
		h.Errorf("only %d servers have acknowledged spends", len(turns))
	}
	h.Logf("%d spends were acknowledged, by %d servers in turn", len(h.acknowledged), len(turns))
}
