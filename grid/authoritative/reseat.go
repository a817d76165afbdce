package authoritative

import (
	"context"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/lobby"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
)

// Two players can end up waiting in separate matches, because one of them was away, or because a
// reservation was not used. A public match with a lone player therefore looks for another match:
//
//  1. It asks the lobby whether there is one, which writes nothing.
//  2. It stops giving out seats, so that two lone players cannot swap places.
//  3. It gets a seat in a match that has a connected player, and whose handler accepts its own.
//  4. It removes the player with the reason "match.reseated". The next Play gets that seat.
//
// Only a player who has joined with JoinRequest.Movable is moved, because other games do not know
// that they must call Play again. Their matches still accept a moved player.

// reseating is the state of that search.
type reseating struct {
	// begun is set once the match has been locked, or has had a message or a second player. A game
	// may be in progress then, so nobody is moved.
	begun bool
	lone  *Applicant // the only player so far, unless begun is set

	searchAt  int64             // in µs
	searching chan searchResult // receives the result of step 1 or 3, or is nil
	refusers  []grid.ID         // the matches that do not admit the lone player
	moving    bool              // from step 2 on
	moved     bool              // from step 4 on
}

type searchResult struct {
	found    bool
	refusers []grid.ID
}

// move makes a call of Play part of step 3. It is a context value, under moveKey.
type move struct {
	who      Applicant
	refusers []grid.ID // Play adds to them
}

type moveKey struct{}

const (
	// searchEvery also gives a new player time to show, with a message, that the game has begun.
	searchEvery = 2 * time.Second
	// refusersMax is how many matches may refuse a lone player before the search ends.
	refusersMax = 128
)

func (l *loop) noteBegun() {
	l.begun = true
	l.lone = nil
}

// noteJoined tracks whether the match has had only one player, possibly with several sessions.
func (l *loop) noteJoined(p Player) {
	if l.begun {
		return
	}
	who := l.applied[p.Session]
	who.Player = p
	isPublic := l.lobby != "" && !lobby.HasCode(l.lobby) && l.rules.Offered
	isOnlyUser := l.lone == nil || l.lone.User == p.User
	waitsForOthers := isOnlyUser && l.rules.size() > 1
	if !isPublic || !waitsForOthers || !who.movable {
		l.noteBegun()
		return
	}
	l.lone = &who
	l.delaySearch(l.host.Clock.Micros())
}

// noteAttempt ends the search if the lone player's session joins again and is no longer movable,
// as when a reloaded game joins by id.
func (l *loop) noteAttempt(who *Applicant) {
	isLone := l.lone != nil && l.lone.Session == who.Session
	if isLone && !who.movable {
		l.noteBegun()
	}
}

// delaySearch sets the time of the next search. The interval differs between matches, so that two
// that have refused each other in step 3 do not collide again.
func (l *loop) delaySearch(now int64) {
	// The id's last byte, which is random, picks a fraction of searchEvery.
	spread := searchEvery * time.Duration(l.ID[len(l.ID)-1]) / 256
	l.searchAt = now + (searchEvery + spread).Microseconds()
}

// isLoneWaiting reports whether the lone player is connected, and nobody else is on the way.
func (l *loop) isLoneWaiting() bool {
	if l.lone == nil || len(l.present) != 1 || l.endErr != nil {
		return false
	}
	_, present := l.present[l.lone.Session]
	return present && len(l.awaySince)+len(l.kicked)+len(l.reserved) == 0
}

// reseatIfAlone advances the search. It does not block.
func (l *loop) reseatIfAlone(now int64) {
	if l.searching != nil {
		select {
		case result := <-l.searching:
			l.searching = nil
			l.delaySearch(now)
			l.continueSearch(result)
		default:
		}
		return
	}
	if l.lone == nil || now < l.searchAt {
		return
	}
	l.delaySearch(now)
	if l.isLoneWaiting() && len(l.refusers) < refusersMax {
		l.findOpenMatch()
	}
}

func (l *loop) continueSearch(result searchResult) {
	l.refusers = result.refusers
	switch {
	case !result.found || !l.isLoneWaiting():
		l.moving = false
	case !l.moving:
		l.moving = true
		l.findSeat()
	default:
		l.moved = true
		l.kickWith(l.lone.Session, session.Ending{Cause: session.Reseated})
		l.noteBegun()
	}
}

// findOpenMatch starts step 1.
func (l *loop) findOpenMatch() {
	calls := l.host.slots()
	refusers := l.refusers
	r := lobby.Request{Lobby: l.lobby, Users: []grid.ID{l.lone.User},
		Skip: append(slices.Clone(refusers), l.ID)}
	l.search(func(ctx context.Context) searchResult {
		found, _ := lobby.HasOpen(ctx, calls, r) // the search is repeated anyway
		return searchResult{found, refusers}
	})
}

// findSeat starts step 3.
func (l *loop) findSeat() {
	calls := l.host.slots()
	m := &move{*l.lone, slices.Clone(l.refusers)}
	r := &PlayRequest{Module: l.Module, Users: []grid.ID{l.lone.User}, Except: l.ID}
	l.search(func(ctx context.Context) searchResult {
		ctx = context.WithValue(ctx, moveKey{}, m)
		_, err := call.Do(ctx, calls, grid.Caller{Server: true, Script: true}, Play, r)
		return searchResult{err == nil, m.refusers}
	})
}

// search runs a step in the background. The step must not use the loop.
func (l *loop) search(step func(context.Context) searchResult) {
	result := make(chan searchResult, 1)
	l.searching = result
	l.host.done.Go(func() {
		ctx, cancel := context.WithTimeout(l.host.ctx, commandTimeout)
		defer cancel()
		result <- step(ctx)
		l.inbox.wakeUp()
	})
}

// saveLone encodes the lone player, who is always movable. A match that is saved without one counts
// as begun, because earlier releases do not record that.
func (l *loop) saveLone() string {
	if l.lone == nil {
		return ""
	}
	who := *l.lone
	who.Peer.Addr = "" // as in saveAttempts, addresses are not stored
	return string(who.append(nil))
}

func (l *loop) restoreLone(saved string) {
	who, err := readApplicant(new(pack.NewCursor([]byte(saved))))
	if err != nil {
		l.noteBegun()
		return
	}
	l.lone = &who
	l.delaySearch(l.host.Clock.Micros())
}
