package session

import (
	"cmp"
	"math"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// Command bodies may come from an old log or another node, so they are validated like client input.
// Decoded stream keys and statuses alias the body.

// trackBody is the command that puts the caller's session on a stream (KindTrack).
//
//codec:generate command
type trackBody struct {
	untrackBody `codec:"inline"`
	status      []byte `codec:"presence.status,with=hidden"`
	hidden      bool
	most        int `codec:"uint=StreamsMax,omitempty"` // the session's stream limit, if configured
}

// untrackBody is the command that takes the caller's session off a stream (KindUntrack).
//
//codec:generate command
type untrackBody struct {
	ConfirmRequest `codec:"inline"`
	key            []byte `codec:"rawKey"`
}

// endBody is the command that ends a session (KindEnd).
//
//codec:generate command
type endBody struct {
	user    grid.ID        `codec:"user"`
	session grid.SessionID // the session to end
	// by is the calling session. It has the same user as the session being ended. It is 0 if the
	// caller is a backend, because a backend's session is stored in another slot.
	by     grid.SessionID `codec:"nil"`
	origin grid.Origin    // the caller's gateway
	conn   uint64         // the connection number on that gateway
}

func (r *OpenRequest) decode(body []byte) (err error) {
	in := new(pack.NewCursor(body))
	n := in.Array()
	if err = grid.CheckFields(n, 7); err != nil {
		return err
	}
	if r.User, err = grid.ReadUser(in); err != nil {
		return err
	}
	r.Origin, r.Conn = grid.Origin(in.Uint()), in.Uint()
	if r.Secret, err = readSecret(in); err != nil {
		return err
	}
	r.Server = in.Bool()
	if r.Spend, err = grid.ReadWhom(in); err != nil {
		return err
	}
	r.SpendUntil = in.Int()
	if n > 7 {
		r.Known = Known(min(in.Uint(), math.MaxUint8))
	}
	if n > 9 {
		var shown Login
		copy(shown.ID[:], in.Bytes())
		shown.Version = in.Uint()
		if r.Known == ByLogin {
			r.Login = shown
		}
	}
	if n > 11 {
		r.Single = in.Bool()
		r.Left, err = sessionOrNil(in)
	}
	if n > 12 {
		r.Only = Only(in.Uint()) & onlyAll
	}
	if n > 13 && err == nil {
		var f grantField
		f, err = decodeGrantField(in)
		r.Grant = f.Grant
	}
	if n > 14 {
		r.Status = Status(min(in.Uint(), uint64(Shown)))
	}
	return cmp.Or(err, in.Err())
}

func sessionOrNil(in *pack.Cursor) (grid.SessionID, error) {
	if in.Nil() {
		return 0, nil
	}
	return grid.ReadSession(in)
}

func readSecret(in *pack.Cursor) (secret Secret, err error) {
	b := in.Bytes()
	if in.Err() == nil && len(b) != len(secret) {
		return secret, fault.New(fault.InvalidArgument,
			"what stands for a secret has %d bytes: want %d", len(b), len(secret))
	}
	copy(secret[:], b)
	return secret, in.Err()
}

// readRawKey reads and validates a stream key. The result aliases the input.
func readRawKey(in *pack.Cursor) ([]byte, error) {
	key := in.Bytes()
	return key, cmp.Or(in.Err(), grid.CheckKey(key))
}
