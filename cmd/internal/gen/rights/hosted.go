package main

import (
	"github.com/thronggrid/throng/grid/hosted"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/session"
)

// listsHosted returns a search that finds the player's hosted match by its label.
func (s *fixture) listsHosted() *hosted.ListRequest {
	return &hosted.ListRequest{Query: "+label:" + s.name}
}

func (s *fixture) inHosted() *hosted.Request { return &hosted.Request{ID: s.hosted} }

func enterHosted() *request {
	return ask(session.Enter, func(s *fixture) *session.TrackRequest {
		return &session.TrackRequest{Key: string(match.Key(s.hosted))}
	})
}

func storeSnapshot(data string) *request {
	return ask(hosted.Store, func(s *fixture) *hosted.StoreRequest {
		return &hosted.StoreRequest{ID: s.hosted, Term: 1, Data: []byte(data)}
	})
}

func loadSnapshot() *request { return ask(hosted.Load, (*fixture).inHosted) }

func hostedMatches() []rule {
	return []rule{{
		what: "create a hosted match", may: anyone, idle: true,
		ask: ask(hosted.Create, func(*fixture) *hosted.CreateRequest {
			return &hosted.CreateRequest{Limit: 2}
		}),
	}, {
		what: "find a hosted match by its code", may: anyone, shows: "{name}", sdk: "HostedFind",
		ask: ask(hosted.Find, func(s *fixture) *hosted.FindRequest {
			return &hosted.FindRequest{Code: s.name}
		}),
	}, {
		what: "list the public hosted matches", may: anyone, shows: "{name}", sdk: "HostedList",
		ask: ask(hosted.List, (*fixture).listsHosted),
	}, {
		what: "see who hosts a match that the player is in", may: own | backend, shows: "1",
		ask: ask(hosted.Get, (*fixture).inHosted),
	}, {
		what: "store a snapshot in a match that the player hosts", may: own,
		ask: storeSnapshot("the second world"),
	}, {
		what: "load that snapshot", may: own, idle: true, ask: loadSnapshot(),
	}, {
		what: "change the settings of that match", may: own | backend,
		ask: ask(hosted.Update, func(s *fixture) *hosted.UpdateRequest {
			return &hosted.UpdateRequest{ID: s.hosted, Term: 1, Limit: new(7)}
		}),
	}, {
		what: "approve a guest as a later host", may: own | backend,
		ask: ask(hosted.Approve, func(s *fixture) *hosted.ApproveRequest {
			return &hosted.ApproveRequest{ID: s.hosted, Session: s.eveSession}
		}),
	}, {
		what: "remove a guest from that match", may: own | backend,
		ask: ask(hosted.Remove, func(s *fixture) *hosted.RemoveRequest {
			return &hosted.RemoveRequest{ID: s.hosted, Session: s.eveSession}
		}),
	}, {
		what: "close that match", may: own | backend, ask: ask(hosted.Close, (*fixture).inHosted),
	}}
}
