package authoritative

import (
	"math"
	"slices"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative/roster"
)

// How long a match stays open without players, unless its Rules say.
const (
	// firstPlayerWait applies to a new match. It outlasts a reserved seat.
	firstPlayerWait = 2 * roster.ArrivalMax
	// friendWait applies until a match with a code has had a second player. Its first one may have
	// left the game to send the code.
	friendWait = 10 * time.Minute
	// handWrittenWait applies to a match that Play has created, and that may never end by itself.
	handWrittenWait = 5 * time.Minute
)

// Forever is the longest Rules.EmptyTime.
const Forever time.Duration = math.MaxInt64

// vacancy ends a match that has had no players for long enough. Spectators do not count. Times are
// the match's running time, so the wait starts again when the match moves.
type vacancy struct {
	l *loop
	// awaitsTick means that a player has lost a seat, which the handler learns in its next tick.
	awaitsTick bool

	isEmpty bool
	since   int64 // when the last player's session left
	due     int64 // when to check again; math.MaxInt64 while the match has players

	isListed  bool    // the host counts it among the matches that wait
	listedFor grid.ID // and for this user
	isEvicted bool    // the host has too many of those
}

// awaitsFriend reports whether a match with a code may still get its second player.
func (v *vacancy) awaitsFriend() bool {
	r := v.l.roster
	return v.l.offer.hasCode() && len(r.Visitors()) < 2 && !r.IsLocked()
}

// wait returns how long the match stays open without players.
func (v *vacancy) wait() time.Duration {
	l := v.l
	wait := v.defaultWait()
	switch {
	case l.rules.HasEmptyTime:
		wait = l.rules.EmptyTime
		if len(l.roster.Visitors()) == 0 {
			wait = max(wait, firstPlayerWait)
		}
		if l.rules.EmptyTime > 0 && v.awaitsFriend() {
			wait = max(wait, friendWait)
		}
	case l.host.EmptyTime > 0 && l.rules.Defined:
		wait = min(wait, l.host.EmptyTime)
	case l.host.EmptyTime > 0:
		wait = l.host.EmptyTime
	}
	if v.isEvicted {
		return min(wait, firstPlayerWait)
	}
	if l.record.lobby != "" {
		return min(wait, EmptyTimeMax)
	}
	return wait
}

func (v *vacancy) defaultWait() time.Duration {
	l := v.l
	switch {
	case v.awaitsFriend():
		return friendWait
	case !l.rules.Defined && l.record.lobby != "":
		return handWrittenWait
	case !l.rules.Defined:
		return Forever
	case len(l.roster.Visitors()) == 0:
		return firstPlayerWait
	}
	return 0
}

// holdsFounderUntil returns until when a match that waits for a friend keeps its only player's
// seat, or 0 for other matches. The game's leave would otherwise run, and usually ends the match.
func (v *vacancy) holdsFounderUntil() int64 {
	if !v.awaitsFriend() {
		return 0
	}
	return v.l.clock.running + v.wait().Microseconds()
}

// usualHold returns how long a seat is held at most, except by holdsFounderUntil.
func (v *vacancy) usualHold() int64 {
	return (v.l.host.SessionGrace + roster.ReturnWait).Microseconds()
}

// endWaitForFriend follows a join to an empty match. If the friend has got in, the first player's
// seat is held no longer than any other.
func (v *vacancy) endWaitForFriend() {
	if !v.awaitsFriend() {
		v.l.roster.ShortenHolds(v.l.clock.running + v.usualHold())
	}
}

// check ends the match if its time is up.
func (v *vacancy) check() {
	l := v.l
	v.due = math.MaxInt64
	if l.roster.Playing() > 0 || v.awaitsReopening() {
		v.isEmpty = false
		v.isEvicted = false
		v.leaveWaitingList()
		return
	}
	now := l.clock.running
	if !v.isEmpty {
		v.isEmpty = true
		v.since = now
	}
	if now-v.since >= firstPlayerWait.Microseconds() {
		v.joinWaitingList()
	}
	wait := v.wait()
	if ends := v.since + wait.Microseconds(); now < ends {
		v.due = ends
	} else if l.endErr == nil && !v.awaitsPlayer(wait) {
		if !l.rules.Defined {
			l.log().Info("ending a match that was empty for match_empty_timeout")
		}
		l.endErr = ErrOver
	}
}

// awaitsReopening reports whether the game is closed, and its startup code has made the match.
func (v *vacancy) awaitsReopening() bool {
	return IsFromStartup(v.l.record.ID) && v.l.host.isGameClosed()
}

// awaitsPlayer reports whether a match whose time is up must stay for somebody.
func (v *vacancy) awaitsPlayer(wait time.Duration) bool {
	r := v.l.roster
	mayKeepSeats := v.awaitsTick || r.HoldsSeats()
	if v.l.rules.Defined && mayKeepSeats {
		return true
	}
	// A reserved seat can be renewed for ever, so it delays the end only once.
	isOverdue := v.l.clock.running >= v.since+wait.Microseconds()+roster.ArrivalMax.Microseconds()
	return wait > 0 && r.Seats() > 0 && !isOverdue
}

// joinWaitingList counts a match that a player has created against the limits of empty matches.
func (v *vacancy) joinWaitingList() {
	l := v.l
	if l.record.lobby == "" || v.isListed || v.isEvicted {
		return
	}
	v.listedFor = grid.ID{}
	if users := slices.Concat(l.roster.Visitors(), l.offer.founders); len(users) > 0 {
		v.listedFor = users[0]
	}
	v.isListed = l.host.waiting.add(v.listedFor, &l.inbox)
	if !v.isListed {
		v.stopWaiting()
	}
}

func (v *vacancy) leaveWaitingList() {
	if v.isListed {
		v.isListed = false
		v.l.host.waiting.remove(v.listedFor, &v.l.inbox)
	}
}

// stopWaiting lets an empty match end as if it had no time of its own.
func (v *vacancy) stopWaiting() {
	v.leaveWaitingList()
	if v.isEmpty {
		v.isEvicted = true
		v.l.roster.ShortenHolds(v.since + v.usualHold())
	}
}

// waitingList has a node's matches that players have created, and that have been empty for a while.
// It is safe for concurrent use.
type waitingList struct {
	mu     sync.Mutex
	count  int
	byUser map[grid.ID][]*inbox // oldest first
}

// add reports whether the node has room. A user with too many matches loses the oldest, since the
// latest code is the one that a friend has.
func (w *waitingList) add(user grid.ID, match *inbox) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	own := w.byUser[user]
	if user != (grid.ID{}) && len(own) >= EmptyPerUserMax {
		own[0].notify(waitedTooLong)
		own = slices.Delete(own, 0, 1)
		w.count--
	}
	if w.count >= EmptyPerNodeMax {
		return false
	}
	if w.byUser == nil {
		w.byUser = map[grid.ID][]*inbox{}
	}
	w.byUser[user] = append(own, match)
	w.count++
	return true
}

func (w *waitingList) remove(user grid.ID, match *inbox) {
	w.mu.Lock()
	defer w.mu.Unlock()
	own := w.byUser[user]
	i := slices.Index(own, match)
	if i < 0 {
		return
	}
	w.count--
	w.byUser[user] = slices.Delete(own, i, i+1)
	if len(own) == 1 {
		delete(w.byUser, user)
	}
}
