package account

import (
	"bytes"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// body is the payload of every account command. The Kind constants document which fields apply.
//
//codec:generate append=.append
type body struct {
	user     grid.ID
	handle   handle `codec:"bytes"`
	until    int64  // expiry of the reservation or ban, or 0 if none
	flag     bool
	identity Identity `codec:"inline"`
	secret   []byte   // password hash
	text     string   `codec:"omitempty"` // a display name, or the reason for a ban
}

const bodyFields = 7

func (r *body) decode(b []byte) (err error) {
	in := pack.NewCursor(b)
	more := in.Fields(bodyFields)
	if r.user, err = grid.ReadUser(&in); err != nil {
		return err
	}
	if r.handle, err = readHandle(&in); err != nil {
		return err
	}
	r.until, r.flag = in.Int(), in.Bool()
	r.identity = Identity{string(in.String()), string(in.String())}
	r.secret = bytes.Clone(in.Bytes())
	if more > 0 {
		r.text = string(in.String())
		more--
	}
	if err := in.End(more); err != nil {
		return err
	}
	if r.identity != (Identity{}) {
		err = r.identity.check()
	}
	if len(r.secret) > SecretBytesMax {
		err = fault.New(fault.InvalidArgument, "%d bytes of a password are too many", len(r.secret))
	}
	return err
}

func send(t *grid.Turn, to grid.Slot, kind grid.Kind, r *body) {
	t.Scratch = r.append(t.Scratch[:0])
	t.Outbox.Send(to, kind, t.Scratch)
}
