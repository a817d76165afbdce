package restore_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/netio/client"
)

// This file plays testdata/duel/game.lua, and keeps a model of what its first version would have done.

const (
	duelists  = 40
	absentees = 4 // the first duelists, who are offline while the bad versions run
	price     = 30
)

type counts map[string]int64

// holdings is the reply of the game's function "state".
type holdings struct {
	Wallet, Items counts
	Score         int64
}

type duelist struct {
	*client.Client
	name     string
	actual   counts   // the wallet as it is
	right    holdings // as they should be
	forgiven counts   // charges that the right wallet could not have paid
	paidFor  counts   // coins of the right wallet that each item has cost since the backup
	// damagedBy has the functions of the bad versions that have done something wrong to the player.
	damagedBy  map[string]bool
	ranBadCode bool
}

type duel struct {
	match         *client.Match
	winner, loser *duelist
}

type duelGame struct {
	incident
	duelists []*duelist
	version  int
	running  []duel
	serial   int // of orders and duels
}

func startDuelGame(t *testing.T) *duelGame {
	modules := t.TempDir()
	writeDuelVersion(t, modules, 1)
	cluster := program.StartCluster(t, program.Options{Database: postgres.Start(t).Empty(t), Modules: modules,
		Flags: []string{"--script-timeout", "1m"}})
	g := &duelGame{T: t, cluster: cluster, random: rand.New(rand.NewPCG(1, 0)), version: 1}
	for i := range duelists {
		p := &duelist{name: fmt.Sprint("duelist-", i), actual: counts{}, forgiven: counts{}, paidFor: counts{},
			right:     holdings{Wallet: counts{"coins": 0, "gems": 0}, Items: counts{"potion": 0, "arrow": 0}},
			damagedBy: map[string]bool{}}
		g.connect(p, i%3)
		g.duelists = append(g.duelists, p)
		g.order(p)
	}
	return g
}

func writeDuelVersion(t *testing.T, dir string, version int) {
	source, err := os.ReadFile("testdata/duel/game.lua")
	program.Must(t, err)
	changed := strings.Replace(string(source), "version = 1", fmt.Sprint("version = ", version), 1)
	program.Must(t, os.WriteFile(filepath.Join(dir, "duel.lua"), []byte(changed), 0o600))
}

func (g *duelGame) connect(p *duelist, node int) {
	c, err := g.cluster.Dial(g.Context(), node,
		client.Options{Credential: client.Custom(p.name), Patience: program.Patience})
	program.Must(g, err)
	g.Cleanup(func() { go c.Close() })
	p.Client = c
}

func (g *duelGame) deploy(version int) {
	dir := g.TempDir()
	writeDuelVersion(g.T, dir, version)
	g.throng(0, "script", "deploy", dir)
	g.version = version
}

func (g *duelGame) rpc(p *duelist, function, payload string) string {
	g.Helper()
	reply, err := p.CallFunctionOnce(g.Context(), function, payload)
	program.Must(g, err)
	return reply
}

func (g *duelGame) holdingsOf(p *duelist) (h holdings) {
	program.Must(g, json.Unmarshal([]byte(g.rpc(p, "state", "")), &h))
	return h
}

// change records a change of a wallet by a version's function. It returns the right change of coins, less the forgiven.
func (p *duelist) change(function string, version int, actual, right counts) (coins int64) {
	before := p.right.Wallet["coins"]
	for _, currency := range []string{"coins", "gems"} {
		p.actual[currency] += actual[currency]
		balance := p.right.Wallet[currency] + right[currency]
		p.right.Wallet[currency] = max(balance, 0)
		p.forgiven[currency] += max(-balance, 0)
		if actual[currency] != right[currency] {
			p.damagedBy[function] = true
		}
	}
	p.ranBadCode = p.ranBadCode || version > 1
	return p.right.Wallet["coins"] - before
}

// play makes random moves, and leaves some duels running.
func (g *duelGame) play(players []*duelist, moves int) {
	for range moves {
		pair := g.random.Perm(len(players))
		p, other := players[pair[0]], players[pair[1]]
		switch g.random.IntN(8) {
		case 0:
			g.rpc(p, "bonus", "")
			p.change("bonus", g.version, counts{"coins": 40}, counts{"coins": 40})
		case 1:
			g.order(p)
		case 2:
			g.buySkin(p)
		case 3, 4, 5:
			g.shop(p, []string{"potion", "arrow"}[g.random.IntN(2)])
		default:
			g.running = append(g.running, g.startDuel(p, other))
		}
		if len(g.running) > 3 {
			g.finish(g.running[0], 1+g.random.Int64N(1000))
			g.running = g.running[1:]
		}
	}
}

func (g *duelGame) finishAll() {
	for _, d := range g.running {
		g.finish(d, 1+g.random.Int64N(1000))
	}
	g.running = nil
}

// order buys two products at once, and sends the receipt twice.
func (g *duelGame) order(p *duelist) {
	g.serial++
	for range 2 {
		g.rpc(p, "order", fmt.Sprint("order-", g.serial))
	}
	granted := counts{"gems": 500, "coins": 200}
	if g.version == 3 {
		granted["gems"] = 50
	}
	p.change("order", g.version, granted, counts{"gems": 500, "coins": 200})
}

func (g *duelGame) buySkin(p *duelist) {
	if p.actual["gems"] >= 80 {
		g.rpc(p, "skin", "")
		p.change("skin", g.version, counts{"gems": -80}, counts{"gems": -80})
	}
}

func (g *duelGame) shop(p *duelist, item string) {
	charged := int64(price)
	if g.version == 2 {
		charged *= 3
	}
	if p.actual["coins"] < charged {
		return
	}
	g.rpc(p, "shop", item)
	p.paidFor[item] -= p.change("shop", g.version, counts{"coins": -charged}, counts{"coins": -price})
	p.right.Items[item]++
	if g.version == 3 && p.right.Items[item] > 1 {
		p.damagedBy["shop"] = true
	}
}

func (g *duelGame) startDuel(winner, loser *duelist) duel {
	g.serial++
	d := duel{winner: winner, loser: loser}
	for _, p := range []*duelist{winner, loser} {
		var err error
		d.match, err = p.Play(g.Context(), "duel", client.PlayOptions{Code: fmt.Sprint("duel", g.serial)})
		program.Must(g, err)
	}
	return d
}

func (g *duelGame) finish(d duel, score int64) {
	result := fmt.Sprintf(`{"match": %q, "winner": "%v", "loser": "%v", "score": %d}`,
		match.Name(d.match.ID()), d.winner.User(), d.loser.User(), score)
	version, err := strconv.Atoi(g.rpc(d.winner, "decide", result))
	program.Must(g, err)
	prize := []counts{1: {"coins": 100}, 2: {"coins": 1000}, 3: {"gems": 100}}[version]
	d.winner.change("match:duel", version, prize, counts{"coins": 100})
	d.loser.change("match:duel", version, nil, nil)
	d.winner.right.Score = max(d.winner.right.Score, score)
}

// sendBadGift has the game send its gift, and waits until the players who are online have it.
func (g *duelGame) sendBadGift(online []*duelist) {
	g.rpc(online[0], "event", "")
	for _, p := range online {
		p.change("event", g.version, counts{"coins": 5000}, nil)
		program.Eventually(g, "the gift", func() bool { return g.holdingsOf(p).Wallet["coins"] == p.actual["coins"] })
	}
}
