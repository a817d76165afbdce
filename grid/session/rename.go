package session

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
)

// Gateways cache their users' names, so an old name stays reserved until all of the user's gateways
// acknowledge the new one. Each gateway receives a KindNamed push, fetches the name with KindBound,
// and acknowledges with KindKnows. A gateway also fetches the name after losing pushes. The push
// itself carries no name, so a delayed push cannot restore an old name. Shadow bans and mutes
// propagate the same way.

// SendOnceKnown sends a message to another slot, but only if all of the user's gateways have
// acknowledged the user's latest rename. Otherwise it notifies the gateways again and drops the
// message, so the caller must retry. It must be called from a command in the user's slot.
func SendOnceKnown(t *grid.Turn, user grid.ID, to grid.Slot, kind grid.Kind, body []byte) {
	t.Outbox.Send(t.Slot, KindOnceKnown, appendForward(nil, forward{user, to, kind, body}))
}

// forward is the body of KindOnceKnown.
//
//codec:generate command
type forward struct {
	user grid.ID `codec:"user"`
	to   grid.Slot
	kind grid.Kind
	body []byte `codec:"view"`
}

// KnowsRequest is a gateway's acknowledgement of a rename, shadow ban or mute. It is encoded as the
// fields of a ConfirmRequest, which identify the session and its connection, followed by Name and,
// if set, Shadowed and MutedUntil. Its reply is empty.
//
//codec:generate request command
type KnowsRequest struct {
	ConfirmRequest `codec:"inline"`
	// Name is the username that the gateway has cached. The display name is not checked, because it
	// need not be unique.
	Name       string
	Shadowed   bool  `codec:"omitempty"`
	MutedUntil int64 `codec:"omitempty"`
}

// Renamed propagates a user's new username and display name to the user's gateways, streams,
// matchmaking tickets and party join requests. It implements grid.Sessions.
func (s *Sessions) Renamed(t *grid.Turn, user grid.ID) {
	for _, l := range s.requests.of(user) {
		sendRequesterNames(t, l)
	}
	s.each(&user, 0, func(e entry) bool {
		if t.Tickets != nil && t.Users != nil {
			t.Tickets.NamesChanged(t, user, e.id, t.Users.Names(user))
		}
		for key := range e.streams.all {
			s.enter(t, e, presence.EnterRequest{Key: key})
		}
		if e.ends == 0 { // notify only connected sessions; others get the new name on resuming
			s.untold.Set(entry{user: user, id: e.id})
			pushNamed(t, e)
		}
		return true
	})
}

// queryNaming reports whether any gateway has yet to acknowledge the user's rename.
func (s *Sessions) queryNaming(q call.UserQuery) (untold call.BoolReply, _ error) {
	s.untold.Ascend(entry{user: q.User}, func(e entry) bool {
		untold.Yes = e.user == q.User
		return false
	})
	return untold, nil
}

func pushNamed(t *grid.Turn, e entry) {
	if t.Effects != nil {
		t.Effects.Push(e.address(), KindNamed, pack.AppendArray(t.Effects.Begin(), 0))
	}
}

func (s *Sessions) knows(t *grid.Turn, r KnowsRequest) error {
	e, err := s.bound(&r.ConfirmRequest)
	if err != nil {
		return err
	}
	if t.Users != nil && t.Users.Names(e.user).Username == r.Name &&
		t.Users.Shadowed(e.user) == r.Shadowed && t.Users.MutedUntil(e.user) == r.MutedUntil {
		s.untold.Delete(entry{user: e.user, id: e.id})
	}
	return nil
}

func (s *Sessions) onceKnown(t *grid.Turn, r forward) error {
	if r.to >= grid.Slots {
		return fault.New(fault.InvalidArgument, "there is no slot %d", r.to)
	}
	known := true
	s.untold.Ascend(entry{user: r.user}, func(e entry) bool {
		if e.user != r.user {
			return false
		}
		known = false
		e, _ = s.find(&r.user, e.id)
		pushNamed(t, e)
		return true
	})
	if known {
		t.Outbox.Send(r.to, r.kind, r.body)
	}
	return nil
}
