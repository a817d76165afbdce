package roster

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/session"
)

// model keeps each fact in a map of its own, and derives the rest by search.
type model struct {
	stream   map[grid.SessionID]Listing
	present  map[grid.SessionID]Role
	asked    map[grid.SessionID]request
	kicked   map[grid.SessionID]bool
	away     map[grid.SessionID]bool
	deadline map[grid.ID]int64
	held     map[grid.ID]bool
}

type request struct {
	role  Role
	until int64
}

// Each user has two sessions.
func userOf(s grid.SessionID) grid.ID { return grid.ID{byte(1 + s/2)} }

const sessions = 8

func (m *model) hasSession(user grid.ID, withKicked bool) bool {
	for s, role := range m.present {
		counts := withKicked || !m.kicked[s]
		if role == Player && userOf(s) == user && counts {
			return true
		}
	}
	return false
}

func (m *model) free(user grid.ID) {
	delete(m.deadline, user)
	delete(m.held, user)
}

// describe lists all that a roster tells about its sessions and users.
func describe(r *Roster) string {
	text := fmt.Sprint(r.Players(), r.Playing(), r.Away(), r.Arriving(), r.Kicked(), r.Spectators(), r.Seated())
	for s := range grid.SessionID(sessions) {
		user := userOf(s + 1)
		text += fmt.Sprint(" ", r.IsPlaying(s+1), r.HasSeat(user), r.IsAwaited(user), r.IsHeld(user), r.KeepsSeat(user))
	}
	return text
}

func (m *model) describe() string {
	var players, playing, away, arriving, spectators int
	var seated []grid.ID
	var details string
	count := func(n *int, is bool) {
		if is {
			*n++
		}
	}
	for s := grid.SessionID(1); s <= sessions; s++ {
		role, isPresent := m.present[s]
		asked, hasAsked := m.asked[s]
		isSeated := isPresent && role == Player
		count(&players, isSeated)
		count(&playing, isSeated && !m.kicked[s])
		count(&away, isSeated && m.away[s])
		count(&arriving, !isPresent && hasAsked && asked.role == Player)
		watches := isPresent && role == Spectator
		asksToWatch := !isPresent && hasAsked && asked.role == Spectator
		count(&spectators, watches || asksToWatch)
		user := userOf(s)
		hasSeat := m.hasSession(user, true) || m.deadline[user] != 0
		if hasSeat && !slices.Contains(seated, user) {
			seated = append(seated, user)
		}
		details += fmt.Sprint(" ", isSeated && !m.kicked[s], hasSeat, m.deadline[user] != 0, m.held[user],
			m.held[user] || m.hasSession(user, false))
	}
	return fmt.Sprint(players, playing, away, arriving, len(m.kicked), spectators, seated) + details
}

// run is one history of a roster and its model.
type run struct {
	model
	roster *Roster
	now    int64
	clones map[*Roster]string // with their descriptions at the time
}

func (x *run) ask(t *rapid.T) {
	s := drawSession(t)
	role := rapid.SampledFrom([]Role{Player, Player, Spectator}).Draw(t, "role")
	was, isPresent := x.present[s]
	playerAsksToWatch := isPresent && was == Player && role == Spectator
	if x.kicked[s] || playerAsksToWatch {
		t.Skip("the loop refuses that")
	}
	version := x.roster.Version()
	x.roster.Expect(Member{Session: s, User: userOf(s), Role: role, State: Accepted}, x.now)
	x.asked[s] = request{role, x.now + ArrivalMax.Microseconds()}
	if isPresent && was != role {
		delete(x.present, s)
	}
	isNewRole := !isPresent || was != role
	if role == Player && isNewRole {
		x.deadline[userOf(s)] = max(x.deadline[userOf(s)], x.asked[s].until)
	}
	if role == Spectator && x.roster.Version() != version {
		t.Fatal("a spectator has changed the version")
	}
}

// sync changes the stream, and reads it as the loop does.
func (x *run) sync(t *rapid.T) {
	for range rapid.IntRange(0, 2).Draw(t, "changes") {
		s := drawSession(t)
		delete(x.stream, s)
		if rapid.Bool().Draw(t, "enters") {
			x.stream[s] = Listing{User: userOf(s), Role: x.asked[s].role}
		}
	}
	for _, m := range x.roster.Missing(x.stream) {
		if listing, found := x.stream[m.Session]; found && listing.Role == x.present[m.Session] {
			t.Fatalf("session %d is not missing", m.Session)
		}
		x.roster.Leave(m.Session)
		delete(x.present, m.Session)
		delete(x.away, m.Session)
		if m.Role == Player && !m.Kicked && rapid.Bool().Draw(t, "may return") {
			x.hold(m.Session, x.now+rapid.Int64Range(1, 60e6).Draw(t, "wait"))
		}
	}
	maps.DeleteFunc(x.kicked, func(s grid.SessionID, _ bool) bool { return x.stream[s] == Listing{} })
	for _, m := range x.roster.List(x.stream) {
		if m.State == Outside && rapid.Bool().Draw(t, "stays outside") {
			continue
		}
		x.roster.Join(m.Session)
		x.present[m.Session] = x.stream[m.Session].Role
		delete(x.asked, m.Session)
		if m.Role == Player {
			x.free(m.User)
		}
	}
}

func (x *run) hold(s grid.SessionID, until int64) {
	x.roster.Hold(userOf(s), s, until)
	x.deadline[userOf(s)] = max(x.deadline[userOf(s)], until)
	x.held[userOf(s)] = true
}

func (x *run) kick(t *rapid.T) {
	s := drawSession(t)
	_, isListed := x.stream[s]
	if got, want := x.roster.Kick(s, session.Ending{}), isListed && !x.kicked[s]; got != want {
		t.Fatalf("the kick is new: %v, want %v", got, want)
	}
	if isListed {
		x.kicked[s] = true
		delete(x.asked, s)
	}
}

func (x *run) wait(t *rapid.T) {
	x.now += rapid.Int64Range(0, 20e6).Draw(t, "µs")
	hasLostSeat := false
	for user, until := range x.deadline {
		if until <= x.now {
			hasLostSeat = hasLostSeat || x.held[user]
			x.free(user)
		}
	}
	maps.DeleteFunc(x.asked, func(_ grid.SessionID, r request) bool { return r.until <= x.now })
	if got := x.roster.Expire(x.now); got != hasLostSeat {
		t.Fatalf("a seat was lost: %v, want %v", got, hasLostSeat)
	}
}

func drawSession(t *rapid.T) grid.SessionID {
	return grid.SessionID(rapid.IntRange(1, sessions).Draw(t, "session"))
}

func TestModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		x := &run{roster: New(), now: 1, clones: map[*Roster]string{},
			stream: map[grid.SessionID]Listing{}, present: map[grid.SessionID]Role{},
			asked: map[grid.SessionID]request{}, kicked: map[grid.SessionID]bool{}, away: map[grid.SessionID]bool{},
			deadline: map[grid.ID]int64{}, held: map[grid.ID]bool{}}
		t.Repeat(map[string]func(*rapid.T){
			"ask": x.ask, "sync": x.sync, "sync again": x.sync, "kick": x.kick, "wait": x.wait,
			"away": func(t *rapid.T) {
				s := drawSession(t)
				if x.roster.IsPlaying(s) {
					x.away[s] = !x.away[s]
					x.roster.SetAway(s, x.away[s], x.now)
				}
			},
			"turn away": func(t *rapid.T) {
				user := userOf(drawSession(t))
				x.roster.TurnAway(user)
				x.free(user)
			},
			"clone": func(*rapid.T) {
				// The run continues with either copy, as after an undo.
				other := x.roster
				x.roster = other.Clone()
				x.clones[other] = describe(other)
			},
			"": func(t *rapid.T) {
				if got, want := describe(x.roster), x.model.describe(); got != want {
					t.Fatalf("the roster has\n%s, want\n%s", got, want)
				}
			},
		})
		for clone, want := range x.clones {
			if got := describe(clone); got != want {
				t.Fatalf("a clone has changed from\n%s to\n%s", want, got)
			}
		}
	})
}
