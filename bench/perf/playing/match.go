package playing

import (
	"context"
	"math"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/bench/internal/population"
	"github.com/thronggrid/throng/bench/process"
)

const (
	matchSize = 4 // SEATS in arena.lua and field.lua
	sendEvery = 100 * time.Millisecond
	// patience is the least time after which a player leaves a lobby and looks for another.
	patience = 3 * time.Second
)

// match is the schedule of one match. crowd.mu guards it until it starts. After that, only its end
// changes.
type match struct {
	id      string
	seats   []*seat
	started chan struct{} // closed when all seats are taken
	endsAt  atomic.Int64
}

// seat is a player's place in a match.
type seat struct {
	*member
	first moment // when the player's first input is due
	// closed is closed when the server ends the player's stay in the match. It may be nil.
	closed chan struct{}
}

func (m *match) end() moment { return moment(m.endsAt.Load()) }

// abort ends the match early, but after any input that is being sent. The caller holds crowd.mu.
func (m *match) abort(now moment) { m.endsAt.Store(int64(min(m.end(), now+sendEvery))) }

// dueBefore returns how many of a player's inputs are due before a moment.
func (m *match) dueBefore(s *seat, at moment) int {
	played := max(0, min(at, m.end())-s.first)
	return int((played + sendEvery - 1) / sendEvery)
}

// enter seats a player whose join the server has acknowledged, and starts the match if it is full.
func (c *crowd) enter(id string, newcomer *seat) *match {
	c.mu.Lock()
	defer c.mu.Unlock()
	m := c.lobbies[id]
	if m == nil {
		m = &match{id: id, started: make(chan struct{})}
		c.lobbies[id] = m
	}
	m.seats = slices.DeleteFunc(append(m.seats, newcomer), (*seat).dismissed)
	if len(m.seats) < matchSize {
		return m
	}
	length := c.matchLength
	if newcomer.match == nil {
		length = c.firstLength(newcomer.mode)
	}
	start := c.samples.Now() + c.pause
	m.endsAt.Store(int64(start + length))
	for _, s := range m.seats {
		// Real players do not send in step. Inputs that arrive together would share the server's
		// wake-ups and writes, and hide part of their cost.
		s.first = start + rand.N(sendEvery)
		s.match = m
	}
	delete(c.lobbies, id)
	c.matches = append(c.matches, m)
	close(m.started)
	return m
}

// firstLength returns what remains of a match of new players, so that matches end at the steady
// rate from the start. Multiples of the golden ratio spread the ends evenly, whereas random lengths
// can leave a short measurement without any. The caller holds c.mu.
func (c *crowd) firstLength(mode kind) time.Duration {
	c.firsts[mode]++
	_, share := math.Modf(float64(c.firsts[mode]) * math.Phi)
	if mode == relayed {
		share = 1 - share // otherwise two matches would always end together
	}
	return time.Duration(share * float64(c.matchLength))
}

// awaitStart reports whether a match has started with the player. If not, it frees the seat.
func (c *crowd) awaitStart(m *match, own *seat) bool {
	select {
	case <-m.started:
	case <-own.stay.Done():
	case <-own.closed:
	case <-time.After(patience + rand.N(patience)):
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.lobbies[m.id] == m {
		m.seats = slices.DeleteFunc(m.seats, func(s *seat) bool { return s == own })
		if len(m.seats) == 0 {
			delete(c.lobbies, m.id)
		}
	}
	return own.match == m
}

// sendInputs plays a match to its end. An overdue input is sent at once, and never skipped.
func (s *session) sendInputs(ctx context.Context, m *match, own *seat) error {
	limited, cancel := context.WithTimeout(ctx, m.end()+population.RequestTimeout-s.samples.Now())
	defer cancel()
	var replied moment
	for due := own.first; ; due += sendEvery {
		time.Sleep(due - s.samples.Now()) // short, and cheaper than a timer with a channel
		if due >= m.end() || ctx.Err() != nil {
			return ctx.Err()
		}
		s.samples.End(lateness, max(due, replied), nil)
		err := s.game.sendInput(limited, due)
		if err != nil {
			// Otherwise the empty seat would count as lost data in later measurements too.
			s.mu.Lock()
			m.abort(s.samples.Now())
			s.mu.Unlock()
			return err
		}
		if s.Binary {
			replied = s.samples.Now() // the SDK waits for a reply, and that delay is the server's
		}
	}
}

// awaitInputs waits for the other players' last inputs, which leaving would lose.
func (s *session) awaitInputs(ctx context.Context, m *match) {
	expected := 0
	for _, other := range m.seats {
		if other.member != s.member {
			expected += m.dueBefore(other, m.end())
		}
	}
	process.Poll(ctx, grace, pollEvery,
		func() bool { return int(s.inbox.received.Load()) >= expected })
}
