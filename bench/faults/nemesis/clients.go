package nemesis

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/client"
)

const (
	// callTimeout limits one call, including the SDK's retries.
	callTimeout  = 20 * time.Second
	helloTimeout = 2 * time.Second
	backoffMax   = 250 * time.Millisecond
	pauseMax     = 30 * time.Millisecond
	dialTries    = 20
)

// lobby is a stream on which all chat clients stay present throughout the run.
const lobby = "nemesis/lobby"

// crowd holds a run's clients. Each prefers a different node and fails over to the others.
type crowd struct {
	players   []*client.Client
	savers    []*client.Client
	talkers   []*talker
	lobby     []*client.Stream // each talker's handle on the lobby stream
	groupLoad *groupLoad       // nil without a database
	diary     *diary           // nil without a database
	partyLoad *partyLoad       // nil if the run tests a deliberately planted bug
	turnUsers []*turnUser      // empty if the planted bug is not in turn-based matches
	periods   *periodLoad      // nil unless the run damages files
	queue     *queue
	markers   *markerLoad

	writers  *player.Crowd     // owns the score and storage clients, which each round replaces
	replaced player.Reconnects // reconnects of replaced clients
}

func connectClients(ctx context.Context, w *world, o *Options) (c *crowd, err error) {
	w.Players = w.newCrowd()
	c = &crowd{writers: w.newCrowd()}
	w.Defer(w.Players.Close)
	w.Defer(c.writers.Close)
	talkers, err := w.Players.DialMany(ctx, "nemesis-talker", o.Clients)
	if err != nil {
		return c, err
	}
	for i, t := range talkers {
		c.talkers = append(c.talkers, &talker{number: i, client: t})
		s, err := t.Track(ctx, lobby, "here")
		if err != nil {
			return c, fmt.Errorf("enter the lobby: %w", err)
		}
		c.lobby = append(c.lobby, s)
	}
	if err = c.reconnect(ctx, w); err == nil && w.database != nil {
		c.groupLoad, err = newGroupLoad(ctx, w)
	}
	if err == nil && w.database != nil {
		c.diary, err = newDiary(ctx, w)
	}
	if err == nil {
		c.queue, err = newQueue(ctx, w)
	}
	if err == nil {
		c.markers, err = newMarkerLoad(ctx, w, o.ReadCheckpoint)
	}
	if err == nil && o.Break == "" {
		c.partyLoad, err = newPartyLoad(ctx, w)
	}
	if err == nil && (o.Break == "" || o.Break == playsTwice || o.Break == idleMatch) {
		c.turnUsers, err = startTurnMatch(ctx, w, c.players[0])
	}
	if err == nil && o.damagesFiles() {
		c.periods, err = newPeriodLoad(ctx, w)
	}
	return c, err
}

// reconnect replaces the clients that write scores and objects, so that each is on its preferred
// node again. After a failover, clients never move back by themselves. Without this, most would
// gather on the nodes that failed least, and faults would hit nodes without clients.
func (c *crowd) reconnect(ctx context.Context, w *world) (err error) {
	c.replaced.Add(slices.Concat(c.players, c.savers)...)
	c.writers.Close()
	c.players, c.savers = nil, nil
	n := len(c.talkers)
	c.players, err = c.writers.DialMany(ctx, player.Backend, n)
	if err == nil && w.database != nil {
		c.savers, err = c.writers.DialMany(ctx, player.Backend, n)
	}
	return err
}

func (c *crowd) sessions() (all []grid.SessionID) {
	for _, t := range c.talkers {
		all = append(all, t.client.Session())
	}
	slices.Sort(all)
	return all
}

// newCrowd returns an empty set of players whose clients fail over quickly. The caller closes it.
func (w *world) newCrowd() *player.Crowd {
	c := w.NewCrowd()
	c.Options, c.Retries = player.FastFailover(), dialTries-1
	return c
}

// reconnects returns the reconnects of all clients that write scores, objects and messages.
func (c *crowd) reconnects() player.Reconnects {
	n := c.replaced
	n.Add(slices.Concat(c.players, c.savers)...)
	for _, t := range c.talkers {
		n.Add(t.client)
	}
	return n
}
