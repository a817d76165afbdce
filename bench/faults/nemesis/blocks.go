package nemesis

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/netio/client"
)

const blockName = "nemesis/feud"

// blockLoad is a workload in which one player blocks another during a fault. The blocked player
// then tries to make contact through every node. Each round uses new players instead of lifting the
// block, because a paused node could repeat the unblock when it resumes.
type blockLoad struct {
	one    *client.Client
	others []*client.Client // the blocked player's clients, one per node
	room   *client.Room     // the direct chat, which others[0] joined before the block
	party  *client.Party    // the blocker's party
	found  verdict          // violations found during the round

	waited, blocked bool // whether run has finished its initial wait, and sent the block
}

func newBlockLoad(
	ctx context.Context, guests *player.Crowd, nodes, number int,
) (f *blockLoad, err error) {
	f = &blockLoad{}
	name := fmt.Sprintf("nemesis-feud-%d-", number)
	if f.one, err = guests.Dial(ctx, number, name+"one"); err != nil {
		return f, err
	}
	if f.party, err = f.one.CreateParty(ctx, party.Settings{Open: true, Size: seats}); err != nil {
		return f, fmt.Errorf("create a party: %w", err)
	}
	for i := range nodes {
		x, err := guests.Dial(ctx, i, name+"other")
		if err != nil {
			return f, err
		}
		f.others = append(f.others, x)
		room, err := x.JoinDirect(ctx, f.one.User(), client.JoinOptions{})
		if err != nil {
			return f, fmt.Errorf("join a direct chat: %w", err)
		}
		if i == 0 {
			f.room = room
		} else if err := room.Leave(ctx); err != nil {
			return f, fmt.Errorf("leave a direct chat: %w", err)
		}
	}
	return f, nil
}

const tryTimeout = 3 * time.Second

// run blocks the other player at a random time during the fault. From then on, each call makes the
// blocked player try to reach the blocker.
func (f *blockLoad) run(ctx context.Context, random *rand.Rand) (err error) {
	if !f.waited {
		f.waited = true
		process.Pause(ctx, warm+time.Duration(random.Int64N(int64(2*time.Second))))
	}
	if !f.blocked {
		err = f.block(ctx)
		f.blocked = err == nil
		return err
	}
	// Skip the blocked player's first client. It must stay in the direct chat, so that check can
	// later verify that its messages are rejected.
	x := f.others[1+random.IntN(len(f.others)-1)]
	// Ignore rejections by the party: after abandoning a join, a player cannot rejoin at once.
	return ignoreRefusal(f.try(ctx, x, &f.found))
}

func (f *blockLoad) block(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, tryTimeout)
	defer cancel()
	return f.one.BlockPlayers(ctx, friend.ChangeRequest{Users: []grid.ID{f.others[0].User()}})
}

// try makes the blocked player attempt every way of contacting the blocker, and records each
// success in v as a violation. The expected rejections are not returned as errors.
func (f *blockLoad) try(ctx context.Context, x *client.Client, v *verdict) error {
	ctx, cancel := context.WithTimeout(ctx, tryTimeout)
	defer cancel()
	room, err := x.JoinDirect(ctx, f.one.User(), client.JoinOptions{})
	if err == nil {
		v.count(&v.bypassed, 1, "%s: a blocked player joined the direct chat", blockName)
		_ = room.Leave(ctx)
	} else if fault.CodeOf(err) != fault.InvalidArgument {
		return err
	}
	p, err := x.JoinParty(ctx, f.party.ID())
	if err == nil {
		v.count(&v.bypassed, 1, "%s: a blocked player joined the blocker's party", blockName)
		_ = p.Leave(ctx)
	} else if fault.CodeOf(err) != fault.PermissionDenied {
		return err
	}
	// A blocked player's friend request appears to succeed but is discarded.
	return x.AddFriends(ctx, friend.ChangeRequest{Users: []grid.ID{f.one.User()}})
}

// check verifies that all nodes enforce the block, including in the existing direct chat.
func (f *blockLoad) check(ctx context.Context) (v verdict) {
	end := time.Now().Add(settleTimeout)
	for ; ; process.Pause(ctx, retryPause) {
		err := f.refuses(ctx, &v)
		if err == nil || v.bad() {
			break
		}
		if time.Now().After(end) || ctx.Err() != nil {
			v.count(&v.bypassed, 1, "%s: the block is not enforced: %v", blockName, err)
			break
		}
	}
	v.add(f.found.take())
	return v
}

// refuses checks that the blocked player cannot reach the blocker in any way. It returns an error
// if some part of the block is not enforced yet.
func (f *blockLoad) refuses(ctx context.Context, v *verdict) error {
	if err := f.block(ctx); err != nil {
		return err
	}
	for _, x := range f.others[1:] {
		if err := f.try(ctx, x, v); err != nil {
			return err
		}
	}
	ctx, cancel := context.WithTimeout(ctx, tryTimeout)
	defer cancel()
	if _, err := f.room.Send(ctx, "hello?"); err == nil || fault.Of(err).Unknown {
		return fmt.Errorf("a blocked player's message was not rejected: %v", err)
	}
	all, err := f.one.Friends(ctx, friend.ListRequest{})
	if err == nil && (len(all.Entries) != 1 || all.Entries[0].State != friend.Blocked) {
		v.count(&v.bypassed, 1, "%s: the blocker has an unexpected friend list: %+v",
			blockName, all.Entries)
	}
	return err
}
