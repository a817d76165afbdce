package main

import (
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/wire"
)

// TestTokens checks that an invalid token can neither make HTTP requests nor open a session.
func TestTokens(t *testing.T) {
	v := startServer(t)
	good, err := dialWire(v.addr, wire.ProviderLogin, v.fixture(t).token)
	program.Must(t, err)
	good.Close()
	v.clear()
	for _, k := range tokens() {
		t.Run(k.what, func(t *testing.T) {
			s := v.fixture(t)
			if k.after != nil {
				_, err := s.callers[backend].frames.ask(k.after, &s.fixture)
				program.Must(t, err)
				defer v.clear()
			}
			shown, header := s.fill(k.shown), ""
			if shown != "" {
				header = "Bearer " + shown
			}
			for _, g := range groups() {
				for _, r := range g.rules {
					if r.http == "" {
						continue
					}
					reply, err := v.http(header, s.fill(r.http))
					if fault.CodeOf(err) != fault.Unauthenticated {
						t.Errorf("%s: answered with %.500q, %v", r.what, reply, err)
					}
				}
			}
			_, err := dialWire(v.addr, wire.ProviderLogin, shown)
			if got, want := fault.CodeOf(err), k.answer(); got != want {
				t.Errorf("hello is answered with %v, %v; want %v", got, err, want)
			}
			if change := v.change(s); k.after == nil && change != "" {
				t.Error(change)
			}
		})
	}
}
