package defined

import (
	"math"
	"slices"
	"sort"
)

// latestTime is the highest time that scripts hold exactly.
const latestTime = 1 << 53

// Timer is a pending run of one of the game's timers.
type Timer struct {
	At   int64 // the match's time
	Name string
	ID   int // the binding keeps the timer's data under this number
}

// After schedules a timer, and returns its ID. The seconds must not be negative or NaN.
func (m *Match) After(seconds float64, name string) (id int) {
	m.lastTimer++
	if m.ignoresChanges() {
		return m.lastTimer
	}
	t := Timer{At: TimeOf(float64(m.Time) + seconds*1000), Name: name, ID: m.lastTimer}
	later := sort.Search(len(m.timers), func(i int) bool { return m.timers[i].At > t.At })
	m.timers = slices.Insert(m.timers, later, t)
	return t.ID
}

// Timers returns the number of pending timers.
func (m *Match) Timers() int { return len(m.timers) }

// TimeOf converts milliseconds, which may be infinite, to a time of a match.
func TimeOf(milliseconds float64) int64 { return int64(math.Round(min(milliseconds, latestTime))) }

// Cancel removes the pending runs of a timer, and returns their IDs.
func (m *Match) Cancel(name string) (ids []int) {
	if m.ignoresChanges() {
		return nil
	}
	for _, t := range m.timers {
		if t.Name == name {
			ids = append(ids, t.ID)
		}
	}
	m.timers = slices.DeleteFunc(m.timers, func(t Timer) bool { return t.Name == name })
	return ids
}

// runTimers runs at most as many timers as were pending, so that a timer which schedules itself
// without a delay cannot keep the tick from ending.
func (m *Match) runTimers() {
	for range len(m.timers) {
		isDue := len(m.timers) > 0 && m.timers[0].At <= m.Time
		if !isDue || m.Ended {
			return
		}
		t := m.timers[0]
		m.timers = m.timers[1:]
		m.noteChange()
		m.game.Timer(t)
	}
}
