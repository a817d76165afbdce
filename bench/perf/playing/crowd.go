package playing

import (
	"context"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/internal/population"
	"github.com/thronggrid/throng/bench/process"
)

const (
	pollEvery = 250 * time.Millisecond
	// grace is how long replies and match data may take before they count as missing.
	grace = 5 * time.Second
)

// crowd is the population of one server. Only the benchmark's goroutine seeds and resizes it.
type crowd struct {
	*Options
	samples  *population.Recorder
	addrs    []string        // one per node
	dialers  []player.Dialer // one per node
	newGame  func(*session) game
	accounts []*account
	running  sync.WaitGroup

	mu      sync.Mutex
	idle    []*account         // accounts that no member uses
	members map[kind][]*member // by their kind of match, without dismissed members
	lobbies map[string]*match  // matches that wait for players, by ID
	matches []*match           // all that have started
	firsts  map[kind]int       // calls of firstLength
}

// member is a player who plays one session after another until dismissed.
type member struct {
	*account
	mode kind // relayed or authoritative
	// stay ends with the dismissal. Requests do not use it, so that their outcome remains known.
	stay    context.Context
	dismiss context.CancelFunc

	match *match // the latest that has started, or nil; guarded by crowd.mu
}

func newCrowd(o *Options, addrs []string) *crowd {
	c := &crowd{Options: o, members: map[kind][]*member{}, lobbies: map[string]*match{},
		firsts: map[kind]int{}, addrs: addrs, newGame: newNakamaGame}
	c.samples = population.NewRecorder()
	for _, addr := range addrs {
		c.dialers = append(c.dialers, player.TCP(addr, nil))
	}
	if o.Binary {
		c.newGame = newSDKGame
	}
	return c
}

// randomAddr is for the clients that make their own connections.
func (c *crowd) randomAddr() string { return c.addrs[rand.N(len(c.addrs))] }

func (c *crowd) newDevice() *population.Session {
	d := new(population.Session)
	d.PickNode(c.dialers)
	return d
}

// resize changes the number of players, whose accounts must exist. Surplus players leave at once,
// and new ones arrive a gap apart. It returns the moment by which all will have arrived.
func (c *crowd) resize(ctx context.Context, players int, gap time.Duration) moment {
	inRelayed := c.relayedPlayers(players)
	modes := slices.Concat(
		slices.Repeat([]kind{relayed}, c.shrink(relayed, inRelayed)),
		slices.Repeat([]kind{authoritative}, c.shrink(authoritative, players-inRelayed)))
	arrival := c.samples.Now()
	for _, i := range rand.Perm(len(modes)) {
		for !c.add(ctx, modes[i], arrival) && ctx.Err() == nil {
			process.Pause(ctx, pollEvery)
			arrival = max(arrival, c.samples.Now())
		}
		arrival += gap
	}
	return arrival
}

// shrink dismisses members of a mode until at most limit remain, and returns the free places.
// Players outside matches go first, and then whole matches, so that the remaining ones stay full.
func (c *crowd) shrink(mode kind, limit int) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := c.samples.Now()
	surplus := len(c.members[mode]) - limit
	dismiss := func(m *member) {
		if !m.dismissed() {
			m.dismiss()
			surplus--
		}
	}
	for _, m := range slices.Backward(c.members[mode]) {
		if surplus > 0 && !m.inMatch(now) {
			dismiss(m)
		}
	}
	for _, m := range slices.Backward(c.members[mode]) {
		if surplus > 0 && m.inMatch(now) {
			m.match.abort(c.samples.Now())
			for _, s := range m.match.seats {
				dismiss(s.member)
			}
		}
	}
	c.members[mode] = slices.DeleteFunc(c.members[mode], (*member).dismissed)
	return max(0, limit-len(c.members[mode]))
}

func (m *member) dismissed() bool         { return m.stay.Err() != nil }
func (m *member) inMatch(now moment) bool { return m.match != nil && now < m.match.end() }

// add starts a member. It returns false while dismissed members still use all spare accounts.
func (c *crowd) add(ctx context.Context, mode kind, arrival moment) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.idle) == 0 {
		return false
	}
	m := &member{account: c.idle[0], mode: mode}
	m.stay, m.dismiss = context.WithCancel(ctx)
	c.idle = c.idle[1:]
	c.members[mode] = append(c.members[mode], m)
	c.running.Go(func() {
		c.runSessions(ctx, m, arrival)
		c.mu.Lock()
		defer c.mu.Unlock()
		c.idle = append(c.idle, m.account)
	})
	return true
}

// empty dismisses all players, and waits until they have left.
func (c *crowd) empty(ctx context.Context) {
	c.resize(ctx, 0, 0)
	c.running.Wait()
}

// sleepUntil reports whether the moment came before ctx ended.
func (c *crowd) sleepUntil(ctx context.Context, at moment) bool {
	process.Pause(ctx, at-c.samples.Now())
	return ctx.Err() == nil
}

// nextSecond waits for the next whole second, and returns it.
func (c *crowd) nextSecond(ctx context.Context) moment {
	at := c.samples.Now().Truncate(time.Second) + time.Second
	c.sleepUntil(ctx, at)
	return at
}

// tally returns what is known so far about the time between two whole seconds.
func (c *crowd) tally(from, to moment) *population.Tally {
	t := c.samples.Sum(from, to)
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, m := range c.matches {
		for _, s := range m.seats {
			t.Of(s.mode).Due += (matchSize - 1) * (m.dueBefore(s, to) - m.dueBefore(s, from))
		}
	}
	return t
}

// finalTally is like tally, but first waits for the interval to end and for its missing samples.
func (c *crowd) finalTally(ctx context.Context, from, to moment) (t *population.Tally) {
	c.sleepUntil(ctx, to+pollEvery)
	process.Poll(ctx, grace, pollEvery, func() bool {
		t = c.tally(from, to)
		return t.Merged(judged...).Missing() == 0
	})
	return t
}
