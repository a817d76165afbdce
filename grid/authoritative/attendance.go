package authoritative

import (
	"cmp"
	"context"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative/roster"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
)

// attendance keeps the roster in line with the match's stream, and tells the handler. It reads the
// stream whenever that may have changed, because a leader change can lose join and leave events.
type attendance struct {
	l           *loop
	isStale     bool // sessions may have joined or left since the last read
	hasRead     bool // this host has read the stream
	failedReads int  // in a row
	// lacksHeldSeats is set while a match resumes whose checkpoint leaves those to the handler.
	lacksHeldSeats bool
}

func playerOfMember(m *roster.Member) Player { return Player{m.Session, m.User, m.Name} }

func playersOf(members []*roster.Member) (all []Player) {
	for _, m := range members {
		all = append(all, playerOfMember(m))
	}
	return all
}

// readStream returns the sessions on the match's stream. Spectators are its hidden presences, so
// players and their SDKs do not see them, and every host can tell them apart.
func (a *attendance) readStream(withSpectators bool) (map[grid.SessionID]roster.Listing, error) {
	l := a.l
	ctx, cancel := context.WithTimeout(l.host.ctx, readTimeout)
	defer cancel()
	all := make(map[grid.SessionID]roster.Listing)
	type lister func(presence.ListRequest) (presence.ListReply, error)
	read := func(role roster.Role, list lister) error {
		for r := (presence.ListRequest{Key: l.key}); ; {
			page, err := list(r)
			for _, m := range page.Members {
				all[m.Session] = roster.Listing{User: m.User, Name: m.Username, Role: role,
					Away: m.Away}
			}
			r.After = page.Next
			if err != nil || r.After == 0 {
				return err
			}
		}
	}
	err := read(roster.Player, func(r presence.ListRequest) (presence.ListReply, error) {
		server := grid.Caller{Server: true, Script: true}
		return call.Do(ctx, l.host.slots(), server, presence.List, &r)
	})
	if err == nil && withSpectators {
		err = read(roster.Spectator, func(r presence.ListRequest) (presence.ListReply, error) {
			return presence.ListHidden(ctx, l.host.slots(), r)
		})
	}
	return all, err
}

// sync reads the stream, and reports leaves, joins and absences to the handler.
func (a *attendance) sync() {
	l := a.l
	wentAway := l.inbox.takeAway()
	stream, err := a.readStream(l.rules.MaxSpectators > 0 || l.roster.Spectators() > 0)
	a.isStale = err != nil // so that a failed read is repeated
	if err != nil {
		a.noteFailedRead(err)
		for s := range wentAway {
			l.inbox.noteAway(s)
		}
		return
	}
	a.failedReads = 0
	a.expire(l.clock.now())
	// Leaves come before joins, so that the handler has freed their seats when it decides.
	left := a.noteLeaves(l.roster.Missing(stream))
	newcomers := l.roster.List(stream)
	a.hasRead = true
	if len(left) > 0 {
		l.deliver(callback{kind: leaveCallback, leavers: left})
	}
	l.joins.welcome(newcomers, stream)
	a.syncAway(stream, wentAway)
	l.record.Size = l.roster.Players()
}

// noteFailedRead logs a failure that lasts. A few are usual while the slot's leader changes.
func (a *attendance) noteFailedRead(err error) {
	const usualFailures = 32
	a.failedReads++
	if a.failedReads >= usualFailures && isLogged(a.failedReads) {
		a.l.log().Warn("a match cannot read its players, so nobody joins or leaves it",
			"times", a.failedReads, "error", err)
	}
}

// expire applies the roster's deadlines. It must not run during a step.
func (a *attendance) expire(now int64) {
	if a.l.roster.Expire(now) {
		a.l.vacancy.awaitsTick = true
	}
}

// noteLeaves takes the sessions that have left the stream off the roster, and returns the players.
func (a *attendance) noteLeaves(missing []*roster.Member) (left []Leaver) {
	departures := a.askWhyTheyLeft(missing)
	for i, m := range missing {
		a.remove(m)
		if m.Role == roster.Spectator {
			continue
		}
		d := departures[i]
		isReplaced := m.Replaced || d.Cause == session.Superseded
		left = append(left, Leaver{Player: playerOfMember(m), Disconnected: d.Ended,
			Replaced: isReplaced && a.handlesAway()})
		mayBeReplaced := d.isUnknown && a.handlesAway()
		switch {
		case m.Kicked:
		case isReplaced || mayBeReplaced:
			a.holdBriefly(m)
		case a.wasLost(m, d.Departure):
			a.holdLost(m)
		case d.Ended && m.Away: // the player, or the game's server code, may be logging in again
			a.holdBriefly(m)
		}
	}
	return left
}

func (a *attendance) remove(m *roster.Member) {
	a.l.roster.Leave(m.Session)
	a.l.sharing.syncViewer(m.Session)
	if m.Role == roster.Spectator {
		a.l.inbox.setSpectator(m.Session, false)
	}
}

// departure is what a user's slot knows about a session that has left.
type departure struct {
	session.Departure
	isUnknown bool // the slot has not answered
}

// askWhyTheyLeft asks the players' slots. The match stands still meanwhile, so it waits only
// briefly unless a seat depends on the answer.
func (a *attendance) askWhyTheyLeft(missing []*roster.Member) []departure {
	if len(missing) == 0 {
		return nil
	}
	l := a.l
	timeout := readTimeout / 10
	if a.handlesAway() {
		timeout = readTimeout
	}
	ctx, cancel := context.WithTimeout(l.host.ctx, timeout)
	defer cancel()
	all := make([]departure, len(missing))
	_ = call.Each(len(missing), func(i int) error { // one unavailable slot must not stop the others
		m := missing[i]
		if m.Role == roster.Spectator {
			return nil
		}
		d, err := a.departureOf(ctx, m)
		all[i] = departure{Departure: d}
		if err != nil { // the slot's leader has probably died with the player's node
			all[i] = departure{session.Departure{Ended: true}, !m.Away}
		}
		return nil
	})
	return all
}

func (a *attendance) departureOf(ctx context.Context, m *roster.Member) (session.Departure, error) {
	slots := a.l.host.slots()
	if m.Kicked { // the match itself is the cause
		ended, err := session.HasEnded(ctx, slots, m.User, m.Session)
		return session.Departure{Ended: ended}, err
	}
	return session.DepartureOf(ctx, slots, m.User, m.Session, a.l.key)
}

// wasLost reports whether a session has ended without its player's doing.
func (a *attendance) wasLost(m *roster.Member, d session.Departure) bool {
	if !d.Ended || d.Cause != 0 {
		return d.Cause == session.Expired
	}
	// The slot has no record before the upgrade is finalised, or if too many sessions have ended
	// since. The session was then closed on purpose only if this host has last seen it connected.
	return m.Away || !a.hasRead
}

func (a *attendance) holdBriefly(m *roster.Member) {
	a.l.roster.Hold(m.User, m.Session, a.l.clock.running+roster.ReturnWait.Microseconds())
}

// holdLost keeps the seat of a player whose session has expired. A session's grace period also
// passes while the server is down, so the player gets what remains of it in the match's own time.
func (a *attendance) holdLost(m *roster.Member) {
	l := a.l
	if !l.rules.Defined { // the handler has let the player go
		a.holdBriefly(m)
		return
	}
	now := l.clock.running
	awaySince := now
	if m.Away {
		awaySince = m.AwaySince
	}
	graceEnds := max(now, awaySince+l.host.SessionGrace.Microseconds())
	until := graceEnds + roster.ReturnWait.Microseconds()
	l.roster.Hold(m.User, m.Session, max(until, l.vacancy.holdsFounderUntil()))
}

// holdAfterDowntime gives a held seat of a resumed match its whole time again.
func (a *attendance) holdAfterDowntime(user grid.ID, lost grid.SessionID) {
	a.holdLost(&roster.Member{User: user, Session: lost})
}

// isLeaving reports whether the user is still in the match with a session that has already ended.
func (a *attendance) isLeaving(user grid.ID) bool {
	l := a.l
	for _, s := range l.roster.Sessions(user) {
		ctx, cancel := context.WithTimeout(l.host.ctx, readTimeout)
		ended, _ := session.HasEnded(ctx, l.host.slots(), user, s)
		cancel()
		if ended {
			l.roster.MarkReplaced(s)
			return true
		}
	}
	return false
}

// kick makes the next update remove a session from the stream.
func (a *attendance) kick(s grid.SessionID, why session.Ending) {
	l := a.l
	if !l.roster.Kick(s, why) {
		return
	}
	l.keeper.unsaved = true
	l.keeper.resendKicks()
	l.sharing.syncViewer(s)
	if m := l.roster.Member(s); m.IsSeated() && !l.roster.KeepsSeat(m.User) {
		l.vacancy.awaitsTick = true
	}
}

func (a *attendance) handlesAway() bool {
	h, is := a.l.handler.(AwayHandler)
	return is && h.HandlesAway()
}

// syncAway tells the handler who has gone away and who is back. The sessions in wentAway were away
// at some time since the last call.
func (a *attendance) syncAway(
	stream map[grid.SessionID]roster.Listing, wentAway map[grid.SessionID]bool,
) {
	a.setAway(true, func(m *roster.Member) bool {
		return stream[m.Session].Away || wentAway[m.Session]
	})
	// Only now, because a crash during that step must not lose these returns.
	a.setAway(false, func(m *roster.Member) bool { return !stream[m.Session].Away })
}

func (a *attendance) setAway(away bool, selected func(*roster.Member) bool) {
	l := a.l
	changed := l.roster.Members(func(m *roster.Member) bool {
		return m.IsSeated() && m.Away != away && selected(m)
	})
	if len(changed) == 0 {
		return
	}
	kind := awayCallback
	if !away {
		kind = backCallback
	}
	for _, m := range changed {
		l.roster.SetAway(m.Session, away, l.clock.running)
		if !away {
			l.sharing.reconnected(m.Session)
		}
	}
	l.deliver(callback{kind: kind, players: playersOf(changed)})
}

// awayPlayers returns the players who are away, starting with the one who went first.
func (a *attendance) awayPlayers() []*roster.Member {
	if a.l.roster.Away() == 0 {
		return nil
	}
	all := a.l.roster.Members(func(m *roster.Member) bool { return m.IsSeated() && m.Away })
	slices.SortStableFunc(all,
		func(x, y *roster.Member) int { return cmp.Compare(x.AwaySince, y.AwaySince) })
	return all
}

// unseat reports an away player to the handler as having left. The session stays on the stream, so
// sync asks the handler again if it returns.
func (a *attendance) unseat(m *roster.Member, isReplaced bool) {
	l := a.l
	a.remove(m)
	isReplaced = isReplaced && a.handlesAway()
	if isReplaced && !m.Kicked {
		l.roster.MarkReplaced(m.Session)
		a.holdBriefly(m)
	}
	l.record.Size = l.roster.Players()
	left := Leaver{Player: playerOfMember(m), Disconnected: true, Replaced: isReplaced}
	l.deliver(callback{kind: leaveCallback, leavers: []Leaver{left}})
}
