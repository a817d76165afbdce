package turn

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
)

// Request identifies a player in a match.
//
//codec:generate request command read=readRequest
type Request struct {
	Match grid.ID
	User  grid.ID `codec:"user,nil"` // defaults to the caller; only a backend may name another user
}

func prepareGet(c *grid.Caller, in *pack.Cursor, n int, out []byte) (key, body []byte, _ error) {
	r, err := readRequest(in, n)
	if err == nil {
		r.User, err = c.Whom(r.User)
	}
	if err != nil {
		return nil, out, err
	}
	return match.Key(r.Match), appendRequest(out, *r), nil
}

// CreateRequest begins a match.
//
//codec:generate request read=readCreate
type CreateRequest struct {
	// Key must be unique. The match id is derived from it, so a retry does not create a second
	// match.
	Key  grid.ID
	Game string // the name under which a module has registered the rules
	// Players lists 1 to PlayersMax users. None may have blocked another.
	Players []grid.ID `codec:"users=PlayersMax"`
	Params  string    // optional JSON object passed to the rules
}

func (r *CreateRequest) validate() error {
	if r.Params != "" && !grid.IsObject([]byte(r.Params)) {
		return fault.New(fault.InvalidArgument, "parameters must be a JSON object")
	}
	return checkData(r.Params)
}

func checkData(data string) error {
	if len(data) > DataBytesMax {
		return fault.OverLimit(
			"data is too large (%d bytes); use up to %d", len(data), DataBytesMax)
	}
	return nil
}

// CreateReply holds the id of the new match.
//
//codec:generate append=appendCreateReply decode=decodeCreateReply
type CreateReply struct{ Match grid.ID }

// PlayRequest makes a move.
//
//codec:generate request read=readPlay
type PlayRequest struct {
	Match grid.ID
	User  grid.ID `codec:"user,nil"` // defaults to the caller; only a backend may name another user
	// Turn is the turn number of the last View that the player saw. It is used to detect retries.
	Turn uint64 `sdk:"required"`
	Data []byte `codec:"view" sdk:"required"` // the move, passed to the rules; up to DataBytesMax
}

func (r *PlayRequest) validate() error { return checkData(string(r.Data)) }
