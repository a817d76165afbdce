// Package matchmaker tests the matchmaker of a real server, with the Go SDK and modules.
package matchmaker

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/netio/client"
)

func TestMain(m *testing.M) { program.Main(m) }

// scenario is one matchmaker test on a shared server. Its players use a unique game mode, so that they are matched only
// with each other.
type scenario struct {
	*testing.T
	ctx        context.Context
	addr, mode string
}

func (s *scenario) dial(name string, resume []byte) *client.Client {
	s.Helper()
	c, err := program.Dial(s.ctx, s.addr,
		client.Options{Credential: client.Custom(s.mode + "-player-" + name), Resume: resume})
	program.Must(s, err)
	s.Cleanup(func() { c.Close() })
	return c
}

func (s *scenario) ticket(size int, more string) matchmaker.Ticket {
	return matchmaker.Ticket{Min: size, Max: size, Query: "+properties.mode:" + s.mode,
		Properties: fmt.Sprintf(`{"mode":%q%s}`, s.mode, more)}
}

// queue connects a player and adds a matchmaker ticket for a match of the given size.
func (s *scenario) queue(name string, size int, more string) *client.Client {
	s.Helper()
	c := s.dial(name, nil)
	_, err := c.AddTicket(s.ctx, s.ticket(size, more))
	program.Must(s, err)
	return c
}

// together checks that all the players get the same match.
func (s *scenario) together(all ...*client.Client) (m matchmaker.Matched) {
	s.Helper()
	for i, c := range all {
		next, err := c.Matched(s.ctx)
		if program.Must(s, err); i > 0 && next.Match != m.Match {
			s.Fatalf("player %d has %+v, and the one before %+v", i, next, m)
		}
		m = next
	}
	return m
}

func (s *scenario) waits(c *client.Client) bool {
	is, err := c.Tickets(s.ctx)
	program.Must(s, err)
	return len(is.Tickets) > 0
}

func TestMatchmaker(t *testing.T) {
	addr := program.Serve(t, t.TempDir(), "--script-dir", "testdata")
	for mode, play := range map[string]func(*scenario){"party": aParty, "gone": closedClient, "resumed": resumedSession,
		"blocks": blocks, "named": aNamedMatch, "broken": aBrokenHook, "close": anOverride, "hooked": hooks,
		"many": aTicketThatLingers} {
		t.Run(mode, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			play(&scenario{t, ctx, addr, mode})
		})
	}
}

// aParty checks that a party is matched as a unit, and that its ticket is cancelled when a member joins.
func aParty(s *scenario) {
	ann, bob := s.dial("ann", nil), s.dial("bob", nil)
	hers, err := ann.CreateParty(s.ctx, party.Settings{Open: true, Size: 4})
	program.Must(s, err)
	_, err = hers.AddTicket(s.ctx, s.ticket(3, ""))
	program.Must(s, err)
	his, err := bob.JoinParty(s.ctx, hers.ID())
	program.Must(s, err)
	program.Eventually(s.T, "the ticket has ended", func() bool { return !s.waits(ann) })
	if _, err := his.AddTicket(s.ctx, s.ticket(3, "")); fault.CodeOf(err) != fault.PermissionDenied {
		s.Errorf("a member adds a ticket: %v", err)
	}
	id, err := hers.AddTicket(s.ctx, s.ticket(3, ""))
	for e := (client.Event{}); err == nil && e.Ticket != id; {
		e, err = his.Next(s.ctx)
	}
	program.Must(s, err)
	m := s.together(s.queue("cat", 3, ""), ann, bob)
	if e := m.Entrants[0]; m.Ticket != id || m.Named || e.Party != hers.ID() || len(e.Members) != 2 {
		s.Errorf("%+v", m)
	}
}

// closedClient checks that closing a client removes its ticket.
func closedClient(s *scenario) {
	bob := s.dial("bob", nil)
	ann := s.queue("ann", 2, "")
	ann.Close()
	program.Eventually(s.T, "no ticket waits", func() bool { // also waits for other scenarios' tickets
		stats, err := bob.MatchmakerStats(s.ctx)
		return err == nil && stats.Tickets == 0
	})
	if _, err := ann.Matched(s.ctx); fault.CodeOf(err) != fault.Cancelled {
		s.Errorf("a client that is closed waits for a match: %v", err)
	}
}

// resumedSession checks that a player keeps a ticket across a resume, and can queue again immediately.
func resumedSession(s *scenario) {
	ann := s.queue("ann", 2, "")
	token := ann.Suspend()
	bob := s.queue("bob", 2, "")
	ann = s.dial("ann", token)
	if his, hers := s.together(bob), s.together(ann); hers.Match != his.Match {
		s.Errorf("%+v and %+v", hers, his)
	}
	_, err := ann.AddTicket(s.ctx, s.ticket(2, ""))
	program.Must(s, err)
}

// blocks checks that a player is never matched with a player they have blocked.
func blocks(s *scenario) {
	ann, bob := s.dial("ann", nil), s.dial("bob", nil)
	program.Must(s, ann.BlockPlayers(s.ctx, friend.ChangeRequest{Users: []grid.ID{bob.User()}}))
	for _, c := range []*client.Client{ann, bob} {
		_, err := c.AddTicket(s.ctx, s.ticket(2, ""))
		program.Must(s, err)
	}
	s.together(s.queue("cat", 2, ""))
	s.together(s.queue("dan", 2, ""))
	if hers, his := s.together(ann), s.together(bob); hers.Match == his.Match {
		s.Errorf("they are in one match: %+v", hers)
	}
}

// aNamedMatch checks that matched players receive the match id that a Lua hook chose. The test passes that id to the
// hook in a ticket property.
func aNamedMatch(s *scenario) {
	id := grid.ID{1, 2, 3}
	more := fmt.Sprintf(`,"match":"%v."`, id)
	if m := s.together(s.queue("ann", 2, more), s.queue("bob", 2, more)); !m.Named || m.Match != id {
		s.Errorf("%+v", m)
	}
}

// aBrokenHook checks that players are matched again if the Lua hook that picks their match fails, as it does once here.
func aBrokenHook(s *scenario) {
	id := grid.ID{4, 5, 6}
	more := fmt.Sprintf(`,"match":"%v."`, id)
	if m := s.together(s.queue("ann", 2, more), s.queue("bob", 2, more)); !m.Named || m.Match != id {
		s.Errorf("%+v", m)
	}
}

// anOverride checks that a Lua hook which overrides the matchmaker's choices can restrict matches to players of similar
// skill.
func anOverride(s *scenario) {
	ann, bob := s.queue("ann", 2, `,"skill":1`), s.queue("bob", 2, `,"skill":50`)
	if s.together(bob, s.queue("cat", 2, `,"skill":51.5`)); !s.waits(ann) {
		s.Error("she has no ticket any more")
	}
}

// hooks checks that a before hook sees a ticket in Nakama's format, even if the ticket was sent over the binary
// protocol. It also checks that the hook can change the ticket.
func hooks(s *scenario) {
	ann, t := s.dial("ann", nil), s.ticket(3, `,"claimed":1.5`)
	t.Patience, t.Wider = 2*time.Second, []matchmaker.Stage{{After: time.Hour, Query: "*"}}
	_, err := ann.AddTicket(s.ctx, t)
	program.Must(s, err)
	m := s.together(ann, s.queue("bob", 2, ""))
	if got := m.Entrants[0].Properties; !strings.Contains(got, `"real":3.5,"widens":"*"`) ||
		strings.Contains(got, "claimed") {
		s.Errorf("her properties are %s", got)
	}
}

// aTicketThatLingers covers a matchmaker ticket that the server holds back to batch it with later tickets. The client
// must get a reply even if no further ticket arrives. The test adds 300 tickets so that at least one is held back.
func aTicketThatLingers(s *scenario) {
	c := s.dial("a", nil)
	for range 300 {
		id, err := c.AddTicket(s.ctx, s.ticket(2, ""))
		program.Must(s, err)
		program.Must(s, c.RemoveTicket(s.ctx, id))
	}
}
