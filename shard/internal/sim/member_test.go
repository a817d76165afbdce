package sim

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/group"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
)

// Two rooms are private. One belongs to a group whose members join, leave, and are kicked and banned. The other is a
// direct chat between the first two players, who block each other.

// owls is the ID of the test group.
var owls = grid.ID{0x90}

// identity returns a player's login identity.
func identity(number int) account.Identity {
	return account.Identity{Provider: account.Custom, ID: fmt.Sprint("player ", number)}
}

// roomKey returns the key of a room, by its number.
func roomKey(n int) string {
	switch n {
	case 1:
		return string(grid.AppendKey(nil, grid.StreamGroup, owls[:]))
	case 2:
		return grid.DirectKey(identity(0).User(), identity(1).User())
	}
	return string(grid.AppendKey(nil, grid.StreamRoom, "a"))
}

const rooms = 3

// register ensures that the player's account exists. The first player also creates the test group.
func (p *player) register() bool {
	if p.registered {
		return true
	}
	accounts := account.Client{Calls: slotCalls{client: p.client}}
	name := fmt.Sprint("player-", p.number)
	x, _, err := accounts.Login(context.Background(),
		account.Registration{Identity: identity(p.number), Name: name}, true)
	if err == nil {
		p.caller.Names = x.Names
		if p.number == 0 {
			_, err = p.serve(group.KindCreate, &group.CreateRequest{ID: owls, Name: "Owls", Open: true})
		}
	}
	if err == nil {
		err = p.shadow(&accounts)
	}
	p.w.failIf(err != nil && !transient(err), "%v cannot begin: %v", p.user, err)
	p.registered = err == nil
	return p.registered
}

// transient reports whether err is a transient error that faults can explain.
func transient(err error) bool {
	code := fault.CodeOf(err)
	return code == fault.Unavailable || code == fault.Aborted
}

// serve runs an operation that the gateway serves itself. The operation gets a copy of the caller, because its
// concurrent calls replace p.caller while they run.
func (p *player) serve(kind grid.Kind, r request) ([]byte, error) {
	op, in := p.ops[kind], pack.NewCursor(r.Append(nil))
	p.w.count(op.Name, 1)
	reply, err := op.Serve(context.Background(), new(p.caller), &in, r.Fields(), nil)
	p.w.log.Debug("player", "user", p.number, "asks", op.Name, "request", fmt.Sprintf("%x", r.Append(nil)),
		"error", err)
	return reply, err
}

// enterClosed tries to join a private room and records the result.
func (p *player) enterClosed(r *roomLog) {
	_, err := p.serve(session.KindEnter,
		&session.TrackRequest{Key: r.key, Status: "here", Hidden: p.hides(r.key)})
	switch code := fault.CodeOf(err); {
	case err == nil:
		p.enter(r, true)
		r.reader.Missed()
	case code == fault.InvalidArgument:
		p.w.count("players refused by closed rooms", 1)
	case code == fault.FailedPrecondition, code == fault.NotFound: // the session is over
		p.cut()
		p.secret = [16]byte{}
	default:
		p.w.failIf(!transient(err), "enter: %v", err)
		p.cut()
	}
}

// deal randomly changes access to a private room, through group membership or blocking.
func (p *player) deal() {
	if p.number < 2 && p.rand.IntN(2) == 0 {
		p.part()
		return
	}
	other := p.w.players[1+p.rand.IntN(players-1)] // player 0 administers the group
	users := &group.UsersRequest{Group: owls, Users: []grid.ID{other.user}}
	var err error
	switch n := p.rand.IntN(8); {
	case n == 0 && p.number > 0:
		_, err = p.serve(group.KindLeave, &group.OneRequest{Group: owls})
	case n < 3:
		_, err = p.serve(group.KindJoin, &group.OneRequest{Group: owls})
	default:
		kind := []grid.Kind{group.KindKick, group.KindKick, group.KindBan, group.KindAdd, group.KindAdd}[n-3]
		p.caller.Server = true
		_, err = p.serve(kind, users)
		p.caller.Server = false
	}
	code := fault.CodeOf(err)
	p.w.failIf(err != nil && !transient(err) && code != fault.NotFound && code != fault.InvalidArgument,
		"change the group: %v", err)
}

// part blocks or unblocks the player's direct chat partner.
func (p *player) part() {
	kind := []grid.Kind{friend.KindBlock, friend.KindRemove, friend.KindRemove}[p.rand.IntN(3)]
	_, err := p.serve(kind, &friend.ChangeRequest{Users: []grid.ID{identity(1 - p.number).User()}})
	p.w.failIf(err != nil && !transient(err), "block: %v", err)
}

// may reports whether the record tables allow the player to be in a room.
func (p *player) may(key string) bool {
	switch key {
	case roomKey(1):
		return p.w.inGroup(p.user)
	case roomKey(2):
		s := p.w.services(p.client)
		err := friend.MayMeet(context.Background(), &s, identity(0).User(), identity(1).User())
		p.w.failIf(err != nil && !errors.Is(err, friend.ErrApart), "read who may meet: %v", err)
		return p.number < 2 && err == nil
	}
	return true
}

// inGroup reports whether a user is a member of the group.
func (w *world) inGroup(user grid.ID) bool {
	reply, err := w.players[0].serve(group.KindMembers, &group.MembersRequest{Group: owls})
	w.failIf(err != nil, "list members: %v", err)
	if err != nil {
		return false
	}
	in := pack.NewCursor(reply)
	page, err := group.ListMembers.Decode(&in)
	w.failIf(err != nil, "decode members: %v", err)
	for _, m := range page.Members {
		if m.User == user {
			return m.State.In()
		}
	}
	return false
}

// removeMembers adds players to the test group and kicks some of them again. Each kick tests one of two cases: the
// player is joining the group's channel at the same time, or the gateway crashes during the kick. Finally, player 0
// blocks or unblocks its direct chat partner.
func (w *world) removeMembers() {
	p := w.players[0]
	deal := func(kind grid.Kind, x *player) {
		_, err := p.serve(kind, &group.UsersRequest{Group: owls, Users: []grid.ID{x.user}})
		w.failIf(err != nil, "change the group in the healed world: %v", err)
	}
	for _, x := range w.players[1:] {
		deal(group.KindKick, x) // a kick also lifts any ban
		deal(group.KindAdd, x)
		if w.await(healWithin, x.disconnected); w.failed() != nil {
			return
		}
		if p.rand.IntN(2) == 0 {
			var entry sync.WaitGroup
			entry.Go(func() { x.enterClosed(x.rooms[1]) })
			deal(group.KindKick, x)
			entry.Wait()
			continue
		}
		x.enterClosed(x.rooms[1])
		if p.dying = true; p.rand.IntN(2) == 0 {
			deal(group.KindKick, x)
		}
		p.dying = false
	}
	p.dying = p.rand.IntN(2) == 0
	p.part()
	p.dying = false
}

// disconnected connects the player if necessary. It returns a description of a failure, or "".
func (p *player) disconnected() string {
	if p.connected() || p.connect() {
		return ""
	}
	return fmt.Sprintf("%v cannot connect", p.user)
}

// followsWithin is how long a database change may take to reach the slots if its node crashed. The outbox message
// becomes overdue after ten seconds, and the next outbox sweep delivers it.
const followsWithin = 30 * time.Second

// settleMembers checks that exactly the authorized players can be in each private room.
func (w *world) settleMembers() {
	for _, p := range w.players {
		for _, r := range p.rooms[1:] {
			w.await(followsWithin, func() string {
				if problem := p.disconnected(); problem != "" {
					return problem
				}
				p.enterClosed(r)
				switch may, is := p.may(r.key), p.on[r.key]; {
				case is && !may:
					return fmt.Sprintf("%v is in %x, and may not be there", p.user, r.key)
				case may && !is:
					return fmt.Sprintf("%v cannot enter %x", p.user, r.key)
				}
				return ""
			})
		}
	}
}
