package nk

import (
	"cmp"
	"context"
	"encoding/json"

	"github.com/heroiclabs/nakama-common/api"
	"github.com/heroiclabs/nakama-common/runtime"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/party"
)

func matchID(name string) grid.ID {
	id, valid := match.ParseName(name)
	if !valid {
		check(runtime.ErrMatchIdInvalid)
	}
	return id
}

func (c *call) matchCreate(handler string, params map[string]any) string {
	expect(handler != "", "expects module name")
	r := authoritative.CreateRequest{Module: handler,
		Params: ok(c.game.MatchParams(handler, params))}
	if c.game.Loading() {
		c.ctx = c.startup.Context(c.ctx, r)
	}
	return match.Name(do(c, authoritative.Create, &r).ID)
}

// MatchPlay finds an open match or creates one, reserves seats in it for the users, and returns its
// ID. The code may be empty. Nakama does not have this method.
func (m *Module) MatchPlay(
	ctx context.Context, handler string, userIDs []string, code string, params map[string]any,
) (id string, err error) {
	c := m.begin(ctx)
	defer c.end(&err)
	r := authoritative.PlayRequest{Module: handler, Code: code}
	return match.Name(c.play(ctx, r, userIDs, params).ID), nil
}

// MatchPlayExisting is like MatchPlay, but fails unless a match has the code. Nakama does not have
// this method.
func (m *Module) MatchPlayExisting(
	ctx context.Context, handler string, userIDs []string, code string,
) (id string, err error) {
	c := m.begin(ctx)
	defer c.end(&err)
	r := authoritative.PlayRequest{Module: handler, Code: code, Existing: true}
	return match.Name(c.play(ctx, r, userIDs, nil).ID), nil
}

// MatchPlayNewCode is like MatchPlay, but creates a match with an unused code. Nakama does not have
// this method.
func (m *Module) MatchPlayNewCode(
	ctx context.Context, handler string, userIDs []string, params map[string]any,
) (id, code string, err error) {
	c := m.begin(ctx)
	defer c.end(&err)
	seats := c.play(ctx, authoritative.PlayRequest{Module: handler, NewCode: true}, userIDs, params)
	return match.Name(seats.ID), seats.Code, nil
}

func (c *call) play(
	ctx context.Context, r authoritative.PlayRequest, userIDs []string, params map[string]any,
) authoritative.PlayReply {
	if params != nil {
		r.Params = string(ok(json.Marshal(params)))
	}
	for _, user := range userIDs {
		r.Users = append(r.Users, idOf(user, "user"))
	}
	if own, inMatch := ctx.Value(runtime.RUNTIME_CTX_MATCH_ID).(string); inMatch {
		r.Except = matchID(own) // it would wait for itself
	}
	return do(c, authoritative.Play, &r)
}

func (c *call) matchGet(name string) *api.Match {
	if e := ok(c.api.Match(c.ctx, matchID(name))); e != nil {
		return toMatch(e)
	}
	return nil
}

func (c *call) matchList(
	limit int, authoritative bool, label string, minSize, maxSize *int, query string,
) []*api.Match {
	s := directory.Search{Limit: limit, Authoritative: &authoritative, Query: query,
		Min: max(*cmp.Or(minSize, new(0)), 0)}
	return each(ok(c.api.Matches(c.ctx, s, label, *cmp.Or(maxSize, new(-1)))), toMatch)
}

func (c *call) matchSignal(name, data string) string {
	c.missing = runtime.ErrMatchNotFound
	r := authoritative.SignalRequest{ID: matchID(name), Data: data}
	return do(c, authoritative.Signal, &r).Data
}

func (c *call) partyList(
	limit int, open *bool, _ bool, query, cursor string,
) ([]*api.Party, string) {
	all, next, err := c.api.Search(c.ctx, party.List, directory.Search{Query: query, Open: open,
		Limit: between("limit", limit, 1, directory.PageMax), Cursor: cursorOf(cursor, errCursor)})
	return each(ok(all, err), toParty), alias.OfCursor(next)
}
