package sim

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard/assembly"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/meta"
)

// TestBanReachesAPartitionedGateway bans a player whose account a gateway has cached. From the moment at which the ban
// is acknowledged, the gateway must not serve the player.
func TestBanReachesAPartitionedGateway(t *testing.T) {
	parallel(t)
	const id, call = "cheater", `POST /v2/rpc/empty ""`
	type scene struct {
		*world
		leader, gateway *node
		ban             func() error
	}
	cutOff := func(s scene) { s.isolate(s.gateway, bothWays, 3*time.Second) }
	handOver := func(s scene) {
		at, _ := s.leader.running()
		go func() { _ = at.Shards.Groups()[0].Raft().LeadershipTransfer().Error() }()
		time.Sleep(100 * time.Millisecond)
	}
	for name, fault := range map[string]func(scene){
		"healthy":         func(scene) {},
		"cut off":         cutOff,
		"hears nothing":   func(s scene) { s.net.setCut(s.leader.addr, s.gateway.addr, true) },
		"hears late":      func(s scene) { s.net.setLate("", s.gateway.addr, 800*time.Millisecond) },
		"new leader":      func(s scene) { cutOff(s); handOver(s) },
		"leader crashes":  func(s scene) { cutOff(s); _, life := s.leader.running(); s.leader.crash(life) },
		"second ban":      func(s scene) { cutOff(s); go s.ban(); time.Sleep(50 * time.Millisecond) },
		"shorter ban":     func(s scene) { cutOff(s); go s.ban(); time.Sleep(50 * time.Millisecond) },
		"ban is repeated": func(s scene) { cutOff(s); time.AfterFunc(50*time.Millisecond, func() { handOver(s) }) },
	} {
		t.Run(name, func(t *testing.T) {
			withCluster(t, size{5, 1}, func(w *world) {
				var others []*node // they have no replica
				for _, n := range w.nodes {
					if at, _ := n.running(); len(at.Shards.Groups()) == 0 {
						others = append(others, n)
					}
				}
				at, _ := others[0].running()
				staff, _ := callsOf(at, nil)
				s := scene{w, w.leader(w.chance()), others[1],
					func() error { return (&account.Client{Calls: staff}).Ban(context.Background(), userOf(id), true) }}
				e := w.startEdge(s.gateway, nil)
				defer e.stop()
				token := e.logIn(id)
				fault(s)
				began := time.Now()
				e.must(token, call)
				w.failIf(time.Since(began) > 0, "the gateway has not cached the account")
				var err error
				if name == "shorter ban" {
					short := account.Sanction{User: userOf(id), BanUntil: time.Now().Add(time.Hour).UnixMicro()}
					refusal := short.Impose(context.Background(), &grid.Services{Calls: staff, Clock: clock.Real()})
					w.failIf(refusal != account.ErrLonger, "the shorter ban: %v", refusal)
				} else {
					err = s.ban()
				}
				t.Logf("the ban took %v", time.Since(began))
				w.failIf(err != nil || name == "healthy" && time.Since(began) > 10*time.Millisecond, "ban: %v", err)
				for range 2 {
					status, _ := e.rest(token, call)
					w.failIf(status == 200, "a gateway serves a player whose ban was acknowledged")
					w.net.heal()
					time.Sleep(time.Second)
				}
			})
		})
	}
}

// TestBanAfterAMigration moves a player's slot while the gateway hears only from the source's leader, and so keeps its
// old slot table and its lease.
func TestBanAfterAMigration(t *testing.T) {
	parallel(t)
	withCluster(t, size{5, 2}, func(w *world) {
		metaLeader := w.serving(host.MetaGroup)
		from := 0
		if w.serving(from) == metaLeader {
			from = 1
		}
		source, target := w.serving(from), w.serving(1-from)
		gateway := w.nodes[slices.IndexFunc(w.nodes, func(n *node) bool {
			return n != source && n != target && n != metaLeader
		})]
		at, _ := source.running()
		slotOf := func(id string) grid.Slot { return grid.SlotOf(new(userOf(id))[:]) }
		id := "cheater"
		for at.Shards.ShardOf(slotOf(id)) != from {
			id += "s"
		}
		e := w.startEdge(gateway, nil)
		defer e.stop()
		token := e.logIn(id)
		w.net.setCut(target.addr, gateway.addr, true)
		w.net.setCut(metaLeader.addr, gateway.addr, true)
		w.reshard(at, at.Topology.Topology(), meta.ReshardRequest{Slots: []grid.Slot{slotOf(id)}, To: 1 - from})
		time.Sleep(3 * time.Second)
		staff, _ := callsOf(at, nil)
		err := (&account.Client{Calls: staff}).Ban(context.Background(), userOf(id), true)
		w.failIf(err != nil || at.Shards.ShardOf(slotOf(id)) == from, "the slot has not moved, or: %v", err)
		time.AfterFunc(time.Second, w.net.heal)
		status, _ := e.rest(token, `POST /v2/rpc/empty ""`)
		w.failIf(status == 200, "a gateway serves a player whose ban was acknowledged")
	})
}

// revokeTokens keeps logging players out while faults are injected. After each logout, no node may have an account in
// its cache that accepts the old tokens.
func (w *world) revokeTokens() {
	ctx, r, clients := context.Background(), w.newRegistrar(23), map[*assembly.Node]*account.Client{}
	for w.faulty() && w.failed() == nil {
		time.Sleep(between(r.rand, 0, time.Second))
		id := account.Identity{Provider: "custom", ID: fmt.Sprint("leaver", r.rand.IntN(8))}
		x, _, err := r.accounts.Login(ctx, account.Registration{Identity: id}, true)
		if err != nil {
			continue
		}
		check := func(f func(error)) {
			for _, n := range w.nodes {
				if at, _ := n.running(); at != nil {
					if clients[at] == nil {
						calls, _ := callsOf(at, nil)
						clients[at] = &account.Client{Calls: calls}
					}
					c := clients[at]
					w.background.Go(func() {
						ctx, cancel := context.WithTimeout(ctx, time.Second)
						defer cancel()
						_, err := c.Authorize(ctx, x.User, grid.Grant{Version: x.Version})
						f(err)
					})
				}
			}
		}
		check(func(error) {})
		time.Sleep(between(r.rand, 0, time.Second) >> r.rand.IntN(10)) // sometimes the reads are still in flight
		if r.accounts.Logout(ctx, x.User, grid.ID{}, false, 0) == nil {
			w.count("logouts", 1)
			check(func(err error) { w.failIf(err == nil, "a node accepts a token whose logout was acknowledged") })
		}
	}
}
