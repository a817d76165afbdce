package main

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
)

// match returns the stream key of the test match that all callers have joined. If ofEve is set, it
// returns the key of a match whose only member is the second player, Eve.
func (s *fixture) match(ofEve bool) string {
	id := s.user
	if ofEve {
		id = s.eve
	}
	return string(grid.AppendKey(nil, grid.StreamMatch, id[:]))
}

// listsMatch returns a match search that finds the test match which all callers have joined. The
// search's cursor points just before that match's id.
func (s *fixture) listsMatch() *directory.Search {
	before := s.user
	before[14], before[15] = 0, 0
	return &directory.Search{Limit: 1, Cursor: before[:], Authoritative: new(false)}
}

func watchStage() *request {
	return ask(authoritative.Watch, func(s *fixture) *authoritative.WatchRequest {
		return &authoritative.WatchRequest{ID: s.stage, Code: s.name}
	})
}

func matches() []rule {
	send := func(ofEve bool) *request {
		return ask(match.Send, func(s *fixture) *match.SendRequest {
			return &match.SendRequest{Key: s.match(ofEve), Data: []byte("I move")}
		})
	}
	return []rule{{
		what: "join a relayed match by its id", may: anyone,
		ask: ask(session.Enter, func(s *fixture) *session.TrackRequest {
			return &session.TrackRequest{Key: s.match(true)}
		}),
	}, {
		what: "send data to a match after joining it", may: anyone, ask: send(false),
	}, {
		what: "send data to a match without joining it", may: backend, ask: send(true),
	}, {
		what: "list matches and their sizes", may: anyone,
		ask: ask(match.List, (*fixture).listsMatch), sdk: "Matches", shows: "{user}",
	}, {
		what: "list a match's players without joining it", may: backend,
		ask: ask(presence.List, func(s *fixture) *presence.ListRequest {
			return &presence.ListRequest{Key: []byte(s.match(true))}
		}),
		shows: "{eve}",
	}, {
		what: "start an authoritative match", may: backend, sdk: "StartMatch", idle: true,
		ask: ask(authoritative.Create, func(*fixture) *authoritative.CreateRequest {
			return &authoritative.CreateRequest{Module: "lobby"}
		}),
	}, {
		what: "join an authoritative match, if its handler accepts", may: anyone,
		ask: ask(authoritative.Join, func(s *fixture) *authoritative.JoinRequest {
			return &authoritative.JoinRequest{ID: s.lobby}
		}),
	}, {
		what: "find or create a match that the game offers, and get a seat",
		may:  own | other, sdk: "SeatPlayers", idle: true,
		refused: fault.InvalidArgument, // a backend must name the players
		ask: ask(authoritative.Play, func(*fixture) *authoritative.PlayRequest {
			return &authoritative.PlayRequest{Module: "lobby"}
		}),
	}, {
		what: "reserve seats in a match for other players", may: backend, idle: true,
		ask: ask(authoritative.Play, func(s *fixture) *authoritative.PlayRequest {
			return &authoritative.PlayRequest{Module: "lobby", Users: []grid.ID{s.user}}
		}),
	}, {
		what: "find an authoritative match by its code", may: anyone, idle: true,
		ask: ask(authoritative.Find, func(s *fixture) *authoritative.FindRequest {
			return &authoritative.FindRequest{Module: "stage", Code: s.name}
		}),
	}, {
		what: "watch a match that admits spectators, with its code", may: anyone, idle: true,
		ask: watchStage(),
	}, {
		what: "read an authoritative match's label", may: anyone, shows: "the lobby",
		ask: ask(authoritative.Get, func(s *fixture) *authoritative.GetRequest {
			return &authoritative.GetRequest{ID: s.lobby}
		}),
	}, {
		what: "signal an authoritative match", may: backend, shows: "the moon is full",
		ask: ask(authoritative.Signal, func(s *fixture) *authoritative.SignalRequest {
			return &authoritative.SignalRequest{ID: s.lobby, Data: "the moon is full"}
		}),
	}}
}
