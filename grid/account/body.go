package account

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/fault"
)

// body is the payload of every account command. The Kind constants document which fields apply.
//
//codec:generate command append=.append
type body struct {
	user     grid.ID `codec:"user"`
	handle   handle  `codec:"handle,bytes"`
	until    int64   // expiry of the reservation or ban, or 0 if none
	flag     bool
	identity Identity `codec:"inline"`
	secret   []byte   // password hash
	text     string   `codec:"omitempty"` // a display name, or the reason for a ban
	// grant is the authority of the player who asks for the change. It is checked again when the
	// command is applied, so that a request in flight cannot undo a password reset.
	grant grid.Grant `codec:"omitempty"`
	// receivers are the destinations of the event that reports a deletion.
	receivers event.Receivers `codec:"omitempty"`
}

func (r *body) validate() error {
	switch {
	case len(r.secret) > SecretBytesMax:
		return fault.New(fault.InvalidArgument,
			"%d bytes of a password are too many", len(r.secret))
	case r.identity != Identity{}:
		return r.identity.check()
	}
	return nil
}

// claim is the body of a command that needs a username or identity in its handle.
//
//codec:generate command
type claim struct {
	body `codec:"inline"`
}

func (r *claim) validate() error {
	if r.handle == "" {
		return errNoHandle
	}
	return r.body.validate()
}

var errNoHandle = fault.New(fault.InvalidArgument, "a username or identity is required")

func send(t *grid.Turn, to grid.Slot, kind grid.Kind, r *body) {
	t.Scratch = r.append(t.Scratch[:0])
	t.Outbox.Send(to, kind, t.Scratch)
}
