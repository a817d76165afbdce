package client

import (
	"context"
	"slices"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/party"
)

// until skips events until it finds one of the given kind.
func until(t *testing.T, ctx context.Context, s *Stream, kind EventKind) Event {
	t.Helper()
	for {
		e, err := s.Next(ctx)
		if err != nil {
			t.Fatalf("no event %d: %v", kind, err)
		}
		if e.Kind == kind {
			return e
		}
	}
}

// TestParty covers creating a party, join requests, leader changes and disbanding.
func TestParty(t *testing.T) {
	n := startNode(t, "127.0.0.1:0")
	ann, bob := connect(t, n.addr, Custom("player-ann")), connect(t, n.addr, Custom("player-bob"))
	ctx := within(t)
	led := must[*Party](t)(ann.CreateParty(ctx, party.Settings{Size: 2, Label: "raid"}))
	joined := make(chan *Party)
	go func() {
		p, err := bob.JoinParty(ctx, led.ID())
		if err != nil {
			t.Errorf("join: %v", err)
		}
		joined <- p
	}()
	asks := until(t, ctx, led.Stream, JoinAsked).Member
	if asks.Session != bob.Session() || asks.User != bob.User() {
		t.Errorf("%+v asks to join", asks)
	}
	if err := led.Accept(ctx, asks.Session); err != nil {
		t.Fatal(err)
	}
	in := <-joined
	if in == nil {
		return
	}
	now := must[party.Party](t)(in.Get(ctx))
	if len(now.Members) != 2 || now.Leader != ann.Session() || now.Label != "raid" {
		t.Errorf("%+v", now)
	}
	if err := led.Update(ctx, party.Settings{Open: true, Label: "duel"}); err != nil {
		t.Fatal(err)
	}
	if e := until(t, ctx, in.Stream, PartyUpdated); e.Settings != (party.Settings{Open: true, Size: 2, Label: "duel"}) {
		t.Errorf("%+v", e.Settings)
	}
	cat := connect(t, n.addr, Custom("player-cat"))
	if _, err := cat.JoinParty(ctx, led.ID()); fault.CodeOf(err) != fault.ResourceExhausted {
		t.Errorf("a full party: %v", err)
	}
	if err := led.Leave(ctx); err != nil {
		t.Fatal(err)
	}
	if e := until(t, ctx, in.Stream, LeaderChanged); e.Member.Session != bob.Session() {
		t.Errorf("%+v leads", e.Member)
	}
	third := must[*Party](t)(cat.JoinParty(ctx, led.ID()))
	if err := in.End(ctx); err != nil {
		t.Fatal(err)
	}
	for _, p := range []*Party{in, third} {
		for err := error(nil); err == nil; {
			if _, err = p.Next(ctx); err != nil && fault.CodeOf(err) != fault.Cancelled {
				t.Errorf("the party ends: %v", err)
			}
		}
	}
}

// TestPartyEndsWhileAsked: a pending join fails when the party ends, even if the push is lost.
func TestPartyEndsWhileAsked(t *testing.T) {
	n := startNode(t, "127.0.0.1:0")
	ann, bob := connect(t, n.addr, Custom("player-ann")), connect(t, n.addr, Custom("player-bob"))
	ctx := within(t)
	for _, end := range []func(*Party, context.Context) error{(*Party).End, (*Party).Leave} {
		led := must[*Party](t)(ann.CreateParty(ctx, party.Settings{Size: 2}))
		joined := make(chan error)
		go func() {
			_, err := bob.JoinParty(ctx, led.ID())
			joined <- err
		}()
		until(t, ctx, led.Stream, JoinAsked)
		if err := end(led, ctx); err != nil {
			t.Fatal(err)
		}
		if err := <-joined; fault.CodeOf(err) != fault.Cancelled {
			t.Errorf("who has asked to join a party that ends: %v", err)
		}
	}
	nobody := bob.request(&party.Leave.Op, &party.Request{Party: grid.ID{1}}) // no join request, so no push arrives
	if _, err := bob.enterParty(ctx, grid.ID{1}, nobody); fault.CodeOf(err) != fault.NotFound {
		t.Errorf("where the push is lost: %v", err)
	}
}

// TestPartyEndsWithSession: ending a session removes it from its party.
func TestPartyEndsWithSession(t *testing.T) {
	n := startNode(t, "127.0.0.1:0")
	ann, bob := connect(t, n.addr, Custom("player-ann")), connect(t, n.addr, Custom("player-bob"))
	ctx := within(t)
	led := must[*Party](t)(ann.CreateParty(ctx, party.Settings{Open: true, Size: 3}))
	in := must[*Party](t)(bob.JoinParty(ctx, led.ID()))
	ann.Close()
	until(t, ctx, in.Stream, LeaderChanged)
	now := must[party.Party](t)(in.Get(ctx))
	if !slices.Equal(sessionsOf(now.Members), []grid.SessionID{bob.Session()}) {
		t.Errorf("%+v", now)
	}
}

func sessionsOf(all []party.Member) (ids []grid.SessionID) {
	for _, m := range all {
		ids = append(ids, m.Session)
	}
	return ids
}

// TestPartyOnFirstConnection: a party created right after Dial is not reported as lost.
func TestPartyOnFirstConnection(t *testing.T) {
	c := newClient(addresses{}, Options{})
	p := &Stream{client: c, key: party.Key(grid.ID{1}), party: true, entered: make(chan struct{})}
	if err := c.addStream(p); err != nil {
		t.Fatal(err)
	}
	first := &link{}
	if c.attach(first); p.failure() != nil {
		t.Errorf("with the first session: %v", p.failure())
	}
	if c.attach(first); fault.CodeOf(p.failure()) != fault.Aborted {
		t.Errorf("with another session: %v", p.failure())
	}
}
