package game

import (
	"cmp"
	"context"
	"strconv"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/netio/admin/route"
)

// The routes for live matches.
var (
	ListMatches = route.New(route.Spec{Name: "match.list", Pattern: "GET /admin/matches",
		Doc: "List live or unsettled matches", Scope: route.MatchesRead}, listMatches)
	GetMatch = route.New(route.Spec{Name: "match.get", Pattern: "GET /admin/matches/get",
		Doc: "Show a match", Scope: route.MatchesRead}, getMatch)
	MatchPlayers = route.New(route.Spec{Name: "match.players",
		Pattern: "GET /admin/matches/players", Doc: "List a match's players",
		Scope: route.MatchesRead}, matchPlayers)
	GetMatchState = route.New(route.Spec{Name: "match.state", Pattern: "GET /admin/matches/state",
		Doc: "Show an authoritative match's state", Scope: route.MatchesRead}, getMatchState)
	GetMatchParts = route.New(route.Spec{Name: "match.parts", Pattern: "GET /admin/matches/parts",
		Doc: "List the parts that a match shares", Scope: route.MatchesRead}, getMatchParts)
	SignalMatch = route.New(route.Spec{Name: "match.signal", Pattern: "POST /admin/matches/signal",
		Doc: "Send a signal to an authoritative match", Scope: route.MatchesWrite, Changes: true},
		signalMatch)
	EndMatches = route.New(route.Spec{Name: "match.end", Pattern: "POST /admin/matches/end",
		Doc: "End an authoritative match, or all of a version", Scope: route.MatchesWrite,
		Changes: true, Slow: true}, endMatches)
	SettleMatch = route.New(route.Spec{Name: "match.settle", Pattern: "POST /admin/matches/settle",
		Doc: "Run an unsettled match's ended callback again", Scope: route.MatchesWrite,
		Changes: true, Slow: true}, settleMatch)
	DiscardMatch = route.New(route.Spec{Name: "match.discard",
		Pattern: "POST /admin/matches/discard", Doc: "Delete an unsettled match",
		Scope: route.MatchesWrite, Changes: true}, discardMatch)

	matchRoutes = route.List(ListMatches, GetMatch, MatchPlayers, GetMatchState, GetMatchParts,
		SignalMatch, EndMatches, SettleMatch, DiscardMatch)
)

// MatchHosts is the value in route.Env.Services that reaches authoritative matches.
type MatchHosts struct {
	Hosts         grid.Matches
	Find          func(context.Context, VersionSearch) VersionPage
	FindUnsettled func(context.Context, UnsettledSearch) UnsettledPage
}

// MatchRequest names a match. The id may have the suffix that Nakama's clients see, as in
// "ID.nakama1".
type MatchRequest struct {
	Match string `json:"match_id" audit:"target"`
}

// parseLiveID parses the id of a match or party, and ignores any suffix after a dot.
func parseLiveID(text string) (grid.ID, error) {
	uuid, _, _ := strings.Cut(strings.TrimSpace(text), ".")
	id, err := grid.ParseID(strings.ToLower(uuid))
	if err != nil {
		return id, invalid("%.64q is not a valid id", text)
	}
	return id, nil
}

func parseAuthoritativeID(text string) (grid.ID, error) {
	id, err := parseLiveID(text)
	if err == nil && match.SortOf(id) != match.Authoritative {
		err = invalid("only an authoritative match can be ended, settled or discarded")
	}
	return id, err
}

// LiveMatch describes a match. Only an authoritative match has a label, module and tick rate.
type LiveMatch struct {
	ID            string `json:"match_id"`
	Authoritative bool   `json:"authoritative"`
	Players       int    `json:"players"`
	Label         string `json:"label"`
	Module        string `json:"module"`
	TickRate      int    `json:"tick_rate,omitempty"`
	// Unsettled is set if the match has ended, and waits for an operator.
	Unsettled *Unsettled `json:"unsettled,omitempty"`
}

func liveMatch(e directory.Entry) LiveMatch {
	return LiveMatch{ID: match.Name(e.ID), Authoritative: match.SortOf(e.ID) == match.Authoritative,
		Players: e.Size, Label: e.Label, Module: e.Module, TickRate: e.Rate}
}

// MatchesRequest asks for live matches in order of their ids.
type MatchesRequest struct {
	Query         string `json:"q,omitempty"` // a match id, or a query such as +label.map:cave
	Authoritative *bool  `json:"authoritative,omitempty"`
	Version       int    `json:"version,omitempty"`   // of the modules that the matches run
	Unsettled     bool   `json:"unsettled,omitempty"` // list these instead of live matches
	route.Page
}

// MatchList is a page of matches. A short page need not be the last.
type MatchList struct {
	Matches []LiveMatch `json:"matches"`
	Cursor  string      `json:"cursor,omitempty"`
}

func listMatches(c *route.Call, q *MatchesRequest) (list MatchList, err error) {
	if q.Unsettled {
		return listUnsettled(c, q)
	}
	if q.Version != 0 {
		return listMatchesOfVersion(c, q)
	}
	if _, err := parseLiveID(q.Query); err == nil {
		list.Matches, err = fetchEach([]*MatchRequest{{q.Query}},
			func(r *MatchRequest) (LiveMatch, error) { return getLiveMatch(c, r) })
		return list, err
	}
	r := directory.Search{Query: q.Query, Authoritative: q.Authoritative, Limit: q.Limit}
	if r.Cursor, err = decodeCursor(q.Cursor); err != nil {
		return list, err
	}
	page, err := route.Do(c, match.List, &r)
	return MatchList{convert(page.Entries, liveMatch), encodeCursor(page.Next)}, err
}

func getMatch(c *route.Call, q *MatchRequest) (LiveMatch, error) {
	m, err := getLiveMatch(c, q)
	if fault.CodeOf(err) == fault.NotFound {
		return getUnsettled(c, q.Match, err)
	}
	return m, err
}

func getLiveMatch(c *route.Call, q *MatchRequest) (LiveMatch, error) {
	id, err := parseLiveID(q.Match)
	if err != nil {
		return LiveMatch{}, err
	}
	if match.SortOf(id) == match.Authoritative {
		e, err := route.Do(c, authoritative.Get, &authoritative.GetRequest{ID: id})
		return liveMatch(e), err
	}
	players, err := route.Do(c, presence.Count, &presence.CountRequest{Key: match.Key(id)})
	if err == nil && players.Count == 0 {
		err = fault.New(fault.NotFound, "there is no such match: it may be over")
	}
	return liveMatch(directory.Entry{ID: id, Size: players.Count}), err
}

// Participant is a player in a match, in a party or on a matchmaker ticket.
type Participant struct {
	User     route.ID `json:"user_id"`
	Username string   `json:"username"`
}

// MatchPlayersRequest asks for a match's players.
type MatchPlayersRequest struct {
	MatchRequest
	route.Page
}

// ParticipantList is a page of a match's players.
type ParticipantList struct {
	Players []Participant `json:"players"`
	Cursor  string        `json:"cursor,omitempty"`
}

func matchPlayers(c *route.Call, q *MatchPlayersRequest) (list ParticipantList, _ error) {
	id, badID := parseLiveID(q.Match)
	after, err := numberCursor(q.Cursor)
	if err = cmp.Or(badID, err); err != nil {
		return list, err
	}
	page, err := route.Do(c, presence.List,
		&presence.ListRequest{Key: match.Key(id), After: grid.SessionID(after), Limit: q.Limit})
	list.Players = convert(page.Members,
		func(m presence.Member) Participant { return Participant{route.ID(m.User), m.Username} })
	if page.Next != 0 {
		list.Cursor = strconv.FormatUint(uint64(page.Next), 10)
	}
	return list, err
}

// MatchState is the state of an authoritative match between two ticks, or the last state of an
// unsettled one.
type MatchState struct {
	Tick  int64  `json:"tick,string"`
	State string `json:"state"` // JSON
}

func getMatchState(c *route.Call, q *MatchRequest) (s MatchState, _ error) {
	id, err := parseLiveID(q.Match)
	if err == nil {
		s.Tick, s.State, err = authoritative.Inspect(c, route.Service[MatchHosts](c).Hosts, id)
	}
	return s, err
}

func getMatchParts(c *route.Call, q *MatchRequest) (p authoritative.SharedParts, _ error) {
	id, err := parseLiveID(q.Match)
	if err != nil {
		return p, err
	}
	return authoritative.InspectParts(c, route.Service[MatchHosts](c).Hosts, id)
}

// MatchSignalRequest passes text to the signal function of an authoritative match.
type MatchSignalRequest struct {
	MatchRequest
	Data string `json:"data,omitempty"`
}

// MatchSignalReply holds the text that a match's signal function returned.
type MatchSignalReply struct {
	Data string `json:"data"`
}

func signalMatch(c *route.Call, q *MatchSignalRequest) (MatchSignalReply, error) {
	id, err := parseLiveID(q.Match)
	if err != nil {
		return MatchSignalReply{}, err
	}
	r, err := route.Do(c, authoritative.Signal, &authoritative.SignalRequest{ID: id, Data: q.Data})
	return MatchSignalReply(r), err
}
