package wire

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/party"
)

// The anybody type is a match handler that accepts every player.
type anybody struct{ authoritative.Handler }

func (anybody) Init([]byte) (authoritative.Settings, error) {
	return authoritative.Settings{Rate: 1, Label: `{"map":"cave"}`}, nil
}
func (anybody) JoinAttempt(int64, *authoritative.Applicant) (bool, string, error) {
	return true, "", nil
}
func (anybody) Signal(_ int64, data string) (string, error) { return "got " + data, nil }
func (anybody) Loop(int64, []authoritative.Input) error     { return nil }
func (anybody) Terminate(int64) error                       { return nil }
func (anybody) Rules() authoritative.Rules                  { return authoritative.Rules{MaxSpectators: 1} }

// hosts is a match host that gives every match the same id.
type hosts struct{ *authoritative.Host }

func newHosts(w *world) hosts {
	h := authoritative.NewHost(authoritative.Options{Cluster: authoritative.Alone{}, Clock: clock.Real(),
		Open:  func(string, grid.ID, authoritative.Dispatcher) (authoritative.Handler, error) { return anybody{}, nil },
		Rules: func(string) (authoritative.Rules, bool) { return authoritative.Rules{Offered: true}, true }})
	h.Connect(calls{world: w})
	w.Cleanup(func() { h.Close(context.Background()) })
	return hosts{h}
}

func (hosts) Place(context.Context, string) grid.ID {
	return match.NewID(match.Authoritative, grid.ID{0: 0x4d, 15: 0x02})
}

// authoritativeVectors returns the test vectors for authoritative matches.
func authoritativeVectors(w *world) goldens {
	all, id := goldens{}, hosts{}.Place(w.Context(), "arena")
	w.ask(all, "match_create", "an authoritative match", &w.server, readOf(authoritative.KindCreate, grid.Leader, 80,
		&authoritative.CreateRequest{Module: "arena", Params: `{"size":4}`}), names("module", "params"), names("id"))
	w.ask(all, "match_get", "what lists say of it", &w.bob, readOf(authoritative.KindGet, grid.Leader, 81,
		&authoritative.GetRequest{ID: id}), names("id"), names("id", "open", "size", "label", "module", "rate"))
	w.ask(all, "match_signal", "a text for its handler", &w.server, readOf(authoritative.KindSignal, grid.Leader, 82,
		&authoritative.SignalRequest{ID: id, Data: "ping"}), names("id", "data"), names("data"))
	w.ask(all, "match_join", "a player joins it", &w.bob, readOf(authoritative.KindJoin, grid.Leader, 83,
		&authoritative.JoinRequest{ID: id, Metadata: map[string]string{"team": "red"}}),
		names("id", "metadata"), names("stream", "label", "players"))
	w.ask(all, "match_watch", "a spectator joins it", &w.alice, readOf(authoritative.KindWatch, grid.Leader, 101,
		&authoritative.WatchRequest{ID: id}), names("id", "code", "paced"), names("stream", "label", "players"))
	return all
}

// playVectors returns the test vectors for a party that finds a match.
func playVectors(w *world) goldens {
	all, team := goldens{}, grid.ID{0: 0x70, 15: 0x03}
	w.serve(&w.alice, writeOf(party.KindCreate, 1, 1, 1,
		&party.SettingsRequest{Party: team, Size: 2}))
	w.ask(all, "match_play", "seats for a party", &w.alice, readOf(authoritative.KindPlay, grid.Leader, 84,
		&authoritative.PlayRequest{Module: "arena", Code: "KJ4Q", Params: `{"map":"ice"}`, Party: team}),
		names("module", "code", "params", "party", "users", "except"), names("id", "code"))
	w.push(all, "match_seated", "the members learn of it", authoritative.KindSeated,
		names("stream", "match", "module", "code", "params"))
	w.ask(all, "match_find_code", "the match that has a code", &w.bob, readOf(authoritative.KindFind, grid.Leader, 102,
		&authoritative.FindRequest{Module: "arena", Code: "kj-4q"}), names("module", "code"), names("id", "code"))
	return all
}
