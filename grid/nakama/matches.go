package nakama

import (
	"cmp"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/party"
)

var matchMethods = []Method{
	{Name: "ListMatches", Route: "GET /v2/match", Priority: match.List.Priority,
		Handler: Handle(listMatches)},
	{Name: "ListParties", Route: "GET /v2/party", Handler: Handle(listParties)},
	{Name: "GetMatchmakerStats", Route: "GET /v2/matchmaker/stats", Handler: Handle(getStats)},
}

// Match is an entry in the match list. Only authoritative matches have a label, a tick rate and a
// handler name.
type Match struct {
	ID            string  `json:"match_id" pb:"1"`
	Authoritative bool    `json:"authoritative,omitempty" pb:"2"`
	Label         *string `json:"label,omitempty" pb:"3,value"`
	Size          int     `json:"size,omitempty" pb:"4"`
	TickRate      int     `json:"tick_rate,omitempty" pb:"5"`
	HandlerName   string  `json:"handler_name,omitempty" pb:"6"`
}

// NewMatch converts an entry in the match directory to Nakama's form.
func NewMatch(e *directory.Entry) Match {
	out := Match{match.Name(e.ID), e.Rate > 0, nil, e.Size, e.Rate, e.Module}
	if out.Authoritative {
		out.Label = &e.Label
	}
	return out
}

// Party is an entry in the party list.
type Party struct {
	ID      string `json:"party_id" pb:"1"`
	Open    bool   `json:"open,omitempty" pb:"2"`
	MaxSize int    `json:"max_size,omitempty" pb:"4"`
	Label   string `json:"label" pb:"5"`
}

// NewParty converts an entry in the party directory to Nakama's form.
func NewParty(e *directory.Entry) Party {
	return Party{PartyID(e.ID), e.Open, e.Size, cmp.Or(e.Label, "{}")}
}

// PartyID formats a party's ID as Nakama does, with a node name after a dot.
func PartyID(id grid.ID) string { return id.String() + "." + match.Node }

type listMatchesRequest struct {
	Limit         *int    `json:"limit" pb:"1,value"`
	Authoritative *bool   `json:"authoritative" pb:"2,value" query:"blank"`
	Label         *string `json:"label" pb:"3,value"`
	MinSize       *int    `json:"min_size" pb:"4,value"`
	MaxSize       *int    `json:"max_size" pb:"5,value"`
	Query         *string `json:"query" pb:"6,value"`
}

type matchList struct {
	Matches []Match `json:"matches,omitempty" pb:"1"`
}

func listMatches(c *Call, q *listMatchesRequest) (out matchList, err error) {
	label, minSize, maxSize := valueOr(q.Label, ""), valueOr(q.MinSize, 0), valueOr(q.MaxSize, 0)
	limit, err := checkLimit(q.Limit, 10, directory.PageMax)
	switch {
	case err != nil:
		return out, err
	case label != "" && !valueOr(q.Authoritative, true):
		return out, invalid("Label filtering is not supported for non-authoritative matches.")
	case minSize < 0:
		return out, invalid("Minimum size must be 0 or above.")
	case maxSize < 0:
		return out, invalid("Maximum size must be 0 or above.")
	case q.MaxSize != nil && minSize > maxSize:
		return out, invalid(
			"Maximum size must be greater than or equal to minimum size when both are specified.")
	}
	search := &directory.Search{
		Query: valueOr(q.Query, ""), Min: minSize, Limit: limit, Authoritative: q.Authoritative}
	match.Narrow(search, label, maxSize, q.MaxSize != nil)
	page, err := do(c, match.List, search)
	if page.Next != nil && len(page.Entries) < limit { // Nakama's reply has no cursor
		return out, directory.ErrUnfinished
	}
	return matchList{convertAll(page.Entries, NewMatch)}, err
}

type listPartiesRequest struct {
	Limit  *int    `json:"limit" pb:"1,value"`
	Open   *bool   `json:"open" pb:"2,value" query:"blank"`
	Query  *string `json:"query" pb:"3,value"`
	Cursor *string `json:"cursor" pb:"4,value"`
}

type partyList struct {
	Parties []Party `json:"parties,omitempty" pb:"1"`
	Cursor  string  `json:"cursor,omitempty" pb:"2"`
}

func listParties(c *Call, q *listPartiesRequest) (out partyList, err error) {
	limit, cursor, err := pagination{q.Limit, valueOr(q.Cursor, "")}.parse(10, directory.PageMax)
	if err != nil {
		return out, err
	}
	page, err := do(c, party.List,
		&directory.Search{Query: valueOr(q.Query, ""), Open: q.Open, Limit: limit, Cursor: cursor})
	return partyList{convertAll(page.Entries, NewParty), alias.OfCursor(page.Next)}, err
}

// MatchmakerStats describes the waiting tickets and the most recently matched ones.
type MatchmakerStats struct {
	Tickets int          `json:"ticket_count,omitempty" pb:"1"`
	Oldest  time.Time    `json:"oldest_ticket_create_time,omitzero" pb:"2"`
	Last    []completion `json:"completions,omitempty" pb:"3"`
}

type completion struct {
	Added   time.Time `json:"create_time" pb:"1"`
	Matched time.Time `json:"complete_time" pb:"2"`
}

// NewMatchmakerStats converts the matchmaker's statistics to Nakama's form.
func NewMatchmakerStats(s *matchmaker.Stats) MatchmakerStats {
	out := MatchmakerStats{Tickets: s.Tickets}
	if s.Oldest != 0 {
		out.Oldest = exactTime(s.Oldest)
	}
	for _, w := range s.Last {
		out.Last = append(out.Last, completion{exactTime(w.Added), exactTime(w.Matched)})
	}
	return out
}

func getStats(c *Call, _ *Empty) (MatchmakerStats, error) {
	stats, err := do(c, matchmaker.GetStats, new(matchmaker.Request))
	return NewMatchmakerStats(&stats), err
}
