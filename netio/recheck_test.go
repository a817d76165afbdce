package netio

import (
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/wire"
)

// bound answers the gateway's query of whether a session still belongs to a connection.
func (s *fakeShards) bound(body, out []byte) ([]byte, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.written[session.KindBound]++
	return s.sessions.QueryNamed(s.names, session.KindBound, body, out)
}

// serveBoundElsewhere routes the gateway's session checks (session.KindBound) to a fake remote node.
func (s *fakeShards) serveBoundElsewhere() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.boundRemote = true
}

func (s *fakeShards) boundIsRemote() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.boundRemote
}

// silently applies a command and discards its pushes, as if they had been lost.
func (s *fakeShards) silently(t *testing.T, kind grid.Kind, body []byte) {
	t.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.clock++
	turn := &grid.Turn{Stamp: s.clock, Outbox: s, FeatureLevel: latestLevel, Users: s.names}
	if _, err := s.sessions.Apply(turn, kind, body, nil); err != nil {
		t.Fatal(err)
	}
	s.messages = nil
}

// takeOver resumes a peer's session on another node.
func (s *fakeShards) takeOver(t *testing.T, p *peer) {
	r := session.ResumeRequest{
		User: p.welcome.User, Session: p.welcome.Session, Origin: grid.OriginOf(2, 1), Conn: 5,
		Secret: session.SecretOf(p.welcome.Resume.Secret[:]),
	}
	s.silently(t, session.KindResume, r.Append(pack.AppendArray(nil, r.Fields())))
}

// Recheck closes a connection if its session has moved elsewhere and the push that reported the move was lost. It
// queries only the chosen slots.
func TestRecheckEndsWhatIsNotBound(t *testing.T) {
	for _, remote := range []bool{false, true} {
		s := serve(t, nil)
		if remote {
			s.shards.serveBoundElsewhere()
		}
		taken, kept := s.login(), s.login()
		s.shards.takeOver(t, taken)
		s.Recheck(grid.SlotSetOf())
		taken.works()
		if n := s.shards.received(session.KindBound); n != 0 {
			t.Errorf("%d were checked", n)
		}
		s.Recheck(grid.EverySlot())
		taken.goodbye(wire.SessionReplaced)
		kept.works()
	}
}

// Recheck also closes a connection if its session has been detached or has expired.
func TestRecheckEndsWhatIsDetached(t *testing.T) {
	for grace, want := range map[int64]wire.Reason{1e9: wire.CutOff, 1: wire.SessionEnded} {
		s := serve(t, nil)
		p := s.login()
		s.shards.mu.Lock()
		s.shards.clock++
		turn := &grid.Turn{Stamp: s.shards.clock, Outbox: s.shards,
			Fences: grid.Fences{grid.OriginOf(1, 8)}}
		s.shards.sessions.Sweep(turn, grace)
		turn.Stamp += 1e6
		s.shards.sessions.Tick(turn)
		s.shards.mu.Unlock()
		s.Recheck(grid.EverySlot())
		p.goodbye(want)
	}
}

// If Recheck's query about a session fails, the query is retried.
func TestRecheckAsksAgain(t *testing.T) {
	s := serve(t, nil)
	s.shards.serveBoundElsewhere()
	p := s.login()
	s.shards.takeOver(t, p)
	s.shards.fail(&fault.Error{Code: fault.Unavailable, Retry: 1, Message: "planted"})
	s.Recheck(grid.EverySlot())
	read := remoteRead{grid.Leader, session.KindBound}
	s.until("it was asked twice", func() bool { return s.shards.remoteReads(read.level, read.kind) > 1 })
	s.shards.fail(nil)
	p.goodbye(wire.SessionReplaced)
}
