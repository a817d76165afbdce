package nemesis

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/netio/client"
)

type partyUser struct {
	who   string
	enter enter
	place place   // nil while the player is not in a party
	party grid.ID // the ID of the joined party

	inbox
	session grid.SessionID // guarded by mu
	leader  grid.SessionID // the last announced leader; guarded by mu
}

func (c *partyUser) receive(code int64, leader grid.SessionID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch n := int(code); {
	case leader != 0:
		c.leader = leader
	case n != 0 && c.received[n]:
		c.twice++
	case n != 0:
		c.received[n] = true
	}
}

func (c *partyUser) at() grid.SessionID {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.session
}

func (c *partyUser) leads(s grid.SessionID) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.leader == s
}

// act performs a random party operation. Remove and Promote fail unless the player is the leader.
func (c *partyUser) act(ctx context.Context, random *rand.Rand, b *partyLoad) error {
	if c.place == nil {
		return c.joinParty(ctx, b)
	}
	other := b.users[random.IntN(len(b.users))].at()
	switch n := random.IntN(8); {
	case n == 0:
		return c.leave(ctx)
	case n == 1 && other != 0:
		return c.place.Remove(ctx, other)
	case n == 2 && other != 0:
		return c.place.Promote(ctx, other)
	}
	err := c.place.Send(ctx, b.opCode.Add(1))
	if err != nil { // the player was removed, or has lost its session
		_ = c.leave(ctx)
	}
	return err
}

func (c *partyUser) joinParty(ctx context.Context, b *partyLoad) error {
	id := b.party()
	place, at, err := c.enter(ctx, id)
	if fault.CodeOf(err) == fault.NotFound {
		b.id.CompareAndSwap(id, grid.ID{})
	}
	if err != nil {
		return err
	}
	b.id.Store(at)
	c.place, c.party = place, at
	c.mu.Lock()
	defer c.mu.Unlock()
	c.session = place.Session()
	return nil
}

// leave leaves the party. The player counts as a member until there is a definite reply.
func (c *partyUser) leave(ctx context.Context) error {
	if c.place == nil {
		return nil
	}
	err := c.place.Leave(ctx)
	if err == nil || refusedByParty(err) {
		c.place = nil
	}
	return err
}

// refusedByParty reports whether err is an ordinary rejection, such as for a party that has ended.
// The rejection of a retry has an unknown outcome, and is just as ordinary.
func refusedByParty(err error) bool {
	switch fault.CodeOf(err) {
	case fault.NotFound, fault.PermissionDenied, fault.FailedPrecondition, fault.InvalidArgument,
		fault.AlreadyExists:
		return true
	case fault.Aborted, fault.Cancelled:
		return !fault.Of(err).Unknown
	}
	return false
}

// place is a player's membership of a party, on Throng's or Nakama's protocol. The data messages
// that it sends carry only an op code.
type place interface {
	Session() grid.SessionID
	Send(ctx context.Context, code int64) error
	Remove(ctx context.Context, target grid.SessionID) error
	Promote(ctx context.Context, target grid.SessionID) error
	Leave(ctx context.Context) error
}

// enter joins a party, or creates one if id is zero. It returns the party's ID.
type enter func(ctx context.Context, id grid.ID) (place, grid.ID, error)

type sdkParty struct {
	*client.Party
	session grid.SessionID
}

func (p sdkParty) Session() grid.SessionID { return p.session }

func (p sdkParty) Send(ctx context.Context, code int64) error {
	return p.Party.Send(ctx, code, nil)
}

func joinBySDK(
	life context.Context, w *world, c *client.Client, receive func(int64, grid.SessionID),
) enter {
	return func(ctx context.Context, id grid.ID) (_ place, _ grid.ID, err error) {
		var p *client.Party
		if id == (grid.ID{}) {
			p, err = c.CreateParty(ctx, party.Settings{Open: true, Size: seats})
		} else {
			p, err = c.JoinParty(ctx, id)
		}
		if err != nil {
			return nil, id, err
		}
		w.Go(func() {
			for {
				e, err := p.Next(life)
				if err != nil {
					return // the player has left the party
				}
				receive(e.Data.OpCode, e.Member.Session)
			}
		})
		return sdkParty{p, c.Session()}, p.ID(), nil
	}
}

// requestTimeout is how long a Nakama socket waits for a reply before giving up on its node.
const requestTimeout = 5 * time.Second

// joinByNakama returns a function that joins parties over Nakama's realtime socket. The socket
// stays open after the player leaves a party, to detect stray pushes. If the socket is lost, the
// player connects to the next node.
func joinByNakama(
	life context.Context, crowd *player.Crowd, name string, receive func(int64, grid.SessionID),
) enter {
	var at *player.PartySocket
	turn := 0
	return func(ctx context.Context, id grid.ID) (_ place, _ grid.ID, err error) {
		ctx, cancel := context.WithTimeout(ctx, requestTimeout)
		defer cancel()
		if at == nil || at.Lost() {
			turn++
			if at, err = player.OpenPartySocket(life, crowd, turn, name, receive); err != nil {
				return nil, id, fault.New(fault.Unavailable, "%s: %v", name, err)
			}
		}
		if id == (grid.ID{}) {
			id, err = at.Create(ctx, seats)
		} else {
			err = at.Join(ctx, id)
		}
		return at, id, err
	}
}

func ignoreRefusal(err error) error {
	if refusedByParty(err) {
		return nil
	}
	return err
}
