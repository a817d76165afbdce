package sdk_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid/wallet"
	"github.com/thronggrid/throng/netio/client"
)

var (
	playerCount = flag.Int("sdk.players", 8, "the players of each SDK in TestNodesAreKilled, in groups of four")
	playFor     = flag.Duration("sdk.for", 8*time.Second, "the least time for which they play")
)

const groupSize = 4

// outcomes holds the ids of a player's writes of one kind.
type outcomes struct{ acknowledged, unknown, failed []string }

func (o *outcomes) add(id string, c *call) {
	switch a := c.wait(); {
	case a.Error == nil:
		o.acknowledged = append(o.acknowledged, id)
	case a.Error.Code == hangs:
		c.t.Errorf("%s %s hangs", c.what.Do, id)
	case a.Error.Unknown:
		o.unknown = append(o.unknown, id)
	default:
		o.failed = append(o.failed, fmt.Sprintf("%s (%+v)", id, *a.Error))
	}
}

// check compares the writes that took effect, in their order, with the outcomes that the game was told.
func (o *outcomes) check(t *testing.T, what string, applied []string) {
	t.Helper()
	certain := slices.DeleteFunc(slices.Clone(applied), func(id string) bool { return slices.Contains(o.unknown, id) })
	distinct := slices.Compact(slices.Sorted(slices.Values(applied)))
	if !slices.Equal(certain, o.acknowledged) || len(distinct) != len(applied) || len(certain) == 0 {
		t.Errorf("the %s %v were applied; the player was told %+v", what, applied, *o)
	}
}

type gamer struct {
	*player
	messages, scores, payments outcomes
}

// play chats, scores and pays until stop is closed. The three run at once, so a cut hits any mix of them.
func (g *gamer) play(stop <-chan struct{}) {
	for n := 0; ; n++ {
		select {
		case <-stop:
			return
		case <-time.After(rand.N(2 * time.Second)):
		}
		id := fmt.Sprintf("%s/%d", g.user, n)
		message, score := g.start("say", id), g.start("submit", "sum", "1")
		payment := g.start("call", "pay", `"`+id+`"`, "")
		g.messages.add(id, message)
		g.scores.add(id, score)
		g.payments.add(id, payment)
	}
}

// TestNodesAreKilled has players of all SDKs chat, score and pay on three nodes, while their connections are cut and
// the nodes are killed in turn. Half of the matches are authoritative.
func TestNodesAreKilled(t *testing.T) {
	cluster := program.StartCluster(t, program.Options{Database: postgres.Start(t).Empty(t), Modules: modules,
		Limits: true})
	backend, err := cluster.Dial(t.Context(), 0, client.Options{Patience: program.Patience})
	program.Must(t, err)
	defer backend.Close()
	var relays []*relay
	for _, addr := range cluster.Addrs() {
		relays = append(relays, newRelay(t, addr))
	}
	t.Run("all", func(t *testing.T) {
		for _, s := range sdks {
			t.Run(s.name, func(t *testing.T) { playOnCluster(t, s.start(t), cluster, relays, backend) })
		}
	})
}

func playOnCluster(t *testing.T, d *driver, cluster *process.Cluster, relays []*relay, backend *client.Client) {
	var gamers []*gamer
	var groups [][]*player
	for i := range *playerCount / groupSize {
		var group []*player
		for j := range groupSize {
			group = append(group, d.connect(t, relays[0].addr, relays[1].addr, relays[2].addr))
			giveCoins(backend, group[j], 1e6)
			gamers = append(gamers, &gamer{player: group[j]})
		}
		match := ""
		if i%2 == 1 {
			match = strings.Trim(group[0].do("call", "echo", "{}", ""), `"`)
		}
		together(match, group...)
		groups = append(groups, group)
	}
	stop := make(chan struct{})
	var playing sync.WaitGroup
	for _, g := range gamers {
		playing.Go(func() { g.play(stop) })
	}
	kills := strike(t, cluster, relays, stop)
	playing.Wait()

	for _, group := range groups {
		checkGroup(group)
	}
	var total outcomes
	reconnects := 0
	for i, g := range gamers {
		g.check(backend, groups[i/groupSize][0].events("message "))
		for _, o := range []outcomes{g.messages, g.scores, g.payments} {
			total = outcomes{append(total.acknowledged, o.acknowledged...), append(total.unknown, o.unknown...),
				append(total.failed, o.failed...)}
		}
		reconnects += len(g.events("state connected"))
		defer g.start("close").wait()
	}
	t.Logf("%d players, %d nodes killed, %d reconnects: %d writes acknowledged, %d unknown, %d failed %.300s",
		len(gamers), kills, reconnects, len(total.acknowledged), len(total.unknown), len(total.failed),
		strings.Join(total.failed, ", "))
}

// strike breaks connections and kills nodes in turn. When the time is up and all nodes are back, it closes stop.
func strike(t *testing.T, cluster *process.Cluster, relays []*relay, stop chan struct{}) (kills int) {
	defer close(stop)
	go func() {
		for {
			select {
			case <-stop:
				return
			case <-time.After(500 * time.Millisecond):
			}
			relays[rand.N(len(relays))].eachPair(func(p *pair) {
				if rand.N(8) == 0 { // lose some replies first
					p.muted.Store(true)
					time.AfterFunc(rand.N(time.Second), func() { p.client.Close() })
				}
			})
		}
	}()
	for end, first := time.Now().Add(*playFor), rand.N(3); time.Now().Before(end); kills++ {
		time.Sleep(3 * time.Second)
		node := cluster.Nodes[(first+kills)%3]
		node.Kill()
		time.Sleep(3 * time.Second)
		program.Must(t, node.Start(t.Context()), cluster.Ready(t.Context()))
	}
	return kills
}

// checkGroup checks that the players are still together, and have received the same messages in the same order.
func checkGroup(group []*player) {
	last := group[0].do("say", "end") + " end"
	for _, p := range group {
		p.await(func() bool { return slices.Contains(p.events("message "), last) },
			func() string { return "no " + last })
	}
	for i, p := range group {
		p.sees("message ", group[0].events("message ")...)
		for _, kind := range []string{"room", "match", "party"} {
			p.sees(kind + " close")
			p.hasMembers(kind, group...)
		}
		for _, kind := range []string{"match", "party"} {
			p.await(func() bool { // data is delivered at most once
				group[(i+1)%groupSize].start("send", kind, "1", "hi").wait()
				return slices.Contains(p.events(kind+" data "), "1 hi")
			}, func() string { return "no data in the " + kind })
		}
		p.sees("sessionLost")
	}
}

func (g *gamer) check(backend *client.Client, room []string) {
	var messages, payments []string
	for i, event := range room {
		seq, id, _ := strings.Cut(event, " ")
		if number(seq) != int64(i+1) {
			g.t.Errorf("message %d has the number %s", i+1, seq)
		} else if strings.HasPrefix(id, g.user) {
			messages = append(messages, id)
		}
	}
	g.messages.check(g.t, "messages", messages)
	for r := (wallet.LedgerRequest{User: id(g.user)}); ; {
		page, err := backend.Ledger(g.t.Context(), r)
		program.Must(g.t, err)
		for _, entry := range page.Entries {
			var metadata struct{ ID string }
			if json.Unmarshal([]byte(entry.Metadata), &metadata) == nil && metadata.ID != "" {
				payments = slices.Insert(payments, 0, strings.Trim(metadata.ID, `"`))
			}
		}
		if r.Cursor = page.Next; len(r.Cursor) == 0 {
			break
		}
	}
	g.payments.check(g.t, "payments", payments)
	extra := int(scoreOf(backend, g.player)) - len(g.scores.acknowledged)
	if extra < 0 || extra > len(g.scores.unknown) || len(g.scores.acknowledged) == 0 {
		g.t.Errorf("the score is off by %d; the player was told %+v", extra, g.scores)
	}
}
