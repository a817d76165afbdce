package authoritative

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// AwayHandler is a Handler that can learn when players lose their connections and return.
type AwayHandler interface {
	// HandlesAway reports whether the game decides what happens to the seats of away players.
	// Otherwise such a player leaves when the handler rejects another, and joins on returning.
	HandlesAway() bool
	// Away reports players who have lost their connections, or who are back if away is false.
	Away(tick int64, who []Player, away bool) error
}

// absences tracks the players who are disconnected.
type absences struct {
	awaySince map[grid.SessionID]int64 // the present players that the handler knows to be away
	// applied keeps each player's join attempt, in case unseat makes another one necessary.
	applied map[grid.SessionID]Applicant
	expired []Player // their sessions ended while they were away; they still get the ending
}

func (l *loop) handlesAway() bool {
	h, is := l.handler.(AwayHandler)
	return is && h.HandlesAway()
}

// syncAway tells the handler who has gone away and who is back. The arguments are the sessions that
// are away now, and those that were at some time since the last call.
func (l *loop) syncAway(away, wentAway map[grid.SessionID]bool) {
	if len(away)+len(wentAway)+len(l.awaySince) == 0 {
		return
	}
	var gone, back []Player
	for _, p := range sorted(l.present) {
		_, known := l.awaySince[p.Session]
		hasBeenAway := away[p.Session] || wentAway[p.Session]
		if hasBeenAway && !known {
			gone = append(gone, p)
			l.awaySince[p.Session] = l.host.Clock.Micros()
		}
	}
	l.deliverAbsence(awayCallback, gone)
	// Only now, because a crash during that step must not lose these returns.
	for _, p := range sorted(l.present) {
		if _, known := l.awaySince[p.Session]; known && !away[p.Session] {
			back = append(back, p)
			delete(l.awaySince, p.Session)
			l.viewerReconnected(p.Session)
		}
	}
	l.deliverAbsence(backCallback, back)
}

func (l *loop) deliverAbsence(kind uint8, who []Player) {
	if len(who) > 0 {
		l.seatsChanged = true
		l.deliver(callback{kind: kind, players: who})
	}
}

// awayPlayers returns the players who are away, starting with the one who went first.
func (l *loop) awayPlayers() (all []Player) {
	for id := range l.awaySince {
		all = append(all, l.present[id])
	}
	slices.SortFunc(all, func(a, b Player) int {
		return cmp.Or(cmp.Compare(l.awaySince[a.Session], l.awaySince[b.Session]),
			cmp.Compare(a.Session, b.Session))
	})
	return all
}

// unseat reports an away player to the handler as having left. The session stays on the stream, so
// syncPlayers asks the handler again if it returns.
func (l *loop) unseat(p Player, replaced bool) {
	if replaced && l.handlesAway() {
		l.displaced[p.Session] = p
	}
	l.dropPlayer(p)
	l.Size = len(l.present)
	left := Leaver{Player: p, Disconnected: true, Replaced: replaced && l.handlesAway()}
	l.deliver(callback{kind: leaveCallback, leavers: []Leaver{left}})
}

func (l *loop) dropPlayer(p Player) {
	if _, away := l.awaySince[p.Session]; away && l.kicked[p.Session] == (Player{}) {
		l.expired = append(l.expired[max(0, len(l.expired)+1-PlayersMax):],
			Player{Session: p.Session, User: p.User})
	}
	delete(l.present, p.Session)
	l.seatsChanged = true
	l.syncViewer(p)
	delete(l.awaySince, p.Session)
}

// decideWithoutAway is like decide, but does not let away sessions keep the applicant out.
func (l *loop) decideWithoutAway(who *Applicant) (accepted bool, reason string) {
	for _, p := range l.awayPlayers() {
		if p.User == who.User {
			l.unseat(p, true)
		}
	}
	accepted, reason = l.decide(who)
	if accepted || l.handlesAway() {
		return accepted, reason
	}
	held := l.host.Clock.Micros() - grid.PlaceHeld.Microseconds()
	if all := l.awayPlayers(); len(all) > 0 && l.awaySince[all[0].Session] <= held {
		l.unseat(all[0], false)
		return l.decide(who)
	}
	return false, reason
}

// savedAttemptsMax limits the bytes of join attempts that move with a match.
const savedAttemptsMax = 64 << 10

// saveAttempts encodes the join attempts that unseat may make it necessary to repeat.
func (l *loop) saveAttempts() (b []byte) {
	if l.handlesAway() {
		return nil
	}
	for _, id := range slices.Sorted(maps.Keys(l.applied)) {
		if a := l.applied[id]; len(a.Metadata)+len(a.Peer.Vars) > 0 {
			a.Peer.Addr = ""
			if with := a.append(b); len(with) <= savedAttemptsMax {
				b = with
			}
		}
	}
	return b
}

func (l *loop) restoreAttempts(b []byte) error {
	for in := pack.NewCursor(b); in.Offset() < len(b); {
		a, err := readApplicant(&in)
		if err != nil {
			return fmt.Errorf("decode saved join attempt: %w", err)
		}
		l.applied[a.Session] = a
	}
	return nil
}
