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

// reseater runs that search.
type reseater struct {
	l *loop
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
	lobby    string    // the key of the one in which it waits
	refusers []grid.ID // Play adds to them
}

type moveKey struct{}

const (
	// searchEvery also gives a new player time to show, with a message, that the game has begun.
	searchEvery = 2 * time.Second
	// refusersMax is how many matches may refuse a lone player before the search ends.
	refusersMax = 128
)

func (r *reseater) noteBegun() {
	r.begun = true
	r.lone = nil
}

// noteJoined tracks whether the match has had only one player, possibly with several sessions.
func (r *reseater) noteJoined(who *Applicant) {
	if r.begun {
		return
	}
	l := r.l
	isPublic := l.offer.isPublic() && l.rules.Offered
	isOnlyUser := r.lone == nil || r.lone.User == who.User
	waitsForOthers := isOnlyUser && l.rules.size() > 1
	if !isPublic || !waitsForOthers || !who.movable {
		r.noteBegun()
		return
	}
	r.lone = who
	r.delaySearch(l.host.Clock.Micros())
}

// noteAttempt ends the search if the lone player's session joins again and is no longer movable,
// as when a reloaded game joins by id.
func (r *reseater) noteAttempt(who *Applicant) {
	isLone := r.lone != nil && r.lone.Session == who.Session
	if isLone && !who.movable {
		r.noteBegun()
	}
}

// delaySearch sets the time of the next search. The interval differs between matches, so that two
// that have refused each other in step 3 do not collide again.
func (r *reseater) delaySearch(now int64) {
	// The id's last byte, which is random, picks a fraction of searchEvery.
	spread := searchEvery * time.Duration(r.l.record.ID[len(grid.ID{})-1]) / 256
	r.searchAt = now + (searchEvery + spread).Microseconds()
}

// isLoneWaiting reports whether the lone player is connected, and nobody else is on the way.
func (r *reseater) isLoneWaiting() bool {
	all := r.l.roster
	if r.lone == nil || r.l.endErr != nil || !all.IsPlaying(r.lone.Session) {
		return false
	}
	isAlone := all.Players() == 1 && all.Seats() == 1 && !all.IsAwaited(r.lone.User)
	return isAlone && all.Away()+all.Kicked() == 0
}

// advance continues the search. It does not block.
func (r *reseater) advance(now int64) {
	if r.searching != nil {
		select {
		case result := <-r.searching:
			r.searching = nil
			r.delaySearch(now)
			r.continueSearch(result)
		default:
		}
		return
	}
	if r.lone == nil || now < r.searchAt {
		return
	}
	r.delaySearch(now)
	if r.isLoneWaiting() && len(r.refusers) < refusersMax {
		r.findOpenMatch()
	}
}

func (r *reseater) continueSearch(result searchResult) {
	r.refusers = result.refusers
	switch {
	case !result.found || !r.isLoneWaiting():
		r.moving = false
	case !r.moving:
		r.moving = true
		r.findSeat()
	default:
		r.moved = true
		dispatcher{r.l}.kick(r.lone.Session, session.Ending{Cause: session.Reseated})
		r.noteBegun()
	}
}

// findOpenMatch starts step 1.
func (r *reseater) findOpenMatch() {
	calls := r.l.host.slots()
	refusers := r.refusers
	q := lobby.Request{Lobby: r.l.record.lobby, Users: []grid.ID{r.lone.User},
		Skip: append(slices.Clone(refusers), r.l.record.ID)}
	r.search(func(ctx context.Context) searchResult {
		found, _ := lobby.HasOpen(ctx, calls, q) // the search is repeated anyway
		return searchResult{found, refusers}
	})
}

// findSeat starts step 3.
func (r *reseater) findSeat() {
	calls, own := r.l.host.slots(), &r.l.record
	m := &move{*r.lone, own.lobby, slices.Clone(r.refusers)}
	q := &PlayRequest{Module: own.Module, Users: []grid.ID{r.lone.User}, Except: own.ID}
	r.search(func(ctx context.Context) searchResult {
		ctx = context.WithValue(ctx, moveKey{}, m)
		_, err := call.Do(ctx, calls, grid.Caller{Server: true, Script: true}, Play, q)
		return searchResult{err == nil, m.refusers}
	})
}

// search runs a step in the background. The step must not use the loop.
func (r *reseater) search(step func(context.Context) searchResult) {
	l := r.l
	result := make(chan searchResult, 1)
	r.searching = result
	l.host.done.Go(func() {
		ctx, cancel := context.WithTimeout(l.host.ctx, commandTimeout)
		defer cancel()
		result <- step(ctx)
		l.inbox.wakeUp()
	})
}

// save encodes the lone player, who is always movable. A match that is saved without one counts
// as begun, because earlier releases do not record that.
func (r *reseater) save() string {
	if r.lone == nil {
		return ""
	}
	return string(r.lone.appendSaved(nil))
}

func (r *reseater) restore(saved string) {
	who, err := readApplicant(new(pack.NewCursor([]byte(saved))))
	if err != nil {
		r.noteBegun()
		return
	}
	r.lone = &who
	r.delaySearch(r.l.host.Clock.Micros())
}
