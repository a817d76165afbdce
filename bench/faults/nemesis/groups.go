package nemesis

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/group"
	"github.com/thronggrid/throng/netio/client"
)

const groupName = "nemesis/guild"

// groupLoad is the group workload: a backend client adds and kicks members, and writes to the
// group's chat channel. Half of the players use Throng's protocol and half Nakama's.
type groupLoad struct {
	admin      *client.Client
	id         grid.ID
	groupUsers []*groupUser
	said       int // messages sent
	checked    int // number of times check was called
}

const usersEach = 2 // players per protocol

func newGroupLoad(ctx context.Context, w *world) (g *groupLoad, err error) {
	g = &groupLoad{}
	if g.admin, err = w.Players.Dial(ctx, 0, player.Backend); err != nil {
		return g, err
	}
	founder, err := w.Players.Dial(ctx, 0, "nemesis-founder")
	if err != nil {
		return g, err
	}
	for i := range usersEach {
		c, err := w.Players.Dial(ctx, i+1, fmt.Sprintf("nemesis-mate-%d", i))
		if err != nil {
			return g, err
		}
		g.add("SDK player", i, c.User(), followBySDK(c), false)
		name := fmt.Sprintf("nemesis-socket-%d", i)
		if _, err := w.Players.Login(ctx, 0, name); err != nil {
			return g, err // without an account, the player cannot be added to the group
		}
		user := grid.UserID("custom", name)
		g.add("Nakama player", i, user, followByNakama(w.Players, name), true)
	}
	made, err := g.admin.CreateGroup(ctx,
		group.CreateRequest{User: founder.User(), Name: groupName, Open: true})
	if err != nil {
		return g, fmt.Errorf("create a group: %w", err)
	}
	g.id = made.ID
	for _, m := range g.groupUsers {
		w.Go(func() { m.run(ctx, g.id) })
	}
	return g, nil
}

func (g *groupLoad) add(who string, i int, user grid.ID, stay stay, reorders bool) {
	g.groupUsers = append(g.groupUsers, &groupUser{
		who: fmt.Sprintf("%s %d", who, i), user: user, stay: stay,
		reorders: reorders, received: map[int]bool{}})
}

func (g *groupLoad) say(ctx context.Context) error {
	g.said++
	_, err := g.admin.Say(ctx, chat.SendRequest{
		Key:     string(grid.AppendKey(nil, grid.StreamGroup, g.id[:])),
		Content: fmt.Sprintf(`{"n":%d}`, g.said)})
	return err
}

func (g *groupLoad) lead(ctx context.Context, random *rand.Rand) error {
	if err := g.say(ctx); err != nil || random.IntN(4) > 0 {
		return err
	}
	return g.set(ctx, g.groupUsers[random.IntN(len(g.groupUsers))], random.IntN(2) == 0)
}

func (g *groupLoad) set(ctx context.Context, m *groupUser, in bool) error {
	if in {
		return g.admin.AddToGroup(ctx, g.id, m.user)
	}
	return g.admin.KickFromGroup(ctx, g.id, m.user)
}

const (
	probes = 10 // messages per delivery check
	// probeWait is how long test messages may take to reach the members. If they arrive too late,
	// as on a busy machine, the check is repeated.
	probeWait = 500 * time.Millisecond
	// settleTimeout limits the wait for membership changes to take effect. If a node dies while it
	// handles a kick, the kick's effects can be delayed by ten seconds plus the time until another
	// node scans the database for undelivered effects.
	settleTimeout = 40 * time.Second
)

// inside reports whether player i should be a group member during the check numbered turn. Half of
// each protocol's players are members, and the two halves swap at every check.
func inside(i, turn int) bool { return (i/2+i+turn)%2 == 0 }

func (g *groupLoad) in(i int) bool { return inside(i, g.checked) }

// check adds half the players, kicks the rest, and verifies that only members receive messages.
func (g *groupLoad) check(ctx context.Context) (v verdict, err error) {
	ctx, cancel := context.WithTimeout(ctx, settleTimeout+createTimeout)
	defer cancel()
	g.checked++
	for i, m := range g.groupUsers {
		if err := g.set(ctx, m, g.in(i)); err != nil {
			return v, fmt.Errorf("change group membership: %w", err)
		}
	}
	for end := time.Now().Add(settleTimeout); ; {
		v, err = g.probe(ctx)
		if err != nil || !v.bad() || time.Now().After(end) {
			break
		}
	}
	for _, m := range g.groupUsers {
		if n := m.takeTwice(); n > 0 {
			v.count(&v.doubled, n, "%s: %s received %d duplicate or late messages",
				groupName, m.who, n)
		}
	}
	return v, err
}

func (g *groupLoad) probe(ctx context.Context) (v verdict, err error) {
	from := g.said + 1
	for range probes {
		if err := g.say(ctx); err != nil {
			return v, fmt.Errorf("send to the group: %w", err)
		}
	}
	process.Pause(ctx, probeWait)
	for i, m := range g.groupUsers {
		n := m.has(from, from+probes)
		switch {
		case g.in(i) && n < probes:
			v.count(&v.lost, probes-n, "%s: %s missed %d messages", groupName, m.who, probes-n)
		case !g.in(i) && n > 0:
			v.count(&v.leaked, n, "%s: %s was kicked but received %d messages", groupName, m.who, n)
		}
	}
	return v, nil
}
