package authoritative

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
)

// players tracks the sessions in a match. The loop rereads the match's stream whenever the stream
// may have changed. It does not rely on join and leave events, which a leader change can lose.
type players struct {
	present  map[grid.SessionID]Player  // sessions that the handler has seen join
	expected map[grid.SessionID]arrival // sessions that are joining, but not yet on the stream
	kicked   map[grid.SessionID]Player  // kicked, but still on the stream
	// reasons holds the kicked sessions whose players get another reason than "match.kicked".
	reasons map[grid.SessionID]session.Ending
	// sentReasons holds the reasons whose sessions have been sent to the slot; see nextKicks.
	sentReasons []session.Ending
	replaced    map[grid.SessionID]bool // old sessions whose users are returning with new ones
	// displaced holds the away sessions that are still on the stream, although a newer session of
	// their user has made them leave.
	displaced map[grid.SessionID]Player
	changed   bool // sessions may have joined or left since the last read
}

type arrival struct {
	Applicant
	accepted bool // if false, the handler is asked again when the session arrives
	until    int64
	early    bool // it was accepted before its own request to join; see admit
}

// sorted returns the players ordered by session id.
func sorted(all map[grid.SessionID]Player) []Player {
	return slices.SortedFunc(maps.Values(all),
		func(a, b Player) int { return cmp.Compare(a.Session, b.Session) })
}

// onStream returns the sessions on the match's stream, and which of them are away.
func (l *loop) onStream() (map[grid.SessionID]Player, map[grid.SessionID]bool, error) {
	ctx, cancel := context.WithTimeout(l.host.ctx, readTimeout)
	defer cancel()
	all := make(map[grid.SessionID]Player)
	away := make(map[grid.SessionID]bool)
	for r := (presence.ListRequest{Key: l.key}); ; {
		page, err := call.Do(ctx, l.host.slots(), grid.Caller{Server: true, Script: true},
			presence.List, &r)
		for _, m := range page.Members {
			all[m.Session] = Player{Session: m.Session, User: m.User, Username: m.Username}
			if m.Away {
				away[m.Session] = true
			}
		}
		r.After = page.Next
		if err != nil || r.After == 0 {
			return all, away, err
		}
	}
}

// syncPlayers reads the stream and reports leaves and joins to the handler.
func (l *loop) syncPlayers() {
	wentAway := l.inbox.takeAway()
	now, away, err := l.onStream()
	l.changed = err != nil // so that a failed read is repeated
	if err != nil {
		for id := range wentAway {
			l.inbox.noteAway(id)
		}
		return
	}
	l.unsaved = true
	l.forgetLate()
	maps.DeleteFunc(l.applied,
		func(s grid.SessionID, _ Applicant) bool { return now[s] == Player{} })
	l.forgetPaced(now)
	maps.DeleteFunc(l.displaced,
		func(s grid.SessionID, _ Player) bool { return now[s] == Player{} })
	// Leaves come before joins, so that the handler has freed their seats when it decides.
	var left []Leaver
	for _, p := range sorted(l.present) {
		if _, stays := now[p.Session]; !stays {
			left = append(left, l.noteLeft(p))
		}
	}
	maps.DeleteFunc(l.kicked, func(s grid.SessionID, _ Player) bool { return now[s] == Player{} })
	maps.DeleteFunc(l.reasons,
		func(s grid.SessionID, _ session.Ending) bool { return now[s] == Player{} })
	if len(left) > 0 {
		l.deliver(callback{kind: leaveCallback, leavers: left})
	}
	var came, undecided []Player
	for _, p := range sorted(now) {
		switch {
		case l.present[p.Session] != Player{}:
			l.present[p.Session] = p // the username may have changed
		case l.kicked[p.Session] != Player{}:
		case l.expected[p.Session].accepted:
			came = append(came, p)
		case !away[p.Session]:
			undecided = append(undecided, p)
		}
	}
	l.join(came...)
	for _, p := range undecided {
		l.joinIfAccepted(p)
	}
	l.syncAway(away, wentAway)
	l.Size = len(l.present)
}

// noteLeft removes a player whose session has left the stream. If the session ended while the
// player was away, the reason may be a new login, so the seat waits a little longer.
func (l *loop) noteLeft(p Player) Leaver {
	_, wasAway := l.awaySince[p.Session]
	_, wasKicked := l.kicked[p.Session]
	ended := l.hasEnded(p)
	isUnexplained := !ended && !wasKicked
	if isUnexplained && l.handlesAway() && l.isSuperseded(p) {
		l.replaced[p.Session] = true
	}
	isReplaced := l.replaced[p.Session]
	left := Leaver{Player: p, Disconnected: ended, Replaced: isReplaced && l.handlesAway()}
	endedWhileAway := ended && wasAway
	mayReturn := isReplaced || endedWhileAway
	if mayReturn && !wasKicked {
		l.holdSeat(p)
	}
	delete(l.replaced, p.Session)
	l.dropPlayer(p)
	return left
}

// endedReadTimeout is short, because the match stands still for that long for each player who was
// lost with a node. The price is that a slow answer counts as a disconnection.
const endedReadTimeout = readTimeout / 10

// hasEnded reports whether a player's session has ended. It also returns true if the user's slot
// does not respond, because the slot's leader has probably died with the player's node.
func (l *loop) hasEnded(p Player) bool {
	ctx, cancel := context.WithTimeout(l.host.ctx, endedReadTimeout)
	defer cancel()
	ended, err := session.HasEnded(ctx, l.host.slots(), p.User, p.Session)
	return ended || err != nil
}

// isSuperseded reports whether a newer session of the user has taken a session off the stream. A
// login does that to sessions on failed nodes, before the player has asked to join again.
func (l *loop) isSuperseded(p Player) bool {
	ctx, cancel := context.WithTimeout(l.host.ctx, readTimeout)
	defer cancel()
	user := grid.Caller{User: p.User, Session: p.Session}
	ending, err := call.Do(ctx, l.host.slots(), user, session.GetEnding,
		&session.EndingRequest{Key: string(l.key), Session: p.Session})
	return err == nil && ending.Reason == session.Superseded.Err().Reason
}

// isLeaving reports whether the user is still in the match with a session that has already ended.
func (l *loop) isLeaving(user grid.ID) bool {
	ctx, cancel := context.WithTimeout(l.host.ctx, readTimeout)
	defer cancel()
	for _, p := range l.present {
		if p.User != user {
			continue
		}
		if ended, _ := session.HasEnded(ctx, l.host.slots(), user, p.Session); ended {
			l.replaced[p.Session] = true
			return true
		}
	}
	return false
}
