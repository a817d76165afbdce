package main

import (
	"fmt"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/netio/wire"
)

// change describes the first difference from the fixture's state after setup. It returns "" if there is none.
func (v *testServer) change(s *liveFixture) string {
	for i, read := range v.probes(s) {
		if now := read(); now != s.state[i] {
			return fmt.Sprintf("the state has changed from\n%sto\n%s", s.state[i], now)
		}
	}
	return ""
}

// probes returns functions that read the fixture's observable state: the backend's reply to every read, whether the
// first player's token is valid, and the pushes that the second player (Eve) has received.
func (v *testServer) probes(s *liveFixture) (all []func() string) {
	add := func(what string, by caller, r *request) {
		all = append(all, func() string {
			reply, err := s.callers[by].frames.ask(r, &s.fixture)
			return fmt.Sprintln(what, reply, fault.CodeOf(err))
		})
	}
	for _, g := range groups() {
		for _, r := range g.rules {
			if r.ask != nil && r.shows != "" {
				add(r.what, backend, r.ask)
			}
		}
	}
	for which := range byte(partyNew) {
		add(fmt.Sprint("party ", which+1), backend, ask(party.Get, func(*fixture) *party.Request {
			return &party.Request{Party: s.party(which + 1)}
		}))
	}
	for _, c := range []caller{own, other} {
		add("the tickets of "+callers[c], c, ask(matchmaker.Get, func(*fixture) *matchmaker.Request {
			return new(matchmaker.Request)
		}))
	}
	add("in the duel", backend, ask(presence.Count, func(s *fixture) *presence.CountRequest {
		return &presence.CountRequest{Key: match.Key(s.inDuel().Match)}
	}))
	add("the snapshot", own, loadSnapshot())
	token := func() string {
		_, err := v.http("Bearer "+s.token, "GET /v2/account")
		return fmt.Sprintln("token", fault.CodeOf(err))
	}
	pushes := func() string {
		_, err := s.eveConn.exchange(wire.KindPing, []byte{0x90})
		return fmt.Sprintln("eve", s.eveConn.pushes, err)
	}
	return append(all, token, pushes)
}
