package nemesis

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/netio/client"
)

const partyName = "nemesis/party"

// seats is the party's member limit. It is far above the number of players, because a lost session
// keeps its seat until the server detects the loss.
const seats = 64

// partyLoad is a set of players who create, join and leave a party, and remove and promote each
// other. Half use Throng's protocol and half Nakama's.
type partyLoad struct {
	users   []*partyUser
	checked int // number of times check was called

	id     atomic.Value // the current party's grid.ID; if zero, the next player creates one
	opCode atomic.Int64 // the op code of the last party message sent
}

func (b *partyLoad) party() grid.ID {
	id, _ := b.id.Load().(grid.ID)
	return id
}

func newPartyLoad(ctx context.Context, w *world) (b *partyLoad, err error) {
	b = &partyLoad{}
	for i := range usersEach {
		c, err := w.Players.Dial(ctx, i+1, fmt.Sprintf("nemesis-companion-%d", i))
		if err != nil {
			return b, err
		}
		x := b.add("SDK player", i)
		x.enter = joinBySDK(ctx, w, c, x.receive)
		x = b.add("Nakama player", i)
		name := fmt.Sprintf("nemesis-enveloped-%d", i)
		x.enter = joinByNakama(ctx, w.Players, name, x.receive)
	}
	return b, nil
}

func (b *partyLoad) add(who string, i int) *partyUser {
	c := &partyUser{who: fmt.Sprintf("%s %d", who, i), received: map[int]bool{}}
	b.users = append(b.users, c)
	return c
}

// check verifies that party members soon agree on the leader and the membership, and that only
// members receive data. The cluster must have recovered.
func (b *partyLoad) check(ctx context.Context) (v verdict) {
	ctx, cancel := context.WithTimeout(ctx, settleTimeout+createTimeout)
	defer cancel()
	b.checked++
	end := time.Now().Add(settleTimeout)
	var in []*partyUser
	for problem := "-"; problem != ""; process.Pause(ctx, retryPause) {
		if in, problem = b.assemble(ctx); problem != "" && time.Now().After(end) {
			v.count(&v.apart, 1, "%s: %s", partyName, problem)
			return v
		}
	}
	for v = b.probe(ctx, in); v.bad() && time.Now().Before(end); {
		v = b.probe(ctx, in)
	}
	for _, c := range b.users {
		if n := c.takeTwice(); n > 0 {
			v.count(&v.doubled, n, "%s: %s received %d duplicate messages", partyName, c.who, n)
		}
	}
	return v
}

// assemble joins all players to one party, then makes half of them leave or be removed. It returns
// the remaining members, leader first.
func (b *partyLoad) assemble(ctx context.Context) (in []*partyUser, problem string) {
	var out []*partyUser
	for i, c := range b.users {
		if err := c.ensureJoined(ctx, b); err != nil {
			return nil, fmt.Sprintf("%s cannot join the party: %v", c.who, err)
		}
		if inside(i, b.checked) {
			in = append(in, c)
		} else {
			out = append(out, c)
		}
	}
	leaders := 0
	// Only a leader may promote a member, so count the leaders by letting everyone try to promote
	// in[0]. That player tries first, because after being promoted it would count as a second
	// leader.
	for _, c := range slices.Concat(in, out) {
		if c.place.Promote(ctx, in[0].at()) == nil {
			leaders++
		}
	}
	if leaders != 1 {
		return nil, fmt.Sprintf("%d players have the leader's rights, want 1", leaders)
	}
	for i, c := range out {
		do := c.leave
		if i%2 == 0 {
			do = func(ctx context.Context) error { return in[0].place.Remove(ctx, c.at()) }
		}
		if err := do(ctx); err != nil {
			return nil, fmt.Sprintf("%s cannot leave the party: %v", c.who, err)
		}
		c.place = nil
	}
	return in, ""
}

func (c *partyUser) ensureJoined(ctx context.Context, b *partyLoad) error {
	if c.place != nil && c.party == b.party() && c.place.Send(ctx, 0) == nil {
		return nil
	}
	if err := c.leave(ctx); err != nil && !refusedByParty(err) {
		return err
	}
	return c.joinParty(ctx, b)
}

// probe makes the party leader, in[0], send test messages, and checks that only the members receive
// them. It also checks that the members agree on who leads the party.
func (b *partyLoad) probe(ctx context.Context, in []*partyUser) (v verdict) {
	first := int(b.opCode.Load()) + 1
	for range probes {
		if err := in[0].place.Send(ctx, b.opCode.Add(1)); err != nil {
			v.count(&v.apart, 1, "%s: the leader, %s, cannot send: %v", partyName, in[0].who, err)
			return v
		}
	}
	process.Pause(ctx, probeWait)
	for _, c := range b.users {
		n, member := c.has(first, first+probes), slices.Contains(in, c)
		switch {
		case member && c != in[0] && n < probes:
			v.count(&v.lost, probes-n, "%s: %s missed %d messages", partyName, c.who, probes-n)
		case !member && n > 0:
			v.count(&v.leaked, n, "%s: %s is not a member but received %d messages",
				partyName, c.who, n)
		case member && !c.leads(in[0].at()):
			v.count(&v.apart, 1, "%s: %s was not notified that %s is the leader",
				partyName, c.who, in[0].who)
		}
	}
	if wrong := members(ctx, in); wrong != "" {
		v.count(&v.apart, 1, "%s: %s", partyName, wrong)
	}
	return v
}

// members describes how the party's members differ from the given players, or returns "".
func members(ctx context.Context, in []*partyUser) string {
	var want, got []grid.SessionID
	var ask sdkParty
	for _, c := range in {
		want = append(want, c.at())
		if p, is := c.place.(sdkParty); is {
			ask = p
		}
	}
	is, err := ask.Get(ctx)
	if err != nil {
		return fmt.Sprintf("a member cannot read the party: %v", err)
	}
	for _, m := range is.Members {
		got = append(got, m.Session)
	}
	if is.Leader != in[0].at() {
		return fmt.Sprintf("the party is led by %v, want %v", is.Leader, in[0].at())
	}
	slices.Sort(want)
	slices.Sort(got)
	return compare(got, want)
}

// disband makes all players leave their party. It reports any party that still exists afterwards,
// because such a party can only have stale members.
func (b *partyLoad) disband(ctx context.Context, c *client.Client) (ghosts []string, err error) {
	const within = sessionGrace + deadAfter + deliveryTimeout
	ctx, cancel := context.WithTimeout(ctx, within+callTimeout)
	defer cancel()
	for end := time.Now().Add(within); ; {
		for _, x := range b.users {
			_ = x.leave(ctx) // on an error, the next pass tries again
		}
		page, err := c.Parties(ctx, directory.Search{})
		if err != nil {
			return nil, fmt.Errorf("list parties: %w", err)
		}
		if len(page.Entries) == 0 {
			return nil, nil
		}
		if time.Now().After(end) {
			return []string{fmt.Sprintf("%d parties with stale members", len(page.Entries))}, nil
		}
		if process.Pause(ctx, retryPause); ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
	}
}

func (b *partyLoad) actors() (all []actor) {
	for _, c := range b.users {
		all = append(all, actor{partyName, 4 * pauseMax,
			func(ctx context.Context, r *rand.Rand) error {
				return ignoreRefusal(c.act(ctx, r, b))
			}})
	}
	return all
}
