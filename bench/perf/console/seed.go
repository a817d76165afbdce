package console

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/perf/imports"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/party"
)

//go:embed extra.sql
var extraRows string

//go:embed game.lua
var module string

const (
	onlinePlayers = 200 // each has a match, a party and a matchmaker ticket
	auditedCalls  = 1000
)

// importGame starts the servers, and fills them with the game of the import benchmark.
func (b *bench) importGame(ctx context.Context) error {
	path, err := b.TempFile("game.lua", module)
	if err != nil {
		return err
	}
	b.Config.Args = append(b.Config.Args, "--script-dir", filepath.Dir(path))
	game := imports.Options{Players: b.options.Accounts, Nodes: b.options.Nodes}
	return game.Seed(ctx, b.Runner, extraRows)
}

// addLiveData creates the data that an import does not have, and sets b.samples.
func (b *bench) addLiveData(ctx context.Context) error {
	b.Logf("connecting %d players", onlinePlayers)
	backend, err := b.Players.Dial(ctx, 0, player.Backend)
	if err != nil {
		return err
	}
	reply, err := backend.CallFunction(ctx, "samples", "")
	if b.samples, err = process.Decode[map[string]string]([]byte(reply), err); err != nil {
		return err
	}
	err = load.Each(ctx, onlinePlayers, 8, func(i int) error { return b.goOnline(ctx, i) })
	if err != nil {
		return err
	}
	const key = `{"name":"shop","scopes":["players.read"]}`
	if _, err := b.send(ctx, http.MethodPost, "/admin/keys/create", key); err != nil {
		return err
	}
	note := fmt.Sprintf(`{"user_id":%q,"text":"Refunded","request_id":"1"}`, b.samples["user_id"])
	if _, err := b.send(ctx, http.MethodPost, "/admin/note/add", note); err != nil {
		return err
	}
	const stranger = `{"user_id":"00000000-0000-4000-8000-000000000001"}`
	if _, err := b.send(ctx, http.MethodPost, "/admin/players/delete", stranger); err != nil {
		return err
	}
	return load.Each(ctx, auditedCalls, 4, func(int) error {
		_, err := b.send(ctx, http.MethodPost, "/admin/explorer", `{"endpoint":"rpc/log"}`)
		return err
	})
}

func (b *bench) goOnline(ctx context.Context, i int) error {
	c, err := b.Players.Dial(ctx, i, fmt.Sprint("online-", i))
	if err != nil {
		return err
	}
	_, ticketErr := c.AddTicket(ctx, matchmaker.Ticket{Min: 2, Max: 2, Query: "+properties.a:none"})
	_, partyErr := c.CreateParty(ctx, party.Settings{Open: true, Size: 4})
	match, err := c.CreateMatch(ctx)
	if i == 0 && err == nil {
		b.samples["match_id"] = match.ID().String() + "."
	}
	return errors.Join(ticketErr, partyErr, err)
}
