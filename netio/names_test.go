package netio

import (
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
)

// rename changes a user's name. If lost is set, the resulting pushes are dropped.
func (s *fakeShards) rename(user grid.ID, name string, lost bool) {
	s.queue <- func() {
		s.mu.Lock()
		if s.names == nil {
			s.names = called{}
		}
		s.names[user] = grid.Names{Username: name}
		s.effects.Reset()
		s.clock++
		turn := &grid.Turn{Stamp: s.clock, Outbox: s, FeatureLevel: latestLevel, Users: s.names}
		if !lost {
			turn.Effects = &s.effects
		}
		s.sessions.Renamed(turn, user)
		s.mu.Unlock()
		s.pushes(&s.effects)
	}
	s.wait()
}

// A user's open connections pick up a new username, even if the user's slot is remote or the push is lost. The gateway
// then acknowledges the name to the slot.
func TestRenamed(t *testing.T) {
	for _, lost := range []bool{false, true} {
		for _, remote := range []bool{false, true} {
			s := serve(t, nil)
			if remote {
				s.shards.serveBoundElsewhere()
			}
			player, other, lobby := s.login(), s.login(), roomKey("lobby")
			player.track(lobby)
			other.track(lobby)
			speaksAs := func() string {
				player.done(player.send(kindSign, 0, said(lobby, "")))
				in := pack.NewCursor(other.push(kindSaid))
				in.Array()
				in.Skip()
				return string(in.String())
			}
			if name := speaksAs(); name != "" {
				t.Errorf("speaks as %q without an account", name)
			}
			for _, name := range []string{"Ada", "Eve"} {
				s.shards.rename(player.welcome.User, name, lost)
				if lost {
					s.Recheck(grid.EverySlot())
				}
				s.until("the player speaks as "+name, func() bool { return speaksAs() == name })
			}
			s.until("the gateway said so", func() bool { return s.shards.known(player.welcome.User) })
		}
	}
}

// known reports whether all gateways have acknowledged the user's name.
func (s *fakeShards) known(user grid.ID) bool {
	sent := make(chan bool)
	s.queue <- func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		outbox := new(fakeOutbox)
		session.SendOnceKnown(&grid.Turn{Outbox: outbox}, user, 1, 1, nil)
		turn := &grid.Turn{Stamp: s.clock, Outbox: outbox, FeatureLevel: latestLevel}
		body := outbox.sent[0]
		_, err := s.sessions.Apply(turn, session.KindOnceKnown, body, nil)
		sent <- err == nil && len(outbox.sent) == 2
	}
	return <-sent
}

// fakeOutbox records the bodies of sent messages.
type fakeOutbox struct{ sent [][]byte }

func (o *fakeOutbox) Send(_ grid.Slot, _ grid.Kind, body []byte) {
	o.sent = append(o.sent, append([]byte(nil), body...))
}
