package session

import (
	"cmp"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
)

// Gateways cache their users' names, so an old name stays reserved until all of the user's gateways
// acknowledge the new one. Each gateway receives a KindNamed push, fetches the name with KindBound,
// and acknowledges with KindKnows. A gateway also fetches the name after losing pushes. The push
// itself carries no name, so a delayed push cannot restore an old name. Shadow bans propagate the
// same way.

// SendOnceKnown sends a message to another slot, but only if all of the user's gateways have
// acknowledged the user's latest rename. Otherwise it notifies the gateways again and drops the
// message, so the caller must retry. It must be called from a command in the user's slot.
func SendOnceKnown(t *grid.Turn, user grid.ID, to grid.Slot, kind grid.Kind, body []byte) {
	b := pack.AppendBytes(pack.AppendArray(nil, 4), user[:])
	b = pack.AppendUint(pack.AppendUint(b, uint64(to)), uint64(kind))
	t.Outbox.Send(t.Slot, KindOnceKnown, pack.AppendBytes(b, body))
}

// KnowsRequest is a gateway's acknowledgement of a rename or shadow ban. It is encoded as the
// fields of a ConfirmRequest, which identify the session and its connection, followed by Name and,
// if true, Shadowed. Its reply is empty.
//
//codec:generate request read=.decode
type KnowsRequest struct {
	ConfirmRequest `codec:"inline"`
	// Name is the username that the gateway has cached. The display name is not checked, because it
	// need not be unique.
	Name     string
	Shadowed bool `codec:"omitempty"`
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
func (s *Sessions) queryNaming(in *pack.Cursor, n int, out []byte) ([]byte, error) {
	user, err := readUserOf(in, n, 1)
	if err != nil {
		return out, fault.Of(err)
	}
	untold := false
	s.untold.Ascend(entry{user: user}, func(e entry) bool {
		untold = e.user == user
		return false
	})
	return pack.AppendBool(pack.AppendArray(out, 1), untold), nil
}

func pushNamed(t *grid.Turn, e entry) {
	if t.Effects != nil {
		t.Effects.Push(e.address(), KindNamed, pack.AppendArray(t.Effects.Begin(), 0))
	}
}

func (s *Sessions) knows(t *grid.Turn, r *KnowsRequest, out []byte) ([]byte, error) {
	e, err := s.bound(&r.ConfirmRequest)
	if err != nil {
		return out, err
	}
	if t.Users != nil && t.Users.Names(e.user).Username == r.Name &&
		t.Users.Shadowed(e.user) == r.Shadowed {
		s.untold.Delete(entry{user: e.user, id: e.id})
	}
	return pack.AppendArray(out, 0), nil
}

func (s *Sessions) onceKnown(t *grid.Turn, in *pack.Cursor, n int, out []byte) ([]byte, error) {
	user, err := readUserOf(in, n, 4)
	to, kind, body := in.Uint(), in.Uint(), in.Bytes()
	switch err = cmp.Or(err, in.Err()); {
	case err != nil:
		return out, err
	case to >= grid.Slots:
		return out, fault.New(fault.InvalidArgument, "there is no slot %d", to)
	}
	known := true
	s.untold.Ascend(entry{user: user}, func(e entry) bool {
		if e.user != user {
			return false
		}
		known = false
		e, _ = s.find(&user, e.id)
		pushNamed(t, e)
		return true
	})
	if known {
		t.Outbox.Send(grid.Slot(to), grid.Kind(kind), body)
	}
	return pack.AppendArray(out, 0), nil
}
