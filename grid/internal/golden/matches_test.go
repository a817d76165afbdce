package golden_test

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/grid/turn"
)

func playMatchmaker(g *game) {
	ann, bob, cat, dan := g.ann, g.bob, g.cat, g.dan
	hooks := matchmaker.Hooks{Matched: func(_ context.Context, tickets []matchmaker.Entrant) grid.ID {
		g.show(tickets)
		return id(0xb0)
	}}
	rounds := make(chan bool)
	defer matchmaker.Start(matchmaker.Options{Calls: g.calls, Clock: g.node, Records: g.node,
		Log: slog.New(slog.DiscardHandler), Leads: func() bool { return <-rounds },
		Hooks: func() matchmaker.Hooks { return hooks }}).Close()
	defer close(rounds)
	round := func() {
		g.step("round")
		rounds <- true
		g.ok()
	}
	ticket := func(n byte, players int) *matchmaker.Ticket {
		return &matchmaker.Ticket{ID: id(n), Min: players, Max: players}
	}

	do(g, ann, matchmaker.Add,
		&matchmaker.Ticket{ID: id(0xb1), Query: "+properties.mode:duel", Properties: `{"rank":5}`,
			Min: 2, Max: 4, Multiple: 2, Patience: 3 * time.Second,
			Wider: []matchmaker.Stage{{After: time.Minute, Query: "+properties.rank:>=1"},
				{After: 2 * time.Minute, Query: "*"}}})
	refuse(g, ann, matchmaker.Add, ticket(0xb2, 1))
	do(g, cat, matchmaker.Add, ticket(0xb2, 9))
	do(g, dan, matchmaker.Add, ticket(0xb3, 8))
	round()
	do(g, ann, account.DisplayName, &account.RenameRequest{Name: "Anna"})
	ann = g.resume(ann, grid.ID{})
	do(g, cat, matchmaker.Remove, &matchmaker.TicketRequest{Ticket: id(0xb2)})
	refuse(g, cat, matchmaker.Remove, &matchmaker.TicketRequest{Ticket: id(0xb2)})
	do(g, dan, session.End, &session.EndRequest{})
	do(g, ann, matchmaker.Get, &matchmaker.Request{})
	g.step("waiting").ok(matchmaker.ListWaiting(g.ctx, g.calls, 1, 5))
	g.snapshot()
	round()
	do(g, bob, matchmaker.Add, &matchmaker.Ticket{ID: id(0xb4), Properties: `{"mode":"duel"}`, Min: 2, Max: 2})
	round()
	do(g, ann, matchmaker.Get, &matchmaker.Request{})
	refuse(g, ann, matchmaker.Add, ticket(0xb5, 2))
	g.snapshot()
	do(g, ann, matchmaker.Confirm, &matchmaker.TicketRequest{Ticket: id(0xb1)})
	do(g, bob, matchmaker.Confirm, &matchmaker.TicketRequest{Ticket: id(0xb4)})
	g.step("has_seat").ok(g.services.HasSeat(g.ctx, ann.User, match.Key(id(0xb0))))

	p := id(0xb6)
	do(g, ann, party.Create, &party.SettingsRequest{Party: p, Open: true, Size: 4})
	do(g, bob, party.Join, &party.Request{Party: p})
	do(g, ann, matchmaker.AddParty, &matchmaker.PartyRequest{Ticket: *ticket(0xb7, 2), Party: p, NeverAlone: true})
	refuse(g, bob, matchmaker.AddParty, &matchmaker.PartyRequest{Ticket: *ticket(0xb8, 3), Party: p})
	g.snapshot()
	do(g, bob, party.Leave, &party.Request{Party: p})
	do(g, ann, matchmaker.AddParty, &matchmaker.PartyRequest{Ticket: *ticket(0xb8, 2), Party: p})
	do(g, cat, matchmaker.Add, ticket(0xb9, 2))
	hooks.Matched = nil
	round()
	do(g, ann, matchmaker.GetStats, &matchmaker.Request{})
}

// hosts records the messages to the host of authoritative matches.
type hosts struct {
	*authoritative.Host
	node *node
}

func (h *hosts) Ask(ctx context.Context, id grid.ID, message []byte) ([]byte, error) {
	answer, err := h.Host.Ask(ctx, id, message)
	h.node.addOnce("ask %s -> %s", hexOf(message), outcome(answer, err))
	return answer, err
}

// stopped is a clock at which matches never tick.
type stopped struct{ *node }

func (stopped) Micros() int64 { return 1_900_000_000e6 }

func (g *game) startHost() {
	g.hosts.Host = authoritative.NewHost(authoritative.Options{Cluster: authoritative.Alone{}, Gateways: g.node,
		Clock: stopped{g.node}, Log: slog.New(slog.DiscardHandler),
		Open: func(_ string, _ grid.ID, d authoritative.Dispatcher) (authoritative.Handler, error) {
			return &arena{node: g.node, to: d}, nil
		}})
	g.hosts.Connect(g.calls)
}

// arena is a match handler that records its arguments. A signal makes it kick the last player, or end the match.
type arena struct {
	node *node
	to   authoritative.Dispatcher
	last grid.SessionID
}

func (a *arena) Init(params []byte) (authoritative.Settings, error) {
	a.node.show(params)
	return authoritative.Settings{Rate: 5, Label: `{"mode":"arena"}`, Checkpoint: time.Minute}, nil
}

func (a *arena) Restore(tick int64, s authoritative.Settings, state []byte) error {
	a.node.show(tick, s, state)
	return nil
}

func (a *arena) JoinAttempt(_ int64, who *authoritative.Applicant) (bool, string, error) {
	a.node.show(who)
	return who.Username != "dan", "not invited", nil
}

func (a *arena) Join(_ int64, who []authoritative.Player) error {
	a.last = who[0].Session
	return nil
}

func (a *arena) Signal(_ int64, data string) (string, error) {
	if data == "end" {
		return "ended", authoritative.ErrOver
	}
	a.to.Kick(a.last)
	a.to.SetLabel(`{"mode":"duel"}`)
	return "kicked", nil
}

func (*arena) Save() ([]byte, error)                     { return []byte("state"), nil }
func (*arena) StateJSON() ([]byte, error)                { return []byte(`{"a":1}`), nil }
func (*arena) Leave(int64, []authoritative.Leaver) error { return nil }
func (*arena) Loop(int64, []authoritative.Input) error   { return nil }
func (*arena) Terminate(int64) error                     { return nil }

func playMatches(g *game) {
	ann, bob, server := g.ann, g.bob, g.server
	relayed := string(match.Key(match.NewID(match.Relayed, id(0xc1))))
	do(g, ann, session.Enter, &session.TrackRequest{Key: relayed})
	do(g, bob, session.Enter, &session.TrackRequest{Key: relayed})
	relay(g, ann, match.Send, &match.SendRequest{Key: relayed, OpCode: 3, Data: []byte("data"),
		To: []grid.SessionID{bob.Session, g.cat.Session}, Reliable: true})

	g.startHost()
	defer func() { g.hosts.Close(g.ctx) }()
	m := do(g, server, authoritative.Create, &authoritative.CreateRequest{Module: "arena", Params: `{"a":1}`}).ID
	ann.Peer = &grid.Peer{Addr: "192.0.2.1:7350", Expires: 1_900_000_001, Vars: map[string]string{"a": "b"}}
	for _, c := range []grid.Caller{ann, bob} {
		do(g, c, authoritative.Join, &authoritative.JoinRequest{ID: m, Metadata: map[string]string{"c": "d", "e": "f"}})
		g.step("tick").ok(g.hosts.Step(g.ctx, m, true, 0))
	}
	refuse(g, g.dan, authoritative.Join, &authoritative.JoinRequest{ID: m})
	do(g, server, authoritative.Signal, &authoritative.SignalRequest{ID: m, Data: "kick"})
	do(g, ann, authoritative.Get, &authoritative.GetRequest{ID: m})
	do(g, ann, match.List, &directory.Search{Min: 1, Limit: 5})
	do(g, ann, match.List, &directory.Search{Empty: true})
	g.step("inspect").ok(authoritative.Inspect(g.ctx, &g.hosts, m))
	g.step("stop").hosts.Close(g.ctx)
	g.ok()
	g.snapshot()

	g.step("take_over").startHost()
	g.hosts.Follow()
	g.ok()
	do(g, server, authoritative.Signal, &authoritative.SignalRequest{ID: m, Data: "end"})
	refuse(g, ann, authoritative.Get, &authoritative.GetRequest{ID: m})
}

// rules is the game's code. The turn passes to the next player who has not left, until a move says "win".
type rules struct{ node *node }

func (rules) Call(_ context.Context, _ *grid.Caller, name, payload, query string) (string, error) {
	return name + " " + payload + " " + query, nil
}

func (r rules) Decide(_ context.Context, m *turn.Match, e turn.Event) (turn.Outcome, error) {
	r.node.show(m, e)
	o := turn.Outcome{State: append(slices.Clone(m.State), e.Data...), Time: time.Hour}
	var playing []grid.ID
	for i, p := range m.Players {
		o.Views = append(o.Views, fmt.Sprintf(`{"seat":%d}`, i+1))
		if !p.Left && (e.Cause != turn.Left || p.User != e.User) {
			playing = append(playing, p.User)
		}
	}
	if e.Data != "win" {
		o.Next = []grid.ID{playing[int(m.Turn)%len(playing)]}
	}
	return o, nil
}

func playTurns(g *game) {
	ann, bob, cat, dan, server := g.ann, g.bob, g.cat, g.dan, g.server
	create := turn.CreateRequest{Key: id(0xd1), Game: "chess",
		Players: []grid.ID{ann.User, bob.User, cat.User, dan.User},
		Params:  `{"a":1}`}
	m := do(g, server, turn.Create, &create).Match
	refuse(g, server, turn.Create, &turn.CreateRequest{Key: id(0xd1), Game: "go", Players: create.Players})
	do(g, server, turn.Create, &turn.CreateRequest{Key: id(0xd2), Game: "go", Players: []grid.ID{ann.User}})
	do(g, bob, session.Enter, &session.TrackRequest{Key: string(match.Key(m))})
	refuse(g, bob, turn.Play, &turn.PlayRequest{Match: m, Turn: 1, Data: []byte("early")})
	do(g, ann, turn.Play, &turn.PlayRequest{Match: m, Turn: 1, Data: []byte("e4")})
	do(g, server, turn.Get, &turn.Request{Match: m, User: bob.User})
	refuse(g, ann, turn.Get, &turn.Request{Match: id(0xd3)})
	page := do(g, ann, turn.List, &turn.ListRequest{Limit: 1})
	do(g, server, turn.List, &turn.ListRequest{User: ann.User, Cursor: page.Next})
	do(g, dan, turn.Leave, &turn.Request{Match: m})
	g.pass(time.Hour)
	g.step("read").ok(turn.Read(g.ctx, g.calls, m))
	do(g, server, turn.Settle, &turn.Request{Match: m})
	g.erase(cat)
	g.snapshot()
	do(g, server, turn.Settle, &turn.Request{Match: m})
	do(g, server, turn.Play, &turn.PlayRequest{Match: m, User: ann.User, Turn: 5, Data: []byte("win")})
	do(g, bob, turn.Leave, &turn.Request{Match: m})
	g.snapshot()
	g.pass(turn.Kept)
}
