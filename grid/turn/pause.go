package turn

import (
	"math"

	"github.com/thronggrid/throng/grid"
)

// PauseLevel is the feature level from which turn clocks stop while the game is closed.
const PauseLevel = 6

// gameClock is the time of a slot's matches, which stands still while the game is closed. Stored
// deadlines and retries are in this time, so a closure rewrites no match. All values are in µs.
type gameClock struct {
	stopsAt int64 // the slot's time at which the clock stops or has stopped, or 0
	behind  int64 // how long the clock has stood still before stopsAt
}

// at returns the game time at a time of the slot.
func (c gameClock) at(stamp int64) int64 {
	if c.stopsAt != 0 {
		stamp = min(stamp, c.stopsAt)
	}
	return stamp - c.behind
}

// reaches returns the slot's time at which the clock reaches a game time, or math.MaxInt64 if the
// clock stops earlier.
func (c gameClock) reaches(gameTime int64) int64 {
	stamp := gameTime + c.behind
	if c.stopsAt != 0 && stamp > c.stopsAt {
		return math.MaxInt64
	}
	return stamp
}

// catchUp adds the time for which the clock has been stopped to behind. The game time is unchanged.
func (c *gameClock) catchUp(stamp int64) {
	if c.stopsAt != 0 && c.stopsAt < stamp {
		c.behind += stamp - c.stopsAt
		c.stopsAt = stamp
	}
}

// shown returns a copy of a stored match with its deadline in real time. The copy shares the
// match's slices.
func (s *Matches) shown(m *Match) *Match {
	c := *m
	c.Deadline += s.clock.behind
	return &c
}

// pauseCommand stops the clock at a time, or restarts it if the time is 0.
//
//codec:generate command
type pauseCommand struct{ from int64 }

// Pause stops the turn clocks of all slots at a time in Unix microseconds. If the time is 0, they
// run again. Any slot's Apply may call Pause from PauseLevel on.
func Pause(t *grid.Turn, from int64) {
	body := appendPauseCommand(nil, pauseCommand{from})
	for to := range grid.Slot(grid.Slots) {
		t.Outbox.Send(to, kindPause, body)
	}
}

func (s *Matches) pause(t *grid.Turn, c pauseCommand) error {
	s.clock.catchUp(t.Stamp)
	s.clock.stopsAt = 0
	if c.from != 0 {
		s.clock.stopsAt = max(c.from, t.Stamp) // the game time never goes back
	}
	if s.matches == 0 {
		s.clock.behind = 0
	}
	return nil
}
