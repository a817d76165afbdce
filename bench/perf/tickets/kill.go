package tickets

import (
	"context"
	"errors"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/netio/client"
)

const (
	// Players are generated in compatible groups of twelve, which divide evenly into matches of 2,
	// 3 or 4.
	dozen        = 12
	matchTimeout = time.Minute
)

// criteriaOf returns a player's matchmaking criteria. Players are generated in groups of twelve. If
// a player can be matched with one member of a group, that holds for all twelve.
func criteriaOf(player int) criteria {
	n := player / dozen
	return criteria{mode: n % modes, region: n / modes % regions, size: 2 + n%modes%3,
		skill: n/(modes*regions)%5*3*window + rand.IntN(window), ping: pingMin}
}

func (b *bench) withKills(ctx context.Context) error {
	if err := b.connect(ctx, b.options.Players/dozen*dozen); err != nil {
		return err
	}
	b.Logf("queueing players over %g s while killing the pool's leader",
		b.options.Seconds)
	patience, cancel := context.WithTimeout(ctx, load.Seconds(b.options.Seconds)+matchTimeout)
	defer cancel()
	var forgotten atomic.Int64
	for i, c := range b.players {
		b.playing.Go(func() {
			process.Pause(ctx, load.Seconds(b.options.Seconds*rand.Float64()))
			if err := b.queueOnce(patience, c, i); err != nil && forgotten.Add(1) == 1 {
				b.Logf("player %d has no match: %v", i, err)
			}
		})
	}
	kills := 0
	end := time.Now().Add(load.Seconds(b.options.Seconds))
	for ; kills == 0 || time.Now().Before(end); kills++ {
		process.Pause(ctx, load.Seconds(b.options.Seconds/6))
		if err := b.kill(ctx); err != nil {
			return err
		}
	}
	b.playing.Wait()
	b.Metric("nodes killed", float64(kills), "")
	b.ledger.note(b.Report)
	b.Check("nobody is forgotten", forgotten.Load() == 0,
		"%d of %d players have no match", forgotten.Load(), len(b.players))
	return b.checkOnce(ctx)
}

// queueOnce adds one to three tickets for a player and waits for a match.
func (b *bench) queueOnce(ctx context.Context, c *client.Client, i int) error {
	for n := range 1 + i%matchmaker.TicketsPerPlayerMax {
		_, err := c.AddTicket(ctx, b.ledger.issue(c.User(), criteriaOf(i)))
		if n > 0 && fault.CodeOf(err) == fault.FailedPrecondition {
			break // an earlier ticket of the player was already matched
		} else if err != nil {
			return err
		}
	}
	m, err := c.Matched(ctx)
	if err == nil {
		b.ledger.record(c.User(), &m)
	}
	return err
}

// kill kills the node that leads the ticket pool, and restarts it once another has taken over.
func (b *bench) kill(ctx context.Context) error {
	var n *process.Node
	shard := b.Config.Table(b.options.Nodes).Shard(matchmaker.Home())
	if !process.Poll(ctx, process.ReadyWait, 50*time.Millisecond, func() bool {
		leaders, _ := b.Cluster.Leaders(ctx) // on an error, the next poll tries again
		n = leaders[shard]
		return n != nil
	}) {
		return errors.New("no node leads the ticket pool")
	}
	b.Logf("killing node %d", n.Number())
	n.Kill()
	if _, err := b.waiting(ctx); err != nil { // blocks until a new leader answers
		return err
	}
	return n.Rejoin(ctx)
}

// checkOnce checks that no player has a second match or a leftover ticket.
func (b *bench) checkOnce(ctx context.Context) error {
	var twice atomic.Int64
	err := load.Each(ctx, len(b.players), connectors, func(i int) error {
		c := b.players[i]
		s, err := c.Tickets(ctx)
		if b.ledger.matches[c.User()] > 1 || s.Deciding ||
			s.Matched != nil && b.ledger.tickets[s.Matched.Ticket].match != s.Matched.Match {
			twice.Add(1)
		}
		return err
	})
	if err != nil {
		return err
	}
	left, err := b.waiting(ctx)
	b.Check("nobody is in two matches", twice.Load() == 0 && left == 0,
		"%d of %d players matched twice, %d tickets left", twice.Load(), len(b.players), left)
	return err
}
