package turn

import (
	"cmp"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
)

// Request is about a player in a match: [match, user or nil].
type Request struct {
	Match grid.ID
	User  grid.ID // whom a server means; zero: the caller
}

// Fields implements grid.Request.
func (r *Request) Fields() int { return 2 }

// Append implements grid.Request.
func (r *Request) Append(b []byte) []byte {
	return grid.AppendWhom(pack.AppendBytes(b, r.Match[:]), r.User)
}

func readRequest(in *pack.Cursor, n int) (r *Request, err error) {
	r = new(Request)
	if err = grid.CheckFields(n, 2); err != nil {
		return r, err
	}
	if r.Match, err = grid.ReadID(in); err == nil {
		r.User, err = grid.ReadWhom(in)
	}
	return r, err
}

func prepareGet(c *grid.Caller, in *pack.Cursor, n int, out []byte) (key, body []byte, _ error) {
	r, err := readRequest(in, n)
	if err == nil {
		r.User, err = c.Whom(r.User)
	}
	if err != nil {
		return nil, out, err
	}
	return match.Key(r.Match), r.Append(pack.AppendArray(out, 2)), nil
}

// CreateRequest begins a match: [key, game, [user, …], params].
type CreateRequest struct {
	// Key is unique: the id of the match is made of it, so a request that is sent again makes no
	// second match.
	Key     grid.ID
	Game    string    // the name under which a module has registered the rules
	Players []grid.ID // 1 to PlayersMax, of whom none has blocked another
	Params  string    // for the rules: a JSON object, or nothing
}

// Fields implements grid.Request.
func (r *CreateRequest) Fields() int { return 4 }

// Append implements grid.Request.
func (r *CreateRequest) Append(b []byte) []byte {
	b = pack.AppendString(pack.AppendBytes(b, r.Key[:]), r.Game)
	return pack.AppendString(grid.AppendIDs(b, r.Players), r.Params)
}

func readCreate(in *pack.Cursor, n int) (r *CreateRequest, err error) {
	r = new(CreateRequest)
	if err = grid.CheckFields(n, 4); err != nil {
		return nil, err
	}
	if r.Key, err = grid.ReadID(in); err != nil {
		return nil, err
	}
	r.Game = string(in.String())
	if r.Players, err = grid.ReadUsers(in, PlayersMax); err != nil {
		return nil, err
	}
	if r.Params = string(in.String()); r.Params != "" && !grid.IsObject([]byte(r.Params)) {
		return nil, fault.New(fault.InvalidArgument, "the parameters are no JSON object")
	}
	return r, cmp.Or(in.Err(), checkData(r.Params))
}

func checkData(data string) error {
	if len(data) > DataBytesMax {
		return fault.New(fault.InvalidArgument,
			"%d bytes of data: use up to %d", len(data), DataBytesMax)
	}
	return nil
}

// CreateReply names the match: [match].
type CreateReply struct{ Match grid.ID }

func appendCreateReply(out []byte, r CreateReply) []byte {
	return pack.AppendBytes(pack.AppendArray(out, 1), r.Match[:])
}

func decodeCreateReply(in *pack.Cursor) (r CreateReply, err error) {
	more := in.Fields(1)
	r.Match, err = grid.ReadID(in)
	return r, cmp.Or(err, in.End(more))
}

// PlayRequest makes a move: [match, user or nil, turn, data].
type PlayRequest struct {
	Match grid.ID
	User  grid.ID // whom a server means; zero: the caller
	// Turn is that of the View which the player has seen. By it a move that is sent again is known.
	Turn uint64
	Data []byte // for the rules; up to DataBytesMax
}

// Fields implements grid.Request.
func (r *PlayRequest) Fields() int { return 4 }

// Append implements grid.Request.
func (r *PlayRequest) Append(b []byte) []byte {
	return pack.AppendBytes(pack.AppendUint((&Request{r.Match, r.User}).Append(b), r.Turn), r.Data)
}

func readPlay(in *pack.Cursor, n int) (*PlayRequest, error) {
	if err := grid.CheckFields(n, 4); err != nil {
		return nil, err
	}
	who, err := readRequest(in, n)
	if err != nil {
		return nil, err
	}
	r := &PlayRequest{who.Match, who.User, in.Uint(), in.Bytes()}
	return r, cmp.Or(in.Err(), checkData(string(r.Data)))
}
