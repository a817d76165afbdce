package nk

import (
	"cmp"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/grid/script/backend"
)

// nk.match_create(name: string, params?: Data): string - Starts an authoritative match and returns
// its ID.
// Differs: the match runs on [a lightly loaded node](../howto/authoritative.md)
func matchCreate(c Call) {
	if !c.Loaded && c.RunOnce == nil {
		c.RaiseError("match_create at the top level of a match module would run again for every " +
			"match: call it in run_once")
	}
	r := authoritative.CreateRequest{Module: c.CheckString(1), Params: cmp.Or(c.tableJSON(2), "{}")}
	if !c.Loaded && c.CheckMatch != nil {
		c.check("error creating match", c.CheckMatch(r.Module))
	}
	ctx := c.CallContext()
	if !c.Loaded {
		ctx = c.startup.Context(ctx, r)
	}
	created, err := backend.Do(ctx, c.api.Client, authoritative.Create, &r)
	c.check("error creating match", err)
	c.ReturnString(match.Name(created.ID))
}

// nk.match_play(name: string, userIds: string[], code?: string, params?: Data,
// create?: boolean): string - Finds an open match or creates one, reserves seats for the players,
// and returns its ID. If create is false, a match must have the code.
func matchPlay(c Call) {
	r := authoritative.PlayRequest{Code: c.OptString(3, ""), Params: c.tableJSON(4)}
	if create := c.optionalBool(5); create != nil {
		r.Existing = !*create
	}
	isEmpty := c.has(3) && r.Code == ""
	c.expect(!isEmpty || r.Existing, 3, "the code is empty: pass nil or null for a public match")
	c.ReturnString(match.Name(c.play(r).ID))
}

// nk.match_play_new_code(name: string, userIds: string[], params?: Data): CodedMatch - Creates a
// match with an unused code, and reserves seats for the players.
func matchPlayNewCode(c Call) {
	seats := c.play(authoritative.PlayRequest{NewCode: true, Params: c.tableJSON(3)})
	c.Return(Record{{"match_id", match.Name(seats.ID)}, {"code", seats.Code}})
}

// play completes a request with the handler and the users in the first two arguments, and sends it.
func (c Call) play(r authoritative.PlayRequest) authoritative.PlayReply {
	r.Module = c.CheckString(1)
	for _, v := range c.table(2).Table.AppendValues(nil) {
		id, err := grid.ParseID(v.Text())
		c.expect(err == nil, 2, "expects a list of user ids")
		r.Users = append(r.Users, id)
	}
	if c.match != nil { // it would wait for itself
		r.Except = c.match.id
	}
	return must(c, "error finding a match", authoritative.Play, &r)
}

// matchID parses the match ID in the first argument. It returns zero for a well-formed ID that
// cannot belong to any match.
func (c Call) matchID(failure string) grid.ID {
	id, ok := match.ParseName(c.CheckString(1))
	if !ok {
		c.RaiseError("%s: match id invalid", failure)
	}
	return id
}

// nk.match_signal(id: string, data?: string): string - Calls a match's matchSignal handler and
// returns its data.
// Differs: the match runs on [a lightly loaded node](../howto/authoritative.md)
func matchSignal(c Call) {
	const failure = "failed to signal match"
	r := authoritative.SignalRequest{ID: c.matchID(failure), Data: c.OptString(2, "")}
	if c.match != nil && r.ID == c.match.id {
		c.RaiseError("%s: a match would wait for itself", failure)
	}
	c.ReturnString(must(c, failure, authoritative.Signal, &r).Data)
}

// matchGet looks up a match by ID. The script gets nil if the match has ended, or if it is a
// relayed match without players.
// nk.match_get(id: string): Match | null - Returns a running match.
// Differs: results are ordered by ID, not by query score
func matchGet(c Call) {
	const failure = "failed to get match"
	e, err := c.api.Match(c.CallContext(), c.matchID(failure))
	if c.check(failure, err); e == nil {
		c.Return(nil)
	} else {
		c.Return(matchRecord(e))
	}
}

// nk.match_list(limit?: number, authoritative?: boolean, label?: string, minSize?: number,
// maxSize?: number, query?: string): Match[] - Searches for running matches.
// Differs: results are ordered by ID, not by query score
func matchList(c Call) {
	s := directory.Search{Limit: c.OptInt(1, 1), Min: max(c.OptInt(4, 0), 0),
		Query: c.OptString(6, ""), Authoritative: c.optionalBool(2)}
	maxSize, label := c.OptInt(5, -1), c.OptString(3, "")
	if c.has(3) && label == "" && !c.has(6) && s.Authoritative != nil && *s.Authoritative {
		s.Label = &label
	}
	all, err := c.api.Matches(c.CallContext(), s, label, maxSize)
	c.check("failed to list matches", err)
	c.Return(list(all, matchRecord))
}

// nk.party_list(limit?: number, open?: boolean, showHidden?: boolean, query?: string,
// cursor?: string): PartyList - Searches for parties.
// Differs in Lua: never lists hidden parties; each result also has `party_id` and `max_size`
// Differs in JavaScript: never lists hidden parties
func partyList(c Call) {
	all, next, err := c.api.Search(c.CallContext(), party.List, directory.Search{
		Limit: c.intBetween(1, 10, 1, directory.PageMax, "expects limit to be 1-100"),
		Query: c.OptString(4, ""), Cursor: c.cursor(5), Open: c.optionalBool(2)})
	c.check("failed to list parties", err)
	c.returnPageOmitEmpty("parties", list(all, c.partyRecord), next)
}
