package game

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/walk"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/netio/admin/route"
)

// The routes for parties.
var (
	ListParties = route.New(route.Spec{Name: "party.list", Pattern: "GET /admin/parties",
		Doc: "List parties, including hidden ones", Scope: route.MatchesRead}, listParties)
	CloseParty = route.New(route.Spec{Name: "party.close", Pattern: "POST /admin/parties/close",
		Doc: "Close a party", Scope: route.MatchesWrite, Changes: true}, closeParty)

	partyRoutes = route.List(ListParties, CloseParty)
)

// PartyRequest names a party.
type PartyRequest struct {
	Party route.ID `json:"party_id" audit:"target"`
}

// LiveParty is the JSON form of a party.Party.
type LiveParty struct {
	PartyRequest
	Open     bool          `json:"open"`
	Hidden   bool          `json:"hidden"`
	MaxSize  int           `json:"max_size"`
	Label    string        `json:"label"`
	Leader   Participant   `json:"leader"`
	Members  []Participant `json:"members"`
	Requests []Participant `json:"requests"` // the players who have asked to join
}

// PartiesRequest asks for parties in order of their ids.
type PartiesRequest struct {
	Party string `json:"party_id,omitempty"` // selects one party
	route.Page
}

// PartyList is a page of parties.
type PartyList struct {
	Parties []LiveParty `json:"parties"`
	Cursor  string      `json:"cursor,omitempty"`
}

func participant(m party.Member) Participant { return Participant{route.ID(m.User), m.Username} }

// partyCaller is a backend with a placeholder session, which the operations on parties require.
var partyCaller = grid.Caller{User: grid.ServersUser(), Server: true,
	Session: 1}

func listParties(c *route.Call, q *PartiesRequest) (PartyList, error) {
	keys, cursor, err := keyPage(q.Page, "", func(r walk.KeyRange) ([]string, error) {
		if q.Party == "" {
			return walk.Keys(c, c.Calls, party.KindKeys, r)
		}
		if id, err := parseLiveID(q.Party); err == nil {
			return []string{party.Key(id)}, nil
		}
		return nil, nil // a partly typed id matches no party
	})
	if err != nil {
		return PartyList{}, err
	}
	all, err := fetchEach(keys, func(key string) (LiveParty, error) {
		id := grid.ID([]byte(key[1:]))
		p, err := call.Do(c, c.Calls, partyCaller, party.Get, &party.Request{Party: id})
		x := LiveParty{PartyRequest: PartyRequest{route.ID(id)}, Open: p.Open, Hidden: p.Hidden,
			MaxSize: p.Size, Label: p.Label, Members: convert(p.Members, participant),
			Requests: convert(p.Requests, participant)}
		for _, m := range p.Members {
			if m.Session == p.Leader {
				x.Leader = participant(m)
			}
		}
		return x, err
	})
	return PartyList{all, cursor}, err
}

func closeParty(c *route.Call, q *PartyRequest) (route.Empty, error) {
	_, err := call.Do(c, c.Calls, partyCaller, party.Close, &party.Request{Party: grid.ID(q.Party)})
	return route.Empty{}, err
}
