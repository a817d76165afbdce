package main

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/party"
)

// The fixture's parties, identified by the first byte of their ids.
const (
	partyOfPlayer = 1 + iota // led by the player, with Eve as a member
	partyOfAll               // led by Eve, with all callers as members
	partyOfEve               // open, with Eve as the only member
	partyNew                 // not created yet
)

// party returns the id of a fixture party.
func (s *fixture) party(which byte) grid.ID {
	id := s.user
	id[0] = which
	return id
}

// listsParty returns a search that finds the party of the second test player (Eve) by its label.
func (s *fixture) listsParty() *directory.Search {
	return &directory.Search{Query: "+label:" + s.name}
}

func parties() []rule {
	one := func(o grid.Operation[*party.Request, struct{}], which byte) *request {
		return ask(o, func(s *fixture) *party.Request {
			return &party.Request{Party: s.party(which)}
		})
	}
	settings := func(
		o grid.Operation[*party.SettingsRequest, struct{}], which byte,
	) *request {
		return ask(o, func(s *fixture) *party.SettingsRequest {
			return &party.SettingsRequest{
				Party: s.party(which), Label: "new"}
		})
	}
	onMember := func(
		o grid.Operation[*party.MemberRequest, struct{}], of func(*fixture) grid.SessionID,
	) *request {
		return ask(o, func(s *fixture) *party.MemberRequest {
			return &party.MemberRequest{Party: s.party(partyOfPlayer), Session: of(s)}
		})
	}
	member := func(s *fixture) grid.SessionID { return s.eveSession }
	applicant := func(s *fixture) grid.SessionID { return s.applicant }
	return []rule{{
		what: "create a party", may: anyone, ask: settings(party.Create, partyNew),
	}, {
		what: "join an open party by its id", may: anyone,
		ask: ask(party.Join, func(s *fixture) *party.Request {
			return &party.Request{Party: s.party(partyOfEve)}
		}),
	}, {
		what: "leave a party", may: anyone, ask: one(party.Leave, partyOfAll),
	}, {
		what: "see who is in a party that the player leads", may: own | backend,
		ask: ask(party.Get, func(s *fixture) *party.Request {
			return &party.Request{Party: s.party(partyOfPlayer)}
		}),
		shows: "{eve}",
	}, {
		what: "find a party that is not hidden, by its label", may: anyone,
		ask: ask(party.List, (*fixture).listsParty),
		sdk: "Parties", http: "GET /v2/party?query=%2Blabel:{name}", shows: "{name}",
	}, {
		what: "accept a join request", may: own | backend, ask: onMember(party.Accept, applicant),
	}, {
		what: "remove a member from a party", may: own | backend,
		ask: onMember(party.Remove, member),
	}, {
		what: "promote a member to leader", may: own | backend,
		ask: onMember(party.Promote, member),
	}, {
		what: "change the settings of a party", may: own | backend,
		ask: settings(party.Update, partyOfPlayer),
	}, {
		what: "close a party", may: own | backend, ask: one(party.Close, partyOfPlayer),
	}}
}
