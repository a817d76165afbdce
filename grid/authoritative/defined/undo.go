package defined

import "slices"

// A durable match undoes a message, a join or an Accept that fails before it has written: the move
// was refused, so it has not happened.

// Undoable is a game that can go back to an earlier state.
type Undoable interface {
	// Save returns what the handler's Save would. It is nil if the state cannot be saved.
	Save() []byte
	// GoBackTo replaces the game's state, players and timers' data with saved ones.
	GoBackTo(saved []byte)
	// Flush passes on any uses of the Dispatcher that the binding has queued.
	Flush()
}

// undoPoint is the match as it was before a callback.
type undoPoint struct {
	saved    []byte
	undoHost func() bool
	timers   []Timer
	ended    bool
	kicked   []bool // for each player
	// The callback is the given one of all that the game has run, and is for this user.
	number int
	user   string
}

// beforeRefusable must precede a callback that one player can make fail.
func (m *Match) beforeRefusable(user string) {
	m.undo = undoPoint{}
	if m.undoable != nil {
		m.undoable.Flush()
		if m.saved == nil {
			m.saved = m.undoable.Save()
		}
		m.undo = undoPoint{saved: m.saved, undoHost: m.host.PrepareUndo(),
			timers: slices.Clone(m.timers), ended: m.Ended, number: m.changes + 1, user: user}
		for _, p := range m.players {
			m.undo.kicked = append(m.undo.kicked, p.isKicked)
		}
	}
	m.noteChange()
}

// noteChange must precede each call that can change the game.
func (m *Match) noteChange() {
	m.changes++
	m.saved = nil
}

// undoRefused undoes a user's callback that has failed. It cannot if that has written, or if
// another one has run since, as before the late failure of a promise.
func (m *Match) undoRefused(user string) {
	p := m.undo
	m.undo = undoPoint{}
	if p.saved == nil {
		return
	}
	isLatest := p.number == m.changes && p.user == user
	m.undoable.Flush()
	if !isLatest || !p.undoHost() {
		m.failures.note("undoing a refused move", "", &Failure{Text: "its changes are kept, " +
			"because it has written or other callbacks have followed: check before you pay"})
		return
	}
	m.timers = p.timers
	m.Ended = p.ended
	for i, isKicked := range p.kicked {
		m.players[i].isKicked = isKicked
	}
	m.isUndoing = true
	m.undoable.GoBackTo(p.saved)
	m.isUndoing = false
	m.undoable.Flush()
	p.undoHost() // again, because the game's restore may have run
	m.game.SetTime(m.Time)
	m.saved = p.saved
}

// Pause holds back the rest of a durable match's tick until Resume, so that the running message's
// promise can settle, and be undone if it fails.
func (m *Match) Pause() { m.isPaused = m.undoable != nil }

// IsPaused reports whether the tick needs a call of Resume.
func (m *Match) IsPaused() bool { return m.isPaused }
