package main

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/hosted"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/grid/turn"
	"github.com/thronggrid/throng/grid/wallet"
	"github.com/thronggrid/throng/netio/client"
	"github.com/thronggrid/throng/netio/credential"
	"github.com/thronggrid/throng/netio/wire"
)

// liveFixture is a fixture that exists on the server, with its connected callers.
type liveFixture struct {
	fixture
	callers map[caller]*actor
	eveConn *wireClient // the connection of the second test player, Eve
	state   []string    // the results of its probes right after setup
}

// fixture returns the current test fixture if no request has modified it, and otherwise creates a new one.
func (v *testServer) fixture(t *testing.T) *liveFixture {
	t.Helper()
	if v.set != nil {
		return v.set
	}
	v.fixtures++
	s := &liveFixture{name: fmt.Sprint("ann", v.fixtures), key: v.key}
	ann, bob := v.player(t, s.name), v.player(t, fmt.Sprint("bob", v.fixtures))
	s.callers = map[caller]*actor{own: ann, other: bob, backend: v.act(t, wire.ProviderServer, v.key)}
	var err error
	s.eveConn, err = dialWire(v.addr, wire.ProviderCustom, "id-of-eve")
	program.Must(t, err)
	s.eve, s.eveSession = s.eveConn.welcome.User, s.eveConn.welcome.Session
	s.user, s.session = ann.sdk.User(), ann.frames.welcome.Session
	s.token, s.refresh = ann.token, ann.refresh
	s.expired = v.expired(t, credential.Login{User: s.user, Username: s.name, Version: 1})
	s.createData(t)
	s.createTournaments(t, v.fixtures)
	s.befriend(t)
	s.group(t)
	s.joinRooms(t)
	s.createParties(t)
	s.createHostedMatch(t)
	s.createTurnMatch(t)
	s.createTickets(t, v)
	for _, read := range v.probes(s) {
		s.state = append(s.state, read())
	}
	v.set = s
	return s
}

// player logs a player in on every protocol. The HTTP login comes first, because that login sets the username.
func (v *testServer) player(t *testing.T, name string) *actor {
	t.Helper()
	id := "id-of-" + name
	reply, err := v.http(program.Basic(program.APIKey),
		`POST /v2/account/authenticate/custom?username=`+name+` {"id": "`+id+`"}`)
	var tokens struct {
		Token   string
		Refresh string `json:"refresh_token"`
	}
	program.Must(t, err, json.Unmarshal([]byte(reply), &tokens))
	a := v.act(t, wire.ProviderCustom, id)
	a.token, a.refresh = tokens.Token, tokens.Refresh
	return a
}

// createData creates the boards and other stored data of the fixture's player.
func (s *liveFixture) createData(t *testing.T) {
	t.Helper()
	ctx, backend := t.Context(), s.callers[backend].sdk
	for _, board := range []string{s.board(), s.official()} {
		_, err := backend.CreateBoard(ctx,
			leaderboard.CreateRequest{Board: board, Authoritative: board == s.official(), Schedule: "0 0 29 2 *"})
		program.Must(t, err)
		_, err = backend.Submit(ctx, leaderboard.SubmitRequest{Board: board, Owner: s.user, Score: 1})
		program.Must(t, err)
	}
	for _, key := range objectKeys {
		_, err := backend.WriteObjects(ctx, s.object(key))
		program.Must(t, err)
	}
	_, err := backend.UpdateWallets(ctx, wallet.Change{User: s.user, Amounts: wallet.Amounts{"coins": 7}})
	program.Must(t, err, backend.Link(ctx, s.user, s.device(), ""))
	_, err = backend.RecordPurchases(ctx, *s.purchase("no_ads"))
	program.Must(t, err)
	s.lobby, err = backend.StartMatch(ctx, authoritative.CreateRequest{Module: "lobby"})
	program.Must(t, err)
	performer := grid.UserID("performer", s.name) // a player with a seat could not watch
	s.stage, err = backend.SeatPlayers(ctx,
		authoritative.PlayRequest{Module: "stage", Code: s.name, Users: []grid.ID{performer}})
	program.Must(t, err)
	// Only the player's own sessions are probed, so this makes the rule's request a repeat that changes nothing.
	_, err = s.callers[own].frames.ask(watchStage(), &s.fixture)
	program.Must(t, err)
}

// joinRooms puts the players into their rooms. The fixture's player sends a message to one room and leaves it.
func (s *liveFixture) joinRooms(t *testing.T) {
	t.Helper()
	ctx, backend := t.Context(), s.callers[backend].sdk
	join := func(user grid.ID, in grid.SessionID, key, status string) {
		t.Helper()
		_, err := backend.JoinFor(ctx,
			session.JoinRequest{User: user, Session: in, Key: key, Status: status})
		program.Must(t, err)
	}
	for _, a := range s.callers {
		join(a.sdk.User(), a.sdk.Session(), room(s.hall()), "")
		join(a.sdk.User(), a.frames.welcome.Session, room(s.hall()), "")
		join(a.sdk.User(), a.frames.welcome.Session, s.match(false), "")
	}
	join(s.eve, s.eveConn.welcome.Session, s.match(false), "")
	join(s.eve, s.eveConn.welcome.Session, s.match(true), "")
	join(s.user, s.session, s.match(true), "")
	_, err := backend.LeaveFor(ctx, session.LeaveRequest{User: s.user, Session: s.session, Key: s.match(true)})
	program.Must(t, err)
	join(s.eve, s.eveConn.welcome.Session, room(s.hall()), "")
	join(s.eve, s.eveConn.welcome.Session, room(s.left()), "")
	join(s.user, s.session, s.status(), "busy")

	left, err := s.callers[own].sdk.Join(ctx, s.left(), client.JoinOptions{})
	program.Must(t, err)
	_, err = left.Send(ctx, "I was here")
	program.Must(t, err, left.Leave(ctx))
	program.Eventually(t, "all are where they should be", func() bool {
		inHall, err := backend.Room(s.hall()).Count(ctx)
		inLeft, err2 := backend.Room(s.left()).Count(ctx)
		shown, err3 := s.callers[other].sdk.Online(ctx, []grid.ID{s.user})
		program.Must(t, err, err2, err3)
		return inHall == 2*len(s.callers)+1 && inLeft == 1 && len(shown) == 1
	})
}

// createParties creates the parties and adds their members.
func (s *liveFixture) createParties(t *testing.T) {
	t.Helper()
	ann := s.callers[own].frames
	do := func(w *wireClient, r *request) {
		t.Helper()
		_, err := w.ask(r, &s.fixture)
		program.Must(t, err)
	}
	join := func(which byte) *request {
		return ask(party.Join, func(*fixture) *party.Request { return &party.Request{Party: s.party(which)} })
	}
	set := func(o grid.Operation[*party.SettingsRequest, struct{}], which byte, open bool) *request {
		return ask(o, func(*fixture) *party.SettingsRequest {
			label := map[byte]string{partyOfEve: s.name}[which]
			return &party.SettingsRequest{
				Party: s.party(which), Open: open, Size: 8, Label: label}
		})
	}
	do(ann, set(party.Create, partyOfPlayer, true))
	do(s.eveConn, set(party.Create, partyOfAll, true))
	do(s.eveConn, set(party.Create, partyOfEve, true))
	do(s.eveConn, join(partyOfPlayer))
	do(ann, set(party.Update, partyOfPlayer, false))
	for _, a := range s.callers {
		do(a.frames, join(partyOfAll))
	}
	do(ann, ask(matchmaker.Add, func(s *fixture) *matchmaker.Ticket { return ticket(s.user) }))
	bob := s.callers[other].frames
	do(bob, join(partyOfPlayer))
	s.applicant = bob.welcome.Session
	program.Eventually(t, "lists have the match and the party", func() bool {
		backend := s.callers[backend].sdk
		matches, err := backend.Matches(t.Context(), *s.listsMatch())
		parties, err2 := backend.Parties(t.Context(), *s.listsParty())
		program.Must(t, err, err2)
		return len(parties.Entries) == 1 && len(matches.Entries) == 1 &&
			matches.Entries[0].Size == len(s.callers)+1
	})
}

// createHostedMatch lets the player host a match with a snapshot, and Eve join it.
func (s *liveFixture) createHostedMatch(t *testing.T) {
	t.Helper()
	ann, backend := s.callers[own].frames, s.callers[backend].sdk
	do := func(w *wireClient, r *request) {
		t.Helper()
		_, err := w.ask(r, &s.fixture)
		program.Must(t, err)
	}
	do(ann, ask(hosted.Create, func(*fixture) *hosted.CreateRequest {
		return &hosted.CreateRequest{Limit: 8, Code: s.name, Label: s.name, Public: true}
	}))
	found, err := backend.HostedFind(t.Context(), hosted.FindRequest{Code: s.name})
	program.Must(t, err)
	s.hosted = found.ID
	do(ann, enterHosted())
	do(s.eveConn, enterHosted())
	do(ann, storeSnapshot("the first world"))
	program.Eventually(t, "both are in the listed match", func() bool {
		page, err := backend.HostedList(t.Context(), *s.listsHosted())
		count, err2 := s.callers[own].frames.ask(ask(presence.Count, func(*fixture) *presence.CountRequest {
			return &presence.CountRequest{Key: match.Key(s.hosted)}
		}), &s.fixture)
		program.Must(t, err, err2)
		return len(page.Matches) == 1 && strings.Contains(count, "2")
	})
}

func (s *liveFixture) createTurnMatch(t *testing.T) {
	t.Helper()
	backend := s.callers[backend].sdk
	_, err := backend.CreateTurnMatch(t.Context(), *s.duel(0))
	program.Must(t, err)
	program.Eventually(t, "the player's list has the match", func() bool {
		page, err := backend.TurnMatches(t.Context(), turn.ListRequest{User: s.user})
		program.Must(t, err)
		return len(page.Matches) == 1
	})
}
